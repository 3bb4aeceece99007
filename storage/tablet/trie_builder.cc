#include "storage/tablet/trie_builder.h"

#include <algorithm>
#include <array>

#include "storage/base/coding.h"
#include "storage/base/weight_class.h"

namespace trifecta::storage {

TrieBuilder::TrieBuilder(const EntryBuffer& entries, const SymbolEncoder& encoder)
    : entries_(entries), encoder_(encoder), shared_(entries.shared()) {
  block_shared_.resize(shared_.size() / kBlockEntries);
  for (size_t block = 0; block < block_shared_.size(); ++block) {
    block_shared_[block] = std::ranges::min(shared_.subspan(block * kBlockEntries, kBlockEntries));
  }
  Best best;
  AddSubtrie({0, static_cast<uint32_t>(entries.size()), 0, kRootUnit}, &best);
  array_.Finish();
  if (entries.has_weights()) tops_.resize(array_.labels().size());
}

void TrieBuilder::SetValue(uint32_t unit, TrieValue value) {
  if (unit == kRootUnit) {
    root_ = value;
  } else {
    array_.SetValue(unit, value);
  }
}

// The number of bytes that all of the entries share.
size_t TrieBuilder::BranchDepth(size_t begin, size_t end) const {
  uint16_t depth = UINT16_MAX;
  size_t i = begin + 1;
  for (; i < end && i % kBlockEntries != 0; ++i) depth = std::min(depth, shared_[i]);
  for (; i + kBlockEntries <= end; i += kBlockEntries) {
    depth = std::min(depth, block_shared_[i / kBlockEntries]);
  }
  for (; i < end; ++i) depth = std::min(depth, shared_[i]);
  return depth;
}

// The first entry after `first` that differs from it within depth + 1 bytes, or `end`.
size_t TrieBuilder::NextBranch(size_t first, size_t end, size_t depth) const {
  size_t i = first + 1;
  while (i < end && shared_[i] > depth) {
    if (++i % kBlockEntries != 0) continue;
    while (i + kBlockEntries <= end && block_shared_[i / kBlockEntries] > depth) i += kBlockEntries;
  }
  return i;
}

// Pushes the children of a node at `depth`: a group for each heavy child, and one for each run of
// light ones that fits a bucket and has labels of one kind. A word that ends at the node is the
// first, with label 0.
void TrieBuilder::PushGroups(size_t begin, size_t end, size_t depth) {
  for (size_t first = begin; first < end;) {
    const auto next = static_cast<uint32_t>(NextBranch(first, end, depth));
    const std::string_view suffix = entries_.suffix(first);
    const size_t at = depth - shared_[first];
    const uint8_t label = at == suffix.size() ? 0 : static_cast<uint8_t>(suffix[at]);
    const bool light = next - first <= kBucketEntriesMax;
    if (light && first != begin && groups_.back().is_bucket &&
        LabelKind(labels_.back()) == LabelKind(label) &&
        next - groups_.back().begin <= kBucketEntriesMax) {
      groups_.back().end = next;
    } else {
      groups_.push_back({static_cast<uint32_t>(first), next, light});
      labels_.push_back(label);
    }
    first = next;
  }
}

// The first word of a subtrie shares no more than its path with the previous word, so the rest of
// the path is in that word's suffix.
void TrieBuilder::AddSubtrie(const BucketRange& range, Best* best) {
  const auto [begin, end, depth, unit] = range;
  if (end - begin <= kBucketEntriesMax) {
    if (entries_.has_weights()) RankBucket(begin, end, best);
    buckets_.push_back(range);
    return;
  }
  const auto branch = static_cast<uint32_t>(BranchDepth(begin, end));
  const size_t first_group = groups_.size();
  PushGroups(begin, end, branch);
  const uint32_t base = array_.Place(std::span(labels_).subspan(first_group));
  for (size_t i = first_group; i < groups_.size(); ++i) {
    const Group group = groups_[i];
    const uint32_t child = base ^ labels_[i];
    Best below;
    AddSubtrie({group.begin, group.end, group.is_bucket ? branch : branch + 1, child}, &below);
    if (!entries_.has_weights()) continue;
    SetTop(child, below);
    best->live += below.live;
    best->entries.insert(best->entries.end(), below.entries.begin(), below.entries.end());
  }
  groups_.resize(first_group);
  labels_.resize(first_group);
  if (entries_.has_weights()) {
    KeepBest(&best->entries);
    if (best->live > kBestListWords) PutBestList(base, branch, *best);
  }
  if (branch == depth) return SetValue(unit, TrieValue::Node(base));
  SetValue(unit, TrieValue::Chain(static_cast<uint32_t>(chains_.size())));
  PutFixed<uint32_t>(&chains_, base);
  PutVarint(&chains_, branch - depth);
  chains_.append(entries_.suffix(begin).substr(depth - shared_[begin], branch - depth));
}

void TrieBuilder::RankBucket(size_t begin, size_t end, Best* best) const {
  best->entries.reserve(end - begin);
  for (size_t i = begin; i < end; ++i) {
    if (!entries_.tombstone(i)) best->entries.push_back(static_cast<uint32_t>(i));
  }
  best->live = best->entries.size();
  KeepBest(&best->entries);
}

void TrieBuilder::KeepBest(std::vector<uint32_t>* entries) const {
  const auto middle =
      entries->begin() + static_cast<ptrdiff_t>(std::min(entries->size(), kBestWords));
  std::partial_sort(entries->begin(), middle, entries->end(), [this](uint32_t a, uint32_t b) {
    const uint64_t weight = entries_.weight(a), other = entries_.weight(b);
    return weight != other ? weight > other : a < b;
  });
  entries->erase(middle, entries->end());
}

void TrieBuilder::SetTop(uint32_t unit, const Best& best) {
  if (best.entries.empty()) return;
  if (tops_.size() <= unit) tops_.resize(array_.labels().size());
  tops_[unit] = WeightClassOf(entries_.weight(best.entries.front()));
}

// Stores the words without the node's path, which has `depth` bytes.
void TrieBuilder::PutBestList(uint32_t base, size_t depth, const Best& best) {
  lists_.push_back({base, static_cast<uint32_t>(best_lists_.size())});
  best_lists_.push_back(static_cast<char>(best.entries.size()));
  EntryBuffer::WordRoom rooms[kBestWords];
  std::array<std::string_view, kBestWords> words;
  for (size_t i = 0; i < best.entries.size(); ++i) {
    words[i] = entries_.Word(best.entries[i], rooms[i]).substr(depth);
  }
  encoder_.parser().Parse(std::span(words).first(best.entries.size()), &parsed_);
  uint8_t codes[2 * kKeyBytesMax];
  for (size_t i = 0; i < best.entries.size(); ++i) {
    const uint8_t* const end = encoder_.WriteCodes(parsed_[i], codes);
    PutVarint(&best_lists_, entries_.weight(best.entries[i]));
    PutVarint(&best_lists_, static_cast<size_t>(end - codes));
    best_lists_.append(reinterpret_cast<const char*>(codes), static_cast<size_t>(end - codes));
  }
}

// With three of five slots in use, a node without a list is ruled out after three probes.
std::vector<BestSlot> TrieBuilder::BestTable() const {
  std::vector<BestSlot> table;
  if (lists_.empty()) return table;
  table.resize(lists_.size() * 5 / 3 + 1, {0, kNoBestList});
  for (const BestSlot& list : lists_) {
    size_t slot = BestSlotOf(list.base, table.size());
    while (table[slot].list != kNoBestList) slot = slot + 1 == table.size() ? 0 : slot + 1;
    table[slot] = list;
  }
  return table;
}

}  // namespace trifecta::storage
