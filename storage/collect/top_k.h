// Collects the best results that follow a cursor, each key once. It knows only their sort keys.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "storage/match/sort_key.h"

namespace trifecta::storage {

// `Payload` is kept with each result.
template <typename Payload>
class TopK {
 public:
  // `after` outlives it. `limit` is not 0.
  TopK(const Cursor* after, size_t limit) : after_(*after), limit_(limit) {
    constexpr size_t kUsualResults = 16, kUsualKeyBytes = 48;
    hits_.reserve(std::min(limit, kUsualResults) + 1);
    keys_.reserve(kUsualResults * kUsualKeyBytes);
  }

  size_t size() const { return hits_.size(); }
  bool full() const { return hits_.size() == limit_; }
  // Best first. The bytes of the key are valid until the next Offer.
  SortKey key(size_t i) const {
    SortKey key = hits_[i].rank;
    key.key = {keys_.data() + hits_[i].key_begin, hits_[i].key_bytes};
    return key;
  }
  const Payload& payload(size_t i) const { return hits_[i].payload; }

  // If not, no worse result would either.
  bool WouldEnter(const SortKey& rank) const {
    return !full() || ComesFirst(rank, key(size() - 1));
  }
  // Equal keys have the same `hash`.
  bool Has(std::string_view bytes, uint64_t hash) const {
    for (size_t i = 0; i < size(); ++i) {
      if (hits_[i].hash == hash && key(i).key == bytes) return true;
    }
    return false;
  }
  // Of two results with one key, the first one stays.
  void Offer(const SortKey& rank, uint64_t hash, Payload payload) {
    if (!WouldEnter(rank) || !after_.Precedes(rank) || Has(rank.key, hash)) return;
    size_t place = size();
    while (place > 0 && ComesFirst(rank, key(place - 1))) --place;
    hits_.insert(hits_.begin() + place,
                 {rank, hash, keys_.size(), rank.key.size(), std::move(payload)});
    keys_.append(rank.key);
    if (size() > limit_) hits_.pop_back();
  }

 private:
  struct Hit {
    SortKey rank;  // its key is in keys_
    uint64_t hash;
    size_t key_begin, key_bytes;
    Payload payload;
  };

  const Cursor& after_;
  const size_t limit_;
  std::vector<Hit> hits_;
  std::string keys_;
};

}  // namespace trifecta::storage
