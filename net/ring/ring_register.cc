#include "net/ring/ring_register.h"

#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

#include "net/ring/ring_change.h"
#include "storage/base/check.h"
#include "storage/base/text.h"

namespace trifecta::net {
namespace {

bool IsLive(const Member* member) {
  return member != nullptr && member->state != MemberState::kLeft;
}

}  // namespace

RingRegister::RingRegister(const NodeId& self, std::string cluster_name, uint64_t seed,
                           Outbox* outbox, const RingRegisterOptions& options)
    : self_(self),
      cluster_name_(std::move(cluster_name)),
      options_(options),
      random_(seed),
      outbox_(outbox),
      pull_ticket_(random_.Next() | 1) {}

Status RingRegister::Restore(std::string_view bytes) {
  Result<RingState> state = DecodeRingState(bytes, options_.protocol);
  if (!state.ok()) return state.status();
  if (state->committed && state->committed->cluster_name != cluster_name_) {
    return {StatusCode::kInvalidArgument,
            StrCat("the data directory belongs to cluster '", state->committed->cluster_name,
                   "', but the configuration says '", cluster_name_, "'")};
  }
  state_ = std::move(*state);
  ring_ = state_.committed;
  if (ring_) recall_.emplace(self_, ring_, random_.Next() | 1);
  if (recall_ && recall_->silent().empty()) recall_.reset();
  return Status::Ok();
}

Status RingRegister::Install(const Ring& ring) {
  TRIFECTA_RETURN_IF_ERROR(CheckRing(ring));
  if (ring.epoch <= state_.epoch() || ring.cluster_name != cluster_name_ ||
      (state_.committed && ring.cluster_id != state_.committed->cluster_id)) {
    return {StatusCode::kInvalidArgument,
            StrCat("ring epoch ", ring.epoch, " of cluster '", ring.cluster_name,
                   "' cannot replace epoch ", state_.epoch(), " of '", cluster_name_, "'")};
  }
  Learn(std::make_shared<const Ring>(ring));
  return Status::Ok();
}

Status RingRegister::Propose(const Ring& next, Millis deadline, Millis now) {
  const auto unavailable = [](const char* why) { return Status(StatusCode::kUnavailable, why); };
  if (proposal_) return unavailable("this node is already proposing another ring change");
  if (ring_ != state_.committed) return unavailable("a newer ring is being installed");
  if (!ring_ || !IsLive(ring_->Find(self_))) return unavailable("this node is not in the ring");
  if (recall_ && !recall_->knows_ballots()) {
    return unavailable(
        "this node has just started and is recovering the consensus state from its peers");
  }
  TRIFECTA_RETURN_IF_ERROR(CheckSuccessor(*ring_, next));
  Begin(RingProposal(ring_, std::make_shared<const Ring>(next)), deadline, now);
  return Status::Ok();
}

void RingRegister::Begin(RingProposal proposal, Millis deadline, Millis now) {
  proposal_.reset();
  proposal_.emplace(std::move(proposal));
  result_.reset();
  deadline_ = deadline;
  losses_ = 0;
  BeginAttempt();
  Deliver(now);
}

std::optional<ProposalResult> RingRegister::TakeResult() {
  return std::exchange(result_, std::nullopt);
}

void RingRegister::TickFarewell(Millis now) {
  if (farewell_ && now >= farewell_due_) AskFarewell(now);
  if (farewell_) JudgeFarewell(now);
}

void RingRegister::Tick(Millis now) {
  TickFarewell(now);
  if (recall_) AskForVotes(now);
  if (!proposal_) return AskForRecovered(now);
  if (now >= deadline_) return ConcludeByDeadline();
  if (now < next_ || ballot_token_) return;
  if (proposal_->phase() == RingProposal::Phase::kWaiting) {
    BeginAttempt();
  } else {
    SendPhase(now);
  }
  Deliver(now);
}

void RingRegister::OnPersisted(uint64_t token, Millis now) {
  persisted_ = std::max(persisted_, token);
  while (!learned_.empty() && learned_.front().token <= persisted_) {
    // A node that goes back to an older document may accept what that one allows and the newer one
    // does not.
    TRIFECTA_CHECK(!ring_ || learned_.front().ring->epoch > ring_->epoch);
    if (ring_) former_.Add(*ring_);
    ring_ = std::move(learned_.front().ring);
    learned_.pop_front();
  }
  while (!replies_.empty() && replies_.front().token <= persisted_) {
    SendBytes(replies_.front().to, std::move(replies_.front().bytes));
    replies_.pop_front();
  }
  ConcludeByRing();
  if (ballot_token_ && *ballot_token_ <= persisted_) SaveBallotDone(now);
  Deliver(now);
}

void RingRegister::Handle(const NodeId& from, const RingMessage& message, Millis now) {
  const bool pulls = message.kind == RingMessageKind::kPull;
  const bool recovered = state_.recovered && message.cluster == state_.recovered->cluster_id;
  if (recovered && message.kind == RingMessageKind::kCommitted) {
    if (IsLive(state_.recovered->Find(from))) Learn(message.document);
    return;
  }
  if (state_.committed && message.cluster != state_.committed->cluster_id &&
      !(pulls && message.cluster.is_zero())) {
    // Nodes that were given up for lost, and are back, ask for ever.
    outbox_->Log(LogLevel::kDebug, StrCat("node ", from.ToString(), " belongs to another cluster (",
                                          message.cluster.ToString(), "); message dropped"));
    return;
  }
  switch (message.kind) {
    case RingMessageKind::kPrepare:
    case RingMessageKind::kGather:
      return OnPrepare(from, message);
    case RingMessageKind::kAccept:
      return OnAccept(from, message);
    case RingMessageKind::kPromise:
    case RingMessageKind::kAccepted:
      return OnAnswer(from, message, now);
    case RingMessageKind::kReject:
      return OnReject(message, now);
    case RingMessageKind::kRecover:
      return OnRecover(from, message);
    case RingMessageKind::kHeard:
      return OnHeard(from, message);
    case RingMessageKind::kRecall:
      return OnRecall(from, message);
    case RingMessageKind::kRecalled:
      return OnRecalled(from, message, now);
    case RingMessageKind::kCommitted:
      return OnCommitted(from, message, now);
    case RingMessageKind::kPull:
      return OnPull(from, message);
  }
}

// Whether this node is where the proposer thinks that it is; else tells it, or asks for what is
// missing.
bool RingRegister::TakesPart(const NodeId& from, const RingMessage& message) {
  if (message.epoch <= state_.epoch()) {
    if (ring_ && ring_->epoch >= message.epoch) Send(from, CommittedMessage(ring_));
    return false;
  }
  if (message.epoch > state_.epoch() + 1 || !state_.committed) {
    RingMessage pull = MessageOf(RingMessageKind::kPull, state_.epoch());
    pull.cluster = message.cluster;
    Send(from, pull);
    return false;
  }
  const Member* proposer = state_.committed->Find(from);
  return IsLive(proposer) && proposer->number == message.ballot.node;
}

// Survivors of a lost majority go on whatever they have forgotten: nobody is left who could tell.
void RingRegister::OnPrepare(const NodeId& from, const RingMessage& message) {
  if (!TakesPart(from, message)) return;
  if (recall_ && message.kind == RingMessageKind::kPrepare) return;
  RingMessage answer = MessageOf(RingMessageKind::kPromise, message.epoch);
  answer.ballot = message.ballot;
  if (message.ballot < state_.promised) return Reject(from, answer);
  if (message.ballot > state_.promised) {
    state_.promised = message.ballot;
    Persist();
  }
  answer.other = state_.accepted;
  answer.document = state_.proposed;
  SendDurably(from, answer);
}

void RingRegister::OnAccept(const NodeId& from, const RingMessage& message) {
  if (!TakesPart(from, message) || recall_) return;
  RingMessage answer = MessageOf(RingMessageKind::kAccepted, message.epoch);
  answer.ballot = message.ballot;
  if (message.ballot < state_.promised) return Reject(from, answer);
  // What no learner would take must not be agreed on.
  if (!MayFollow(from, *message.document)) return;
  if (message.ballot == state_.accepted && *message.document != *state_.proposed) {
    outbox_->Log(LogLevel::kError,
                 StrCat("node ", from.ToString(), " proposed two rings for epoch ", message.epoch,
                        " with the same ballot: it has lost its file '", kFileName,
                        "'; rejecting the second"));
    return;
  }
  if (message.ballot > state_.accepted) {
    state_.promised = message.ballot;
    state_.accepted = message.ballot;
    state_.proposed = message.document;
    Persist();
  }
  SendDurably(from, answer);
}

void RingRegister::Reject(const NodeId& proposer, RingMessage answer) {
  answer.kind = RingMessageKind::kReject;
  answer.other = state_.promised;
  Send(proposer, answer);
}

void RingRegister::OnReject(const RingMessage& message, Millis now) {
  highest_counter_ = std::max(highest_counter_, message.other.counter);
  if (!proposal_ || proposal_->phase() == RingProposal::Phase::kWaiting) return;
  if (message.ballot == proposal_->ballot() && message.epoch == proposal_->mine()->epoch) {
    BackOff(now);
  }
}

void RingRegister::OnAnswer(const NodeId& from, const RingMessage& message, Millis now) {
  if (!proposal_ || ballot_token_ || !proposal_->Take(from, message)) return;
  if (proposal_->phase() == RingProposal::Phase::kAccepting) return SendPhase(now);
  // This node's promise to another one who recovers the cluster may be what that one needed last.
  if (proposal_->recovers() && state_.promised != proposal_->ballot()) return BackOff(now);
  SpreadChosen();
  // A node that has left ends. The last but one would take with it what was chosen, and the vote
  // that the last one needs to find that out. So it asks again, until the others tell it.
  if (!IsLive(proposal_->value()->Find(self_))) return BackOff(now);
  Learn(proposal_->value());
}

void RingRegister::OnCommitted(const NodeId& from, const RingMessage& message, Millis now) {
  const RingPtr& ring = message.document;
  if (!MayLearn(from, message)) return;
  if (IsDroppedBy(*ring)) {
    dropped_ |= ring->epoch > state_.epoch();
    return;
  }
  const bool left =
      state_.committed && IsLive(state_.committed->Find(self_)) && !IsLive(ring->Find(self_));
  if (farewell_ && message.ticket == farewell_->ticket()) farewell_->Take(from, ring, left);
  if (!left) return Learn(ring);
  if (!farewell_) {
    std::vector<NodeId> others = VotersOf(*state_.committed);
    std::erase(others, self_);
    farewell_.emplace(std::move(others), random_.Next() | 1, now);
    AskFarewell(now);
  }
  JudgeFarewell(now);
}

// Epoch 0 has each voter answer, also one that goes by the same document as this node.
void RingRegister::AskFarewell(Millis now) {
  farewell_due_ = now + options_.resend;
  RingMessage pull = MessageOf(RingMessageKind::kPull, 0);
  pull.ticket = farewell_->ticket();
  for (const NodeId& voter : farewell_->Unconfirmed()) Send(voter, pull);
}

void RingRegister::JudgeFarewell(Millis now) {
  const Farewell::Verdict verdict = farewell_->Judge(now);
  if (verdict == Farewell::Verdict::kOpen) return;
  const RingPtr ring = farewell_->ring();
  farewell_.reset();
  if (verdict == Farewell::Verdict::kLeft) return Learn(ring);
  disputed_ = true;
  outbox_->Log(LogLevel::kWarning,
               "a peer reports that this node has left the cluster, but a majority of the other "
               "members does not confirm it");
}

bool RingRegister::IsDroppedBy(const Ring& ring) const {
  const Member* own = state_.committed ? state_.committed->Find(self_) : nullptr;
  if (own == nullptr || !own->is_search_node()) return false;
  const Member* later = ring.Find(self_);
  return later == nullptr || later->number != own->number;
}

// A node without a document takes one of the cluster that it is configured for, in which it is
// joining or a search node. Not one in which it has a vote: then it had a document once and has
// lost what it promised.
bool RingRegister::MayLearn(const NodeId& from, const RingMessage& message) const {
  const Ring& ring = *message.document;
  if (!state_.committed) {
    const Member* member = ring.Find(self_);
    return ring.cluster_name == cluster_name_ && IsLive(member) && !Votes(*member) &&
           IsLive(ring.Find(from));
  }
  const bool asked = message.ticket == pull_ticket_;
  if (!IsLive(state_.committed->Find(from)) && !(asked && IsLive(ring.Find(from)))) return false;
  if (ring.epoch == state_.epoch() + 1) return MayFollow(from, ring);
  if (ring.epoch <= state_.epoch() || MayDescend(*state_.committed, ring)) return true;
  outbox_->Log(LogLevel::kError,
               StrCat("node ", from.ToString(), " has a ring of epoch ", ring.epoch,
                      " that does not descend from this node's ring of epoch ", state_.epoch(),
                      ": nodes restored from old snapshots have diverged; ignoring it"));
  return false;
}

// Whether `ring` may be the document after the one in force.
bool RingRegister::MayFollow(const NodeId& from, const Ring& ring) const {
  const Status follows = CheckSuccessor(*state_.committed, ring);
  if (follows.ok()) return true;
  outbox_->Log(LogLevel::kError,
               StrCat("node ", from.ToString(), " has a ring of epoch ", ring.epoch,
                      " that cannot follow this node's: ", follows.message(), "; ignoring it"));
  return false;
}

void RingRegister::Learn(const RingPtr& ring) {
  if (ring->epoch == state_.epoch() && *ring != *state_.committed) {
    outbox_->Log(
        LogLevel::kError,
        StrCat("two different rings of epoch ", ring->epoch,
               " are in effect: a recovery was forced while other nodes were alive, or a node has ",
               "lost its file '", kFileName, "'; stop the nodes of one side and empty ",
               "their data directories"));
  }
  if (ring->epoch <= state_.epoch()) return;
  disputed_ = false;
  farewell_.reset();  // by an earlier document; those who go by a later one will say so again
  state_.committed = ring;
  state_.promised = Ballot();
  state_.accepted = Ballot();
  state_.proposed.reset();
  state_.recovered.reset();
  if (recall_) recall_->OnRing(ring);
  recall_due_ = 0;
  Persist();
  learned_.push_back({ring, token_});
}

// A ballot is on disk before it is used: after a crash the same one must not stand for another
// document.
void RingRegister::BeginAttempt() {
  highest_counter_ = std::max({highest_counter_, state_.last_counter, state_.promised.counter});
  if (highest_counter_ >= kBallotCounterMax) return ConcludeByDeadline();
  state_.last_counter = highest_counter_ + 1;
  Persist();
  ballot_token_ = token_;
}

void RingRegister::SaveBallotDone(Millis now) {
  ballot_token_.reset();
  proposal_->BeginAttempt({state_.last_counter, ring_->Find(self_)->number});
  SendPhase(now);
}

void RingRegister::SendPhase(Millis now) {
  SendNext(proposal_->Unanswered(), proposal_->Message());
  next_ = now + options_.resend;
}

// To the voters, a member that joins and a search node that changes; the others hear of the new
// epoch by gossip.
void RingRegister::SpreadChosen() {
  const RingPtr& ring = proposal_->value();
  std::vector<NodeId> nodes = proposal_->Asked();
  for (const Member& member : ring->members) {
    const bool told = std::find(nodes.begin(), nodes.end(), member.id) != nodes.end();
    const Member* before = ring_->Find(member.number);
    const bool changes = member.is_search_node() && (before == nullptr || *before != member);
    if (told || !(member.state == MemberState::kJoining || changes)) continue;
    if (before != nullptr) {
      nodes.push_back(member.id);
    } else {
      Send(member.id, CommittedMessage(ring));  // it has no document yet
    }
  }
  std::erase(nodes, self_);
  SendNext(nodes, CommittedMessage(ring));
}

void RingRegister::BackOff(Millis now) {
  proposal_->EndAttempt();
  const Millis most =
      std::min(options_.backoff_most, options_.backoff_first << std::min(losses_, 16u));
  ++losses_;
  next_ = now + 1 + random_.Below(most);
}

void RingRegister::Conclude(ProposalOutcome outcome, std::string reason) {
  result_ = ProposalResult{outcome, proposal_->mine(), std::move(reason)};
  proposal_.reset();
  ballot_token_.reset();
}

// Whatever document is in force at the proposal's epoch, or later, ends it.
void RingRegister::ConcludeByRing() {
  if (!proposal_ || !ring_ || ring_->epoch < proposal_->mine()->epoch) return;
  if (ring_->epoch > proposal_->mine()->epoch) {
    return Conclude(ProposalOutcome::kUnknown,
                    StrCat("ring epoch ", ring_->epoch, " is already in effect"));
  }
  if (*ring_ == *proposal_->mine()) return Conclude(ProposalOutcome::kAgreed, "");
  Conclude(ProposalOutcome::kLost,
           StrCat("another ring change was committed first, as epoch ", ring_->epoch));
}

void RingRegister::ConcludeByDeadline() {
  std::string missing;
  for (const NodeId& node : proposal_->Unanswered()) missing += StrCat(" ", node.ToString());
  Conclude(proposal_->mine_is_out() ? ProposalOutcome::kUnknown : ProposalOutcome::kLost,
           StrCat("a majority of the voting members did not respond in time; no response from:",
                  missing.empty() ? " none" : missing));
}

// Recalling votes after a start (net/ring/recall.h) -----------------------------------------------

// Also where it votes again already: better late than never.
void RingRegister::OnRolledBack() {
  if (!ring_) return;
  if (!recall_) recall_.emplace(self_, state_.committed, random_.Next() | 1);
  recall_->OnRolledBack();
}

// A node that does not have the document before has not voted on this one.
void RingRegister::OnRecall(const NodeId& from, const RingMessage& message) {
  if (message.epoch <= state_.epoch()) {
    if (ring_ && ring_->epoch >= message.epoch) Send(from, CommittedMessage(ring_));
    return;
  }
  RingMessage answer = MessageOf(RingMessageKind::kRecalled, message.epoch);
  answer.cluster = message.cluster;
  answer.ticket = message.ticket;
  if (message.epoch == state_.epoch() + 1) {
    answer.ballot = state_.promised;
    answer.other = state_.accepted;
    answer.document = state_.proposed;
    if (proposal_ && proposal_->mine()->epoch == message.epoch) {
      answer.ballot = std::max(answer.ballot, proposal_->ballot());
      const bool asks = proposal_->phase() == RingProposal::Phase::kAccepting;
      if (asks && !proposal_->recovers() && proposal_->ballot() > answer.other) {
        answer.other = proposal_->ballot();
        answer.document = proposal_->value();
      }
    }
  }
  Send(from, answer);
}

void RingRegister::OnRecalled(const NodeId& from, const RingMessage& message, Millis now) {
  if (!recall_ || message.ticket != recall_->ticket()) return;
  if (message.epoch != state_.epoch() + 1) return;
  recall_->Take(from, message);
  highest_counter_ = std::max(highest_counter_, recall_->promised().counter);
  if (recall_->IsOver(recall_since_, now)) EndRecall();
}

void RingRegister::AskForVotes(Millis now) {
  if (recall_since_ == 0) recall_since_ = now;
  if (recall_->IsOver(recall_since_, now)) return EndRecall();
  if (now < recall_due_) return;
  recall_due_ = now + options_.resend;
  RingMessage question = MessageOf(RingMessageKind::kRecall, state_.epoch() + 1);
  question.ticket = recall_->ticket();
  for (const NodeId& node : recall_->silent()) Send(node, question);
}

// What the others have told goes to the disk with the next promise, which nobody hears of before.
void RingRegister::EndRecall() {
  const Recall recall = *std::exchange(recall_, std::nullopt);
  const bool more = recall.accepted() > state_.accepted && MayFollow(self_, *recall.proposed());
  if (!more && recall.promised() <= state_.promised) return;
  state_.promised = std::max(state_.promised, recall.promised());
  if (more) {
    state_.accepted = recall.accepted();
    state_.proposed = recall.proposed();
  }
  Persist();
  recalled_token_ = token_;
}

// Recovery from the loss of a majority ------------------------------------------------------------

Status RingRegister::Recover(const NodeId& cluster, std::vector<NodeId> survivors, Millis deadline,
                             Millis now) {
  if (!ring_ || ring_ != state_.committed) {
    return {StatusCode::kUnavailable, "a newer ring is being installed"};
  }
  Result<Ring> next = net::Recover(*ring_, {}, cluster, survivors);
  if (!next.ok()) return next.status();
  const Member* own = next->Find(self_);
  if (!IsLive(own)) return {StatusCode::kInvalidArgument, "this node is not one of the survivors"};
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
  if (!IsLive(own)) return;
  RingMessage answer = MessageOf(RingMessageKind::kAccepted, message.epoch);
  answer.ballot = message.ballot;
  if (message.ballot < state_.promised) return Reject(from, answer);
  for (const Member& member : state_.committed->members) {
    const bool lost = member.is_replica() && !IsLive(message.document->Find(member.id));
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

// Sending and receiving ---------------------------------------------------------------------------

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

void RingRegister::SendBytes(const NodeId& to, std::string bytes) {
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
  for (const NodeId& node : nodes) SendBytes(node, bytes);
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
