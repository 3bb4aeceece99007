// Collects the best results that follow a cursor, each key once. It knows only their sort keys.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <memory_resource>
#include <span>
#include <string>
#include <unordered_set>
#include <utility>
#include <vector>

#include "storage/match/sort_key.h"

namespace trifecta::storage {

// `Payload` is kept with each result.
template <typename Payload>
class TopK {
 public:
  struct Hit {
    SortKey rank;
    Payload payload;
  };

  // `after` outlives it. `limit` is not 0.
  TopK(const Cursor* after, size_t limit) : after_(*after), limit_(limit) {
    constexpr size_t kUsualResults = 16;
    hits_.reserve(std::min(limit, kUsualResults));
  }

  size_t size() const { return hits_.size(); }
  bool full() const { return hits_.size() == limit_; }
  const SortKey& worst() const { return hits_.front().rank; }

  // If not, no worse result would either.
  bool WouldEnter(const SortKey& rank) const { return !full() || ComesFirst(rank, worst()); }
  // Of two results with one key, the first one counts.
  void Offer(SortKey rank, Payload payload) {
    if (!WouldEnter(rank) || !after_.Precedes(rank)) return;
    const auto [key, is_new] = keys_.emplace(rank.key);
    if (!is_new) return;
    rank.key = *key;
    if (full()) {
      std::ranges::pop_heap(hits_, kOrder);
      hits_.pop_back();
    }
    hits_.push_back({rank, std::move(payload)});
    std::ranges::push_heap(hits_, kOrder);
  }
  // Returns the results, the best first. No other call may follow.
  std::span<const Hit> Sorted() {
    std::ranges::sort(hits_, kOrder);
    return hits_;
  }

 private:
  static constexpr auto kOrder = [](const Hit& a, const Hit& b) {
    return ComesFirst(a.rank, b.rank);
  };

  const Cursor& after_;
  const size_t limit_;
  std::vector<Hit> hits_;             // a heap
  std::array<std::byte, 2048> room_;  // NOLINT: for the keys of a usual page
  std::pmr::monotonic_buffer_resource memory_{room_.data(), room_.size()};
  std::pmr::unordered_set<std::pmr::string> keys_{&memory_};
};

}  // namespace trifecta::storage
