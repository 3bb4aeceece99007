#include "daemon/api/search/distinct.h"

#include <algorithm>
#include <optional>
#include <string_view>
#include <unordered_map>
#include <utility>

#include "daemon/coordinator/counted_results.h"
#include "storage/base/tags.h"
#include "storage/match/deadline.h"
#include "storage/record/json_fields.h"

namespace trifecta::daemon {
namespace {

// Nothing for an item that stays in any case. Adds its work to `steps`.
std::optional<std::string> DistinctValueOf(const ItemView& item, const Distinct& distinct,
                                           size_t* steps) {
  if (distinct.source == Distinct::kText) {
    *steps += item.text().size();
    const std::wstring letters = LowerLetters(item.text());
    return std::string(reinterpret_cast<const char*>(letters.data()),
                       letters.size() * sizeof(wchar_t));
  }
  std::string_view value;
  if (distinct.source == Distinct::kTag) {
    *steps += 2 * item.tags().size();
    for (const std::string_view tag : item.tags()) {
      if (NameOfTag(tag) == distinct.name && (value.empty() || tag < value)) value = tag;
    }
  } else {
    *steps += item.value().size() / 2;
    value = JsonMember(item.value(), distinct.name);
  }
  if (distinct.source == Distinct::kMember && value.empty()) {
    *steps += item.value().size() * (1 + std::ranges::count(distinct.name, '.'));
    const Result<std::string_view> nested = FindMember(item.value(), distinct.name);
    if (nested.ok()) value = *nested;
  }
  return value.empty() || value == "null" ? std::nullopt : std::optional(std::string(value));
}

}  // namespace

size_t Distinct::MatchesFor(size_t limit) const {
  constexpr size_t kUsualVariants = 5;
  return std::min(std::max(matches_min, kUsualVariants * (passed + limit + 1)),
                  kDistinctMatchesMax);
}

Status Distinct::Collect(size_t limit, SearchResult* result) {
  constexpr size_t kMatchSteps = 40;
  needs_more = false;
  if (source == kNone || !std::holds_alternative<storage::TermQuery>(result->plan.query))
    return Status::Ok();
  storage::Deadline deadline(result->plan.deadline);
  const storage::Page& matches = result->page;
  const size_t read = MatchesFor(limit), wanted = passed + limit + 1;
  std::unordered_map<std::string, size_t> counts;
  storage::Page page;
  kept = counted_kept = 0;
  counted_read = CountedResultsOf(*result);
  for (size_t i = 0; i < matches.size(); ++i) {
    size_t steps = kMatchSteps;
    auto value =
        DistinctValueOf({TextOf(matches.word(i)), matches.state(i).value.bytes()}, *this, &steps);
    if (!deadline.Spend(steps)) return storage::Deadline::Exceeded();
    if (value && ++counts[std::move(*value)] > per_value && i >= result->pinned()) continue;
    counted_kept += i < counted_read ? 1 : 0;
    if (++kept > passed && kept <= wanted) page.AddFrom(matches, i);
  }
  is_complete = matches.size() < read;
  has_read_counted = is_complete || counted_read < matches.size();
  needs_more = !is_complete && kept < wanted && read < kDistinctMatchesMax;
  if (needs_more) {
    matches_min = 2 * read * wanted / kept;
    return Status::Ok();
  }
  if (matches.counts() != nullptr)
    page.set_counts(std::make_shared<storage::MatchCounts>(*matches.counts()));
  if (result->pinning)
    result->pinning->places.resize(result->pinned() - std::min(result->pinned(), passed));
  result->page = std::move(page);
  return Status::Ok();
}

}  // namespace trifecta::daemon
