// Documents in which partitions begin elsewhere than before: Reshape and MergePartitions of
// net/ring/ring_change.h.
#include <algorithm>
#include <utility>
#include <vector>

#include "net/ring/ownership_plan.h"
#include "net/ring/ring_change.h"
#include "storage/base/text.h"

namespace trifecta::net {
namespace {

// The next document, with what each partition holds.
Result<Ring> WithSizes(const Ring& ring, std::span<const uint64_t> bytes) {
  if (ring.change) {
    return Status(StatusCode::kAlreadyInUse,
                  "cannot change partition boundaries while partitions are moving");
  }
  if (bytes.size() != ring.partitions.size())
    return InvalidArgument("the sizes do not match the ring's partitions");
  Ring next = ring;
  ++next.epoch;
  for (size_t i = 0; i < bytes.size(); ++i) next.partitions[i].bytes = bytes[i];
  return next;
}

}  // namespace

Result<Ring> Reshape(const Ring& ring, std::span<const uint64_t> bytes,
                     std::span<const Split> splits) {
  Result<Ring> sized = WithSizes(ring, bytes);
  if (!sized.ok()) return sized;
  Ring& next = *sized;
  for (const Split& split : splits) {
    const bool inside = split.partition < next.partitions.size() &&
                        next.PartitionOf(split.at) == split.partition &&
                        next.partitions[split.partition].begin != split.at;
    if (!inside)
      return InvalidArgument(
          StrCat("partition ", split.partition, " does not contain the split point"));
    Partition& whole = next.partitions[split.partition];
    whole.bytes /= 2;
    whole.changed = next.epoch;
    Partition half = whole;
    half.begin = split.at;
    next.partitions.push_back(std::move(half));
    const auto at = std::find(next.order.begin(), next.order.end(), split.partition);
    next.order.insert(at + 1, static_cast<uint32_t>(next.partitions.size() - 1));
  }
  TRIFECTA_RETURN_IF_ERROR(CheckRing(next));
  return sized;
}

Result<Ring> MergePartitions(const Ring& ring, std::span<const uint64_t> bytes,
                             std::span<const uint32_t> merged) {
  Result<Ring> sized = WithSizes(ring, bytes);
  if (!sized.ok()) return sized;
  Ring& next = *sized;
  std::vector<bool> gone(bytes.size());
  for (const uint32_t i : merged) {
    if (i >= gone.size() || i == ring.order.front()) {
      return InvalidArgument(StrCat("there is no partition before partition ", i));
    }
    gone[i] = true;
  }
  uint32_t whole = ring.order.front();
  for (const uint32_t i : ring.order) {
    if (!gone[i]) {
      whole = i;
      continue;
    }
    if (!SameMembers(ring.partitions[i].owners, ring.partitions[whole].owners)) {
      return InvalidArgument(StrCat("partitions ", whole, " and ", i, " have different replicas"));
    }
    next.partitions[whole].bytes += next.partitions[i].bytes;
    next.partitions[whole].changed = next.epoch;
  }
  // A number stands for another partition from now on, so its fence is new.
  size_t left = gone.size();
  for (size_t i = 0; i < left; ++i) {
    if (!gone[i]) continue;
    while (left > i + 1 && gone[left - 1]) --left;
    if (--left == i) break;
    next.partitions[i] = std::move(next.partitions[left]);
    next.partitions[i].changed = next.epoch;
  }
  next.partitions.resize(left);
  next.SetOrder();
  TRIFECTA_RETURN_IF_ERROR(CheckRing(next));
  return sized;
}

}  // namespace trifecta::net
