// The latest changes of one partition, without gaps: which key changed, and the sum of the
// partition's digest before that. It lives in memory only.
#pragma once

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>
#include <vector>

namespace trifecta::replication {

// One caller at a time.
class Journal {
 public:
  struct Change {
    std::string_view key;
    uint64_t sum_before = 0;
    uint64_t position = 0;  // among the changes of all partitions of this process
  };

  void Add(const Change& change) {
    const size_t size = change.key.size() + sizeof(Trailer);
    if (chunks_.empty()) {
      chunks_.emplace_back();
    } else if (chunks_.back().size() + size > kChunkBytes) {
      chunks_.emplace_back().reserve(kChunkBytes);
    }
    const Trailer trailer{change.sum_before, change.position << kLengthBits | change.key.size()};
    chunks_.back()
        .append(change.key)
        .append(reinterpret_cast<const char*>(&trailer), sizeof(trailer));
    bytes_ += size;
  }

  // Forgets some of the oldest changes. The journal must not be empty.
  void Trim() {
    bytes_ -= chunks_.front().size();
    chunks_.erase(chunks_.begin());
  }

  // Calls `visit` with each change, newest first, until it returns false.
  template <typename Visit>
  void Rewind(const Visit& visit) const {
    for (auto chunk = chunks_.rbegin(); chunk != chunks_.rend(); ++chunk) {
      for (const char* end = chunk->data() + chunk->size(); end != chunk->data();) {
        Trailer trailer{};
        std::memcpy(&trailer, end - sizeof(trailer), sizeof(trailer));
        const size_t length = trailer.position_and_length % (size_t{1} << kLengthBits);
        end -= sizeof(trailer) + length;
        if (!visit(Change{
                {end, length}, trailer.sum_before, trailer.position_and_length >> kLengthBits}))
          return;
      }
    }
  }

  size_t bytes() const { return bytes_; }

 private:
  static constexpr size_t kChunkBytes = size_t{16} << 10;
  static constexpr int kLengthBits = 12;

  // Follows its key.
  struct Trailer {
    uint64_t sum_before, position_and_length;
  };

  std::vector<std::string> chunks_;
  size_t bytes_ = 0;
};

}  // namespace trifecta::replication
