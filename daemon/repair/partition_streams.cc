#include "daemon/repair/partition_streams.h"

#include <algorithm>

namespace trifecta::replication {
namespace {

bool Fetches(const ClusterView& view, const net::Partition& partition) {
  return partition.step == net::MoveStep::kStreaming && view.Fetches(partition);
}

}  // namespace

void PartitionStreams::OnView(const ViewPtr& view) {
  const net::Epoch session = view->ring->change ? view->ring->change->session : 0;
  if (session != session_) moves_.clear();
  session_ = session;
  for (uint32_t i = 0; i < view->ring->partitions.size(); ++i) {
    if (Fetches(*view, view->partition(i))) {
      moves_.try_emplace(i);
    } else {
      moves_.erase(i);
    }
  }
}

std::shared_ptr<PartitionStream> PartitionStreams::Next(Millis now) {
  if (running() >= at_once_) return nullptr;
  for (auto& [partition, move] : moves_) {
    if (move.fetched || move.running != nullptr || move.not_before > now) continue;
    move.running = std::make_shared<PartitionStream>(partition, session_, parts_);
    return move.running;
  }
  return nullptr;
}

void PartitionStreams::OnEnded(const PartitionStream& stream, Millis now) {
  const auto at = moves_.find(stream.partition());
  if (at == moves_.end() || at->second.running.get() != &stream) return;
  Move& move = at->second;
  move.fetched = stream.status().ok();
  move.ended_at = now;
  move.running = nullptr;
  if (move.fetched) return;
  const unsigned doublings = std::min(move.failures++, 8u);
  move.not_before = now + std::min(kStreamRetryLast, kStreamRetryFirst << doublings);
}

Millis PartitionStreams::next_due() const {
  if (running() >= at_once_) return kNever;
  Millis due = kNever;
  for (const auto& [partition, move] : moves_) {
    if (!move.fetched && move.running == nullptr) due = std::min(due, move.not_before);
  }
  return due;
}

std::vector<uint32_t> PartitionStreams::fetched(Millis until) const {
  std::vector<uint32_t> partitions;
  for (const auto& [partition, move] : moves_) {
    if (move.fetched && move.ended_at <= until) partitions.push_back(partition);
  }
  return partitions;
}

size_t PartitionStreams::left() const {
  return static_cast<size_t>(std::count_if(moves_.begin(), moves_.end(),
                                           [](const auto& move) { return !move.second.fetched; }));
}

size_t PartitionStreams::running() const {
  return static_cast<size_t>(std::count_if(moves_.begin(), moves_.end(), [](const auto& move) {
    return move.second.running != nullptr;
  }));
}

}  // namespace trifecta::replication
