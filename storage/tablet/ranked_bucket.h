// The entries of a bucket in any order: a search for the best words wants few of them, and reads
// and decodes the others no further than these need.
#pragma once

#include <bit>
#include <cstdint>
#include <string>
#include <string_view>

#include "storage/tablet/base_cursor.h"
#include "storage/tablet/base_file.h"
#include "storage/tablet/base_format.h"

namespace trifecta::storage {

// 2.4 KiB; kept for the next bucket. One thread; the file must outlive what was opened.
class RankedBucket {
 public:
  // Takes the live words of the bucket that begin with `beginning`. The bytes of `path` lead to it.
  // kDataDamaged: it cannot be read.
  Status Open(const BaseFile* file, uint32_t offset, std::string_view path,
              std::string_view beginning);

  // The entries that are left, a bit each.
  uint32_t left() const { return left_; }
  void Drop(unsigned i) { left_ &= ~(1u << i); }
  uint64_t weight(unsigned i) const { return weights_[i]; }
  // Looks for the heaviest of those that are left, the first in order of equal ones. False: none
  // is.
  bool FindHeaviest() {
    if (left_ == 0) return false;
    auto best = static_cast<unsigned>(std::countr_zero(left_));
    for (uint32_t rest = left_ & (left_ - 1); rest != 0; rest &= rest - 1) {
      const auto i = static_cast<unsigned>(std::countr_zero(rest));
      if (weights_[i] > weights_[best]) best = i;
    }
    heaviest_ = best;
    return true;
  }
  unsigned heaviest() const { return heaviest_; }

  // Writes the word to `to`, where kKeyBytesMax + 16 bytes must be, and gives its end; null: the
  // bucket is damaged, and status() says where.
  char* Write(unsigned i, char* to);
  const Status& status() const { return cursor_.status_; }

 private:
  bool ReadThrough(unsigned i);

  char* Damaged();

  BaseCursor cursor_{nullptr};
  size_t shared_ = 0;        // bytes that all of the words have in common
  std::string known_;        // those, or the whole first word where entries before it were skipped
  unsigned first_read_ = 0;  // the entries from this one on and before the next have their raws_
  unsigned read_ = 0;
  uint32_t left_ = 0;
  unsigned heaviest_ = 0;
  uint64_t weights_[kBucketEntriesMax];
  BaseCursor::Raw raws_[kBucketEntriesMax];
};

}  // namespace trifecta::storage
