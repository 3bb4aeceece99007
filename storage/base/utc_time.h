// Times in whole seconds since 1970, and their text.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace trifecta {

inline constexpr uint64_t kUtcSecondsMax = 253'402'300'799;  // the end of the year 9999

// "2027-01-31T00:00:00Z"
std::string FormatUtcTime(uint64_t seconds);

// Reads a time of RFC 3339 after 1970-01-01T00:00:00Z, and rounds a fraction up. As in the output
// of databases, a space may replace the T, and an offset may lack its colon or its minutes.
std::optional<uint64_t> ParseUtcTime(std::string_view text);

}  // namespace trifecta
