#include "storage/index/feature.h"

#include <algorithm>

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
  if (lists->empty()) return nullptr;
  auto feature = std::make_shared<Feature>();
  for (PostingCursor& list : *lists) {
    feature->count_ += list.count();
    list.Start();
  }
  feature->lists_ = *lists;
  lists->clear();
  return feature;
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
  return sizeof(Feature) + kAllocationBytes + lists_.size() * sizeof(PostingCursor) +
         list_bytes_.capacity();
}

std::span<PostingCursor> FeatureReader::OwnLists() {
  if (lists_.empty()) lists_ = feature_->lists_;
  return lists_;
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
  *steps_ += 1 + lists_.size() / 4 + 2 * read + ranks->size() / 2;
  if (read > 1) SortRanks(ranks, begin, end);
  return next;
}

void FeatureReader::Probe(Candidates* candidates, std::vector<Lanes>* lanes) {
  lanes->assign(candidates->words(), 0);
  *steps_ += 1 + feature_->lists_.size() / 4;
  for (PostingCursor& list : OwnLists()) *steps_ += candidates->Mark(&list, lanes->data());
}

void FeatureReader::Filter(Candidates* candidates, std::vector<Lanes>* scratch) {
  if (candidates->empty()) return;
  Probe(candidates, scratch);
  candidates->Keep(*scratch);
}

}  // namespace trifecta::storage
