#include "daemon/update/expiry_sweeper.h"

#include <algorithm>
#include <map>
#include <numeric>
#include <utility>

#include "daemon/replication/ballot.h"
#include "daemon/update/leader_links.h"
#include "storage/base/expiry.h"

namespace trifecta::replication {
namespace {

constexpr Millis kSweepInterval = 250, kCheckInterval = 500, kSweepPatience = 5'000;
constexpr uint64_t kCheckDelay = 2'000;

bool IsReplicaIn(const ClusterView& view, const QuorumSet& set) {
  return net::Contains(set.first, view.self) || net::Contains(set.second, view.self);
}

// Positions in the page, in the order of their keys, which suits the lookups and writes that
// follow.
std::vector<size_t> DistinctKeysOf(const storage::Page& page) {
  std::vector<size_t> places(page.size());
  std::iota(places.begin(), places.end(), 0);
  const auto key = [&page](size_t place) { return page.word(place); };
  if (!std::ranges::is_sorted(places, {}, key)) std::ranges::sort(places, {}, key);
  const auto same = [&key](size_t a, size_t b) { return key(a) == key(b); };
  places.erase(std::unique(places.begin(), places.end(), same), places.end());
  return places;
}

}  // namespace

struct ExpirySweeper::Batch {
  std::map<QuorumSet, UpdateRequest> requests;  // apart, so that each set fails alone
  uint64_t due = 0, deleted = 0, unreadable = 0;
};

Millis ExpirySweeper::Step() {
  const uint64_t reached = parts_.clock->ReachedMilliseconds();
  if (reached < kCheckDelay) return kNever;
  if (parts_.stats->backlog == 0 && parts_.store->EarliestExpiry() > reached / 1000 + 1)
    return kNever;
  (void)Settle(Find(&sweep_, reached, true), reached);
  const bool is_busy = sweep_.left() > 0;
  if (parts_.now() >= check_at_ + (is_busy ? kCheckInterval : 0)) Check(reached - kCheckDelay);
  Report(std::max({sweep_.left(), unchecked_ + failed_, failed_before_}));
  return is_busy ? parts_.now() : std::min(check_at_, parts_.now() + kSweepInterval);
}

ExpirySweeper::Batch ExpirySweeper::Find(storage::DueScan* scan, uint64_t reached,
                                         bool only_responsible) {
  // The store reports corruption itself, and the scan will read the file's replacement.
  (void)parts_.store->FindDue(reached / 1000, parts_.batch_keys, scan, &keys_);
  parts_.dead->RemoveFrom(&keys_);
  const ViewPtr view = parts_.view();
  Batch batch;
  uint32_t partition = UINT32_MAX;
  UpdateRequest* request = nullptr;
  for (const size_t place : DistinctKeysOf(keys_)) {
    const std::string_view key = keys_.word(place);
    if (const uint32_t next = view->PartitionOfWord(key); next != partition) {
      partition = next;
      const QuorumSet set = QuorumSetOf(view->partition(partition));
      const bool covers =
          only_responsible ? FirstLeaderOf(*view, set) == view->self : IsReplicaIn(*view, set);
      request = covers ? &batch.requests[set] : nullptr;
    }
    if (request == nullptr) continue;
    const WordState& scanned = keys_.state(place);
    const Result<Lookup> state =
        IsDue(key, scanned, reached) ? Lookup(scanned) : parts_.store->Get(key);
    if (!state.ok()) {
      ++batch.unreadable;
    } else if (IsDue(key, *state, reached)) {
      request->updates.push_back({MutationKind::kSettle, key});
      ++batch.due;
    } else if (!state->live()) {
      ++batch.deleted;
    }
  }
  return batch;
}

uint64_t ExpirySweeper::Settle(const Batch& batch, uint64_t reached) {
  uint64_t deleted = 0, renewed = 0;
  for (const auto& [set, request] : batch.requests) {
    if (request.updates.empty()) continue;
    const auto results = parts_.apply(request, parts_.now() + kSweepPatience);
    for (size_t i = 0; results.ok() && i < results->size(); ++i) {
      if (!(*results)[i].state.live()) {
        ++deleted;
        continue;
      }
      // Unless the entry was renewed, the leader's clock is behind.
      const Result<Lookup> state = parts_.store->Get(request.updates[i].key);
      if (state.ok() && !IsDue(request.updates[i].key, *state, reached)) ++renewed;
    }
  }
  parts_.stats->swept += deleted;
  return batch.due + batch.unreadable - deleted - renewed;
}

void ExpirySweeper::Check(uint64_t reached) {
  const Millis began = parts_.now();
  storage::DueScan before = check_;
  const Batch batch = Find(&check_, reached, false);
  check_time_ += parts_.now() - began;
  unchecked_ = batch.due > 0 ? check_.left() : 0;
  // Where deleted entries end within a backlog, another sweeper is probably at work on this batch.
  if (std::exchange(yields_, batch.deleted > 0) && unchecked_ > 0) {
    yields_ = false;
    check_ = std::move(before);
    check_at_ = parts_.now() + kCheckInterval;
    return;
  }
  failed_ += Settle(batch, reached);
  if (failed_ > 0 && !retry_from_) retry_from_ = std::move(before);
  check_at_ = parts_.now();
  if (check_.left() == 0) EndCheck();
}

void ExpirySweeper::EndCheck() {
  constexpr Millis kRetryIdleFactor = 10;  // an outage must not keep a core busy
  check_at_ += kCheckInterval;
  if (retry_from_) {
    check_ = std::move(*retry_from_);
    retry_from_.reset();
    check_at_ += kRetryIdleFactor * check_time_;
  }
  failed_before_ = std::exchange(failed_, 0);
  check_time_ = 0;
}

void ExpirySweeper::Report(uint64_t backlog) {
  const Millis now = parts_.now();
  if (parts_.stats->backlog.exchange(backlog) == 0 || backlog == 0) behind_since_ = now;
  parts_.stats->lag_ms = static_cast<uint64_t>(now - behind_since_);
}

}  // namespace trifecta::replication
