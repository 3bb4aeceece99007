// Synonyms or pins as text: a table with a group in each line and comments after '#', or the API's
// JSON.
#pragma once

#include <string>
#include <vector>

#include "cmd/load/input.h"
#include "net/api/rule_list.h"

namespace trifecta::cmd {

// What a table says beside its groups.
struct RuleSource {
  std::vector<size_t> numbers;      // by group
  std::vector<std::string> doubts;  // about members that may have been meant as several
};

// The node checks the limits. A failure names the input and the line.
Result<net::RuleGroups> ReadRulesFile(const net::RuleList& list, Input* input,
                                      RuleSource* lines = nullptr);

// The line that is read as `group`, without its end.
std::string RuleLine(const std::vector<std::string>& group);
// The lines that are read as the list. A pin that repeats a query never applies, and becomes a
// comment.
std::vector<std::string> RuleLines(const net::RuleList& list, const net::RuleGroups& groups);

}  // namespace trifecta::cmd
