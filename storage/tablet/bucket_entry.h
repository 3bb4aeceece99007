// The innermost steps of reading a bucket: its next entry's lengths, codes and word. They are here
// because each loop that reads buckets needs them inlined: as calls they made the first ten
// completions a tenth slower.
#pragma once

#include <algorithm>
#include <cstdint>

#include "storage/base/limits.h"
#include "storage/tablet/base_cursor.h"

namespace trifecta::storage {

inline bool BaseCursor::Varint(uint64_t* value) {
  *value = 0;
  for (unsigned shift = 0; shift < 28; shift += 7) {
    const uint8_t byte = *at_++;
    *value |= static_cast<uint64_t>(byte & 0x7f) << shift;
    if (byte < 0x80) return true;
  }
  return Fail("a varint is too long");
}

// Reads the lengths and flags of the next entry, and steps over its codes.
[[gnu::always_inline]] inline bool BaseCursor::ReadRaw(Raw* raw) {
  if (!Reach(at_ + 12)) return false;  // the lengths' bytes and the flags at most
  const EntryHead& head = file_->entry_heads_[*at_++];
  raw->shared = head.shared;
  raw->count = head.count();
  uint64_t more;
  if (head.Has(EntryHead::kSharedFollows)) {
    if (!Varint(&more)) return false;
    raw->shared += more;
  }
  if (head.Has(EntryHead::kCountFollows)) {
    if (!Varint(&more)) return false;
    raw->count += more;
  }
  raw->flags = bucket_.has_flags ? *at_++ : 0;
  // The first entry's length says how much of the path it repeats.
  if (bucket_.index == 0) {
    if (raw->shared > bucket_.depth)
      return Fail("an entry's shared prefix is longer than its path");
    raw->shared = bucket_.depth - raw->shared;
  } else {
    raw->shared += bucket_.depth;
  }
  raw->codes = head.CodesAt(at_);
  const uint8_t* const end = at_ + head.BytesInEntry(raw->count);
  if (!Reach(end)) return false;
  at_ = end;
  if (raw->flags > kTombstone) [[unlikely]] {
    const int presence = raw->flags & ~file_->extra_flags_;
    if (presence > kTombstone && presence != (kTombstone | kBlocked)) {
      return Fail("an entry has unknown flags");
    }
  }
  ++bucket_.index;
  return true;
}

// Makes the entry the current one: its word shares raw.shared bytes with what word_ holds.
[[gnu::always_inline]] inline bool BaseCursor::Take(const Raw& raw) {
  // A first entry may share less than the path that word_ holds, and repeats the rest.
  if (raw.shared > std::max<size_t>(length_, bucket_.depth) || raw.shared > kKeyBytesMax) {
    return Fail("an entry's shared prefix is longer than the previous word");
  }
  const char* const end =
      file_->symbols_.Decode(raw.codes, raw.count, word_ + raw.shared, word_ + kKeyBytesMax);
  if (end == nullptr) return Fail("a suffix cannot be decoded");
  shared_ = raw.shared;
  codes_ = {raw.codes, raw.count};
  length_ = static_cast<size_t>(end - word_);
  flags_ = raw.flags;
  valid_ = true;
  return true;
}

}  // namespace trifecta::storage
