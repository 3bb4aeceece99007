#include "storage/record/number_cell.h"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <utility>

#include "storage/base/ascii.h"
#include "storage/base/text.h"
#include "storage/json/json.h"
#include "storage/json/json_source.h"
#include "storage/record/cell_list.h"
#include "storage/record/time_cell.h"

namespace trifecta {
namespace {

// TimeOfCell knows no day before 1970.
std::optional<double> SecondsOfEarlyDate(std::string_view text) {
  using namespace std::chrono;
  if (text.size() < 10 || text[4] != '-' || text[7] != '-') return std::nullopt;
  const auto part = [text](size_t at, size_t digits) {
    return ParseDecimal<unsigned>(text.substr(at, digits)).value_or(0);
  };
  const year_month_day date{year(static_cast<int>(part(0, 4))), month(part(5, 2)), day(part(8, 2))};
  if (!date.ok()) return std::nullopt;
  return duration<double>(sys_days(date).time_since_epoch()).count();
}

}  // namespace

std::optional<double> NumberOfText(std::string_view given, char decimal) {
  if (EqualsIgnoringCase(given, "true")) return 1;
  if (EqualsIgnoringCase(given, "false")) return 0;
  std::string text(given);
  std::ranges::replace(text, decimal, '.');
  if (const auto number = ParseDecimal<double>(Trim(text)))
    return std::isfinite(*number) ? number : std::nullopt;
  if (const auto time = TimeOfCell(text, IgnoreNote)) return *time;
  return SecondsOfEarlyDate(text);
}

std::optional<double> NumberOfJson(std::string_view json, char decimal) {
  if (json.find_first_of("-0123456789") == 0) return NumberOfText(json, decimal);
  const auto texts = TextsOfJson(json.starts_with('[') ? "" : json);
  return texts.ok() && !texts->empty() ? NumberOfText(texts->front(), decimal) : std::nullopt;
}

NumberSpan SpanOfJson(std::string_view json, char decimal) {
  NumberSpan span;
  const auto add = [&](std::string_view one) {
    if (const auto number = NumberOfJson(one, decimal)) span.Add({*number, *number});
  };
  json.starts_with('[') ? void(std::ranges::for_each(JsonParts(json), add)) : add(json);
  return span;
}

Result<std::string> ParseNumbers(std::string_view json, std::vector<std::string>* names) {
  const auto invalid = [](const auto&... cause) {
    return Status(StatusCode::kInvalidItem, StrCat(R"("numbers": )", cause...));
  };
  if (!json.starts_with('{')) return invalid(R"(expected an object such as {"price":9.5})");
  const std::vector<MemberText> members = MembersOf(json);
  std::vector<NamedNumber> numbers;
  for (const MemberText& member : members) {
    if (const Status valid = ValidateNumberName(member.name); !valid.ok())
      return invalid(valid.message());
    if (names != nullptr) names->push_back(member.name);
    if (member.value == "null") continue;
    for (const std::string_view one :
         member.value.starts_with('[') ? JsonParts(member.value) : std::vector{member.value}) {
      const std::optional<double> number = NumberOfJson(one);
      if (!number) {
        return invalid(
            member.quoted_name,
            " must be a number, a boolean, a date such as 2027-01-31, or a list of those");
      }
      numbers.push_back({member.name, {*number, *number}});
    }
  }
  return EncodeNumbers(std::move(numbers));
}

void AppendNumbers(std::string* to, std::string_view field) {
  to->push_back('{');
  VisitNumbers(field, [to](const NamedNumber& one) {
    if (to->back() != '{') to->push_back(',');
    AppendJsonString(to, one.name);
    const auto [least, greatest] = one.span;
    least == greatest ? StrAppend(to, ':', FormatNumber(least))
                      : StrAppend(to, ":[", FormatNumber(least), ',', FormatNumber(greatest), ']');
  });
  to->push_back('}');
}

}  // namespace trifecta
