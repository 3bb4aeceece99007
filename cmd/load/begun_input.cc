#include "cmd/load/begun_input.h"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <utility>

#include "cmd/load/spool.h"
#include "cmd/load/table_kind.h"
#include "net/file/decoded_text.h"
#include "net/file/workbook.h"
#include "net/file/zip_file.h"
#include "storage/base/text.h"

namespace trifecta::cmd {
namespace {

// A program that prints a list hardly ever pauses for this long.
constexpr std::chrono::milliseconds kInputPause{500};
// The records by which fields are chosen wait in memory.
constexpr size_t kReadAheadBytesMax = size_t{24} * 1024 * 1024;
constexpr uint64_t kZipBytesMax = uint64_t{1} << 30;

// The text that `source` makes of another input, as `command` would.
class ConvertedInput final : public Input {
 public:
  ConvertedInput(const Input* from, net::ByteSource source, std::string command)
      : Input(from->name(), -1, 0),
        from_(*from),
        source_(std::move(source)),
        command_(std::move(command)) {}

  Result<std::string_view> Read() override { return source_(); }
  bool WaitFor(std::chrono::milliseconds time) const override {
    return command_.empty() || from_.WaitFor(time);  // a workbook has been read to its end
  }
  std::string UnpackCommand() const override { return command_; }

 private:
  const Input& from_;
  const net::ByteSource source_;
  const std::string command_;
};

// `begin` has been read from `input`. A zip's directory is at its end, so piped or compressed input
// is first copied to an unnamed file in `directory`.
Result<std::unique_ptr<net::ZipFile>> OpenZipOf(Input* input, std::string_view begin,
                                                const std::string& directory) {
  const Status too_large =
      InvalidArgument("a workbook or zip archive must not exceed 1 GiB; save the table as CSV");
  if (input->size() > 0 && input->UnpackCommand().empty() && input->FileName().empty()) {
    if (input->size() > kZipBytesMax) return too_large;
    return net::ZipFile::Open(input->fd(), input->size());
  }
  const std::string action = StrCat("cannot copy the archive to ", directory, " (set TMPDIR)");
  const Descriptor file(OpenUnnamedFile(directory));
  if (file.get() < 0) return ErrnoStatus(errno, action);
  uint64_t size = 0;
  for (std::string_view piece = begin; !piece.empty();) {
    if (size + piece.size() > kZipBytesMax) return too_large;
    const ssize_t written = write(file.get(), piece.data(), piece.size());
    if (written < 0 && errno == EINTR) continue;
    if (written < 0) return ErrnoStatus(errno, action);
    size += static_cast<uint64_t>(written);
    piece.remove_prefix(static_cast<size_t>(written));
    if (!piece.empty()) continue;
    const Result<std::string_view> next = input->Read();
    if (!next.ok()) return next.status();
    piece = *next;
  }
  return net::ZipFile::Open(file.get(), size);
}

}  // namespace

Status BegunInput::ReadBegin(const LoadOptions& options, const Process& process) {
  conversions_.clear();
  origin_ = {};
  kind = {};
  TRIFECTA_RETURN_IF_ERROR(ReadSample(options));
  const bool is_verbatim = options.format == LoadFormat::kLines || options.null;
  if (begin_.starts_with(net::kZipMagic) && !is_verbatim) return OpenZip(options, process);
  if (!options.sheet.empty()) {
    return InvalidArgument(StrCat(input_->name(), ": not an xlsx workbook; omit --sheet"));
  }
  const std::string_view marked = net::EncodingOfMark(begin_);
  if (!marked.empty() || (!options.encoding.empty() && !begin_.starts_with(kByteOrderMark))) {
    TRIFECTA_RETURN_IF_ERROR(
        DecodeAs(marked.empty() ? options.encoding : std::string(marked), options));
  }
  if (!is_verbatim && net::HasOnlyCarriageReturns(begin_)) {
    TRIFECTA_RETURN_IF_ERROR(Convert(net::WithNewlines(std::move(begin_), text().source()),
                                     R"(tr '\r' '\n' < %)", options));
  } else if (!is_verbatim && net::HasDoubledCarriageReturns(begin_)) {
    TRIFECTA_RETURN_IF_ERROR(
        Convert(net::WithoutCarriageReturns(std::move(begin_), text().source()),
                R"(tr -d '\r' < %)", options));
  }
  Judge(options);
  if (kind.decode_as.empty()) return Status::Ok();
  TRIFECTA_RETURN_IF_ERROR(DecodeAs(kind.decode_as, options));
  Judge(options);
  return Status::Ok();
}

std::vector<std::string> BegunInput::ConversionCommands() const {
  std::vector<std::string> commands;
  for (const auto& conversion : conversions_) commands.push_back(conversion->UnpackCommand());
  return commands;
}

Status BegunInput::ReadSample(const LoadOptions& options) {
  // `add -` looks only for a byte order mark.
  const size_t wanted = options.terse ? kByteOrderMark.size() : kSampleBytes;
  begin_.clear();
  whole_ = false;
  while (begin_.size() < wanted && !whole_) {
    // Lines that come slowly through a pipe are judged by those that are there.
    if (begin_.find('\n') != std::string::npos && !text().WaitFor(kInputPause)) break;
    const Result<std::string_view> piece = text().Read();
    // What precedes damage is loaded, and reading on reports the damage. A workbook is refused.
    if (!piece.ok() &&
        (begin_.empty() || origin_.sheet || piece.status().code() == StatusCode::kCancelled)) {
      return piece.status();
    }
    whole_ = !piece.ok() || piece->empty();
    if (!whole_) begin_.append(*piece);
  }
  return Status::Ok();
}

Status BegunInput::Convert(Result<net::ByteSource> converted, std::string command,
                           const LoadOptions& options) {
  if (!converted.ok()) return converted.status();
  conversions_.push_back(
      std::make_unique<ConvertedInput>(&text(), std::move(*converted), std::move(command)));
  return ReadSample(options);
}

Status BegunInput::DecodeAs(std::string encoding, const LoadOptions& options) {
  origin_.encoding = std::move(encoding);
  return Convert(
      net::DecodedText(std::move(begin_), text().source(), origin_.encoding, input_->name()),
      StrCat("iconv -f ", ShellWord(origin_.encoding), " -t UTF-8 %"), options);
}

Status BegunInput::OpenZip(const LoadOptions& options, const Process& process) {
  auto zip = OpenZipOf(input_.get(), begin_, TemporaryDirectory(process));
  if (!zip.ok()) return zip.status().WithContext(input_->name());
  if (!net::IsWorkbook(**zip)) {
    kind = RefuseZip(**zip);
    return Status::Ok();
  }
  Result<net::OpenedSheet> sheet = net::OpenSheet(std::move(*zip), input_->name(), options.sheet,
                                                  options.fields.items || options.recalls_fields());
  if (!sheet.ok()) return sheet.status().WithContext(input_->name());
  origin_.sheet = StrCat("sheet '", sheet->name, "' of a workbook");
  if (sheet->other_sheets > 0)
    StrAppend(&*origin_.sheet, " with ", sheet->other_sheets + 1, " sheets");
  origin_.has_other_sheets = options.sheet.empty() && sheet->other_sheets > sheet->skipped_sheets;
  TRIFECTA_RETURN_IF_ERROR(Convert(std::move(sheet->csv), "", options));
  Judge(options);
  if (kind.refused && sheet->other_sheets > 0) {
    StrAppend(&kind.advice, "\n--sheet chooses a sheet: ", Escaped(sheet->choices), ".");
  }
  if (sheet->has_formatting && !options.fields.items && !options.recalls_fields()) {
    kind.AddNote(
        "dates, leading zeros and merged cells are read as the sheet shows them only with --items");
  }
  return Status::Ok();
}

// The next piece from `offset`, by which begin() grows if need be.
Result<std::string_view> BegunInput::ReadAhead(size_t* offset) {
  constexpr size_t kPieceBytes = size_t{64} * 1024;
  if (*offset == begin_.size() && !whole_) {
    if (begin_.size() >= kReadAheadBytesMax || !text().WaitFor(kInputPause))
      return Status(StatusCode::kCancelled, "the sample ends here");
    const Result<std::string_view> piece = text().Read();
    if (!piece.ok()) return piece.status();
    whole_ = piece->empty();
    begin_.reserve(kReadAheadBytesMax + kSampleBytes);  // growing would hold two copies
    begin_.append(*piece);
  }
  const std::string_view piece = std::string_view(begin_).substr(*offset, kPieceBytes);
  *offset += piece.size();
  return piece;
}

void BegunInput::Judge(const LoadOptions& options) {
  origin_.has_mark = begin_.starts_with(kByteOrderMark);
  if (origin_.has_mark) begin_.erase(0, kByteOrderMark.size());
  const std::string member = input_->FileName();
  TextOrigin origin = origin_;
  origin.reread = [this]() -> net::ByteSource {
    return [this, offset = size_t{0}]() mutable { return ReadAhead(&offset); };
  };
  const std::string first(sample());  // reading ahead moves `begin_`
  kind = RecogniseList(first, whole_ && begin_.size() <= kSampleBytes,
                       member.empty() ? input_->name() : member, options, origin);
  if (!origin_.encoding.empty() && !kind.name.empty()) {
    kind.name.insert(0, StrCat(Escaped(origin_.encoding), ": "));
  }
}

std::string TemporaryDirectory(const Process& process) {
  const auto directory = process.environment("TMPDIR");
  return directory && !directory->empty() ? *directory : "/var/tmp";
}

}  // namespace trifecta::cmd
