#include "daemon/replication/write_operation.h"

#include <algorithm>
#include <map>
#include <numeric>
#include <utility>

#include "daemon/replication/round_messages.h"
#include "daemon/topology/cluster_time.h"
#include "net/ring/preference.h"
#include "storage/base/check.h"
#include "storage/base/text.h"

namespace trifecta::replication {
namespace {

using State = WriteQuorum::State;

}  // namespace

WriteOperation::WriteOperation(Mutations mutations, Consistency consistency, Millis deadline,
                               Stamper* stamper)
    : deadline_(deadline),
      stamper_(stamper),
      groups_(mutations, consistency),
      findings_(groups_.batch().size()) {}

WriteOperation::WriteOperation(std::span<const Entry> entries, Consistency consistency,
                               Millis deadline, Stamper* stamper)
    : deadline_(deadline),
      stamper_(stamper),
      groups_(entries, consistency),
      findings_(groups_.batch().size()) {}

void WriteOperation::Start(ViewPtr view, Millis now, Actions* actions) {
  view_ = std::move(view);
  deadline_ = std::min(deadline_, now + kWriteTimeMax);
  std::vector<uint32_t> all(groups_.batch().size());
  std::iota(all.begin(), all.end(), 0);
  if (all.empty()) {
    Answer(Status::Ok(), now);
  } else {
    BeginRound(std::move(all), now, actions);
  }
  Judge(now, actions);
}

// Versions ----------------------------------------------------------------------------------------

void WriteOperation::BeginRound(std::vector<uint32_t> words, Millis now, Actions* actions) {
  first_of_round_ = groups_.size();
  groups_.AddRound(*view_, words, round_);
  const auto lacks = [](const WriteGroup& group) { return !group.quorum.reachable(); };
  if (const WriteGroup* lacking = FindInRound(lacks)) return Answer(TooFew(*lacking, now), now);
  if (groups_.is_given()) return SendRound(actions);
  if (Status stamped = Stamp(now); !stamped.ok()) return Answer(std::move(stamped), now);
  if (groups_.batch().RemoveAbandoned(&words, &abandoned_)) {
    for (; first_of_round_ < groups_.size(); ++first_of_round_)
      groups_[first_of_round_].replaced = true;
    groups_.AddRound(*view_, words, round_);
  }
  SendRound(actions);
}

Status WriteOperation::Stamp(Millis now) {
  // A client that names a timeout may have left without a trace.
  if (round_ == 1 && now >= deadline_)
    return {StatusCode::kTimeout,
            "timed out before the second round; the write may still take effect"};
  const auto needs_peer = [this](const WriteGroup& group) {
    return !group.quorum.LacksOnly(view_->self);
  };
  if (stamper_->AwaitsPeerClock() && FindInRound(needs_peer) != nullptr) {
    return {StatusCode::kUnavailable,
            "no other node has confirmed this node's clock since it started; this attempt stored "
            "nothing"};
  }
  const Result<Version> version = stamper_->Stamp();
  if (version.ok()) versions_[round_] = *version;
  return version.status();
}

// Calls -------------------------------------------------------------------------------------------

void WriteOperation::SendRound(Actions* actions) {
  is_sent_ = true;
  findings_.AddOwn(versions_[round_]);
  std::vector<uint32_t> groups(groups_.size() - first_of_round_);
  std::iota(groups.begin(), groups.end(), static_cast<uint32_t>(first_of_round_));
  Send(groups, actions);
}

void WriteOperation::Send(const std::vector<uint32_t>& groups, Actions* actions) {
  std::map<NodeNumber, std::vector<uint32_t>> by_node;
  for (const uint32_t index : groups) {
    const WriteGroup& group = groups_[index];
    for (const WriteQuorum::Owner& owner : group.quorum.owners()) {
      if (owner.state == State::kWaiting) by_node[owner.node].push_back(index);
    }
  }
  // Where all nodes own the same, which is so in a small cluster, it is encoded once.
  const std::vector<uint32_t>* encoded = nullptr;
  std::vector<std::string> requests;
  for (auto& [node, list] : by_node) {
    const std::vector<std::span<const uint32_t>> parts = groups_.CutIntoCalls(list);
    if (encoded == nullptr || *encoded != list) {
      requests.clear();
      for (const auto part : parts) requests.push_back(groups_.Encode(part, versions_, ballot_));
      encoded = &list;
    }
    for (size_t i = 0; i < parts.size(); ++i) {
      SendCall({node, {parts[i].begin(), parts[i].end()}}, requests[i], actions);
    }
  }
}

void WriteOperation::SendCall(Sent call, std::string request, Actions* actions) {
  const NodeNumber to = call.to;
  calls_.push_back(std::move(call));
  ++under_way_;
  actions->calls.push_back({.id = static_cast<uint32_t>(calls_.size()),
                            .to = to,
                            .item_class = ItemClass::kWrite,
                            .request = std::move(request),
                            .deadline = deadline_,
                            .once = ballot_.number != 0});  // a refusal must mean "not stored"
}

// Replies -----------------------------------------------------------------------------------------

void WriteOperation::OnReply(uint32_t id, const Result<std::string_view>& reply, Millis now,
                             Actions* actions) {
  if (done_ || id == 0 || id > calls_.size() || !calls_[id - 1].under_way) return;
  --under_way_;
  const Sent call = std::move(calls_[id - 1]);
  calls_[id - 1].under_way = false;
  ReplyHead head;
  const Status status = reply.ok() ? Decode(*reply, &head, &reply_) : reply.status();
  if (!status.ok()) {
    // Nobody knows whether the request took effect.
    Fail(call, ballot_.number == 0 || status.code() != StatusCode::kUnreachable, status.message());
    return Judge(now, actions);
  }
  switch (head.refusal) {
    case Refusal::kNone:
      if (groups_.consistency() != Consistency::kOne) leases_.Note(reply_.holders, now);
      TakeOutcomes(call, head.promised);
      break;
    case Refusal::kStale:
      Stale(call, head, actions);
      break;
    case Refusal::kBehind:
      if (call.tries == kBehindTriesMax) {
        Fail(call, false, head.text);
      } else {
        retries_.push_back({now + (kBehindDelay << call.tries), call});
      }
      break;
    case Refusal::kFailed:  // perhaps after the entries got into the log
      Fail(call, true, head.text);
      break;
    case Refusal::kNotAdding:
      // A deposed leader must not hold up its queue for a replica that it cannot reach.
      deadline_ = std::min(deadline_, now + kRepliesPatience);
      [[fallthrough]];
    default:
      disk_full_ |= head.refusal == Refusal::kDiskFull;
      damaged_ |= head.refusal == Refusal::kDamaged;
      Fail(call, false, head.text);
      break;
  }
  Judge(now, actions);
}

WriteGroup* WriteOperation::Current(uint32_t index) {
  WriteGroup& group = groups_[index];
  return group.replaced ? nullptr : &group;
}

void WriteOperation::TakeOutcomes(const Sent& call, uint64_t promised) {
  size_t count = 0;
  for (const uint32_t index : call.groups) count += groups_[index].count;
  if (count != reply_.outcomes.size())
    return Fail(call, true, "the reply does not match the request");
  const unsigned round = groups_[call.groups.front()].round;
  if (const Version floor = FloorOf(promised); !groups_.is_given() && versions_[round] < floor) {
    stamper_->Observe(floor);
    if (round == 1) return Fail(call, true, "the write is older than the replica's latest ballot");
    for (EntryOutcome& one : reply_.outcomes) one.newest = std::max(one.newest, floor);
  }
  const EntryOutcome* outcome = reply_.outcomes.data();
  const Version before = std::max(findings_.newest(), versions_[round_]);
  for (const uint32_t index : call.groups) {
    WriteGroup& group = groups_[index];
    group.may_be_stored = true;
    for (const uint32_t word : groups_.words(group)) {
      findings_.Note(word, groups_.VersionOf(word, versions_[group.round]), *outcome++);
    }
    group.quorum.Set(call.to, State::kStored);
  }
  if (findings_.newest() > before) stamper_->Observe(findings_.newest());
}

void WriteOperation::Fail(const Sent& call, bool may_be_stored, std::string_view why) {
  for (const uint32_t index : call.groups) {
    groups_[index].may_be_stored |= may_be_stored;
    if (WriteGroup* group = Current(index)) group->quorum.Set(call.to, State::kFailed);
  }
  last_failure_ =
      StrCat("node ", view_->NameOf(call.to), ": ", why.empty() ? "no reason given" : why);
}

// The owner has a later ring than this node. Groups that have their quorum keep it: it counts by
// the ring that they were sent by. The others are sent anew once this node has the later ring
// (OnView).
void WriteOperation::Stale(const Sent& call, const ReplyHead& head, Actions* actions) {
  bool waits = false;
  for (const uint32_t index : call.groups) {
    WriteGroup* group = Current(index);
    if (group == nullptr) continue;
    if (answered_ || group->quorum.reached() || head.epoch <= view_->ring->epoch) {
      group->quorum.Set(call.to, State::kFailed);
    } else {
      group->waits_for_ring = waits = true;
    }
  }
  if (!waits || head.epoch <= wanted_epoch_) return;
  wanted_epoch_ = head.epoch;
  actions->pull_from = call.to;
  actions->pull_epoch = head.epoch;
}

void WriteOperation::OnView(ViewPtr view, Millis now, Actions* actions) {
  if (done_ || answered_ || view->ring->epoch < view_->ring->epoch) return;
  view_ = std::move(view);
  if (view_->ring->epoch >= wanted_epoch_) wanted_epoch_ = 0;
  if (++rings_ > kRingsMax) {
    Answer({StatusCode::kUnavailable, "the ring changed repeatedly during the write; retry"}, now);
    return Judge(now, actions);
  }
  replies_end_ = kNever;  // owners that the later ring names may make the quorum yet
  const size_t known = groups_.size();
  for (size_t i = first_of_round_; i < known; ++i) {
    const WriteGroup& group = groups_[i];
    // A number beyond the last one is that of a partition that was merged.
    const bool changed = group.partition >= view_->ring->partitions.size() ||
                         view_->partition(group.partition).changed != group.changed;
    const bool waited = group.waits_for_ring && wanted_epoch_ == 0;
    if (group.replaced || group.quorum.reached() || !(changed || waited)) continue;
    groups_.Replace(*view_, i);
  }
  std::vector<uint32_t> anew(groups_.size() - known);
  std::iota(anew.begin(), anew.end(), static_cast<uint32_t>(known));
  Send(anew, actions);
  Judge(now, actions);
}

// Time --------------------------------------------------------------------------------------------

void WriteOperation::OnTick(Millis now, Actions* actions) {
  if (now >= report_at_) report_at_ = kNever;
  if (done_) return;

  // Owners that were behind with the ring are asked again for the groups that still need them.
  std::vector<Sent> again;
  std::erase_if(retries_, [&](Retry& retry) {
    if (retry.due > now) return false;
    again.push_back(std::move(retry.call));
    return true;
  });
  for (Sent& call : again) {
    std::erase_if(call.groups, [&](uint32_t index) { return Current(index) == nullptr; });
    if (call.groups.empty()) continue;
    ++call.tries;
    call.under_way = true;
    std::string request = groups_.Encode(call.groups, versions_, ballot_);
    SendCall(std::move(call), std::move(request), actions);
  }

  if (!answered_ && now >= deadline_) {
    const auto lacks = [](const WriteGroup& group) { return !group.quorum.reached(); };
    // No group lacks its quorum where only first replies are waited for: then Judge answers.
    if (const WriteGroup* lacking = FindInRound(lacks)) Answer(TooFew(*lacking, now), now);
  }
  if (answered_ && now >= patience_end_) End(actions);
  Judge(now, actions);
}

Millis WriteOperation::next_due() const {
  if (done_) return report_at_;
  const Millis wait_end = leases_end_ != kNever ? leases_end_ : replies_end_;
  Millis due = answered_ ? std::min(patience_end_, report_at_) : std::min(deadline_, wait_end);
  for (const Retry& retry : retries_) due = std::min(due, retry.due);
  return due;
}

// Answers -----------------------------------------------------------------------------------------

// Called after everything that happens: answers the client, begins the second round, or ends.
void WriteOperation::Judge(Millis now, Actions* actions) {
  if (answered_) {
    if (!done_ && under_way_ == 0 && retries_.empty()) End(actions);
    return;
  }
  leases_end_ = kNever;
  const auto unreachable = [](const WriteGroup& group) { return !group.quorum.reachable(); };
  const auto lacks = [](const WriteGroup& group) { return !group.quorum.reached(); };
  if (const WriteGroup* lacking = FindInRound(unreachable)) {
    // Full and damaged owners store nothing. Whether the write had an effect is for the others to
    // say: they get a moment.
    if ((disk_full_ || damaged_ || ballot_.number != 0) && !IsPartStored() && MoreToCome() &&
        MayWaitForReplies(now)) {
      return;
    }
    Answer(TooFew(*lacking, now), now);
    return Judge(now, actions);
  }
  if (FindInRound(lacks) != nullptr) return;
  if (AwaitsHolder(now, actions)) {
    if (now < deadline_) return;
    Answer({StatusCode::kTimeout,
            "timed out before the read lease of a silent replica ended; the write may still take "
            "effect"},
           now);
    return Judge(now, actions);
  }

  // Each group has its quorum. Where a group was sent twice, the replies to the first sending tell
  // what was there before, and where an owner cannot tell that, the others do: they get a moment.
  const bool first_replies_to_come =
      std::any_of(calls_.begin(), calls_.end(), [this](const Sent& call) {
        return call.under_way &&
               std::any_of(call.groups.begin(), call.groups.end(), [this](uint32_t index) {
                 return index >= first_of_round_ && Current(index) == nullptr;
               });
      });
  const bool others_tell = !groups_.is_given() && findings_.knew_before() && under_way_ > 0;
  if ((first_replies_to_come || others_tell) && MayWaitForReplies(now)) return;

  // Only now it is known what W owners of each word hold; a version given earlier might be too low.
  std::vector<uint32_t> overtaken;
  if (round_ == 0 && !groups_.is_given()) overtaken = findings_.TakeOvertaken();
  if (overtaken.empty()) {
    Answer(Status::Ok(), now);
    return Judge(now, actions);
  }
  for (const uint32_t word : overtaken) {
    if (findings_.was_blocked(word) && groups_.batch().spares_block(word))
      groups_.batch().KeepBlock(word);
  }
  round_ = 1;
  is_sent_ = false;
  replies_end_ = kNever;
  BeginRound(std::move(overtaken), now, actions);
  Judge(now, actions);
}

bool WriteOperation::AwaitsHolder(Millis now, Actions* actions) {
  for (size_t i = first_of_round_; i < groups_.size() && !leases_.empty(); ++i) {
    if (groups_[i].replaced) continue;
    for (const WriteQuorum::Owner& owner : groups_[i].quorum.owners()) {
      const Millis end = owner.state == State::kStored ? 0 : leases_.EndOf(owner.node);
      if (now < end) {
        leases_end_ = std::min(leases_end_, end);
      } else if (end != 0) {
        Revoke(owner.node, groups_[i], now, actions);
      }
    }
  }
  return leases_end_ != kNever;
}

// The holder's own pulls may still succeed, and every write would then wait for a lease.
void WriteOperation::Revoke(NodeNumber holder, const WriteGroup& group, Millis now,
                            Actions* actions) {
  actions->has_awaited_lease |= revoked_.empty();
  for (const WriteQuorum::Owner& grantor : group.quorum.owners()) {
    const std::pair pair(holder, grantor.node);
    if (grantor.state != State::kStored || std::ranges::count(revoked_, pair) > 0) continue;
    revoked_.push_back(pair);
    // OnReply ignores such an id.
    actions->calls.push_back({static_cast<uint32_t>(UINT32_MAX - revoked_.size()), grantor.node,
                              ItemClass::kRound, Encode(RevokeRequest{holder}),
                              now + kLastOwnersPatience});
  }
}

bool WriteOperation::MayWaitForReplies(Millis now) {
  if (replies_end_ == kNever) replies_end_ = std::min(deadline_, now + kRepliesPatience);
  return now < replies_end_;
}

bool WriteOperation::IsPartStored() const {
  const auto may_be_stored = [this](const WriteGroup& one) { return groups_.MayBeStored(one); };
  return round_ == 1 || FindInRound(may_be_stored) != nullptr;
}

void WriteOperation::Answer(Status status, Millis now) {
  // An acknowledged word that W owners do not have could be lost, or missed by every later read.
  for (size_t i = 0; status.ok() && i < groups_.size(); ++i) {
    TRIFECTA_CHECK(groups_[i].replaced || groups_[i].quorum.reached());
  }
  answered_ = true;
  status_ = std::move(status);
  stored_nothing_ = !IsPartStored() && !MoreToCome();
  existed_ = groups_.batch().Existed([this](uint32_t word) { return findings_.existed(word); });
  patience_end_ = std::min(std::max(deadline_, now), now + kLastOwnersPatience);
  const bool may_surface = status_.ok() ? round_ == 1 && !abandoned_.empty() : !stored_nothing_;
  if (!may_surface || groups_.is_given()) return;
  const Version unconfirmed = status_.ok() ? versions_[0] : std::max(versions_[0], versions_[1]);
  const int64_t wait = stamper_->AheadOfTime(unconfirmed) + kClusterTimeError + 1;
  if (wait > 0 && static_cast<Millis>(wait) <= kVersionWaitMax) report_at_ = now + wait;
}

template <typename Is>
const WriteGroup* WriteOperation::FindInRound(const Is& is) const {
  for (size_t i = first_of_round_; i < groups_.size(); ++i) {
    if (!groups_[i].replaced && is(groups_[i])) return &groups_[i];
  }
  return nullptr;
}

Status WriteOperation::TooFew(const WriteGroup& group, Millis now) const {
  const WriteQuorum::Tally tally = group.quorum.tally();
  // Not a word: those of several requests may be written together.
  const std::string partition = StrCat("partition ", group.partition);
  const bool in_time = now < deadline_;
  if (in_time && round_ == 0 && !is_sent_) {
    return {StatusCode::kUnavailable,
            StrCat("only ", tally.waiting, " of ", tally.copies, " replicas of ", partition,
                   " are up, ", tally.needed, " are required; this attempt stored nothing",
                   view_->CutOffAdvice())};
  }
  const bool may_be_stored = IsPartStored() || MoreToCome();
  StatusCode code = StatusCode::kUnavailable;
  if (!may_be_stored && damaged_) code = StatusCode::kDataDamaged;
  if (!may_be_stored && disk_full_) code = StatusCode::kDiskFull;
  if (!in_time) {
    const bool too_slow = group.waits_for_ring || group.quorum.LacksOnly(view_->self);
    code = too_slow ? StatusCode::kTimeout : StatusCode::kUnavailable;
  }
  // Replicas that have not answered yet may have it as well.
  const size_t may_confirm = in_time ? tally.waiting : 0;
  return {code, StrCat(in_time ? "" : "timed out: ", "only ", tally.stored + may_confirm, " of ",
                       tally.copies, " replicas of ", partition,
                       may_confirm > 0 ? " can confirm it, " : " confirmed it, ", tally.needed,
                       " are required", may_be_stored ? "; the write may still take effect" : "",
                       last_failure_.empty() ? "" : StrCat(" (", last_failure_, ")"))};
}

// Nothing more will come: what owners lack of what may be stored anywhere is left as hints.
void WriteOperation::End(Actions* actions) {
  done_ = true;
  if (ballot_.number != 0 && !status_.ok()) return;  // nobody relies on a failed update
  // Nor on any other failed write, whose hint would lift a block that no reply has shown.
  if (groups_.batch().spares_blocks() && !status_.ok()) return;
  for (const Sent& call : calls_) {
    if (!call.under_way) continue;
    for (const uint32_t index : call.groups) groups_[index].may_be_stored = true;
  }
  for (size_t i = 0; i < groups_.size(); ++i) {
    const WriteGroup& group = groups_[i];
    if (group.replaced || !groups_.MayBeStored(group)) continue;
    // A word that was written again has a group of the second round, too: its first version is out
    // of date.
    const bool again = group.round == 0 && round_ == 1 && is_sent_;
    for (const WriteQuorum::Owner& owner : group.quorum.owners()) {
      if (owner.state == State::kStored) continue;
      for (const uint32_t word : groups_.words(group)) {
        if (again && findings_.is_overtaken(word)) continue;
        actions->hints.push_back({owner.node, std::string(groups_.batch().word(word)),
                                  groups_.StateOf(word, versions_[group.round])});
      }
    }
  }
}

}  // namespace trifecta::replication
