// Dates and times as people write them: "2026-03-01 18:30 UTC", "25.03.2026", "March 1, 2026".
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace trifecta {

struct WrittenDate {
  // What a date such as 3/25/2026 tells of the order of its day and month.
  enum Order : uint8_t { kEvident, kDayFirst, kMonthFirst, kEither };

  // Nothing unless all of `text` is a day or a month with a year of four digits, perhaps followed
  // by a time and a zone. `day_first` settles the order kEither.
  static std::optional<WrittenDate> Of(std::string_view text, bool day_first = false);

  double seconds = 0;  // since 1970; without a zone, in UTC
  double span = 0;     // without a time: the seconds of its day or month
  Order order = kEvident;
  bool is_iso = false;  // the day has the form of ISO 8601
  bool has_zone = false;
};

// Of a time without a date, such as 36:00:00.
std::optional<double> SecondsOfDuration(std::string_view text);

}  // namespace trifecta
