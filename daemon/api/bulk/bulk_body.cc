#include "daemon/api/bulk/bulk_body.h"

#include <utility>
#include <vector>

#include "daemon/api/parameters.h"
#include "storage/base/ascii.h"
#include "storage/base/text.h"
#include "storage/base/word.h"
#include "storage/format/zip_file.h"
#include "storage/import/importer.h"
#include "storage/json/json_source.h"
#include "storage/record/column_names.h"

namespace trifecta::daemon {
namespace {

// What a file that begins so is taken for, if that is not a list of words.
std::string_view OtherReadingOf(std::string_view sample, bool minds_only_objects) {
  FileText text(SourceOf(sample), {.repairs = FileText::Options::kNone});
  Importer importer({.takes_last = true});
  if (!text.Open().ok() || !importer.Open(&text).ok()) return {};
  const ImportPlan& plan = importer.plan();
  const std::string_view first = WithoutJsonSpace(sample);
  const bool is_list = std::holds_alternative<WordLines>(plan.shape) && !plan.is_refused();
  const bool is_array = first.starts_with('[');
  if (!is_list && WithoutJsonSpace(first.substr(is_array ? 1 : 0)).starts_with('{')) {
    return is_array ? "a JSON array of objects: send it with 'Content-Type: application/json'"
                    : "JSON objects: send one per line with 'Content-Type: application/x-ndjson'";
  }
  if (is_list || minds_only_objects) return {};
  if (is_array) return "a JSON array: send it with 'Content-Type: application/octet-stream'";
  // Many words end with a number.
  const std::string_view word = first.substr(0, first.find(' '));
  if (plan.refusal.value == "counts" &&
      (sample.starts_with(' ') || MatchWordName(word) == NameMatch::kWhole))
    return "counts and words, as from uniq -c: use 'trifecta load --format counts'";
  // One line, such as "Paris,1919", is too little to go by.
  if (plan.table() == nullptr || FilledLines(sample, 2).size() < 2) return {};
  return "a table: send it with 'Content-Type: text/csv' and a header, or use 'trifecta load'";
}

}  // namespace

Result<BodyType> BodyTypeOf(const net::Request& request) {
  const std::string_view header = request.Header("content-type");
  const std::string type = MediaType(header);
  const std::string charset = MediaTypeParameter(header, "charset");
  if (!charset.empty() && charset != "utf-8" && charset != "utf8" && charset != "us-ascii") {
    return Status(StatusCode::kInvalidArgument,
                  StrCat("charset ", Shown(charset), " is not supported; send UTF-8"));
  }
  if (type.empty()) return BodyType::kNone;
  if (type == "application/x-www-form-urlencoded") return BodyType::kForm;
  if (header == "text/plain;charset=UTF-8") return BodyType::kFetch;
  if (type == "application/json") return BodyType::kArray;
  if (type == "text/plain") return BodyType::kLines;
  if (type == "text/csv" || type == "text/tab-separated-values") return BodyType::kTable;
  // Browsers on Windows give the second of these to CSV files.
  if (type == kWorkbookMediaType || type == "application/vnd.ms-excel" ||
      type == "application/octet-stream")
    return BodyType::kFile;
  if (type == "application/x-ndjson" || type == "application/ndjson" ||
      type == "application/jsonl") {
    return BodyType::kNdjson;
  }
  return Status(StatusCode::kInvalidArgument,
                StrCat("Content-Type ", Shown(type),
                       " is not supported; send application/json (an array of objects), "
                       "application/x-ndjson (one object per line), text/csv, text/plain (one "
                       "text per line), or application/octet-stream (any file)"));
}

ByteSource SourceOfBody(net::BodyReader* body) {
  return
      [body, buffer = std::vector<char>(), is_ended = false]() mutable -> Result<std::string_view> {
        buffer.resize(kBodyPieceBytes);
        const Result<size_t> read = is_ended ? Result<size_t>(0) : body->Read(buffer);
        if (!read.ok()) return read.status();
        is_ended = *read == 0;
        return std::string_view(buffer.data(), *read);
      };
}

std::string_view DescribePacked(std::string_view beginning) {
  constexpr std::pair<std::string_view, std::string_view> kKinds[] = {
      {"\x1f\x8b", "gzip data: send it with 'Content-Encoding: gzip'"},
      {"\x28\xb5\x2f\xfd", "zstd data: send it with 'Content-Encoding: zstd'"},
      {"\xfd\x37zX", "xz data: decompress it first, or use 'trifecta load'"},
      {"BZh", "bzip2 data: decompress it first, or use 'trifecta load'"},
      {"\x04\x22\x4d\x18", "lz4 data: decompress it first, or use 'trifecta load'"},
      {kZipMagic,
       "a workbook or zip archive: send it with 'Content-Type: application/octet-stream'"}};
  for (const auto& [magic, description] : kKinds) {
    if (beginning.starts_with(magic)) return description;
  }
  return {};
}

std::string OtherThanLines(std::string_view sample, BodyType type) {
  const std::string_view first = sample.substr(0, sample.find('\n'));
  if (const std::string_view packed = DescribePacked(first);
      !packed.empty() && !ValidateWord(first).ok())
    return std::string(packed);
  const std::string_view other =
      type == BodyType::kLines ? "" : OtherReadingOf(sample, type == BodyType::kFetch);
  return other.empty()
             ? ""
             : StrCat(other, "; send 'Content-Type: text/plain' to store each line verbatim");
}

}  // namespace trifecta::daemon
