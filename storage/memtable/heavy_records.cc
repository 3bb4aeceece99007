#include "storage/memtable/heavy_records.h"

#include <algorithm>
#include <bit>

#include "storage/base/key.h"
#include "storage/base/prefetch.h"
#include "storage/base/weight_class.h"
#include "storage/memtable/memtable_permutation.h"

namespace trifecta::storage {

void HeavyRecords::Begin(const Memtable& memtable, std::string_view prefix) {
  begin_ = StartOfSearch(prefix);
  // As PrefixEnd gives it, but into memory that is there.
  end_.assign(prefix);
  while (!end_.empty() && static_cast<uint8_t>(end_.back()) == 0xff) end_.pop_back();
  if (!end_.empty()) ++end_.back();
  top_ = {memtable.root_.load(std::memory_order_acquire), true, true};
  stepping_ = true;
}

// The first and the last child of an inner node that may have some of the entries.
void HeavyRecords::Edges(const Part& part, unsigned* first, unsigned* last) const {
  const auto& inner = *static_cast<const Memtable::Inner*>(part.node);
  *first = part.has_first ? Memtable::ChildFor(inner, begin_) : 0;
  *last =
      part.has_last && !end_.empty() ? Memtable::ChildFor(inner, end_) : inner.children_count - 1;
}

bool HeavyRecords::Step() {
  if (!stepping_ || top_.node->is_leaf) return false;
  unsigned first, last;
  Edges(top_, &first, &last);
  stepping_ = first == last;
  if (!stepping_) return false;
  const auto& inner = *static_cast<const Memtable::Inner*>(top_.node);
  top_.node = inner.children[first].load(std::memory_order_acquire);
  Memtable::Fetch(top_.node);
  return true;
}

// The slots of a leaf that have some of the entries, a bit each.
uint32_t HeavyRecords::SlotsOf(const Part& part) const {
  const auto& leaf = *static_cast<const Memtable::Leaf*>(part.node);
  const uint64_t order = leaf.order.load(std::memory_order_acquire);
  const Memtable::Permutation permutation(order);
  const unsigned count = permutation.count();
  if (!part.has_first && !part.has_last) return (1u << count) - 1;
  bool equal;
  const unsigned from = part.has_first ? Memtable::LowerBound(leaf, order, begin_, &equal) : 0;
  const unsigned beyond =
      part.has_last && !end_.empty() ? Memtable::LowerBound(leaf, order, end_, &equal) : count;
  uint32_t slots = 0;
  for (unsigned i = from; i < beyond; ++i) slots |= 1u << permutation.slot(i);
  return slots;
}

bool HeavyRecords::Find(size_t wanted) {
  // Where few have a weight, all of these are enough, too.
  return FindFrom(0, wanted) || FindFrom(1, wanted);
}

// The same without entries below the class `least`.
bool HeavyRecords::FindFrom(uint8_t least, size_t wanted) {
  all_ = true;
  size_t parts = 1;
  parts_[0] = top_;
  while (parts > 0 && !parts_[0].node->is_leaf) {
    size_t found = 0;
    for (size_t p = 0; p < parts; ++p) {
      const Part& part = parts_[p];
      const auto& inner = *static_cast<const Memtable::Inner*>(part.node);
      unsigned first, last;
      Edges(part, &first, &last);
      const auto among = static_cast<uint32_t>((uint64_t{2} << last) - (uint64_t{1} << first));
      Gather(inner.tops, among, least, &found, [&](unsigned i) {
        next_[found] = {inner.children[i].load(std::memory_order_acquire),
                        part.has_first && i == first, part.has_last && i == last};
        return !next_[found].has_first && !next_[found].has_last;
      });
      if (!KeepHeavy(next_.data(), &found, &least, wanted, p + 1 == parts)) return false;
    }
    parts = found;
    for (size_t i = 0; i < found; ++i) {
      parts_[i] = next_[i];
      Memtable::Fetch(parts_[i].node);
      Prefetch(static_cast<const Memtable::Inner*>(parts_[i].node)->tops);
    }
  }

  count_ = 0;
  for (size_t p = 0; p < parts; ++p) {
    const auto& leaf = *static_cast<const Memtable::Leaf*>(parts_[p].node);
    Gather(leaf.tops, SlotsOf(parts_[p]), least, &count_, [&](unsigned slot) {
      records_[count_] = leaf.records[slot].load(std::memory_order_acquire);
      return true;
    });
    if (!KeepHeavy(records_.data(), &count_, &least, wanted, p + 1 == parts)) return false;
  }
  for (size_t i = 0; i < count_; ++i) {
    // Its weight lies in front of it, its word behind.
    const char* const at = reinterpret_cast<const char*>(records_[i]);
    Prefetch(at - sizeof(uint64_t));
    Prefetch(at + Memtable::kCacheLine / 2);
  }
  others_max_ = all_ ? 0 : WeightClassMax(static_cast<uint8_t>(least - 1));
  return true;
}

// Calls take(i) for each child or record of those `among` that is not below the class `least`, and
// notes its class. take says whether one of the entries is surely of that class.
template <size_t kSize, typename Take>
void HeavyRecords::Gather(const std::atomic<uint8_t> (&tops)[kSize], uint32_t among, uint8_t least,
                          size_t* found, const Take& take) {
  uint8_t here[2 * kMaskBytes] = {};
  static_assert(kSize <= sizeof here);
  for (size_t i = 0; i < kSize; ++i) here[i] = tops[i].load(std::memory_order_acquire);
  uint32_t rest = MaskOfAtLeast(here, least);
  if (kSize > kMaskBytes) rest |= MaskOfAtLeast(here + kMaskBytes, least) << kMaskBytes;
  rest &= among;
  all_ = all_ && rest == among;
  for (; rest != 0; rest &= rest - 1, ++*found) {
    const auto i = static_cast<unsigned>(std::countr_zero(rest));
    tops_[*found] = here[i];
    sure_[*found] = take(i) ? here[i] : uint8_t{0};
  }
}

// At the end of a level, and where there is no room for what another node may add: drops what
// cannot be among the wanted, and raises *least to the class that the others have. False: too many
// are left.
template <typename Item>
bool HeavyRecords::KeepHeavy(Item* items, size_t* count, uint8_t* least, size_t wanted,
                             bool at_end) {
  constexpr size_t kFull = kMost - Memtable::kFanout;
  if (*count <= (at_end ? wanted : kFull)) return true;
  if (*count <= wanted) return false;
  std::fill_n(sure_.data() + *count, kMaskBytes, uint8_t{0});
  *least = std::max(*least, GreatestOf(sure_.data(), *count, wanted));
  size_t kept = 0;
  for (size_t i = 0; i < *count; ++i) {
    items[kept] = items[i];
    tops_[kept] = tops_[i];
    sure_[kept] = sure_[i];
    kept += tops_[i] >= *least;
  }
  all_ = all_ && kept == *count;
  *count = kept;
  return kept <= kFull;
}

}  // namespace trifecta::storage
