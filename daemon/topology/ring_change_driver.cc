#include "daemon/topology/ring_change_driver.h"

#include <algorithm>
#include <utility>

#include "net/ring/ring_change.h"
#include "storage/base/text.h"

namespace trifecta::replication {

using net::MoveStep;
using net::NodeNumber;
using net::Partition;
using net::Ring;

namespace {

// The last first: what is nearly done does not wait for what has begun.
constexpr MoveStep kStepsBackwards[] = {MoveStep::kCleanUp,          MoveStep::kUseNew,
                                        MoveStep::kWriteBothReadNew, MoveStep::kStreaming,
                                        MoveStep::kWriteBothReadOld, MoveStep::kPlanned};

// So many patiences a leave waits for owners that are gone before it is given up: a minute by
// default, in which machines that lost their power are back.
constexpr net::Millis kHeldUpPatiences = 30;

MoveStep After(MoveStep step) {
  return step == MoveStep::kCleanUp ? MoveStep::kNone
                                    : static_cast<MoveStep>(static_cast<uint8_t>(step) + 1);
}

std::optional<Ring> Taken(Result<Ring> next) {
  if (!next.ok()) return std::nullopt;
  return std::move(*next);
}

std::string_view StepName(MoveStep step) {
  switch (step) {
    case MoveStep::kNone:
      return "done";
    case MoveStep::kPlanned:
      return "planned";
    case MoveStep::kWriteBothReadOld:
      return "writing to old and new replicas";
    case MoveStep::kStreaming:
      return "streaming";
    case MoveStep::kWriteBothReadNew:
      return "copied";
    case MoveStep::kUseNew:
      return "switched";
    case MoveStep::kCleanUp:
      return "cleaning up";
  }
  return "unknown";
}

}  // namespace

void RingChangeDriver::OnRing(net::RingPtr ring) {
  const net::Epoch before = ring_ ? ring_->epoch : 0;
  ring_ = std::move(ring);
  planned_.clear();
  const net::Epoch session = ring_->change ? ring_->change->session : 0;
  if (session != session_) {
    session_ = session;
    giving_up_ = false;
    streamed_.clear();
    waiting_since_.clear();
    held_up_since_.reset();
    read_new_.clear();
    saw_all_ = ring_->epoch == session;
  } else if (ring_->epoch != before + 1) {
    saw_all_ = false;
  }
  for (uint32_t i = 0; i < ring_->partitions.size(); ++i) {
    if (ring_->partitions[i].step == MoveStep::kWriteBothReadNew) read_new_.insert(i);
  }
}

void RingChangeDriver::NoteRecorded(NodeNumber node, net::Epoch epoch) {
  net::Epoch& known = recorded_[node];
  known = std::max(known, epoch);
}

void RingChangeDriver::NoteStreamed(NodeNumber node, net::Epoch session,
                                    std::span<const uint32_t> partitions) {
  if (session == 0 || session != session_) return;
  streamed_[node].insert(partitions.begin(), partitions.end());
}

void RingChangeDriver::GiveUp(net::Epoch session) {
  if (session != 0 && session == session_) giving_up_ = true;
}

std::optional<Ring> RingChangeDriver::Next(net::Millis now) {
  if (!under_way()) return std::nullopt;
  if (giving_up_ && IsUndecided()) return StepTowardsGivingUp();
  if (std::optional<Ring> next = Advance(now)) {
    held_up_since_.reset();
    return next;
  }
  if (std::optional<Ring> next = GoOnWithout(now)) return next;
  return Finish();
}

// Where every partition that moves has its new owners, all that is left is to finish.
bool RingChangeDriver::IsUndecided() const {
  return std::any_of(ring_->partitions.begin(), ring_->partitions.end(), [](const Partition& one) {
    return one.step > MoveStep::kNone && one.step < MoveStep::kUseNew;
  });
}

bool RingChangeDriver::Has(NodeNumber node, net::Epoch epoch) const {
  const auto known = recorded_.find(node);
  return known != recorded_.end() && known->second >= epoch;
}

bool RingChangeDriver::IsRecorded(const Partition& partition) const {
  std::vector<NodeNumber> recorded;
  for (const auto* nodes : {&partition.owners, &partition.targets}) {
    for (const NodeNumber node : *nodes) {
      if (Has(node, partition.changed)) recorded.push_back(node);
    }
  }
  if (StepIsRecorded(partition, recorded, QuorumsOf(*ring_, partition.owners.size()),
                     QuorumsOf(*ring_, partition.targets.size()))) {
    return true;
  }
  // Where one copy makes a read, every owner has to know. One that is being removed never will:
  // whoever removes it has said that it is gone, and so that nobody reads there.
  const auto known = [&](NodeNumber node) {
    return net::Contains(recorded, node) ||
           (IsGone(node) && ring_->Find(node)->state == net::MemberState::kLeaving);
  };
  return std::all_of(partition.owners.begin(), partition.owners.end(), known) &&
         std::all_of(partition.targets.begin(), partition.targets.end(), known);
}

bool RingChangeDriver::IsRecordedByAll(const Partition& partition) const {
  const auto has = [&](NodeNumber node) { return Has(node, partition.changed); };
  return std::all_of(partition.owners.begin(), partition.owners.end(), has) &&
         std::all_of(partition.targets.begin(), partition.targets.end(), has);
}

// What it was to fetch, which may be nothing. One that is gone is waited for only where reads need
// what it fetches.
bool RingChangeDriver::HasFetched(uint32_t index, NodeNumber target) const {
  const Partition& partition = ring_->partitions[index];
  const net::Quorums of_owners = QuorumsOf(*ring_, partition.owners.size());
  const net::Quorums of_targets = QuorumsOf(*ring_, partition.targets.size());
  const auto fetches = IsGone(target) ? net::HasToFetch : net::Fetches;
  if (!fetches(partition, target, of_owners, of_targets)) return true;
  const auto found = streamed_.find(target);
  return found != streamed_.end() && found->second.contains(index);
}

bool RingChangeDriver::IsStreamed(uint32_t index) const {
  const std::vector<NodeNumber>& targets = ring_->partitions[index].targets;
  return std::all_of(targets.begin(), targets.end(),
                     [&](NodeNumber target) { return HasFetched(index, target); });
}

bool RingChangeDriver::IsDone(uint32_t index) const {
  const Partition& partition = ring_->partitions[index];
  if (!IsRecorded(partition)) return false;
  if (partition.step == MoveStep::kStreaming) return IsStreamed(index);
  // From the next step on, writes may need the node that joins.
  const net::Member* node = ring_->Find(ring_->change->node);
  return partition.step != MoveStep::kPlanned || node == nullptr ||
         !net::Contains(partition.targets, node->number) || Has(node->number, partition.changed);
}

RingChangeDriver::Batch RingChangeDriver::ReadyAt(MoveStep step) const {
  Batch batch;
  for (uint32_t i = 0; i < ring_->partitions.size(); ++i) {
    if (ring_->partitions[i].step != step) continue;
    if (IsDone(i)) {
      batch.ready.push_back(i);
    } else {
      batch.all = false;
    }
    batch.smooth = batch.smooth && IsRecordedByAll(ring_->partitions[i]);
  }
  return batch;
}

std::optional<Ring> RingChangeDriver::Advance(net::Millis now) {
  for (const MoveStep step : kStepsBackwards) {
    const Batch batch = ReadyAt(step);
    if (batch.ready.empty()) {
      waiting_since_.erase(step);
      continue;
    }
    const net::Millis since = waiting_since_.emplace(step, now).first->second;
    const net::Millis wait = !batch.all ? patience_ : batch.smooth ? 0 : patience_ / 4;
    // A holder or one of its grantors has recorded the step, so no lease is renewed any more.
    if (step == MoveStep::kPlanned && std::exchange(planned_, batch.ready) != batch.ready)
      leases_end_ = now + lease_time_;
    if (now >= since + wait && (step != MoveStep::kPlanned || now >= leases_end_)) {
      waiting_since_.erase(step);
      return Taken(AdvanceMoves(*ring_, batch.ready, After(step)));
    }
  }
  return std::nullopt;
}

// Whether the partition cannot take its next step because of nodes that are gone, and of no others.
bool RingChangeDriver::WaitsForGone(uint32_t index) const {
  const Partition& partition = ring_->partitions[index];
  if (!IsRecorded(partition)) {
    const auto known = [&](NodeNumber node) {
      return Has(node, partition.changed) || IsGone(node);
    };
    return std::all_of(partition.owners.begin(), partition.owners.end(), known) &&
           std::all_of(partition.targets.begin(), partition.targets.end(), known);
  }
  if (partition.step != MoveStep::kStreaming) return false;
  // A stream reads as many owners as a read.
  const auto there = std::count_if(partition.owners.begin(), partition.owners.end(),
                                   [this](NodeNumber owner) { return !IsGone(owner); });
  return static_cast<size_t>(there) < QuorumsOf(*ring_, partition.owners.size()).reads ||
         std::any_of(partition.targets.begin(), partition.targets.end(), [&](NodeNumber target) {
           return IsGone(target) && !HasFetched(index, target);
         });
}

// The document by which a change goes on that only nodes that are gone hold up.
std::optional<Ring> RingChangeDriver::GoOnWithout(net::Millis now) {
  bool target_gone = false;
  bool can_go_back = true;
  for (uint32_t i = 0; i < ring_->partitions.size(); ++i) {
    const Partition& partition = ring_->partitions[i];
    if (partition.step == MoveStep::kNone) continue;
    // What was streamed is streamed again for a change that is planned anew: so whatever can finish
    // finishes first.
    if (IsDone(i) || !WaitsForGone(i)) {
      held_up_since_.reset();
      return std::nullopt;
    }
    can_go_back = can_go_back && CanGoBack(i);
    target_gone =
        target_gone ||
        (partition.step <= MoveStep::kStreaming &&
         std::any_of(partition.targets.begin(), partition.targets.end(),
                     [&](NodeNumber node) { return IsGone(node) && !HasFetched(i, node); }));
  }
  if (!IsUndecided()) return std::nullopt;
  // A node that is gone while it joins, and with it the whole change, is given up by MemberMoves.
  const net::Member* node = ring_->Find(ring_->change->node);
  const bool joins = node != nullptr && node->state == net::MemberState::kJoining;
  if (joins && IsGone(node->number)) return std::nullopt;
  if (target_gone && can_go_back) {
    if (std::optional<Ring> next = Taken(PlanAnew(*ring_, gone_))) return next;
  }
  if (!held_up_since_) held_up_since_ = now;
  // Owners that have not fetched what others have may lack acknowledged words. Where one of them is
  // gone for good, an operator recovers the cluster once more.
  if (ring_->change->kind == net::RingChangeKind::kRecover) return std::nullopt;
  if (joins || now < *held_up_since_ + kHeldUpPatiences * patience_) return std::nullopt;
  giving_up_ = true;
  return StepTowardsGivingUp();
}

// A partition that was read at its targets goes back only when that it is not any more is recorded.
bool RingChangeDriver::CanGoBack(uint32_t index) const {
  const Partition& partition = ring_->partitions[index];
  const bool was_read = !saw_all_ || read_new_.contains(index);
  return partition.step != MoveStep::kStreaming || !was_read || IsRecorded(partition);
}

// First no partition may be read at its targets any more; then all go back at once.
std::optional<Ring> RingChangeDriver::StepTowardsGivingUp() const {
  std::vector<uint32_t> read_new;
  for (uint32_t i = 0; i < ring_->partitions.size(); ++i) {
    if (ring_->partitions[i].step == MoveStep::kWriteBothReadNew) read_new.push_back(i);
    if (!CanGoBack(i)) return std::nullopt;
  }
  return Taken(read_new.empty() ? AbortChange(*ring_) : StepBack(*ring_, read_new));
}

// A member that joins must have a document on disk before it is given a vote. One that owns a
// partition has one: none goes beyond its first step before (IsDone). A driver that was restarted
// since has not heard so, and never will where that member has died.
std::optional<Ring> RingChangeDriver::Finish() const {
  const net::Member* node = ring_->Find(ring_->change->node);
  const bool joins = node != nullptr && node->state == net::MemberState::kJoining;
  if (joins && !Has(node->number, session_) &&
      std::none_of(ring_->partitions.begin(), ring_->partitions.end(),
                   [node](const auto& one) { return net::Contains(one.owners, node->number); })) {
    return giving_up_ ? Taken(AbortChange(*ring_)) : std::nullopt;
  }
  return Taken(FinishChange(*ring_));
}

std::string RingChangeDriver::Describe() const {
  if (!under_way()) return "";
  std::map<MoveStep, size_t> counts;
  for (const Partition& partition : ring_->partitions) ++counts[partition.step];
  std::string text = DescribeChange(*ring_, ring_->change->node.ToString(), "another node");
  for (const auto& [step, count] : counts) {
    if (step != MoveStep::kNone) {
      text += StrCat(", ", count, count == 1 ? " partition " : " partitions ", StepName(step));
    }
  }
  return text;
}

}  // namespace trifecta::replication
