// The blocked words of one generation of a collection.
//
// A block is a flag on the word's tombstone, which hides the word and stops increments. To find
// blocks without scanning the collection, each is first entered in an index under another lead,
// with the weight and value that the word had. Index entries are never removed, so the index is a
// superset whatever fails or races, and the flags decide.
//
// Blocking and unblocking are updates, and the blocked entry itself remembers the weight and value.
// With consistency one they are plain writes, and only the index remembers. The same
// holds for the copies that a publish makes.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <unordered_set>
#include <utility>
#include <vector>

#include "daemon/collections/key_space.h"
#include "storage/record/record_rules.h"

namespace trifecta::daemon {

// All methods block. Their words are keys under the collection's lead.
class BlockList {
 public:
  BlockList(KeySpace* coordinator, std::string lead, const CallOptions& options)
      : coordinator_(coordinator), lead_(std::move(lead)), options_(options) {}

  // Stores a batch in which some mutations block or unblock.
  Status Write(Mutations mutations, std::vector<MutationResult>* written);

  // The first half of Write, which a batch also needs if some mutations spare blocks. It writes the
  // index, and returns the mutations with what only that remembers.
  Result<std::vector<Mutation>> Prepare(Mutations mutations);

  // Calls `visit(i, state)` for each key, in any order. A block gives way to what it remembers.
  Status VisitContents(std::span<const std::string_view> keys,
                       const std::function<Status(size_t i, Lookup state)>& visit);

  // Keeps the batch from lifting blocks in passing. The mutations that would meet a block spare it.
  // Under protocol 7, only if it `changes_items`: the puts and deletes of words are removed, and
  // this returns their number. Other kinds see blocks by themselves.
  Result<size_t> KeepBlocks(bool changes_items, MutationBatch* batch);

  // The next blocks in byte order, with what they remember, as IndexedContents. `prefix` and
  // `after` are words. The page is shorter than `limit` only at the end.
  Result<storage::Page> List(std::string_view prefix, std::string after, size_t limit);

  // For how many ids the block or the index remembers an item from before these
  // fields. The index also has the items of blocks that were lifted.
  Result<uint64_t> CountStale(const RecordRules& fields);

  using WriteFlags = std::function<Status(std::span<const Entry> flags)>;
  // Blocks the words at `version`, or just above their own. So a repetition that arrives late
  // cannot undo what was written in between. `blocks` give the contents of absent words only.
  Status BlockAt(Version version, Mutations blocks, const WriteFlags& write);
  // The same for every word that is blocked under `other_lead`. Unless `with_contents`, the copies
  // remember no weight and no value.
  Status CopyFrom(const std::string& other_lead, Version version, const WriteFlags& write,
                  bool with_contents = true);
  // How many of those are blocked here already, and how many entries their copies would hide.
  struct StateCounts {
    uint64_t blocked = 0, live = 0;
  };
  Result<StateCounts> CountStatesOf(const std::string& other_lead);

 private:
  struct Earlier;
  Status RepeatOvertaken(Mutations mutations);
  // Calls `visit(key, indexed, state)` for the entries of the index in order, until it returns
  // false.
  template <typename Visit>
  Status VisitIndex(std::string_view prefix, std::string after, const Visit& visit);
  // Of the first keys, as far as their values fit a message.
  Result<Earlier> ReadEarlier(std::span<const std::string_view> keys);
  // For those of the mutations whose keys have a place in `earlier`, which it completes.
  Status WriteIndex(std::span<Mutation> mutations,
                    const std::function<size_t(std::string_view key)>& place_of, Earlier* earlier);
  // The keys that are blocked before the batch.
  Result<std::unordered_set<std::string_view>> Find(Mutations mutations);
  std::string IndexKey(std::string_view key) const;
  // Calls `visit` for each page of the blocks under `other_lead`, with the mutations that would
  // copy them here.
  template <typename Visit>
  Status VisitBlocksOf(const std::string& other_lead, const Visit& visit);

  KeySpace* const coordinator_;
  const std::string lead_;
  const CallOptions options_;
};

}  // namespace trifecta::daemon
