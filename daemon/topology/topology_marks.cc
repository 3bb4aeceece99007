// How a Topology finds that its node's data folder is an older copy, and tells the others how far
// it is (daemon/topology/peer_marks.h).
#include <algorithm>
#include <string>
#include <utility>

#include "daemon/topology/topology.h"
#include "storage/base/text.h"

namespace trifecta::replication {

Status Topology::RestoreMarks(const SavedState& saved, Millis now) {
  TRIFECTA_RETURN_IF_ERROR(marks_.Decode(saved.marks));
  others_.Restore(marks_.successor);
  base_ = marks_.base;
  log_frames_ = saved.log_frames;
  told_mark_ = Mark();
  known_mark_ = marks_.missed;
  if (known_mark_ != 0) register_.OnRolledBack();
  marks_due_ = now + kSaveMarksIntervals * options_.interval;
  return Status::Ok();
}

// What the others know is at most what this life has told, unless an earlier one was further.
void Topology::CompareMark(const NodeId& from, const TopologyMessage& reply) {
  const net::RingPtr& ring = register_.ring();
  if (over_ || !ring || from == options_.self || reply.cluster != ring->cluster_id) return;
  if (reply.mark <= told_mark_) return;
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
    outbox_->Log(LogLevel::kWarning,
                 StrCat("the data folder of this node is an older copy, by which it has gone on "
                        "apart from its cluster: ",
                        reply.address,
                        " is a member there, and not by the ring of this node. Start this node "
                        "with an empty data folder; the old one has what was written to it since"));
    return;
  }
  NoteOlderCopy(reply.mark, reply.address);
}

// A member that says less of itself than it did once has an older copy, and was not told as it
// started: nobody who knew could reach it.
void Topology::WarnOfMark(const net::NodeRecord& node, Millis now) {
  const uint64_t mark = node.vitals.mark;
  if (mark == 0 || mark >= marks_.Of(node.id) || now < warn_of_mark_at_) return;
  warn_of_mark_at_ = now + options_.interval;
  TopologyMessage hello;
  hello.cluster = cluster();
  hello.address = hello.asked = node.address;
  AnswerHello(node.id, hello, now);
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
               StrCat("the data folder of this node is an older copy: node ", teller,
                      " knows that this node had stored more. What it has acknowledged since is "
                      "fetched from the other owners before it serves words again"));
  register_.OnRolledBack();
  marks_.missed = known_mark_;
  SaveMarks(0);
  events_.push_back({.kind = Event::Kind::kOlderCopy, .ring = register_.ring()});
}

// Not before the others have told what they know: they would take it for what they knew.
void Topology::TellMark(Millis now) {
  if (!ring_ || identity_) return;
  told_mark_ = std::max(told_mark_, Mark());
  detector_.SetMark(told_mark_, now);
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

void Topology::SaveMarks(Millis now) {
  marks_due_ = std::max(marks_due_, now + kSaveMarksIntervals * options_.interval);
  marks_changed_ = false;
  outbox_->persists.push_back({std::string(PeerMarks::kFileName), marks_.Encode(), ++marks_token_});
}

void Topology::OnMarksSaved(uint64_t token, Millis now) {
  const Millis began = std::exchange(marks_saved_at_, 0);
  if (began != 0) marks_due_ = std::max(marks_due_, now + kSaveMarksRest * (now - began));
  if (raised_token_ == 0 || token < raised_token_) return;
  base_ = marks_.base;
  known_mark_ = raised_token_ = 0;
  TellMark(now);
}

}  // namespace trifecta::replication
