#include "daemon/repair/rebuild.h"

#include <algorithm>

namespace trifecta::replication {

bool HasOtherOwners(const net::Ring& ring, NodeNumber node) {
  return std::all_of(ring.partitions.begin(), ring.partitions.end(),
                     [&](const net::Partition& partition) {
                       const std::span<const NodeNumber> read = net::OwnersFor(partition).read;
                       return !net::Contains(read, node) || read.size() > 1;
                     });
}

void Rebuild::Begin() {
  merged_.clear();
  merged_lossy_.clear();
  refused_.clear();
  running_ = nullptr;
  not_before_ = 0;
  pulled_ = 0;
}

bool Rebuild::HasEnough(const ClusterView& view, std::span<const NodeNumber> read) const {
  const size_t copies = read.size();
  const size_t needed = std::min(view.ReadsNeeded(copies, Consistency::kQuorum), copies - 1);
  const auto count = [&read](const auto& merged) {
    return static_cast<size_t>(std::count_if(read.begin(), read.end(), merged));
  };
  return count([&](NodeNumber node) { return merged_.contains(node); }) >= needed ||
         count([&](NodeNumber node) {
           return merged_.contains(node) || merged_lossy_.contains(node);
         }) == copies - 1;
}

std::vector<WordRange> Rebuild::StillLost(const ClusterView& view,
                                          std::span<const WordRange> lost) const {
  std::vector<WordRange> left(lost.begin(), lost.end());
  if (epoch_ != view.ring->epoch) return left;
  for (uint32_t i = 0; i < view.ring->partitions.size(); ++i) {
    const std::span<const NodeNumber> read = net::OwnersFor(view.ring->partitions[i]).read;
    if (net::Contains(read, view.self) && HasEnough(view, read))
      SubtractRange(&left, view.ring->RangeOf(i));
  }
  return left;
}

bool Rebuild::IsEnough(const ClusterView& view) const {
  const auto enough = [&](const net::Partition& partition) {
    if (!net::Holds(partition, view.self)) return true;
    const std::span<const NodeNumber> read = net::OwnersFor(partition).read;
    if (!net::Contains(read, view.self)) {
      // A target may have told before it lost words that it has fetched them: it is not read before
      // it has compared itself with the other targets. What an old owner lacks is not asked for.
      return partition.step >= net::MoveStep::kWriteBothReadNew;
    }
    return HasEnough(view, read);
  };
  return (epoch_ == view.ring->epoch || (merged_.empty() && merged_lossy_.empty())) &&
         std::all_of(view.ring->partitions.begin(), view.ring->partitions.end(), enough);
}

bool Rebuild::MayLackWords(const ClusterView& view) const {
  const auto whole = [this](NodeNumber node) { return merged_.contains(node); };
  return std::any_of(view.ring->partitions.begin(), view.ring->partitions.end(),
                     [&](const net::Partition& partition) {
                       const std::span<const NodeNumber> read = net::OwnersFor(partition).read;
                       return net::Contains(read, view.self) && read.size() > 1 &&
                              std::none_of(read.begin(), read.end(), whole);
                     });
}

std::shared_ptr<Exchange> Rebuild::Next(const ClusterView& view, std::span<const WordRange> lost,
                                        Millis now) {
  if (epoch_ != view.ring->epoch) {
    merged_.clear();
    merged_lossy_.clear();
  }
  epoch_ = view.ring->epoch;
  if (running_ != nullptr || now < not_before_) return nullptr;
  std::vector<NodeNumber> left = PeersOf(view, true, true);
  std::erase_if(left, [&](NodeNumber node) { return merged_.contains(node); });
  if (left.empty()) return nullptr;
  const auto next = std::upper_bound(left.begin(), left.end(), last_);
  last_ = next == left.end() ? left.front() : *next;
  ExchangeOptions options;
  options.budget = ExchangeBudget::Unlimited();
  options.at_once = true;
  options.moving = true;
  options.though_lost = refused_.contains(last_);
  // What a peer lacks that has lost words, too, says nothing.
  options.older_copy = !options.though_lost && HoldsAllWords(lost);
  running_ = std::make_shared<Exchange>(last_, parts_, std::make_shared<Divergence>(), options);
  return running_;
}

void Rebuild::OnEnded(const Exchange& exchange, net::Epoch epoch, Millis now) {
  if (running_.get() != &exchange) return;
  running_ = nullptr;
  pulled_ += exchange.result().pulled;
  // By turns: a peer that has lost words is whole again some time.
  const bool took_lossy = refused_.erase(exchange.peer()) > 0;
  if (epoch == epoch_ && exchange.status().ok() && exchange.result().whole) {
    (took_lossy ? merged_lossy_ : merged_).insert(exchange.peer());
    return;
  }
  // One that could not be reached, has just started, or has another ring, need not have lost
  // anything. One that has left something out, as on a full disk, is asked without being given any.
  if (!took_lossy && (exchange.result().peer_lost || exchange.status().ok()) && epoch == epoch_) {
    refused_.insert(exchange.peer());
  }
  not_before_ = now + kRebuildRetry;
}

}  // namespace trifecta::replication
