#include "storage/record/time_cell.h"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <string>

#include "storage/base/text.h"
#include "storage/base/utc_time.h"

namespace trifecta {
namespace {

// A number of another size may be a duration, a year or a spreadsheet's day.
std::optional<uint64_t> UnixTimeOf(std::string_view cell) {
  double number = 0;
  const char* const end = cell.data() + cell.size();
  if (cell.starts_with('0') || std::from_chars(cell.data(), end, number).ptr != end)
    return std::nullopt;
  if (number >= 1e12) number /= 1000;
  if (number >= 1e9 && number < 1e10) return static_cast<uint64_t>(std::ceil(number));
  return std::nullopt;
}

// Puts the marks into the basic format, 20270131 or 1030, whose first number has `digits`.
std::string InExtendedFormat(std::string_view basic, size_t digits, char mark) {
  std::string text(basic);
  if (basic.find(mark) != std::string_view::npos) return text;
  for (const size_t at : {digits + 2, digits}) {
    if (at < basic.size()) text.insert(at, 1, mark);
  }
  return text;
}

}  // namespace

std::optional<uint64_t> TimeOfCell(std::string_view cell, const NoteSink& note) {
  if (const auto seconds = UnixTimeOf(cell)) return seconds;
  const size_t date_end = std::min(cell.find_first_of("Tt "), cell.size());
  const size_t zone = std::min(cell.find_first_of("Zz+-", date_end), cell.size());
  std::string date(cell.substr(0, date_end)), clock = "00";
  if (date_end < cell.size()) {
    date = InExtendedFormat(date, 4, '-');
    clock = InExtendedFormat(cell.substr(date_end + 1, zone - date_end - 1), 2, ':');
  }
  while (clock.size() == 2 || clock.size() == 5) clock += ":00";
  std::ranges::replace(clock, ',', '.');
  const bool has_zone = zone < cell.size();
  const auto time = ParseUtcTime(StrCat(date, 'T', clock, has_zone ? cell.substr(zone) : "Z"));
  if (time && !has_zone)
    note({"an expiry without a time zone is read as UTC, and a date as the start of that day"});
  return time;
}

}  // namespace trifecta
