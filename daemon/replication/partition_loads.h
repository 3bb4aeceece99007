// What a node tells of the partitions that it owns, so that they are divided where words gather
// (daemon/topology/ring_shaper.h).
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "daemon/replication/digest_table.h"
#include "daemon/topology/cluster_view.h"
#include "daemon/topology/ring_shaper.h"
#include "storage/base/word_range.h"
#include "storage/store.h"

namespace trifecta::replication {

// The place with about as many of the live words of `range` on either side, in as few characters as
// will do: at least a quarter of the words is on either side, and three eighths where the place has
// more than `k_factor` characters. "" where there is none, as in a range of one word. The catalog
// is never split, so that one request reads any of its records. Takes a millisecond or so, however
// many words there are; errors are the store's.
Result<std::string> FindMiddle(const storage::Store& store, const WordRange& range,
                               unsigned k_factor);

// One caller at a time.
class PartitionLoads {
 public:
  // Both outlive it.
  PartitionLoads(const storage::Store* store, const DigestTable* digests, ShapeOptions options)
      : store_(*store), digests_(*digests), options_(options) {}

  // One for each partition that is counted and whose first live owner is this node, by ascending
  // number. Those that may have to be divided have a middle.
  std::vector<PartitionLoad> Measure(const ClusterView& view);

 private:
  // The middle of a partition when it had so many bytes: looked for again once that has changed
  // much.
  struct Middle {
    uint64_t bytes = 0;
    std::string place;
  };

  const storage::Store& store_;
  const DigestTable& digests_;
  const ShapeOptions options_;
  std::map<std::string, Middle> middles_;  // by where partitions begin
};

}  // namespace trifecta::replication
