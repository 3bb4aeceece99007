#include "storage/base/utc_time.h"

#include <algorithm>
#include <chrono>

#include "storage/base/text.h"

namespace trifecta {
namespace {

constexpr int64_t kSecondsPerDay = 86'400;

struct TimeReader {
  // Skips the next character if it is one of these.
  bool Skip(std::string_view characters) {
    if (rest.empty() || characters.find(rest[0]) == std::string_view::npos) return false;
    rest.remove_prefix(1);
    return true;
  }

  unsigned Number(size_t digits, unsigned most, std::string_view separators = {}) {
    const unsigned number = ParseDecimal<unsigned>(rest.substr(0, digits)).value_or(most + 1);
    ok = ok && rest.size() >= digits && number <= most;
    if (ok) rest.remove_prefix(digits);
    ok = ok && (separators.empty() || Skip(separators));
    return number;
  }

  // 1 unless it is absent or zero.
  int64_t Fraction() {
    if (!Skip(".")) return 0;
    const std::string_view digits = rest.substr(0, rest.find_first_not_of("0123456789"));
    rest.remove_prefix(digits.size());
    ok = ok && !digits.empty();
    return digits.find_first_not_of('0') == std::string_view::npos ? 0 : 1;
  }

  int64_t Offset() {
    if (Skip("Zz")) return 0;
    const int64_t unit = rest.starts_with('-') ? -60 : 60;
    ok = ok && Skip("+-");
    const int64_t hours = Number(2, 23);
    return unit * (hours * 60 + (Skip(":") || !rest.empty() ? Number(2, 59) : 0));
  }

  std::string_view rest;
  bool ok = true;
};

}  // namespace

std::string FormatUtcTime(uint64_t seconds) {
  seconds = std::min(seconds, kUtcSecondsMax);
  const std::chrono::year_month_day date{
      std::chrono::sys_days(std::chrono::days(seconds / kSecondsPerDay))};
  std::string text = "0000-00-00T00:00:00Z";
  const auto put = [&text](size_t end, uint64_t number) {
    for (; number > 0; number /= 10) text[--end] = static_cast<char>('0' + number % 10);
  };
  put(4, static_cast<uint64_t>(static_cast<int>(date.year())));
  put(7, static_cast<unsigned>(date.month()));
  put(10, static_cast<unsigned>(date.day()));
  put(13, seconds / 3600 % 24);
  put(16, seconds / 60 % 60);
  put(19, seconds % 60);
  return text;
}

std::optional<uint64_t> ParseUtcTime(std::string_view text) {
  TimeReader from{text};
  const std::chrono::year year(static_cast<int>(from.Number(4, 9999, "-")));
  const std::chrono::month month(from.Number(2, 12, "-"));
  const std::chrono::year_month_day date(year, month, std::chrono::day(from.Number(2, 31, "Tt ")));
  if (!date.ok()) return std::nullopt;
  int64_t seconds = std::chrono::sys_days(date).time_since_epoch().count() * kSecondsPerDay;
  seconds += int64_t{3600} * from.Number(2, 23, ":");
  seconds += int64_t{60} * from.Number(2, 59, ":");
  seconds += from.Number(2, 60);
  seconds += from.Fraction();
  seconds -= from.Offset();
  if (!from.ok || !from.rest.empty() || seconds <= 0) return std::nullopt;
  return std::min(static_cast<uint64_t>(seconds), kUtcSecondsMax);
}

}  // namespace trifecta
