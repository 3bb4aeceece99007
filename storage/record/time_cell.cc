#include "storage/record/time_cell.h"

#include <algorithm>
#include <cmath>

#include "storage/base/text.h"
#include "storage/base/utc_time.h"
#include "storage/record/date_text.h"

namespace trifecta {
namespace {

// A number of another size may be a duration, a year or a spreadsheet's day.
std::optional<uint64_t> UnixTimeOf(std::string_view cell) {
  if (cell.starts_with('0')) return std::nullopt;
  double number = ParseDecimal<double>(cell).value_or(0);
  if (number >= 1e12) number /= 1000;
  if (number >= 1e9 && number < 1e10) return static_cast<uint64_t>(std::ceil(number));
  return std::nullopt;
}

}  // namespace

std::optional<uint64_t> TimeOfCell(std::string_view cell, const NoteSink& note) {
  if (const auto seconds = UnixTimeOf(cell)) return seconds;
  // An expiry deletes its entry, so no other order of day and month is trusted.
  const std::optional<WrittenDate> date = WrittenDate::Of(cell);
  if (!date || !date->is_iso || date->seconds <= 0) return std::nullopt;
  if (!date->has_zone)
    note({"an expiry without a time zone is read as UTC, and a date as the end of that day"});
  return std::min(static_cast<uint64_t>(std::ceil(date->seconds + date->span)), kUtcSecondsMax);
}

}  // namespace trifecta
