// Grades an item for a query. This is the definition of relevance: the index only rules out items
// that could not enter a page.
//
// An item is graded by its names, and then by its names and details together, which costs
// kDetailsCost more. The better grade counts.
#pragma once

#include <cstddef>
#include <optional>
#include <string_view>
#include <vector>

#include "storage/relevance/text_match.h"

namespace trifecta::storage {

// One thread. It ignores tags.
class RelevanceMatcher {
 public:
  // `query` outlives the matcher. `typos` are allowed per term.
  RelevanceMatcher(const RelevanceQuery* query, unsigned typos)
      : query_(*query), typos_(typos), of_names_(query) {}

  // `row` is the item's sort key by weight alone.
  SortKey KeyOf(const ItemView& item, const SortKey& row);

  // See TextMatch::MatchText. Of the following, only Describe applies then.
  bool MatchText(std::string_view text, bool is_detail, Tolerance tolerance) {
    needs_details_ = false;
    return of_names_.MatchText(text, is_detail, tolerance);
  }

  // The work done since the last call, in the steps of Deadline.
  size_t TakeWork() {
    return of_names_.TakeWork() + (with_details_ ? with_details_->TakeWork() : 0);
  }

  // The rest is about the item of the last KeyOf.

  // Completes its grading, and appends its marks.
  void Describe(Grading* grading, std::vector<MatchMark>* marks) {
    (needs_details_ ? *with_details_ : of_names_).Describe(grading, marks);
  }
  Explanation Explain(const ItemView& item) const {
    return (needs_details_ ? *with_details_ : of_names_).Explain(item);
  }

 private:
  const RelevanceQuery& query_;
  const unsigned typos_;
  TextMatch of_names_;
  std::optional<TextMatch> with_details_;  // from the first item on that may need it
  bool needs_details_ = false;
};

}  // namespace trifecta::storage
