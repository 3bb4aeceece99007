// A half-life as the API and backups write it, such as "12h".
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "storage/base/text.h"

namespace trifecta::net {

// Longest first.
inline constexpr std::array<std::pair<char, uint32_t>, 4> kHalfLifeUnits = {
    {{'d', 86'400}, {'h', 3'600}, {'m', 60}, {'s', 1}}};

// In seconds; nothing unless it is from 1s to 3650d.
inline std::optional<uint32_t> ParseHalfLife(std::string_view text) {
  constexpr uint64_t kSecondsMax = uint64_t{3'650} * 86'400;
  for (const auto& [unit, seconds] : kHalfLifeUnits) {
    if (!text.ends_with(unit)) continue;
    const uint64_t count = ParseDecimal<uint32_t>(text.substr(0, text.size() - 1)).value_or(0);
    if (count > 0 && count * seconds <= kSecondsMax) return static_cast<uint32_t>(count * seconds);
  }
  return std::nullopt;
}

inline std::string HalfLifeText(uint32_t seconds) {
  const auto* unit = std::ranges::find_if(
      kHalfLifeUnits, [seconds](auto one) { return seconds % one.second == 0; });
  return StrCat(seconds / unit->second, unit->first);
}

}  // namespace trifecta::net
