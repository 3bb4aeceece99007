#include "storage/tablet/base_file_builder.h"

#include <algorithm>
#include <bit>
#include <vector>

#include "storage/base/coding.h"
#include "storage/base/crc32c.h"
#include "storage/base/extended_entry.h"
#include "storage/base/item.h"
#include "storage/base/weight_class.h"
#include "storage/base/word_head.h"
#include "storage/index/index_builder.h"
#include "storage/tablet/base_format.h"
#include "storage/tablet/bucket_weights.h"
#include "storage/tablet/double_array_builder.h"
#include "storage/tablet/symbol_table.h"
#include "storage/tablet/version_dictionary.h"

namespace trifecta::storage {
namespace {

// A subtrie of at most this many words is one bucket. On the English word lists: 8 words cost 4.5
// bytes a word in all, 16 cost 3.5, 24 cost 3.1 and 32 cost 2.9, and a lookup takes the same time
// within 10% with each (it is the cache that is waited for).
constexpr size_t kBucketTarget = 24;
static_assert(kBucketTarget <= kBucketEntriesMax);
static_assert(kKeyBytesMax < 1u << kValueWidthShift && kEntryValueBytesMax <= UINT16_MAX);

unsigned WidthOf(uint64_t value) {
  unsigned width = 1;
  while (width < 8 && (value >> (8 * width)) != 0) ++width;
  return width;
}

void PutWidth(std::string* to, uint64_t value, unsigned width) {
  to->append(reinterpret_cast<const char*>(&value), width);
}

class Builder {
 public:
  explicit Builder(std::span<const Entry> entries)
      : entries_(entries), versions_(entries), encoder_(Sample(entries, &shared_)) {
    for (const Entry& entry : entries) {
      min_time_ = std::min(min_time_, entry.version.time);
      max_time_ = std::max(max_time_, entry.version.time);
      if (IsExtended(entry)) format_ = kExtendedBaseFormat;
      if (entry.weight == 0 && !VersionDictionary::HasWeightVersion(entry)) continue;
      has_weights_ = true;
      if (entry.weight_version != Version()) {
        min_time_ = std::min(min_time_, entry.weight_version.time);
      }
      if (!entry.tombstone) weight_max_ = std::max(weight_max_, entry.weight);
    }
  }

  BuiltBaseFile Build(uint64_t file_number);

 private:
  struct Group {
    uint8_t label;
    size_t begin, end;
    bool bucket;
  };
  // What a file with weights says of a subtrie.
  struct Best {
    size_t live = 0;
    std::vector<uint32_t> entries;  // the first kBestWords of its live words, best first
  };

  static std::vector<std::string_view> Sample(std::span<const Entry> entries,
                                              std::vector<uint16_t>* shared);
  TrieValue AddSubtrie(size_t begin, size_t end, size_t depth, Best* best);
  void RankBucket(size_t begin, size_t end, Best* best) const;
  void KeepBest(std::vector<uint32_t>* entries) const;
  void PutBestList(uint32_t base, size_t depth, const Best& best);
  void SetTop(uint32_t unit, const Best& best);
  std::vector<BestSlot> BestTable() const;
  std::vector<Group> GroupsOf(size_t begin, size_t end, size_t depth) const;
  TrieValue AddBucket(size_t begin, size_t end, size_t depth);
  void PutVersions(size_t begin, size_t end, VersionMode mode);
  VersionMode ModeOf(size_t begin, size_t end) const;
  void PutValueBlock(size_t begin, size_t end, unsigned width);
  SectionExtent AppendValues(size_t item_index_bytes, std::string* file) const;
  void PutWeights(size_t begin, size_t end);
  void PutWeightVersions(size_t begin, uint32_t which);
  void PutEntry(size_t shared_code, std::string_view suffix, bool with_flags, uint8_t flags);
  bool SampleRanks();

  std::span<const Entry> entries_;
  std::vector<uint16_t> shared_;  // bytes that an entry's word shares with the one before
  VersionDictionary versions_;
  SymbolEncoder encoder_;
  DoubleArrayBuilder array_;
  std::string buckets_;
  std::string chains_;
  std::string codes_;  // of the suffix being written
  std::vector<RankSample> ranks_;
  std::string extras_;  // of the weights being written
  std::vector<uint8_t> tops_;
  std::vector<BestSlot> lists_;  // in the order in which they were written
  std::string best_lists_;
  std::vector<IndexedItem> items_;
  uint64_t min_time_ = UINT64_MAX, max_time_ = 0;
  bool has_weights_ = false;
  uint64_t weight_max_ = 0;
  uint64_t live_ = 0;
  uint64_t bucket_count_ = 0;
  uint64_t value_bytes_ = 0;  // of the buckets written so far
  uint32_t format_ = kBaseFormat;
};

std::vector<std::string_view> Builder::Sample(std::span<const Entry> entries,
                                              std::vector<uint16_t>* shared) {
  std::vector<std::string_view> suffixes;
  shared->resize(entries.size());
  const size_t step = std::max<size_t>(1, entries.size() / 16'384);
  for (size_t i = 0; i < entries.size(); ++i) {
    const size_t same = i == 0 ? 0 : SharedLength(entries[i - 1].word, entries[i].word);
    (*shared)[i] = static_cast<uint16_t>(same);
    if (i % step == 0) suffixes.push_back(entries[i].word.substr(same));
  }
  return suffixes;
}

// The children of a node at `depth`: a group a heavy child, and one for each run of light ones that
// fits a bucket and has labels of one kind. A word that ends at the node is the first, with label
// 0.
std::vector<Builder::Group> Builder::GroupsOf(size_t begin, size_t end, size_t depth) const {
  std::vector<Group> groups;
  for (size_t first = begin; first < end;) {
    size_t next = first + 1;
    while (next < end && shared_[next] > depth) ++next;
    const std::string_view word = entries_[first].word;
    const uint8_t label = word.size() == depth ? 0 : static_cast<uint8_t>(word[depth]);
    const bool light = next - first <= kBucketTarget;
    if (light && !groups.empty() && groups.back().bucket &&
        LabelKind(groups.back().label) == LabelKind(label) &&
        next - groups.back().begin <= kBucketTarget) {
      groups.back().end = next;
    } else {
      groups.push_back({label, first, next, light});
    }
    first = next;
  }
  return groups;
}

TrieValue Builder::AddSubtrie(size_t begin, size_t end, size_t depth, Best* best) {
  if (end - begin <= kBucketTarget) {
    RankBucket(begin, end, best);
    return AddBucket(begin, end, depth);
  }
  const size_t branch = *std::min_element(shared_.begin() + static_cast<ptrdiff_t>(begin) + 1,
                                          shared_.begin() + static_cast<ptrdiff_t>(end));
  const std::vector<Group> groups = GroupsOf(begin, end, branch);
  std::vector<uint8_t> labels;
  for (const Group& group : groups) labels.push_back(group.label);
  const uint32_t base = array_.Place(labels);
  for (const Group& group : groups) {
    Best below;
    array_.SetValue(base, group.label,
                    AddSubtrie(group.begin, group.end, group.bucket ? branch : branch + 1, &below));
    if (!has_weights_) continue;
    SetTop(base ^ group.label, below);
    best->live += below.live;
    best->entries.insert(best->entries.end(), below.entries.begin(), below.entries.end());
  }
  if (has_weights_) {
    KeepBest(&best->entries);
    if (best->live > kBestListWords) PutBestList(base, branch, *best);
  }
  if (branch == depth) return TrieValue::Node(base);
  const TrieValue chain = TrieValue::Chain(static_cast<uint32_t>(chains_.size()));
  PutFixed<uint32_t>(&chains_, base);
  PutVarint(&chains_, branch - depth);
  chains_.append(entries_[begin].word.substr(depth, branch - depth));
  return chain;
}

void Builder::RankBucket(size_t begin, size_t end, Best* best) const {
  if (!has_weights_) return;
  for (size_t i = begin; i < end; ++i) {
    if (!entries_[i].tombstone) best->entries.push_back(static_cast<uint32_t>(i));
  }
  best->live = best->entries.size();
  KeepBest(&best->entries);
}

void Builder::KeepBest(std::vector<uint32_t>* entries) const {
  const auto middle =
      entries->begin() + static_cast<ptrdiff_t>(std::min(entries->size(), kBestWords));
  std::partial_sort(entries->begin(), middle, entries->end(), [this](uint32_t a, uint32_t b) {
    const uint64_t weighs = entries_[a].weight, other = entries_[b].weight;
    return weighs != other ? weighs > other : a < b;
  });
  entries->erase(middle, entries->end());
}

void Builder::SetTop(uint32_t unit, const Best& best) {
  if (best.entries.empty()) return;
  if (tops_.size() <= unit) tops_.resize(array_.labels().size());
  tops_[unit] = WeightClassOf(entries_[best.entries.front()].weight);
}

// The words without the path of `depth` bytes that leads to the node.
void Builder::PutBestList(uint32_t base, size_t depth, const Best& best) {
  lists_.push_back({base, static_cast<uint32_t>(best_lists_.size())});
  best_lists_.push_back(static_cast<char>(best.entries.size()));
  for (const uint32_t i : best.entries) {
    codes_.clear();
    encoder_.Encode(entries_[i].word.substr(depth), &codes_);
    PutVarint(&best_lists_, entries_[i].weight);
    PutVarint(&best_lists_, codes_.size());
    best_lists_.append(codes_);
  }
}

// Three of five slots are taken: a node without a list is known for that after three looks.
std::vector<BestSlot> Builder::BestTable() const {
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

VersionMode Builder::ModeOf(size_t begin, size_t end) const {
  const Version first = entries_[begin].version;
  bool same = true, coded = true;
  for (size_t i = begin; i < end && coded; ++i) {
    same = same && entries_[i].version == first;
    coded = versions_.CodeOf(i) != VersionDictionary::kNoCode;
  }
  if (!coded) return VersionMode::kRaw;
  if (!same) return VersionMode::kCodes;
  return versions_.CodeOf(begin) == 0 ? VersionMode::kFirst : VersionMode::kShared;
}

void Builder::PutVersions(size_t begin, size_t end, VersionMode mode) {
  if (mode == VersionMode::kFirst) return;
  if (mode == VersionMode::kShared) {
    PutVarint(&buckets_, versions_.CodeOf(begin));
    return;
  }
  const auto value = [&](size_t i) -> uint64_t {
    return mode == VersionMode::kCodes ? versions_.CodeOf(i) : entries_[i].version.time - min_time_;
  };
  uint64_t greatest = 0;
  for (size_t i = begin; i < end; ++i) greatest = std::max(greatest, value(i));
  const unsigned width = WidthOf(greatest);
  buckets_.push_back(static_cast<char>(width));
  for (size_t i = begin; i < end; ++i) {
    PutWidth(&buckets_, value(i), width);
    if (mode == VersionMode::kRaw) PutFixed<uint16_t>(&buckets_, entries_[i].version.node);
  }
}

// The value block of a bucket: docs/internals/disk-format.md, "Values".
void Builder::PutValueBlock(size_t begin, size_t end, unsigned width) {
  uint32_t mask = 0;
  for (size_t i = begin; i < end; ++i) mask |= uint32_t{!entries_[i].value.empty()} << (i - begin);
  PutFixed(&buckets_, static_cast<uint32_t>(value_bytes_));
  PutWidth(&buckets_, mask, static_cast<unsigned>(end - begin + 7) / 8);
  for (size_t i = begin; i < end; ++i) {
    const size_t size = entries_[i].value.size();
    if (size != 0) PutWidth(&buckets_, size, width);
    value_bytes_ += size;
  }
}

// The block of weights of a bucket: docs/internals/disk-format.md, "Weights".
void Builder::PutWeights(size_t begin, size_t end) {
  // 1. What does not fit its four bits, and whether that is needed at all.
  const std::span<const Entry> entries = entries_.subspan(begin, end - begin);
  const uint64_t first = entries.front().weight;
  bool same = true;
  uint32_t with_version = 0;
  extras_.clear();
  for (size_t i = 0; i < entries.size(); ++i) {
    same &= entries[i].weight == first;
    if (entries[i].weight >= kWeightEscape) PutVarint(&extras_, entries[i].weight - kWeightEscape);
    if (VersionDictionary::HasWeightVersion(entries[i])) with_version |= 1u << i;
  }
  size_t mode = first == 0 ? 0 : WidthOf(first);
  if (!same) mode = std::min<size_t>(kWeightsSingly + extras_.size(), kWeightsMany);
  buckets_.push_back(static_cast<char>(mode | (with_version != 0 ? kWeightVersionsFollow : 0)));
  if (mode == kWeightsMany) PutFixed(&buckets_, static_cast<uint16_t>(extras_.size()));

  // 2. The versions that do not follow from the entries: codes, if all have one.
  if (with_version != 0) PutWeightVersions(begin, with_version);

  // 3. The weights.
  if (same) {
    PutWidth(&buckets_, first, static_cast<unsigned>(mode));
    return;
  }
  for (size_t i = 0; i < entries.size(); i += 2) {
    const auto low = std::min(entries[i].weight, kWeightEscape);
    const auto high = i + 1 < entries.size() ? std::min(entries[i + 1].weight, kWeightEscape) : 0;
    buckets_.push_back(static_cast<char>(low | high << 4));
  }
  buckets_.append(extras_);
}

// Writes the weights' versions of the entries from `begin` on whose bits are set in `which`.
void Builder::PutWeightVersions(size_t begin, uint32_t which) {
  const auto for_each = [&](auto call) {
    for (uint32_t rest = which; rest != 0; rest &= rest - 1) {
      call(begin + static_cast<size_t>(std::countr_zero(rest)));
    }
  };
  uint64_t code_max = 0, time_max = 0;
  for_each([&](size_t i) {
    code_max = std::max<uint64_t>(code_max, versions_.WeightCodeOf(i));
    time_max = std::max(time_max, entries_[i].weight_version.time - min_time_);
  });
  const bool coded = code_max != VersionDictionary::kNoCode;
  // Widths up to that of the longest code say that these are codes.
  const unsigned width =
      coded ? WidthOf(code_max) : std::max(WidthOf(time_max), kVersionCodeBytesMax + 1);
  buckets_.push_back(static_cast<char>(width));
  PutFixed(&buckets_, which);
  for_each([&](size_t i) {
    if (coded) return PutWidth(&buckets_, versions_.WeightCodeOf(i), width);
    PutWidth(&buckets_, entries_[i].weight_version.time - min_time_, width);
    PutFixed(&buckets_, entries_[i].weight_version.node);
  });
}

void Builder::PutEntry(size_t shared_code, std::string_view suffix, bool with_flags,
                       uint8_t flags) {
  codes_.clear();
  encoder_.Encode(suffix, &codes_);
  const size_t high = std::min<size_t>(shared_code, kNibbleEscape);
  const size_t low = std::min<size_t>(codes_.size(), kNibbleEscape);
  buckets_.push_back(static_cast<char>(high << 4 | low));
  if (high == kNibbleEscape) PutVarint(&buckets_, shared_code - kNibbleEscape);
  if (low == kNibbleEscape) PutVarint(&buckets_, codes_.size() - kNibbleEscape);
  if (with_flags) buckets_.push_back(static_cast<char>(flags));
  buckets_.append(codes_);
}

// The words of a bucket begin with the path of `depth` bytes that leads to it. A reader that comes
// by the array knows that path; one that comes from the bucket before knows only what its last word
// shares, so the first entry repeats the path from there; and one that comes by the ranks knows
// nothing, so the first bucket of a page repeats all of it. So does a bucket with items.
TrieValue Builder::AddBucket(size_t begin, size_t end, size_t depth) {
  const auto offset = static_cast<uint32_t>(buckets_.size());
  bool repeats_path = SampleRanks();
  bool with_flags = false;
  size_t longest_value = 0;
  for (size_t i = begin; i < end; ++i) {
    with_flags |= entries_[i].tombstone;
    const std::string_view value = entries_[i].value.bytes();
    if (value.empty()) continue;
    longest_value = std::max(longest_value, value.size());
    if (!IsItem(entries_[i].word, value)) continue;
    items_.push_back({entries_[i].word, value, entries_[i].weight, ItemPlaceOf(offset, i - begin)});
    repeats_path = true;
  }
  const unsigned value_width = longest_value == 0 ? 0 : WidthOf(longest_value);
  const VersionMode mode = ModeOf(begin, end);
  buckets_.push_back(static_cast<char>((end - begin - 1) |
                                       static_cast<unsigned>(mode) << kBucketVersionShift |
                                       (with_flags ? kBucketHasFlags : 0)));
  PutVarint(&buckets_, depth | value_width << kValueWidthShift);
  if (value_width != 0) PutValueBlock(begin, end, value_width);
  PutVersions(begin, end, mode);
  if (has_weights_) PutWeights(begin, end);
  for (size_t i = begin; i < end; ++i) {
    const std::string_view word = entries_[i].word;
    const size_t shared = i > begin      ? shared_[i]
                          : repeats_path ? 0
                                         : std::min<size_t>(shared_[i], depth);
    PutEntry(i > begin ? shared - depth : depth - shared, word.substr(shared), with_flags,
             (entries_[i].tombstone ? kTombstone : 0) | (entries_[i].blocked ? kBlocked : 0));
    if (!entries_[i].tombstone) ++live_;
  }
  ++bucket_count_;
  return TrieValue::Leaf(offset);
}

// Called before each bucket: it is the first of every page that no earlier bucket starts in. Gives
// whether there is such a page.
bool Builder::SampleRanks() {
  const size_t before = ranks_.size();
  while (ranks_.size() * kBasePageBytes <= buckets_.size()) {
    ranks_.push_back({static_cast<uint32_t>(buckets_.size()), static_cast<uint32_t>(live_)});
  }
  return ranks_.size() > before;
}

std::string_view AsBytes(const auto& array) {
  return {reinterpret_cast<const char*>(array.data()), array.size() * sizeof(array[0])};
}

void EndSection(std::string* file) {
  file->append(kSectionSlack, '\0');
  file->resize((file->size() + 15) / 16 * 16);
}

SectionExtent Builder::AppendValues(size_t item_index_bytes, std::string* file) const {
  const SectionExtent extent = {file->size(), value_bytes_};
  // With room for the later sections, so that a reallocation does not hold the values twice.
  const size_t index_bytes = 6 * array_.labels().size() + chains_.size() + best_lists_.size() +
                             entries_.size() * kVersionBytes + item_index_bytes +
                             4 * kBasePageBytes;
  file->reserve(file->size() + value_bytes_ + value_bytes_ / 512 + index_bytes);
  for (const Entry& entry : entries_) file->append(entry.value.bytes());
  EndSection(file);
  return extent;
}

BuiltBaseFile Builder::Build(uint64_t file_number) {
  Best best;
  const TrieValue root = AddSubtrie(0, entries_.size(), 0, &best);
  array_.Finish();
  if (has_weights_) tops_.resize(array_.labels().size());

  BuiltBaseFile built;
  std::string& file = built.bytes;
  file.assign(kBasePageBytes, '\0');
  BaseHeader header{};
  const auto add = [&](BaseSection section, std::string_view bytes) {
    header.sections[section] = {file.size(), bytes.size()};
    file.append(bytes);
    EndSection(&file);
  };
  add(kEntries, buckets_);
  const std::string item_index = BuildItemIndex(items_);
  if (value_bytes_ != 0) header.entry_values = AppendValues(item_index.size(), &file);
  if (!item_index.empty()) {
    format_ = kIndexedBaseFormat;
    header.item_index = {file.size(), item_index.size()};
    EndSection(&file.append(item_index));
  }
  add(kLabels, AsBytes(array_.labels()));
  add(kValues, AsBytes(array_.values()));
  add(kChains, chains_);
  add(kSymbols, encoder_.Serialize());
  add(kVersions, versions_.Serialize());
  add(kRanks, AsBytes(ranks_));
  add(kTops, AsBytes(tops_));
  add(kBestTable, AsBytes(BestTable()));
  add(kBestLists, best_lists_);

  file.resize((file.size() + kBasePageBytes - 1) / kBasePageBytes * kBasePageBytes);
  std::vector<uint32_t> checksums;
  for (size_t page = 1; page * kBasePageBytes < file.size(); ++page) {
    checksums.push_back(
        Crc32c(std::string_view(file).substr(page * kBasePageBytes, kBasePageBytes)));
  }
  header.checksums_crc = Crc32c(AsBytes(checksums));
  header.sections[kChecksums] = {file.size(), AsBytes(checksums).size()};
  file.append(AsBytes(checksums));

  header.magic = kBaseMagic;
  header.format = built.format = format_;
  header.file_bytes = file.size();
  header.file_number = file_number;
  header.live = built.live = live_;
  header.tombstones = built.tombstones = entries_.size() - live_;
  header.buckets = bucket_count_;
  header.min_time = min_time_;
  header.max_time = max_time_;
  header.root = root.raw();
  header.has_weights = has_weights_;
  header.weight_max = weight_max_;
  std::memcpy(file.data(), &header, sizeof header);
  header.header_crc = built.header_crc = Crc32c(std::string_view(file).substr(0, kBasePageBytes));
  std::memcpy(file.data(), &header, sizeof header);
  return built;
}

}  // namespace

BuiltBaseFile BuildBaseFile(uint64_t file_number, std::span<const Entry> entries) {
  return Builder(entries).Build(file_number);
}

}  // namespace trifecta::storage
