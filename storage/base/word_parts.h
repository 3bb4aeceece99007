// The value and the expiry of a word, as registers of their own (docs/internals/disk-format.md,
// "Parts of a word"). Both are stored in the entry's value. Pure functions.
//
// A part's version is usually implied: that of the presence if the word has the part, and
// WordState::erased if it does not. Any other is a tagged field of the value. An implied version
// follows the presence when that is stamped, so a write can be encoded before it has a version.
#pragma once

#include <cstdint>

#include "storage/base/entry.h"

namespace trifecta {

// A set of these bits. DO NOT CHANGE: it is in messages.
using WordParts = uint8_t;
inline constexpr WordParts kValuePart = 1, kExpiryPart = 2, kBothParts = 3;

// Gives the live word `state` the `kept` parts of `former`, with their versions.
void KeepParts(WordParts kept, const WordState& former, WordState* state);

// The same for the contents alone. The result has no versions.
Value WithPartsOf(WordParts kept, const Value& former, const Value& given);

// For a due word. If it was written again after it had expired, this removes what it has kept from
// before, and returns true. The caller stamps the result.
bool RemoveExpiredParts(WordState* state);

// The newest version up to `time_max` among the parts that `a` has and would give to `b`; zero if
// there is none.
Version NewestPartBeyond(const WordState& a, const WordState& b, uint64_t time_max);

}  // namespace trifecta
