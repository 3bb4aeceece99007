// A replica's side of a catch-up round.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "daemon/replication/digest_table.h"
#include "daemon/replication/round_messages.h"

namespace trifecta::replication {

// A replica that lacks more changes of a partition fetches none: a load is reaching it anyway.
inline constexpr size_t kReplicaChangesMax = 1'024;

// The partitions that the request names. Nothing if its fence is not that of `ring`.
std::optional<std::vector<uint32_t>> PartitionsOf(const net::Ring& ring,
                                                  const RoundRequest& request);

// How many changes ago the partition last had one of `sums`, if at most `most`.
std::optional<size_t> ChangesSince(const PartitionHistory& history, std::span<const uint64_t> sums,
                                   size_t most);

// Notes the digests first, and reads the entries afterwards. The caller checks that the node has
// lost nothing. Errors are the store's.
Result<RoundReply> ServeRound(const net::Ring& ring, const storage::Store& store,
                              const DigestTable& digests, const RoundRequest& request,
                              std::span<const uint32_t> partitions);

}  // namespace trifecta::replication
