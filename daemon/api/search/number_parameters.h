// The parameters `range` and `sort`, and which numbers a collection has. Pure.
#pragma once

#include <string_view>
#include <vector>

#include "daemon/api/search/search_request.h"

namespace trifecta::daemon {

// NAME=LOW..HIGH
Result<storage::NumberRange> ParseNumberRange(std::string_view text);
// Fails for a single value that stands for several integers.
Status CheckIsComparable(const storage::NumberRange& range);
// -released,price
Result<std::vector<storage::SortName>> ParseSortNames(std::string_view text);

// Fails with kInvalidArgument if the collection has fields, and they do not list the name.
Status CheckNumberIsListed(std::string_view name, const Scope& scope);
// The same for a range, which an undeclared number serves too. An unknown name then matches
// nothing, because an error would tell of other tenants' names.
Status CheckNumberHasRanges(std::string_view name, const Scope& scope);
// Gives the ranges of undeclared numbers the names under which items store those.
void UseStoredNames(const Scope& scope, std::vector<storage::Clause>* clauses);

}  // namespace trifecta::daemon
