#include "daemon/catalog/stale_items.h"

#include <algorithm>
#include <span>
#include <variant>
#include <vector>

#include "storage/base/tags.h"
#include "storage/base/text.h"
#include "storage/query/item_query.h"
#include "storage/record/edit_sources.h"

namespace trifecta::replication {
namespace {

using storage::Clause;
using storage::MatchCounts;

struct UsedRoles {
  std::vector<std::string_view> tags;  // an empty one stands for all
  std::vector<std::string_view> numbers;
  size_t ranged = 0;  // the first numbers, which only ranges use
  bool location = false, group = false;
};

UsedRoles RolesUsedBy(const storage::ItemQuery& query, const storage::CountRequest* count) {
  UsedRoles used;
  for (const Clause& clause : query.clauses().list()) {
    if (clause.lifts() || clause.has_ids() || clause.has_marks()) continue;
    used.tags.insert(used.tags.end(), clause.strings.begin(), clause.strings.end());
    for (const storage::NumberRange& range : clause.ranges) used.numbers.push_back(range.name);
    used.location |= clause.has_center();
  }
  used.ranged = used.numbers.size();
  if (count == nullptr) return used;
  used.tags.insert(used.tags.end(), count->prefixes.begin(), count->prefixes.end());
  used.numbers.insert(used.numbers.end(), count->stats.begin(), count->stats.end());
  for (const storage::SortName& one : count->sort.names) used.numbers.push_back(one.name);
  if (const std::optional<Grouping>& grouping = count->grouping) {
    if (grouping->source == Grouping::kTag) used.tags.push_back(grouping->name);
    used.group = grouping->source == Grouping::kMember;
  }
  return used;
}

// Empty if the search does not use the entry of this note of a change.
std::string NameIfUsed(const UsedRoles& used, std::string_view note, const std::string& entry) {
  if (note == kNewTags) {
    const auto found = std::ranges::find_if(used.tags, [&entry](std::string_view tag) {
      return tag.empty() || MayGiveTag(entry, tag);
    });
    if (found != used.tags.end())
      return StrCat("the tag '", NameOfTag(found->empty() ? entry : *found), "'");
  } else if (note == kNewNumbers || note == kNewSorts) {
    const auto numbers = std::span(used.numbers).subspan(note == kNewSorts ? used.ranged : 0);
    const auto found = std::ranges::find_if(
        numbers, [&entry](std::string_view name) { return PathCovers(entry, name); });
    if (found != numbers.end()) return StrCat("the number '", *found, "'");
  }
  return note == kNewLocation && used.location ? "the location"
         : note == kNewGroup && used.group     ? "the group"
                                               : "";
}

}  // namespace

MatchCounts::Exact ExactWithStaleItems(const storage::SearchPlan& plan) {
  const auto* const terms = std::get_if<storage::TermQuery>(&plan.query);
  if (terms == nullptr || plan.count == nullptr) return MatchCounts::kAll;
  const auto filters = [](const Clause& clause) {
    return !clause.has_ids() && !clause.lifts() && clause.kind != Clause::kMask;
  };
  const storage::CountRequest& count = *plan.count;
  if (!terms->parsed->text().empty() ||
      std::ranges::any_of(terms->parsed->clauses().list(), filters) ||
      (count.grouping && count.grouping->source != Grouping::kMember))
    return MatchCounts::kNothing;
  return count.prefixes.empty() && !count.has_numbers() ? MatchCounts::kAll
                                                        : MatchCounts::kAllButTags;
}

std::optional<NewRole> NewRoleOf(const storage::SearchPlan& plan, const FieldsHistory& history) {
  const auto* const terms = std::get_if<storage::TermQuery>(&plan.query);
  if (terms == nullptr) return std::nullopt;
  const UsedRoles used = RolesUsedBy(*terms->parsed, plan.count.get());
  for (auto at = history.changes().rbegin(); at != history.changes().rend(); ++at) {
    for (const auto& [note, entries] : at->second) {
      for (const std::string& entry : entries) {
        if (std::string name = NameIfUsed(used, note, entry); !name.empty())
          return NewRole{at->first, std::move(name)};
      }
    }
  }
  return std::nullopt;
}

}  // namespace trifecta::replication
