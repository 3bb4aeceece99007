#include "cmd/load/input.h"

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
#include "storage/base/text.h"
#include "storage/format/inflater.h"
#include "storage/format/libarchive.h"

namespace trifecta::cmd {
namespace {

// A read from the file: large enough that a spinning disk streams.
constexpr size_t kReadBytes = 256 * 1024;

// Enough to tell a compressed file or a tar archive from text.
constexpr size_t kTellingBytes = 512;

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

  // The first bytes: kTellingBytes or more, unless the stream ends or fails before, or they have a
  // line of text. So a line that is typed waits for no other.
  std::string_view Peek() {
    while (begin_.size() < kTellingBytes && !end_ &&
           (IsBinary() || begin_.find('\n') == begin_.npos)) {
      auto piece = from_.Read();
      if (piece.ok() && !piece->empty()) {
        begin_.append(*piece);
      } else {
        end_ = std::move(piece);
      }
    }
    return begin_;
  }

  // After Peek. Text has no such bytes, and the header of every archive or compressed file has.
  bool IsBinary() const {
    return std::ranges::any_of(std::string_view(begin_).substr(0, kTellingBytes),
                               [](uint8_t byte) { return byte < '\t'; });
  }

  // Puts bytes back in front of the stream.
  void Unread(std::string_view bytes) { begin_.insert(0, bytes); }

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

// What libarchive recognises and undoes: a compression, or a tar archive. Other bytes pass as they
// are.
class ArchiveStream final : public ByteStream {
 public:
  enum Layer { kCompression, kTar };

  ArchiveStream(std::string name, Layer layer, PeekStream* from)
      : name_(std::move(name)), layer_(layer), from_(*from) {}

  Result<std::string_view> Read() override {
    if (!archive_) TRIFECTA_RETURN_IF_ERROR(Open());
    const void* block = nullptr;
    size_t size = 0;
    la_int64_t offset = 0;
    while (size == 0 && has_file_) {
      const int read = library_.archive_read_data_block(archive_.get(), &block, &size, &offset);
      // Filters may take a failure of their input for its end.
      if (read != ARCHIVE_OK && (read != ARCHIVE_EOF || !failure_.ok())) return Failure();
      has_file_ = read == ARCHIVE_OK;
    }
    if (size > 0 || layer_ == kTar) return std::string_view(static_cast<const char*>(block), size);
    if (library_.archive_errno(archive_.get()) != 0) return Failure();
    // libarchive also ends at an empty part, and at anything that it does not recognise.
    const bool has_advanced = Unused().size() < supplied_;
    from_.Unread(Unused());
    unused_.clear();
    if (from_.Peek().empty()) return from_.Read();
    if (has_advanced) TRIFECTA_RETURN_IF_ERROR(Open());
    if (has_advanced && is_recognised_) return Read();
    return Damaged("unexpected bytes after the compressed data; part of the list may be missing");
  }

  // Goes to the next regular file of the archive. False when there is none.
  Result<bool> NextFile() {
    for (archive_entry* entry = nullptr;;) {
      const int header = library_.archive_read_next_header(archive_.get(), &entry);
      has_file_ = header != ARCHIVE_EOF;
      if (!has_file_ && failure_.ok()) break;
      // A warning is about names that the locale does not have.
      if (header != ARCHIVE_OK && header != ARCHIVE_WARN) return Failure();
      if (!IsTar()) return true;
      const char* const path = library_.archive_entry_pathname(entry);
      file_ = path == nullptr ? "" : path;
      // macOS adds attributes as files of such names.
      const bool attributes = file_.substr(file_.rfind('/') + 1).starts_with("._");
      if (library_.archive_entry_filetype(entry) == AE_IFREG && !attributes) return true;
    }
    if (!IsTar()) return false;
    // Every program ends an archive with two blocks of zeros. libarchive does without, but then it
    // has looked for more after the last byte.
    if (asked_behind_end_) {
      return Damaged(StrCat("the tar archive is truncated after ", ShellWord(file_),
                            "; files may be missing"));
    }
    from_.Unread(Unused());
    for (Result<std::string_view> rest = from_.Read();; rest = from_.Read()) {
      if (!rest.ok()) return rest.status();
      if (rest->empty()) return false;
      if (rest->find_first_not_of('\0') == std::string_view::npos) continue;
      return Damaged(
          "unexpected data after the end of the tar archive; load concatenated archives "
          "separately");
    }
  }

  bool is_recognised() const { return is_recognised_; }
  // The path of the file within a tar archive.
  const std::string& file() const { return file_; }

 private:
  bool IsTar() const {
    return (library_.archive_format(archive_.get()) & ARCHIVE_FORMAT_BASE_MASK) ==
           ARCHIVE_FORMAT_TAR;
  }

  // Starts a new decoder at the current position of from_.
  Status Open() {
    TRIFECTA_RETURN_IF_ERROR(library_.status().WithContext(name_));
    archive_.reset(library_.archive_read_new());
    archive* const opened = archive_.get();
    supplied_ = 0;
    if (layer_ == kTar) library_.archive_read_support_format_tar(opened);
    for (const auto support :
         {library_.archive_read_support_filter_zstd, library_.archive_read_support_filter_xz,
          library_.archive_read_support_filter_bzip2, library_.archive_read_support_filter_lz4,
          library_.archive_read_support_filter_lzip}) {
      if (layer_ == kCompression) support(opened);
    }
    library_.archive_read_support_format_raw(opened);
    library_.archive_read_support_format_empty(opened);
    // Damage before the first byte of text looks like an empty file, but sets the error number.
    if (library_.archive_read_open(opened, this, nullptr, Supply, nullptr) != ARCHIVE_OK ||
        library_.archive_errno(opened) != 0)
      return Failure();
    TRIFECTA_RETURN_IF_ERROR(NextFile().status());
    is_recognised_ = IsTar() || library_.archive_filter_count(opened) > 1;
    return Status::Ok();
  }

  // libarchive's callback: the next bytes for it, 0 of them at the end.
  static la_ssize_t Supply(archive* reader, void* self, const void** block) {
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
    stream->library_.archive_set_error(reader, EIO, "%s", "cannot be read");
    return ARCHIVE_FATAL;
  }

  // What libarchive was given, and has not consumed.
  std::string_view Unused() const {
    const la_int64_t consumed =
        std::max<la_int64_t>(0, library_.archive_filter_bytes(archive_.get(), -1));
    const uint64_t left = supplied_ - static_cast<uint64_t>(consumed);
    return std::string_view(unused_).substr(unused_.size() -
                                            std::min<uint64_t>(left, unused_.size()));
  }

  Status Damaged(std::string_view cause) const {
    return {StatusCode::kDataDamaged, StrCat(name_, ": ", cause)};
  }

  Status Failure() const {
    if (!failure_.ok()) return failure_;
    // libarchive names no reason when it fails before it knows what the data is.
    const char* const text = library_.archive_error_string(archive_.get());
    return Damaged(StrCat(text == nullptr ? "cannot be read" : text,
                          " (the file is corrupt or truncated; if other programs can read it, "
                          "unpack it first)"));
  }

  const std::string name_;
  const Layer layer_;
  PeekStream& from_;
  const Libarchive& library_ = Libarchive::Get();
  std::unique_ptr<archive, int (*)(archive*)> archive_{nullptr, library_.archive_read_free};
  std::string file_;
  bool is_recognised_ = false, has_file_ = false;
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
      if (top_ == nullptr) Begin();
      auto piece = top_->Read();
      if (piece.ok() && !piece->empty()) return piece;
      ended_ = std::move(piece);
    }
    return *ended_;
  }

  bool WaitFor(std::chrono::milliseconds time) const override { return file_.WaitFor(time); }

  Result<bool> NextFile() override {
    if (FileName().empty()) return false;
    ended_.reset();
    return tar_->NextFile();
  }

  void set_on_idle(const OnIdle& on_idle) override { file_.on_idle = on_idle; }
  std::string FileName() const override { return tar_ ? tar_->file() : ""; }
  bool is_packed() const override {
    return gzip_ || (unpacker_ && unpacker_->is_recognised()) || !FileName().empty();
  }

 private:
  // Puts the streams on top of each other that may undo something.
  void Begin() {
    PeekStream* text = &packed_;
    if (packed_.Peek().starts_with("\x1f\x8b")) {
      text = &unpacked_.emplace(&gzip_.emplace(name_, &packed_));
    } else if (packed_.IsBinary()) {
      text = &unpacked_.emplace(&unpacker_.emplace(name_, ArchiveStream::kCompression, &packed_));
    }
    text->Peek();
    top_ = text;
    if (text->IsBinary()) top_ = &tar_.emplace(name_, ArchiveStream::kTar, text);
  }

  const bool owned_;
  FileStream file_;
  PeekStream packed_;
  std::optional<GzipStream> gzip_;
  std::optional<ArchiveStream> unpacker_;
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
