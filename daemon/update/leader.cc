#include "daemon/update/leader.h"

#include <algorithm>
#include <memory>
#include <memory_resource>
#include <unordered_map>

#include "daemon/replication/states_operation.h"
#include "daemon/replication/write_operation.h"
#include "daemon/update/update_operations.h"
#include "storage/base/expiry.h"
#include "storage/base/text.h"

namespace trifecta::replication {

UpdateReply RefuseAsLate(NodeNumber leader) {
  return {
      Status(StatusCode::kUnavailable, "the update reached its leader too late").WithNothingDone(),
      leader};
}

struct Leader::Round {
  explicit Round(Jobs all) : jobs(all) {
    std::pmr::monotonic_buffer_resource memory;
    std::pmr::unordered_map<std::string_view, size_t> known(&memory);
    known.reserve(jobs.front()->request->updates.size());
    for (UpdateJob* const job : jobs) {
      deadline = std::max(deadline, job->deadline);
      ballot_min = std::max(ballot_min, job->request->ballot_min);
      for (const Mutation& update : job->request->updates) {
        const auto [at, is_new] = known.try_emplace(update.key, keys.size());
        if (is_new) keys.push_back(update.key);
        places.push_back(at->second);
      }
    }
  }

  void Refuse(UpdateJob* job, const UpdateReply& reply) const {
    if (finished == 0) {
      job->reply = reply;
    } else if (!std::ranges::all_of(job->request->updates, IsIncrement, &Mutation::kind)) {
      // Nobody repeats increments, so those of a round that has begun are better completed.
      job->reply = {AfterPartStored(reply.status)};
    }
  }

  // Call it after the read. What a client writes after leaving then supersedes the results.
  void RefuseAbandoned() const {
    for (UpdateJob* const job : jobs) {
      if (!job->reply.status.ok()) continue;
      if (const Status waited = CheckClientsWait(job->request->updates); !waited.ok())
        Refuse(job, {waited});
    }
  }

  // Fails the jobs that `ballot` must not apply, and returns whether any other is left.
  bool Admit(const Ballot& ballot, uint64_t since, uint64_t took_over_at) const {
    for (UpdateJob* const job : jobs) {
      if (!job->reply.status.ok()) continue;
      if (ballot.number > job->request->ballot_max || since >= job->valid_until ||
          took_over_at > job->repeated_after) {
        Refuse(job, RefuseAsLate(ballot.leader));
      }
      job->reply.ballot = ballot.number;
    }
    return std::ranges::any_of(jobs, [](const UpdateJob* job) { return job->reply.status.ok(); });
  }

  // Applies the updates of the next keys, which have `states`. Returns the entries to write: those
  // that changed, and those that no response may rely on yet.
  std::vector<Entry> Apply(std::vector<Lookup> states, std::span<const uint32_t> unsettled,
                           UpdateStamp stamp) {
    std::vector<bool> must_write(states.size());
    is_relied_on.assign(states.size(), false);
    for (const uint32_t key : unsettled) must_write[key] = true;
    std::span<const size_t> rest = places;
    for (UpdateJob* const job : jobs) {
      const size_t count = job->request->updates.size();
      if (job->reply.status.ok()) ApplyJob(job, rest.first(count), stamp, states, &must_write);
      rest = rest.subspan(count);
    }
    std::vector<Entry> entries;
    entries.reserve(states.size());
    for (size_t key = 0; key < states.size(); ++key) {
      if (!must_write[key]) continue;
      is_relied_on[entries.size()] = is_relied_on[key];
      entries.emplace_back(keys[finished + key], std::move(states[key]));
    }
    Stamp(stamp, entries);
    return entries;
  }

  // A sweep touches every item, so the ballot's floor would undo all writes that have not reached
  // the quorum yet. No client relies on its results: whatever supersedes one is swept again.
  void Stamp(UpdateStamp stamp, std::span<Entry> entries) const {
    for (size_t i = 0; i < entries.size(); ++i) {
      StampResult(stamp, is_relied_on[i] ? FloorOf(stamp.ballot()) : Version{horizon + 1, 0},
                  &entries[i]);
    }
  }

  // A job that stops must be applied in order. So it is applied when its first key has been read,
  // and only as far as its keys were read together with that one. So is a job with values, which
  // also ends before they exceed a reply.
  void ApplyJob(UpdateJob* job, std::span<const size_t> own_places, UpdateStamp stamp,
                std::span<Lookup> states, std::vector<bool>* must_write) {
    const UpdateRequest& request = *job->request;
    const auto is_read = [&](size_t i) {
      return own_places[i] >= finished && own_places[i] < finished + states.size();
    };
    const bool may_end = request.stops || request.with_values;
    if (may_end && !is_read(0)) return;
    std::vector<MutationResult>& results = job->reply.results;
    results.resize(request.updates.size());
    CarriedRules rules;
    for (size_t i = 0, bytes = 0; i < results.size(); ++i) {
      if (may_end && i > 0 &&
          (!is_read(i) || bytes > kPageBytesMax || (request.stops && results[i - 1].is_rejected())))
        return results.resize(i);
      if (!is_read(i)) continue;
      const size_t key = own_places[i] - finished;
      if (ExpireIfDue(request.updates[i].key, reached, &states[key]))
        (*must_write)[key] = is_relied_on[key] = true;
      if (request.updates[i].kind != MutationKind::kDerive) is_relied_on[key] = true;
      if (ApplyUpdate(request.updates[i], request.now, &states[key], &results[i], &rules)) {
        (*must_write)[key] = true;
      }
      if ((*must_write)[key]) StampResult(stamp, FloorOf(stamp.ballot()), &results[i].state);
      if (!request.with_values) results[i].state.value = {};
      bytes += results[i].state.value.size();
    }
  }

  Jobs jobs;
  Millis deadline = 0;
  uint64_t ballot_min = 0;
  std::vector<std::string_view> keys;  // distinct
  std::vector<size_t> places;          // in `keys`, of each update of each job
  size_t finished = 0;                 // keys
  uint64_t horizon = 0;                // of the ring
  std::vector<bool> is_relied_on;      // by key while Apply runs, and then by entry
  uint64_t reached = 0;                // the time by which entries are due
  bool in_doubt = false;               // results for the next keys may be on a replica
  NodeNumber redirect = net::kNoNodeNumber;
};

void Leader::Run(Jobs jobs) {
  constexpr int kFailuresMax = 2;  // the first one may only show that the ballot is outdated
  Round round(jobs);
  Status status;
  for (int failures = 0; round.finished < round.keys.size();) {
    status = Attempt(&round);
    if (status.ok()) continue;
    ballot_ = {};
    if (round.in_doubt || round.redirect != net::kNoNodeNumber || ++failures == kFailuresMax ||
        status.code() != StatusCode::kUnavailable || runtime_.now() >= round.deadline) {
      break;
    }
  }
  const bool is_untouched = round.finished == 0 && !round.in_doubt;
  for (UpdateJob* const& job : jobs) {
    if (status.ok() || !job->reply.status.ok()) continue;
    if (!is_untouched) {
      job->reply = {AfterPartStored(status)};
    } else if (status.code() == StatusCode::kDataDamaged && jobs.size() > 1) {
      Run({&job, 1});  // one corrupt key must not fail the others
    } else {
      job->reply = {status.WithNothingDone(), round.redirect};
    }
  }
}

Status Leader::Attempt(Round* round) {
  TRIFECTA_RETURN_IF_ERROR(Lead(round));
  if (!round->Admit(ballot_, ballot_since_, took_over_at_)) {
    round->finished = round->keys.size();
    return Status::Ok();
  }
  std::vector<Lookup> states;
  std::vector<uint32_t> unsettled;
  TRIFECTA_RETURN_IF_ERROR(
      Read(std::span(round->keys).subspan(round->finished), *round, &states, &unsettled));
  const size_t count = states.size();
  round->RefuseAbandoned();
  round->reached = runtime_.clock->ReachedMilliseconds();
  std::vector<Entry> entries = round->Apply(std::move(states), unsettled, NextStamp());
  if (Status written = Write(entries, round); !written.ok()) {
    const bool may_help = round->in_doubt && runtime_.now() < round->deadline;
    if (!may_help || !Rewrite(entries, round).ok()) return written;
  }
  round->finished += count;
  round->in_doubt = false;
  return Status::Ok();
}

uint64_t Leader::TimelyBallot() const {
  return std::max(runtime_.clock->ReachedMilliseconds(), kBallotLag) - kBallotLag;
}

Status Leader::Lead(Round* round) {
  const ViewPtr view = runtime_.view();
  round->horizon = view->ring->horizon;
  std::vector<bool> checked(view->ring->partitions.size());
  for (const std::string_view key : round->keys) {
    const uint32_t partition = view->PartitionOfWord(key);
    if (!checked[partition] && QuorumSetOf(view->partition(partition)) != set_) {
      round->redirect = view->self;
      return {StatusCode::kUnavailable, StrCat("partition ", partition, " is moving")};
    }
    checked[partition] = true;
  }
  // A new ballot in the middle of a round would fail its forwarded jobs.
  const bool is_recent = round->finished > 0 || TimelyBallot() < ballot_.number + kBallotLag;
  const bool is_valid = ballot_.number != 0 && ballot_.number >= round->ballot_min &&
                        ballot_.epoch == view->ring->epoch &&
                        sequence_ < UpdateStamp::kSequenceMax && is_recent;
  return is_valid ? Status::Ok() : TakeOver(view, round);
}

Status Leader::TakeOver(const ViewPtr& view, Round* round) {
  BallotRequest request{{}, {0, view->ring->epoch, view->self}};
  for (uint32_t i = 0; i < view->ring->partitions.size(); ++i) {
    const net::Partition& partition = view->partition(i);
    if (QuorumSetOf(partition) == set_) request.fences.push_back({i, partition.changed});
  }
  const auto ask = [&] {
    return std::make_shared<BallotOperation>(
        view, request, std::min(round->deadline, runtime_.now() + kOwnerPatience));
  };
  const auto probe = ask();
  TRIFECTA_RETURN_IF_ERROR(runtime_.Await(probe));
  const NodeNumber other = probe->latest().leader;
  const auto suspects = [other](const UpdateJob* job) { return job->request->suspect == other; };
  if (other != view->self && view->IsLive(other) && std::ranges::none_of(round->jobs, suspects)) {
    round->redirect = other;
    return {StatusCode::kUnavailable, StrCat("node ", other, " has taken over the updates")};
  }
  if (other != view->self && other != net::kNoNodeNumber)
    took_over_at_ = runtime_.clock->BootMilliseconds();
  request.seen = probe->highest();
  request.ballot.number =
      1 + std::max({request.seen, highest_read_, view->ring->horizon >> 16, TimelyBallot()});
  request.ballot.number = std::max(request.ballot.number, round->ballot_min);
  TRIFECTA_RETURN_IF_ERROR(runtime_.Await(ask()));
  ballot_ = request.ballot;
  ballot_since_ = runtime_.clock->BootMilliseconds();
  sequence_ = 0;
  return Status::Ok();
}

Status Leader::Read(std::span<const std::string_view> keys, const Round& round,
                    std::vector<Lookup>* states, std::vector<uint32_t>* unsettled) {
  Status status;
  const auto read_alone = [&](const SoleReplica& own) {
    status = own.Read(set_, ballot_, keys, states, unsettled);
  };
  if (!runtime_.if_alone(ballot_.epoch, read_alone)) {
    const auto read =
        std::make_shared<StatesOperation>(keys, round.deadline, Consistency::kQuorum, ballot_);
    status = runtime_.Await(read);
    if (!status.ok())
      return read->met_damage() ? Status(StatusCode::kDataDamaged, status.message()) : status;
    *states = read->states();
    *unsettled = read->unsettled();
  }
  TRIFECTA_RETURN_IF_ERROR(status);
  for (const Lookup& state : *states) {
    highest_read_ = std::max(highest_read_, state.stamp.ballot());
    if (state.stamp <= UpdateStamp::Of(ballot_.number, sequence_)) continue;
    return {StatusCode::kUnavailable, "an entry was updated under a later ballot"};
  }
  return Status::Ok();
}

Status Leader::Write(std::span<Entry> entries, Round* round) {
  if (entries.empty()) return Status::Ok();
  // The ballot stays only after a success: a write that is still on its way must be fenced off.
  const Ballot ballot = std::exchange(ballot_, {});
  Status status;
  const auto write_alone = [&](const SoleReplica& own) {
    status = own.Write(set_, ballot, entries);
  };
  if (runtime_.if_alone(ballot.epoch, write_alone)) {
    round->in_doubt |= !status.nothing_done();
  } else {
    const auto write =
        std::make_shared<WriteOperation>(entries, ballot, round->deadline, runtime_.stamper);
    status = runtime_.Await(write);
    round->in_doubt |= !write->stored_nothing();
  }
  if (status.ok()) ballot_ = ballot;
  return status;
}

// The functions must not run again, since their results may have been read. Those results still
// stand if no quorum has anything that supersedes them.
Status Leader::Rewrite(std::span<Entry> entries, Round* round) {
  TRIFECTA_RETURN_IF_ERROR(Lead(round));
  std::vector<std::string_view> keys;
  for (const Entry& entry : entries) keys.push_back(entry.word);
  for (size_t next = 0; next < keys.size();) {
    std::vector<Lookup> states;
    std::vector<uint32_t> unsettled;
    TRIFECTA_RETURN_IF_ERROR(Read(std::span(keys).subspan(next), *round, &states, &unsettled));
    for (const Lookup& state : states) {
      if (Adds(state, entries[next++])) return {StatusCode::kUnavailable, "the entry has changed"};
    }
  }
  round->Stamp(NextStamp(), entries);
  return Write(entries, round);
}

}  // namespace trifecta::replication
