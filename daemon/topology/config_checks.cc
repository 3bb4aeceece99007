#include "daemon/topology/config_checks.h"

#include "net/ring/preference.h"
#include "storage/base/text.h"

namespace trifecta::replication {

Status CheckDataDirectory(const TopologyOptions& options, const net::RingPtr& ring, bool has_marks,
                          bool has_words) {
  if (ring) {
    const net::Member* own = ring->Find(options.self);
    if (own != nullptr) TRIFECTA_RETURN_IF_ERROR(CheckRole(own->role, options.role));
    if (own != nullptr) return own->state == net::MemberState::kLeft ? HasLeft(options) : Status();
    return {
        StatusCode::kInvalidArgument,
        StrCat("the data directory belongs to cluster '", options.constants.cluster_name,
               "', which has no node ", options.self.ToString(),
               ": the directory mixes the files of two nodes, or its 'node' file was lost. Restore "
               "that file. If that is impossible, also remove the 'ring' file if this was the only "
               "node; otherwise move the directory aside and start with an empty one")};
  }
  const bool has_seeds = !options.OtherSeeds().empty();
  // It would bootstrap a cluster of its own, with a stale part of the words.
  if (has_marks && (has_words || !has_seeds)) {
    return {
        StatusCode::kInvalidArgument,
        StrCat(
            "the data directory belongs to a cluster member, but its 'ring' file is missing; move "
            "the directory aside and start this node with an empty one and other members as "
            "`seeds`. If no member is left, ",
            SalvageAdvice())};
  }
  if (has_words && has_seeds) {
    return {StatusCode::kInvalidArgument,
            "cannot join a cluster: the data directory already contains words. If this node was a "
            "member and the cluster has these words, empty the directory. Otherwise start this "
            "node without `seeds` and let the others join it, or empty the directory and reload "
            "the words after joining"};
  }
  return Status::Ok();
}

Status CheckRole(net::Role stored, net::Role configured) {
  if (stored == configured) return Status::Ok();
  return InvalidArgument(
      StrCat("the data directory has the role '", net::RoleName(stored),
             "', but this node is configured for '", net::RoleName(configured),
             "'; a directory never changes its role, so correct `role` or use an empty directory"));
}

Status HasLeft(const TopologyOptions& options) {
  if (options.is_search_node()) {
    return {
        StatusCode::kExcluded,
        StrCat(
            "search node ", options.self.ToString(),
            " was decommissioned; to reuse this machine, start it with an empty data directory")};
  }
  return {StatusCode::kExcluded,
          StrCat("node ", options.self.ToString(), " has permanently left the cluster '",
                 options.constants.cluster_name,
                 "'. Unless it completed a decommission, its data directory may hold writes that "
                 "the cluster lacks: ",
                 SalvageAdvice(),
                 ". To reuse this machine, move the directory aside and start it with an empty "
                 "data directory")};
}

std::string SalvageAdvice() {
  return "'trifecta check DIR' lists its collections, and 'trifecta [-C NAME] check --ndjson DIR' "
         "prints one for 'trifecta [-C NAME] load', which overwrites newer changes";
}

void WarnOfOverrides(const TopologyOptions& options, const net::Ring& ring, net::Outbox* outbox) {
  const net::Member* own = ring.Find(options.self);
  if (own == nullptr || own->state == net::MemberState::kLeft) return;
  const net::RingConstants& mine = options.constants;
  const auto warn = [outbox](std::string_view key, auto configured, auto actual) {
    if (configured == actual) return;
    outbox->Log(LogLevel::kWarning, StrCat(key, " is ", actual, " in this cluster; ", configured,
                                           " in the configuration has no effect"));
  };
  warn("replication_factor", mine.replication_factor, ring.replication_factor);
  warn("k_factor", mine.k_factor, ring.k_factor);
  const auto hours = [](uint64_t milliseconds) { return StrCat(milliseconds / net::kHourMs, "h"); };
  warn("tombstone_grace", hours(mine.tombstone_grace_ms), hours(ring.tombstone_grace_ms));
  if (mine.lexicon != ring.lexicon) {
    outbox->Log(LogLevel::kWarning,
                "ignoring the configured lexicon: it differs from the cluster's, which applies");
  }
  // Compared as numbers of replicas: 2 of 3 is a majority, too.
  const auto quorum = [&warn, copies = ring.replication_factor](
                          std::string_view key, unsigned configured, unsigned actual) {
    warn(key, net::QuorumOf(copies, configured), net::QuorumOf(copies, actual));
  };
  quorum("read_quorum", mine.read_quorum, ring.read_quorum);
  quorum("write_quorum", mine.write_quorum, ring.write_quorum);
  if (own->zone != options.zone) {
    outbox->Log(LogLevel::kWarning,
                StrCat("this node joined in zone '", own->zone, "' and stays in it; '",
                       options.zone, "' in the configuration has no effect"));
  }
}

void WarnOfPeer(const TopologyOptions& options, const net::RingPtr& ring, const NodeId& peer,
                const TopologyMessage& hello, net::Outbox* outbox) {
  // The peer learns this from the reply to its hello.
  const auto conflict =
      ring ? net::ConflictingVersion(hello.protocol, options.protocol, ring->protocol)
           : std::nullopt;
  if (conflict && hello.cluster_name == ring->cluster_name) {
    outbox->Log(LogLevel::kWarning,
                net::VersionConflict(
                    StrCat("the node at ", hello.address, " (Trifecta ", hello.version, ")"),
                    hello.protocol, "this cluster", *conflict));
  }
  // The peer cannot be told: replies to it arrive here.
  if (peer != options.self && hello.address == options.address) {
    outbox->Log(LogLevel::kWarning,
                StrCat("node ", peer.ToString(), " advertises ", hello.address,
                       ", which is this node's address, and is therefore "
                       "unreachable; correct `advertise` in its configuration"));
  }
}

}  // namespace trifecta::replication
