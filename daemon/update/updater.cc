#include "daemon/update/updater.h"

#include <algorithm>
#include <iterator>
#include <memory>
#include <numeric>

#include "daemon/replication/write_quorum.h"
#include "daemon/update/update_operations.h"
#include "storage/base/text.h"

namespace trifecta::replication {
namespace {

// Before each further attempt. A redirect or a takeover needs no pause; a new ring takes a moment
// to spread.
constexpr Millis kUpdatePauses[] = {0, 0, 0, 5, 10, 20, 40, 80, 160, 320, 640};

// How far a leader's ballot may have risen for it to apply a forwarded update. It covers the new
// ballots of a leader whose rounds keep failing, as on a full disk.
constexpr uint64_t kBallotLeeway = 256;

// For how long a forwarded update is valid, until refusals have shown a slow way.
constexpr Millis kForwardLifetime = 400;
// No client leaves, fails over and writes again this soon after its update was forwarded.
constexpr Millis kFailoverTimeMin = 20;
// After so many refusals an update may be overtaken, so that it does not starve on a busy key.
constexpr int kOvertakingsMax = 6;
// How often in a row a leader may refuse an update as late. The first refusal may only tell its
// clock, and the second its ballot.
constexpr int kLateRefusalsMax = 3;

// The updates of one request that have no result yet.
class Backlog {
 public:
  explicit Backlog(const UpdateRequest& whole) : whole_(whole), left_(whole.updates.size()) {
    std::iota(left_.begin(), left_.end(), 0);
  }

  bool empty() const { return left_.empty(); }

  // As many as fit one request, of the replica set of the first.
  UpdateRequest Next(const ClusterView& view) {
    const auto partition_of = [&](size_t i) { return view.PartitionOfWord(whole_.updates[i].key); };
    const QuorumSet set = QuorumSetOf(view.partition(partition_of(left_.front())));
    // Single updates wait for the leader's round, in which each patched item may also be indexed.
    constexpr size_t kPatchesMax = 1'500;
    const size_t count_max = whole_.with_values || whole_.stops ? kUpdatesWithValuesMax
                             : whole_.updates[left_.front()].patch != nullptr ? kPatchesMax
                                                                              : kUpdatesMax;
    UpdateRequest part{{}, whole_.with_values, whole_.stops};
    std::map<uint32_t, bool> in_set;
    size_t bytes = 0;
    taken_.clear();
    for (const size_t i : left_) {
      const auto [at, is_new] = in_set.try_emplace(partition_of(i));
      if (is_new) at->second = QuorumSetOf(view.partition(at->first)) == set;
      if (!at->second && whole_.stops) break;
      if (!at->second) continue;
      taken_.push_back(i);
      bytes += part.updates.emplace_back(whole_.updates[i]).bytes();
      if (taken_.size() == count_max || bytes >= kUpdateBytesMax) break;
    }
    return part;
  }

  // Gives the updates whose clients have gone their results. Returns whether there were any.
  bool RemoveAbandoned(std::vector<MutationResult>* all) {
    DepartureCheck clients;
    const auto abandon = [&](size_t i) {
      return (*all)[i].is_abandoned = clients.HasGone(whole_.updates[i].client);
    };
    return std::erase_if(left_, abandon) > 0;
  }

  // Moves the results of the last Next to their places in `all`.
  void Complete(std::span<MutationResult> results, std::vector<MutationResult>* all) {
    taken_.resize(results.size());
    for (size_t i = 0; i < taken_.size(); ++i) (*all)[taken_[i]] = std::move(results[i]);
    std::ranges::set_difference(std::exchange(left_, {}), taken_, std::back_inserter(left_));
    if (!whole_.stops || !(*all)[taken_.back()].is_rejected()) return;
    all->resize(taken_.back() + 1);
    left_.clear();
  }

 private:
  const UpdateRequest& whole_;
  std::vector<size_t> left_, taken_;
};

Status CheckReplicasUp(const ClusterView& view, std::string_view key) {
  const uint32_t partition = view.PartitionOfWord(key);
  const WriteQuorum quorum(view, view.partition(partition), Consistency::kQuorum);
  if (quorum.reachable()) return Status::Ok();
  const WriteQuorum::Tally tally = quorum.tally();
  return {StatusCode::kUnavailable,
          StrCat("only ", tally.waiting, " of ", tally.copies, " replicas of partition ", partition,
                 " are up, ", tally.needed, " are required", view.CutOffAdvice())};
}

}  // namespace

struct Updater::Attempts {
  Millis deadline = 0;
  Millis lifetime = kForwardLifetime;
  // Requests that got no reply are void under this ballot, and if they arrive after this time.
  uint64_t ballot_min = 0;
  Millis void_at = 0;
  int refusals = 0;  // as late, of the current part
};

Status Updater::PauseUntil(Millis time) const {
  return runtime_.run(std::make_shared<TimedOperation>(time));
}

Result<std::vector<MutationResult>> Updater::Apply(const UpdateRequest& request, Millis deadline) {
  TRIFECTA_RETURN_IF_ERROR(runtime_.view()->CheckCarries());
  std::vector<MutationResult> results(request.updates.size());
  bool may_be_applied = false;
  Attempts attempts{deadline};
  const auto void_earlier_attempts = [&] {
    if (runtime_.now() < attempts.void_at) (void)PauseUntil(attempts.void_at);
  };
  const auto fail = [&](const Status& status) {
    void_earlier_attempts();
    return may_be_applied ? AfterPartStored(status) : status.WithNothingDone();
  };
  size_t failures = 0;
  for (Backlog backlog(request); !backlog.empty();) {
    const ViewPtr view = runtime_.view();
    UpdateRequest part = backlog.Next(*view);
    part.now = runtime_.clock->WallMilliseconds();
    part.ballot_min = attempts.ballot_min;
    if (const Status up = CheckReplicasUp(*view, part.updates[0].key); !up.ok()) return fail(up);
    UpdateReply reply = Send(*view, part, &attempts);
    const Status& status = reply.status;
    may_be_applied |= !status.nothing_done();
    if (status.ok()) {
      backlog.Complete(reply.results, &results);
      failures = 0;
      attempts.refusals = 0;
      continue;
    }
    if (status.code() != StatusCode::kUnavailable || failures == std::size(kUpdatePauses) ||
        !(status.nothing_done() ||
          std::ranges::all_of(part.updates, IsRepeatable, &Mutation::kind))) {
      return fail(status);
    }
    if (backlog.RemoveAbandoned(&results)) {
      void_earlier_attempts();
      continue;
    }
    const Millis again = runtime_.now() + kUpdatePauses[failures++];
    if (again >= deadline || !PauseUntil(again).ok()) return fail(status);
  }
  return results;
}

Result<Lookup> Updater::Settle(std::string_view key, Millis deadline) {
  const auto results = Apply({{{MutationKind::kSettle, key}}, true}, deadline);
  if (!results.ok()) return results.status();
  return results->front().state;
}

Updater::Route& Updater::RouteOf(const ClusterView& view, std::string_view key) {
  const QuorumSet set = QuorumSetOf(view.partition(view.PartitionOfWord(key)));
  const MutexLock lock(&mutex_);
  const auto [at, is_new] = routes_.try_emplace(set, &runtime_, set);
  if (is_new) at->second.target = Target{FirstLeaderOf(view, set)};
  return at->second;
}

Updater::Target Updater::Delegate(const ClusterView& view, const QuorumSet& set,
                                  Target target) const {
  if (target.leader != view.self) {
    if (view.IsLive(target.leader)) return target;
    target.suspect = target.leader;
  }
  target.leader = links_.Successor(view, set, runtime_.now());
  // All have failed lately. Apply has checked that one is live.
  if (target.leader == view.self) target.leader = FirstLeaderOf(view, set);
  return target;
}

UpdateReply Updater::Send(const ClusterView& view, UpdateRequest& request, Attempts* attempts) {
  Route& route = RouteOf(view, request.updates[0].key);
  Target target = route.target;
  const Target chosen = view.IsSearchNode() ? Delegate(view, route.set, target) : target;
  const NodeNumber leader = chosen.leader;
  const bool is_remote = leader != view.self && view.IsLive(leader);
  const Millis began = runtime_.now(), deadline = attempts->deadline;
  request.suspect = chosen.suspect;
  UpdateReply reply;
  int refusals = 0;
  do {
    reply =
        is_remote ? Forward(leader, request, attempts) : route.queue.Submit({&request, deadline});
    if (reply.ballot > known_ballot_) known_ballot_ = reply.ballot;
  } while (is_remote && reply.redirect == leader && ++refusals < kLateRefusalsMax);
  const Millis now = runtime_.now();
  // A client with a very short timeout says nothing about the leader.
  const bool was_hasty = deadline < began + kLeaderPingDelay && now >= deadline;
  Target next = chosen;
  if (reply.status.ok()) {
    next = {leader};
  } else if (reply.redirect != net::kNoNodeNumber) {
    if (reply.redirect != leader) next = {reply.redirect};
  } else if (is_remote && reply.status.code() == StatusCode::kUnavailable && !was_hasty) {
    links_.OnFailure(leader, now);
    next.leader = links_.Successor(view, route.set, now);
    if (next.suspect == net::kNoNodeNumber) next.suspect = leader;
  }
  route.target.compare_exchange_strong(target, next);  // unless another request knows better
  return reply;
}

UpdateReply Updater::Forward(NodeNumber leader, UpdateRequest& request, Attempts* attempts) {
  const Millis began = runtime_.now(), void_at = began + attempts->lifetime;
  request.valid_until = links_.ClockAt(leader, void_at);
  request.lifetime = attempts->refusals < kOvertakingsMax ? attempts->lifetime : 0;
  // After `began`, so that no pause fits between the two.
  if (const Status waited = CheckClientsWait(request.updates); !waited.ok())
    return {waited, leader};
  request.ballot_max =
      std::min(kBallotMax, std::max(known_ballot_.load(), request.ballot_min) + kBallotLeeway);
  const auto forward = std::make_shared<ForwardOperation>(leader, request, attempts->deadline);
  const Status status = runtime_.Await(forward);
  if (status.ok()) {
    UpdateReply reply = forward->TakeReply();
    const Millis now = runtime_.now();
    if (reply.clock != 0) links_.OnReply(leader, reply.clock, now);
    if (reply.redirect == leader) {
      ++attempts->refusals;
      attempts->lifetime = std::clamp(2 * (now - began), attempts->lifetime, kForwardLifetimeMax);
    }
    return reply;
  }
  if (status.nothing_done() || request.valid_until == 0U) return {status.WithNothingDone()};
  attempts->ballot_min = request.ballot_max + 1;
  attempts->void_at = void_at;
  return {status};
}

std::string Updater::Serve(std::string_view bytes, Millis deadline) {
  const ViewPtr view = runtime_.view();
  UpdateRequest request;
  Status status = Decode(bytes, &request);
  if (status.ok()) status = view->CheckCarries();
  if (view->IsSearchNode()) status = InvalidArgument("a search node leads no updates");
  if (!status.ok()) return EncodeRefusal({Refusal::kFailed, view->ring->epoch, status.message()});
  UpdateQueue& queue = RouteOf(*view, request.updates[0].key).queue;
  if (resigned_) {
    queue.Drain();
    return EncodeRefusal({Refusal::kUnavailable, view->ring->epoch, "node is shutting down"});
  }
  const uint64_t origin = runtime_.random / 2 + 1;  // of the process clock
  UpdateJob job{&request, deadline};
  if (request.valid_until) {
    job.valid_until = *request.valid_until - origin;
    // Such a time is not of this process.
    if (job.valid_until > runtime_.clock->BootMilliseconds() + kForwardLifetimeMax)
      job.valid_until = 0;
    if (request.lifetime != 0) {
      job.repeated_after =
          job.valid_until - std::min(job.valid_until, request.lifetime) + kFailoverTimeMin;
    }
  }
  UpdateReply reply = queue.Submit(job);
  if (request.valid_until) reply.clock = origin + runtime_.clock->BootMilliseconds();
  return Encode({Refusal::kNone, view->ring->epoch, {}, reply.ballot}, reply);
}

}  // namespace trifecta::replication
