#include "daemon/repair/mirror_keeper.h"

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>

#include "daemon/replication/range_reader.h"
#include "daemon/replication/states_operation.h"

namespace trifecta::replication {
namespace {

constexpr Millis kMirrorCallPatience = 10'000;
// With so many lost entries, the whole partition is fetched again.
constexpr size_t kSurplusMax = 1'000;

}  // namespace

Millis MirrorKeeper::Step() {
  constexpr Millis kIdlePause = 100, kFullDiskPause = 1'000, kForeignPeriod = 5'000;
  // A busy replica gets a rest of some times the page's duration.
  constexpr Millis kBusyFactor = 4, kBusyPauseMax = 150;
  const Millis began = parts_.catch_up->Now();
  if (began >= foreign_at_) {
    foreign_at_ = began + kForeignPeriod;
    (void)DropForeign();  // a full disk and corruption are reported elsewhere
  }
  if (repair_ == nullptr && !Begin()) return began + kIdlePause;
  const Result<bool> has_more = ComparePage();
  const Millis now = parts_.catch_up->Now();
  if (has_more.ok() && *has_more)
    return now +
           (repair_->peer_is_busy() ? std::min(kBusyPauseMax, kBusyFactor * (now - began)) : 0);
  parts_.catch_up->EndRepair(job_, has_more.ok() && DropSurplus().ok());
  repair_ = nullptr;
  surplus_ = {};
  return now + (has_more.status().code() == StatusCode::kDiskFull ? kFullDiskPause : 0);
}

bool MirrorKeeper::Begin() {
  std::optional<CatchUp::Repair> job = parts_.catch_up->BeginRepair();
  if (!job) return false;
  job_ = std::move(*job);
  const WordRange range = job_.ring->RangeOf(job_.partition);
  const std::optional<Digest> own = parts_.digests->Of(range);
  if (!own) {
    parts_.catch_up->EndRepair(job_, false);
    return false;
  }
  repair_ = std::make_unique<RangeRepair>(
      *parts_.store, PartitionFence{job_.partition, job_.ring->partitions[job_.partition].changed},
      range, MissingRule{job_.ring->horizon, true}, *own, job_.target.value_or(*own), "");
  return true;
}

Result<bool> MirrorKeeper::ComparePage() {
  Result<std::optional<std::string>> next = repair_->NextRequest();
  if (!next.ok()) return next.status();
  std::optional<std::string>& request = *next;
  if (!request) return false;
  const auto call =
      std::make_shared<SingleCall>(job_.from, ItemClass::kBackground, std::move(*request),
                                   parts_.catch_up->Now() + kMirrorCallPatience);
  TRIFECTA_RETURN_IF_ERROR(parts_.run(call));
  TRIFECTA_RETURN_IF_ERROR(call->status());
  if (!parts_.catch_up->IsCurrent(job_))
    return Status(StatusCode::kCancelled, "the partition or the horizon has changed");
  ReplyHead head;
  storage::Page pulled;
  TRIFECTA_RETURN_IF_ERROR(
      repair_->OnReply(call->reply(), &head, &pulled, job_.target ? nullptr : &surplus_));
  // A repair takes dead generations too, since a search may still hold a lease on one.
  if (!job_.target) parts_.dead->RemoveFrom(&pulled);
  parts_.dead->RemoveFrom(&surplus_);
  for (size_t i = 0; i < surplus_.size(); ++i) {
    // Their versions alone tell whether they are lost.
    if (surplus_.state(i).value.size() > kSmallValueBytesMax) surplus_.state(i).value = {};
  }
  TRIFECTA_RETURN_IF_ERROR(WriteInBatches(parts_.store, pulled));
  return surplus_.size() < kSurplusMax;
}

// Each entry came from some replica, so a later read of all of them finds it unless it is lost.
Status MirrorKeeper::DropSurplus() {
  std::vector<std::string_view> keys(std::min(surplus_.size(), kSurplusMax));
  for (size_t i = 0; i < keys.size(); ++i) keys[i] = surplus_.word(i);
  std::vector<Lookup> states;
  std::vector<WordRange> lost;
  for (size_t i = 0; i < keys.size();) {
    TRIFECTA_RETURN_IF_ERROR(ReadStates(std::span(keys).subspan(i), Consistency::kAll,
                                        parts_.catch_up->Now() + kMirrorCallPatience, parts_.run,
                                        &states, nullptr, kPageBytesMax));
    for (const Lookup& state : states) {
      if (!state.known || Adds(surplus_.state(i), state))
        AddRange(&lost, {std::string(keys[i]), Behind(keys[i])});
      ++i;
    }
  }
  return Drop(lost.size() == kSurplusMax ? std::vector{repair_->range()} : lost);
}

Status MirrorKeeper::DropForeign() {
  std::vector<WordRange> stored;
  storage::Page page;
  for (const WordRange& range : parts_.catch_up->ForeignRanges()) {
    bool end = false;
    TRIFECTA_RETURN_IF_ERROR(ReadRange(*parts_.store, range, 1, &page, &end));
    if (!page.empty()) stored.push_back(range);
  }
  return Drop(stored);
}

Status MirrorKeeper::Drop(const std::vector<WordRange>& ranges) const {
  if (ranges.empty()) return Status::Ok();
  return parts_.catch_up->Drop(ranges, [&] { return parts_.purge(ranges); });
}

}  // namespace trifecta::replication
