// The value of an entry: an immutable byte string that copies share by reference counting.
//
// It is one pointer wide, and null for an entry without a value, so that such entries pay only a
// test when they are copied. The bytes are opaque, except for the body of an item (item.h).
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <utility>

namespace trifecta {

// Copies may be used and destroyed on different threads.
class Value {
 public:
  Value() = default;
  // Copies `bytes`. An empty string means "no value".
  explicit Value(std::string_view bytes) : block_(bytes.empty() ? nullptr : Allocate(bytes)) {}
  Value(const Value& other) noexcept : block_(other.block_) {
    if (block_ != nullptr) [[unlikely]]
      block_->references.fetch_add(1, std::memory_order_relaxed);
  }
  Value(Value&& other) noexcept : block_(std::exchange(other.block_, nullptr)) {}
  Value& operator=(Value other) noexcept {
    std::swap(block_, other.block_);
    return *this;
  }
  ~Value() {
    if (block_ != nullptr) [[unlikely]]
      Release(block_);
  }

  bool empty() const { return block_ == nullptr; }
  size_t size() const { return empty() ? 0 : block_->size; }
  std::string_view bytes() const {
    if (empty()) return {};
    return {reinterpret_cast<const char*>(block_ + 1), block_->size};
  }

  bool operator==(const Value& other) const {
    return block_ == other.block_ || bytes() == other.bytes();
  }

 private:
  // The bytes follow it in the same allocation.
  struct Block {
    std::atomic<uint32_t> references;
    uint32_t size;
  };

  static Block* Allocate(std::string_view bytes);
  static void Release(Block* block) noexcept;

  Block* block_ = nullptr;
};

}  // namespace trifecta
