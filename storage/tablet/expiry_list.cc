#include "storage/tablet/expiry_list.h"

#include <algorithm>
#include <utility>

#include "storage/base/coding.h"
#include "storage/base/expiry.h"
#include "storage/base/hash.h"
#include "storage/tablet/base_cursor.h"
#include "storage/tablet/entry_buffer.h"

namespace trifecta::storage {

std::string EncodeExpiryList(const EntryBuffer& entries) {
  std::string list, previous;
  uint64_t time = 0;
  EntryBuffer::WordRoom room;
  for (const auto& [expiry, index] : entries.expiries()) {
    const std::string_view key = entries.Word(index, room);
    const auto shared = static_cast<size_t>(std::ranges::mismatch(key, previous).in1 - key.begin());
    PutVarint(&list, expiry - std::exchange(time, expiry));
    PutVarint(&list, shared);
    PutBytes(&list, key.substr(shared));
    previous = key;
  }
  return list;
}

Result<bool> ExpiryCursor::Next(const BaseFile& file, uint64_t through) {
  constexpr uint64_t kRowBytesMax = 10 + kKeyBytesMax;
  const SectionExtent& list = file.header().expiry_list;
  if (offset_ >= list.bytes) return false;
  const uint64_t begin = list.offset + offset_, size = std::min(kRowBytesMax, list.bytes - offset_);
  TRIFECTA_RETURN_IF_ERROR(file.CheckPages(begin, begin + size));
  Decoder from({reinterpret_cast<const char*>(file.data_) + begin, size});
  const uint64_t later = from.Varint(), shared = from.Varint();
  const std::string_view suffix = from.LengthPrefixed();
  if (!from.ok() || later > kUtcSecondsMax - expiry_ || shared > key_.size() ||
      shared + suffix.size() > kKeyBytesMax) {
    return file.Damaged(begin, "a row of the expiry list is malformed");
  }
  if (expiry_ + later > through) return false;
  key_.erase(shared).append(suffix);
  expiry_ += later;
  offset_ += size - from.rest().size();
  ++rows_;
  return true;
}

bool HasCorrectExpiryList(const BaseFile& file) {
  uint64_t sum = 0, earliest = 0;
  BaseCursor entry(&file);
  for (entry.Seek(""); entry.valid(); entry.Next()) {
    sum += (HashBytes(entry.word()) | 1) * DueTimeOf(entry.word(), entry.value());
  }
  for (ExpiryCursor row;;) {
    const Result<bool> moved = row.Next(file, kUtcSecondsMax);
    if (!moved.ok()) return false;
    if (!*moved) return sum == 0 && earliest == file.header().earliest_expiry;
    if (earliest == 0) earliest = row.expiry();
    sum -= (HashBytes(row.key()) | 1) * row.expiry();
  }
}

}  // namespace trifecta::storage
