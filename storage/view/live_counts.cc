#include "storage/view/live_counts.h"

#include <algorithm>

#include "storage/base/bisect.h"

namespace trifecta::storage {

int64_t LiveCounts::ChangeBetween(std::string_view begin, std::string_view end) const {
  int64_t change = view_.active.LiveChange(begin, end);
  if (view_.frozen == nullptr) return change;
  // Where frozen entries are merged already, the tablets count them.
  const size_t merged = view_.merged_tablets;
  if (merged > 0) {
    if (merged == view_.tablets.size()) return change;
    begin = std::max<std::string_view>(begin, view_.tablets[merged]->record.low);
  }
  if (end.empty() || begin < end) change += view_.frozen->LiveChange(begin, end);
  return change;
}

Result<uint64_t> LiveCounts::BaseRank(std::string_view key) const {
  const TabletMap& tablets = view_.tablets;
  if (tablets.empty()) return uint64_t{0};
  const size_t i = tablets.IndexFor(key);
  const uint64_t before = tablets.LiveBefore(i);
  if (key == tablets[i]->record.low) return before;
  const Result<uint64_t> rank = tablets[i]->Rank(key);
  if (!rank.ok()) return rank;
  return before + *rank;
}

Result<int64_t> LiveCounts::Between(std::string_view begin, std::string_view end) const {
  const Result<uint64_t> below = BaseRank(begin);
  if (!below.ok()) return below.status();
  const Result<uint64_t> upto = end.empty() ? Result<uint64_t>(BaseTotal()) : BaseRank(end);
  if (!upto.ok()) return upto.status();
  return static_cast<int64_t>(*upto - *below) + ChangeBetween(begin, end);
}

// Whether the wanted word is at or behind the key, of which the rank is known; takes the range in
// accordingly.
bool LiveSearch::IsBehind(std::string_view key, uint64_t rank) {
  if (!IsInside(key)) return key <= low_;
  const bool behind =
      wanted_ == Wanted::kFirst
          ? static_cast<int64_t>(rank - low_rank_) + counts_.ChangeBetween(low_, key) == 0
          : static_cast<int64_t>(high_rank_ - rank) + counts_.ChangeBetween(key, high_) != 0;
  (behind ? low_ : high_) = key;
  (behind ? low_rank_ : high_rank_) = rank;
  return behind;
}

bool LiveSearch::IsBehind(std::string_view key) {
  if (!IsInside(key) || !status_.ok()) return key <= low_;
  const Result<uint64_t> rank = counts_.BaseRank(key);
  if (rank.ok()) return IsBehind(key, *rank);
  status_ = rank.status();
  return false;
}

void LiveSearch::NarrowToTablet() {
  const TabletMap& tablets = view_.tablets;
  FirstNotBefore(static_cast<uint32_t>(tablets.size() - 1), [&](size_t i) {
    return IsBehind(tablets[i + 1]->record.low, tablets.LiveBefore(i + 1));
  });
}

void LiveSearch::NarrowToPage(size_t tablet, size_t layer) {
  const BaseFile* const file = view_.tablets[tablet]->layer(layer).get();
  status_ = file->UseIndex();
  if (!status_.ok()) return;
  BaseCursor cursor(file);
  FirstNotBefore(static_cast<uint32_t>(file->samples()), [&](size_t i) {
    if (!status_.ok()) return false;
    cursor.SeekSample(i);
    if (!cursor.valid()) {
      status_ = cursor.status();
      return false;
    }
    if (!view_.tablets[tablet]->deltas.empty()) return IsBehind(cursor.word());
    return IsBehind(cursor.word(), view_.tablets.LiveBefore(tablet) + file->RankOfSample(i));
  });
}

void LiveSearch::NarrowInMemtables() {
  const auto is_behind = [this](std::string_view key) { return IsBehind(key); };
  FirstNotBefore(static_cast<uint32_t>(view_.active.size()),
                 [&](size_t i) { return IsBehind(view_.active[i].low); });
  view_.active.For(low_)->Bisect(is_behind);
  if (view_.frozen != nullptr) view_.frozen->Bisect(is_behind);
}

Result<bool> LiveSearch::Run() {
  const Result<uint64_t> below = counts_.BaseRank(low_);
  if (!below.ok()) return below.status();
  const Result<uint64_t> upto =
      high_.empty() ? Result<uint64_t>(counts_.BaseTotal()) : counts_.BaseRank(high_);
  if (!upto.ok()) return upto.status();
  low_rank_ = *below;
  high_rank_ = *upto;
  if (static_cast<int64_t>(high_rank_ - low_rank_) + counts_.ChangeBetween(low_, high_) == 0) {
    return false;
  }
  if (!view_.tablets.empty()) {
    NarrowToTablet();
    const size_t tablet = view_.tablets.IndexFor(low_);
    for (size_t i = 0; i < view_.tablets[tablet]->layers() && status_.ok(); ++i)
      NarrowToPage(tablet, i);
  }
  if (status_.ok()) NarrowInMemtables();
  if (!status_.ok()) return status_;
  return true;
}

}  // namespace trifecta::storage
