// What operators ask of a topology: changes of the members and of the cluster's settings, and what
// they have configured otherwise.
#include <utility>

#include "daemon/topology/topology.h"
#include "net/ring/preference.h"
#include "storage/base/text.h"

namespace trifecta::replication {

Status Topology::BeginLeave(const NodeId& node, Millis now) {
  if (!ring_) return {StatusCode::kUnavailable, Waiting()};
  const Status begun = moves_.BeginLeave(node, now);
  Finish(now);
  return begun;
}

Status Topology::Set(const net::SettingChange& change, Millis now) {
  if (!ring_) return {StatusCode::kUnavailable, Waiting()};
  const Status proposed = moves_.Set(change, now);
  Finish(now);
  return proposed;
}

Status Topology::AwaitReplacement(const NodeId& node, Millis now) {
  if (!ring_) return {StatusCode::kUnavailable, Waiting()};
  const Status proposed = moves_.AwaitReplacement(node, now);
  Finish(now);
  return proposed;
}

Status Topology::Recover(const NodeId& cluster, std::span<const NodeId> lost, Millis now) {
  if (!ring_) return {StatusCode::kUnavailable, Waiting()};
  const Status proposed = moves_.Recover(cluster, lost, now);
  Finish(now);
  return proposed;
}

void Topology::AskToDrain(const NodeId& node, Millis now) {
  TopologyMessage message;
  message.kind = TopologyKind::kDrain;
  Send(node, "", std::move(message));
  Finish(now);
}

void Topology::WarnOfDifferences() {
  const net::Member* own = ring_->Find(options_.self);
  if (own == nullptr || own->state == net::MemberState::kLeft) return;
  const net::RingConstants& mine = options_.constants;
  const auto warn = [this](std::string_view key, auto configured, auto actual) {
    if (configured == actual) return;
    outbox_->Log(LogLevel::kWarning, StrCat(key, " is ", actual, " in this cluster; ", configured,
                                            " in the configuration has no effect"));
  };
  warn("replication_factor", mine.replication_factor, ring_->replication_factor);
  warn("k_factor", mine.k_factor, ring_->k_factor);
  const auto hours = [](uint64_t milliseconds) { return StrCat(milliseconds / net::kHourMs, "h"); };
  warn("tombstone_grace", hours(mine.tombstone_grace_ms), hours(ring_->tombstone_grace_ms));
  if (mine.lexicon != ring_->lexicon) {
    outbox_->Log(LogLevel::kWarning,
                 "ignoring the configured lexicon: it differs from the cluster's, which applies");
  }
  // Judged as numbers of copies: 2 of 3 is a majority, too.
  const auto quorum = [&warn, copies = ring_->replication_factor](
                          std::string_view key, unsigned configured, unsigned actual) {
    warn(key, net::QuorumOf(copies, configured), net::QuorumOf(copies, actual));
  };
  quorum("read_quorum", mine.read_quorum, ring_->read_quorum);
  quorum("write_quorum", mine.write_quorum, ring_->write_quorum);
  if (own->zone != options_.zone) {
    outbox_->Log(LogLevel::kWarning,
                 StrCat("this node joined in zone '", own->zone, "' and stays in it; '",
                        options_.zone, "' in the configuration has no effect"));
  }
}

}  // namespace trifecta::replication
