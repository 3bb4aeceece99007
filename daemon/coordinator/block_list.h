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
#include <utility>
#include <vector>

#include "daemon/coordinator/key_space.h"
#include "daemon/replication/catalog.h"

namespace trifecta::daemon {

// All methods block. Their words are keys under the collection's lead.
class BlockList {
 public:
  BlockList(KeySpace* coordinator, std::string lead, const CallOptions& options)
      : coordinator_(coordinator), lead_(std::move(lead)), options_(options) {}

  // Blocks the words. Each block remembers the weight and value in the list, or else the word's.
  Status Block(const WordList& list, std::vector<Written>* written);
  // Adds the words. Those that were blocked get back what the list does not give them. An item
  // cannot be added without a body: then only its block is lifted, and it counts as existing.
  Status Unblock(const WordList& list, replication::CollectionType type,
                 std::vector<Written>* written);

  // Which of the words are blocked; empty if none is.
  Result<std::vector<bool>> Find(std::span<const std::string_view> keys);

  // The next blocks in byte order, with what they remember. `prefix` and `after` are words. The
  // page is shorter than `limit` only at the end.
  Result<storage::Page> List(std::string_view prefix, std::string after, size_t limit);

  using WriteFlags = std::function<Status(std::span<const Entry> flags)>;
  // Blocks the words at `version`, or just above their own. So a repetition that arrives late
  // cannot undo what was written in between. The list gives the contents of absent words only.
  Status BlockAt(Version version, const WordList& list, const WriteFlags& write);
  // The same for every word that is blocked under `other_lead`.
  Status CopyFrom(const std::string& other_lead, Version version, const WriteFlags& write);
  // How many of those are blocked here already.
  Result<uint64_t> CountCopiesOf(const std::string& other_lead);

 private:
  struct Earlier;
  Result<Earlier> ReadEarlier(std::span<const std::string_view> keys);
  bool UsesUpdates() const { return options_.consistency != Consistency::kOne; }
  Status Update(WriteKind kind, const WordList& list, const Earlier& earlier,
                std::vector<Written>* written);
  std::string IndexKey(std::string_view key) const;
  // Calls `visit(keys, page)` for each page of the blocks under `other_lead`, with the keys that
  // its words have here.
  template <typename Visit>
  Status VisitBlocksOf(const std::string& other_lead, const Visit& visit);

  KeySpace* const coordinator_;
  const std::string lead_;
  const CallOptions options_;
};

}  // namespace trifecta::daemon
