// A feature is a set of rows of a segment part that posting lists describe, such as the items with
// a word that begins with "yor", or those with the phrase "new york".
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "storage/index/candidates.h"
#include "storage/index/segment.h"

namespace trifecta::storage {

class Feature;
// Null stands for the feature that no row has.
using FeaturePtr = std::shared_ptr<const Feature>;

// Any thread. It may outlive its segment, but is then not read.
class Feature {
 public:
  // The rows in any of the lists. Empties `lists`.
  static FeaturePtr AnyOf(PostingLists* lists);
  // The rows with all of these results of AnyOf, whose sketches admit the phrase.
  static FeaturePtr AllOf(std::vector<FeaturePtr> features, std::span<const Heads> phrase);
  // These ranks, of a part with so many rows.
  static FeaturePtr Of(std::span<const uint32_t> ranks, uint32_t rows);

  // No more rows than this have it.
  uint64_t count() const { return count_; }
  size_t bytes() const;

  // Whether readers have spent more work on its lists than merging them takes.
  bool IsWorthMerging() const {
    return merge_steps_ != 0 && spent_steps_.load(std::memory_order_relaxed) > merge_steps_;
  }
  size_t merged_bytes_max() const;
  // The same rows as a single list or bitmap. Adds its work to `steps`.
  FeaturePtr Merged(const SegmentPart& part, size_t* steps) const;

 private:
  friend class FeatureReader;

  FeaturePtr UnionAsBitmap() const;

  uint64_t count_ = 0;
  uint64_t merge_steps_ = 0;  // 0: merging gains nothing
  mutable std::atomic<uint64_t> spent_steps_ = 0;
  PostingLists lists_;            // started
  std::vector<FeaturePtr> also_;  // which its rows have too, the rarest first
  std::vector<Heads> phrase_;
  std::string list_bytes_;  // unless the lists are the segment's
};

// Reads a feature in batches of ascending ranks, with one call for each batch. One thread.
class FeatureReader {
 public:
  // All outlive it. Its work is added to `steps`, in the steps of Deadline.
  FeatureReader(const Feature* feature, const SegmentPart* part, size_t* steps)
      : feature_(feature), part_(part), steps_(steps) {}

  uint64_t count() const { return feature_->count(); }

  // Sets `rows` to those from `begin` up to `end`. No further one is below the returned rank.
  uint32_t Read(uint32_t begin, uint32_t end, Candidates* rows);
  // Sets `lanes` to the candidates that have the feature. There is at least one candidate.
  void Probe(Candidates* candidates, std::vector<Lanes>* lanes);
  // Removes the other candidates.
  void Filter(Candidates* candidates, std::vector<Lanes>* scratch);

 private:
  std::span<PostingCursor> OwnLists();
  // Removes the lanes that lack the other features or the phrase. Returns its work.
  size_t Confirm(Candidates* candidates, std::vector<Lanes>* lanes);
  void Spend(size_t steps);

  const Feature* feature_;
  const SegmentPart* part_;
  size_t* steps_;
  PostingLists lists_;  // the feature's own, then those of `also_`; empty until they are needed
};

}  // namespace trifecta::storage
