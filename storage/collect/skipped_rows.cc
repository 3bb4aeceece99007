#include "storage/collect/skipped_rows.h"

#include <cassert>
#include <string>
#include <utility>

#include "storage/base/hash.h"
#include "storage/base/key.h"
#include "storage/collect/item_results.h"
#include "storage/index/inversion.h"

namespace trifecta::storage {
namespace {

Result<CachedRows> LookUpRows(const View& view, std::string_view lead, const Page& keys) {
  const Result<std::vector<Lookup>> states = ReadRowStates(view, keys);
  if (!states.ok()) return states.status();
  CachedRows rows;
  for (size_t i = 0; i < keys.size(); ++i) {
    const Lookup& state = (*states)[i];
    if (!state.live() || !IsItemBody(state.value.bytes())) continue;
    const SortKey row = RowOf(TextOf(keys.word(i)), state.weight, state.value.bytes());
    if (const auto place = view.index->Find(lead, row))
      rows.places.emplace_back(place->segment, place->row);
  }
  return rows;
}

}  // namespace

// The keys are cached in groups. Their hashes decide where a group ends, so a write changes only
// one group.
std::optional<SkippedRows> FindSkippedRows(const View& view, std::string_view lead,
                                           const Page& keys, std::span<const uint64_t> hashes,
                                           size_t lookups_max, PartRows* cache) {
  constexpr size_t kMeanGroupKeys = 32, kGroupKeysMax = 64, kLookupSteps = 200;
  assert(hashes.size() == keys.size());
  const std::vector<LiveSegment>& segments = view.index->segments;
  // Rows only die, so these tell which rows the index has.
  std::string index;
  for (const LiveSegment& segment : segments) {
    PutVarint(&index, segment->serial());
    PutVarint(&index, segment.dead_rows());
  }
  const uint64_t index_hash = HashBytes(index);
  SkippedRows skipped(segments.size());
  std::string key;
  for (size_t begin = 0, end = 0; begin < keys.size(); begin = end) {
    key.clear();
    PutFixed(&key, index_hash);
    do {
      PutFixed(&key, hashes[end++]);
    } while (end < keys.size() && end - begin < kGroupKeysMax &&
             hashes[end - 1] % kMeanGroupKeys != 0);
    const CachedRows* rows = cache->Recall(PartRows::Kind::kRowsOfKeys, key);
    if (rows == nullptr) {
      if (end - begin > lookups_max || !cache->arena().Spend((end - begin) * kLookupSteps))
        return std::nullopt;
      lookups_max -= end - begin;
      Page group;
      for (size_t i = begin; i < end; ++i) group.AddFrom(keys, i);
      Result<CachedRows> found = LookUpRows(view, lead, group);
      if (!found.ok()) return std::nullopt;
      rows = &cache->Keep(PartRows::Kind::kRowsOfKeys, key, std::move(*found));
    }
    for (const auto& [segment, row] : rows->places) {
      assert(segment < segments.size() && row < segments[segment]->rows());
      skipped[segment].resize(BlocksOf(segments[segment]->rows()));
      skipped[segment][row / 64] |= uint64_t{1} << row % 64;
    }
  }
  return skipped;
}

}  // namespace trifecta::storage
