// Orders the results of updates (daemon/update) that were derived from the same version.
#pragma once

#include <compare>
#include <cstdint>

namespace trifecta {

// 48 bits of ballot, 15 of sequence, and the accepted bit. DO NOT CHANGE: it is on disk.
//
// The accepted bit says that this replica got the entry from its leader while the ballot was valid,
// and not through repair. It is local knowledge, so comparisons and digests ignore it.
struct UpdateStamp {
  static constexpr uint32_t kSequenceMax = 0x7fff;

  static UpdateStamp Of(uint64_t ballot, uint32_t sequence) {
    return {ballot << 16 | uint64_t{sequence} << 1};
  }

  bool empty() const { return order() == 0; }  // as after a plain write
  uint64_t order() const { return bits >> 1; }
  uint64_t ballot() const { return bits >> 16; }
  bool accepted() const { return (bits & 1) != 0; }
  void set_accepted(bool accepted) { bits = order() << 1 | (accepted && !empty() ? 1 : 0); }

  bool operator==(const UpdateStamp& other) const { return order() == other.order(); }
  std::weak_ordering operator<=>(const UpdateStamp& other) const {
    return order() <=> other.order();
  }

  uint64_t bits = 0;
};

}  // namespace trifecta
