// How many live words a view holds between two places, and where the next one is behind deleted
// words.
//
// Counting takes a few microseconds, however many words there are: base files have ranks
// (docs/internals/disk-format.md, "Ranks"), memtables sums of what they change
// (storage/memtable/memtable.h). Where the count is 0 a search need not read anything, whether the
// words are deleted in the files or by memtables full of tombstones over files full of live words.
//
// While others write, each word counts as it was at some moment of the call. So a word that is live
// all the time is never passed by.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "storage/base/status.h"
#include "storage/tablet/base_cursor.h"
#include "storage/view/view.h"

namespace trifecta::storage {

// Inside one guard of the epoch. The view must outlive it, and its counts must hold
// (View::counts_hold). One thread.
class LiveCounts {
 public:
  explicit LiveCounts(const View* view) : view_(*view) {}

  // Live words from `begin` on and below `end` (empty: no bound).
  Result<int64_t> Between(std::string_view begin, std::string_view end) const;

  // What the memtables change of what the tablets have there.
  int64_t ChangeBetween(std::string_view begin, std::string_view end) const;
  // Live words of the tablets that are below `key`.
  Result<uint64_t> BaseRank(std::string_view key) const;
  uint64_t BaseTotal() const { return view_.tablets.LiveBefore(view_.tablets.size()); }

 private:
  const View& view_;
};

// Looks for the first or the last live word of a range, by a binary search over the tablets, then
// over the pages of one, then down the memtables: some 50 counts. It ends a few dozen entries away.
class LiveSearch {
 public:
  enum class Wanted : uint8_t { kFirst, kLast };

  // The range is from `low` on and below `high` (empty: no bound).
  LiveSearch(const View* view, Wanted wanted, std::string_view low, std::string_view high)
      : view_(*view), counts_(view), wanted_(wanted), low_(low), high_(high) {}

  // Makes the range smaller, so that the wanted word is still in it. False: there is none.
  Result<bool> Run();
  const std::string& low() const { return low_; }
  const std::string& high() const { return high_; }

 private:
  bool IsInside(std::string_view key) const { return key > low_ && (high_.empty() || key < high_); }
  bool IsBehind(std::string_view key);
  bool IsBehind(std::string_view key, uint64_t rank);
  void NarrowToTablet();
  void NarrowToPage(size_t tablet, size_t layer);
  void NarrowInMemtables();

  const View& view_;
  const LiveCounts counts_;
  const Wanted wanted_;
  std::string low_, high_;
  uint64_t low_rank_ = 0, high_rank_ = 0;  // live words of the tablets below them
  Status status_;
};

}  // namespace trifecta::storage
