#include "storage/index/feature.h"

#include <algorithm>
#include <utility>

namespace trifecta::storage {
namespace {

// In memory, a bitmap pays at a lower density than on disk: it is probed without decoding.
constexpr uint64_t kRowsPerRankOfBitmap = 256;

bool IsDense(uint64_t count, uint32_t rows) { return count * kRowsPerRankOfBitmap >= rows; }

void SetBit(char* bits, uint32_t rank) {
  reinterpret_cast<uint8_t*>(bits)[rank / 8] |= 1 << rank % 8;
}

}  // namespace

FeaturePtr Feature::AnyOf(PostingLists* lists) {
  constexpr uint64_t kLeastMergeSteps = 50;
  uint64_t merge_steps = kLeastMergeSteps;
  if (lists->empty()) return nullptr;
  auto feature = std::make_shared<Feature>();
  for (PostingCursor& list : *lists) {
    feature->count_ += list.count();
    merge_steps += list.is_bitmap() ? list.universe() / 512 : list.count() / 4;
    list.Start();
  }
  const PostingCursor& first = lists->front();
  if (lists->size() > 1 || (!first.is_bitmap() && IsDense(first.count(), first.universe())))
    feature->merge_steps_ = merge_steps;
  feature->lists_ = *lists;
  lists->clear();
  return feature;
}

FeaturePtr Feature::AllOf(std::vector<FeaturePtr> features, std::span<const Heads> phrase) {
  if (std::ranges::count(features, nullptr) > 0) return nullptr;
  if (features.size() == 1) return features[0];
  std::ranges::sort(features, {}, &Feature::count);
  auto all = std::make_shared<Feature>();
  all->merge_steps_ = all->count_ = features[0]->count_;
  all->lists_ = features[0]->lists_;
  all->also_.assign(features.begin() + 1, features.end());
  if (phrase.size() > 1) all->phrase_.assign(phrase.begin(), phrase.end());
  return all;
}

FeaturePtr Feature::Of(std::span<const uint32_t> ranks, uint32_t rows) {
  if (ranks.empty()) return nullptr;
  auto feature = std::make_shared<Feature>();
  feature->count_ = ranks.size();
  std::string& bytes = feature->list_bytes_;
  uint32_t count = rows;  // with which a cursor reads a bitmap
  if (IsDense(ranks.size(), rows)) {
    bytes.resize(ListShape(rows, rows).bytes + kListSlack);
    for (const uint32_t rank : ranks) SetBit(bytes.data(), rank);
  } else {
    RankSet set(rows);
    for (const uint32_t rank : ranks) set.Add(rank);
    count = set.Encode(&bytes);
    bytes.append(kListSlack, '\0');
  }
  feature->lists_.emplace_back(bytes.data(), count, rows).Start();
  return feature;
}

size_t Feature::bytes() const {
  constexpr size_t kAllocationBytes = 64;
  size_t sum = sizeof(Feature) + kAllocationBytes + lists_.size() * sizeof(PostingCursor) +
               phrase_.size() * sizeof(Heads) + list_bytes_.capacity();
  for (const FeaturePtr& other : also_) sum += other->bytes();
  return sum;
}

size_t Feature::merged_bytes_max() const {
  const uint32_t rows = lists_.front().universe();
  return ListShape(IsDense(count_, rows) ? rows : static_cast<uint32_t>(count_), rows).bytes;
}

FeaturePtr Feature::UnionAsBitmap() const {
  const uint32_t rows = lists_.front().universe();
  auto feature = std::make_shared<Feature>();
  feature->count_ = std::min<uint64_t>(count_, rows);
  feature->list_bytes_.resize(ListShape(rows, rows).bytes + kListSlack);
  char* const bits = feature->list_bytes_.data();
  for (PostingCursor list : lists_) {
    if (!list.is_bitmap()) {
      list.VisitBelow(rows, [bits](uint32_t rank) { SetBit(bits, rank); });
      continue;
    }
    // Bits past the last row are never read as ranks.
    const std::string_view other = list.bitmap();
    for (size_t at = 0; at < other.size(); at += sizeof(uint64_t))
      StoreFixed(bits + at, LoadFixed<uint64_t>(bits + at) | LoadFixed<uint64_t>(&other[at]));
  }
  feature->lists_.emplace_back(bits, rows, rows).Start();
  return feature;
}

FeaturePtr Feature::Merged(const SegmentPart& part, size_t* steps) const {
  if (also_.empty() && IsDense(count_, part.rows)) {
    *steps += merge_steps_;
    return UnionAsBitmap();
  }
  FeatureReader reader(this, &part, steps);
  RankBatches batches{part.rows, 1'024};
  Candidates batch;
  std::vector<uint32_t> ranks;
  for (uint32_t next = 0; next < part.rows;) {
    next = reader.Read(next, batches.NextEnd(next, count_), &batch);
    ranks.insert(ranks.end(), batch.ranks().begin(), batch.ranks().end());
  }
  return Of(ranks, part.rows);
}

std::span<PostingCursor> FeatureReader::OwnLists() {
  if (lists_.empty()) {
    lists_ = feature_->lists_;
    for (const FeaturePtr& other : feature_->also_)
      lists_.insert(lists_.end(), other->lists_.begin(), other->lists_.end());
  }
  return {lists_.data(), feature_->lists_.size()};
}

void FeatureReader::Spend(size_t steps) {
  *steps_ += steps;
  if (feature_->merge_steps_ != 0 && !feature_->IsWorthMerging())
    feature_->spent_steps_.fetch_add(steps, std::memory_order_relaxed);
}

uint32_t FeatureReader::Read(uint32_t begin, uint32_t end, Candidates* rows) {
  std::vector<uint32_t>* const ranks = rows->Refill();
  uint32_t next = PostingCursor::kEnd;
  size_t read = 0;
  for (PostingCursor& list : OwnLists()) {
    list.Seek(begin);
    read += list.rank() < end ? 1 : 0;
    list.VisitBelow(end, [ranks](uint32_t rank) { ranks->push_back(rank); });
    next = std::min(next, list.rank());
  }
  size_t steps = 1 + lists_.size() / 4 + 2 * read + ranks->size() / 2;
  if (read > 1) SortRanks(ranks, begin, end);
  if (!feature_->also_.empty() && !rows->empty()) {
    std::vector<Lanes> lanes(rows->words(), kAllLanes);
    steps += Confirm(rows, &lanes);
    rows->Keep(lanes);
  }
  Spend(steps);
  return next;
}

void FeatureReader::Probe(Candidates* candidates, std::vector<Lanes>* lanes) {
  lanes->assign(candidates->words(), 0);
  size_t steps = 1 + feature_->lists_.size() / 4;
  for (PostingCursor& list : OwnLists()) steps += candidates->Mark(&list, lanes->data());
  Spend(steps + (feature_->also_.empty() ? 0 : Confirm(candidates, lanes)));
}

void FeatureReader::Filter(Candidates* candidates, std::vector<Lanes>* scratch) {
  if (candidates->empty()) return;
  Probe(candidates, scratch);
  candidates->Keep(*scratch);
}

size_t FeatureReader::Confirm(Candidates* candidates, std::vector<Lanes>* lanes) {
  size_t steps = 0;
  PostingCursor* list = lists_.data() + feature_->lists_.size();
  std::vector<Lanes> found;
  for (const FeaturePtr& other : feature_->also_) {
    if (std::ranges::max(*lanes) == 0) return steps;
    found.assign(lanes->size(), 0);
    for (size_t i = 0; i < other->lists_.size(); ++i)
      steps += candidates->Mark(list++, found.data());
    for (size_t word = 0; word < found.size(); ++word) (*lanes)[word] &= found[word];
  }
  if (feature_->phrase_.empty()) return steps;
  VisitBits(*lanes, [&](uint32_t lane) { part_->Prefetch(candidates->ranks()[lane]); });
  VisitBits(*lanes, [&](uint32_t lane) {
    steps += Sketch::kSteps;
    const Sketch sketch = part_->SketchOf(candidates->ranks()[lane]);
    if (sketch.After(sketch.Start(), feature_->phrase_).any == 0)
      (*lanes)[lane / kLaneCount] ^= Lanes{1} << lane % kLaneCount;
  });
  return steps;
}

}  // namespace trifecta::storage
