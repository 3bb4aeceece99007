// How a register sends and receives. A document travels as what differs from one that the receiver
// has, and whole where it has none (net/ring/former_rings.h).
#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "net/ring/ring_register.h"
#include "storage/base/text.h"

namespace trifecta::net {

void RingRegister::Receive(const NodeId& from, std::string_view bytes, Millis now) {
  if (from == self_) return;  // nobody else speaks for this node
  const Result<RingMessage> message = DecodeRingMessage(bytes, options_.protocol, state_.committed);
  // Where this node is ahead of the sender, that one does not answer.
  if (message.status().code() == StatusCode::kNotFound) return Pull(from);
  if (!message.ok()) {
    outbox_->Log(LogLevel::kWarning, StrCat("from node ", from.ToString(), ": ",
                                            message.status().message(), "; message dropped"));
    return;
  }
  Handle(from, *message, now);
  Deliver(now);
}

void RingRegister::Pull(const NodeId& node, const Address& address) {
  if (node == self_) return;
  RingMessage pull = MessageOf(RingMessageKind::kPull, state_.epoch());
  pull.ticket = pull_ticket_;
  outbox_->messages.push_back({ItemKind::kRing, node, address, EncodeRingMessage(pull)});
}

void RingRegister::OnPull(const NodeId& from, const RingMessage& message) {
  if (!ring_ || ring_->epoch <= message.epoch) return;
  RingMessage answer = CommittedMessage(ring_);
  answer.ticket = message.ticket;
  const RingDifference* difference = former_.DifferenceTo(*ring_, message.epoch, message.checksum);
  outbox_->messages.push_back({ItemKind::kRing, from, {}, EncodeRingMessage(answer, difference)});
  if (!proposal_ || ballot_token_ || proposal_->phase() == RingProposal::Phase::kWaiting) return;
  // That node could not answer the proposal without this document: ask it again.
  const std::vector<NodeId> unanswered = proposal_->Unanswered();
  if (std::find(unanswered.begin(), unanswered.end(), from) != unanswered.end()) {
    SendNext({&from, 1}, proposal_->Message());
  }
}

RingMessage RingRegister::MessageOf(RingMessageKind kind, Epoch epoch) const {
  RingMessage message;
  message.kind = kind;
  if (state_.committed) message.cluster = state_.committed->cluster_id;
  message.epoch = epoch;
  if (kind == RingMessageKind::kPull && state_.committed && epoch == state_.epoch()) {
    message.checksum = ChecksumOf(*state_.committed);
  }
  return message;
}

RingMessage RingRegister::CommittedMessage(const RingPtr& ring) const {
  RingMessage message = MessageOf(RingMessageKind::kCommitted, ring->epoch);
  message.cluster = ring->cluster_id;
  message.document = ring;
  return message;
}

void RingRegister::Persist() {
  outbox_->persists.push_back({std::string(kFileName), EncodeRingState(state_), ++token_});
}

void RingRegister::Send(const NodeId& to, const RingMessage& message) {
  std::string bytes = EncodeRingMessage(message);
  if (to == self_) {
    to_self_.push_back(std::move(bytes));
  } else {
    outbox_->messages.push_back({ItemKind::kRing, to, {}, std::move(bytes)});
  }
}

void RingRegister::SendNext(std::span<const NodeId> nodes, const RingMessage& message) {
  if (nodes.empty()) return;
  std::optional<RingDifference> difference;
  if (message.document) difference = DifferenceOf(*ring_, *message.document);
  const std::string bytes = EncodeRingMessage(message, difference ? &*difference : nullptr);
  for (const NodeId& node : nodes) {
    if (node == self_) {
      to_self_.push_back(bytes);
    } else {
      outbox_->messages.push_back({ItemKind::kRing, node, {}, bytes});
    }
  }
}

void RingRegister::SendDurably(const NodeId& to, const RingMessage& message) {
  if (persisted_ == token_) return Send(to, message);
  replies_.push_back({token_, to, EncodeRingMessage(message)});
}

// What this node has sent to itself, the answers included.
void RingRegister::Deliver(Millis now) {
  while (!to_self_.empty()) {
    const std::string bytes = std::move(to_self_.front());
    to_self_.pop_front();
    const Result<RingMessage> message =
        DecodeRingMessage(bytes, options_.protocol, state_.committed);
    if (message.ok()) Handle(self_, *message, now);
  }
}

}  // namespace trifecta::net
