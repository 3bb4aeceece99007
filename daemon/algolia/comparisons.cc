#include "daemon/algolia/comparisons.h"

#include <algorithm>
#include <cassert>
#include <cmath>
#include <functional>
#include <iterator>
#include <limits>
#include <utility>

#include "daemon/api/search/number_parameters.h"

namespace trifecta::daemon::algolia {
namespace {

// A value that equals a rounded end may have been on either side of it.
void ExcludeRoundedEnds(storage::NumberRange* range) {
  const auto is_rounded = [](double end) {
    return std::abs(end) >= kInexactMagnitude && std::abs(end) < std::numeric_limits<double>::max();
  };
  if (is_rounded(range->low)) range->low = std::nextafter(range->low, kInfinity);
  if (is_rounded(range->high)) range->high = std::nextafter(range->high, -kInfinity);
}

class ComparisonResolver {
 public:
  ComparisonResolver(const Scope& scope, const Visibility* viewer)
      : scope_(scope), viewer_(viewer) {}

  Status Add(Clause one) {
    const storage::Clause tags{one.kind, {one.strings.begin(), one.strings.end()}};
    Status listed;
    for (const storage::NumberRange& range : one.ranges) {
      if (listed.ok()) listed = CheckNumberHasRanges(range.name, scope_);
    }
    const Status mapped =
        tags.strings.empty() ? listed : CheckTagsAreMapped({&tags, 1}, *scope_.schema);
    if (mapped.ok() && !tags.strings.empty()) {
      AddOfFacets(std::move(one));
      return Status::Ok();
    }
    return one.ranges.empty() || !listed.ok() ? mapped : AddOfNumbers(std::move(one));
  }

  std::vector<storage::Clause> Take() {
    std::vector<storage::Clause> clauses = SimplifyClauses(std::move(of_tags_));
    std::ranges::move(of_numbers_, std::back_inserter(clauses));
    if (!excluded_.empty())
      clauses.push_back({.kind = storage::Clause::kNoValue, .ranges = std::move(excluded_)});
    return clauses;
  }

 private:
  // The tag price=10.00 equals 10 too. Its number tells that, where the item has one.
  void AddOfFacets(Clause one) {
    const bool excludes = one.kind == storage::Clause::kNoTag;
    std::erase_if(one.equals, [&](const storage::NumberRange& value) {
      return !scope_.schema->has_fields() || !CheckIsComparable(value).ok() ||
             !CheckNumberIsListed(value.name, scope_).ok() ||
             (viewer_ == nullptr ? !excludes && scope_.schema->rules->IsExact(value.name)
                                 : !viewer_->MayUseNumber(value.name));
    });
    if (!one.equals.empty() && !excludes) {
      of_numbers_.push_back({.kind = storage::Clause::kAnyValue,
                             .strings = {one.strings.begin(), one.strings.end()},
                             .ranges = std::move(one.equals)});
      return;
    }
    std::ranges::move(one.equals, std::back_inserter(excluded_));
    of_tags_.push_back(std::move(one));
  }

  Status AddOfNumbers(Clause one) {
    assert(!one.ranges.empty());
    for (const auto* const some : {&one.equals, &one.ranges}) {
      for (const storage::NumberRange& range : *some)
        TRIFECTA_RETURN_IF_ERROR(CheckIsComparable(range));
    }
    storage::Clause& clause =
        of_numbers_.emplace_back(storage::Clause::AnyRange(std::move(one.ranges)));
    if (viewer_ != nullptr) return Status::Ok();
    clause.kind = storage::Clause::kAnyValue;
    for (storage::NumberRange& range : clause.ranges) ExcludeRoundedEnds(&range);
    return Status::Ok();
  }

  const Scope& scope_;
  const Visibility* const viewer_;
  Clauses of_tags_;
  std::vector<storage::Clause> of_numbers_;
  std::vector<storage::NumberRange> excluded_;
};

}  // namespace

Clauses TakeComparisons(Clauses* clauses) {
  Clauses comparisons;
  std::ranges::copy_if(*clauses, std::back_inserter(comparisons), &Clause::is_numeric);
  std::erase_if(*clauses, std::mem_fn(&Clause::is_numeric));
  return comparisons;
}

Result<std::vector<storage::Clause>> ResolveComparisons(Clauses comparisons, const Scope& scope,
                                                        const Visibility* viewer) {
  ComparisonResolver resolver(scope, viewer);
  for (Clause& one : comparisons) TRIFECTA_RETURN_IF_ERROR(resolver.Add(std::move(one)));
  return resolver.Take();
}

}  // namespace trifecta::daemon::algolia
