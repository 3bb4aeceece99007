// What a register does where a majority is lost for good: RingRegister::Recover, and the answers to
// it.
#include <memory>
#include <utility>

#include "net/ring/ring_change.h"
#include "net/ring/ring_register.h"
#include "storage/base/text.h"

namespace trifecta::net {
namespace {

bool IsThere(const Member* member) {
  return member != nullptr && member->state != MemberState::kLeft;
}

}  // namespace

Status RingRegister::Recover(const NodeId& cluster, std::vector<NodeId> survivors, Millis deadline,
                             Millis now) {
  if (!ring_ || ring_ != state_.committed) {
    return {StatusCode::kUnavailable, "a newer ring is being installed"};
  }
  Result<Ring> next = net::Recover(*ring_, {}, cluster, survivors);
  if (!next.ok()) return next.status();
  const Member* own = next->Find(self_);
  if (!IsThere(own)) return {StatusCode::kInvalidArgument, "this node is not one of the survivors"};
  // A proposal under way waits for nodes that are lost. A ballot that it has not used yet is not
  // used by the next one either.
  Begin(RingProposal(ring_, std::make_shared<const Ring>(std::move(*next)), std::move(survivors)),
        deadline, now);
  return Status::Ok();
}

// The document is kept apart from what was accepted as the next one of this cluster: should the
// recovery come to nothing, and the others be back, that may have been agreed on.
void RingRegister::OnRecover(const NodeId& from, const RingMessage& message) {
  if (!TakesPart(from, message)) return;
  const Member* own = message.document->Find(self_);
  if (!IsThere(own)) return;
  RingMessage answer = MessageOf(RingMessageKind::kAccepted, message.epoch);
  answer.ballot = message.ballot;
  if (message.ballot < state_.promised) {
    answer.kind = RingMessageKind::kReject;
    answer.other = state_.promised;
    return Send(from, answer);
  }
  for (const Member& member : state_.committed->members) {
    const bool lost = IsThere(&member) && !IsThere(message.document->Find(member.id));
    if (!lost || !options_.is_live || !options_.is_live(member.id)) continue;
    answer.kind = RingMessageKind::kHeard;
    answer.other = {1, member.number};
    return Send(from, answer);
  }
  if (message.ballot > state_.promised || !state_.recovered ||
      *state_.recovered != *message.document) {
    state_.promised = message.ballot;
    state_.recovered = message.document;
    Persist();
  }
  SendDurably(from, answer);
}

void RingRegister::OnHeard(const NodeId& from, const RingMessage& message) {
  if (!proposal_ || !proposal_->recovers() || message.ballot != proposal_->ballot()) return;
  const Member* heard = ring_->Find(message.other.node);
  const Member* teller = ring_->Find(from);
  if (heard == nullptr || teller == nullptr) return;
  Conclude(ProposalOutcome::kRefused,
           StrCat("node ", heard->address, " is not lost, or has not been down long enough: node ",
                  teller->address, " considers it alive"));
}

// Whoever put it in force may have ended before all others heard of it.
void RingRegister::AskForRecovered(Millis now) {
  if (!state_.recovered || now < ask_recovered_at_) return;
  ask_recovered_at_ = now + options_.resend;
  RingMessage pull = MessageOf(RingMessageKind::kPull, state_.epoch());
  pull.cluster = state_.recovered->cluster_id;
  std::vector<NodeId> others = VotersOf(*state_.recovered);
  std::erase(others, self_);
  if (!others.empty()) Send(others[random_.Below(others.size())], pull);
}

}  // namespace trifecta::net
