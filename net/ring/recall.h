// What a node asks the others after each start, before it votes on ring documents: what they have
// promised and accepted for the epoch that is to be decided.
//
// Its data folder may have been put back from an older copy. Then it has forgotten votes, and to
// vote again could make two documents of one epoch. So it takes the highest ballot that any other
// member has promised or uses, and the document that was proposed with the highest one, for its
// own. Whatever it may have forgotten is in that, once all others have answered:
//
// - A document is agreed on only with the votes of others, too, and those have it on disk.
// - A proposer that still counts on a forgotten promise is one of those that answer.
// - A proposer that has ended meanwhile counts on nothing.
//
// To say that it has accepted a document of a ballot that it never saw is safe: what was proposed
// with a ballot is what was agreed on before, if anything was.
//
// Where some others do not answer, there are two more ways. A node of which nobody who answers
// knows that its folder is an old copy votes after kPatience: nodes restart every day, and one that
// is gone for good must not keep the others from agreeing. And a node that hears from a majority of
// the voters, itself not counted, that they have accepted nothing for an epoch, votes from the
// epoch after that one on: it never had that document, so it cannot have voted on what follows it.
//
// Pure, like its owner, RingRegister.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <set>
#include <vector>

#include "net/node.h"
#include "net/ring/preference.h"
#include "net/ring/ring_messages.h"
#include "net/ring/ring_proposal.h"

namespace trifecta::net {

class Recall {
 public:
  // Members that are silent for this long are away: four questions, with room. Until then the
  // others cannot agree with this node, and after a power cut with nobody.
  static constexpr Millis kPatience = 2'500;
  // A search node has no votes to tell of, only a proposal of its own. That has ended after this
  // time, so one that is down holds back nobody.
  static constexpr Millis kSearchNodePatience = 15'000;

  // `ring` is in force at `self`, which has just started. `ticket` is not 0: answers with another
  // one were meant for an earlier life.
  Recall(const NodeId& self, const RingPtr& ring, uint64_t ticket) : self_(self), ticket_(ticket) {
    OnRing(ring);
  }

  uint64_t ticket() const { return ticket_; }

  // The folder is known to be an older copy: silence counts for nothing.
  void OnRolledBack() { rolled_back_ = true; }

  // `ring` is the newest that this node knows: what was told about an earlier one counts no more.
  void OnRing(const RingPtr& ring) {
    epoch_ = ring->epoch;
    voters_ = VotersOf(*ring);
    silent_.clear();
    search_nodes_.clear();
    for (const Member& member : ring->members) {
      if (member.state != MemberState::kLeft && member.id != self_) silent_.insert(member.id);
      if (member.is_search_node()) search_nodes_.insert(member.id);
    }
    answered_.clear();
    promised_ = accepted_ = Ballot();
    proposed_ = nullptr;
  }

  // An answer of `from` about the epoch after that ring's.
  void Take(const NodeId& from, const RingMessage& answer) {
    if (silent_.erase(from) == 0) return;
    answered_.insert(from);
    promised_ = std::max({promised_, answer.ballot, answer.other});
    if (answer.other > accepted_) {
      accepted_ = answer.other;
      proposed_ = answer.document;
    }
    if (free_from_ == 0 && proposed_ == nullptr && HasMajority(0)) free_from_ = epoch_ + 1;
  }

  // Whom to ask, again and again.
  const std::set<NodeId>& silent() const { return silent_; }

  // This node may vote: its own state and what was told together have all that it ever voted.
  // `since`: when it first asked.
  bool IsOver(Millis since, Millis now) const {
    if (silent_.empty() || (free_from_ != 0 && epoch_ >= free_from_)) return true;
    if (now - since >= kSearchNodePatience && std::ranges::includes(search_nodes_, silent_))
      return true;
    return !rolled_back_ && now - since >= kPatience && HasMajority(1);
  }
  // This node may propose: what it has forgotten of its own ballots is below promised().
  bool knows_ballots() const { return HasMajority(0); }

  // The highest ballot that is promised or in use, and the document proposed with the highest one.
  const Ballot& promised() const { return promised_; }
  const Ballot& accepted() const { return accepted_; }
  const RingPtr& proposed() const { return proposed_; }

 private:
  // Whether most voters have answered, with `own` votes of this node.
  bool HasMajority(size_t own) const {
    const auto answered = std::count_if(voters_.begin(), voters_.end(), [&](const NodeId& voter) {
      return answered_.contains(voter);
    });
    return static_cast<size_t>(answered) + own >= Majority(voters_.size());
  }

  const NodeId self_;
  const uint64_t ticket_;
  bool rolled_back_ = false;
  Epoch epoch_ = 0;
  std::vector<NodeId> voters_;
  std::set<NodeId> silent_, answered_, search_nodes_;
  Ballot promised_, accepted_;
  RingPtr proposed_;
  Epoch free_from_ = 0;  // with a ring of this epoch it may vote; 0: not known yet
};

}  // namespace trifecta::net
