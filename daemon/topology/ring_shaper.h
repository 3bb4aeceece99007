// Keeps the load even while nothing else changes: says which partitions are to be divided or
// merged, when copies are to move from members that hold much to others, and when those are to be
// made that members lack since they were away.
//
// The member that drives is told by the first live owner of each partition how much that holds, and
// where its middle is. With sizes that differ by no more than a factor of two, and some 24 to 48
// copies a member, the claim (net/ring/claim.h) is even to a few percent. Dividing moves nothing.
// So a set that grows from nothing, or a list that is loaded in order, is first divided, again and
// again, and spread once it has stopped growing: what moves while it grows has to be moved twice.
//
// Pure; one caller at a time.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "net/node.h"
#include "net/ring/ring.h"
#include "net/ring/ring_messages.h"

namespace trifecta::replication {

// What an owner holds of a partition.
struct PartitionLoad {
  uint32_t partition = 0;
  uint64_t bytes = 0;
  // A word, or a place between words, that has about as much on either side; "" where none was
  // looked for.
  std::string middle;
  bool full = false;  // it has more than ShapeOptions::words_max

  bool operator==(const PartitionLoad&) const = default;
};

struct ShapeOptions {
  // A partition with less is not divided: a thousand words or so, which weigh nothing anywhere.
  uint64_t split_bytes_min = 64 * 1024;
  // A partition with more is divided, however few there are: it is counted and copied as a whole,
  // which takes a second then.
  uint64_t split_bytes_max = uint64_t{256} * 1024 * 1024;
  // So is a partition with more words, by the setting of the owner that counts them.
  uint64_t words_max = 1'000'000;
  // Neighbours with the same owners are merged where they hold less than this part of what is
  // divided, and only where that leaves so much less of the partitions: a set that grows and
  // shrinks a little is left alone.
  double merge_size = 0.25;
  double merge_gain = 0.25;
  // Copies that a member has when all partitions have the same size.
  unsigned copies_wanted = 48;
  unsigned partitions_min = 64;
  // How much more than its share the fullest member may hold before copies move. The claim leaves
  // none above 0.08, so that a little growth does not begin the next move.
  double uneven = 0.12;
  // From when the sizes have stopped growing, or from the last such move.
  net::Millis quiet = 3'000;
};

// From which size on partitions of this ring are divided. `total`: of all partitions.
uint64_t SplitSize(const net::Ring& ring, uint64_t total, const ShapeOptions& options);

class RingShaper {
 public:
  explicit RingShaper(const ShapeOptions& options) : options_(options) {}

  // The document in force.
  void OnRing(net::RingPtr ring);
  // What an owner has told by the document of `epoch`.
  void Note(std::span<const PartitionLoad> loads, net::Epoch epoch);

  // The document to propose after the one in force, which has no change under way, if it is time
  // for one. `all_live`: every member answers; else nothing moves.
  std::optional<net::Ring> Next(bool all_live, net::Millis now);

 private:
  // The partitions to be merged with the ones before them; none while that gains little.
  std::vector<uint32_t> Merges(uint64_t split_size) const;
  // Whether a rebalance should put collections on fewer replica sets (net/ring/colocation.h).
  bool IsScattered(const net::Ring& sized);

  const ShapeOptions options_;
  net::RingPtr ring_;
  std::vector<uint64_t> bytes_;       // by partition, as told last
  std::vector<std::string> middles_;  // the same
  std::vector<bool> full_;            // the same
  std::vector<bool> is_told_;         // since the partition last changed
  std::vector<uint64_t> colocated_;   // bytes_ when this ring was last found not to be scattered
  bool moved_ = false;                // since Next() was asked: others may want to change it too
  uint64_t quiet_total_ = 0;          // of bytes_ at quiet_since_
  net::Millis quiet_since_ = 0;
};

}  // namespace trifecta::replication
