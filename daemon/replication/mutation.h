// A mutation is one change of one entry. It is the only form that a write has between the API,
// which compiles it (daemon/api/write_call.h), and the entry that replicas store.
//
// A batch is a list of mutations, each with its own kind. Those of one key take effect in order,
// but a batch is not atomic. daemon/update/update.h defines what each kind does, and
// daemon/update/write_route.h decides how a batch reaches the replicas.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "net/client_link.h"
#include "net/protocol_version.h"
#include "storage/base/entry.h"
#include "storage/base/word_parts.h"
#include "storage/record/item_patch.h"
#include "storage/record/mapping.h"

namespace trifecta::replication {

// DO NOT CHANGE the numbers: they are in messages.
enum class MutationKind : uint8_t {
  kSettle = 0,             // changes nothing, but makes the state that it returns final
  kPut = 1,                // stores the value, and keeps the weight unless one is given
  kBlock = 2,              // remembers the given weight and value, or else the entry's
  kUnblockWord = 3,        // adds it with the given weight and value, or else the remembered ones
  kUnblockItem = 4,        // the same, but without any body it only lifts the block
  kIncrement = 5,          // creates an absent entry with the value, or takes its expiry
  kIncrementExisting = 6,  // the same, but skips an absent entry
  kInsert = 7,             // stores an entry that is neither live nor blocked
  kPatch = 8,              // of a live item or word
  kDelete = 9,
  kMerge = 10,          // a partial record (storage/record/rederive.h); creates an absent item
  kMergeExisting = 11,  // skips an absent item
  kDerive = 12,         // makes a stale item follow the settings
  kRemember = 13,       // gives contents to a block that has none of its own
  kAdvance = 14,        // stores the value if its weight exceeds the entry's
};

constexpr bool IsMerge(MutationKind kind) {
  return kind == MutationKind::kMerge || kind == MutationKind::kMergeExisting;
}
constexpr bool IsIncrement(MutationKind kind) {
  return kind == MutationKind::kIncrement || kind == MutationKind::kIncrementExisting;
}
constexpr bool ChangesBlock(MutationKind kind) {
  return kind >= MutationKind::kBlock && kind <= MutationKind::kUnblockItem;
}
// Whether it may have Mutation::spares_block.
constexpr bool CanSpareBlock(MutationKind kind) {
  using enum MutationKind;
  return kind == kPut || kind == kDelete || kind == kPatch || IsMerge(kind);
}
// Whether it may be applied again after an attempt whose outcome is unknown.
constexpr bool IsRepeatable(MutationKind kind) {
  return kind <= MutationKind::kUnblockItem || kind >= MutationKind::kDelete;
}
// Whether it can store an entry where there was none.
constexpr bool MayCreate(MutationKind kind) {
  using enum MutationKind;
  return kind == kPut || kind == kIncrement || kind == kInsert || kind == kMerge ||
         kind == kAdvance || ChangesBlock(kind);
}

// In Mutation::keeps, beside WordParts. A put or a delete leaves a block as it is, and reports it.
// A block or an unblock that brings no contents creates no entry. DO NOT CHANGE: it is in messages.
inline constexpr uint8_t kKeepsBlockAndAbsence = 4;

struct Mutation {
  MutationKind kind = MutationKind::kPut;
  std::string_view key;         // not owned
  uint64_t weight = kNoWeight;  // to set, in its stored form
  Value value{};                // the JSON of a word, the body of an item, or MergeSettings
  uint64_t amount = 1;          // that an increment adds
  std::shared_ptr<const ItemPatch> patch{};  // of a merge, only its text
  // It gets a version, a ballot or a forwarding only while this client waits. Null: nobody can
  // abandon it.
  const net::ClientLink* client = nullptr;
  // A block stays, and the mutation changes the entry that it remembers.
  bool spares_block = false;
  // What it does not name, and so leaves alone. Zero under protocol 7.
  uint8_t keeps = 0;

  WordParts kept_parts() const { return keeps & kBothParts; }
  bool keeps_block() const { return (keeps & kKeepsBlockAndAbsence) != 0; }
  // Whether it has no effect on a blocked entry, and must then be repeated with `spares_block`.
  bool yields_to_block() const {
    return keeps_block() && !spares_block &&
           (kind == MutationKind::kPut || kind == MutationKind::kDelete);
  }
  // About its size in a message.
  size_t bytes() const { return key.size() + value.size() + (patch ? patch->text.size() : 0); }
};

// What a merge or kDerive needs of its collection's settings, and so does a patch if it has a
// record or there are exact tags or internal numbers. It brings them along, because a leader reads
// no catalog.
struct MergeSettings {
  uint32_t half_life = 0;
  Mapping mapping;
  bool is_row = false;  // of a merge, see RecordText

  Value Encode() const;
  // Does not check the fields, which are a view of `value`.
  static MergeSettings Decode(const Value& value);
};

using Mutations = std::span<const Mutation>;

std::vector<std::string_view> KeysOf(Mutations mutations);
// What a node must know to store them.
net::Vocabulary VocabularyOf(Mutations mutations);

// Whether clients have gone. It asks a client once for a run of mutations, since that takes a
// system call.
class DepartureCheck {
 public:
  bool HasGone(const net::ClientLink* client) {
    if (client != last_) has_gone_ = client != nullptr && client->HasGone();
    last_ = client;
    return has_gone_;
  }

 private:
  const net::ClientLink* last_ = nullptr;
  bool has_gone_ = false;
};

// kUnavailable, with nothing done, if the client of any of them has gone.
Status CheckClientsWait(Mutations mutations);

// A plain write reads nothing, so its result has only `existed`, and `state.blocked`.
struct MutationResult {
  bool existed = false;    // the entry was live, or else nothing could be inserted or unblocked
  uint32_t half_life = 0;  // of the weight
  Lookup state{};          // after the mutation
  Value problem{};         // why the patched item would be invalid; then nothing has changed
  // Its client has gone, or that of a mutation that it was combined with. It may be stored or not.
  bool is_abandoned = false;

  bool is_rejected() const { return !problem.empty(); }
  Status Rejection() const;
};

// Turns the success of a batch into an unknown outcome if one of these results is abandoned.
Status OutcomeFor(const Status& status, std::span<const MutationResult> results);

// Mutations and the bytes of their keys. Moving a batch keeps views of it valid.
class MutationBatch {
 public:
  MutationBatch() = default;
  // The same mutations for the generation whose keys begin with `lead`.
  MutationBatch(std::string_view lead, Mutations mutations);
  MutationBatch(MutationBatch&&) = default;
  MutationBatch& operator=(MutationBatch&&) = default;

  // Copies the key, and puts `lead` before it.
  void Add(std::string_view lead, Mutation&& mutation);
  // Of the mutations that are added from now on.
  void set_client(const net::ClientLink* client) { client_ = client; }
  // `removed` has one flag per mutation.
  void Remove(const std::vector<bool>& removed);
  void Reserve(size_t count, size_t key_bytes);
  // Mutation `i` may be changed, apart from its key.
  Mutation& at(size_t i) { return mutations_[i]; }
  // Keeps the memory.
  void Clear();

  bool empty() const { return mutations_.empty(); }
  size_t size() const { return mutations_.size(); }
  // Of all mutations that were added.
  size_t bytes() const { return bytes_; }
  // Valid until the batch changes.
  Mutations all() const { return mutations_; }

 private:
  std::vector<Mutation> mutations_;
  std::vector<char> keys_;
  size_t bytes_ = 0;
  const net::ClientLink* client_ = nullptr;
};

}  // namespace trifecta::replication
