// The time that a cell or a JSON value gives.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "storage/record/finding.h"

namespace trifecta {

// Of a Unix time in seconds or milliseconds, or an ISO 8601 calendar date with or without a time.
// The result is in seconds since 1970, rounded up.
std::optional<uint64_t> TimeOfCell(std::string_view cell, const NoteSink& note);

}  // namespace trifecta
