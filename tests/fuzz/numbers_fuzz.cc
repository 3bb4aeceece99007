// The input as a range, a sort, a sorted or counted cursor, the JSON and the field of an item's
// numbers, and a record with internal numbers.
#include <cstdint>
#include <string_view>

#include "daemon/api/search/number_parameters.h"
#include "daemon/api/search/search_cursor.h"
#include "storage/base/check.h"
#include "storage/json/json.h"
#include "storage/json/json_source.h"
#include "storage/record/internal_numbers.h"
#include "storage/record/numbers_json.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace trifecta;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  if (const auto range = daemon::ParseNumberRange(text); range.ok())
    TRIFECTA_CHECK(storage::Clauses::Of({storage::Clause::AnyRange({*range})}).ok());
  if (const auto names = daemon::ParseSortNames(text); names.ok())
    TRIFECTA_CHECK(!names->empty() && names->size() <= storage::kSortNamesMax);
  storage::TermQuery query{*storage::ItemQuery::Parse("a")};
  storage::CountRequest count{.sort = {{{"a"}, {"b"}}, 1}};
  if (daemon::ParseSortedCursor(text, &query, &count).ok() && !text.empty())
    TRIFECTA_CHECK(count.sort.after->numbers == count.sort.after->numbers);  // no NaN
  if (std::string_view rest = text; const auto cost = daemon::TakeCountedClass(&rest))
    TRIFECTA_CHECK(*cost <= storage::kCostMax && !rest.empty());

  const std::string canonical = EncodeNumbers(NumbersIn(text));
  TRIFECTA_CHECK(EncodeNumbers(NumbersIn(canonical)) == canonical);
  if (!CheckJson(text).ok()) return 0;
  if (Item item{"7", "a", {}, {}, std::string(WithoutJsonSpace(text))};
      size <= kItemValueBytesMax) {
    static const auto kRules = Mapping{R"({"group":"a.b","numbers":"*","value":"*"})"}.Parse();
    SetInternalNumbers(*kRules, &item);
    const Value body = EncodeItem(item);
    const std::string_view internal = ItemView("7", body.bytes()).internal_numbers();
    TRIFECTA_CHECK(ValidateItem(item).ok() && EncodeNumbers(NumbersIn(internal)) == internal);
  }
  if (const Result<std::string> field = ParseNumbers(WithoutJsonSpace(text)); field.ok()) {
    std::string json;
    AppendNumbers(&json, *field);
    TRIFECTA_CHECK(CheckJson(json).ok() && *ParseNumbers(json) == *field);
  }
  return 0;
}
