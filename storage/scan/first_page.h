// A shortcut for the first page of a search of words by prefix.
//
// It applies if one tablet (a range of keys on disk) has all words with the prefix, and one active
// memtable covers their newer entries. It then merges two short lists: the best words of the
// tablet's base file (storage/tablet/best_words.h), and the newer entries with the greatest weights
// (storage/memtable/heavy_records.h). Other searches need the priority queue of RankedWalk
// (storage/scan/ranked_walk.h).
//
// Without the shortcut, a search request takes 2 to 4% more CPU time on a million words, and 14 to
// 19% more during writes or with typos on ten million.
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

// An object is used by one thread, and keeps its memory from search to search.
class FirstPage {
 public:
  // Appends to `page` exactly the first `limit` live words of `view` that begin with `typed`: that
  // word itself, then the others by falling weight. Their states have only weights. An empty
  // `typed` means the whole default collection. Returns false, and leaves `page` unchanged, if the
  // shortcut does not apply. The caller must hold an Epoch::Guard (storage/memtable/epoch.h).
  bool Fill(const View& view, std::string_view typed, size_t limit, Page* page);
  // Returns whether the last Fill met more than ten newer entries, or could not list them all.
  // Either takes longer.
  bool took_long() const { return took_long_; }

 private:
  // An entry of a memtable.
  struct Newer {
    BestWords::Word word;
    uint64_t head;  // the first eight bytes after the typed ones
    bool deleted;
  };

  // Adds the best entries for a page of `limit` words from the memtable that `heavy_` reads. Skips
  // the words of the newer memtable `above`, which may be null. Returns false if the shortcut does
  // not apply.
  bool AddNewer(const Memtable* above, size_t limit);
  // Returns whether `newer_` has `word`.
  bool IsInNewer(std::string_view word) const;
  // Returns whether `record`, which `newer_` lacks, must have been written after that was filled.
  bool IsSince(const MemtableRecord& record) const;
  // Appends the best `limit` words of `newer_` and `known_` to `page`. Returns false, and appends
  // nothing, if a word outside both lists could belong on the page.
  bool Merge(size_t limit, Page* page);

  // Hashes `head` to one of 64 bits. `newer_heads_` is thus a Bloom filter of `newer_`.
  static uint64_t BitOf(uint64_t head) { return uint64_t{1} << (head * 0x9e3779b97f4a7c15u >> 58); }

  const View* view_ = nullptr;
  std::string_view typed_;
  bool took_long_ = false;
  HeavyRecords heavy_;
  // What the memtables say of the typed word, which comes first whatever it weighs.
  bool knows_typed_ = false, has_typed_ = false;
  BestWords::Word typed_word_{};
  // The other entries of the memtables with the greatest weights, best first.
  std::vector<Newer> newer_;
  uint64_t newer_heads_ = 0;  // BitOf all of them
  bool all_newer_ = true;     // the memtables have no further entry with the prefix
  uint64_t others_max_ = 0;   // otherwise, no further entry weighs more
  BestWords best_;
  Page known_;  // the words that `best_` has found in the base file
  std::vector<BestWords::Word> merged_;
};

}  // namespace trifecta::storage
