#include "storage/record/date_text.h"

#include <algorithm>
#include <cassert>
#include <chrono>
#include <cmath>
#include <span>
#include <string>
#include <utility>

#include "storage/base/ascii.h"
#include "storage/base/text.h"
#include "storage/record/amount_text.h"

namespace trifecta {
namespace {

constexpr size_t kDateBytesMax = 100, kYearDigits = 4;
constexpr int64_t kSecondsPerHour = 3600;
constexpr std::string_view kMonthNames[] = {"january",   "february", "march",    "april",
                                            "may",       "june",     "july",     "august",
                                            "september", "october",  "november", "december"};
constexpr std::string_view kWeekdayNames[] = {"monday", "tuesday",  "wednesday", "thursday",
                                              "friday", "saturday", "sunday"};
// With their hours. CST, IST and BST have several meanings.
constexpr std::pair<std::string_view, int> kZoneNames[] = {
    {"z", 0},    {"utc", 0},  {"ut", 0},   {"gmt", 0},  {"cet", 1},  {"cest", 2}, {"jst", 9},
    {"est", -5}, {"edt", -4}, {"cdt", -5}, {"mst", -7}, {"mdt", -6}, {"pst", -8}, {"pdt", -7}};

// Each Read returns false if the text is not what it expects. The text is in lower case.
class DateReader {
 public:
  DateReader(std::string_view text, bool day_first) : rest_(text), day_first_(day_first) {}

  std::optional<WrittenDate> ReadDate() {
    if (TakeName(kWeekdayNames) != 0) SkipAll(" ,");
    if (!ReadDay()) return std::nullopt;
    const bool has_day = day_ != kNoDay;
    const std::chrono::year_month_day day(std::chrono::year(static_cast<int>(year_)),
                                          std::chrono::month(month_),
                                          std::chrono::day(has_day ? day_ : 1));
    // A year of the Thai or the Persian calendar. A timestamp of ISO 8601 is Gregorian.
    const bool is_foreign = (year_ >= 2400 && year_ < 2700 && !rest_.starts_with('t')) ||
                            (year_ >= 1300 && year_ < 1500 && !date_.is_iso);
    // Without a day, a code such as 0209-02 would pass.
    if (!day.ok() || is_foreign || (!has_day && (year_ < 1000 || year_ > 2999)))
      return std::nullopt;
    seconds_ = std::chrono::sys_seconds(std::chrono::sys_days(day)).time_since_epoch().count();
    if (rest_.empty()) {
      const std::chrono::year_month_day last =
          has_day ? day : std::chrono::year_month_day(day.year() / day.month() / std::chrono::last);
      const auto days = std::chrono::sys_days(last) - std::chrono::sys_days(day);
      date_.span = static_cast<double>((days.count() + 1) * 24 * kSecondsPerHour);
    }
    if (!rest_.empty() && !(has_day && ReadTimeAndZone() && rest_.empty())) return std::nullopt;
    date_.seconds = static_cast<double>(seconds_);
    // Rounding must not reach another second.
    if (fraction_ > 0) {
      const double whole = date_.seconds, next = whole + 1;
      date_.seconds =
          std::clamp(whole + fraction_, std::nextafter(whole, next), std::nextafter(next, whole));
    }
    return date_;
  }

  std::optional<double> ReadDuration() {
    constexpr size_t kHourDigitsMax = 9;
    unsigned hours = 0, minutes = 0, seconds = 0;
    if (!Number(1, kHourDigitsMax, &hours) || !Take(":") || !Number(2, 2, &minutes) || !Take(":") ||
        !Number(2, 2, &seconds) || minutes > 59 || seconds > 59 || !rest_.empty())
      return std::nullopt;
    return static_cast<double>(kSecondsPerHour * hours + int64_t{60} * minutes + seconds);
  }

 private:
  static constexpr unsigned kNoDay = 100;

  size_t CountDigits() const {
    return std::min(rest_.find_first_not_of("0123456789"), rest_.size());
  }
  std::string_view NextWord() const {
    return rest_.substr(0, rest_.find_first_not_of("abcdefghijklmnopqrstuvwxyz"));
  }
  bool Take(std::string_view text) {
    if (!rest_.starts_with(text)) return false;
    rest_.remove_prefix(text.size());
    return true;
  }
  void SkipAll(std::string_view characters) {
    rest_.remove_prefix(std::min(rest_.find_first_not_of(characters), rest_.size()));
  }
  unsigned TakeDigits(size_t count) {
    assert(count <= CountDigits());
    const unsigned number = ParseDecimal<unsigned>(rest_.substr(0, count)).value_or(0);
    rest_.remove_prefix(count);
    return number;
  }
  // It takes all digits, or none.
  bool Number(size_t least, size_t most, unsigned* number) {
    const size_t digits = CountDigits();
    if (digits < least || digits > most) return false;
    *number = TakeDigits(digits);
    return true;
  }
  // Its number from 1, or 0. Three letters are enough.
  unsigned TakeName(std::span<const std::string_view> names) {
    const std::string_view word = NextWord();
    const auto found = std::ranges::find_if(
        names, [word](auto name) { return word.size() >= 3 && name.starts_with(word); });
    if (found == names.end()) return 0;
    Take(word);
    Take(".");
    return static_cast<unsigned>(found - names.begin()) + 1;
  }
  bool ReadYear() { return Number(kYearDigits, kYearDigits, &year_); }
  bool ReadOrdinal() {
    if (!Number(1, 2, &day_)) return false;
    const std::string_view word = NextWord();
    if (word == "st" || word == "nd" || word == "rd" || word == "th") Take(word);
    return true;
  }

  bool ReadDay() {
    constexpr size_t kBasicDigits = 8;
    const size_t digits = CountDigits();
    if (digits == 0) return ReadFromMonthName();
    if (digits == kYearDigits) return ReadFromYear();
    if (digits != kBasicDigits) return ReadFromSmallNumber();
    year_ = TakeDigits(kYearDigits);
    month_ = TakeDigits(2);
    day_ = TakeDigits(2);
    date_.is_iso = true;
    return rest_.starts_with('t') || rest_.starts_with(' ');  // alone, it is a number
  }

  // March 1, 2026 and Mar 2026.
  bool ReadFromMonthName() {
    month_ = TakeName(kMonthNames);
    SkipAll(" ,-");
    if (ReadYear()) return true;
    if (!ReadOrdinal()) return false;
    SkipAll(" ,-");
    return ReadYear();
  }

  // 2026-03-01, 2026/3/1, 2026-03, 2026. 3. 1. and 2026年3月1日.
  bool ReadFromYear() {
    ReadYear();
    if (Take("年"))
      return Number(1, 2, &month_) && Take("月") && (!Number(1, 2, &day_) || Take("日"));
    if (Take(". ")) return Number(1, 2, &month_) && Take(". ") && Number(1, 2, &day_) && Take(".");
    const std::string_view mark = rest_.substr(0, 1);
    const size_t before = rest_.size();
    if (mark.find_first_of("-/.") != 0 || !Take(mark) || !Number(1, 2, &month_)) return false;
    if (rest_.empty()) return mark != "." && before == 3;
    if (!Take(mark) || !Number(1, 2, &day_)) return false;
    date_.is_iso = mark == "-" && before - rest_.size() == 6;
    return true;
  }

  // 25.03.2026, 3/25/2026, 1 March 2026, 01-Mar-2026 and 03/2026.
  bool ReadFromSmallNumber() {
    if (!ReadOrdinal()) return false;
    const std::string_view mark = rest_.substr(0, 1);
    if (mark.find_first_of("-/. ") != 0) return false;
    Take(mark);
    if (mark == ".") Take(" ");
    if (CountDigits() == 0) {
      month_ = TakeName(kMonthNames);
      SkipAll(" ,-/");
      return ReadYear();
    }
    if (mark == "/" && ReadYear()) {
      month_ = std::exchange(day_, kNoDay);
      return true;
    }
    if (mark == " " || !Number(1, 2, &month_) || !Take(mark)) return false;
    if (mark == ".") Take(" ");
    // No country puts the month first with points.
    if (month_ > 12) {
      date_.order = WrittenDate::kMonthFirst;
    } else if (mark != "." && day_ != month_) {
      date_.order = day_ > 12 ? WrittenDate::kDayFirst : WrittenDate::kEither;
    }
    if (date_.order == WrittenDate::kMonthFirst ||
        (date_.order == WrittenDate::kEither && !day_first_))
      std::swap(day_, month_);
    return ReadYear();
  }

  bool ReadTimeAndZone() {
    if (!Take("t") && !Take(" at ") && !Take(", ") && !Take(" "))
      return (rest_ == "z" || rest_.find(':') == 3) && ReadZone();  // as in XML Schema
    return (CountDigits() == 0 ? NextWord().size() > 1 : ReadTime()) && ReadZone();
  }

  bool ReadTime() {
    const size_t digits = CountDigits();
    const bool is_basic = digits == 4 || digits == 6;
    if (digits > 2 && !is_basic) return false;
    unsigned hour = TakeDigits(std::min<size_t>(digits, 2)), minute = 0, second = 0;
    // After the hour alone, a point would begin its fraction.
    const std::string_view mark = rest_.starts_with('.') && rest_.find('.', 1) == 3 ? "." : ":";
    const bool has_minute = is_basic || Take(mark);
    if (has_minute && CountDigits() != (digits == 6 ? 4 : 2)) return false;
    if (has_minute) minute = TakeDigits(2);
    if (digits == 6 || (has_minute && !is_basic && Take(mark))) {
      if (!Number(2, 2, &second) || !ReadFraction()) return false;
    }
    const std::string_view after_clock = rest_;
    Take(" ") || Take("\u202f");
    const bool is_am = TakeHalfOfDay("a"), is_pm = !is_am && TakeHalfOfDay("p");
    if (is_am || is_pm) {
      if (hour == 0 || hour > 12) return false;
      hour = hour % 12 + (is_pm ? 12 : 0);
    } else {
      rest_ = after_clock;
      if (digits == 1 && !has_minute) return false;
    }
    seconds_ += kSecondsPerHour * hour + int64_t{60} * minute + second;
    const bool ends_day = hour == 24 && has_minute && minute + second == 0 && fraction_ == 0;
    return ends_day || (hour < 24 && minute < 60 && second <= 60);
  }

  bool TakeHalfOfDay(std::string_view letter) {
    constexpr std::string_view kEnds[] = {"m", ".m.", ". m.", ".\u00a0m.", ".\u202fm."};
    return std::ranges::any_of(kEnds, [&](auto end) { return Take(StrCat(letter, end)); });
  }

  bool ReadFraction() {
    if (!Take(".") && !Take(",")) return true;
    const std::string_view digits = rest_.substr(0, CountDigits());
    fraction_ = ParseDecimal<double>(StrCat("0.", digits)).value_or(0);
    return !digits.empty() && Take(digits);
  }

  // Z, UTC, +01:00, GMT+1, or +0100 CET. It may be absent.
  bool ReadZone() {
    if (rest_.empty()) return true;
    // Java and Temporal name the zone after its offset, as in +09:00[Asia/Tokyo].
    if (rest_.ends_with(']')) rest_ = rest_.substr(0, rest_.find('['));
    Take(" ");
    const std::string_view name = NextWord();
    const auto* const zone =
        std::ranges::find(kZoneNames, name, &std::pair<std::string_view, int>::first);
    if (!name.empty() && zone == std::end(kZoneNames)) return false;
    Take(name);
    date_.has_zone = true;
    const int64_t sign = Take("+") ? 1 : Take("-") ? -1 : 0;
    if (sign == 0) {
      seconds_ -= name.empty() ? 0 : kSecondsPerHour * zone->second;
      return !name.empty();
    }
    const size_t digits = CountDigits();
    if ((!name.empty() && (zone->second != 0 || name == "z")) ||
        !(digits == 2 || digits == 4 || (digits == 1 && !name.empty())))
      return false;
    const unsigned hours = TakeDigits(std::min<size_t>(digits, 2));
    unsigned minutes = 0;
    if ((digits == 4 || Take(":")) && !Number(2, 2, &minutes)) return false;
    seconds_ -= sign * (kSecondsPerHour * hours + int64_t{60} * minutes);
    // Go and JavaScript name the zone after its offset.
    if (Take(" ") && (rest_ == NextWord() || (rest_.starts_with('(') && rest_.ends_with(')'))))
      rest_ = {};
    return hours < 24 && minutes < 60;
  }

  std::string_view rest_;
  const bool day_first_;
  unsigned year_ = 0, month_ = 0, day_ = kNoDay;
  int64_t seconds_ = 0;
  double fraction_ = 0;
  WrittenDate date_;
};

}  // namespace

std::optional<WrittenDate> WrittenDate::Of(std::string_view text, bool day_first) {
  if (text.size() > kDateBytesMax || std::ranges::count_if(text, IsDecimalDigit) < int{kYearDigits})
    return std::nullopt;
  const std::string lower = LowerCase(text);
  return DateReader(lower, day_first).ReadDate();
}

std::optional<double> SecondsOfDuration(std::string_view text) {
  return DateReader(text, false).ReadDuration();
}

}  // namespace trifecta
