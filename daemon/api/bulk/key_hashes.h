// A set of the words or ids in a body, within the node's memory.
#pragma once

#include <algorithm>
#include <cassert>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "net/http/http.h"
#include "storage/base/hash.h"

namespace trifecta::daemon {

// It takes eight bytes for each call of Add, and takes two keys with the same hash for one.
class KeyHashes {
 public:
  // `request` must outlive this object.
  explicit KeyHashes(const net::Request& request) : request_(request) {}

  // Fails if the node has no memory for it.
  Status Add(std::string_view key) {
    constexpr size_t kFirstKeys = 4'096;
    if (hashes_.size() == hashes_.capacity()) {
      const size_t more = std::max(kFirstKeys, hashes_.size() / 2);
      TRIFECTA_RETURN_IF_ERROR(request_.Reserve(more * sizeof(uint64_t)));
      hashes_.reserve(hashes_.size() + more);
    }
    hashes_.push_back(HashBytes(key));
    is_sorted_ = false;
    return Status::Ok();
  }

  // Returns the number of distinct keys. Contains needs it after the last Add.
  size_t Sort() {
    std::ranges::sort(hashes_);
    hashes_.erase(std::unique(hashes_.begin(), hashes_.end()), hashes_.end());
    is_sorted_ = true;
    return hashes_.size();
  }

  bool Contains(std::string_view key) const {
    assert(is_sorted_);
    return std::ranges::binary_search(hashes_, HashBytes(key));
  }

 private:
  const net::Request& request_;
  std::vector<uint64_t> hashes_;
  bool is_sorted_ = true;
};

}  // namespace trifecta::daemon
