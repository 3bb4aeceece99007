#include "daemon/topology/ring_shaper.h"

#include <algorithm>
#include <numeric>
#include <utility>

#include "net/ring/colocation.h"
#include "net/ring/first_borders.h"
#include "net/ring/ownership_plan.h"

namespace trifecta::replication {
namespace {

// Sizes that differ by less are the same: a document for each added word would say nothing.
bool AreNear(uint64_t a, uint64_t b) {
  return std::max(a, b) - std::min(a, b) <= std::max(a, b) / 8;
}

uint64_t CopiesOf(const net::Ring& ring) {
  return std::max<uint64_t>(1, std::min<uint64_t>(ring.replication_factor, ring.CountReplicas()));
}

// Members that were away when a change began have got no copies by it.
bool LacksCopies(const net::Ring& ring) {
  return std::any_of(ring.partitions.begin(), ring.partitions.end(),
                     [&ring](const auto& one) { return one.owners.size() < CopiesOf(ring); });
}

}  // namespace

uint64_t SplitSize(const net::Ring& ring, uint64_t total, const ShapeOptions& options) {
  const uint64_t members = ring.CountReplicas();
  const uint64_t copies = CopiesOf(ring);
  const uint64_t wanted = std::clamp<uint64_t>(options.copies_wanted * members / copies,
                                               options.partitions_min, net::kPartitionsMax / 2);
  // Halves of these are three quarters of the size that all would have.
  return std::clamp(total / wanted * 3 / 2, options.split_bytes_min, options.split_bytes_max);
}

void RingShaper::OnRing(net::RingPtr ring) {
  const size_t known = ring_ == nullptr ? 0 : bytes_.size();
  bytes_.resize(ring->partitions.size());
  middles_.resize(ring->partitions.size());
  full_.resize(ring->partitions.size());
  is_told_.resize(ring->partitions.size());
  for (size_t i = 0; i < bytes_.size(); ++i) {
    const bool same = i < known && ring_->partitions[i].changed == ring->partitions[i].changed;
    if (same) continue;
    bytes_[i] = ring->partitions[i].bytes;
    middles_[i].clear();
    full_[i] = is_told_[i] = false;
  }
  ring_ = std::move(ring);
  colocated_.clear();
  moved_ = moved_ || ring_->change;
}

void RingShaper::Note(std::span<const PartitionLoad> loads, net::Epoch epoch) {
  for (const PartitionLoad& load : loads) {
    if (ring_ == nullptr || load.partition >= bytes_.size()) continue;
    if (ring_->partitions[load.partition].changed > epoch) continue;  // it was another one then
    bytes_[load.partition] = load.bytes;
    middles_[load.partition] = load.middle;
    full_[load.partition] = load.full;
    is_told_[load.partition] = true;
  }
}

std::vector<uint32_t> RingShaper::Merges(uint64_t split_size) const {
  const auto limit = static_cast<uint64_t>(options_.merge_size * static_cast<double>(split_size));
  std::vector<uint32_t> merges;
  uint32_t whole = ring_->order.front();
  uint64_t together = bytes_[whole];
  bool held = ring_->partitions[whole].bytes > 0;
  for (const uint32_t i : ring_->order) {
    if (i == whole) continue;
    const net::Partition& one = ring_->partitions[i];
    held = held || one.bytes > 0;
    // Those of a new cluster are there to spread the words that will come.
    const bool is_spared = !held && net::MayBeFirstBorder(one.begin);
    const bool merge = !is_spared && together + bytes_[i] <= limit && !full_[i] && !full_[whole] &&
                       net::SameMembers(one.owners, ring_->partitions[whole].owners) &&
                       bytes_.size() - merges.size() > options_.partitions_min;
    if (merge) {
      merges.push_back(i);
      together += bytes_[i];
    } else {
      whole = i;
      together = bytes_[i];
      held = one.bytes > 0;
    }
  }
  const double gain = static_cast<double>(merges.size()) / static_cast<double>(bytes_.size());
  return gain < options_.merge_gain ? std::vector<uint32_t>() : merges;
}

bool RingShaper::IsScattered(const net::Ring& sized) {
  // Planning takes too long to repeat at every call.
  const auto similar = [this](uint64_t a, uint64_t b) {
    return AreNear(a + options_.split_bytes_min, b + options_.split_bytes_min);
  };
  if (std::ranges::equal(bytes_, colocated_, similar)) return false;
  const std::optional<net::Colocation> plan = PlanColocation(sized);
  if (plan && plan->worth_a_rebalance) return true;
  colocated_ = bytes_;
  return false;
}

std::optional<net::Ring> RingShaper::Next(bool all_live, net::Millis now) {
  if (ring_ == nullptr || ring_->change) return std::nullopt;
  const uint64_t total = std::accumulate(bytes_.begin(), bytes_.end(), uint64_t{0});
  if (std::exchange(moved_, false) || !AreNear(total, quiet_total_)) {
    quiet_total_ = total;
    quiet_since_ = now;
  }

  const uint64_t size = SplitSize(*ring_, total, options_);
  std::vector<net::Split> splits;
  for (uint32_t i = 0; i < bytes_.size(); ++i) {
    const bool has_room = bytes_.size() + splits.size() < net::kPartitionsMax;
    const bool inside = !middles_[i].empty() && ring_->PartitionOf(middles_[i]) == i &&
                        middles_[i] != ring_->partitions[i].begin;
    if (has_room && inside && (bytes_[i] > size || full_[i])) splits.push_back({i, middles_[i]});
  }
  if (!splits.empty()) {
    Result<net::Ring> next = Reshape(*ring_, bytes_, splits);
    if (next.ok()) return std::move(*next);
  }

  if (!all_live || now < quiet_since_ + options_.quiet) return std::nullopt;
  if (LacksCopies(*ring_)) {
    quiet_since_ = now;
    if (Result<net::Ring> next = BeginBalance(*ring_); next.ok()) return std::move(*next);
  }
  if (const std::vector<uint32_t> merges = Merges(size); !merges.empty()) {
    quiet_since_ = now;
    if (Result<net::Ring> next = MergePartitions(*ring_, bytes_, merges); next.ok()) {
      return std::move(*next);
    }
  }
  net::Ring sized = *ring_;
  bool same = true;
  for (size_t i = 0; i < bytes_.size(); ++i) {
    // Its next report may split it, and then its halves would have to move again.
    if (bytes_[i] > size && !is_told_[i]) return std::nullopt;
    same = same && AreNear(sized.partitions[i].bytes, bytes_[i]);
    sized.partitions[i].bytes = bytes_[i];
  }
  if (total < options_.split_bytes_min) return std::nullopt;
  if (Unevenness(sized) <= options_.uneven && !IsScattered(same ? *ring_ : sized)) {
    return std::nullopt;
  }
  if (same) quiet_since_ = now;
  // All go by the sizes in the document, so they have to be there first.
  Result<net::Ring> next = same ? BeginBalance(*ring_) : Reshape(*ring_, bytes_, {});
  if (!next.ok()) return std::nullopt;
  return std::move(*next);
}

}  // namespace trifecta::replication
