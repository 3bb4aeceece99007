#include "daemon/replication/replica.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "daemon/replication/message_fields.h"
#include "daemon/replication/peer_budget.h"
#include "daemon/replication/range_messages.h"
#include "daemon/replication/range_server.h"
#include "daemon/replication/round_server.h"
#include "daemon/replication/set_server.h"
#include "net/ring/preference.h"
#include "storage/base/key.h"
#include "storage/base/limits.h"
#include "storage/base/text.h"
#include "storage/match/deadline.h"

namespace trifecta::replication {
namespace {

using storage::Deadline;
using storage::WriteOutcome;

ReplyHead Refused(Refusal refusal, std::string text) { return {refusal, 0, std::move(text)}; }

ReplyHead Refused(const Status& status) {
  switch (status.code()) {
    case StatusCode::kDiskFull:
      return Refused(Refusal::kDiskFull, status.message());
    case StatusCode::kDataDamaged:
      return Refused(Refusal::kDamaged, status.message());
    case StatusCode::kUnavailable:
    case StatusCode::kCancelled:
      return Refused(Refusal::kUnavailable, status.message());
    case StatusCode::kConflict:
      return Refused(Refusal::kNotAdding, status.message());
    case StatusCode::kStaleGeneration:
      return Refused(Refusal::kBehind, status.message());
    case StatusCode::kTimeout:
      return Refused(Refusal::kUnavailable, std::string(kReadTimedOut));
    default:
      return Refused(Refusal::kFailed, status.message());
  }
}

ReplyHead OverBudget() { return Refused(Refusal::kOverBudget, "the search exceeds its budget"); }

constexpr std::string_view kLostMeanwhile =
    "this replica lost or refetched words during the request";

// Acknowledging a write asserts that nothing newer is here. A replica that lost the word cannot
// know that, so it refuses: otherwise a coordinator whose clock is behind would never hear of the
// newer entry that was there.
template <typename List>
Status CheckKnown(const LostRanges& lost, const List& list) {
  if (lost == nullptr) return Status::Ok();
  for (const auto& one : list) {
    const std::string word(one.word);
    TRIFECTA_RETURN_IF_ERROR(CheckNotLost(lost, {word, word + '\0'}));
  }
  return Status::Ok();
}

// What is told of an entry that was stored.
EntryOutcome OutcomeOf(const Entry& entry, const WriteOutcome& outcome) {
  const bool sets_weight = entry.weight_version != Version();
  return {outcome.existed,
          outcome.applied,
          outcome.newest.version,
          outcome.before.version,
          sets_weight && outcome.newest.weight_version > entry.weight_version,
          outcome.before.presence_stamp()};
}

// Whether replicas compare themselves by such requests.
bool IsForComparing(RequestKind kind) {
  return kind == RequestKind::kDigest || kind == RequestKind::kRanges || kind == RequestKind::kScan;
}

ReplyHead NotItsPartition() {
  return Refused(Refusal::kNotOwner, "a word is not in the partitions that the request names");
}

// The requests that came together, answered by one ring document.
class Batch {
 public:
  Batch(const Replica::Parts& parts, RecentWrites* recent, const net::RingPtr& ring,
        net::NodeNumber self, MemoryPool* memory, std::vector<std::string>* replies)
      : parts_(parts),
        recent_(recent),
        ring_(ring.get()),
        self_(self),
        memory_(memory),
        replies_(*replies) {}

  // Answers it, unless it is a write: that waits for Flush.
  void Take(size_t index, std::string_view request, Deadline::TimePoint deadline);
  // Stores what was taken, and answers it.
  void Flush();

 private:
  // A write whose entries are in entries_.
  struct Pending {
    size_t index;
    size_t first;
    size_t count;
    LostRanges lost;  // as it was when none of its words was among them
    Promises::Ticket ticket;
    bool spares_blocks;
  };

  ReplyHead head() const { return {Refusal::kNone, ring_ == nullptr ? 0 : ring_->epoch, {}}; }
  bool HasBallots() const { return parts_.promises != nullptr; }
  ReplyHead HeadWithPromise() const {
    return {Refusal::kNone, ring_->epoch, {}, HasBallots() ? parts_.promises->highest() : 0};
  }
  bool HasLeases() const {
    return parts_.grants != nullptr && ring_->protocol >= net::kReadLeaseProtocol;
  }
  // The replica set of admitted fences, if the ballot covers them.
  Result<QuorumSet> SetUnder(const Ballot& ballot, std::span<const PartitionFence> fences) const;
  void Refuse(size_t index, ReplyHead refused);
  // Refuses what the ring does not let this node serve; false then.
  bool Admits(size_t index, std::span<const PartitionFence> fences);
  ReplyHead Compare(const PartitionFence& fence) const;
  uint32_t PartitionOf(std::string_view word) const { return ring_->PartitionOf(word); }
  // From the first to the last of the partitions.
  WordRange RangeOf(std::span<const PartitionFence> fences) const;
  // Whether every word is in a partition of the fences; the words are those that `word_of` gives
  // for each of `list`.
  template <typename List, typename WordOf>
  bool Concern(const List& list, std::span<const PartitionFence> fences, WordOf word_of);
  // Called after a read of `range` that began when `before` was in force. False, and the request is
  // refused, when the answer may lack lost words.
  bool KnowsAll(size_t index, const LostRanges& before, const WordRange& range);
  LostRanges lost() const { return parts_.lost == nullptr ? nullptr : parts_.lost->ranges(); }

  void Write(size_t index, const WriteRequest& request);
  void States(size_t index, const StatesRequest& request);
  void Vote(size_t index, const BallotRequest& request);
  void Scan(size_t index, const ScanRequest& request);
  void Search(size_t index, const SearchRequest& request);
  void Round(size_t index, const RoundRequest& request);
  void Revoke(size_t index, const RevokeRequest& request);
  void Digests(size_t index, const DigestRequest& request);
  void Ranges(size_t index, const RangesRequest& request);
  void Shards(size_t index);

  Status Store(std::span<const Pending> writes);
  void AnswerWrite(const Pending& write, const Status& status);

  // Decodes a request and has `answer` answer it.
  template <typename Request>
  void Decoded(size_t index, std::string_view bytes, void (Batch::*answer)(size_t, const Request&));

  // For partitions, whether they are among `fences`; valid until the next call.
  const std::vector<bool>& Fenced(std::span<const PartitionFence> fences);

  const Replica::Parts& parts_;
  RecentWrites* const recent_;
  const net::Ring* const ring_;
  const net::NodeNumber self_;
  MemoryPool* const memory_;
  std::vector<std::string>& replies_;
  std::vector<Pending> pending_;
  std::vector<Entry> entries_;
  std::vector<WriteOutcome> outcomes_;
  std::vector<bool> fenced_;
  std::vector<PartitionFence> searched_;            // admitted for the last search
  bool though_lost_ = false;                        // the request has kThoughLost
  Deadline::TimePoint deadline_ = Deadline::kNone;  // of the request
};

void Batch::Refuse(size_t index, ReplyHead refused) {
  refused.epoch = head().epoch;
  replies_[index] = EncodeRefusal(refused);
}

template <typename Request>
void Batch::Decoded(size_t index, std::string_view bytes,
                    void (Batch::*answer)(size_t, const Request&)) {
  if (ring_ == nullptr) {
    return Refuse(index, Refused(Refusal::kUnavailable, "this node has no ring yet"));
  }
  Request request;
  if (const Status status = Decode(bytes, &request); !status.ok()) {
    return Refuse(index, Refused(Refusal::kFailed, status.message()));
  }
  (this->*answer)(index, request);
}

void Batch::Take(size_t index, std::string_view request, Deadline::TimePoint deadline) {
  deadline_ = deadline;
  std::string plain;  // these kinds are answered before this ends
  though_lost_ = request.size() > 1 && (request[1] & kThoughLost) != 0;
  if (though_lost_) {
    plain = request;
    plain[1] = static_cast<char>(plain[1] & ~kThoughLost);
    request = plain;
  }
  const Result<RequestKind> kind = KindOf(request);
  if (though_lost_ && kind.ok() && !IsForComparing(*kind)) {
    return Refuse(index,
                  Refused(Refusal::kFailed, "this kind of request cannot ignore lost words"));
  }
  if (!kind.ok()) return Refuse(index, Refused(Refusal::kFailed, kind.status().message()));
  switch (*kind) {
    case RequestKind::kWrite:
      return Decoded(index, request, &Batch::Write);
    case RequestKind::kStates:
      return Decoded(index, request, &Batch::States);
    case RequestKind::kScan:
      return Decoded(index, request, &Batch::Scan);
    case RequestKind::kFreshSearch:  // UnwrapSearches has left it
      return Refuse(index,
                    Refused(parts_.store->IsDiskFull() ? Refusal::kDiskFull : Refusal::kUnavailable,
                            "this replica could not catch up"));
    case RequestKind::kSearch:
      return Decoded(index, request, &Batch::Search);
    case RequestKind::kRound:
      return Decoded(index, request, &Batch::Round);
    case RequestKind::kRevoke:
      return Decoded(index, request, &Batch::Revoke);
    case RequestKind::kDigest:
      return Decoded(index, request, &Batch::Digests);
    case RequestKind::kRanges:
      return Decoded(index, request, &Batch::Ranges);
    case RequestKind::kBallot:
      return Decoded(index, request, &Batch::Vote);
    case RequestKind::kUpdate:
      break;
    case RequestKind::kShards:
      return Shards(index);
    case RequestKind::kStatus:
      if (parts_.resume_expiry && request == EncodeStatusRequest(true)) parts_.resume_expiry();
      replies_[index] = Encode(head(), parts_.status ? parts_.status() : StatusReply());
      return;
  }
  Refuse(index, Refused(Refusal::kFailed, "unsupported request"));
}

// Fences -----------------------------------------------------------------------------------------

ReplyHead Batch::Compare(const PartitionFence& fence) const {
  if (fence.partition >= ring_->partitions.size()) {
    // A later document has divided another one, or this one was merged since the request's.
    const bool merged = fence.changed <= ring_->epoch;
    return Refused(merged ? Refusal::kStale : Refusal::kBehind,
                   StrCat("unknown partition ", fence.partition));
  }
  const net::Partition& own = ring_->partitions[fence.partition];
  switch (net::CompareFence(fence.changed, own.changed)) {
    case net::Fence::kRequestStale:
      return Refused(Refusal::kStale, StrCat("partition ", fence.partition, " changed at epoch ",
                                             own.changed, ", the request has ", fence.changed));
    case net::Fence::kOwnerStale:
      return Refused(Refusal::kBehind, StrCat("partition ", fence.partition, " changed at epoch ",
                                              fence.changed, ", this node has ", own.changed));
    case net::Fence::kEqual:
      break;
  }
  if (net::Holds(own, self_)) return {};
  return Refused(Refusal::kNotOwner,
                 StrCat("partition ", fence.partition, " has no replica on this node"));
}

bool Batch::Admits(size_t index, std::span<const PartitionFence> fences) {
  if (std::ranges::equal(fences, searched_)) return true;
  for (const PartitionFence& fence : fences) {
    ReplyHead compared = Compare(fence);
    if (compared.refusal == Refusal::kNone) continue;
    Refuse(index, std::move(compared));
    return false;
  }
  return true;
}

WordRange Batch::RangeOf(std::span<const PartitionFence> fences) const {
  const auto begin = [this](const PartitionFence& fence) -> const std::string& {
    return ring_->partitions[fence.partition].begin;
  };
  const auto [first, last] =
      std::minmax_element(fences.begin(), fences.end(),
                          [&](const auto& a, const auto& b) { return begin(a) < begin(b); });
  return {begin(*first), ring_->RangeOf(last->partition).end};
}

const std::vector<bool>& Batch::Fenced(std::span<const PartitionFence> fences) {
  fenced_.assign(ring_->partitions.size(), false);
  for (const PartitionFence& fence : fences) fenced_[fence.partition] = true;
  return fenced_;
}

template <typename List, typename WordOf>
bool Batch::Concern(const List& list, std::span<const PartitionFence> fences, WordOf word_of) {
  if (fences.size() == 1) {
    return std::ranges::all_of(list, [&](const auto& one) {
      return PartitionOf(word_of(one)) == fences.front().partition;
    });
  }
  const std::vector<bool>& fenced = Fenced(fences);
  return std::ranges::all_of(list, [&](auto& one) { return fenced[PartitionOf(word_of(one))]; });
}

Result<QuorumSet> Batch::SetUnder(const Ballot& ballot,
                                  std::span<const PartitionFence> fences) const {
  if (!HasBallots()) return Status(StatusCode::kStaleGeneration, "this replica has no ballots");
  if (std::ranges::max(fences, {}, &PartitionFence::changed).changed > ballot.epoch) {
    return Status(StatusCode::kConflict, "the partition has changed since the ballot");
  }
  return QuorumSetOf(ring_->partitions[fences.front().partition]);
}

void Batch::Vote(size_t index, const BallotRequest& request) {
  if (!Admits(index, request.fences)) return;
  // A replica that was rolled back has lost promises too, until it is rebuilt.
  if (const LostRanges ranges = lost();
      ranges != nullptr && std::ranges::count(*ranges, WordRange()) != 0) {
    return Refuse(index, Refused(Refusal::kLost, "the replica is being rebuilt"));
  }
  const Result<QuorumSet> set = SetUnder(request.ballot, request.fences);
  Status status = set.status();
  if (status.ok() && request.ballot.number != 0) {
    status = parts_.promises->Promise(*set, ring_->epoch, request.ballot, request.seen);
  }
  const Result<Ballot> latest = status.ok() ? parts_.promises->Probe(*set, ring_->epoch) : status;
  if (!latest.ok()) return Refuse(index, Refused(latest.status()));
  replies_[index] = Encode(HeadWithPromise(), *latest);
}

// Writes -----------------------------------------------------------------------------------------

void Batch::Write(size_t index, const WriteRequest& request) {
  if (!Admits(index, request.fences)) return;
  if (request.session != 0 && (!ring_->change || ring_->change->session != request.session)) {
    return Refuse(index, Refused(Refusal::kClosed, StrCat("the topology change of epoch ",
                                                          request.session, " is not in progress")));
  }
  const auto word_of = [](const Entry& entry) { return entry.word; };
  if (!Concern(request.entries, request.fences, word_of)) return Refuse(index, NotItsPartition());
  const LostRanges before = lost();
  if (const Status known = CheckKnown(before, request.entries); !known.ok()) {
    return Refuse(index, Refused(known));
  }
  if (entries_.size() + request.entries.size() > kWriteEntriesMax) Flush();
  Result<Promises::Ticket> ticket = Promises::Ticket();
  if (request.ballot.number != 0) {
    const Result<QuorumSet> set = SetUnder(request.ballot, request.fences);
    ticket =
        set.ok() ? parts_.promises->AdmitWrite(*set, ring_->epoch, request.ballot) : set.status();
    if (!ticket.ok()) return Refuse(index, Refused(ticket.status()));
  }
  pending_.push_back(
      {index, entries_.size(), request.entries.size(), before, *ticket, request.spares_blocks});
  entries_.insert(entries_.end(), request.entries.begin(), request.entries.end());
  for (Entry& entry : std::span(entries_).last(request.entries.size())) {
    entry.stamp.set_accepted(*ticket != nullptr);
  }
  if (request.spares_blocks)
    SpareBlocks(*parts_.store, std::span(entries_).last(request.entries.size()));
}

Status Batch::Store(std::span<const Pending> writes) {
  const size_t first = writes.front().first;
  const size_t count = writes.back().first + writes.back().count - first;
  return parts_.store->Write(std::span(entries_).subspan(first, count),
                             std::span(outcomes_).subspan(first, count));
}

void Batch::AnswerWrite(const Pending& write, const Status& status) {
  if (!status.ok()) return Refuse(write.index, Refused(status));
  if (lost() != write.lost) {
    // The write is stored, but what was there before it may have been lost first: the outcome is
    // not known.
    return Refuse(write.index, Refused(Refusal::kFailed, std::string(kLostMeanwhile)));
  }
  WriteReply reply;
  reply.outcomes.reserve(write.count);
  for (size_t i = write.first; i < write.first + write.count; ++i) {
    const Entry& entry = entries_[i];
    EntryOutcome outcome = OutcomeOf(entry, outcomes_[i]);
    if (write.spares_blocks && outcomes_[i].before.blocked) {
      outcome.met_block = true;
    } else if (outcome.before == entry.version) {
      const RecentWrites::Before before = recent_->Find(entry.word, entry.version);
      if (before.version != Version()) {
        outcome.before = before.version;
        outcome.existed = before.existed;
        outcome.before_stamp = before.stamp;
      }
    } else if (outcome.applied && outcome.before != Version()) {
      recent_->Note(entry.word, entry.version,
                    {outcome.before, outcome.existed, outcome.before_stamp});
    }
    reply.outcomes.push_back(outcome);
  }
  if (HasLeases()) reply.holders = parts_.grants->Holders();
  replies_[write.index] = Encode(HeadWithPromise(), reply);
}

void Batch::Flush() {
  if (pending_.empty()) return;
  outcomes_.assign(entries_.size(), {});
  const Status status = Store(pending_);
  // Damage may concern one word alone, and a full disk still takes deletions.
  const bool apart = pending_.size() > 1 && (status.code() == StatusCode::kDataDamaged ||
                                             status.code() == StatusCode::kDiskFull);
  for (const Pending& write : pending_) AnswerWrite(write, apart ? Store({&write, 1}) : status);
  pending_.clear();
  entries_.clear();
}

// Reads ------------------------------------------------------------------------------------------

bool Batch::KnowsAll(size_t index, const LostRanges& before, const WordRange& range) {
  if (though_lost_) return true;
  Status known = CheckNotLost(before, range);
  if (known.ok() && lost() != before) {
    known = Status(StatusCode::kUnavailable, std::string(kLostMeanwhile));
  }
  if (!known.ok()) Refuse(index, Refused(Refusal::kLost, known.message()));
  return known.ok();
}

void Batch::States(size_t index, const StatesRequest& request) {
  if (!Admits(index, request.fences)) return;
  if (!Concern(request.words, request.fences, [](std::string_view word) { return word; })) {
    return Refuse(index, NotItsPartition());
  }
  if (request.ballot.number != 0) {
    Flush();  // returns this batch's tickets
    const Result<QuorumSet> set = SetUnder(request.ballot, request.fences);
    const Status status =
        set.ok() ? parts_.promises->AdmitRead(*set, ring_->epoch, request.ballot) : set.status();
    if (!status.ok()) return Refuse(index, Refused(status));
  }
  const LostRanges before = lost();
  StatesReply reply;
  size_t value_bytes = 0;
  for (const std::string_view word : request.words) {
    if (value_bytes > kStatesValueBytesMax) break;
    const auto found = parts_.store->Get(word);
    if (!found.ok()) return Refuse(index, Refused(found.status()));
    const std::string text(word);
    if (!KnowsAll(index, before, {text, text + '\0'})) return;
    reply.states.push_back(*found);
    value_bytes += found->value.size();
  }
  // An update that changes nothing is acknowledged by this read alone.
  if (request.ballot.number != 0 && HasLeases()) {
    parts_.store->BetweenWrites([] {});  // what was read is then in the journal too
    reply.holders = parts_.grants->Holders();
  }
  replies_[index] = Encode(head(), reply);
}

void Batch::Scan(size_t index, const ScanRequest& request) {
  if (!Admits(index, request.fences)) return;
  const LostRanges before = lost();
  ScanReply reply;
  const WordRange fenced = RangeOf(request.fences);
  storage::SearchPlan plan = request.plan.ForMerge(fenced);
  PeerBudget budget(request.budget, memory_);
  plan.deadline = budget.Until(deadline_);
  plan.bytes_max = parts_.store->PageBytes();
  const Status status = budget.Explain(parts_.store->Search(plan, &reply.page));
  reply.spent = budget.spent();
  if (budget.is_exhausted()) return Refuse(index, OverBudget());
  if (!status.ok()) return Refuse(index, Refused(status));
  reply.end = !plan.HasMoreAfter(reply.page);
  if (!KnowsAll(index, before, Intersection(fenced, RangeOfScan(request, reply)))) return;
  reply.busy = parts_.is_busy && parts_.is_busy();
  replies_[index] = Encode(HeadWithPromise(), reply);
}

void Batch::Search(size_t index, const SearchRequest& request) {
  if (!Admits(index, request.fences) || !KnowsAll(index, lost(), {})) return;
  searched_ = request.fences;
  SearchRequest timed = request;
  PeerBudget budget(request.budget, memory_);
  timed.plan.deadline = budget.Until(deadline_);
  timed.plan.bytes_max = parts_.store->PageBytes();
  SearchReply reply;
  const Status status = budget.Explain(SearchPartitions(*ring_, *parts_.store, timed, &reply));
  reply.spent = budget.spent();
  if (budget.is_exhausted()) return Refuse(index, OverBudget());
  if (!status.ok()) return Refuse(index, Refused(status));
  if (KnowsAll(index, nullptr, {})) replies_[index] = Encode(head(), reply);
}

// Digests ----------------------------------------------------------------------------------------

// Sums tell nothing of which words are in them: with any lost, none are given.
void Batch::Digests(size_t index, const DigestRequest& request) {
  if (!Admits(index, request.fences) || !KnowsAll(index, lost(), {})) return;
  const WordRange below =
      request.default_only ? RangeOfSearch(request.prefix) : RangeOfPrefix(request.prefix);
  DigestReply reply;
  for (const PartitionFence& fence : request.fences) {
    const WordRange range = ring_->RangeOf(fence.partition);
    const std::optional<Digest> digest = parts_.digests->Of(range);
    if (!digest) {
      return Refuse(index,
                    Refused(Refusal::kUnavailable, "this node is still building its digests"));
    }
    reply.digests.push_back(*digest);
    const WordRange counted = Intersection(range, below);
    if (counted == range) continue;
    const Result<uint64_t> live =
        IsEmpty(counted) ? Result<uint64_t>(0) : parts_.store->CountWithin(counted);
    if (!live.ok()) return Refuse(index, Refused(live.status()));
    reply.digests.back().live = std::min(*live, digest->entries);
  }
  if (!KnowsAll(index, nullptr, {})) return;
  replies_[index] = Encode(HeadWithPromise(), reply);
}

void Batch::Round(size_t index, const RoundRequest& request) {
  const std::optional<std::vector<uint32_t>> partitions = PartitionsOf(*ring_, request);
  if (!partitions) {
    return Refuse(index, Refused(request.epoch < ring_->epoch ? Refusal::kStale : Refusal::kBehind,
                                 StrCat("the round has the ring of epoch ", request.epoch)));
  }
  for (const uint32_t partition : *partitions) {
    const PartitionFence fence{partition, ring_->partitions[partition].changed};
    if (!Admits(index, {&fence, 1})) return;
  }
  if (!KnowsAll(index, lost(), {})) return;
  // The lease comes first, so that each write is among the changes or names its holder.
  const bool grants =
      HasLeases() && ring_->Find(request.holder) != nullptr && parts_.grants->Grant(request.holder);
  Result<RoundReply> reply =
      ServeRound(*ring_, *parts_.store, *parts_.digests, request, *partitions);
  if (!reply.ok()) return Refuse(index, Refused(reply.status()));
  reply->grants_lease = grants;
  if (KnowsAll(index, nullptr, {})) replies_[index] = Encode(head(), *reply);
}

void Batch::Revoke(size_t index, const RevokeRequest& request) {
  if (HasLeases() && ring_->Find(request.holder) != nullptr) parts_.grants->Refuse(request.holder);
  replies_[index] = BeginReply(head());
}

void Batch::Ranges(size_t index, const RangesRequest& request) {
  if (!Admits(index, {&request.fence, 1}) || !KnowsAll(index, lost(), {})) return;
  RangesReply reply;
  const Status status = DigestRanges(*parts_.store, ring_->RangeOf(request.fence.partition),
                                     ring_->horizon, request, &reply);
  if (!status.ok()) return Refuse(index, Refused(status));
  if (!KnowsAll(index, nullptr, {})) return;
  replies_[index] = Encode(head(), reply);
}

void Batch::Shards(size_t index) {
  if (ring_ == nullptr) {
    return Refuse(index, Refused(Refusal::kUnavailable, "this node has no ring yet"));
  }
  Result<std::vector<std::string>> roots = parts_.store->ShardRoots("", ring_->k_factor, deadline_);
  if (!roots.ok()) return Refuse(index, Refused(roots.status()));
  if (roots->size() > kShardsReplyMax) roots->resize(kShardsReplyMax);
  replies_[index] = Encode(head(), ShardsReply{std::move(*roots)});
}

}  // namespace

void SpareBlocks(const storage::Store& store, std::span<Entry> entries) {
  constexpr size_t kLookupsMax = 1'000;
  if (entries.size() > kLookupsMax) return;
  for (Entry& entry : entries) {
    if (const Result<Lookup> state = store.Get(entry.word); state.ok() && state->blocked)
      entry = {entry.word, *state};
  }
}

void Replica::Answer(const net::RingPtr& ring, net::NodeNumber self,
                     std::span<const std::string_view> requests, std::vector<std::string>* replies,
                     const Admission& admits, Deadlines deadlines, MemoryPool* memory) {
  replies->assign(requests.size(), {});
  Batch batch(parts_, &recent_, ring, self, memory, replies);
  size_t reply_bytes = 0;
  for (size_t i = 0; i < requests.size(); ++i) {
    if (admits && !admits(i, reply_bytes)) continue;
    batch.Take(i, requests[i], deadlines.empty() ? Deadline::kNone : deadlines[i]);
    reply_bytes += (*replies)[i].size();  // a write has none yet, and a short one later
  }
  batch.Flush();
}

}  // namespace trifecta::replication
