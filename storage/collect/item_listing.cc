#include "storage/collect/item_listing.h"

#include <algorithm>
#include <span>

#include "storage/base/hash.h"
#include "storage/base/key.h"
#include "storage/base/text.h"
#include "storage/view/older_lookup.h"
#include "storage/view/view_cursor.h"

namespace trifecta::storage {

ItemListing::ItemListing(const View& view, const SearchPlan& plan, size_t limit, Deadline* deadline,
                         Page* page)
    : view_(view),
      lead_(plan.prefix),
      limit_(limit),
      bytes_max_(plan.bytes_max),
      deadline_(*deadline),
      page_(*page),
      matcher_(std::get<TermQuery>(plan.query).parsed.get(), 0),
      after_(TextOf(plan.after.key)),
      wanted_(limit) {}

void ItemListing::Measure(const IndexSource& source) {
  if (scan_.Open(source.part, source.rows())) candidates_ += scan_.candidates();
}

Status ItemListing::Walk() {
  constexpr size_t kRowsPerEntry = 4;  // which take the same time to read
  size_t budget = candidates_ / kRowsPerEntry;
  if (budget < limit_) return Status::Ok();
  const std::string prefix = StrCat(lead_, matcher_.query().text()), after = StrCat(lead_, after_);
  MergingCursor<Ascending> cursor(view_);
  for (cursor.Seek(std::max(prefix, after)); budget > 0 && !done(); --budget, cursor.Next()) {
    is_at_end_ = !cursor.valid() || !cursor.word().starts_with(prefix);
    if (is_at_end_) break;
    if (!deadline_.Spend(Deadline::kEntrySteps)) return Deadline::Exceeded();
    if (cursor.word() != after) Take(cursor.word(), cursor.state());
  }
  return cursor.status();
}

Status ItemListing::Collect(const IndexSource& source) {
  if (!scan_.Open(source.part, source.rows()))
    return deadline_.Spend(scan_.TakeSteps()) ? Status::Ok() : Deadline::Exceeded();
  while (scan_.next_rank() < source.part.rows) {
    for (const IndexScan::Match& match : scan_.NextBatch()) {
      if (!source.IsDead(match.rank)) Collect(source.Row(match.rank).key);
    }
    if (!deadline_.Spend(scan_.TakeSteps())) return Deadline::Exceeded();
  }
  return Status::Ok();
}

void ItemListing::Collect(const MemtableRecord* record) {
  if (matcher_.KeyOf(record->word(), 0, record->value()).matches()) Collect(TextOf(record->word()));
}

void ItemListing::Collect(std::string_view id) {
  if (id <= after_ || (!last_kept_.empty() && id > last_kept_)) return;
  if (!id.starts_with(matcher_.query().text())) return;
  ids_.push_back(id);
  if (ids_.size() == 4 * wanted_) KeepFirstIds();
}

void ItemListing::KeepFirstIds() {
  std::ranges::nth_element(ids_, ids_.begin() + static_cast<ptrdiff_t>(wanted_ - 1));
  ids_.resize(wanted_);
  last_kept_ = ids_.back();
}

Status ItemListing::TakeCollected() {
  if (ids_.size() > wanted_) KeepFirstIds();
  std::ranges::sort(ids_);
  ids_.erase(std::unique(ids_.begin(), ids_.end()), ids_.end());
  constexpr size_t kBatchIds = 48;
  std::vector<std::string> keys(kBatchIds, std::string(lead_));
  std::vector<Entry> entries;
  std::vector<Lookup> older;
  for (std::span rest(ids_); !rest.empty() && !done(); rest = rest.subspan(entries.size())) {
    entries.resize(std::min({kBatchIds, rest.size(), limit_ - page_.size()}));
    if (!deadline_.Spend(Deadline::kEntrySteps * entries.size())) return Deadline::Exceeded();
    for (size_t i = 0; i < entries.size(); ++i)
      entries[i].word = keys[i].erase(lead_.size()).append(rest[i]);
    older.resize(entries.size());
    TRIFECTA_RETURN_IF_ERROR(OlderLookup(view_).Find(entries, older));
    for (size_t i = 0; i < entries.size(); ++i) {
      const MemtableRecord* const newer = view_.FindRecord(keys[i], HashBytes(keys[i]));
      newer == nullptr ? Take(keys[i], older[i]) : Take(keys[i], newer->state());
    }
  }
  is_at_end_ = last_kept_.empty();
  last_kept_ = {};
  ids_.clear();
  wanted_ *= 4;  // few passes, even if the memtables have superseded most matches
  return Status::Ok();
}

void ItemListing::Take(std::string_view key, const WordState& state) {
  after_ = key.substr(lead_.size());
  if (!matcher_.KeyOf(key, 0, state.value.bytes()).matches()) return;
  page_.Add({key, state});
  bytes_ += page_.entry_bytes(page_.size() - 1);
}

}  // namespace trifecta::storage
