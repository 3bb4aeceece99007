// A feature is a set of rows of a segment part that posting lists describe, such as the items with
// a term that begins with "yor". It is read in batches, as far as a search by weight needs it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "storage/index/candidates.h"

namespace trifecta::storage {

class Feature;
// Null stands for the feature that no row has.
using FeaturePtr = std::shared_ptr<const Feature>;

// Any thread. It may outlive its segment, but is then not read.
class Feature {
 public:
  // The rows in any of the lists. Empties `lists`.
  static FeaturePtr AnyOf(PostingLists* lists);
  // These ranks, of a part with so many rows.
  static FeaturePtr Of(std::span<const uint32_t> ranks, uint32_t rows);

  // No more rows than this have it.
  uint64_t count() const { return count_; }
  size_t bytes() const;
  std::span<const PostingCursor> lists() const { return lists_; }

 private:
  friend class FeatureReader;

  uint64_t count_ = 0;
  PostingLists lists_;      // started
  std::string list_bytes_;  // unless the lists are the segment's
};

// Reads a feature in batches of ascending ranks, with one call for each batch. One thread.
class FeatureReader {
 public:
  // Both outlive it. Its work is added to `steps`, in the steps of Deadline.
  FeatureReader(const Feature* feature, size_t* steps) : feature_(feature), steps_(steps) {}

  uint64_t count() const { return feature_->count(); }

  // Sets `rows` to those from `begin` up to `end`. No further one is below the returned rank.
  uint32_t Read(uint32_t begin, uint32_t end, Candidates* rows);
  // Sets `lanes` to the candidates that have the feature. There is at least one candidate.
  void Probe(Candidates* candidates, std::vector<Lanes>* lanes);
  // Removes the other candidates.
  void Filter(Candidates* candidates, std::vector<Lanes>* scratch);

 private:
  std::span<PostingCursor> OwnLists();

  const Feature* feature_;
  size_t* steps_;
  PostingLists lists_;  // empty until they are needed
};

}  // namespace trifecta::storage
