#include "cmd/load/begun_input.h"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <utility>

#include "cmd/load/spool.h"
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

ImportOptions ImportOptionsOf(const LoadOptions& options) {
  using net::BulkOp;
  const std::optional<net::CollectionInfo>& collection = options.target.collection;
  return {.op = options.op == BulkOp::kAdd      ? ImportOp::kAdd
                : options.op == BulkOp::kDelete ? ImportOp::kDelete
                : options.op == BulkOp::kUpdate ? ImportOp::kUpdate
                                                : ImportOp::kIncrement,
          .format = options.format,
          .terminator = options.terminator(),
          .is_ranked = options.is_ranked,
          .weight = options.weight,
          .takes_last = options.takes_last,
          .given = options.fields,
          .names_columns = options.has_known_flags,
          .needs_records = options.needs_records,
          .history = options.target.history,
          .has_items = collection && collection->has_items(),
          .has_private_records = collection && collection->has_private_records(),
          .values = options.target.values,
          .deletes_unlisted = options.deletes_unlisted(),
          .accepts_loss = options.yes,
          .added_tag = options.sync.tag};
}

}  // namespace

Status BegunInput::ReadBegin(const LoadOptions& options, const Process& process,
                             std::function<bool(std::string_view word)> has_word) {
  using Repairs = FileText::Options::Repairs;
  Input* const input = input_.get();
  ImportOptions how = ImportOptionsOf(options);
  const bool as_shown = options.fields.items || how.recalls_fields();
  text_ = std::make_unique<FileText>(
      input->source(),
      FileText::Options{
          .name = input->name(),
          .sheet = options.sheet,
          .encoding = options.encoding,
          .repairs = options.format == FileFormat::kLines || options.null ? Repairs::kEncoding
                                                                          : Repairs::kAll,
          .as_shown = as_shown,
          // `add -` looks only for a byte order mark.
          .sample_bytes = options.terse ? kByteOrderMark.size() : kSampleBytes,
          .survives_interrupt = options.is_stream,
          .open_zip = [input, directory = TemporaryDirectory(process)](
                          const auto& bytes) { return OpenZipOf(input, bytes, directory); },
          // A guess that deletes entries must not rest on a few lines.
          .has_more =
              options.deletes_unlisted() ? nullptr : WaitForMore(input, options.is_stream)});
  TRIFECTA_RETURN_IF_ERROR(text_->Open());
  how.name = input->FileName().empty() ? input->name() : input->FileName();
  how.first_line = first_line;
  how.has_word = std::move(has_word);
  importer_ = std::make_unique<Importer>(std::move(how));
  return importer_->Open(text_.get());
}

std::string TemporaryDirectory(const Process& process) {
  const auto directory = process.environment("TMPDIR");
  return directory && !directory->empty() ? *directory : "/var/tmp";
}

}  // namespace trifecta::cmd
