#include "daemon/api/bulk/bulk_body.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "daemon/api/parameters.h"
#include "storage/base/ascii.h"
#include "storage/base/text.h"
#include "storage/base/word.h"
#include "storage/format/zip_file.h"
#include "storage/import/table_shape.h"
#include "storage/json/json.h"
#include "storage/json/json_source.h"
#include "storage/record/column_names.h"

namespace trifecta::daemon {
namespace {

// As uniq -c prints it: "      2 trial".
bool IsCountedLine(std::string_view line) {
  const std::string_view rest = Trim(line);
  const size_t space = rest.find(' ');
  return line.starts_with(' ') && space != std::string_view::npos &&
         ParseDecimal<uint64_t>(rest.substr(0, space));
}

// Whether the lines begin with these characters, apart from white space.
bool BeginsWithMarks(std::string_view lines, std::string_view marks) {
  for (const char mark : marks) {
    lines = WithoutJsonSpace(lines);
    if (!lines.starts_with(mark)) return false;
    lines.remove_prefix(1);
  }
  return true;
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
      type == "application/octet-stream") {
    if (request.Query("records") == "true") return BodyType::kFile;
  }
  if (type == "application/x-ndjson" || type == "application/ndjson" ||
      type == "application/jsonl") {
    return BodyType::kNdjson;
  }
  return Status(StatusCode::kInvalidArgument,
                StrCat("Content-Type ", Shown(type),
                       " is not supported; send application/json (an array of objects), "
                       "application/x-ndjson (one object per line), text/csv, or text/plain (one "
                       "text per line); a workbook needs records=true"));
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
      {kZipMagic, "a workbook or zip archive: use 'trifecta load'"}};
  for (const auto& [magic, description] : kKinds) {
    if (beginning.starts_with(magic)) return description;
  }
  return {};
}

std::string OtherThanLines(std::string_view sample, BodyType type) {
  const std::vector<std::string_view> lines = FilledLines(sample);
  if (lines.empty()) return "";
  const std::string_view first = lines[0], second = lines.size() > 1 ? Trim(lines[1]) : "";
  if (!ValidateWord(first).ok()) {
    if (const std::string_view packed = DescribePacked(first); !packed.empty())
      return std::string(packed);
  }
  if (type == BodyType::kLines) return "";
  constexpr std::string_view kVerbatim =
      "; send 'Content-Type: text/plain' to store each line verbatim";
  if (BeginsWithMarks(sample, "{\"") && (CheckJson(first).ok() || Trim(first) == "{")) {
    return StrCat("JSON objects: send one per line with 'Content-Type: application/x-ndjson'",
                  kVerbatim);
  }
  if (BeginsWithMarks(sample, "[{\"")) {
    return StrCat("a JSON array of objects: send it with 'Content-Type: application/json'",
                  kVerbatim);
  }
  if (type == BodyType::kFetch) return "";
  if (first.starts_with("[\"") ||
      (first == "[" && (second.starts_with('"') || second.starts_with('{')))) {
    return StrCat("a JSON array: send one word per line (jq -r '.[]') or use 'trifecta load'",
                  kVerbatim);
  }
  const size_t space = first.rfind(' ');
  const bool has_header = space != std::string_view::npos &&
                          MatchWordName(first.substr(0, space)) == NameMatch::kWhole &&
                          MatchWeightName(first.substr(space + 1)) == NameMatch::kWhole &&
                          ParseDecimal<uint64_t>(second.substr(second.rfind(' ') + 1));
  if (has_header || std::ranges::count_if(lines, IsCountedLine) * 2 > std::ssize(lines)) {
    return StrCat("counts and words, as from uniq -c: use 'trifecta load --format counts'",
                  kVerbatim);
  }
  // One line, such as "Paris,1919", is too little to go by.
  if (lines.size() > 1 && DetectTable(sample, {})) {
    return StrCat(
        "a table: send it with 'Content-Type: text/csv' and a header, or use 'trifecta "
        "load'",
        kVerbatim);
  }
  return "";
}

}  // namespace trifecta::daemon
