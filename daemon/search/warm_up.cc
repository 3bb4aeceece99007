#include "daemon/search/warm_up.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <span>
#include <utility>
#include <vector>

#include "net/ring/preference.h"
#include "storage/base/text.h"

namespace trifecta::replication {
namespace {

bool NeedsNoWarmUp(const ClusterView& view) {
  if (view.IsSole() && view.nodes.size() == 1) return true;
  const net::Member* const own = view.ring->Find(view.self);
  return own != nullptr && own->state == net::MemberState::kJoining;
}

// Whether too few replicas are live to read some partition of this replica.
bool LacksReadQuorum(const ClusterView& view) {
  return std::ranges::any_of(view.ring->partitions, [&view](const net::Partition& partition) {
    const std::span<const NodeNumber> readers = net::OwnersFor(partition).read;
    const auto is_live = [&view](NodeNumber node) { return view.IsLive(node); };
    return net::Contains(readers, view.self) &&
           std::cmp_less(std::ranges::count_if(readers, is_live),
                         view.ReadsNeeded(readers.size(), Consistency::kQuorum));
  });
}

}  // namespace

WarmUp::WarmUp(Parts parts, const ClusterView& first)
    : parts_(std::move(parts)),
      catch_up_(*parts_.catch_up),
      is_ready_(NeedsNoWarmUp(first)),
      is_warm_(NeedsNoWarmUp(first)) {
  if (!is_warm_) Begin(catch_up_.Now());
}

void WarmUp::Begin(Millis now) {
  began_at_ = now;
  fetched_at_ = kNever;
  since_ = catch_up_.Since(0);
  is_warm_ = false;
}

Millis WarmUp::Step() {
  constexpr Millis kPollMin = 10, kPollMax = 250;
  if (catch_up_.is_mirror() && is_ready_) return kNever;
  const ViewPtr view = parts_.view();
  const Millis now = catch_up_.Now();
  const bool is_filling = catch_up_.is_mirror() && !catch_up_.mirror_stats().was_complete;
  const bool is_cut_off = LacksReadQuorum(*view);
  if (is_filling || is_cut_off || WasPaused()) Begin(now);
  stepped_at_ = now;
  if (is_filling) return now + kPollMax;
  if (is_cut_off) is_ready_ = true;
  if (is_cut_off || is_warm_) return kNever;

  const Millis age = now - began_at_;
  if (fetched_at_ == kNever && Fetch(view, now)) fetched_at_ = now;
  const bool is_indexed = fetched_at_ != kNever && parts_.index_lag() <= now - fetched_at_;
  if (!is_indexed && age >= kWarmUpTimeMax) {
    parts_.logger->Warning(
        StrCat("this node has not caught up within ", kWarmUpTimeMax / 60'000,
               " min, and the cluster's health now ignores that; run 'trifecta cluster repair' "
               "before you stop another node"));
  }
  is_warm_ = is_indexed || age >= kWarmUpTimeMax;
  // Waiting does not help a store that cannot take or compare entries.
  const storage::StoreStats store = catch_up_.store().Stats();
  if (is_warm_ || age >= kUnreadyTimeMax || store.disk_full || store.damaged) is_ready_ = true;
  return now + std::clamp(age / 8, kPollMin, kPollMax);
}

bool WarmUp::Fetch(const ViewPtr& view, Millis now) {
  // Rounds fail between a replica that has purged a dead generation and one that has yet to.
  if (!parts_.is_swept()) since_ = catch_up_.Since(0);
  std::vector<uint32_t> stale;
  for (const uint32_t partition : view->ring->order) {
    if (net::Contains(net::OwnersFor(view->partition(partition)).read, view->self) &&
        catch_up_.StandingOf(view, std::array{partition}).fresh < since_)
      stale.push_back(partition);
  }
  if (stale.empty()) return true;
  // Anti-entropy passes over the partitions that move.
  const Millis age = now - began_at_;
  if (age >= kRoundsOnlyTime && !view->ring->change && parts_.repair_lag() <= age) return true;
  catch_up_.Await(view, {std::move(stale), since_, now + kOwnerPatience, [](const auto&) {}});
  return false;
}

bool WarmUp::WasPaused() const {
  const Millis stepped_at = stepped_at_;
  return stepped_at != kNever && catch_up_.Now() > stepped_at + kPausedTime;
}

// The step that follows a pause may be yet to come.
bool WarmUp::IsCatchingUp() const {
  return !catch_up_.is_mirror() && (WasPaused() || !is_warm_) && !LacksReadQuorum(*parts_.view());
}

}  // namespace trifecta::replication
