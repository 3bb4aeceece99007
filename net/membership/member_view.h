// What this node believes about the others and passes on: the member table, the suspicions that
// run, the news that waits to be sent, and this node's own record. SWIM calls it the dissemination
// component; net/membership/failure_detector.h sends and probes.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "net/membership/broadcast_queue.h"
#include "net/membership/detector_options.h"
#include "net/membership/membership.h"
#include "net/membership/own_record.h"
#include "net/membership/suspicion.h"
#include "net/outbox.h"

namespace trifecta::net {

// What a step changed that the others must act on.
struct ViewEvents {
  std::vector<NodeId> arrived;  // live, and not so before
  std::vector<NodeId> accused;  // suspects that this node is the first to suspect: to be told
  unsigned refutations = 0;     // of what was said about this node
};

class MemberView {
 public:
  // Both outlive it.
  MemberView(NodeRecord self, const DetectorOptions* options, Outbox* outbox);

  const Membership& members() const { return members_; }
  Membership* mutable_members() { return &members_; }
  const OwnRecord& own() const { return own_; }
  BroadcastQueue* mutable_news() { return &news_; }
  const BroadcastQueue& news() const { return news_; }
  // In how many messages a piece of news goes out.
  unsigned retransmit_limit() const;

  Status Begin(std::string_view saved, uint64_t unix_seconds, Millis now);
  void OnPersisted(uint64_t token, Millis now);
  // True when others should hear of it before the next message to them is due.
  bool SetVitals(const Vitals& vitals, Millis now);
  void Leave(Millis now);

  // Takes what a message said.
  void Learn(const NodeRecord& record, Millis now);
  // Takes what stood in the table of `teller`. Dead there is only suspect here: the table may be
  // that of the other side of a partition, where everyone here is dead.
  void LearnFromTable(const NodeRecord& record, const NodeId& teller, Millis now);
  // One of these nodes is dead only on the word of another of them. From anybody else, that is a
  // suspicion: a search node that was cut off must not make the replicas give each other up.
  void SetReplicas(std::set<NodeId> replicas) { replicas_ = std::move(replicas); }
  // This node's own finding: `target` did not answer while it was in `incarnation`.
  void Suspect(const NodeId& target, uint64_t incarnation, Millis now);
  // Declares suspects dead whose time to refute is up.
  void EndSuspicions(Millis now);
  // Declares suspects at this address dead at once: no process is left there that could refute it.
  void EndSuspicionsAt(const Address& address, Millis now);
  // When EndSuspicions has something to do, or never (the greatest time).
  Millis next_deadline() const;

  // What the others know of this node's id and cannot be a life of this process: it is later, and
  // at another address. Nothing is said against it before OutliveRival.
  const std::optional<NodeRecord>& rival() const { return rival_; }
  // No process has that life any more: this node begins one above it.
  void OutliveRival(Millis now);

  ViewEvents TakeEvents() { return std::exchange(events_, {}); }

 private:
  struct RunningSuspicion {
    Suspicion suspicion;
    Millis deadline;
  };

  void LearnAsSuspicion(const NodeRecord& death, const NodeId& accuser, Millis now);
  void LearnAboutSelf(const NodeRecord& record, Millis now);
  // A new life of this node, or its end.
  void TellOwnLife(Millis now);
  bool IsTooOld(const NodeRecord& record) const;
  bool IsConfirmation(const NodeRecord& record) const;
  void Confirm(const NodeRecord& record, Millis now);
  void Merge(const NodeRecord& record, bool pass_on, Millis now);
  void StartSuspicion(const NodeRecord& record, Millis now);
  void StopSuspicion(const NodeId& id);
  void PassOn(const NodeRecord& record);
  void LogChange(const NodeRecord& record);

  const DetectorOptions& options_;
  Outbox* const outbox_;
  OwnRecord own_;
  std::set<NodeId> replicas_;
  Membership members_;
  BroadcastQueue news_;
  std::map<NodeId, RunningSuspicion> suspicions_;
  std::set<std::pair<Millis, NodeId>> deadlines_;  // of suspicions_
  // Until then this node is a newcomer: others know already what it finds in a table.
  Millis newcomer_until_ = 0;
  ViewEvents events_;
  std::optional<NodeRecord> rival_;
};

}  // namespace trifecta::net
