#include "daemon/api/search/visible_result.h"

#include <algorithm>
#include <cassert>

#include "daemon/api/search/search_cursor.h"
#include "storage/base/key.h"

namespace trifecta::daemon {

size_t VisibleResult::bytes() const {
  size_t sum = 0;
  for (size_t i = 0; i < page().size(); ++i) sum += page().state(i).value.size();
  for (const Value& body : stored_) sum += body.size();
  return sum;
}

ItemView VisibleResult::StoredItem(size_t i) const {
  assert(has_items() && i < page().size());
  const bool is_replaced = i < stored_.size() && !stored_[i].empty();
  return {TextOf(page().word(i)), (is_replaced ? stored_[i] : page().state(i).value).bytes()};
}

// A sorted cursor has the item's numbers, but a key cannot sort by a hidden one.
std::optional<std::string> VisibleResult::CursorAfter(size_t shown) const {
  assert(shown > 0 && shown < page().size());
  return FormatCursor(result_, shown, has_items() ? StoredItem(shown - 1).numbers() : "");
}

// The whole item has matched, but the words that it shows must be those of the redacted one, and
// those of the details that still have marks.
storage::Explanation VisibleResult::Explain(size_t i, storage::ItemMatcher* matcher) const {
  const ItemView stored = StoredItem(i), shown(stored.id(), page().state(i).value.bytes());
  const ItemView whole = matcher->Masked(stored).value_or(shown);
  storage::Explanation explanation = matcher->Explain(whole);
  const bool shows_names = std::ranges::equal(whole.texts(), shown.texts());
  for (storage::Explanation::Term& term : explanation.terms) {
    const auto is_its_mark = [&](const storage::MatchMark& mark) {
      return mark.kind == storage::MatchMark::kDetails &&
             whole.details().data() + mark.begin == term.found.data();
    };
    if (term.in_details ? std::ranges::none_of(page().marks(i), is_its_mark) : !shows_names)
      term.found = term.field = {};
  }
  return explanation;
}

storage::Lift VisibleResult::LiftOf(size_t i) const {
  const storage::Clauses& clauses = std::get<storage::TermQuery>(plan().query).parsed->clauses();
  return clauses.Judge(StoredItem(i)).value_or(storage::Lift());
}

}  // namespace trifecta::daemon
