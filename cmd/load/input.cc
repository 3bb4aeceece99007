#include "cmd/load/input.h"

#include <archive.h>
#include <archive_entry.h>
#include <fcntl.h>
#include <poll.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <optional>
#include <utility>
#include <vector>

#include "cmd/cli/output.h"
#include "cmd/load/load_summary.h"
#include "storage/base/text.h"
#include "storage/format/inflater.h"

namespace trifecta::cmd {
namespace {

// A read from the file: large enough that a spinning disk streams.
constexpr size_t kReadBytes = 256 * 1024;

struct Packing {
  const char* name;
  const char* command;   // undoes it; % is the file
  int filter;            // of libarchive
  size_t bytes_min = 0;  // libarchive takes less for an empty text, not for damage
};

constexpr Packing kGzip = {"gzip", "gzip -dc %", ARCHIVE_FILTER_GZIP};
constexpr Packing kZstd = {"zstd", "zstd -dc %", ARCHIVE_FILTER_ZSTD};
constexpr Packing kXz = {"xz", "xz -dc %", ARCHIVE_FILTER_XZ};
constexpr Packing kBzip2 = {"bzip2", "bzip2 -dc %", ARCHIVE_FILTER_BZIP2, 14};
constexpr Packing kLz4 = {"lz4", "lz4 -dc %", ARCHIVE_FILTER_LZ4};
constexpr Packing kLzip = {"lzip", "lzip -dc %", ARCHIVE_FILTER_LZIP, 26};
// Not a packing, but read in the same way.
constexpr Packing kTar = {"tar", "", ARCHIVE_FILTER_NONE};

// Enough to tell them apart. None has a newline within the bytes that are compared, so a short line
// that is typed never has to wait for more.
constexpr size_t kMagicBytes = 10;

// zstd and lz4 share skippable frames: a magic number, a 32-bit length, and that many bytes.
constexpr size_t kSkippableHeaderBytes = 8;

bool IsSkippableFrame(std::string_view begin) {
  return begin.size() >= 4 && (begin[0] & 0xf0) == 0x50 && begin.substr(1, 3) == "\x2a\x4d\x18";
}

// An lzip member ends with its CRC (4 bytes), its data size (8) and its own size (8).
constexpr size_t kLzipTrailerBytes = 20;

bool IsEmptyLzipTrailer(std::string_view begin) {
  return begin.size() >= kLzipTrailerBytes && begin.find_first_not_of('\0') == 12;
}

const Packing* PackingOf(std::string_view begin) {
  using namespace std::string_view_literals;
  if (begin.starts_with("\x1f\x8b")) return &kGzip;
  if (begin.starts_with("\x28\xb5\x2f\xfd")) return &kZstd;
  if (begin.starts_with("\xfd\x37zXZ\0"sv)) return &kXz;
  if (begin.starts_with("BZh") && begin.size() >= kMagicBytes &&
      (begin.substr(4, 6) == "1AY&SY" || begin.substr(4, 6) == "\x17\x72\x45\x38\x50\x90")) {
    return &kBzip2;
  }
  if (begin.starts_with("\x04\x22\x4d\x18") || begin.starts_with("\x02\x21\x4c\x18")) return &kLz4;
  if (begin.starts_with("LZIP\x01")) return &kLzip;
  return nullptr;
}

// A tar archive has this behind the first name and its attributes (POSIX.1-1988, ustar).
constexpr size_t kTarMagicAt = 257;
constexpr std::string_view kTarMagic = "ustar";
// Older ones (v7) can be told by the sum of their first header alone, which is in it as octal
// digits.
constexpr size_t kTarHeaderBytes = 512, kTarSumAt = 148, kTarSumBytes = 8;

bool IsTar(std::string_view begin) {
  if (begin.size() > kTarMagicAt && begin.substr(kTarMagicAt).starts_with(kTarMagic)) return true;
  if (begin.size() < kTarHeaderBytes) return false;
  uint64_t sum = 0, told = 0;
  for (size_t i = 0; i < kTarHeaderBytes; ++i) {
    const bool in_sum = i >= kTarSumAt && i < kTarSumAt + kTarSumBytes;
    sum += in_sum ? ' ' : static_cast<uint8_t>(begin[i]);
    if (in_sum && begin[i] >= '0' && begin[i] <= '7') told = told * 8 + (begin[i] - '0');
  }
  return told > 0 && sum == told;
}

// What the decoder of zstd takes unless it is told otherwise, as the program does.
constexpr uint64_t kZstdWindowMax = uint64_t{128} << 20;
constexpr size_t kZstdHeaderBytes = 18;

// The memory that a zstd frame needs to be unpacked (RFC 8878, 3.1.1.1); 0 when the bytes do not
// tell.
uint64_t ZstdWindow(std::string_view frame) {
  const auto byte = [&](size_t at) {
    return at < frame.size() ? static_cast<uint64_t>(static_cast<uint8_t>(frame[at])) : 0;
  };
  if (!frame.starts_with("\x28\xb5\x2f\xfd")) return 0;
  const uint64_t descriptor = byte(4);
  if ((descriptor & 0x20) == 0) {
    const uint64_t base = uint64_t{1} << (10 + (byte(5) >> 3));
    return base + base / 8 * (byte(5) & 7);
  }
  // A single segment: as much as the content.
  constexpr size_t kDictionaryBytes[] = {0, 1, 2, 4}, kSizeBytes[] = {1, 2, 4, 8};
  const size_t at = 5 + kDictionaryBytes[descriptor & 3];
  uint64_t size = 0;
  for (size_t i = kSizeBytes[descriptor >> 6]; i > 0; --i) size = size << 8 | byte(at + i - 1);
  return size;
}

// Bytes that come piece by piece; several are put on top of each other.
class ByteStream {
 public:
  virtual ~ByteStream() = default;
  // The next bytes, valid until the next call; empty at the end. The failure names the file.
  virtual Result<std::string_view> Read() = 0;
};

class FileStream final : public ByteStream {
 public:
  FileStream(std::string name, int fd, int cancel_fd, std::atomic<uint64_t>* consumed)
      : name_(std::move(name)),
        fd_(fd),
        cancel_fd_(cancel_fd),
        consumed_(*consumed),
        buffer_(kReadBytes) {}

  // True when interrupted, too: Read() tells.
  bool WaitFor(std::chrono::milliseconds time) const {
    pollfd fds[2] = {{fd_, POLLIN, 0}, {cancel_fd_, POLLIN, 0}};
    return poll(fds, 2, static_cast<int>(time.count())) != 0;
  }

  Result<std::string_view> Read() override {
    for (int timeout = on_idle ? 0 : -1;;) {
      pollfd fds[2] = {{fd_, POLLIN, 0}, {cancel_fd_, POLLIN, 0}};
      const int ready = poll(fds, 2, timeout);
      if (ready < 0 && errno != EINTR) return ErrnoStatus(errno, name_);
      if (ready == 0) {
        const Result<std::chrono::milliseconds> time = on_idle();
        if (!time.ok()) return time.status();
        timeout = static_cast<int>(time->count());
      }
      // The last read takes what a pipe holds, since nobody will write that again.
      const bool is_interrupted = fds[1].revents != 0;
      const bool reads =
          fds[0].revents != 0 && !(is_interrupted && std::exchange(is_drained_, true));
      const ssize_t count = reads ? read(fd_, buffer_.data(), buffer_.size()) : 0;
      if (is_interrupted && count <= 0) return Status(StatusCode::kCancelled, "interrupted");
      if (!reads || (count < 0 && (errno == EINTR || errno == EAGAIN))) continue;
      if (count < 0) return ErrnoStatus(errno, name_);
      consumed_.fetch_add(static_cast<uint64_t>(count), std::memory_order_relaxed);
      return std::string_view(buffer_.data(), static_cast<size_t>(count));
    }
  }

  Input::OnIdle on_idle;

 private:
  const std::string name_;
  const int fd_;
  const int cancel_fd_;
  std::atomic<uint64_t>& consumed_;
  std::vector<char> buffer_;
  bool is_drained_ = !IsPipe("-", fd_);
};

// Another stream whose beginning can be looked at before it is read.
class PeekStream final : public ByteStream {
 public:
  explicit PeekStream(ByteStream* from) : from_(*from) {}

  // The first bytes: `bytes` of them or more; fewer where the stream ends or fails before, or
  // `newline` is set and there is one.
  std::string_view Peek(size_t bytes, bool newline) {
    while (begin_.size() < bytes && !end_ && !(newline && begin_.find('\n') != std::string::npos)) {
      auto piece = from_.Read();
      if (piece.ok() && !piece->empty()) {
        begin_.append(*piece);
      } else {
        end_ = std::move(piece);
      }
    }
    return begin_;
  }

  // Puts bytes back in front of the stream.
  void Unread(std::string_view bytes) { begin_.insert(0, bytes); }

  // False if the stream ends or fails first.
  bool Skip(uint64_t bytes) {
    while (bytes > 0 && !Peek(1, false).empty()) {
      const size_t count = std::min<uint64_t>(bytes, begin_.size());
      begin_.erase(0, count);
      bytes -= count;
    }
    return bytes == 0;
  }

  // The failure at which Peek or Skip stopped, if any.
  Status status() const { return end_ ? end_->status() : Status::Ok(); }

  Result<std::string_view> Read() override {
    if (!begin_.empty()) {
      given_ = std::exchange(begin_, {});
      return std::string_view(given_);
    }
    given_ = {};
    return end_ ? *end_ : from_.Read();
  }

 private:
  ByteStream& from_;
  std::string begin_;  // read, and not given yet
  std::string given_;
  std::optional<Result<std::string_view>> end_;  // what came behind begin_
};

Status SkipSkippableFrames(const std::string& name, PeekStream* from) {
  while (IsSkippableFrame(from->Peek(kSkippableHeaderBytes, false))) {
    const std::string_view header = from->Peek(kSkippableHeaderBytes, false);
    uint64_t length = 0;
    for (size_t i = std::min(header.size(), kSkippableHeaderBytes); i > 4; --i) {
      length = length << 8 | static_cast<uint8_t>(header[i - 1]);
    }
    if (from->Skip(kSkippableHeaderBytes + length)) continue;
    TRIFECTA_RETURN_IF_ERROR(from->status());
    return {StatusCode::kDataDamaged, StrCat(name, ": truncated zstd or lz4 data")};
  }
  return Status::Ok();
}

Status CheckNotTruncated(const std::string& name, const Packing& packing, PeekStream* from) {
  if (from->Peek(packing.bytes_min, false).size() >= packing.bytes_min) return Status::Ok();
  TRIFECTA_RETURN_IF_ERROR(from->status());
  return {StatusCode::kDataDamaged, StrCat(name, ": truncated ", packing.name, " data")};
}

// gzip goes through storage/format/inflater.h: libarchive does not check a member's checksum, and
// would load damage as words.
class GzipStream final : public ByteStream {
 public:
  GzipStream(std::string name, ByteStream* from)
      : name_(std::move(name)), from_(*from), inflated_(kReadBytes) {}

  Result<std::string_view> Read() override {
    for (;;) {
      if (packed_.empty()) {
        auto piece = from_.Read();
        if (!piece.ok()) return piece;
        packed_ = *piece;
      }
      const bool ended = packed_.empty();
      const auto size = gzip_.Decompress(&packed_, inflated_);
      if (!size.ok()) return size.status().WithContext(name_);
      if (ended && *size == 0) TRIFECTA_RETURN_IF_ERROR(gzip_.CheckEnd().WithContext(name_));
      if (ended || *size > 0) return std::string_view(inflated_.data(), *size);
    }
  }

 private:
  const std::string name_;
  ByteStream& from_;
  std::string_view packed_;  // of the last piece, not used yet
  Inflater gzip_;
  std::vector<char> inflated_;
};

// What libarchive undoes: the other packings, or the files in a tar archive. The filter is named to
// it instead of found out by it: while it looks for one it reads ahead, and what it has read is
// lost when the data turns out to be damaged.
class ArchiveStream final : public ByteStream {
 public:
  ArchiveStream(std::string name, const Packing& packing, PeekStream* from)
      : name_(std::move(name)), packing_(packing), from_(*from) {
    Reset();
  }
  ~ArchiveStream() override { archive_read_free(archive_); }
  ArchiveStream(const ArchiveStream&) = delete;
  ArchiveStream& operator=(const ArchiveStream&) = delete;

  Result<std::string_view> Read() override {
    while (!exhausted_) {
      auto piece = ReadUntilEof();
      if (!piece.ok() || !piece->empty() || IsTar()) return piece;
      TRIFECTA_RETURN_IF_ERROR(NextPart());
    }
    return std::string_view();
  }

  // Goes to the next regular file of the archive. False when there is none.
  Result<bool> NextFile() {
    if (!std::exchange(opened_, true) &&
        // Damage before the first byte of text looks like an empty file, but sets the error number.
        (archive_read_open(archive_, this, nullptr, Supply, nullptr) != ARCHIVE_OK ||
         archive_errno(archive_) != 0)) {
      return Failure();
    }
    while (!ended_) {
      archive_entry* entry = nullptr;
      const int header = archive_read_next_header(archive_, &entry);
      if (header == ARCHIVE_EOF && failure_.ok()) {
        // Every program ends an archive with two blocks of zeros. libarchive does without, but then
        // it has looked for more behind the last byte.
        if (!IsTar() || !asked_behind_end_) break;
        return Status(StatusCode::kDataDamaged,
                      StrCat(name_, ": the tar archive is truncated after ", ShellWord(file_),
                             "; files may be missing"));
      }
      // A warning is about names that the locale does not have.
      if (header != ARCHIVE_OK && !(IsTar() && header == ARCHIVE_WARN)) return Failure();
      if (!IsTar()) return true;
      const char* const path = archive_entry_pathname(entry);
      file_ = path == nullptr ? "" : path;
      // macOS adds attributes as files of such names.
      const bool attributes = file_.substr(file_.rfind('/') + 1).starts_with("._");
      if (archive_entry_filetype(entry) == AE_IFREG && !attributes) return true;
    }
    ended_ = true;
    // What follows the last file is padding, and behind it the checksum of a packing.
    std::string_view rest = IsTar() ? Unused() : std::string_view();
    while (IsTar()) {
      if (rest.find_first_not_of('\0') != std::string_view::npos) {
        return Status(StatusCode::kDataDamaged,
                      StrCat(name_,
                             ": unexpected data after the end of the tar archive; load "
                             "concatenated archives separately"));
      }
      const auto more = from_.Read();
      if (!more.ok()) return more.status();
      if (more->empty()) break;
      rest = *more;
    }
    return false;
  }

  // The path of the file within a tar archive.
  const std::string& file() const { return file_; }

 private:
  bool IsTar() const { return packing_.filter == ARCHIVE_FILTER_NONE; }

  // Starts a new decoder at the current position of from_.
  void Reset() {
    archive_read_free(archive_);
    archive_ = archive_read_new();
    opened_ = ended_ = false;
    supplied_ = 0;
    unused_.clear();
    if (IsTar()) {
      archive_read_support_format_tar(archive_);
    } else {
      archive_read_append_filter(archive_, packing_.filter);
      archive_read_support_format_raw(archive_);
      archive_read_support_format_empty(archive_);
    }
  }

  Result<std::string_view> ReadUntilEof() {
    if (!opened_) {
      const Result<bool> found = NextFile();
      if (!found.ok()) return found.status();
    }
    const void* block = nullptr;
    size_t size = 0;
    la_int64_t offset = 0;
    while (size == 0 && !ended_) {
      const int read = archive_read_data_block(archive_, &block, &size, &offset);
      // Filters may take a failure of their input for its end.
      if (read == ARCHIVE_EOF && failure_.ok()) break;
      if (read != ARCHIVE_OK) return Failure();
    }
    return std::string_view(static_cast<const char*>(block), size);
  }

  // libarchive reports the end of the data at an empty lz4 frame or lzip member, and at anything it
  // does not recognise. Continues with the next part, or checks that no input is left.
  Status NextPart() {
    if (archive_errno(archive_) != 0) return Failure();
    const bool advanced = Unused().size() < supplied_;
    from_.Unread(Unused());
    if (&packing_ == &kLzip && IsEmptyLzipTrailer(from_.Peek(kLzipTrailerBytes, false))) {
      from_.Skip(kLzipTrailerBytes);
    }
    if (&packing_ == &kLz4) TRIFECTA_RETURN_IF_ERROR(SkipSkippableFrames(name_, &from_));
    const std::string_view next = from_.Peek(kMagicBytes, false);
    TRIFECTA_RETURN_IF_ERROR(from_.status());
    exhausted_ = next.empty();
    if (exhausted_) return Status::Ok();
    if (!advanced || PackingOf(next) != &packing_) {
      return {StatusCode::kDataDamaged,
              StrCat(name_, ": unexpected bytes after the ", packing_.name,
                     " data; part of the list may be missing")};
    }
    TRIFECTA_RETURN_IF_ERROR(CheckNotTruncated(name_, packing_, &from_));
    Reset();
    return Status::Ok();
  }

  // libarchive's callback: the next bytes for it, 0 of them at the end.
  static la_ssize_t Supply(archive*, void* self, const void** block) {
    auto* const stream = static_cast<ArchiveStream*>(self);
    auto bytes = stream->from_.Read();
    if (bytes.ok()) {
      stream->asked_behind_end_ = bytes->empty();
      *block = bytes->data();
      stream->unused_.erase(0, stream->unused_.size() - stream->Unused().size());
      stream->unused_.append(*bytes);
      stream->supplied_ += bytes->size();
      return static_cast<la_ssize_t>(bytes->size());
    }
    stream->failure_ = bytes.status();
    archive_set_error(stream->archive_, EIO, "%s", "cannot be read");
    return ARCHIVE_FATAL;
  }

  // What libarchive was given, and has not consumed.
  std::string_view Unused() const {
    const la_int64_t consumed = std::max<la_int64_t>(0, archive_filter_bytes(archive_, -1));
    const uint64_t left = supplied_ - static_cast<uint64_t>(consumed);
    return std::string_view(unused_).substr(unused_.size() -
                                            std::min<uint64_t>(left, unused_.size()));
  }

  Status Failure() const {
    if (!failure_.ok()) return failure_;
    // libarchive names no reason when it fails before it knows what the data is.
    const char* const text = archive_error_string(archive_);
    return {StatusCode::kDataDamaged,
            StrCat(name_, ": ", text == nullptr ? "cannot be read" : text, " (", packing_.name,
                   " data is corrupt or truncated)")};
  }

  const std::string name_;
  const Packing& packing_;
  PeekStream& from_;
  archive* archive_ = nullptr;
  std::string file_;
  bool opened_ = false, ended_ = false;
  bool exhausted_ = false;         // no part follows
  bool asked_behind_end_ = false;  // by libarchive, for more than there is
  uint64_t supplied_ = 0;          // bytes that libarchive was given
  std::string unused_;             // the last of them, including all that it has not consumed
  Status failure_;                 // of what libarchive was to be given
};

class PackedInput final : public Input {
 public:
  PackedInput(std::string name, int fd, bool owned, uint64_t size, int cancel_fd)
      : Input(name, fd, size),
        owned_(owned),
        file_(std::move(name), fd, cancel_fd, &consumed_),
        packed_(&file_) {}
  ~PackedInput() override {
    if (owned_) close(fd_);
  }

  Result<std::string_view> Read() override {
    // A terminal would be asked again after its end, a decoder after its failure.
    if (!ended_) {
      const Status begun = top_ == nullptr ? Begin() : Status::Ok();
      auto piece = begun.ok() ? top_->Read() : Result<std::string_view>(begun);
      if (piece.ok() && !piece->empty()) return piece;
      ended_ = std::move(piece);
    }
    return *ended_;
  }

  bool WaitFor(std::chrono::milliseconds time) const override { return file_.WaitFor(time); }

  Result<bool> NextFile() override {
    if (!tar_) return false;
    ended_.reset();
    return tar_->NextFile();
  }

  void set_on_idle(const OnIdle& on_idle) override { file_.on_idle = on_idle; }
  std::string FileName() const override { return tar_ ? tar_->file() : ""; }
  std::string UnpackCommand() const override {
    return packing_ == nullptr ? "" : packing_->command;
  }

 private:
  // Finds out how the file is packed, and puts the streams on top of each other that undo it.
  Status Begin() {
    top_ = &packed_;
    if (IsSkippableFrame(packed_.Peek(kMagicBytes, true))) {
      // Only the first real frame tells zstd from lz4.
      TRIFECTA_RETURN_IF_ERROR(SkipSkippableFrames(name_, &packed_));
      const std::string_view next = packed_.Peek(kMagicBytes, false);
      packing_ = PackingOf(next);
      if (!next.empty() && packing_ != &kZstd && packing_ != &kLz4) {
        return {StatusCode::kDataDamaged,
                StrCat(name_, ": a skippable frame is followed by neither zstd nor lz4 data")};
      }
    } else {
      packing_ = PackingOf(packed_.Peek(kMagicBytes, true));
    }
    if (packing_ != nullptr)
      TRIFECTA_RETURN_IF_ERROR(CheckNotTruncated(name_, *packing_, &packed_));
    if (packing_ == &kZstd) TRIFECTA_RETURN_IF_ERROR(CheckWindow());
    if (packing_ == &kGzip) {
      unpacker_ = std::make_unique<GzipStream>(name_, &packed_);
    } else if (packing_ != nullptr) {
      unpacker_ = std::make_unique<ArchiveStream>(name_, *packing_, &packed_);
    }
    if (unpacker_) {
      unpacked_.emplace(unpacker_.get());
      top_ = &*unpacked_;
    }
    PeekStream* const text = unpacked_ ? &*unpacked_ : &packed_;
    if (IsTar(text->Peek(kTarHeaderBytes, true))) {
      tar_.emplace(name_, kTar, text);
      top_ = &*tar_;
    }
    return Status::Ok();
  }

  Status CheckWindow() {
    const uint64_t window = ZstdWindow(packed_.Peek(kZstdHeaderBytes, false));
    if (window <= kZstdWindowMax) return Status::Ok();
    return {StatusCode::kTooLarge,
            StrCat(name_, ": the zstd data needs a window of ", Bytes(window),
                   "; decompress it first with ", kZstdLongWindowCommand)};
  }

  const bool owned_;
  FileStream file_;
  PeekStream packed_;
  const Packing* packing_ = nullptr;  // null: none
  std::unique_ptr<ByteStream> unpacker_;
  std::optional<PeekStream> unpacked_;
  std::optional<ArchiveStream> tar_;
  ByteStream* top_ = nullptr;                      // what gives the text
  std::optional<Result<std::string_view>> ended_;  // what every later call gives
};

}  // namespace

bool IsPipe(const std::string& path, int in_fd) {
  struct stat file = {};
  return (path == "-" ? fstat(in_fd, &file) : stat(path.c_str(), &file)) == 0 &&
         !S_ISREG(file.st_mode) && !S_ISDIR(file.st_mode);
}

bool IsUrl(std::string_view path) { return path.find("://") != std::string_view::npos; }

std::string WithoutCredentials(std::string url) {
  const size_t host = url.find("://") + 3;
  const size_t at = url.rfind('@', url.find('/', host));
  return at == std::string::npos || at < host ? url : url.erase(host, at + 1 - host);
}

Result<std::unique_ptr<Input>> Input::Open(const std::string& path, int in_fd, int cancel_fd) {
  const bool standard = path == "-";
  const std::string name = standard ? "standard input" : path;
  const int fd = standard ? in_fd : open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (fd < 0 && IsUrl(path)) {
    return Status(StatusCode::kNotFound,
                  StrCat(WithoutCredentials(path), " is a URL, not a file; download it first"));
  }
  struct stat file = {};
  if (fd < 0 || fstat(fd, &file) != 0) return ErrnoStatus(errno, name);
  std::unique_ptr<Input> input = std::make_unique<PackedInput>(
      name, fd, !standard, S_ISREG(file.st_mode) ? static_cast<uint64_t>(file.st_size) : 0,
      cancel_fd);
  if (S_ISDIR(file.st_mode)) {
    return InvalidArgument(
        StrCat(name, " is a directory; name the files in it: ", ShellWord(name), "/*"));
  }
  return input;
}

}  // namespace trifecta::cmd
