// What the body of a bulk request is said to be, and whether its beginning agrees.
#pragma once

#include <string>
#include <string_view>

#include "net/http/http.h"
#include "storage/format/byte_source.h"

namespace trifecta::daemon {

enum class BodyType {
  kNone,    // read as kLines, like kForm
  kForm,    // what curl sends unless it is told a type
  kLines,   // text/plain: a word a line, or a word, a tab and its weight
  kNdjson,  // application/x-ndjson: {"word": "...", "weight": 120} a line
  kTable,   // text/csv with a header; a row counts as the line on which it ends
  kArray,   // application/json: an array of the objects of kNdjson, each of which counts as a line
  kFile,    // a workbook, or any other file: its content decides
  kFetch,   // what fetch sends unless it is told a type; read as kLines
};

inline constexpr std::string_view kWorkbookMediaType =
    "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet";

constexpr bool HasJsonObjects(BodyType type) {
  return type == BodyType::kNdjson || type == BodyType::kArray;
}

Result<BodyType> BodyTypeOf(const net::Request& request);

// What is asked of a body at once.
inline constexpr size_t kBodyPieceBytes = size_t{64} << 10;
// `body` must outlive the source.
ByteSource SourceOfBody(net::BodyReader* body);

// If a body that begins so is compressed or an archive: which kind, and what to do. Otherwise "".
std::string_view DescribePacked(std::string_view beginning);

// What a body is whose first lines are not words, and what to do; empty if they are. Only a body
// that is said to be text/plain may look like JSON or a table: its lines would be acknowledged as
// words that no search finds.
std::string OtherThanLines(std::string_view sample, BodyType type);

}  // namespace trifecta::daemon
