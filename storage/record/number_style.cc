#include "storage/record/number_style.h"

#include <algorithm>
#include <cassert>
#include <cmath>
#include <span>
#include <variant>

#include "storage/base/ascii.h"
#include "storage/base/letter_case.h"
#include "storage/base/text.h"
#include "storage/json/json_source.h"
#include "storage/record/amount_text.h"
#include "storage/record/cell_list.h"
#include "storage/record/date_text.h"

namespace trifecta {
namespace {

// In the order of their enums. DO NOT CHANGE.
constexpr std::string_view kDecimalNames[] = {"", ".", ",", "none"};
constexpr std::string_view kDateNames[] = {"", "ymd", "dmy", "mdy", "days"};

template <typename Enum>
bool ReadStyleChoice(std::span<const std::string_view> names, std::string_view name, Enum* choice) {
  *choice = static_cast<Enum>(std::ranges::find(names, name) - names.begin());
  return !name.empty() && *choice < names.size();
}

std::optional<NumberStyle> StyleOfJson(const JsonValue& json) {
  NumberStyle style;
  bool is_valid = std::holds_alternative<JsonValue::Object>(json.value_);
  for (const auto& [name, value] : json.object()) {
    if (name == "pattern") style.pattern = value.string();
    if (name == "scale") style.scale = value.real();
    if (name == "first") style.is_lon_first = value.string() == "lon";
    is_valid &= name == "decimal" ? ReadStyleChoice(kDecimalNames, value.string(), &style.decimal)
                : name == "date"  ? ReadStyleChoice(kDateNames, value.string(), &style.dates)
                : name == "scale" ? value.number() >= 1 && value.number() <= kWeightScaleMax
                : name == "first"
                    ? style.is_lon_first || value.string() == "lat"
                    : name == "pattern" && style.pattern.find('#') < style.pattern.size();
  }
  return is_valid ? std::optional(style) : std::nullopt;
}

// Among dates, 2025, 20250301 and a spreadsheet's day 45717 are dates too, and a longer number is a
// Unix time.
std::optional<double> AmongDates(std::string_view text, double number) {
  constexpr double kFirstMilliseconds = 1e12;
  constexpr size_t kYearBytes = 4, kDayBytes = 8;
  constexpr double kDayOf1970 = 25'569, kDayOf2100 = 73'051, kDaySeconds = 86'400;
  if (number >= kDayOf1970 && number < kDayOf2100)
    return std::round((number - kDayOf1970) * kDaySeconds);
  if (text.size() > kDayBytes) return number >= kFirstMilliseconds ? number / 1000 : number;
  if (text.size() != kYearBytes && text.size() != kDayBytes) return std::nullopt;
  const auto date = WrittenDate::Of(StrCat(text, text.size() == kYearBytes ? "-01" : "T00"));
  return date ? std::optional(date->seconds) : std::nullopt;
}

// As programs write it.
std::optional<double> PlainNumber(std::string_view text, const NumberStyle& style) {
  const std::optional<double> number = ParseDecimal<double>(text);
  if (!number || !std::isfinite(*number)) return std::nullopt;
  return style.has_dates() ? AmongDates(text, *number) : number;
}

ReadNumber NumberOfAmount(WrittenAmount amount, const NumberStyle& style, char usual) {
  if (!amount.pattern.empty() && amount.pattern != style.pattern) return {};
  MarkedNumber& number = amount.number;
  const bool is_guess = number.is_ambiguous() && style.decimal == NumberStyle::kUnstated;
  if (number.is_ambiguous()) number.Settle(style.IsDecimal(number.group_mark, usual));
  const std::optional<double> value = ParseDecimal<double>(
      amount.exponent == 0 ? number.Plain() : StrCat(number.Plain(), 'e', amount.exponent));
  assert(value && std::isfinite(*value));
  return {amount.is_negative ? -*value : *value, is_guess ? ReadNumber::kMark : ReadNumber::kNone};
}

}  // namespace

std::string NumberStyle::Json() const {
  JsonWriter json;
  json.BeginObject();
  if (decimal != kUnstated) json.Key("decimal").String(kDecimalNames[decimal]);
  if (dates != kNoDates) json.Key("date").String(kDateNames[dates]);
  if (!pattern.empty()) json.Key("pattern").String(pattern);
  if (scale != 1) json.Key("scale").Number(static_cast<uint64_t>(scale));
  if (is_lon_first) json.Key("first").String("lon");
  return json.EndObject().Take();
}

std::string NumberStyle::SettingFor(std::string_view path) const {
  return StrCat('"', kStylesName,
                "\":", JsonWriter().BeginObject().Key(path).Raw(Json()).EndObject().Take());
}

Result<NumberStyles> NumberStyles::Of(const JsonValue& json) {
  NumberStyles all;
  bool is_valid = std::holds_alternative<JsonValue::Object>(json.value_);
  for (const auto& [path, given] : json.object()) {
    std::optional<NumberStyle> style = StyleOfJson(given);
    is_valid &= style.has_value();
    if (style) all.Set(path, std::move(*style));
  }
  if (is_valid) return all;
  return InvalidArgument(
      R"("styles" must be like {"price":{"decimal":","}}; a style may have "decimal" (".", "," or )"
      R"("none"), "date" ("ymd", "dmy", "mdy" or "days"), "pattern" (such as "#incl. tax"), )"
      R"("scale" (a whole number) and "first" ("lat" or "lon"))");
}

std::string NumberStyles::Json() const {
  JsonWriter json;
  json.BeginObject();
  for (const auto& [path, style] : styles_) json.Key(path).Raw(style.Json());
  return json.EndObject().Take();
}

const NumberStyle* NumberStyles::Find(std::string_view path) const {
  const auto found = std::ranges::find_if(
      styles_, [path](const auto& one) { return IsSameName(one.first, path); });
  return found == styles_.end() ? nullptr : &found->second;
}

const NumberStyle& NumberStyles::operator[](std::string_view path) const {
  static const NumberStyle kDefault;
  const NumberStyle* const found = Find(path);
  return found == nullptr ? kDefault : *found;
}

void NumberStyles::Set(std::string_view path, NumberStyle style) {
  std::erase_if(styles_, [path](const auto& one) { return IsSameName(one.first, path); });
  const auto place = std::ranges::find_if(styles_, [path](auto& one) { return one.first > path; });
  styles_.emplace(place, path, std::move(style));
}

ReadNumber NumberOfCell(std::string_view text, const NumberStyle& style, char usual) {
  constexpr size_t kGroupBytes = 4;
  text = Trim(text);
  const bool may_be_grouped = text.size() > kGroupBytes && text[text.size() - kGroupBytes] == '.';
  if (const auto plain = may_be_grouped ? std::nullopt : PlainNumber(text, style)) return {plain};
  if (EqualsIgnoringCase(text, "true")) return {1};
  if (EqualsIgnoringCase(text, "false")) return {0};
  if (const auto date = WrittenDate::Of(text, style.dates == NumberStyle::kDayFirst)) {
    if (date->order == WrittenDate::kEither && !style.has_order())
      return {{}, ReadNumber::kOrderOfDate};
    return {date->seconds};
  }
  if (const auto seconds =
          style.dates == NumberStyle::kDays ? SecondsOfDuration(text) : std::nullopt)
    return {*seconds / 86'400};
  if (style.has_dates()) return {PlainNumber(text, style)};
  if (auto amount = WrittenAmount::Of(text)) {
    const ReadNumber read = NumberOfAmount(std::move(*amount), style, usual);
    if (read.value) return read;
  }
  // With an exponent, or with more digits than an amount has.
  std::string pointed(text);
  std::ranges::replace(pointed, ',', '.');
  return {PlainNumber(pointed, {})};
}

ReadNumber NumberOfJson(std::string_view json, const NumberStyle& style, char usual) {
  assert(!json.starts_with('['));
  if (json.find_first_of("-0123456789") == 0) return {PlainNumber(json, style)};
  const auto texts = TextsOfJson(json);
  if (!texts.ok() || texts->empty()) return {};
  // A wrapper of MongoDB has a program's spelling.
  if (json.starts_with('{'))
    return NumberOfCell(texts->front(), {NumberStyle::kPoint, style.dates});
  return NumberOfCell(texts->front(), style, usual);
}

std::optional<double> NumberOfText(std::string_view text) {
  if (text.find(',') != std::string_view::npos && !WrittenDate::Of(text)) return std::nullopt;
  return NumberOfCell(text, {}).value;
}

}  // namespace trifecta
