// The first page of a search best first, where that is simple: one tablet has all words that begin
// as typed, and one memtable the newer entries. Then the best words of the tablet's file
// (storage/tablet/best_words.h) and the heaviest newer entries (storage/memtable/heavy_records.h)
// are put side by side, without the queue of sources that RankedWalk keeps
// (storage/scan/ranked_walk.h).
//
// Without it, a search request takes 2 to 4% more CPU time on a million words, and 14 to 19% more
// during writes or with typos on ten million.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "storage/memtable/heavy_records.h"
#include "storage/memtable/memtable.h"
#include "storage/tablet/best_words.h"
#include "storage/view/view.h"

namespace trifecta::storage {

// One thread. What one search has allocated serves the next.
class FirstPage {
 public:
  // Adds to the page the first `limit` live words that begin with `typed`: that word itself, then
  // the heaviest. Their states have weights alone. False: it is not simple here, and the page is as
  // it was. An empty `typed` means the default collection. Inside a guard of the epoch.
  bool Fill(const View& view, std::string_view typed, size_t limit, Page* page);
  // Whether the last page was filled beside more than ten newer entries, which takes longer.
  bool took_long() const { return took_long_; }

 private:
  struct Newer {
    BestWords::Word word;
    uint64_t head;  // of what follows the typed bytes
    bool deleted;
  };

  bool AddNewer(const Memtable* above, size_t limit);
  bool IsInNewer(std::string_view word) const;
  bool IsSince(const MemtableRecord& record) const;
  bool Merge(size_t limit, Page* page);

  // One of 64 bits, so that a look at them tells of most words that no newer entry has them.
  static uint64_t BitOf(uint64_t head) { return uint64_t{1} << (head * 0x9e3779b97f4a7c15u >> 58); }

  const View* view_ = nullptr;
  std::string_view typed_;
  bool took_long_ = false;
  HeavyRecords heavy_;
  // What the memtables say: of the typed word, which comes first whatever it weighs,
  bool knows_typed_ = false, has_typed_ = false;
  BestWords::Word typed_word_{};
  // and of the others the heaviest, in order.
  std::vector<Newer> newer_;
  uint64_t newer_heads_ = 0;  // BitOf all of them
  bool all_newer_ = true;     // there are no more
  uint64_t others_max_ = 0;   // else none of those weighs more
  BestWords best_;
  Page known_;  // what best_ has found, where it is merged with those
  std::vector<BestWords::Word> merged_;
};

}  // namespace trifecta::storage
