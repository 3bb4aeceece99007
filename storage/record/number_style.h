// Reads a number or a date from a cell, a JSON value or a parameter. Most texts can mean only one
// number. The style of their column settles the others, such as 1.299 and 03/04/2026.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "storage/base/status.h"
#include "storage/json/json.h"

namespace trifecta {

inline constexpr uint64_t kWeightScaleMax = 1'000'000'000'000;

struct NumberStyle {
  // Which mark is a decimal one if three digits follow it. Any other separates thousands.
  enum Decimal : uint8_t { kUnstated, kPoint, kComma, kNeither };
  // In a column of dates, 2025 is a year. kDays is for the durations of a workbook.
  enum Dates : uint8_t { kNoDates, kYearFirst, kDayFirst, kMonthFirst, kDays };

  // `usual` is the member `decimal` of the fields for a row, and a point for JSON.
  bool IsDecimal(char mark, char usual) const {
    return decimal == kUnstated ? mark == '.' || mark == usual
                                : decimal == (mark == '.' ? kPoint : kComma);
  }
  bool has_dates() const { return dates != kNoDates && dates != kDays; }
  bool has_order() const { return dates == kDayFirst || dates == kMonthFirst; }
  // As in {"decimal":",","pattern":"#incl. tax"}.
  std::string Json() const;
  // As in "styles":{"price":{"decimal":","}}, for a message.
  std::string SettingFor(std::string_view path) const;
  bool operator==(const NumberStyle&) const = default;

  Decimal decimal = kUnstated;
  Dates dates = kNoDates;
  std::string pattern{};      // see WrittenAmount
  double scale = 1;           // multiplies a weight
  bool is_lon_first = false;  // in the array of a location
};

// The member `styles` of the setting `fields`. Letter case does not matter in its paths.
inline constexpr std::string_view kStylesName = "styles";
class NumberStyles {
 public:
  // Fails with kInvalidArgument.
  static Result<NumberStyles> Of(const JsonValue& json);
  std::string Json() const;

  bool empty() const { return styles_.empty(); }
  const auto& list() const { return styles_; }
  // Null if the path has none.
  const NumberStyle* Find(std::string_view path) const;
  // The default if the path has none.
  const NumberStyle& operator[](std::string_view path) const;
  void Set(std::string_view path, NumberStyle style);
  bool operator==(const NumberStyles&) const = default;

 private:
  std::vector<std::pair<std::string, NumberStyle>> styles_;
};

struct ReadNumber {
  // What the text and the style have left open.
  enum Doubt : uint8_t { kNone, kMark, kOrderOfDate };

  std::optional<double> value{};  // finite; with kMark it is a guess
  Doubt doubt = kNone;
};

// Of all of `text`: an amount, true or false as 1 or 0, or a date in seconds since 1970.
ReadNumber NumberOfCell(std::string_view text, const NumberStyle& style, char usual = '.');
// The same for a valid JSON value that is no array.
ReadNumber NumberOfJson(std::string_view json, const NumberStyle& style, char usual = '.');
// For a parameter, which has no column. Since 38,40 may be meant as a list, no amount has a comma.
std::optional<double> NumberOfText(std::string_view text);

}  // namespace trifecta
