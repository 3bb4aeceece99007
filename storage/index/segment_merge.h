// Merges segments into one without reading or tokenizing any item: it numbers the rows, merges the
// tokens, which numbers the words, and then copies the rows with those numbers in their records.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "storage/index/segment_set.h"
#include "storage/index/segment_writer.h"

namespace trifecta::storage {

struct MergePolicy {
  uint64_t rows_min;  // smaller segments are merged with whatever is smaller still
  uint64_t rows_max;  // of an output, which bounds the memory of its merge
  // Under a stream of new segments, only several of like size are worth merging.
  bool loading;

  // The next segments to merge; none if they are in shape.
  std::vector<LiveSegment> Choose(const SegmentSet& set) const;
};

class SegmentMerge {
 public:
  // Both outlive it. Without a directory, the output is in memory. Once `stopping` is set, Run
  // fails with kCancelled.
  SegmentMerge(std::vector<LiveSegment> inputs, IndexDirectory* directory,
               const std::atomic<bool>* stopping);

  // kDataDamaged: an input is corrupt, and marked so.
  Status Run();
  // Puts the output in the place of the inputs, with the rows that have died since the merge began.
  void Commit(SegmentSet* set) const;

  // These two need a successful Run.
  const SegmentPtr& output() const { return output_; }
  // Returns the output's row for a row of the input with that index, or nothing if it was dead.
  std::optional<uint32_t> NewRowOf(size_t input, uint32_t row) const {
    const uint32_t place = NewRow(inputs_[input], row);
    return place < output_->rows() ? std::optional(place) : std::nullopt;
  }

 private:
  static constexpr uint32_t kDropped = UINT32_MAX;

  struct Input {
    LiveSegment segment;
    std::unique_ptr<SpillFile> new_rows;  // a u32 per row: its number in the output, or kDropped
  };
  // The share of an input in one collection.
  struct Source {
    const Input* input;
    SegmentPart part;
  };
  using VisitCollection = std::function<Status(std::span<const Source> sources)>;
  using VisitRow = std::function<void(const Source& source, const SortKey* row, uint32_t rank,
                                      std::string_view words)>;

  static uint32_t NewRow(const Input& input, uint32_t row) {
    return LoadFixed<uint32_t>(input.new_rows->bytes().data() + row * sizeof(uint32_t));
  }
  Status VisitCollections(const VisitCollection& visit) const;
  // Live rows come best first. A dead one is null, and comes in the order of its input.
  Status VisitRows(std::span<const Source> sources, const VisitRow& visit) const;
  Status MergePart(std::span<const Source> sources, uint32_t first_row, uint32_t rows);
  // Appends to the `new_words` of each source a u32 per posting: the new number of its word.
  Status MergeTokens(std::span<const Source> sources, uint32_t first_row, uint32_t rows,
                     std::deque<SpillFile>* new_words);
  Status CheckInputs() const;

  std::vector<Input> inputs_;
  IndexDirectory* const directory_;
  const std::atomic<bool>& stopping_;
  SegmentWriter writer_;
  SegmentPtr output_;
};

}  // namespace trifecta::storage
