// The expiry of an entry: a time in seconds since 1970, or 0 for none. It is a tagged field of the
// entry's value (item.h), so logs, digests and repair carry it without knowing of it.
// See docs/internals/expiry.md.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string_view>

#include "storage/base/entry.h"
#include "storage/base/item.h"
#include "storage/base/key.h"
#include "storage/base/word_parts.h"

namespace trifecta {

inline constexpr uint64_t kTtlMax = uint64_t{36'500} * 86'400;

// Rounds up, so that nothing expires early.
inline uint64_t ExpiryAfter(uint64_t ttl, uint64_t now_milliseconds) {
  return std::min((now_milliseconds + 999) / 1000 + ttl, kUtcSecondsMax);
}

inline uint64_t ExpiryOf(std::string_view value) {
  const bool is_tagged = value.starts_with(kTaggedBodyMark) || value.starts_with(kTaggedWordMark);
  return is_tagged ? ItemView({}, value).expiry() : 0;
}

// When the entry is to be deleted. Neither a block nor its copy in the block list ever is.
inline uint64_t DueTimeOf(std::string_view key, std::string_view value) {
  const uint64_t expiry = ExpiryOf(value);
  return expiry == 0 || !HasLead(key) || IsLeadOfNamedWords(LeadOf(key)) ? expiry : 0;
}

// `reached` is a result of Clock::ReachedMilliseconds.
inline bool IsDue(std::string_view key, const WordState& state, uint64_t reached) {
  const uint64_t time = DueTimeOf(key, state.value.bytes());
  return time != 0 && time <= reached / 1000 && !state.tombstone;
}

// Turns a due entry into its tombstone, and returns whether it was due. Of a word that was written
// again after its time, only the earlier parts go.
inline bool ExpireIfDue(std::string_view key, uint64_t reached, Lookup* state) {
  if (!IsDue(key, *state, reached)) return false;
  if (!RemoveExpiredParts(state)) *state = Lookup(WordState(state->version, true));
  return true;
}

// The value of a word or the body of an item, with another expiry.
inline Value WithExpiry(std::string_view value, uint64_t expiry) {
  Item item = ItemView({}, value).ToItem();
  item.set_expiry(expiry);
  return IsItemBody(value) ? EncodeItem(item, HalfLifeOf(value)) : EncodeWordValue(item);
}

}  // namespace trifecta
