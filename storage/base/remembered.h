// How a blocked entry remembers its contents, that is, the weight and value that the block hides.
//
// An update that blocks an entry encodes them as the value of the blocked state: a mark, the weight
// as a varint, and the former value. Weight 5 with the value `{}` becomes the bytes 02 05 7b 7d.
// The mark alone says that there was no entry. The index of blocks says so with the same value.
#pragma once

#include <algorithm>
#include <string>

#include "storage/base/coding.h"
#include "storage/base/entry.h"

namespace trifecta {

// The first byte of the encoding. Neither JSON nor the body of an item begins with it.
inline constexpr char kRememberedMark = '\x02';

inline Value RememberedAbsence() { return Value({&kRememberedMark, 1}); }
inline bool IsRememberedAbsence(const Value& value) {
  return value.bytes() == std::string_view(&kRememberedMark, 1);
}

// Encodes the weight and value of `contents`.
inline Value Remember(const WordState& contents) {
  std::string bytes(1, kRememberedMark);
  PutVarint(&bytes, contents.weight);
  return Value(bytes.append(contents.value.bytes()));
}

// Decodes the contents of a blocked entry, as a live state or a tombstone. The result is unknown if
// the entry is not blocked, or if a plain write has blocked it: then only the index of blocks has
// the contents.
inline Lookup RememberedBy(const WordState& state) {
  if (!state.blocked || !state.value.bytes().starts_with(kRememberedMark)) return {};
  if (IsRememberedAbsence(state.value)) return Lookup(WordState(state.version, true));
  Decoder from(state.value.bytes().substr(1));
  const uint64_t weight = std::min(from.Varint(), kWeightMax);
  return Lookup(WordState::Added(state.version, weight, Value(from.rest())));
}

// The contents of a block as the index of blocks stores them, and as lists of blocks give them.
inline WordState IndexedContents(const Lookup& contents) {
  return contents.live() ? WordState(contents) : WordState::Added({}, 0, RememberedAbsence());
}

}  // namespace trifecta
