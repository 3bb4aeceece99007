// How a Topology finds that its node's data folder is an older copy, and tells the others how far
// it is (daemon/topology/peer_marks.h).
#include <algorithm>
#include <string>
#include <utility>

#include "daemon/topology/topology.h"
#include "storage/base/text.h"

namespace trifecta::replication {

Status Topology::RestoreMarks(const SavedState& saved) {
  TRIFECTA_RETURN_IF_ERROR(marks_.Decode(saved.marks));
  others_.Restore(marks_.successor);
  base_ = marks_.base;
  log_frames_ = saved.log_frames;
  first_mark_ = told_mark_ = Mark();
  known_mark_ = marks_.missed;
  if (known_mark_ != 0) register_.OnRolledBack();
  return Status::Ok();
}

// What the others know of this life is at most what it has told, and what they know of an earlier
// one at most what this life began with, unless the earlier one was further.
void Topology::CompareMark(const NodeId& from, const TopologyMessage& reply) {
  const net::RingPtr& ring = register_.ring();
  if (over_ || !ring || from == options_.self || reply.cluster != ring->cluster_id) return;
  const bool of_earlier_life = reply.life != 0 && reply.life != life_;
  if (reply.mark <= (of_earlier_life ? first_mark_ : told_mark_)) return;
  // A later ring is taken first (HearOfRing): only by that one it is known who has copies today.
  if (reply.epoch > register_.epoch()) {
    missed_mark_ = std::max(missed_mark_, reply.mark);
    missed_epoch_ = std::max(missed_epoch_, reply.epoch);
    missed_by_ = from;
    missed_at_ = reply.address;
    return;
  }
  if (ring->Find(from) == nullptr) {
    if (register_.is_changing()) return;
    if (std::exchange(told_apart_, true)) return;
    outbox_->Log(
        LogLevel::kWarning,
        StrCat("the data directory is stale, and this node has diverged from its cluster: ",
               reply.address,
               " is a member of the cluster but not of this node's ring. Start this node with an "
               "empty data directory; the old one holds the writes that it has accepted since"));
    return;
  }
  NoteOlderCopy(reply.mark, reply.address);
}

// A member that has an older copy was not told as it started where nobody who knew could reach it.
void Topology::HearOfMark(const net::NodeRecord& node, Millis now) {
  const PeerMarks::Heard heard = marks_.Note(node.id, node.vitals);
  marks_changed_ |= heard == PeerMarks::Heard::kNews;
  if (heard != PeerMarks::Heard::kOlderCopy || !warned_.insert(node.id).second) return;
  TopologyMessage hello;
  hello.cluster = cluster();
  hello.address = hello.asked = node.address;
  AnswerHello(node.id, hello, now);
}

// What a member has told of itself counts also where others have passed it on: the node that was
// away while the member stored it is the one that makes a quorum with an older copy of the member.
void Topology::HearOfAllMarks() {
  for (const net::Member& member : ring_->members) {
    if (member.state == net::MemberState::kLeft || member.id == options_.self) continue;
    const net::KnownNode* known = members().Find(member.id);
    if (known == nullptr) continue;
    marks_changed_ |= marks_.Note(member.id, known->record.vitals) == PeerMarks::Heard::kNews;
  }
}

// The ring of the teller is there, though not in force yet, or has not come in time.
void Topology::NoteMissedMark(Millis now) {
  if (missed_mark_ == 0 || register_.ring()->Find(missed_by_) == nullptr) return;
  if (register_.epoch() < missed_epoch_ && now < ring_awaited_until_) return;
  NoteOlderCopy(std::exchange(missed_mark_, 0), missed_at_);
}

void Topology::NoteOlderCopy(uint64_t known_mark, const Address& teller) {
  known_mark_ = std::max(known_mark_, known_mark);
  if (std::exchange(older_copy_, true)) return;
  outbox_->Log(LogLevel::kWarning,
               StrCat("the data directory is stale: node ", teller,
                      " has seen a higher high-water mark from this node. Fetching the missing "
                      "writes from other replicas before serving words again"));
  register_.OnRolledBack();
  marks_.missed = known_mark_;
  SaveMarks(0);
  events_.push_back({.kind = Event::Kind::kOlderCopy, .ring = register_.ring()});
}

// Not before the others have told what they know: they would take it for what they knew.
void Topology::TellMark(Millis now) {
  if (!ring_ || identity_) return;
  told_mark_ = std::max(told_mark_, Mark());
  detector_.SetMarks(told_mark_, first_mark_, life_, now);
}

void Topology::SetLogFrames(uint64_t frames, Millis now) {
  log_frames_ = frames;
  TellMark(now);
}

// The caller has noted on its disk which words are missing, and the register what it has promised.
// So the next start need not find out again that this was an older copy, but has to notice another.
void Topology::RaiseMark() {
  if (known_mark_ == 0 || raised_token_ != 0 || !ring_ || !register_.votes()) return;
  marks_.base = base_ + known_mark_ - std::min(known_mark_, told_mark_) + 1;
  marks_.missed = 0;
  SaveMarks(0);
  raised_token_ = marks_token_;
}

// Whether this node was given up for lost has to be known at its next start, too.
void Topology::KeepSuccessor(Millis now) {
  if (marks_.successor == others_.successor()) return;
  marks_.successor = others_.successor();
  SaveMarks(now);
}

// The first news after a quiet time is saved at once.
Millis Topology::MarksDue() const {
  const bool wanted = marks_changed_ && saved_token_ == marks_token_ && !over_;
  return wanted ? marks_due_ : net::FailureDetector::kNever;
}

void Topology::SaveMarks(Millis now, bool in_background) {
  marks_due_ = std::max(marks_due_, now + kSaveMarksIntervals * options_.interval);
  marks_changed_ = false;
  outbox_->persists.push_back(
      {std::string(PeerMarks::kFileName), marks_.Encode(), ++marks_token_, in_background});
}

void Topology::OnNotPersisted(Millis now) { SaveMarks(now); }

void Topology::OnMarksSaved(uint64_t token, Millis now) {
  saved_token_ = std::max(saved_token_, token);
  if (raised_token_ == 0 || token < raised_token_) return;
  base_ = marks_.base;
  known_mark_ = raised_token_ = 0;
  first_mark_ = Mark();
  TellMark(now);
}

}  // namespace trifecta::replication
