// Entries in order, in one buffer that is used again from call to call: no allocation once warm.
#pragma once

#include <algorithm>
#include <cassert>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "storage/base/entry.h"
#include "storage/base/grading.h"

namespace trifecta::storage {

struct MatchCounts;

// Words are valid until the page is changed. A page that was moved from is empty. Less than 4 GiB.
class Page {
 public:
  Page() = default;
  Page(const Page& other) { *this = other; }
  Page(Page&& other) noexcept { *this = std::move(other); }
  Page& operator=(const Page& other);
  Page& operator=(Page&& other) noexcept;

  size_t size() const { return size_; }
  bool empty() const { return size_ == 0; }
  std::string_view word(size_t i) const {
    return {bytes_.get() + items_[i].begin, items_[i].bytes};
  }
  const WordState& state(size_t i) const { return items_[i].state; }
  WordState& state(size_t i) { return items_[i].state; }
  Entry entry(size_t i) const { return {word(i), state(i)}; }

  // A ranked search of items grades its entries, but pages from other nodes arrive without that.
  bool is_graded(size_t i) const { return i < graded_.size() && graded_[i].is_set; }
  // These two require is_graded(i).
  const Grading& grading(size_t i) const {
    assert(is_graded(i));
    return graded_[i].grading;
  }
  std::span<const MatchMark> marks(size_t i) const {
    return {marks_.data() + graded_[i].first_mark, graded_[i].marks};
  }
  // The marks must not point into this page.
  void SetGrading(size_t i, const Grading& grading, std::span<const MatchMark> marks);
  size_t grading_bytes() const {
    return graded_.size() * sizeof(Graded) + marks_.size() * sizeof(MatchMark);
  }

  // Of all matches, if the search was asked for them; otherwise null.
  const MatchCounts* counts() const { return counts_.get(); }
  void set_counts(std::shared_ptr<const MatchCounts> counts) { counts_ = std::move(counts); }

  // Of the keys and values.
  size_t entry_bytes(size_t i) const { return items_[i].bytes + items_[i].state.value.size(); }
  size_t bytes() const;
  // Whether it has ended early because of its bytes. Such a page is not empty, and more may follow.
  bool is_cut() const { return is_cut_; }
  void set_cut(bool is_cut) { is_cut_ = is_cut; }
  // Cuts the page after the entry with which it exceeds so many bytes, if there is one.
  void CutAfter(size_t bytes);

  void Clear() {
    counts_.reset();
    is_cut_ = false;
    size_ = used_ = 0;
    graded_.clear();
    marks_.clear();
  }
  // Makes room for so many words, of so many bytes together.
  void Reserve(size_t words, size_t bytes) {
    if (words > items_.size()) items_.resize(words);
    if (bytes > room_) Grow(bytes);
  }
  // The entry must not point into this page.
  void Add(const Entry& entry) {
    entry.word.copy(Room(entry.word.size()), entry.word.size());
    Keep(entry.word.size(), entry);
  }
  // Adds an entry of another page, with its grading.
  void AddFrom(const Page& other, size_t i);
  // Replaces the entry at `place` with the later one at `from`.
  void MoveUp(size_t from, size_t place);

  // Gives room for `bytes` bytes, into which the caller decodes a word. It gives the same room
  // again until Keep is called.
  char* Room(size_t bytes) {
    if (used_ + bytes > room_) [[unlikely]]
      Grow(std::max(used_ + bytes, 2 * room_));
    return bytes_.get() + used_;
  }
  // Adds the entry whose word is the first `bytes` bytes of the room.
  void Keep(size_t bytes, const WordState& state) {
    if (size_ == items_.size()) [[unlikely]]
      items_.resize(std::max(kFirstItems, 2 * size_));
    items_[size_++] = {state, static_cast<uint32_t>(used_), static_cast<uint32_t>(bytes)};
    used_ += bytes;
  }
  // Keeps only the first entries. A page that loses some is no longer cut.
  void Resize(size_t entries) {
    assert(entries <= size_);
    is_cut_ = is_cut_ && entries == size_;
    if (entries < graded_.size()) graded_.resize(entries);
    size_ = entries;
  }

  // Puts the entries in the order of `less`, which takes two of them. Drops their gradings.
  template <typename Less>
  void Sort(const Less& less) {
    graded_.clear();
    const auto entry_of = [this](const Item& item) {
      return Entry({bytes_.get() + item.begin, item.bytes}, item.state);
    };
    std::sort(items_.begin(), items_.begin() + static_cast<ptrdiff_t>(size_),
              [&](const Item& a, const Item& b) { return less(entry_of(a), entry_of(b)); });
  }

 private:
  static constexpr size_t kFirstItems = 12;  // most pages have ten, and one more

  struct Item {
    WordState state;
    uint32_t begin = 0, bytes = 0;  // of its word, in bytes_
  };
  struct Graded {
    Grading grading;
    uint32_t first_mark = 0;
    uint16_t marks = 0;
    bool is_set = false;
  };

  void Grow(size_t room);

  // Clear keeps both, so that the next search need not fill them with zeros again.
  std::unique_ptr<char[]> bytes_;
  std::vector<Item> items_;
  size_t room_ = 0, used_ = 0;  // of bytes_
  size_t size_ = 0;             // of items_
  std::vector<Graded> graded_;  // by entry, up to the last graded one
  std::vector<MatchMark> marks_;
  std::shared_ptr<const MatchCounts> counts_;
  bool is_cut_ = false;
};

}  // namespace trifecta::storage
