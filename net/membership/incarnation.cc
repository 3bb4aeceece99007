#include "net/membership/incarnation.h"

#include <algorithm>
#include <charconv>

#include "net/membership/membership.h"
#include "storage/base/crc32c.h"
#include "storage/base/text.h"

namespace trifecta::net {
namespace {

constexpr std::string_view kStart = "trifecta-incarnation 1\nincarnation ";

}  // namespace

std::string FormatIncarnation(uint64_t incarnation) {
  return WithCrc32cLine(StrCat(kStart, incarnation, "\n"));
}

Result<uint64_t> ParseIncarnation(std::string_view bytes) {
  if (bytes.empty()) return uint64_t{0};
  uint64_t incarnation = 0;
  if (bytes.starts_with(kStart)) {
    const char* const digits = bytes.data() + kStart.size();
    std::from_chars(digits, bytes.data() + bytes.size(), incarnation);
  }
  // There is one way to write a number, so this checks everything else.
  if (FormatIncarnation(incarnation) == bytes && incarnation <= kIncarnationMax) {
    return incarnation;
  }
  return Status(StatusCode::kDataDamaged, "the incarnation number is corrupt");
}

uint64_t FirstIncarnation(uint64_t saved, uint64_t unix_seconds) {
  return std::max(saved + 1, std::min(unix_seconds, kIncarnationMax / 2));
}

}  // namespace trifecta::net
