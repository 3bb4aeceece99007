// The messages of forwarded updates: docs/internals/wire-protocol.md, "Replicas".
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/replication/messages.h"
#include "daemon/update/update.h"

namespace trifecta::replication {

// The bounds of one request keep it and its reply within a message.
inline constexpr size_t kUpdatesMax = 10'000;  // one batch of a bulk load
inline constexpr size_t kUpdatesWithValuesMax = 256;
inline constexpr size_t kUpdateBytesMax = size_t{2} << 20;
// For how many milliseconds a forwarded update is valid at most.
inline constexpr uint64_t kForwardLifetimeMax = 20'000;

// Updates of one QuorumSet, for its leader. They are applied in order, and keys may repeat.
struct UpdateRequest {
  std::vector<Mutation> updates{};
  bool with_values = false;  // in the states of the results; the leader may then stop early too
  // Nothing after a rejected update is applied. The leader may also stop earlier, so the reply has
  // results only for the first updates, and at least one.
  bool stops = false;
  uint64_t now = 0;  // the coordinator's wall clock
  // The ballots that may apply it. A repetition lies above the request that it replaces, so that
  // this one is void however late it arrives.
  uint64_t ballot_min = 0, ballot_max = kBallotMax;
  // A time on the leader's process clock (leader_links.h). Before it, the
  // request must be in the leader's queue, and the leader must have its ballot.
  std::optional<uint64_t> valid_until{};
  net::NodeNumber suspect = net::kNoNodeNumber;  // a leader that has failed the coordinator
  // Its clients still waited this many milliseconds before `valid_until`. The
  // leader refuses it if they may have repeated it since (recent_updates.h). 0: it does not look.
  uint64_t lifetime = 0;

  // Whether its message has a kind for each update.
  bool is_mixed() const;
};

struct UpdateReply {
  Status status{};
  net::NodeNumber redirect = net::kNoNodeNumber;  // nothing was done; this node should be tried
  std::vector<MutationResult> results{};          // if ok, one per update
  uint64_t ballot = 0;                            // the leader's, if it had one
  uint64_t clock = 0;                             // its process clock, if the request had a time
};

inline bool IsUpdateRequest(std::string_view request) {
  const Result<RequestKind> kind = KindOf(request);
  return kind.ok() && *kind == RequestKind::kUpdate;
}

std::string Encode(const UpdateRequest& request);
std::string Encode(const ReplyHead& head, const UpdateReply& reply);
Status Decode(std::string_view bytes, UpdateRequest* request);
Status Decode(std::string_view bytes, ReplyHead* head, UpdateReply* reply);

}  // namespace trifecta::replication
