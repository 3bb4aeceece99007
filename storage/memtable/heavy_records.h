// The heaviest entries of a memtable with a prefix, all at once.
//
// The tree is searched level by level, no wider than is needed: once ten nodes have an entry each
// that is as heavy, no lighter node has one of the ten heaviest. So a dozen nodes of each level are
// looked at, and their memory is asked for together. RankedWalk (storage/scan/ranked_walk.h) can
// go on to any number of words, but opens one node after the other and takes three times as long.
#pragma once

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "storage/base/byte_masks.h"
#include "storage/memtable/memtable.h"

namespace trifecta::storage {

// One thread, inside one guard of the epoch. What one search has allocated serves the next.
class HeavyRecords {
 public:
  // Begins at the root; `prefix` must outlive the search. The empty prefix means the default
  // collection.
  void Begin(const Memtable& memtable, std::string_view prefix);
  // Goes a node further while one node has all of the entries, and asks for the memory that the
  // next step reads. False: it is at its end.
  bool Step();
  // After the steps: finds the `wanted` heaviest entries, and some more that may weigh as much.
  // False: those are too many.
  bool Find(size_t wanted);

  // In no order; deleted ones are among them.
  std::span<const MemtableRecord* const> records() const { return {records_.data(), count_}; }
  // Whether there are no others, and else what none of them exceeds.
  bool all() const { return all_; }
  uint64_t others_max() const { return others_max_; }

 private:
  // Some dozen are enough where weights differ.
  static constexpr size_t kMost = 96;

  // A node, and whether the first or the last of the entries are in it: then others may be, too.
  struct Part {
    const Memtable::Node* node;
    bool has_first, has_last;
  };

  bool FindFrom(uint8_t least, size_t wanted);
  void Edges(const Part& part, unsigned* first, unsigned* last) const;
  uint32_t SlotsOf(const Part& part) const;
  template <size_t kSize, typename Take>
  void Gather(const std::atomic<uint8_t> (&tops)[kSize], uint32_t among, uint8_t least,
              size_t* found, const Take& take);
  template <typename Item>
  bool KeepHeavy(Item* items, size_t* count, uint8_t* least, size_t wanted, bool at_end);

  std::string_view begin_;
  std::string end_;  // no entry is behind it; empty: no bound
  Part top_{};
  bool stepping_ = false;
  std::array<Part, kMost> parts_, next_;  // of a level and the one below it
  // What is found of a level: the greatest weight class of each, and the same but 0 where that may
  // be of an entry outside.
  std::array<uint8_t, kMost + kMaskBytes> tops_, sure_;
  size_t count_ = 0;
  std::array<const MemtableRecord*, kMost> records_;
  bool all_ = false;
  uint64_t others_max_ = 0;
};

}  // namespace trifecta::storage
