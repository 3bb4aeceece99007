#include "storage/base/range_index.h"

#include <algorithm>
#include <utility>

#include "storage/base/word_head.h"

namespace trifecta {

RangeIndex::RangeIndex(std::vector<std::string> lows) : lows_(std::move(lows)) {
  if (lows_.empty()) return;
  const size_t same = SharedLength(lows_.front(), lows_.back());
  shared_ = lows_.front().substr(0, same);
  heads_.reserve(lows_.size());
  for (const std::string& low : lows_)
    heads_.push_back(WordHead(std::string_view(low).substr(same)));
}

size_t RangeIndex::IndexFor(std::string_view word) const {
  if (heads_.empty()) return 0;
  if (!shared_.empty()) {
    const int order = word.substr(0, shared_.size()).compare(shared_);
    if (order != 0) return order < 0 ? 0 : lows_.size();
  }
  const uint64_t head = WordHead(word.substr(shared_.size()));
  // Where there are few, all are compared: where a search by halves goes cannot be foretold.
  constexpr size_t kFew = 16;
  size_t i = 0;
  if (heads_.size() <= kFew) {
    for (const uint64_t low : heads_) i += low <= head;
  } else {
    i = static_cast<size_t>(std::upper_bound(heads_.begin(), heads_.end(), head) - heads_.begin());
  }
  if (i == 0 || heads_[i - 1] != head) return i;
  // Equal heads say nothing of the bytes after them. All ranges of a named collection have the
  // same.
  const auto end = lows_.begin() + static_cast<ptrdiff_t>(i);
  const auto begin = lows_.begin() + (std::ranges::lower_bound(heads_, head) - heads_.begin());
  return static_cast<size_t>(std::upper_bound(begin, end, word) - lows_.begin());
}

}  // namespace trifecta
