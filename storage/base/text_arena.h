// Memory for the texts that a search puts together: they stay where they are until all go at once.
#pragma once

#include <cstddef>
#include <memory>
#include <string_view>
#include <vector>

namespace trifecta::storage {

class TextArena {
 public:
  // Room for `bytes` bytes, at most kBlockBytes; the same again until Keep.
  char* Room(size_t bytes) {
    if (block_ == blocks_.size() || used_ + bytes > kBlockBytes) AddBlock();
    return blocks_[block_].get() + used_;
  }
  // Keeps what was written from where Room has pointed to up to `end`.
  std::string_view Keep(const char* end) {
    const char* const begin = blocks_[block_].get() + used_;
    used_ = static_cast<size_t>(end - blocks_[block_].get());
    return {begin, end};
  }
  std::string_view Copy(std::string_view text) {
    char* const to = Room(text.size());
    text.copy(to, text.size());
    return Keep(to + text.size());
  }

  // All texts go. Keeps one block for the next ones.
  void Clear() {
    if (blocks_.size() > 1) blocks_.resize(1);
    block_ = used_ = 0;
  }

 private:
  static constexpr size_t kBlockBytes = 16 * 1024;

  void AddBlock() {
    blocks_.push_back(std::make_unique_for_overwrite<char[]>(kBlockBytes));
    block_ = blocks_.size() - 1;
    used_ = 0;
  }

  std::vector<std::unique_ptr<char[]>> blocks_;
  size_t block_ = 0, used_ = 0;
};

}  // namespace trifecta::storage
