// The result of a search without what its caller must not see. Formatters take nothing else, and
// only Visibility can make one.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "daemon/collections/requests.h"
#include "storage/query/item_matcher.h"

namespace trifecta::daemon {

class VisibleResult {
 public:
  const storage::Page& page() const { return result_.page; }
  const storage::SearchPlan& plan() const { return result_.plan; }
  // See SearchResult.
  const std::vector<std::string>& missing() const { return result_.missing; }
  size_t pinned() const { return result_.pinned(); }
  bool has_items() const { return std::holds_alternative<storage::TermQuery>(plan().query); }
  bool hides_weights() const { return hides_weights_; }
  // If the entry has lost its details because some are private: the others, joined.
  std::string_view UnhiddenDetails(size_t i) const {
    return i < details_.size() ? details_[i] : std::string_view();
  }
  // The memory of its entries' bodies.
  size_t bytes() const;

  // The rest must read the items as they are stored, and return only what the caller may see.

  // The cursor of the page that follows the first `shown` entries. See FormatCursor.
  std::optional<std::string> CursorAfter(size_t shown) const;
  // It points into this object and into the matcher.
  storage::Explanation Explain(size_t i, storage::ItemMatcher* matcher) const;
  // Calls `visit(name, pieces)` for each detail of the entry that is shown and has matched.
  void HighlightEachDetail(size_t i, storage::ItemMatcher* matcher, const auto& visit) const {
    matcher->HighlightEachDetail(StoredItem(i), page().marks(i), visit);
  }
  // What the clauses of the plan have added to the entry's score.
  storage::Lift LiftOf(size_t i) const;

 private:
  friend class Visibility;

  explicit VisibleResult(SearchResult result) : result_(std::move(result)) {}
  ItemView StoredItem(size_t i) const;

  SearchResult result_;
  std::vector<Value> stored_;  // by entry, up to all of them: the body that was replaced, or none
  std::vector<std::string> details_;  // likewise
  bool hides_weights_ = false;
};

}  // namespace trifecta::daemon
