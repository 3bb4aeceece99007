// From the parameters of a search to its plan. Nothing here waits, or reads any state.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/api/parameters.h"
#include "daemon/api/search/distinct.h"
#include "daemon/api/search/visibility.h"
#include "daemon/collections/collections.h"
#include "net/api/search_parameters.h"
#include "storage/query/ranking.h"
#include "storage/query/search_plan.h"

namespace trifecta::daemon {

using net::kSearchLimitMax;

// What a response contains.
struct SearchFormat {
  size_t limit = 10, offset = 0;  // it shows the results from the second up to the first
  bool weights = false, values = false, explain = false;
  bool paged = false;  // it says where the next page begins
  bool names_value = false;
  std::string value_name{};          // set once the collection is known
  std::optional<size_t> reach{};     // of a search key; likewise
  std::vector<std::string> dates{};  // among the numbers with statistics; likewise
  bool names_sort = false;           // in the cursor, which release 0.7.0 would refuse
  bool is_long = false;  // its limit exceeds kSearchLimitMax, and it may end before that
};

// A request, checked as far as that is possible without the type of its collection.
struct SearchRequest {
  std::string text, after, delimiter;
  Status as_prefix;  // an error if `text` was sent with white space that only items allow
  std::optional<storage::Order> order;
  bool fold = false;
  std::optional<storage::TypoLimit> typos;
  std::optional<storage::Ranking> ranking;
  std::optional<bool> is_wide;  // the tolerance
  bool match_all = false;
  bool uses_pins = true;
  bool partial = false;
  bool may_be_logged = true;
  std::string visitor;
  std::vector<std::string> tags;
  std::vector<storage::Clause> clauses;  // beyond those
  // These two are the owner's choice, so they may use a hidden number.
  std::vector<storage::Clause> signed_clauses{};
  bool has_owners_sort = false;
  // Unless filters narrow it, although it has a count: see storage::SearchPlan::set.
  bool is_drop_down = false;
  // Its results go into a Composition, and not to the caller. Only such a search has a phrase.
  bool is_suggestion = false;
  std::optional<storage::Clause> phrase{};
  std::shared_ptr<storage::CountRequest> count{};  // may be null
  std::shared_ptr<storage::WorkBudget> budget{};   // may be null
  SearchFormat format;
  Distinct distinct{};
  Viewer viewer{};

  // Calls `visit(parameter, name, is_owners)` for each number that it uses, until one call fails.
  using NumberVisitor = std::function<Status(std::string_view, std::string_view, bool)>;
  Status VisitNumbers(const NumberVisitor& visit) const;
  storage::CountRequest& Count() {
    if (count == nullptr) count = std::make_shared<storage::CountRequest>();
    return *count;
  }
  bool is_sorted() const { return count != nullptr && !count->sort.empty(); }
  bool is_ranked() const {
    return order.value_or(storage::Order::kRanked) == storage::Order::kRanked;
  }
  bool has_typos() const { return typos && (typos->allowed > 0 || typos->automatic); }
  bool is_literal() const { return !fold && !has_typos(); }
};

struct SearchParameter : Parameter {
  // Called if the request has the parameter.
  Status (*parse)(const net::Request& from, std::string_view name, SearchRequest* to);
};
// The options of all search routes. The parser, the routes and OpenAPI read this table.
std::span<const SearchParameter> SearchParameterTable();

// Refuses more than net::kFilterValuesMax.
Status CheckFilterValues(size_t values);

// `named`: the collection is not the default one, and so may have tags.
Result<SearchRequest> ParseSearch(const net::Request& request, bool named);

// Makes `search`, which has its text, count the tags with this prefix whose values `text`
// completes.
void CompleteTags(std::string prefix, std::string text, size_t limit, SearchRequest* search);
// The same for the parameters of the route that does so.
Result<SearchRequest> ParseTagCompletion(const net::Request& request);

// kPermissionDenied: the request's search key does not allow it.
Result<storage::SearchPlan> CompileSearch(const SearchRequest& request, const Scope& scope);

}  // namespace trifecta::daemon
