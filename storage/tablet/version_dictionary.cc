#include "storage/tablet/version_dictionary.h"

#include <algorithm>
#include <bit>
#include <numeric>

#include "storage/base/coding.h"
#include "storage/tablet/base_format.h"

namespace trifecta::storage {
namespace {

// A dictionary of this many versions is always fine: 40 KiB.
constexpr size_t kSmall = 4096;
// Neighbours of which one is not in the dictionary name their versions themselves, all of them, as
// a bucket's entries do: mostly 16 to 24.
constexpr size_t kNeighbours = 16;
// What a version takes beside its entry: some five bytes of time, two of node.
constexpr size_t kRawBytes = 7;

uint64_t HashVersion(const VersionDictionary::Key& key) {
  constexpr uint64_t kOdd = 0x9e3779b97f4a7c15;
  const uint64_t mixed =
      (key.version.time ^ (uint64_t{key.version.node} << 48) ^ key.erased.time * kOdd) * kOdd;
  return mixed ^ mixed >> 32;
}

}  // namespace

void VersionDictionary::Finish() {
  for (const auto& [key, count, weight_count] : distinct_) {
    const Version& version = key.version;
    if (key.is_partial)
      extra_bytes_ = std::max(extra_bytes_, key.erased == Version() ? 1 : kVersionExtraBytesMax);
    const bool is_of_entry = count > weight_count;
    if (is_of_entry) max_time_ = std::max(max_time_, version.time);
    if (is_of_entry || version != Version()) min_time_ = std::min(min_time_, version.time);
  }
  Rank();
  // A version of one entry costs more in the dictionary than beside its word.
  const auto often = [&](uint32_t place) { return distinct_[place].count > 1; };
  const auto repeated = static_cast<size_t>(
      std::partition_point(ranked_.begin(), ranked_.end(), often) - ranked_.begin());
  const size_t most = std::min(std::max<size_t>(repeated, 1), kVersionDictionaryMax);
  ranked_.resize(std::min(most <= kSmall || Pays(most) ? most : kSmall, ranked_.size()));
  for (uint32_t& code : codes_) {
    if (code >= ranked_.size()) code = kNoCode;
  }
}

void VersionDictionary::Clear() {
  distinct_.clear();
  for (auto* column : {&table_, &places_, &weight_places_, &ranked_, &codes_}) column->clear();
  min_time_ = UINT64_MAX;
  max_time_ = 0;
  extra_bytes_ = 0;
}

// Numbers the versions as they come, by a table of at least four times their number.
uint32_t VersionDictionary::PlaceOf(const Key& key) {
  const auto slot_of = [&](const Key& wanted) -> uint32_t& {
    const size_t mask = table_.size() - 1;
    size_t at = HashVersion(wanted) & mask;
    while (table_[at] != kNoCode && distinct_[table_[at]].key != wanted) at = (at + 1) & mask;
    return table_[at];
  };
  if (4 * distinct_.size() >= table_.size()) {
    table_.assign(std::max<size_t>(1024, 2 * table_.size()), kNoCode);
    for (uint32_t i = 0; i < distinct_.size(); ++i) slot_of(distinct_[i].key) = i;
  }
  uint32_t& place = slot_of(key);
  if (place == kNoCode) {
    place = static_cast<uint32_t>(distinct_.size());
    distinct_.push_back({key, 0, 0});
  }
  return place;
}

void VersionDictionary::AddWeightVersion(const Version& version) {
  const uint32_t place = PlaceOf({version});
  ++distinct_[place].count;
  ++distinct_[place].weight_count;
  weight_places_.resize(places_.size(), kNoCode);
  weight_places_.back() = place;
}

void VersionDictionary::Rank() {
  ranked_.resize(distinct_.size());
  std::iota(ranked_.begin(), ranked_.end(), 0u);
  std::sort(ranked_.begin(), ranked_.end(), [&](uint32_t a, uint32_t b) {
    if (distinct_[a].count != distinct_[b].count) return distinct_[a].count > distinct_[b].count;
    return distinct_[a].key < distinct_[b].key;
  });
  codes_.resize(distinct_.size());
  for (uint32_t rank = 0; rank < ranked_.size(); ++rank) codes_[ranked_[rank]] = rank;
}

// Whether the `size` most frequent take less than the entries save by them.
bool VersionDictionary::Pays(size_t size) const {
  const size_t code_bytes = (static_cast<size_t>(std::bit_width(size - 1)) + 7) / 8;
  size_t coded = 0;
  for (size_t begin = 0; begin < places_.size(); begin += kNeighbours) {
    const size_t end = std::min(begin + kNeighbours, places_.size());
    bool all = true;
    for (size_t i = begin; i < end; ++i) all = all && CodeOf(i) < size;
    if (all) coded += end - begin;
  }
  return coded * (kRawBytes - code_bytes) > size * (kVersionBytes + extra_bytes_);
}

std::string VersionDictionary::Serialize() const {
  std::string bytes;
  const auto put = [&bytes](const Version& version) {
    PutFixed<uint64_t>(&bytes, version.time);
    PutFixed<uint16_t>(&bytes, version.node);
  };
  for (const uint32_t place : ranked_) {
    const Key& key = distinct_[place].key;
    put(key.version);
    if (extra_bytes_ != 0) PutFixed<uint8_t>(&bytes, key.is_partial ? 1 : 0);
    if (extra_bytes_ == kVersionExtraBytesMax) put(key.erased);
  }
  return bytes;
}

}  // namespace trifecta::storage
