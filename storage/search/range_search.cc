#include "storage/search/range_search.h"

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>

#include "storage/base/key.h"
#include "storage/base/word.h"
#include "storage/view/deleted_row.h"
#include "storage/view/view_cursor.h"

namespace trifecta::storage {
namespace {

// Only the far end is checked: the search starts inside the range.
bool IsWithin(std::string_view word, const ByteRange& range) {
  return range.descending ? range.within.low.empty() || word >= range.within.low
                          : range.within.end.empty() || word < range.within.end;
}

template <typename Direction>
Status FillPage(const View& view, std::optional<std::string_view> start, bool counts_hold,
                const SearchPlan& plan, const ByteRange& range, size_t limit, Page* page) {
  MergingCursor<Direction> cursor(view);
  cursor.Seek(start);
  // Ascending, the seek lands on the last word of the previous page.
  if (cursor.valid() && !plan.after.empty() && cursor.word() == plan.after.key) cursor.Next();
  DeletedRow<Direction> deleted(&view, plan.prefix, counts_hold);
  Deadline deadline(plan.deadline);
  size_t bytes = 0;
  while (cursor.valid() && page->size() < limit && bytes <= plan.bytes_max) {
    const std::string_view word = cursor.word();
    // A word that shares the prefix with the one before it, which had it, need not be compared.
    if ((page->empty() || cursor.shared() < plan.prefix.size()) && !word.starts_with(plan.prefix)) {
      break;
    }
    if (!IsWithin(word, range)) break;
    if (cursor.tombstone() && !range.tombstones) {
      // Only tombstones make a page take long: the other entries fill it.
      if (!deadline.Spend(Deadline::kEntrySteps)) return Deadline::Exceeded();
      if (!cursor.status().ok() || !deleted.Pass(&cursor)) break;
      continue;
    }
    page->Add({word, cursor.state()});
    bytes += page->entry_bytes(page->size() - 1);
    deleted.End();
    cursor.Next();
  }
  page->set_cut(bytes > plan.bytes_max);
  return cursor.status();
}

}  // namespace

Status SearchRange(const View& view, bool counts_hold, const SearchPlan& plan,
                   const ByteRange& range, size_t limit, Page* page) {
  if (!range.descending) {
    const std::string_view first = plan.is_ranked() ? StartOfSearch(plan.prefix) : plan.prefix;
    const auto start = std::max<std::string_view>({first, plan.after.key, range.within.low});
    return FillPage<Ascending>(view, start, counts_hold, plan, range, limit, page);
  }
  const std::string end = PrefixEnd(plan.prefix);
  std::optional<std::string_view> start;  // the least of the bounds
  for (const std::string* bound : {&end, &plan.after.key, &range.within.end}) {
    if (!bound->empty() && (!start || *bound < *start)) start = *bound;
  }
  return FillPage<Descending>(view, start, counts_hold, plan, range, limit, page);
}

}  // namespace trifecta::storage
