#include "storage/base/page.h"

namespace trifecta::storage {

Page& Page::operator=(const Page& other) {
  if (this == &other) return *this;
  Clear();
  Reserve(other.size_, other.used_);
  for (size_t i = 0; i < other.size_; ++i) Add(other.entry(i));
  graded_ = other.graded_;
  marks_ = other.marks_;
  counts_ = other.counts_;
  is_cut_ = other.is_cut_;
  return *this;
}

Page& Page::operator=(Page&& other) noexcept {
  if (this == &other) return *this;
  bytes_ = std::move(other.bytes_);
  items_ = std::exchange(other.items_, {});
  graded_ = std::exchange(other.graded_, {});
  marks_ = std::exchange(other.marks_, {});
  counts_ = std::move(other.counts_);
  room_ = std::exchange(other.room_, 0);
  used_ = std::exchange(other.used_, 0);
  size_ = std::exchange(other.size_, 0);
  is_cut_ = std::exchange(other.is_cut_, false);
  return *this;
}

size_t Page::bytes() const {
  size_t sum = 0;
  for (size_t i = 0; i < size_; ++i) sum += entry_bytes(i);
  return sum;
}

void Page::CutAfter(size_t bytes) {
  for (size_t i = 0, sum = 0; i < size_ && bytes != SIZE_MAX; ++i) {
    if ((sum += entry_bytes(i)) <= bytes) continue;
    Resize(i + 1);
    is_cut_ = true;
  }
}

void Page::SetGrading(size_t i, const Grading& grading, std::span<const MatchMark> marks) {
  constexpr size_t kUsualMarks = 4;
  graded_.reserve(items_.size());
  if (!marks.empty()) marks_.reserve(kFirstItems * kUsualMarks);
  if (i >= graded_.size()) graded_.resize(i + 1);
  graded_[i] = {grading, static_cast<uint32_t>(marks_.size()), static_cast<uint16_t>(marks.size()),
                true};
  marks_.insert(marks_.end(), marks.begin(), marks.end());
}

void Page::AddFrom(const Page& other, size_t i) {
  Add(other.entry(i));
  if (other.is_graded(i)) SetGrading(size_ - 1, other.grading(i), other.marks(i));
}

void Page::MoveUp(size_t from, size_t place) {
  items_[place] = items_[from];
  if (place < graded_.size()) graded_[place] = is_graded(from) ? graded_[from] : Graded();
}

void Page::Grow(size_t room) {
  auto bytes = std::make_unique_for_overwrite<char[]>(room);
  std::copy_n(bytes_.get(), used_, bytes.get());
  bytes_ = std::move(bytes);
  room_ = room;
}

}  // namespace trifecta::storage
