// A node as owner: answers the requests of coordinators from its own store. Terminal: it never
// asks another node, so two loaded nodes cannot wait for each other.
//
// Any thread may call it; it blocks as the store does (a write until it is synced).
#pragma once

#include <chrono>
#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/replication/digest_table.h"
#include "daemon/replication/lost_words.h"
#include "daemon/replication/messages.h"
#include "daemon/replication/promises.h"
#include "daemon/replication/read_leases.h"
#include "daemon/replication/recent_writes.h"
#include "net/ring/ring_messages.h"
#include "storage/base/memory_pool.h"
#include "storage/store.h"

namespace trifecta::replication {

// Replaces each entry whose word is blocked in `store` with that block, so that the word does not
// show for a moment. It leaves the many entries of a load alone, which has looked for blocks
// before.
void SpareBlocks(const storage::Store& store, std::span<Entry> entries);

class Replica {
 public:
  // All outlive it. `status` gives what only the daemon knows of a StatusReply; reads and writes of
  // `lost` words are refused (null: nothing is lost).
  struct Parts {
    storage::Store* store = nullptr;
    const DigestTable* digests = nullptr;
    std::function<StatusReply()> status;
    const LostWords* lost = nullptr;
    // Whether requests wait for processors here (ScanReply::busy); null: never. Asked at each scan,
    // in the thread that answers it.
    std::function<bool()> is_busy = {};
    Promises* promises = nullptr;  // null: it knows no ballots
    std::function<void()> resume_expiry = {};
    ReadGrants* grants = nullptr;  // null: it grants no read leases
  };
  explicit Replica(Parts parts) : parts_(std::move(parts)) {}

  // Asked before each request is looked at, with the bytes of the replies made so far. False: the
  // request is left out, and its reply is empty. A reply is up to some thousand times as long as
  // its request, so the caller must be able to stop before memory runs out.
  using Admission = std::function<bool(size_t index, size_t reply_bytes)>;

  // One per request: the time at which a read that is still running is stopped and refused. Empty:
  // no limit.
  using Deadlines = std::span<const std::chrono::steady_clock::time_point>;

  // Answers requests that came together: one reply each, in order. Their writes go to the store as
  // one, so that they share a sync. `ring` is the document in force, null before there is one;
  // the caller holds it in force until this returns (daemon/coordinator/ring_gate.h). A request
  // with a later fence than the ring's is refused as kBehind: the caller fetches the document and
  // calls again. Without `admits` all requests are answered. Searches are charged to `memory`.
  void Answer(const net::RingPtr& ring, net::NodeNumber self,
              std::span<const std::string_view> requests, std::vector<std::string>* replies,
              const Admission& admits = {}, Deadlines deadlines = {}, MemoryPool* memory = nullptr);

 private:
  Parts parts_;
  RecentWrites recent_;
};

}  // namespace trifecta::replication
