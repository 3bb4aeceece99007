// The item index of a store at one moment. Outside the unindexed ranges, every item below the
// memtables has exactly one live row, and there are no other live rows.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "storage/index/segment.h"

namespace trifecta::storage {

// A segment with the rows that have been replaced or deleted. A copy shares the bitmap until it
// changes it, so older views keep theirs.
class LiveSegment {
 public:
  explicit LiveSegment(SegmentPtr segment) : segment_(std::move(segment)) {}
  LiveSegment(const LiveSegment& other)
      : segment_(other.segment_), dead_(other.dead_), dead_rows_(other.dead_rows_) {}
  LiveSegment(LiveSegment&&) noexcept = default;
  LiveSegment& operator=(LiveSegment&&) noexcept = default;

  const SegmentPtr& segment() const { return segment_; }
  const Segment* operator->() const { return segment_.get(); }
  uint32_t dead_rows() const { return dead_rows_; }
  uint32_t live_rows() const { return segment_->rows() - dead_rows_; }
  std::span<const uint64_t> dead() const {
    return dead_ == nullptr ? std::span<const uint64_t>() : *dead_;
  }
  bool IsDead(uint32_t row) const {
    return dead_ != nullptr && ((*dead_)[row / 64] >> row % 64 & 1) != 0;
  }
  // Not once this object has been copied.
  void Kill(uint32_t row);

 private:
  SegmentPtr segment_;
  std::shared_ptr<std::vector<uint64_t>> dead_;
  uint32_t dead_rows_ = 0;
  bool owns_dead_ = false;
};

struct SegmentSet {
  struct Place {
    size_t segment;
    uint32_t row;
    SegmentPart part;
  };

  // The live row of an item; see RowOf.
  std::optional<Place> Find(std::string_view lead, const SortKey& row) const;
  // Kills the rows of the keys in a list of ranges, except those that `keep` accepts. Reads all ids
  // of the collections that the ranges touch.
  void KillWithin(std::span<const WordRange> ranges,
                  const std::function<bool(std::string_view key)>& keep = nullptr);
  // Makes a list of ranges unindexed.
  void Invalidate(std::span<const WordRange> ranges);
  bool Covers(const WordRange& range) const;
  // Including the dead ones.
  uint64_t rows() const {
    uint64_t rows = 0;
    for (const LiveSegment& segment : segments) rows += segment->rows();
    return rows;
  }
  // Returns a lower bound on the rows whose ranks in their parts are at least `rank`.
  uint64_t RowsBeyond(uint64_t rank) const {
    uint64_t rows = 0;
    for (const LiveSegment& segment : segments)
      rows += segment->rows() - std::min<uint64_t>(segment->rows(), rank * segment->parts());
    return rows;
  }

  std::vector<LiveSegment> segments;  // the most live rows first
  std::vector<WordRange> unindexed;
};

}  // namespace trifecta::storage
