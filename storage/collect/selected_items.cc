#include "storage/collect/selected_items.h"

#include <algorithm>
#include <cassert>
#include <vector>

#include "storage/base/hash.h"
#include "storage/base/text.h"
#include "storage/collect/item_results.h"

namespace trifecta::storage {

Status VisitSelectedItems(const View& view, std::string_view lead, std::span<const std::string> ids,
                          Deadline* deadline, const SelectedItemVisitor& visit) {
  constexpr size_t kIdsAtOnce = 32;
  assert(std::ranges::is_sorted(ids));
  for (Page keys; !ids.empty(); ids = ids.subspan(keys.size())) {
    keys.Clear();
    for (const std::string& id : ids.first(std::min(ids.size(), kIdsAtOnce)))
      keys.Add({StrCat(lead, id), WordState()});
    const Result<std::vector<Lookup>> older = ReadRowStates(view, keys);
    if (!older.ok()) return older.status();
    for (size_t i = 0; i < keys.size(); ++i) {
      const MemtableRecord* const record = view.FindRecord(keys.word(i), HashBytes(keys.word(i)));
      const WordState state = record == nullptr ? WordState((*older)[i]) : record->state();
      if (!deadline->SpendOnItem(state.value.bytes())) return Deadline::Exceeded();
      if (IsItemBody(state.value.bytes()) && !visit(keys.word(i), state, record))
        return Status::Ok();
    }
  }
  return Status::Ok();
}

}  // namespace trifecta::storage
