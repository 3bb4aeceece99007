#include "net/peer/peer_queue.h"

#include <algorithm>
#include <map>
#include <utility>

namespace trifecta::net {

void PeerQueue::Add(PendingItem item) {
  item.order = next_order_++;
  bytes_ += item.bytes.size();
  Items& items = item.large() ? large_ : small_;
  items.push_back(std::move(item));
}

void PeerQueue::PutBack(std::vector<PendingItem> items) {
  // All of a batch came before what waits of the same size.
  for (auto item = items.rbegin(); item != items.rend(); ++item) {
    if (item->finished) continue;
    bytes_ += item->bytes.size();
    Items& to = item->large() ? large_ : small_;
    to.push_front(std::move(*item));
  }
}

void PeerQueue::Postpone(std::vector<PendingItem> items) {
  PutBack(std::move(items));
  std::map<std::string, size_t> turns;
  for (PendingItem& item : small_) item.turn = turns[item.request_id]++;
  std::ranges::stable_sort(small_, {}, &PendingItem::turn);
}

std::vector<PendingItem> PeerQueue::TakeBatch(bool large_allowed) {
  const bool large_first =
      !large_.empty() && (small_.empty() || large_.front().order < small_.front().order);
  Items& from = large_allowed && large_first ? large_ : small_;
  std::vector<PendingItem> batch;
  size_t framed = 0;
  while (!from.empty() && batch.size() < kPeerBatchItemsMax) {
    const size_t size = from.front().bytes.size();
    framed += PeerItemFramedBytes(size, from.front().request_id.size());
    if (!batch.empty() && framed > kPeerBatchBytesMax) break;
    bytes_ -= size;
    batch.push_back(std::move(from.front()));
    from.pop_front();
  }
  return batch;
}

std::vector<PendingItem> PeerQueue::TakeExpired(TimePoint now) {
  std::vector<PendingItem> expired;
  TakeExpired(&small_, now, &expired);
  TakeExpired(&large_, now, &expired);
  return expired;
}

void PeerQueue::TakeExpired(Items* from, TimePoint now, std::vector<PendingItem>* to) {
  const auto is_alive = [now](const PendingItem& item) { return item.deadline > now; };
  const auto first = std::stable_partition(from->begin(), from->end(), is_alive);
  for (auto item = first; item != from->end(); ++item) {
    bytes_ -= item->bytes.size();
    to->push_back(std::move(*item));
  }
  from->erase(first, from->end());
}

PeerQueue::TimePoint PeerQueue::NextDeadline() const {
  TimePoint next = TimePoint::max();
  for (const Items* items : {&small_, &large_}) {
    for (const PendingItem& item : *items) next = std::min(next, item.deadline);
  }
  return next;
}

}  // namespace trifecta::net
