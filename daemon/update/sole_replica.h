// The quorum of a node that is the only replica of every key: its own store, without messages.
#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "daemon/replication/promises.h"
#include "storage/store.h"

namespace trifecta::replication {

// The ballot's ring must stay in force during a call.
struct SoleReplica {
  // Like a StatesOperation.
  Status Read(const QuorumSet& set, const Ballot& ballot, std::span<const std::string_view> keys,
              std::vector<Lookup>* states, std::vector<uint32_t>* unsettled) const;
  // Like a WriteOperation. A failure says whether nothing was done.
  Status Write(const QuorumSet& set, const Ballot& ballot, std::span<Entry> entries) const;

  storage::Store* store;
  Promises* promises;
};

}  // namespace trifecta::replication
