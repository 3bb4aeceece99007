// The mutable part of a store: entries newer than the base files, tombstones included, in order.
//
// A B+tree for one writer and any number of readers that take no locks. A leaf holds up to 15
// entries in slots that are filled once, and their order in one 64-bit word that is published by
// one store (Mao, Kohler, Morris: "Cache Craftiness for Fast Multicore Key-Value Storage", EuroSys
// 2012), so an insert copies nothing. A split makes new nodes and publishes them by one store into
// the lowest ancestor that need not change; the old ones are reused once no reader can see them
// (storage/memtable/epoch.h). Every node skips the bytes that all its words share (known from its
// fences) and keeps the next eight of each word inline, so that a step down mostly compares
// integers. A filter of 8 bits an entry (a register-blocked Bloom filter) tells readers of the base
// that a word is not here, in 10 to 20 ns.
//
// Each node knows the greatest weight class below each of its children
// (storage/base/weight_class.h), so that a search finds the heaviest words without reading the
// others (memtable_ranking.h). The writer raises these bounds from the root down before a record is
// there, and lowers them from the leaf up afterwards: no reader takes a bound for too low.
//
// Each entry knows by how much it changes the count of live words against everything older than
// this memtable, and each node the sums below its children: counting a range is two ways down. That
// tells a search where nothing live is, too (storage/view/live_counts.h).
#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <deque>
#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "storage/base/coding.h"
#include "storage/base/entry.h"
#include "storage/base/hash.h"
#include "storage/base/prefetch.h"
#include "storage/memtable/arena.h"
#include "storage/memtable/epoch.h"
#include "storage/memtable/expiring_records.h"
#include "storage/memtable/recent_items.h"

namespace trifecta::storage {

// An entry in memory. Immutable once published. What its flags say of a weight lies in front of it,
// so that an entry without one is no larger: the weight, then its version's node and time, then its
// stamp, then with `has_erased` the node and time of that version. With kHasValue, a pointer
// follows the word. It leads to a 4-byte length and the value, which the records of one word share,
// so that an increment does not copy it. With `has_slot`, a pointer to the slot
// (storage/memtable/item_slot.h) lies in front of all that.
struct MemtableRecord {
  uint64_t time;
  uint16_t node;
  uint8_t flags;
  int8_t live_change : 4;  // live words this adds to what older layers hold: -1, 0 or 1
  bool has_slot : 1;
  bool has_erased : 1;  // WordState::erased of a partial word is not zero
  uint16_t length;
  char text[2];  // and on

  std::string_view word() const { return {text, length}; }
  bool tombstone() const { return (flags & kTombstone) != 0; }
  uint64_t weight() const { return (flags & kHasWeight) != 0 ? Before(1) : 0; }
  std::string_view value() const {
    if ((flags & kHasValue) == 0) return {};
    const char* const stored = StoredValue();
    return {stored + sizeof(uint32_t), LoadFixed<uint32_t>(stored)};
  }
  WordState state() const {
    WordState state = StateWithoutValue();
    if ((flags & kHasValue) != 0) [[unlikely]]
      state.value = Value(value());
    return state;
  }
  WordState StateWithoutValue() const {
    WordState state = VersionsAndWeight();
    state.blocked = (flags & kBlocked) != 0;
    if ((flags & kHasStamp) != 0) state.stamp = {Before(NumbersBefore(flags))};
    state.is_partial = (flags & kPartial) != 0;
    if (has_erased) {
      state.erased_node = static_cast<uint16_t>(Before(NumbersBefore(flags) + 1));
      state.erased_time = Before(NumbersBefore(flags) + 2);
    }
    return state;
  }
  WordState VersionsAndWeight() const {
    const Version version = {time, node};
    if ((flags & (kHasWeight | kHasWeightVersion)) == 0) [[likely]]
      return {version, tombstone()};
    if ((flags & kHasWeightVersion) == 0) return {version, tombstone(), weight(), version};
    return {version, tombstone(), weight(), {Before(3), static_cast<uint16_t>(Before(2))}};
  }

  // Null unless the record, or an earlier one of its key in its memtable, has changed an item.
  ItemSlot* slot() const { return has_slot ? LoadFixed<ItemSlot*>(Number(SlotIndex())) : nullptr; }
  void set_slot(ItemSlot* slot) { StoreFixed(const_cast<char*>(Number(SlotIndex())), slot); }

  // Numbers of 8 bytes in front of a record with these flags.
  static size_t NumbersBefore(uint8_t flags) {
    const size_t of_weight = (flags & kHasWeightVersion) != 0 ? 3
                             : (flags & kHasWeight) != 0      ? 1
                                                              : 0;
    return of_weight + ((flags & kHasStamp) != 0 ? 1 : 0);
  }

 private:
  friend class Memtable;
  uint64_t Before(size_t i) const { return *(reinterpret_cast<const uint64_t*>(this) - i); }
  const char* Number(size_t i) const {
    return reinterpret_cast<const char*>(this) - i * sizeof(uint64_t);
  }
  size_t SlotIndex() const { return NumbersBefore(flags) + (has_erased ? 3 : 1); }
  const char* StoredValue() const { return LoadFixed<const char*>(word().data() + length); }
};

class Memtable {
  struct Inner;

 public:
  // `expected_bytes` sizes the filter: what the memtable will hold when it is full.
  Memtable(Epoch* epoch, uint64_t expected_bytes);
  ~Memtable();
  Memtable(const Memtable&) = delete;
  Memtable& operator=(const Memtable&) = delete;

  struct Applied {
    bool applied;      // the entry took effect, or a part of it
    WordState newest;  // what is kept of the word now
    Lookup before;     // the same before the entry came; known: here or in `older`
  };
  // Merges the entry with what is here or, where nothing is, with `older`: what the layers below
  // hold of the word. So the newest layer that has a word has the whole state of it. One thread at
  // a time.
  Applied Apply(const Entry& entry, const Lookup& older) {
    return Apply(entry, older, {.hash = HashBytes(entry.word)});
  }

  // The way to a word's leaf at some earlier time. Apply follows it as far as it still holds.
  struct Route {
    static constexpr size_t kLevelsMax = 6;
    Memtable* memtable = nullptr;
    uint64_t hash = 0;    // of the word
    uint64_t reuses = 0;  // the memtable's
    uint8_t levels = 0;
    uint8_t children[kLevelsMax] = {};
    const Inner* nodes[kLevelsMax] = {};
  };
  static constexpr size_t kRoutesMax = 16;
  // Completes the routes of 1 to kRoutesMax entries, whose `memtable` is set, and prefetches what
  // Apply will read. By Apply's thread.
  static void FindRoutes(std::span<const Entry> entries, std::span<Route> routes);
  // `row` was prepared for the entry in a run of this memtable, or is null.
  Applied Apply(const Entry& entry, const Lookup& older, const Route& route,
                const PreparedRow* row = nullptr);
  // Returns whether the record of `entry`, the key's whole state, gets a slot. `replaced` is the
  // key's record in the memtable so far, or null.
  static bool GetsSlot(const Entry& entry, const MemtableRecord* replaced, const Lookup& older);
  // As items(), but never null. Like Apply.
  RecentItems* MakeItems();

  // Says that the layers below have changed and hold `older` of `word` now: how the entry here
  // changes the count of live words follows. Does nothing where the word is not here. Like Apply.
  void Rebase(std::string_view word, const Lookup& older);

  // The rest: any thread, inside a guard of the epoch.

  // Null when the word is not here.
  const MemtableRecord* Find(std::string_view word) const { return Find(word, HashBytes(word)); }
  // The same where HashBytes of the word is known, after what it looks at first was asked for.
  const MemtableRecord* Find(std::string_view word, uint64_t hash) const;
  void FetchFilter(uint64_t hash) const { Prefetch(&FilterWord(hash)); }
  bool empty() const { return empty_.load(std::memory_order_acquire); }
  uint64_t entries() const { return entries_.load(std::memory_order_relaxed); }
  uint64_t bytes() const {
    const RecentItems* const indexed = items();
    return bytes_.load(std::memory_order_relaxed) + (indexed == nullptr ? 0 : indexed->bytes());
  }
  // Null until an item is changed.
  RecentItems* items() const { return items_.load(std::memory_order_acquire); }
  // Returns the count of the positions of items(), which is not null. It includes each record that
  // any reader has found in the tree, and no record that the tree lacks.
  uint32_t ItemPositions() const;
  const ExpiringRecords& expiring() const { return expiring_; }
  // No entry weighs more.
  uint64_t weight_max() const { return weight_max_.load(std::memory_order_acquire); }
  // Whether there is an entry from `begin` on and below `end` (empty: no bound).
  bool HasAny(std::string_view begin, std::string_view end) const;
  // By how much the entries from `begin` on and below `end` (empty: no bound) change the count of
  // live words. While others write, each word counts as it was at some moment of the call.
  int64_t LiveChange(std::string_view begin, std::string_view end) const;
  // Calls is_behind(key) for some keys on the way down to one place, some five for each step: where
  // it gives true the place is at or behind the key, else before it.
  template <typename IsBehind>
  void Bisect(const IsBehind& is_behind) const;

 private:
  friend class MemtableCursor;
  friend class MemtableRanking;
  static constexpr size_t kCacheLine = 64;
  static constexpr unsigned kLeafSlots = 15;
  static constexpr unsigned kFanout = 32;

  struct Node {
    bool is_leaf;
    uint16_t skip;  // bytes that all words below this node share
  };
  // The order of a leaf's slots: four bits of count, then four bits a position.
  class Permutation;
  struct Leaf : Node {
    std::atomic<uint64_t> order;
    std::atomic<uint64_t> heads[kLeafSlots];
    std::atomic<const MemtableRecord*> records[kLeafSlots];
    // Last, as readers need them least, and a record that takes another's place changes no more.
    std::atomic<int32_t> live_change;
    std::atomic<int8_t> live_changes[kLeafSlots];  // the records', which need not be looked at
    std::atomic<uint8_t> tops[kLeafSlots];         // the class of the record's weight
  };
  struct Inner : Node {
    uint32_t children_count;
    uint64_t heads[kFanout - 1];              // those that are not there: the greatest number
    const MemtableRecord* keys[kFanout - 1];  // the least word of the child to the right
    std::atomic<Node*> children[kFanout];
    std::atomic<uint8_t> tops[kFanout];          // the greatest class below the child
    std::atomic<int32_t> live_changes[kFanout];  // the sum below the child
  };
  // A node on the way down, the child taken, and the words that bound it (null: no bound).
  struct Step {
    Inner* node;
    unsigned child;
    const MemtableRecord* low;
    const MemtableRecord* high;
  };
  using Path = std::vector<Step>;
  class Router;

  static uint64_t HeadOf(std::string_view word, size_t skip);
  static unsigned HeadsBelow(const Inner& inner, uint64_t head);
  static unsigned ChildFor(const Inner& inner, std::string_view word);
  static unsigned LowerBound(const Leaf& leaf, uint64_t order, std::string_view word, bool* equal);
  static uint16_t SkipFor(uint16_t skipped, const MemtableRecord* low, const MemtableRecord* high);

  static uint8_t TopOf(const Node& node);
  void RaiseTops(uint8_t weight_class);
  void LowerTops(const Node* leaf);
  void ReplaceRecord(Leaf* leaf, unsigned slot, const MemtableRecord* record, uint8_t weight_class);

  static int32_t LiveChangeOf(const Node& node);
  static int64_t LiveChangeIn(const Node& node, std::string_view begin, std::string_view end);
  void AddLiveChange(int change);

  const MemtableRecord* MakeRecord(const Entry& entry, int live_change,
                                   const MemtableRecord* replaced, const Lookup& older,
                                   const PreparedRow* row);
  void NoteExpiry(const MemtableRecord* record, const MemtableRecord* replaced);
  const char* StoreValue(std::string_view value, const MemtableRecord* replaced);
  void Descend(std::string_view word, const Route& route);
  bool IsAppend(std::string_view word) const;
  // What new nodes are made of, in order (storage/memtable/memtable.cc).
  struct LeafItems;
  struct InnerItems;
  static void Fetch(const Node* node);
  void Insert(unsigned position, const MemtableRecord* record);
  void Split(unsigned position, const MemtableRecord* record);
  Leaf* NewLeaf(const LeafItems& items, unsigned begin, unsigned end, const MemtableRecord* low,
                const MemtableRecord* high);
  void Replace(const Path& path, Node* left, const MemtableRecord* key, Node* right);
  Inner* NewInner(const InnerItems& items, unsigned begin, unsigned end, const MemtableRecord* low,
                  const MemtableRecord* high);
  template <typename T>
  T* Allocate(std::vector<T*>* reusable);
  void RetireNode(Node* node);
  void ReuseRetired();

  std::atomic<uint64_t>& FilterWord(uint64_t hash) const;
  void SetFilter(uint64_t hash);
  bool MayHold(uint64_t hash) const;

  // What readers look at first. Away from what each entry changes: a line of memory that another
  // core has just written takes 50 to 100 ns to read.
  alignas(kCacheLine) Epoch* const epoch_;
  std::atomic<uint64_t>* filter_;
  size_t filter_words_;
  std::atomic<bool> empty_{true};
  std::atomic<Node*> root_;
  std::atomic<RecentItems*> items_{nullptr};

  // The writer's.
  alignas(kCacheLine) const std::shared_ptr<Arena> arena_ = std::make_shared<Arena>();
  std::shared_ptr<RecentItems> owned_items_;
  std::atomic<uint64_t> entries_{0}, bytes_{0}, weight_max_{0};
  // Where the last descent ended: the way, the leaf (null after it has split), and its bounds.
  Path path_;
  Leaf* leaf_ = nullptr;
  const MemtableRecord* low_ = nullptr;
  const MemtableRecord* high_ = nullptr;
  bool appending_ = false;  // the last word was beyond all of that leaf
  // How often an inner node was freed for reuse. Until then its address identifies its keys.
  uint64_t reuses_ = 0;
  struct RetiredNode {
    uint64_t mark;
    Node* node;
  };
  std::deque<RetiredNode> retired_;
  std::vector<Leaf*> free_leaves_;
  std::vector<Inner*> free_inners_;

  ExpiringRecords expiring_;
};

// Five halvings of 31 heads, whatever their count, so that no branch has to be predicted.
inline unsigned Memtable::HeadsBelow(const Inner& inner, uint64_t head) {
  static_assert(kFanout - 1 == 31);
  unsigned below = 0;
  for (unsigned half = kFanout / 2; half > 0; half /= 2) {
    below += inner.heads[below + half - 1] < head ? half : 0;
  }
  return below;
}

template <typename IsBehind>
void Memtable::Bisect(const IsBehind& is_behind) const {
  const Node* node = root_.load(std::memory_order_acquire);
  while (!node->is_leaf) {
    const auto& inner = *static_cast<const Inner*>(node);
    const MemtableRecord* const* const end = inner.keys + (inner.children_count - 1);
    const auto child = std::partition_point(
        inner.keys, end, [&](const MemtableRecord* key) { return is_behind(key->word()); });
    node = inner.children[child - inner.keys].load(std::memory_order_acquire);
  }
}

// Goes through a memtable either way while it is written to: sees every entry that was there when
// the cursor was positioned, perhaps later ones. Inside one guard of the epoch.
class MemtableCursor {
 public:
  explicit MemtableCursor(const Memtable* memtable) : memtable_(memtable) {}

  // To the first entry not below `key`.
  void Seek(std::string_view key) {
    BeginSeek();
    while (StepSeek(key)) {
    }
    FinishSeek(key);
  }
  // The same in steps, each of which asks for the memory that the next one reads: until StepSeek
  // gives false.
  void BeginSeek();
  bool StepSeek(std::string_view key);
  void FinishSeek(std::string_view key);
  // To the last entry below `key`, or the last of all.
  void SeekBefore(std::string_view key);
  void SeekToLast();
  void Next();
  void Previous();

  bool valid() const { return record_ != nullptr; }
  const MemtableRecord& record() const { return *record_; }
  std::string_view word() const { return record_->word(); }
  bool tombstone() const { return record_->tombstone(); }
  WordState state() const { return record_->state(); }

 private:
  friend class Memtable;
  struct Level {
    const Memtable::Inner* node;
    unsigned child;
  };
  // 32^8 children are more than memory holds.
  static constexpr size_t kLevelsMax = 12;

  void DescendTo(std::string_view key);
  void DescendToEdge(const Memtable::Node* node, bool last);
  void EnterLeaf(const Memtable::Node* node);
  bool NextLeaf();
  bool PreviousLeaf();
  void Load(int position);

  const Memtable* memtable_;
  const Memtable::Node* node_ = nullptr;  // where a descent has come to
  Level levels_[kLevelsMax];
  size_t depth_ = 0;
  const Memtable::Leaf* leaf_ = nullptr;
  uint64_t order_ = 0;
  int position_ = 0;
  const MemtableRecord* record_ = nullptr;
};

}  // namespace trifecta::storage
