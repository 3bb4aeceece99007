// What the user is told about the plan of an input, and the flags that settle each finding.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "cmd/load/begun_input.h"
#include "cmd/load/role_table.h"

namespace trifecta::cmd {

// "'a', 'b' and 3 more"
std::string ListAtMost(std::span<const std::string> labels, size_t count);

// The sentence, and the flags that would settle it.
std::string WithAdvice(const Finding& finding);

// All texts that follow are Escaped.

// What the input is taken for, and how it is read. With `brief`, without the roles of its columns.
std::string DescribePlan(const BegunInput& begun, bool brief = false);
// The table that a first load prints in place of sentences; empty for any other load.
std::vector<ColumnExample> ColumnsOfPlan(const ImportPlan& plan, const LoadOptions& options);
// Each gets a line of its own.
std::vector<std::string> NotesOnPlan(const BegunInput& begun, const LoadOptions& options);

// At the beginning of Refusal::flags, this excludes some options of the load that was refused.
inline constexpr std::string_view kUpdateFlag = " --update";

struct PlanRefusal {
  std::string cause;
  std::string flags{};   // that make it load, each after a space; may be empty
  std::string advice{};  // further lines, each after a newline
};
PlanRefusal ExplainRefusal(const BegunInput& begun);

}  // namespace trifecta::cmd
