#include "cmd/load/begun_input.h"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <utility>

#include "cmd/load/spool.h"
#include "cmd/load/table_kind.h"
#include "storage/base/text.h"
#include "storage/format/zip_file.h"

namespace trifecta::cmd {
namespace {

// A program that prints a list hardly ever pauses for this long.
constexpr std::chrono::milliseconds kInputPause{500};
// All that the first line of a stream waits for further ones.
constexpr std::chrono::milliseconds kStreamPatience{400};
constexpr uint64_t kZipBytesMax = uint64_t{1} << 30;

// `bytes` are those of `input`. A zip's directory is at its end, so piped or compressed input is
// first copied to an unnamed file in `directory`.
Result<std::unique_ptr<ZipFile>> OpenZipOf(const Input* input, const ByteSource& bytes,
                                           const std::string& directory) {
  const Status too_large =
      InvalidArgument("a workbook or zip archive must not exceed 1 GiB; save the table as CSV");
  if (input->size() > 0 && !input->is_packed()) {
    if (input->size() > kZipBytesMax) return too_large;
    return ZipFile::Open(input->fd(), input->size());
  }
  const std::string action = StrCat("cannot copy the archive to ", directory, " (set TMPDIR)");
  const Descriptor file(OpenUnnamedFile(directory));
  if (file.get() < 0) return ErrnoStatus(errno, action);
  uint64_t size = 0;
  for (std::string_view piece;;) {
    if (piece.empty()) {
      const Result<std::string_view> next = bytes();
      if (!next.ok()) return next.status();
      if (next->empty()) return ZipFile::Open(file.get(), size);
      piece = *next;
    }
    if (size + piece.size() > kZipBytesMax) return too_large;
    const ssize_t written = write(file.get(), piece.data(), piece.size());
    if (written < 0 && errno == EINTR) continue;
    if (written < 0) return ErrnoStatus(errno, action);
    size += static_cast<uint64_t>(written);
    piece.remove_prefix(static_cast<size_t>(written));
  }
}

std::function<bool()> WaitForMore(const Input* input, bool is_stream) {
  using std::chrono::steady_clock;
  if (!is_stream) return [input] { return input->WaitFor(kInputPause); };
  return [input, waited = steady_clock::duration()]() mutable {
    const auto began = steady_clock::now();
    const bool has_more = input->WaitFor(std::chrono::ceil<std::chrono::milliseconds>(
        kStreamPatience - std::min<steady_clock::duration>(waited, kStreamPatience)));
    waited += steady_clock::now() - began;
    return has_more;
  };
}

}  // namespace

Status BegunInput::ReadBegin(const LoadOptions& options, const Process& process) {
  using Repairs = FileText::Options::Repairs;
  Input* const input = input_.get();
  const bool as_shown = options.fields.items || options.recalls_fields();
  text_ = std::make_unique<FileText>(
      input->source(),
      FileText::Options{
          .name = input->name(),
          .sheet = options.sheet,
          .encoding = options.encoding,
          .repairs = options.format == LoadFormat::kLines || options.null ? Repairs::kEncoding
                                                                          : Repairs::kAll,
          .as_shown = as_shown,
          // `add -` looks only for a byte order mark.
          .sample_bytes = options.terse ? kByteOrderMark.size() : kSampleBytes,
          .survives_interrupt = options.is_stream,
          .open_zip = [input, directory = TemporaryDirectory(process)](
                          const auto& bytes) { return OpenZipOf(input, bytes, directory); },
          .has_more = WaitForMore(input, options.is_stream)});
  kind = {};
  TRIFECTA_RETURN_IF_ERROR(text_->Open());
  if (text_->archive() != nullptr) {
    kind = RefuseZip(*text_->archive());
    return Status::Ok();
  }
  const std::optional<OpenedSheet>& sheet = text_->sheet();
  if (!sheet && !options.sheet.empty())
    return InvalidArgument(StrCat(input->name(), ": not an xlsx workbook; omit --sheet"));
  Judge(options);
  if (!kind.decode_as.empty()) {
    TRIFECTA_RETURN_IF_ERROR(text_->Decode(kind.decode_as));
    Judge(options);
  }
  if (sheet && kind.refused && sheet->other_sheets > 0)
    StrAppend(&kind.advice, "\n--sheet chooses a sheet: ", Escaped(sheet->choices), ".");
  if (sheet && sheet->has_formatting && !as_shown) {
    kind.AddNote(
        "dates, leading zeros and merged cells are read as the sheet shows them only with --items");
  }
  return Status::Ok();
}

void BegunInput::Judge(const LoadOptions& options) {
  TextOrigin origin{.encoding = text_->encoding(),
                    .code_page = text_->GuessEncoding(),
                    .has_mark = text_->has_mark(),
                    .reread = [this] { return text_->Reread(); }};
  if (const std::optional<OpenedSheet>& sheet = text_->sheet()) {
    origin.opened = &*sheet;
    origin.sheet = StrCat("sheet '", sheet->name, "' of a workbook");
    if (sheet->other_sheets > 0)
      StrAppend(&*origin.sheet, " with ", sheet->other_sheets + 1, " sheets");
    origin.has_other_sheets = options.sheet.empty() && sheet->other_sheets > sheet->skipped_sheets;
  }
  const std::string member = input_->FileName();
  const std::string first(sample());  // reading ahead moves it
  kind = RecogniseList(first, text_->is_whole(), member.empty() ? input_->name() : member, options,
                       origin);
  if (!origin.encoding.empty() && !kind.name.empty())
    kind.name.insert(0, StrCat(Escaped(origin.encoding), ": "));
}

std::string TemporaryDirectory(const Process& process) {
  const auto directory = process.environment("TMPDIR");
  return directory && !directory->empty() ? *directory : "/var/tmp";
}

}  // namespace trifecta::cmd
