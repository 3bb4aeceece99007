// Updates: the writes whose result depends on the entry that they find. Pure functions.
#pragma once

#include <cstdint>
#include <string_view>

#include "storage/base/entry.h"

namespace trifecta::replication {

// DO NOT CHANGE the numbers: they are in messages.
enum class UpdateKind : uint8_t {
  kSettle = 0,             // changes nothing, but makes the state that it returns final
  kPut = 1,                // stores the value, and keeps the weight unless one is given
  kBlock = 2,              // remembers the given weight and value, or else the entry's
  kUnblockWord = 3,        // adds it with the given weight and value, or else the remembered ones
  kUnblockItem = 4,        // the same, but without any body it only lifts the block
  kIncrement = 5,          // by the weight, or 1; creates an absent entry with the value
  kIncrementExisting = 6,  // skips an absent entry
  kInsert = 7,             // stores an entry that is neither live nor blocked
  kPatch = 8,              // the value is a patch of a live item (net/item_patch.h)
};

// Whether an update whose outcome is unknown may be applied again, as a plain write may.
constexpr bool IsRepeatable(UpdateKind kind) { return kind <= UpdateKind::kUnblockItem; }

struct Update {
  std::string_view key;  // not owned
  uint64_t weight = kNoWeight;
  Value value{};
};

struct UpdateResult {
  bool existed = false;    // the entry was live, or else nothing could be inserted or unblocked
  uint32_t half_life = 0;  // of the weight
  Lookup state{};          // after the update
  Value problem{};         // why the patched item would be invalid; then nothing has changed
};

// Applies `update` to `state`, and returns whether that must be stored. The caller stamps it. `now`
// is the wall clock in milliseconds, for weights that decay.
bool ApplyUpdate(UpdateKind kind, const Update& update, uint64_t now, Lookup* state,
                 UpdateResult* result);

// Makes `state` supersede the state that it was derived from, and all results of earlier stamps.
void StampResult(UpdateStamp stamp, WordState* state);

}  // namespace trifecta::replication
