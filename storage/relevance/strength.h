// How likely it is that a match was meant (docs/search/relevance.md, "Strength"). Its cost cannot
// tell: Camp for "lamp" and Color for "colour" both cost 1.
//
// Replicas must agree on these rules, so a change needs a new protocol version.
#pragma once

#include <cstdint>
#include <string_view>

#include "storage/relevance/word_match.h"

namespace trifecta::storage {

// DO NOT CHANGE the numbers, which plans carry.
enum class Strength : uint8_t { kFaint, kWeak, kClose };
std::string_view NameOf(Strength strength);

// Of the match of `term` at a place in `text`.
Strength StrengthOf(const QueryWord& term, const MatchPlace& place, const TextParts& text);

}  // namespace trifecta::storage
