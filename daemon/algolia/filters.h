// From Algolia's forms of filter to the clauses of a search. A filter that they cannot express is
// kInvalidArgument.
#pragma once

#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/collections/collections.h"
#include "net/url.h"
#include "storage/base/status.h"
#include "storage/json/json.h"
#include "storage/query/clause.h"
#include "storage/record/mapping.h"

namespace trifecta::daemon::algolia {

// The attribute that stands for the tags without a name.
inline constexpr std::string_view kTagsAttribute = "_tags";

// An item must have one of the tags or ids, or else must lack all tags or ids. A comparison may
// also, or only, be read as ranges, of which an item must be in one.
struct Clause {
  storage::Clause::Kind kind = storage::Clause::kAnyTag;  // kAnyRange: it has no `strings`
  std::set<std::string> strings{};
  bool is_numeric = false;  // it comes from a comparison
  std::vector<storage::NumberRange> ranges{};
  std::vector<storage::NumberRange> equals{};  // the values that its `strings` spell
  size_t filters = 1;                          // that OR has joined
};
using Clauses = std::vector<Clause>;

// One of net::kFilterParameters. `filters` is an expression such as
// (vendor:acme OR vendor:"Big Co") AND NOT sale. The others are a list whose inner lists, however
// deep, mean OR, its JSON text, or one filter.
Status ParseFilter(std::string_view name, const JsonValue& value, Clauses* clauses);
// All those of a secured key, where whatever might widen the key by mistake is an error.
Result<Clauses> ParseSignedFilters(const net::QueryParameters& filters);

// Omits the clauses that others imply, and unites the exclusions of each kind.
std::vector<storage::Clause> SimplifyClauses(Clauses clauses);

// Fails if the setting `fields` gives no tags by the name of one of theirs.
Status CheckTagsAreMapped(std::span<const storage::Clause> clauses, const Schema& schema);

// `optionalFilters`. These rule nothing out, so whatever is not a tag is skipped.
std::vector<storage::Clause> BoostsOf(const JsonValue& list);

}  // namespace trifecta::daemon::algolia
