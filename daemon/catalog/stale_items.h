// What stale items mean for a search: which of its counts stay exact, and whether it uses a role
// that they lack. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "storage/query/match_counts.h"
#include "storage/query/search_plan.h"
#include "storage/record/fields_history.h"

namespace trifecta::replication {

// Which of the plan's counts stay exact if some items have the words, tags and numbers of former
// fields. Ids and records do not depend on the fields.
storage::MatchCounts::Exact ExactWithStaleItems(const storage::SearchPlan& plan);

struct NewRole {
  uint64_t revision = 0;  // earlier items lack it
  std::string name;       // for messages, as in "the tag 'brand'"
};

// The latest of the roles by which the plan filters, sorts, counts or groups.
std::optional<NewRole> NewRoleOf(const storage::SearchPlan& plan, const FieldsHistory& history);

}  // namespace trifecta::replication
