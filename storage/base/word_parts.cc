#include "storage/base/word_parts.h"

#include <algorithm>
#include <array>
#include <cassert>
#include <optional>
#include <string>

#include "storage/base/coding.h"
#include "storage/base/item.h"

namespace trifecta {
namespace {

// The tagged field of the versions that are not implied. DO NOT CHANGE these numbers.
constexpr size_t kPartVersionsField = 68;
enum PartCode : uint8_t { kImpliedPart, kPartOfPresence, kPartVersionFollows, kPartLikeValue };
constexpr unsigned kPartCodeBits = 2;

struct PartVersion {
  Version version;
  UpdateStamp stamp;
  auto operator<=>(const PartVersion&) const = default;
};

struct WordPart {
  PartVersion written;
  std::string_view content;  // empty if it is absent

  // As with tombstones, a removal wins a tie.
  bool Supersedes(const WordPart& other) const {
    if (written != other.written) return written > other.written;
    return !other.content.empty() && (content.empty() || content > other.content);
  }
};

// The value, then the expiry.
using PartsOfWord = std::array<WordPart, 2>;

PartVersion PresenceVersionOf(const WordState& state) {
  return {state.version, state.presence_stamp()};
}

// The result refers to the state's value.
PartsOfWord DecodeParts(const WordState& state) {
  const bool has_parts = !state.tombstone && !IsItemBody(state.value.bytes());
  const ItemView word({}, has_parts ? state.value.bytes() : "");
  const PartVersion presence = PresenceVersionOf(state);
  PartsOfWord parts{{{presence, word.value()}, {presence, word.field(kExpiresMember.number)}}};
  if (!state.is_partial) return parts;
  Decoder from(word.field(kPartVersionsField));
  unsigned codes = from.empty() ? 0U : from.Fixed<uint8_t>();
  for (WordPart& part : parts) {
    const unsigned code = codes % (1U << kPartCodeBits);
    codes >>= kPartCodeBits;
    if (code == kImpliedPart && part.content.empty()) part.written = {state.erased(), {}};
    if (code == kPartLikeValue) part.written = parts[0].written;
    if (code != kPartVersionFollows) continue;
    part.written = {{from.Fixed<uint64_t>(), from.Fixed<uint16_t>()}, {from.Varint() << 1}};
  }
  return parts;
}

// Equal parts get equal bytes, which digests rely on. `parts` may refer to the state's value.
void EncodeParts(const PartsOfWord& parts, WordState* state) {
  assert(!state->tombstone);
  const PartVersion presence = PresenceVersionOf(*state);
  std::optional<Version> erased;
  for (const auto& [written, content] : parts) {
    if (content.empty() && written != presence && written.stamp.empty())
      erased = std::min(erased.value_or(written.version), written.version);
  }
  const bool is_partial = parts[0].written != presence || parts[1].written != presence;
  state->set_erased(is_partial ? std::optional(erased.value_or(Version())) : std::nullopt);

  std::string versions(1, '\0');
  for (size_t i = 0; is_partial && i < parts.size(); ++i) {
    const auto& [written, content] = parts.at(i);
    if (written == (content.empty() ? PartVersion{state->erased(), {}} : presence)) continue;
    const PartCode code = written == presence                    ? kPartOfPresence
                          : i > 0 && written == parts[0].written ? kPartLikeValue
                                                                 : kPartVersionFollows;
    versions[0] = static_cast<char>(versions[0] | code << (kPartCodeBits * i));
    if (code != kPartVersionFollows) continue;
    PutFixed(&versions, written.version.time);
    PutFixed(&versions, written.version.node);
    PutVarint(&versions, written.stamp.order());
  }
  Item word{.id{}, .text{}, .value = std::string(parts[0].content)};
  word.set_field(kExpiresMember.number, parts[1].content);
  if (versions[0] != 0) word.set_field(kPartVersionsField, versions);
  state->value = EncodeWordValue(word);
}

// Whether the state has no expiry, and all its versions are implied and without a stamp.
bool HasPlainParts(const WordState& state) {
  return state.stamp.empty() && !state.value.bytes().starts_with(kTaggedWordMark);
}

}  // namespace

bool AddsParts(const WordState& a, const WordState& b) {
  const PartsOfWord ours = DecodeParts(a), theirs = DecodeParts(b);
  return ours[0].Supersedes(theirs[0]) || ours[1].Supersedes(theirs[1]);
}

void MergeParts(const WordState& older, WordState* merged) {
  assert(merged->is_partial);
  // Most loads that write words again come this way.
  if (older.version < merged->version && HasPlainParts(older) && HasPlainParts(*merged) &&
      (older.value.empty() || !merged->value.empty()))
    return merged->set_erased(std::max(merged->erased(), older.erased()));
  PartsOfWord parts = DecodeParts(*merged);
  const PartsOfWord others = DecodeParts(older);
  for (size_t i = 0; i < parts.size(); ++i) {
    if (others.at(i).Supersedes(parts.at(i))) parts.at(i) = others.at(i);
  }
  EncodeParts(parts, merged);
}

void KeepParts(WordParts kept, const WordState& former, WordState* state) {
  PartsOfWord parts = DecodeParts(*state);
  const PartsOfWord formers = DecodeParts(former);
  if ((kept & kValuePart) != 0) parts[0] = formers[0];
  if ((kept & kExpiryPart) != 0) parts[1] = formers[1];
  EncodeParts(parts, state);
}

Value WithPartsOf(WordParts kept, const Value& former, const Value& given) {
  WordState state = WordState::Added({}, kNoWeight, given);
  KeepParts(kept, WordState::Added({}, kNoWeight, former), &state);
  return state.value;
}

bool RemoveExpiredParts(WordState* state) {
  if (!state->is_partial) return false;
  const PartsOfWord parts = DecodeParts(*state);
  const Version expired{Decoder(parts[1].content).Varint() * 1000 << 16, 0};
  const Version end = std::max(parts[1].written.version, expired);
  if (state->version <= end) return false;
  WordState renewed =
      WordState::Added(state->version, state->weight_version > end ? state->weight : 0);
  if (parts[0].written.version > end) KeepParts(kValuePart, *state, &renewed);
  *state = std::move(renewed);
  return true;
}

Version NewestPartBeyond(const WordState& a, const WordState& b, uint64_t time_max) {
  const PartsOfWord ours = DecodeParts(a), theirs = DecodeParts(b);
  Version newest;
  for (size_t i = 0; i < ours.size(); ++i) {
    const WordPart& part = ours.at(i);
    if (!part.content.empty() && part.written.version.time <= time_max &&
        part.Supersedes(theirs.at(i)))
      newest = std::max(newest, part.written.version);
  }
  return newest;
}

}  // namespace trifecta
