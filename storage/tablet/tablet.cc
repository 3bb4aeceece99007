#include "storage/tablet/tablet.h"

#include <algorithm>

#include "storage/tablet/base_cursor.h"

namespace trifecta::storage {

const BaseFile* Tablet::FindDamaged() const {
  for (size_t i = 0; i < layers(); ++i) {
    if (layer(i)->damaged()) return layer(i).get();
  }
  return nullptr;
}

bool Tablet::has_items() const {
  return file->has_items() || std::ranges::any_of(deltas, &BaseFile::has_items);
}

uint64_t Tablet::DeltaEntries() const {
  uint64_t entries = 0;
  for (const DeltaRecord& slice : record.deltas) entries += slice.entries;
  return entries;
}

Status Tablet::Find(std::string_view key, Lookup* found) const {
  *found = {};
  TRIFECTA_RETURN_IF_ERROR(FindAbove(0, key, FetchFilters(key), found));
  return found->known ? Status::Ok() : file->Find(key, found);
}

Status Tablet::FindAbove(size_t floor, std::string_view key, FilterKey bits, Lookup* found) const {
  for (size_t i = deltas.size(); i-- > floor && !found->known;) {
    if (deltas[i]->MayHold(bits) && record.deltas[i].range.Contains(key)) {
      TRIFECTA_RETURN_IF_ERROR(deltas[i]->Find(key, found));
    }
  }
  return Status::Ok();
}

Result<bool> Tablet::IsNewestIn(const BaseFile* source, std::string_view key) const {
  for (size_t i = 0; i < layers(); ++i) {
    if (layer(i).get() != source) continue;
    if (i > 0 && !record.deltas[i - 1].range.Contains(key)) break;
    Lookup newer;
    if (i < deltas.size()) TRIFECTA_RETURN_IF_ERROR(FindAbove(i, key, FetchFilters(key), &newer));
    return !newer.known;
  }
  return false;
}

// The ranks of a delta are changes, which may be negative; the sums wrap around accordingly.
Result<uint64_t> Tablet::Rank(std::string_view key) const {
  Result<uint64_t> rank = file->Rank(key);
  for (size_t i = 0; i < deltas.size() && rank.ok(); ++i) {
    const DeltaRecord& slice = record.deltas[i];
    if (!slice.range.Contains(key)) {
      if (key > slice.range.low) *rank += static_cast<uint64_t>(slice.live_change);
      continue;
    }
    const Result<uint64_t> from = deltas[i]->Rank(slice.range.low), to = deltas[i]->Rank(key);
    if (!from.ok() || !to.ok()) return from.ok() ? to : from;
    *rank += *to - *from;
  }
  return rank;
}

}  // namespace trifecta::storage
