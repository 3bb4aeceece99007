#include "storage/collect/excluded_rows.h"

#include "storage/base/key.h"
#include "storage/base/text.h"
#include "storage/collect/item_results.h"
#include "storage/index/inversion.h"

namespace trifecta::storage {

size_t CountExcludedIds(const Clauses& clauses) {
  size_t ids = 0;
  for (const Clause& clause : clauses.list())
    ids += clause.kind == Clause::kNoId ? clause.strings.size() : 0;
  return ids;
}

Result<ExcludedRows> FindExcludedRows(const View& view, std::string_view lead,
                                      const Clauses& clauses) {
  Page keys;
  for (const Clause& clause : clauses.list()) {
    for (size_t i = 0; clause.kind == Clause::kNoId && i < clause.strings.size(); ++i)
      keys.Add({StrCat(lead, clause.strings[i]), WordState()});
  }
  const Result<std::vector<Lookup>> states = ReadRowStates(view, keys);
  if (!states.ok()) return states.status();
  const std::vector<LiveSegment>& segments = view.index->segments;
  ExcludedRows rows(segments.size());
  for (size_t i = 0; i < keys.size(); ++i) {
    const Lookup& state = (*states)[i];
    if (!IsItemBody(state.value.bytes())) continue;
    const SortKey row = RowOf(TextOf(keys.word(i)), state.weight, state.value.bytes());
    if (const auto place = view.index->Find(lead, row)) {
      rows[place->segment].resize(BlocksOf(segments[place->segment]->rows()));
      rows[place->segment][place->row / 64] |= uint64_t{1} << place->row % 64;
    }
  }
  return rows;
}

}  // namespace trifecta::storage
