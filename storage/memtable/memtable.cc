#include "storage/memtable/memtable.h"

#include <sys/mman.h>

#include <cstddef>
#include <cstring>
#include <iterator>
#include <new>
#include <utility>

#include "storage/base/expiry.h"
#include "storage/base/item.h"
#include "storage/base/uint128.h"
#include "storage/base/weight_class.h"
#include "storage/base/word_head.h"
#include "storage/memtable/memtable_permutation.h"

namespace trifecta::storage {

// What was in a leaf that splits, and the entry that is to go in. The heads skip `skip` bytes.
struct Memtable::LeafItems {
  const MemtableRecord* records[kLeafSlots + 1] = {};
  uint64_t heads[kLeafSlots + 1] = {};
  int8_t live_changes[kLeafSlots + 1] = {};
  uint8_t tops[kLeafSlots + 1] = {};
  uint16_t skip = 0;
};

// The same of an inner node; key i is between the children i and i + 1.
struct Memtable::InnerItems {
  Node* children[kFanout + 1];
  const MemtableRecord* keys[kFanout];
  uint64_t heads[kFanout];
  uint8_t tops[kFanout + 1];
  int32_t live_changes[kFanout + 1];
  uint16_t skip;

  void Put(unsigned i, Node* child, uint8_t top, int32_t live_change) {
    children[i] = child;
    tops[i] = top;
    live_changes[i] = live_change;
  }
};

Memtable::Memtable(Epoch* epoch, uint64_t expected_bytes) : epoch_(epoch) {
  // An entry takes about 48 bytes; 8 bits each.
  filter_words_ = std::max<uint64_t>(1024, expected_bytes / 48 / 8);
  void* filter =
      mmap(nullptr, filter_words_ * 8, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  if (filter == MAP_FAILED) throw std::bad_alloc();
  filter_ = static_cast<std::atomic<uint64_t>*>(filter);
  root_.store(NewLeaf({}, 0, 0, nullptr, nullptr));
}

Memtable::~Memtable() { munmap(filter_, filter_words_ * 8); }

std::atomic<uint64_t>& Memtable::FilterWord(uint64_t hash) const {
  return filter_[static_cast<Uint128>(hash) * filter_words_ >> 64];
}

// A filter word a hash, four bits in it.
void Memtable::SetFilter(uint64_t hash) {
  const uint64_t bits = 1ull << (hash & 63) | 1ull << (hash >> 6 & 63) | 1ull << (hash >> 12 & 63) |
                        1ull << (hash >> 18 & 63);
  std::atomic<uint64_t>& word = FilterWord(hash);
  word.store(word.load(std::memory_order_relaxed) | bits, std::memory_order_release);
}

bool Memtable::MayHold(uint64_t hash) const {
  const uint64_t bits = 1ull << (hash & 63) | 1ull << (hash >> 6 & 63) | 1ull << (hash >> 12 & 63) |
                        1ull << (hash >> 18 & 63);
  return (FilterWord(hash).load(std::memory_order_acquire) & bits) == bits;
}

uint64_t Memtable::HeadOf(std::string_view word, size_t skip) {
  return skip < word.size() ? WordHead(word.substr(skip)) : 0;
}

// The bytes that a node between two words may skip: all that the two share. But a node made of
// another's items goes on with the bytes that those skip, as long as that leaves the better part of
// a head: to look at every word again would be to wait for memory for each.
uint16_t Memtable::SkipFor(uint16_t skipped, const MemtableRecord* low,
                           const MemtableRecord* high) {
  constexpr size_t kSharedHeadMax = 3;
  if (low == nullptr || high == nullptr) return 0;
  const std::string_view a = low->word(), b = high->word();
  size_t same = skipped;
  while (same < a.size() && same < b.size() && a[same] == b[same]) ++same;
  return same - skipped <= kSharedHeadMax ? skipped : static_cast<uint16_t>(same);
}

// Has the memory fetched that a search in the node looks at, all lines at once: what they would be
// waited for one by one takes longer than the search.
void Memtable::Fetch(const Node* node) {
  static_assert(sizeof(Leaf) >= 4 * kCacheLine && sizeof(Inner) >= 4 * kCacheLine);
  const char* const at = reinterpret_cast<const char*>(node);
  for (size_t line = 0; line < 5; ++line) Prefetch(at + line * kCacheLine);
}

// The child whose words may include `word`: as many keys are not above it.
unsigned Memtable::ChildFor(const Inner& inner, std::string_view word) {
  const uint64_t head = HeadOf(word, inner.skip);
  unsigned begin = HeadsBelow(inner, head);
  // Mostly none has the same one.
  unsigned end = inner.children_count - 1;
  if (begin >= end || inner.heads[begin] != head) [[likely]]
    return std::min(begin, end);
  while (begin < end) {
    const unsigned middle = (begin + end) / 2;
    if (inner.heads[middle] == head && inner.keys[middle]->word() <= word) {
      begin = middle + 1;
    } else {
      end = middle;
    }
  }
  return begin;
}

// The first position whose word is not below `word`.
unsigned Memtable::LowerBound(const Leaf& leaf, uint64_t order, std::string_view word,
                              bool* equal) {
  const Permutation permutation(order);
  const uint64_t head = HeadOf(word, leaf.skip);
  const unsigned count = permutation.count();
  // How many heads are less is the position, in whatever order they lie. All are looked at, filled
  // or not, since that needs no branch.
  unsigned less = 0, same = 0;
  for (unsigned slot = 0; slot < kLeafSlots; ++slot) {
    const uint64_t here = leaf.heads[slot].load(std::memory_order_relaxed);
    less += (here < head) & (slot < count);
    same += (here == head) & (slot < count);
  }
  *equal = false;
  unsigned begin = less;
  for (unsigned end = less + same; begin < end;) {
    const unsigned middle = (begin + end) / 2;
    const MemtableRecord* const record =
        leaf.records[permutation.slot(middle)].load(std::memory_order_acquire);
    const int sign = record->word().compare(word);
    if (sign == 0) {
      *equal = true;
      return middle;
    }
    if (sign < 0) {
      begin = middle + 1;
    } else {
      end = middle;
    }
  }
  return begin;
}

const MemtableRecord* Memtable::Find(std::string_view word, uint64_t hash) const {
  if (empty() || !MayHold(hash)) return nullptr;
  const Node* node = root_.load(std::memory_order_acquire);
  while (!node->is_leaf) {
    const auto* inner = static_cast<const Inner*>(node);
    node = inner->children[ChildFor(*inner, word)].load(std::memory_order_acquire);
    Fetch(node);
  }
  const auto* leaf = static_cast<const Leaf*>(node);
  const uint64_t order = leaf->order.load(std::memory_order_acquire);
  bool equal;
  const unsigned position = LowerBound(*leaf, order, word, &equal);
  if (!equal) return nullptr;
  return leaf->records[Permutation(order).slot(position)].load(std::memory_order_acquire);
}

void Memtable::Descend(std::string_view word, const Route& route) {
  path_.clear();
  low_ = high_ = nullptr;
  const size_t known_levels = route.reuses == reuses_ ? route.levels : 0;
  Node* node = root_.load(std::memory_order_relaxed);
  while (!node->is_leaf) {
    auto* inner = static_cast<Inner*>(node);
    const size_t level = path_.size();
    const bool is_known = level < known_levels && route.nodes[level] == inner;
    const unsigned child = is_known ? route.children[level] : ChildFor(*inner, word);
    node = inner->children[child].load(std::memory_order_relaxed);
    if (!is_known) Fetch(node);
    path_.push_back({inner, child, low_, high_});
    if (child > 0) low_ = inner->keys[child - 1];
    if (child + 1 < inner->children_count) high_ = inner->keys[child];
  }
  leaf_ = static_cast<Leaf*>(node);
}

// Whether the word belongs at the end of the leaf of the last descent.
bool Memtable::IsAppend(std::string_view word) const {
  if (leaf_ == nullptr || !appending_) return false;
  const Permutation order(leaf_->order.load(std::memory_order_relaxed));
  const MemtableRecord* const last =
      leaf_->records[order.slot(order.count() - 1)].load(std::memory_order_relaxed);
  return last->word() < word && (high_ == nullptr || word < high_->word());
}

const char* Memtable::StoreValue(std::string_view value, const MemtableRecord* replaced) {
  if (replaced != nullptr && replaced->value() == value) return replaced->StoredValue();
  auto* const stored = static_cast<char*>(arena_->Allocate(sizeof(uint32_t) + value.size()));
  StoreFixed(stored, static_cast<uint32_t>(value.size()));
  value.copy(stored + sizeof(uint32_t), value.size());
  return stored;
}

// `replaced` is the record that the word has here so far, or null.
const MemtableRecord* Memtable::MakeRecord(const Entry& entry, int live_change,
                                           const MemtableRecord* replaced, const Lookup& older,
                                           const PreparedRow* row) {
  const size_t word_end = offsetof(MemtableRecord, text) + entry.word.size();
  const size_t bytes = word_end + (entry.value.empty() ? 0 : sizeof(const char*));
  const uint8_t flags = FlagsOf(entry);
  const size_t of_erased = entry.erased_time != 0 ? 2 : 0;
  const size_t before = MemtableRecord::NumbersBefore(flags) + of_erased;
  const size_t slots = GetsSlot(entry, replaced, older) ? 1 : 0;
  auto* const numbers =
      slots + static_cast<uint64_t*>(arena_->Allocate((slots + before) * sizeof(uint64_t) +
                                                      std::max(bytes, sizeof(MemtableRecord))));
  auto* record = reinterpret_cast<MemtableRecord*>(numbers + before);
  if ((flags & kHasWeight) != 0) numbers[before - 1] = entry.weight;
  if ((flags & kHasWeightVersion) != 0) {
    numbers[before - 2] = entry.weight_version.node;
    numbers[before - 3] = entry.weight_version.time;
  }
  if ((flags & kHasStamp) != 0) numbers[of_erased] = entry.stamp.bits;
  if (of_erased != 0) {
    numbers[0] = entry.erased_time;
    numbers[1] = entry.erased_node;
  }
  record->has_erased = of_erased != 0;
  record->time = entry.version.time;
  record->node = entry.version.node;
  record->flags = flags;
  record->live_change = static_cast<int8_t>(live_change);
  record->has_slot = slots > 0;
  record->length = static_cast<uint16_t>(entry.word.size());
  std::memcpy(record->text, entry.word.data(), entry.word.size());
  if (!entry.value.empty()) {
    StoreFixed(reinterpret_cast<char*>(record) + word_end,
               StoreValue(entry.value.bytes(), replaced));
  }
  if (slots > 0) [[unlikely]]
    MakeItems()->Add(record, replaced, older, row);
  return record;
}

bool Memtable::GetsSlot(const Entry& entry, const MemtableRecord* replaced, const Lookup& older) {
  if (replaced != nullptr && replaced->has_slot) return true;
  const std::string_view body = entry.value.bytes(), older_body = older.value.bytes();
  if (!IsItemBody(body) && !IsItemBody(older_body)) return false;
  return (entry.weight != older.weight || body != older_body) &&
         (IsItem(entry.word, body) || IsItem(entry.word, older_body));
}

RecentItems* Memtable::MakeItems() {
  if (owned_items_ == nullptr) {
    owned_items_ = std::make_shared<RecentItems>(epoch_, arena_);
    items_.store(owned_items_.get(), std::memory_order_release);
  }
  return owned_items_.get();
}

uint32_t Memtable::ItemPositions() const {
  const ItemSlot* const last = items()->last();
  const uint32_t entered = items()->entered();
  if (last == nullptr || last->position < entered) return entered;
  // The writer is entering that record.
  const MemtableRecord* const found = Find(last->record->word());
  const bool is_there = found != nullptr && found->has_slot && found->slot()->position >= entered;
  return is_there ? entered + 1 : entered;
}

// Once the record is in the tree, where the reader of its row will look it up.
void Memtable::NoteExpiry(const MemtableRecord* record, const MemtableRecord* replaced) {
  const uint64_t expiry = DueTimeOf(record->word(), record->value());
  if (expiry == 0) return;
  const bool has_row = replaced != nullptr && replaced->time == record->time &&
                       ExpiryOf(replaced->value()) == expiry;
  if (!has_row) expiring_.Append(expiry, record, arena_.get());
}

Memtable::Applied Memtable::Apply(const Entry& entry, const Lookup& older, const Route& route,
                                  const PreparedRow* row) {
  const bool is_append = IsAppend(entry.word);
  if (!is_append) Descend(entry.word, route);
  Leaf* const leaf = leaf_;
  const Permutation order(leaf->order.load(std::memory_order_relaxed));
  bool equal = false;
  const unsigned position =
      is_append ? order.count() : LowerBound(*leaf, order.bits(), entry.word, &equal);
  appending_ = position == order.count() && position > 0;

  Lookup before = older;
  int live_below = older.live();  // live words that the layers below hold of it
  const MemtableRecord* here = nullptr;
  if (equal) {
    here = leaf->records[order.slot(position)].load(std::memory_order_relaxed);
    before = Lookup(here->state());
    live_below = !here->tombstone() - here->live_change;
  }
  if (before.known && !Adds(entry, before)) return {false, before, before};
  const Entry merged = before.known ? Entry(entry.word, Merged(entry, before)) : entry;
  // Before the record is there: a reader that sees the record must not take the bound for too low.
  if (merged.weight > weight_max()) weight_max_.store(merged.weight, std::memory_order_release);
  const uint8_t weight_class = WeightClassOf(merged.weight);
  if (weight_class > 0) RaiseTops(weight_class);
  const MemtableRecord* record =
      MakeRecord(merged, !merged.tombstone - live_below, here, older, row);
  // Here `before` is all that was known, so this is the change of the sums in either case.
  AddLiveChange(!merged.tombstone - before.live());
  if (here != nullptr) {
    leaf->live_change.fetch_add(!merged.tombstone - before.live(), std::memory_order_relaxed);
    leaf->live_changes[order.slot(position)].store(record->live_change, std::memory_order_relaxed);
    ReplaceRecord(leaf, order.slot(position), record, weight_class);
  } else {
    SetFilter(route.hash);
    Insert(position, record);
    entries_.store(entries() + 1, std::memory_order_relaxed);
    if (empty()) empty_.store(false, std::memory_order_release);
  }
  if (record->has_slot) owned_items_->Entered();
  if (!merged.value.empty()) NoteExpiry(record, here);
  bytes_.store(arena_->bytes(), std::memory_order_relaxed);
  return {true, merged, before};
}

void Memtable::Rebase(std::string_view word, const Lookup& older) {
  Descend(word, {});
  appending_ = false;
  Leaf* const leaf = leaf_;
  const Permutation order(leaf->order.load(std::memory_order_relaxed));
  bool equal;
  const unsigned position = LowerBound(*leaf, order.bits(), word, &equal);
  if (!equal) return;
  std::atomic<const MemtableRecord*>* slot = &leaf->records[order.slot(position)];
  const MemtableRecord* here = slot->load(std::memory_order_relaxed);
  Entry newest(here->word(), here->state());
  // Only where the older entry could not be read when this one came.
  const bool older_adds = older.known && Adds(older, newest);
  if (older_adds) newest = {newest.word, Merged(newest, older)};
  const int live_change = !newest.tombstone - older.live();
  const bool slot_holds = here->has_slot ? !IsItem(word, older.value.bytes()) ||
                                               IsShadowOf(here->slot()->shadow, word, older)
                                         : !GetsSlot(newest, here, older);
  if (!older_adds && live_change == here->live_change && slot_holds) return;
  if (newest.weight > weight_max()) weight_max_.store(newest.weight, std::memory_order_release);
  const uint8_t weight_class = WeightClassOf(newest.weight);
  RaiseTops(weight_class);
  AddLiveChange(live_change - here->live_change);
  leaf->live_change.fetch_add(live_change - here->live_change, std::memory_order_relaxed);
  leaf->live_changes[order.slot(position)].store(static_cast<int8_t>(live_change),
                                                 std::memory_order_relaxed);
  const MemtableRecord* const record = MakeRecord(newest, live_change, here, older, nullptr);
  ReplaceRecord(leaf, order.slot(position), record, weight_class);
  if (record->has_slot) owned_items_->Entered();
  bytes_.store(arena_->bytes(), std::memory_order_relaxed);
}

// Into the leaf of the last descent.
void Memtable::Insert(unsigned position, const MemtableRecord* record) {
  Leaf* const leaf = leaf_;
  const Permutation order(leaf->order.load(std::memory_order_relaxed));
  const unsigned count = order.count();
  if (count == kLeafSlots) return Split(position, record);
  leaf->heads[count].store(HeadOf(record->word(), leaf->skip), std::memory_order_relaxed);
  leaf->live_changes[count].store(record->live_change, std::memory_order_relaxed);
  leaf->tops[count].store(WeightClassOf(record->weight()), std::memory_order_relaxed);
  leaf->records[count].store(record, std::memory_order_release);
  // Not fetch_add, which would wait for all earlier stores.
  leaf->live_change.store(leaf->live_change.load(std::memory_order_relaxed) + record->live_change,
                          std::memory_order_relaxed);
  leaf->order.store(order.Insert(position).bits(), std::memory_order_release);
}

void Memtable::Split(unsigned position, const MemtableRecord* record) {
  Leaf* const leaf = std::exchange(leaf_, nullptr);
  ReuseRetired();
  const Permutation order(leaf->order.load(std::memory_order_relaxed));
  LeafItems items;
  items.skip = leaf->skip;
  for (unsigned i = 0, from = 0; i <= kLeafSlots; ++i) {
    if (i == position) {
      items.records[i] = record;
      items.heads[i] = HeadOf(record->word(), leaf->skip);
      items.live_changes[i] = record->live_change;
      items.tops[i] = WeightClassOf(record->weight());
      continue;
    }
    const unsigned slot = order.slot(from++);
    items.records[i] = leaf->records[slot].load(std::memory_order_relaxed);
    items.heads[i] = leaf->heads[slot].load(std::memory_order_relaxed);
    items.live_changes[i] = leaf->live_changes[slot].load(std::memory_order_relaxed);
    items.tops[i] = leaf->tops[slot].load(std::memory_order_relaxed);
  }
  // Words that come in order fill their leaves; others leave half of each for more.
  const unsigned left_count = position == kLeafSlots ? kLeafSlots : (kLeafSlots + 1) / 2;
  const MemtableRecord* key = items.records[left_count];
  Leaf* left = NewLeaf(items, 0, left_count, low_, key);
  Leaf* right = NewLeaf(items, left_count, kLeafSlots + 1, key, high_);
  Replace(path_, left, key, right);
  RetireNode(leaf);
}

Memtable::Leaf* Memtable::NewLeaf(const LeafItems& items, unsigned begin, unsigned end,
                                  const MemtableRecord* low, const MemtableRecord* high) {
  Leaf* leaf = Allocate<Leaf>(&free_leaves_);
  leaf->is_leaf = true;
  leaf->skip = SkipFor(items.skip, low, high);
  int32_t change = 0;
  for (unsigned i = begin, slot = 0; i < end; ++i, ++slot) {
    leaf->heads[slot].store(
        leaf->skip == items.skip ? items.heads[i] : HeadOf(items.records[i]->word(), leaf->skip),
        std::memory_order_relaxed);
    leaf->records[slot].store(items.records[i], std::memory_order_relaxed);
    leaf->live_changes[slot].store(items.live_changes[i], std::memory_order_relaxed);
    leaf->tops[slot].store(items.tops[i], std::memory_order_relaxed);
    change += items.live_changes[i];
  }
  for (unsigned slot = end - begin; slot < kLeafSlots; ++slot) {
    leaf->tops[slot].store(0, std::memory_order_relaxed);  // of a leaf that is used again
  }
  leaf->live_change.store(change, std::memory_order_relaxed);
  leaf->order.store(Permutation::Sorted(end - begin).bits(), std::memory_order_release);
  return leaf;
}

Memtable::Inner* Memtable::NewInner(const InnerItems& items, unsigned begin, unsigned end,
                                    const MemtableRecord* low, const MemtableRecord* high) {
  Inner* inner = Allocate<Inner>(&free_inners_);
  inner->is_leaf = false;
  inner->skip = SkipFor(items.skip, low, high);
  inner->children_count = end - begin;
  for (unsigned i = begin, at = 0; i < end; ++i, ++at) {
    inner->children[at].store(items.children[i], std::memory_order_relaxed);
    inner->tops[at].store(items.tops[i], std::memory_order_relaxed);
    inner->live_changes[at].store(items.live_changes[i], std::memory_order_relaxed);
    if (i + 1 == end) break;
    inner->keys[at] = items.keys[i];
    inner->heads[at] =
        inner->skip == items.skip ? items.heads[i] : HeadOf(items.keys[i]->word(), inner->skip);
  }
  std::fill(inner->heads + (end - begin - 1), std::end(inner->heads), ~uint64_t{0});
  return inner;
}

// Puts two nodes and the key between them in the place of the child that the path ends in. Nodes
// that are full split in turn; one store publishes it all.
void Memtable::Replace(const Path& path, Node* left, const MemtableRecord* key, Node* right) {
  InnerItems items;
  for (size_t level = path.size(); level-- > 0;) {
    const Step& step = path[level];
    Inner* old = step.node;
    items.skip = old->skip;
    unsigned count = 0;
    for (unsigned i = 0; i < old->children_count; ++i) {
      if (i == step.child) {
        items.keys[count] = key;
        items.heads[count] = HeadOf(key->word(), old->skip);
        items.Put(count++, left, TopOf(*left), LiveChangeOf(*left));
        items.Put(count++, right, TopOf(*right), LiveChangeOf(*right));
      } else {
        items.Put(count++, old->children[i].load(std::memory_order_relaxed),
                  old->tops[i].load(std::memory_order_relaxed),
                  old->live_changes[i].load(std::memory_order_relaxed));
      }
      if (i + 1 == old->children_count) break;
      items.keys[count - 1] = old->keys[i];
      items.heads[count - 1] = old->heads[i];
    }
    RetireNode(old);
    if (count <= kFanout) {
      Node* inner = NewInner(items, 0, count, step.low, step.high);
      std::atomic<Node*>* place =
          level == 0 ? &root_ : &path[level - 1].node->children[path[level - 1].child];
      place->store(inner, std::memory_order_release);
      return;
    }
    const unsigned left_count = step.child + 1 == old->children_count ? kFanout - 1 : kFanout / 2;
    const MemtableRecord* middle = items.keys[left_count - 1];
    left = NewInner(items, 0, left_count, step.low, middle);
    right = NewInner(items, left_count, count, middle, step.high);
    key = middle;
  }
  items.skip = 0;
  items.Put(0, left, TopOf(*left), LiveChangeOf(*left));
  items.Put(1, right, TopOf(*right), LiveChangeOf(*right));
  items.keys[0] = key;
  items.heads[0] = HeadOf(key->word(), 0);
  root_.store(NewInner(items, 0, 2, nullptr, nullptr), std::memory_order_release);
}

template <typename T>
T* Memtable::Allocate(std::vector<T*>* reusable) {
  if (reusable->empty()) return new (arena_->Allocate(sizeof(T))) T;
  T* node = reusable->back();
  reusable->pop_back();
  return node;
}

// The node may still be linked: it gets its mark in the next ReuseRetired.
void Memtable::RetireNode(Node* node) { retired_.push_back({0, node}); }

// Called between two changes of the tree, when what was retired is surely unlinked: gives it its
// mark, and frees what no reader can see any more.
void Memtable::ReuseRetired() {
  // Looking at the readers' slots is worth it for a few dozen nodes at a time.
  constexpr size_t kWorthwhile = 32;
  if (retired_.size() < kWorthwhile) return;
  const uint64_t oldest = epoch_->Oldest();
  while (!retired_.empty() && retired_.front().mark != 0 && retired_.front().mark < oldest) {
    Node* node = retired_.front().node;
    retired_.pop_front();
    if (node->is_leaf) {
      free_leaves_.push_back(static_cast<Leaf*>(node));
    } else {
      free_inners_.push_back(static_cast<Inner*>(node));
      ++reuses_;
    }
  }
  if (retired_.empty() || retired_.back().mark != 0) return;
  const uint64_t mark = epoch_->Mark();
  for (auto it = retired_.rbegin(); it != retired_.rend() && it->mark == 0; ++it) it->mark = mark;
}

bool Memtable::HasAny(std::string_view begin, std::string_view end) const {
  MemtableCursor cursor(this);
  cursor.Seek(begin);
  return cursor.valid() && (end.empty() || cursor.word() < end);
}

}  // namespace trifecta::storage
