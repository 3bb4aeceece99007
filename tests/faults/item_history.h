// Checks that all kinds of request on one item have an order that respects real time.
//
// The item is two counters for sim::CheckKeyOrder. Its weight is reset by a write and raised by an
// increment. The number of members in its value is reset by a write or a rewrite, and raised by a
// patch. Responses that show both counters must put them in the same order.
#pragma once

#include <cstdint>
#include <span>
#include <string>

#include "tests/faults/collection_client.h"

namespace trifecta::faults {

struct ItemOperation {
  // A write has a weight, so it is a plain write. A rewrite has none, so it is an update.
  enum Kind : uint8_t { kWrite, kRewrite, kPatch, kIncrement, kLookup, kKinds };

  // What it writes is derived from `begin`, so a response names the requests that it reflects.
  CollectionRequest Request(const std::string& collection, size_t id) const;

  Kind kind = kLookup;
  uint64_t begin = 0, end = 0;  // unique ticks of one clock
  CollectionResponse response = {};
  bool is_disturbed = false;  // it met a fault, so the leader may have changed meanwhile
};

// Describes the violations, or returns "". As docs/reference/guarantees.md says, two requests may
// take effect twice before their acknowledgment: a write that races another, and a rewrite that
// overlaps a disturbed request.
std::string CheckItemHistory(std::span<const ItemOperation> history);

}  // namespace trifecta::faults
