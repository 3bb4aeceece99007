// The entries of a base file that is being built: sorted, front-coded and stored by column.
//
// An entry takes 19 bytes and its suffix. Columns for weights and values exist only once an entry
// has one.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "storage/base/entry.h"
#include "storage/base/limits.h"
#include "storage/tablet/base_format.h"
#include "storage/tablet/symbol_encoder.h"
#include "storage/tablet/version_dictionary.h"

namespace trifecta::storage {

// A word as another base file holds it.
struct StoredSuffix {
  size_t shared = 0;               // the previous entry of the buffer shares at least this much
  std::span<const uint8_t> codes;  // of the rest; kSymbolBytesMax readable bytes follow them
};

struct ValueDictionary {
  std::string bytes;  // empty: none
  uint64_t cost = 0;  // BaseHeader::dictionary_cost
};

// Not thread-safe. Suffixes, words and codes that it returns are followed by kSymbolBytesMax
// readable bytes.
class EntryBuffer {
 public:
  // Words must ascend strictly; suffixes and values each have less than 4 GiB together. The state's
  // own value is ignored. Keeps the stored codes if they are those of the word's suffix here.
  void Add(std::string_view word, const WordState& state, std::string_view value,
           const StoredSuffix& stored = {}) {
    AddStored(word, state, {value}, stored);
  }
  // A compressed value requires a call of Recode.
  void AddStored(std::string_view word, const WordState& state, StoredValue value,
                 const StoredSuffix& stored);
  // Records the expiry of the last entry, if it has one. Needed only if its value came compressed.
  void NoteExpiry(std::string_view plain_value);
  // Sets kReplacesLive of the last entry.
  void MarkReplacing() {
    flags_.back() |= kReplacesLive;
    ++replacing_;
  }
  // Replaces each value that is not empty.
  void Recode(ValueDictionary dictionary, const std::function<StoredValue(size_t i)>& value_of);
  // Call after the last Add, before reading versions or expiries.
  void Finish() {
    versions_.Finish();
    std::ranges::sort(expiries_);
  }
  // Encodes the suffixes that have no codes, or with `keeps_codes` false, all of them.
  void Encode(const SymbolEncoder& encoder, bool keeps_codes);
  // Keeps the memory.
  void Clear();

  size_t size() const { return rows_.size(); }
  bool empty() const { return rows_.empty(); }

  // The bytes that each word shares with the previous one.
  std::span<const uint16_t> shared() const { return shared_; }
  std::string_view suffix(size_t i) const {
    return {text_.data() + rows_[i].text, rows_[i].length};
  }
  size_t suffix_bytes() const { return suffix_bytes_; }
  // The codes of the suffix: those that Add kept, or after Encode those of every entry.
  std::span<const uint8_t> codes(size_t i) const {
    return {reinterpret_cast<const uint8_t*>(codes_.data()) + rows_[i].codes, rows_[i].code_bytes};
  }
  using WordRoom = char[kKeyBytesMax + kSymbolBytesMax];
  std::string_view Word(size_t i, WordRoom& room) const;

  // As the file stores them.
  uint8_t flags(size_t i) const { return flags_[i]; }
  bool tombstone(size_t i) const { return (flags_[i] & kTombstone) != 0; }
  const VersionDictionary& versions() const { return versions_; }
  uint64_t weight(size_t i) const { return i < weights_.size() ? weights_[i] : 0; }
  // As stored: followed by the stamp, if there is one.
  std::string_view value(size_t i) const {
    if (i >= value_ends_.size()) return {};
    const uint32_t begin = i == 0 ? 0 : value_ends_[i - 1];
    return {values_.data() + begin, value_ends_[i] - begin};
  }
  std::string_view ValueWithoutStamp(size_t i) const {
    return value(i).substr(
        0, value(i).size() - ((flags_[i] & kHasStamp) != 0 ? sizeof(UpdateStamp) : 0));
  }
  // Before Recode.
  bool compressed(size_t i) const { return (flags_[i] & kCameCompressed) != 0; }
  const ValueDictionary& dictionary() const { return dictionary_; }
  // All values, concatenated.
  std::string_view values() const { return values_; }

  // Whether an entry was ever given a weight.
  bool has_weights() const { return !weights_.empty(); }
  // Of the live words.
  uint64_t weight_max() const { return weight_max_; }
  // Judged by the values that came uncompressed.
  bool has_items() const { return has_items_; }
  // The due time and the index of each entry that has one, in ascending order.
  const std::vector<std::pair<uint64_t, size_t>>& expiries() const { return expiries_; }
  // About the size of their list.
  size_t expiry_bytes() const { return expiry_bytes_; }
  uint64_t live() const { return live_; }
  uint64_t replacing() const { return replacing_; }
  int64_t live_change() const { return static_cast<int64_t>(live_ - replacing_); }

 private:
  // Every so many words are stored whole, which bounds the work of Word.
  static constexpr size_t kRestartInterval = 32;

  static constexpr uint8_t kCameCompressed = kHasValue;  // a flag that files do not use

  struct Row {
    uint32_t text, codes;  // offsets of the suffix and of its codes
    uint16_t length, code_bytes;
  };

  // Appends without initializing, and keeps kSymbolBytesMax readable bytes after the end.
  class PaddedBytes {
   public:
    const char* data() const { return bytes_.get(); }
    uint32_t size() const { return size_; }
    void Clear() { size_ = 0; }
    // kSymbolBytesMax readable bytes must follow the source too.
    void Append(const void* from, size_t count);
    // Returns the end, with room for `count` bytes there. Keep adds some of them.
    char* Room(size_t count);
    void Keep(size_t count) { size_ += static_cast<uint32_t>(count); }

   private:
    std::unique_ptr<char[]> bytes_;
    uint32_t size_ = 0;
    size_t capacity_ = 0;
  };

  void AddWeightAndValue(const WordState& state, std::string_view value);

  std::vector<Row> rows_;
  std::vector<uint16_t> shared_;
  std::vector<uint8_t> flags_;
  PaddedBytes text_, codes_;
  VersionDictionary versions_;
  std::vector<uint64_t> weights_;     // up to the last entry that was given one
  std::vector<uint32_t> value_ends_;  // up to the last entry that has one
  std::string values_;
  std::vector<std::pair<uint64_t, size_t>> expiries_;
  size_t suffix_bytes_ = 0, expiry_bytes_ = 0;
  uint64_t weight_max_ = 0;
  bool has_items_ = false;
  uint64_t live_ = 0, replacing_ = 0;
  ValueDictionary dictionary_;
  WordRoom last_ = {};
  size_t last_length_ = 0;
};

// Copies in blocks of kSymbolBytesMax, so it may read and write up to that much too far. For short
// strings this is several times as fast as memcpy.
inline void CopyPadded(void* to, const void* from, size_t count) {
  size_t at = 0;
  do {
    std::memcpy(static_cast<char*>(to) + at, static_cast<const char*>(from) + at, kSymbolBytesMax);
    at += kSymbolBytesMax;
  } while (at < count);
}

}  // namespace trifecta::storage
