#include "storage/base/page.h"

namespace trifecta::storage {

Page& Page::operator=(const Page& other) {
  if (this == &other) return *this;
  Clear();
  Reserve(other.size_, other.used_);
  for (size_t i = 0; i < other.size_; ++i) Add(other.entry(i));
  return *this;
}

Page& Page::operator=(Page&& other) noexcept {
  if (this == &other) return *this;
  bytes_ = std::move(other.bytes_);
  items_ = std::exchange(other.items_, {});
  room_ = std::exchange(other.room_, 0);
  used_ = std::exchange(other.used_, 0);
  size_ = std::exchange(other.size_, 0);
  return *this;
}

void Page::Grow(size_t room) {
  auto bytes = std::make_unique_for_overwrite<char[]>(room);
  std::copy_n(bytes_.get(), used_, bytes.get());
  bytes_ = std::move(bytes);
  room_ = room;
}

}  // namespace trifecta::storage
