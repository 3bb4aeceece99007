// An entry: a word, and what is kept of it: whether it is live or deleted, and its weight.
//
// Entries, not words, are what replicas keep and exchange. Both parts are registers in which the
// last write wins, each with a version of its own, so that adding a word again leaves its weight
// alone. Two entries of one word merge register by register: the higher version counts; at equal
// versions a tombstone, and the greater weight. So each of two entries may have something that the
// other one lacks, and neither is "the newer one". Merging is commutative, associative and
// idempotent: replicas that have seen the same entries in any order hold the same state.
//
//   write                      presence becomes    weight becomes
//   add without a weight       live, v             (untouched)
//   add with weight w          live, v             w, v
//   delete                     tombstone, v        0, v
//
// An update (daemon/update) keeps the versions that it read, and adds a stamp, which decides
// between equal versions before anything else. The stamp belongs to the weight, and also to the
// presence if both have the same version. A weight is never newer than its presence: the merge of
// ranked lists (daemon/replication) rests on that.
//
// The block flag belongs to the presence register. A block is a tombstone that is never
// garbage-collected. So does the value belong to it, unless the entry is a partial word: then its
// JSON and its expiry are registers too (word_parts.h). At equal versions and stamps a block wins
// over a tombstone, and the greater value over the lesser; catalog records rely on the latter.
//
// An entry goes through the store, messages, merges and digests as one value. A further field is
// added to WordState, Merged and Adds here, and to the encoders: the log, which hints use too
// (storage/log/log_format.cc), the memtable's record, base files (storage/tablet), messages
// (PutState and ReadState in daemon/replication/message_fields.cc) and digests (EntryHash in
// digest_table.cc beside it).
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>

#include "storage/base/update_stamp.h"
#include "storage/base/value.h"

namespace trifecta {

// A hybrid logical clock's reading (Kulkarni et al., 2014): 48 bits of milliseconds since 1970,
// then a 16-bit counter; and the short number of the node that stamped it, which makes versions of
// two nodes different. The zero version is older than every other and is never stamped.
struct Version {
  uint64_t time = 0;
  uint16_t node = 0;

  uint64_t milliseconds() const { return time >> 16; }
  auto operator<=>(const Version&) const = default;
};

// Bits of an entry's flags byte, in memory, in the log and in base files. DO NOT CHANGE: they are
// on disk (docs/internals/disk-format.md). Bits not named are zero; a reader refuses others.
enum EntryFlags : uint8_t {
  kTombstone = 1,         // the word was deleted
  kHasValue = 2,          // a value is written down; see MayHaveValue
  kHasWeight = 4,         // a weight is written down; else it is 0. In the log and in memory
  kHasWeightVersion = 8,  // so is the weight's version; else WeightVersionBy says which. As before
  kBlocked = 16,          // only with kTombstone
  kHasStamp = 32,
  kPartial = 64,  // never with kTombstone. In the log and in memory
};

// The greatest weight: 2^53 - 1, which every JSON reader keeps exactly.
inline constexpr uint64_t kWeightMax = (uint64_t{1} << 53) - 1;

// What a caller says instead of a weight where it gives none.
inline constexpr uint64_t kNoWeight = ~uint64_t{0};

// All that is kept of a word beside its letters. 64 bytes: the small members lie in what alignment
// leaves free behind the versions.
struct WordState {
  [[no_unique_address]] Version version;  // of the presence
  bool tombstone = false;
  bool blocked = false;  // only of a tombstone
  // The last write of this live word has not named both its value and its expiry.
  bool is_partial = false;
  uint64_t weight = 0;  // at most kWeightMax; 0 of a tombstone
  // Zero: a weight was never given; of a tombstone the presence's.
  [[no_unique_address]] Version weight_version;
  uint16_t erased_node = 0;  // see erased()
  uint64_t erased_time = 0;
  Value value;  // at most kEntryValueBytesMax; see MayHaveValue
  UpdateStamp stamp;

  WordState() = default;
  // What an add without a weight writes, or a delete.
  WordState(Version written, bool deleted)
      : version(written), tombstone(deleted), weight_version(deleted ? written : Version()) {}
  WordState(Version written, bool deleted, uint64_t weighs, Version weighed)
      : version(written), tombstone(deleted), weight(weighs), weight_version(weighed) {}

  // What an add writes; `weight` may be kNoWeight.
  static WordState Added(Version written, uint64_t weight, Value value = {}) {
    WordState state = weight == kNoWeight ? WordState(written, false)
                                          : WordState(written, false, weight, written);
    state.value = std::move(value);
    return state;
  }

  // What a block writes.
  static WordState Blocked(Version written) {
    WordState state(written, true);
    state.blocked = true;
    return state;
  }

  // What a search gives that is asked for weights alone.
  static WordState Weighing(uint64_t weight) { return {Version(), false, weight, Version()}; }

  UpdateStamp presence_stamp() const { return weight_version == version ? stamp : UpdateStamp(); }

  // The version of the parts that the entry lacks: zero if no write has ever removed them.
  Version erased() const { return is_partial ? Version{erased_time, erased_node} : version; }
  // Makes the entry partial, or with nothing, whole.
  void set_erased(std::optional<Version> erased) {
    is_partial = erased.has_value();
    erased_time = erased ? erased->time : 0;
    erased_node = erased ? erased->node : uint16_t{0};
  }

  bool operator==(const WordState&) const = default;
};

// These two are in word_parts.cc. `merged` is partial, and has the newer presence.
bool AddsParts(const WordState& a, const WordState& b);
void MergeParts(const WordState& older, WordState* merged);

// Whether `b` lacks something that `a` has: merging them gives another state than `b`.
inline bool AddsPresence(const WordState& a, const WordState& b) {
  if (a.version != b.version) return a.version > b.version;
  if (a.presence_stamp() != b.presence_stamp()) return a.presence_stamp() > b.presence_stamp();
  if (a.tombstone != b.tombstone) return a.tombstone;
  if (a.blocked != b.blocked) return a.blocked;
  if (a.is_partial || b.is_partial) return false;
  return !a.value.empty() && a.value.bytes() > b.value.bytes();
}
inline bool AddsWeight(const WordState& a, const WordState& b) {
  if (a.weight_version != b.weight_version) return a.weight_version > b.weight_version;
  if (a.stamp != b.stamp) return a.stamp > b.stamp;
  return a.weight > b.weight;
}
inline bool Adds(const WordState& a, const WordState& b) {
  return AddsPresence(a, b) || AddsWeight(a, b) || (b.is_partial && AddsParts(a, b));
}

// What two replicas that hold `a` and `b` of one word agree on.
inline WordState Merged(const WordState& a, const WordState& b) {
  const bool is_a_newer = AddsPresence(a, b);
  WordState merged = is_a_newer ? a : b;
  if (merged.is_partial) MergeParts(is_a_newer ? b : a, &merged);
  const WordState& weight = AddsWeight(a, b) ? a : b;
  merged.weight = weight.weight;
  merged.weight_version = weight.weight_version;
  merged.stamp = weight.stamp;
  return merged;
}

// The flags that say how much of a state has to be written down: nothing of its weight where the
// word was added without one, or deleted.
inline Version WeightVersionBy(uint8_t flags, Version version) {
  return (flags & (kTombstone | kHasWeight)) != 0 ? version : Version();
}
inline uint8_t FlagsOf(const WordState& state) {
  uint8_t flags = state.tombstone ? kTombstone : 0;
  if (state.blocked) flags |= kBlocked;
  if (state.is_partial) flags |= kPartial;
  if (!state.stamp.empty()) flags |= kHasStamp;
  if (!state.value.empty()) flags |= kHasValue;
  const bool given = state.weight_version == state.version && state.version != Version();
  if (state.weight != 0 || (given && !state.tombstone)) flags |= kHasWeight;
  if (state.weight_version != WeightVersionBy(flags, state.version)) flags |= kHasWeightVersion;
  return flags;
}

// The only tombstone with a value is a block that an update wrote: it remembers what it hides.
inline bool MayHaveValue(uint8_t flags) {
  return (flags & kTombstone) == 0 || (flags & (kBlocked | kHasStamp)) == (kBlocked | kHasStamp);
}

struct Entry : WordState {
  std::string_view word;  // not owned; a key (storage/base/key.h)

  Entry() = default;
  Entry(std::string_view of, WordState state) : WordState(std::move(state)), word(of) {}
  Entry(std::string_view of, Version written, bool deleted)
      : WordState(written, deleted), word(of) {}
};

// What is stored of a word, in a store or in one layer of it.
struct Lookup : WordState {
  bool known = false;  // false: no entry at all, and the state means nothing

  Lookup() = default;
  explicit Lookup(WordState state) : WordState(std::move(state)), known(true) {}
  bool live() const { return known && !tombstone; }
};

static_assert(sizeof(WordState) == 64 && sizeof(Entry) == 80 && sizeof(Lookup) == 72);

}  // namespace trifecta
