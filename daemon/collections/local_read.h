// When a request may be answered from this node's own store.
#pragma once

#include <algorithm>
#include <optional>
#include <string_view>

#include "daemon/collections/requests.h"
#include "daemon/search/catch_up.h"
#include "storage/base/expiry.h"

namespace trifecta::daemon {

// What a read demands of the partitions that it covers.
struct Freshness {
  // For a request that arrives now.
  static Freshness Of(const replication::CatchUp& catch_up, const CallOptions& options) {
    const bool is_weak = options.consistency == Consistency::kOne;
    if (is_weak && !catch_up.is_mirror()) return {};
    const bool takes_lease = options.may_use_mirror && !is_weak &&
                             (!options.is_bounded || catch_up.max_staleness() == 0);
    const replication::Moment exact =
        options.learned_at < replication::BootTimeOf(options.fresh_since) ? options.fresh_since
                                                                          : catch_up.Since(0);
    if ((!is_weak && !options.is_bounded) || options.learned_at >= replication::BootTimeOf(exact))
      return {exact, false, takes_lease};
    // An earlier round may have brought only a part of the generation.
    const replication::Moment whole = replication::MomentAt(options.learned_at + 1);
    if (is_weak) return {whole, true};
    return {std::max(whole, catch_up.Since(catch_up.max_staleness())), false, takes_lease};
  }
  // Any mirror that was once complete.
  static Freshness LastResort() { return {1}; }
  bool is_last_resort() const { return since == LastResort().since; }

  bool IsMetBy(const replication::CatchUp::Standing& standing) const {
    return standing.is_held && standing.fresh >= since && !(must_keep_up && standing.is_behind);
  }

  replication::Moment since = 0;
  bool must_keep_up = false;
  bool takes_lease = false;  // only the exact searches of clients do
};

// Whether the request falls back on Freshness::LastResort if the replicas are unavailable.
inline bool HasLastResort(const replication::CatchUp& catch_up, const CallOptions& options) {
  const bool may_be_stale =
      options.consistency == Consistency::kOne ||
      (options.is_search && options.is_bounded && catch_up.is_stale_when_cut_off());
  return catch_up.is_mirror() && options.may_use_mirror && may_be_stale;
}

// The key's state in this node's store, if that is fresh enough now. An entry that is due at the
// cluster time `now` is returned as its tombstone.
inline std::optional<Lookup> FindLocally(replication::CatchUp* catch_up, std::string_view key,
                                         const Freshness& freshness, uint64_t now) {
  const replication::CatchUp::Standing standing = catch_up->StandingOf(key);
  if (!freshness.IsMetBy(standing)) return std::nullopt;
  Result<Lookup> found = catch_up->store().Get(key);
  if (!found.ok() || !catch_up->StillHolds(standing)) return std::nullopt;
  ExpireIfDue(key, now, &*found);
  return *found;
}

// The live entry, if the lookup needs no other node. A miss is left to the replicas, so that a new
// entry is found at once.
inline std::optional<Lookup> FindHit(replication::CatchUp* catch_up, std::string_view key,
                                     const CallOptions& options, Clock* clock) {
  const bool may_be_stale = options.consistency == Consistency::kOne
                                ? options.may_use_mirror && catch_up->is_mirror()
                                : options.is_bounded && catch_up->max_staleness() > 0;
  if (!may_be_stale) return std::nullopt;
  std::optional<Lookup> found =
      FindLocally(catch_up, key, Freshness::Of(*catch_up, options), clock->WallMilliseconds());
  if (found && !found->live()) found.reset();
  return found;
}

}  // namespace trifecta::daemon
