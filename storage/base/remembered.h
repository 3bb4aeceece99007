// The value of a block that an update has written: the weight and value that the block hides.
#pragma once

#include <algorithm>
#include <string>

#include "storage/base/coding.h"
#include "storage/base/entry.h"

namespace trifecta {

// Its first byte. Neither JSON nor the body of an item begins with it.
inline constexpr char kRememberedMark = '\x02';

inline Value Remember(const WordState& contents) {
  std::string bytes(1, kRememberedMark);
  PutVarint(&bytes, contents.weight);
  return Value(bytes.append(contents.value.bytes()));
}

// The contents as a live state. Unknown if the entry is not blocked, or if a plain write has
// blocked it: then only the index of blocks has them.
inline Lookup RememberedBy(const WordState& state) {
  if (!state.blocked || !state.value.bytes().starts_with(kRememberedMark)) return {};
  Decoder from(state.value.bytes().substr(1));
  const uint64_t weight = std::min(from.Varint(), kWeightMax);
  return Lookup(WordState::Added(state.version, weight, Value(from.rest())));
}

}  // namespace trifecta
