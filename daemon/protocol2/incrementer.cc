#include "daemon/protocol2/incrementer.h"

#include <algorithm>
#include <exception>
#include <unordered_map>
#include <utility>

#include "net/ring/preference.h"
#include "storage/base/decay.h"
#include "storage/base/hash.h"
#include "storage/base/item.h"
#include "storage/base/limits.h"

namespace trifecta::replication {
namespace {

// Holds the stripes of a call. Which they are is known only when the words are, so the compiler
// cannot follow it.
class StripeLocks {
 public:
  StripeLocks(std::span<Mutex> stripes, std::span<const std::string_view> words)
      : stripes_(stripes) {
    held_.reserve(words.size());
    for (const std::string_view word : words) held_.push_back(HashBytes(word) % stripes.size());
    std::sort(held_.begin(), held_.end());
    held_.erase(std::unique(held_.begin(), held_.end()), held_.end());
    Lock();
  }
  ~StripeLocks() { Unlock(); }
  StripeLocks(const StripeLocks&) = delete;
  StripeLocks& operator=(const StripeLocks&) = delete;

 private:
  void Lock() TRIFECTA_NO_THREAD_SAFETY_ANALYSIS {
    for (const size_t stripe : held_) stripes_[stripe].Lock();
  }
  void Unlock() TRIFECTA_NO_THREAD_SAFETY_ANALYSIS {
    for (const size_t stripe : held_) stripes_[stripe].Unlock();
  }

  const std::span<Mutex> stripes_;
  std::vector<size_t> held_;
};

// What an increment makes of a live word. `now` matters only if its weight decays.
Lookup Added(Lookup state, uint64_t by, Version now) {
  if (state.weight == 0) state.weight_version = state.version;
  state.weight = Decay(HalfLifeOf(state.value.bytes())).Add(state.weight, by, now.milliseconds());
  return state;
}

// The words of some calls, each once.
class DistinctWords {
 public:
  std::vector<std::string_view> words;
  std::vector<uint32_t> place_of;  // by word of the calls, in their order

  // `distinct`: it is none of those before.
  void Add(std::string_view word, bool distinct) {
    const auto next = static_cast<uint32_t>(words.size());
    const uint32_t place = distinct ? next : places_.try_emplace(word, next).first->second;
    if (place == next) words.push_back(word);
    place_of.push_back(place);
  }

 private:
  std::unordered_map<std::string_view, uint32_t> places_;
};

}  // namespace

Status Incrementer::Apply(std::span<const WordIncrement> words, bool existing,
                          std::vector<Lookup>* before, std::vector<Lookup>* after) {
  Call call{words, existing, before, after};
  Call* const own = &call;
  if (words.size() > kSharedWordsMax) {
    ApplyAll({&own, 1});
  } else {
    ApplyShared(own);
  }
  return call.status;
}

void Incrementer::OnRing(const net::Ring& ring) {
  constexpr uint64_t kBackdateMs = 120'000;  // twice kWriteTimeMax
  backdate_ = std::min(kBackdateMs, ring.tombstone_grace_ms / 4) << 16;
  created_after_ = ring.horizon;
}

Version Incrementer::CreatedVersion(Version now, const Lookup& absent) const {
  const uint64_t backdate = backdate_;
  if (backdate == 0) return now;
  // The lower bound has no node number: if two replicas use it, the greater weight stays.
  const Version least{std::max<uint64_t>(absent.version.time, created_after_) + 1, 0};
  return std::max(least, Version{now.time - std::min(now.time, backdate), now.node});
}

Result<bool> Incrementer::Answer(const IncrementRequest& request, const net::Ring& ring,
                                 net::Millis now, IncrementReply* reply) {
  if (request.inserts()) {
    TRIFECTA_RETURN_IF_ERROR(Apply(request.words, true, &reply->before, &reply->after));
    return true;
  }
  bool has_others = false;  // a lone owner is asked once, and stores the sums at once
  bool may_pass = true;     // the owners that are left make a quorum
  for (const PartitionFence& fence : request.fences) {
    const net::Partition& partition = ring.partitions[fence.partition];
    const size_t copies = net::OwnersFor(partition).read.size();
    has_others |= net::PreferenceList(partition).size() > 1;
    may_pass &= copies > request.passed_by.size() + net::QuorumsOf(ring, copies).writes;
  }
  const bool full = store_->IsDiskFull();
  {
    MutexLock lock(&mutex_);
    passed_ = passed_ && now < *passed_at_ + kPassedTime;
    if (passed_ && !full) return false;
    if (!passed_ && passed_at_)
      reply->passed_ago = std::max(now, *passed_at_ + kPassedTime) - (*passed_at_ + kPassTime);
  }
  if (has_others && !full) {
    const Result<uint64_t> lifetime =
        AddAhead(request.words, ring.horizon, &reply->before, &reply->after);
    if (!lifetime.ok()) return lifetime.status();
    reply->lifetime = *lifetime;
    if (reply->lifetime != 0) return true;
  }
  if (!full || !may_pass) {
    const Status applied = Apply(request.words, request.existing, &reply->before, &reply->after);
    if (applied.ok()) return true;
    if (!may_pass || applied.code() != StatusCode::kDiskFull) return applied;
  }
  TRIFECTA_RETURN_IF_ERROR(Pass(request.words, now, reply));
  return true;
}

Status Incrementer::Pass(std::span<const WordIncrement> words, net::Millis now,
                         IncrementReply* reply) {
  std::vector<std::string_view> names;
  for (const WordIncrement& one : words) names.push_back(one.word);
  const StripeLocks locks(stripes_, names);
  {
    MutexLock lock(&mutex_);
    passed_at_ = std::max(now, passed_at_.value_or(now));
    passed_ = true;
  }
  reply->before.clear();
  for (const std::string_view word : names) {
    const Result<Lookup> state = StateOf(word);
    if (!state.ok()) return state.status().WithNothingDone();
    reply->before.push_back(*state);
  }
  reply->after = reply->before;
  reply->passes = true;
  return Status::Ok();
}

bool Incrementer::HasPassed() const {
  MutexLock lock(&mutex_);
  return passed_;
}

Result<Lookup> Incrementer::StateOf(std::string_view word) const {
  // Looked up first: a sum that has gone meanwhile is in the store.
  std::optional<WordState> sum;
  {
    MutexLock lock(&mutex_);
    if (const auto found = ahead_.find(word); found != ahead_.end()) sum = found->second.sum;
  }
  Result<Lookup> state = store_->Get(word);
  if (!sum || !state.ok() || !state->live()) return state;
  return Lookup(Merged(*state, *sum));
}

Result<uint64_t> Incrementer::AddAhead(std::span<const WordIncrement> words, uint64_t horizon,
                                       std::vector<Lookup>* before, std::vector<Lookup>* after) {
  if (words.size() > kSharedWordsMax) return 0;
  const Result<Version> stamp = stamper_->Stamp();
  if (!stamp.ok()) return 0;
  {
    // A word may have been deleted after its sum was added, and its tombstone forgotten since.
    MutexLock lock(&mutex_);
    if (refused_) return 0;
    if (std::exchange(horizon_, horizon) != horizon) {
      std::erase_if(ahead_, [horizon](const auto& one) { return one.second.time <= horizon; });
    }
  }
  std::vector<std::string_view> names;
  for (const WordIncrement& one : words) names.push_back(one.word);
  const StripeLocks locks(stripes_, names);
  if (HasPassed()) return 0;
  before->clear();
  after->clear();
  for (const WordIncrement& one : words) {
    const Result<Lookup> state = StateOf(one.word);
    if (!state.ok()) return state.status().WithNothingDone();
    before->push_back(one.known.known ? Lookup(Merged(*state, one.known)) : *state);
    // A sum counts while the store has the word that it is of.
    if (!state->live() || before->back().version != state->version) return 0;
    after->push_back(Added(before->back(), one.by, *stamp));
  }

  MutexLock lock(&mutex_);
  if (ahead_.size() + words.size() > kAheadMax) {
    ahead_.clear();
    lifetime_ = 0;
  }
  if (lifetime_ == 0) lifetime_ = stamp->time;  // which no other has
  for (size_t i = 0; i < words.size(); ++i) {
    ahead_.insert_or_assign(std::string(words[i].word), Ahead{(*after)[i], stamp->time});
  }
  return lifetime_;
}

bool Incrementer::OnStored(uint64_t lifetime, std::span<const Entry> sums) {
  MutexLock lock(&mutex_);
  if (lifetime != lifetime_) return false;
  for (const Entry& sum : sums) {
    const auto found = ahead_.find(sum.word);
    // A greater one has a write of its own.
    if (found != ahead_.end() && !Adds(found->second.sum, sum)) ahead_.erase(found);
  }
  if (ended_ && ahead_.empty()) changed_.NotifyAll();
  return true;
}

void Incrementer::OnNotStored() {
  MutexLock lock(&mutex_);
  refused_ = true;
}

void Incrementer::End(std::chrono::milliseconds most) {
  const auto end = std::chrono::steady_clock::now() + most;
  MutexLock lock(&mutex_);
  ended_ = true;
  while (!ahead_.empty() && changed_.WaitUntil(&mutex_, end)) {
  }
}

void Incrementer::ApplyShared(Call* own) noexcept {
  MutexLock lock(&mutex_);
  waiting_.push_back(own);
  while (!own->done) {
    if (storing_) {
      changed_.Wait(&mutex_);
      continue;
    }
    // Nobody stores any: this thread does, for all that wait, as many as the store takes at once.
    storing_ = true;
    std::vector<Call*> calls;
    for (size_t count = 0; !waiting_.empty(); waiting_.pop_front()) {
      count += waiting_.front()->words.size();
      if (count > kWriteEntriesMax) break;
      calls.push_back(waiting_.front());
    }
    lock.Unlock();
    ApplyAll(calls);
    lock.Lock();
    storing_ = false;
    for (Call* const one : calls) one->done = true;
    changed_.NotifyAll();
  }
}

void Incrementer::ApplyAll(Calls calls) {
  Status status;
  try {
    status = Store(calls);
  } catch (const std::exception& exception) {  // the others must not wait for ever
    status = {StatusCode::kInternal, exception.what()};
  }
  if (status.ok()) {
    MutexLock lock(&mutex_);
    refused_ = false;
  }
  // One word's damaged place must not refuse the words of others: nothing is stored yet.
  const bool apart = status.code() == StatusCode::kDataDamaged && calls.size() > 1;
  for (Call* const call : calls) {
    if (apart) {
      ApplyAll({&call, 1});
    } else {
      call->status = status;
    }
  }
}

Status Incrementer::Store(Calls calls) {
  DistinctWords distinct;
  for (const Call* const call : calls) {
    for (const WordIncrement& one : call->words) distinct.Add(one.word, calls.size() == 1);
  }
  const StripeLocks locks(stripes_, distinct.words);
  if (HasPassed()) return {StatusCode::kDiskFull, "the disk is full"};

  // 1. What is known of the words, here and by the callers.
  std::vector<Lookup> states;
  states.reserve(distinct.words.size());
  for (const std::string_view word : distinct.words) {
    const Result<Lookup> found = StateOf(word);
    if (!found.ok()) return found.status().WithNothingDone();
    states.push_back(*found);
  }
  size_t place = 0;
  for (const Call* const call : calls) {
    for (const WordIncrement& one : call->words) {
      Lookup& state = states[distinct.place_of[place++]];
      if (one.known.known) state = state.known ? Lookup(Merged(state, one.known)) : one.known;
    }
  }

  // 2. Words that were deleted are added above their tombstones. Decaying weights need the time.
  Version newest, added;
  for (const Lookup& state : states) newest = std::max(newest, state.version);
  const bool adds =
      std::any_of(states.begin(), states.end(), [](const Lookup& state) { return !state.live(); });
  const bool may_add =
      std::any_of(calls.begin(), calls.end(), [](const Call* call) { return !call->existing; });
  const bool decays = std::any_of(states.begin(), states.end(), [](const Lookup& state) {
    return HalfLifeOf(state.value.bytes()) != 0;
  });
  if ((adds && may_add) || decays) {
    if (newest != Version()) stamper_->Observe(newest);
    const Result<Version> version = stamper_->Stamp();
    if (!version.ok()) return version.status().WithNothingDone();
    added = *version;
  }

  // 3. One call after the other, as if each had come alone.
  std::vector<bool> changed(states.size());
  place = 0;
  for (const Call* const call : calls) {
    call->before->clear();
    call->after->clear();
    for (const WordIncrement& one : call->words) {
      const uint32_t word = distinct.place_of[place++];
      Lookup& state = states[word];
      call->before->push_back(state);
      if (one.insert.known) {
        if (!state.live() && !state.blocked && one.insert.version > state.version) {
          state = Lookup(Merged(state, one.insert));
          changed[word] = true;
        }
      } else if (state.live()) {
        state = Added(state, one.by, added);
        changed[word] = true;
      } else if (!call->existing && !state.blocked) {
        state = Added(Lookup(WordState::Added(CreatedVersion(added, state), 0, one.value)), one.by,
                      added);
        changed[word] = true;
      }
      call->after->push_back(state);
    }
  }
  std::vector<Entry> entries;
  entries.reserve(states.size());
  for (size_t i = 0; i < states.size(); ++i) {
    if (changed[i]) entries.emplace_back(distinct.words[i], states[i]);
  }
  const Status written = store_->Write(entries, {});
  return written.code() == StatusCode::kUnavailable ? written.WithNothingDone() : written;
}

}  // namespace trifecta::replication
