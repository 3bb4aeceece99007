#include "daemon/repair/entry_merge.h"

#include <utility>

#include "storage/base/entry.h"
#include "storage/base/key.h"
#include "storage/base/text.h"

namespace trifecta::replication {
namespace {

using storage::Page;

Status CheckPage(const WordRange& range, std::string_view after, const Page& page) {
  std::string_view before = after;
  for (size_t i = 0; i < page.size(); ++i) {
    const std::string_view word = page.word(i);
    if (word <= before || !range.Contains(word)) {
      return {StatusCode::kDataDamaged,
              StrCat("page out of order: the range starting at '", DescribeKey(range.low),
                     "' has '", DescribeKey(word), "' after '", DescribeKey(before), "'")};
    }
    before = word;
  }
  return Status::Ok();
}

}  // namespace

bool EntryMerge::Wants(size_t source) const {
  return sources_[source].used_up() && !sources_[source].end;
}

Status EntryMerge::Add(size_t source, ScanReply page) {
  Source& from = sources_[source];
  TRIFECTA_RETURN_IF_ERROR(CheckPage(range_, from.after, page.page));
  from.page = std::move(page.page);
  from.next = 0;
  from.end = page.end;
  if (!from.page.empty()) from.after = from.page.word(from.page.size() - 1);
  return Status::Ok();
}

EntryMerge::Source* EntryMerge::Lowest() {
  Source* lowest = nullptr;
  for (Source& source : sources_) {
    if (!source.used_up() && (lowest == nullptr || source.word() < lowest->word())) {
      lowest = &source;
    }
  }
  return lowest;
}

void EntryMerge::Take(Page* merged, std::string* upto) {
  merged->Clear();
  for (;;) {
    for (const Source& source : sources_) {
      if (!source.used_up() || source.end) continue;
      *upto = source.after;
      return;
    }
    const Source* const lowest = Lowest();
    if (lowest == nullptr) break;
    Entry entry = lowest->page.entry(lowest->next);
    for (Source& source : sources_) {
      if (source.used_up() || source.word() != entry.word) continue;
      entry = {entry.word, Merged(entry, source.page.entry(source.next))};
      ++source.next;
    }
    merged->Add(entry);
  }
  upto->clear();
  done_ = true;
}

}  // namespace trifecta::replication
