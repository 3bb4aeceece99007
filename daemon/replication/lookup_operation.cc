#include "daemon/replication/lookup_operation.h"

#include <algorithm>

#include "net/ring/preference.h"

namespace trifecta::replication {

LookupOperation::LookupOperation(std::string_view word, Consistency consistency, Millis deadline)
    : StatesOperation({&word, 1}, deadline, consistency) {}

void LookupOperation::Begin(Millis now, Actions* actions) {
  holders_.clear();
  behind_ = 0;
  widen_at_ = give_up_at_ = kNever;
  StatesOperation::Begin(now, actions);
}

void LookupOperation::TakeReply(uint32_t id, const Result<std::string_view>& reply, Millis now,
                                Actions* actions) {
  if (holders_.empty()) return StatesOperation::TakeReply(id, reply, now, actions);
  for (Holder& holder : holders_) {
    if (holder.call == id) return TakeRepairReply(&holder, reply, now, actions);
  }
}

void LookupOperation::Tick(Millis now, Actions* actions) {
  if (now >= widen_at_) WriteToAll(actions);
  if (holders_.empty()) return StatesOperation::Tick(now, actions);
  if (!IsPossible() || now >= give_up_at_) GiveUpRepair();
}

Millis LookupOperation::due() const {
  return holders_.empty() ? cover().next_due() : std::min(widen_at_, give_up_at_);
}

void LookupOperation::OnMerged(Millis now, Actions* actions) {
  const net::OwnerSets owners = net::OwnersFor(view().partition(cover().partitions().front()));
  // A read that needs fewer replicas than a write must not depend on one.
  const bool is_weak =
      context().options().consistency == Consistency::kOne ||
      cover().needed(0) < view().WritesNeeded(owners.read.size(), Consistency::kQuorum);
  settled_ = is_weak || lookup().stamp.empty() || unsettled().empty();
  if (divergent().empty()) return Answer(Status::Ok());
  BeginRepair(now, actions);
}

// Repair -----------------------------------------------------------------------------------------

void LookupOperation::BeginRepair(Millis now, Actions* actions) {
  const net::Partition& partition = view().partition(cover().partitions().front());
  const net::OwnerSets sets = net::OwnersFor(partition);
  for (const NodeNumber node : net::PreferenceList(partition)) {
    holders_.push_back(
        {node, net::Contains(sets.read, node), net::Contains(sets.also_write, node)});
  }
  for (size_t i = 0; i < cover().sources().size(); ++i) {
    if (cover().source(i).state != SourceState::kAnswered) continue;
    const auto holder = std::find_if(holders_.begin(), holders_.end(), [&](const Holder& one) {
      return one.node == cover().source(i).node;
    });
    const Lookup& held = HeldBy(i).front();
    holder->holds = holder->asked = held.known && !Adds(lookup(), held);
    if (!holder->holds) WriteTo(&*holder, actions);
  }
  for (Holder& holder : holders_) {
    if (holder.also) WriteTo(&holder, actions);
  }
  widen_at_ = now + kHedgeDefault;
}

void LookupOperation::WriteTo(Holder* holder, Actions* actions) {
  if (holder->asked || !view().IsLive(holder->node)) return;
  holder->asked = true;
  const WriteRequest request = FencedWrite(*view().ring, {Entry(words().front(), lookup())});
  holder->call = context().Send(holder->node, ItemClass::kWrite, Encode(request),
                                context().options().deadline, actions);
}

void LookupOperation::WriteToAll(Actions* actions) {
  widen_at_ = kNever;
  for (Holder& holder : holders_) WriteTo(&holder, actions);
}

// R of the owners that are read hold it; while the partition moves, W of those that will be read
// afterwards as well.
bool LookupOperation::IsRepaired(bool counts_full) const {
  size_t read = 0, also = 0, also_copies = 0;
  for (const Holder& holder : holders_) {
    const bool counts = holder.holds || (counts_full && holder.is_full);
    if (holder.read && counts) ++read;
    if (holder.also && counts) ++also;
    if (holder.also) ++also_copies;
  }
  if (read < cover().needed(0)) return false;
  return also_copies == 0 ||
         also >= view().WritesNeeded(also_copies, context().options().consistency);
}

void LookupOperation::TakeRepairReply(Holder* holder, const Result<std::string_view>& reply,
                                      Millis now, Actions* actions) {
  if (reply.status().code() == StatusCode::kTimeout) return;  // the deadline has come
  holder->call = 0;
  ReplyHead head{Refusal::kFailed, 0, {}};
  WriteReply outcomes;
  if (!reply.ok() || !Decode(*reply, &head, &outcomes).ok()) head.refusal = Refusal::kFailed;
  if (head.refusal == Refusal::kStale && context().AwaitView(holder->node, head.epoch, actions)) {
    return;
  }
  holder->holds = head.refusal == Refusal::kNone;
  holder->is_full = head.refusal == Refusal::kDiskFull;
  if (!holder->holds) WriteToAll(actions);
  if (give_up_at_ == kNever && IsRepaired(true))
    give_up_at_ = EndOfPatience(now, context().options().deadline);
  if (head.refusal == Refusal::kBehind && ++behind_ <= kBehindRetriesMax) {
    holder->asked = false;
    widen_at_ = now + kBehindPause;
  }
  if (IsRepaired(false)) return Answer(Status::Ok());
  if (!IsPossible()) GiveUpRepair();
}

bool LookupOperation::IsPossible() const {
  return widen_at_ != kNever || std::any_of(holders_.begin(), holders_.end(),
                                            [](const Holder& one) { return one.call != 0; });
}

// Reads go on when disks are full: what was acknowledged is on enough replicas already.
void LookupOperation::GiveUpRepair() {
  lacks_room_ = IsRepaired(true);
  if (lacks_room_) return Answer(Status::Ok());
  Answer({StatusCode::kUnavailable,
          "read repair failed: the replicas of the word differ, and too few can store its latest "
          "state"});
}

}  // namespace trifecta::replication
