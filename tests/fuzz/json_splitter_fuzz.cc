// The parts of a text do not depend on the pieces in which it arrives, and a valid array has the
// parts that the parser finds.
#include <cstdint>
#include <cstdlib>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/api/json_splitter.h"
#include "net/json.h"

namespace {

using trifecta::Result;
using trifecta::daemon::JsonSplitter;

std::optional<std::vector<std::string>> Split(std::string_view text, size_t piece_bytes) {
  const auto source = [&]() -> Result<std::string_view> {
    const std::string_view piece = text.substr(0, piece_bytes);
    text.remove_prefix(piece.size());
    return piece;
  };
  JsonSplitter splitter(source, JsonSplitter::kArray, 32);
  if (!*splitter.Open()) return std::nullopt;
  std::vector<std::string> parts;
  while (true) {
    const Result<bool> more = splitter.Next();
    if (!more.ok()) return std::nullopt;
    if (!*more) return parts;
    parts.emplace_back(splitter.part()).append(splitter.is_too_long() ? "..." : "");
  }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const auto parts = Split(text, size);
  if (parts != Split(text, 1 + size % 5)) std::abort();
  const auto json = trifecta::net::ParseJson(text);
  if (json.ok() && text.starts_with('[') && (!parts || parts->size() != json->array().size()))
    std::abort();
  return 0;
}
