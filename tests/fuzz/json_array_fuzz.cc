// The parts of a text do not depend on the pieces in which it arrives, and a valid array has the
// parts that the parser finds.
#include <cstdint>
#include <cstdlib>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/format/json_reader.h"
#include "storage/json/json.h"

namespace {

using trifecta::JsonReader;
using trifecta::Result;

std::optional<std::vector<std::string>> Split(std::string_view text, size_t piece_bytes) {
  const auto source = [&]() -> Result<std::string_view> {
    const std::string_view piece = text.substr(0, piece_bytes);
    text.remove_prefix(piece.size());
    return piece;
  };
  JsonReader reader(source, JsonReader::kArray, 32);
  if (!reader.Open()) return std::nullopt;
  std::vector<std::string> parts;
  for (trifecta::Line part; reader.Next(&part);)
    parts.emplace_back(part.text).append(part.overlong() ? "..." : "");
  return reader.status().ok() ? std::optional(parts) : std::nullopt;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const auto parts = Split(text, size);
  if (parts != Split(text, 1 + size % 5)) std::abort();
  const auto json = trifecta::ParseJson(text);
  if (json.ok() && text.starts_with('[') && (!parts || parts->size() != json->array().size()))
    std::abort();
  return 0;
}
