#include "storage/record/numbers_json.h"

#include <optional>
#include <utility>

#include "storage/base/text.h"
#include "storage/json/json.h"
#include "storage/json/json_source.h"
#include "storage/record/cell_list.h"
#include "storage/record/number_style.h"

namespace trifecta {
namespace {

std::optional<double> NumberOfElement(std::string_view json) {
  if (json.starts_with('[')) return std::nullopt;
  if (!json.starts_with('"')) return NumberOfJson(json, {}).value;
  const auto texts = TextsOfJson(json);
  return texts.ok() && !texts->empty() ? NumberOfText(texts->front()) : std::nullopt;
}

}  // namespace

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
      const std::optional<double> number = NumberOfElement(one);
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
    const bool is_list = one.span.least < one.span.greatest;
    to->append(is_list ? ":[" : ":");
    one.VisitValues([&](double value) {
      StrAppend(to, value == one.span.least ? "" : ",", FormatNumber(value));
      return true;
    });
    if (is_list) to->push_back(']');
  });
  to->push_back('}');
}

}  // namespace trifecta
