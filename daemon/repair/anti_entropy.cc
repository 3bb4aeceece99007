#include "daemon/repair/anti_entropy.h"

#include <algorithm>

namespace trifecta::replication {

std::shared_ptr<Exchange> AntiEntropy::Next(const ViewPtr& view, uint64_t unix_milliseconds,
                                            Millis now) {
  if (running_ != nullptr || now < due_) return nullptr;
  due_ = now + kExchangePeriod;
  if (!parts_.digests->ready()) return nullptr;
  const std::vector<NodeNumber> all = PeersOf(*view, false);
  std::erase_if(peers_, [&](const auto& peer) { return !net::Contains(all, peer.first); });
  const std::vector<NodeNumber> live = PeersOf(*view, true);
  if (live.empty()) return nullptr;
  const NodeNumber peer = ChoosePeer(live);
  Peer& chosen = peers_[peer];
  chosen.divergence->SetClock(unix_milliseconds);
  running_ = std::make_shared<Exchange>(peer, parts_, chosen.divergence, ExchangeOptions());
  return running_;
}

NodeNumber AntiEntropy::ChoosePeer(const std::vector<NodeNumber>& live) {
  const NodeNumber differing = out_of_turn_ ? net::kNoNodeNumber : DifferingPeer(live);
  out_of_turn_ = differing != net::kNoNodeNumber;
  if (out_of_turn_) return differing;
  std::erase_if(round_, [&](NodeNumber node) { return !net::Contains(live, node); });
  if (round_.empty()) {
    round_ = live;
    random_.Shuffle(&round_);
  }
  const NodeNumber peer = round_.back();
  round_.pop_back();
  return peer;
}

// The one that has waited for longest.
NodeNumber AntiEntropy::DifferingPeer(const std::vector<NodeNumber>& live) const {
  NodeNumber found = net::kNoNodeNumber;
  Millis since = kNever;
  for (const auto& [node, peer] : peers_) {
    if (!peer.differs || !net::Contains(live, node) || peer.asked_at >= since) continue;
    found = node;
    since = peer.asked_at;
  }
  return found;
}

void AntiEntropy::OnEnded(const Exchange& exchange) {
  if (running_.get() != &exchange) return;
  const ExchangeResult& result = exchange.result();
  ++stats_.exchanges;
  if (!exchange.status().ok()) ++stats_.failures;
  stats_.pulled += result.pulled;
  stats_.pushed += result.pushed;
  Peer& peer = peers_.at(exchange.peer());
  peer.equal_at = peer.divergence->EqualAt();
  peer.asked_at = exchange.started();
  peer.differs = exchange.status().ok() && !result.settled;
  running_ = nullptr;
}

std::optional<uint64_t> AntiEntropy::EqualAt(const ClusterView& view,
                                             uint64_t unix_milliseconds) const {
  std::optional<uint64_t> at = unix_milliseconds;
  for (const NodeNumber node : PeersOf(view, false)) {
    const auto peer = peers_.find(node);
    at = std::min(at, peer == peers_.end() ? std::nullopt : peer->second.equal_at);
  }
  return at;
}

}  // namespace trifecta::replication
