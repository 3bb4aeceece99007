#include "storage/tablet/ranked_bucket.h"

#include <algorithm>
#include <cstring>

#include "storage/base/limits.h"
#include "storage/tablet/bucket_entry.h"

namespace trifecta::storage {

Status RankedBucket::Open(const BaseFile* file, uint32_t offset, std::string_view path,
                          std::string_view beginning) {
  left_ = 0;
  cursor_.file_ = file;
  cursor_.at_ = cursor_.checked_ = nullptr;
  cursor_.status_ = Status::Ok();
  const auto depth = static_cast<uint32_t>(path.size());
  unsigned first, end;  // the entries from the one on and before the other begin so
  if (beginning.size() <= path.size()) {
    known_.assign(path);
    first = first_read_ = read_ = 0;
    if (!cursor_.EnterBucket(offset, depth)) return cursor_.status_;
    end = cursor_.bucket_.count;
    if (cursor_.bucket_.has_flags && !ReadThrough(end - 1)) return cursor_.status_;
  } else {
    // The words with the beginning lie side by side: each shares it with the one before.
    bool equal;
    if (!cursor_.WalkBucket(offset, depth, beginning, &equal)) return cursor_.status_;
    if (!cursor_.valid_ || !cursor_.word().starts_with(beginning)) return Status::Ok();
    known_.assign(cursor_.word());
    first = cursor_.bucket_.index - 1;
    raws_[first].flags = cursor_.flags_;
    first_read_ = read_ = first + 1;
    for (end = read_; end < cursor_.bucket_.count; ++end) {
      if (!ReadThrough(end)) return cursor_.status_;
      if (raws_[end].shared < beginning.size()) break;
    }
  }
  shared_ = std::max(path.size(), beginning.size());

  const bool has_weights = file->header().has_weights != 0;
  const bool has_flags = cursor_.bucket_.has_flags;
  for (unsigned i = first; i < end; ++i) {
    weights_[i] = has_weights ? cursor_.bucket_.weights.At(i) : 0;
    const bool live = !has_flags || (raws_[i].flags & kTombstone) == 0;
    left_ |= uint32_t{live} << i;
  }
  return Status::Ok();
}

// Finds out where entries lie, up to `i`.
bool RankedBucket::ReadThrough(unsigned i) {
  for (; read_ <= i; ++read_) {
    if (!cursor_.ReadRaw(&raws_[read_])) return false;
  }
  return true;
}

// A word is made of the ends of some words before it: of each that shares less with the one before
// it than any behind it.
char* RankedBucket::Write(unsigned i, char* to) {
  unsigned parts[kBucketEntriesMax], count = 0;
  size_t need = known_.size();
  if (i >= first_read_) {
    if (!ReadThrough(i)) return nullptr;
    need = SIZE_MAX;
    for (unsigned at = i;; --at) {
      if (raws_[at].shared < need) {
        parts[count++] = at;
        need = raws_[at].shared;
      }
      if (need <= shared_ || at == first_read_) break;
    }
    if (need > known_.size()) return Damaged();
  }
  std::memcpy(to, known_.data(), need);
  char* end = to + need;
  while (count > 0) {
    const BaseCursor::Raw& raw = raws_[parts[--count]];
    if (to + raw.shared > end) return Damaged();
    end = cursor_.file_->symbols_.Decode(raw.codes, raw.count, to + raw.shared, to + kKeyBytesMax);
    if (end == nullptr) return Damaged();
  }
  return end;
}

char* RankedBucket::Damaged() {
  cursor_.Fail("a word cannot be put together");
  return nullptr;
}

}  // namespace trifecta::storage
