// Reading a base file in order: the one place that decodes its buckets.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "storage/base/entry.h"
#include "storage/base/limits.h"
#include "storage/base/status.h"
#include "storage/tablet/base_file.h"
#include "storage/tablet/bucket_weights.h"

namespace trifecta::storage {

class BaseProbe;

// Goes through a base file forwards. Position first with Seek; then valid() until the end or an
// error. One thread; the file must outlive it. Some 1.3 KiB.
class BaseCursor {
 public:
  explicit BaseCursor(const BaseFile* file) : file_(file) {}

  // To the first entry whose word is not below `key`.
  void Seek(std::string_view key);
  // To the entry of `word`, or nowhere: quicker than Seek where it is not there.
  void Find(std::string_view word);
  // The same from where a probe of this file has come to its end.
  void Seek(const BaseProbe& probe);
  void Find(const BaseProbe& probe);
  // To the first entry of a place that the file has a rank of (BaseFile::samples). After UseIndex.
  void SeekSample(size_t i);
  void Next();

  bool valid() const { return valid_; }
  // Why the cursor is not valid: ok at the end.
  const Status& status() const { return status_; }

  std::string_view word() const { return {word_, length_}; }
  bool tombstone() const { return (flags_ & kTombstone) != 0; }
  bool replaces() const { return (flags_ & kReplacesLive) != 0; }
  const BaseFile& file() const { return *file_; }
  // Points into the file. Its pages were checked when the cursor came here.
  StoredValue stored_value() const { return bucket_.value_mask != 0 ? value_ : StoredValue(); }
  // Valid until the cursor moves. If the value cannot be decompressed, this and state() leave it
  // empty, and status() fails until the next seek.
  std::string_view value() const {
    return stored_value().compressed ? Decompressed().bytes() : stored_value().bytes;
  }
  WordState state() const {
    WordState state = StateWithoutValue();
    if (bucket_.value_mask != 0) [[unlikely]]
      state.value = value_.compressed ? Decompressed() : Value(value_.bytes);
    return state;
  }
  WordState StateWithoutValue() const {
    WordState state =
        file_->header_.has_weights != 0 ? WeighedState() : WordState(version(), tombstone());
    state.blocked = (flags_ & kBlocked) != 0;
    if (bucket_.value_mask != 0) state.stamp = stamp_;
    if (file_->has_partial_words() && !tombstone()) ReadErased(&state);
    return state;
  }
  // Bytes that this word shares with the one before it, at least: what a prefix search needs to see
  // that it still matches.
  size_t shared() const { return shared_; }
  // The codes of the rest. They point into the file, or into its entry heads.
  std::span<const uint8_t> codes() const { return codes_; }

 private:
  friend class BaseFile;
  friend class BaseRanking;
  friend class BaseReverseCursor;
  friend class BaseSalvage;
  friend class BaseWalk;
  friend class RankedBucket;

  // The bucket being read, decoded from its header.
  struct Open {
    uint32_t offset = 0;
    unsigned count = 0, index = 0;  // entries, and those already read
    uint32_t depth = 0;
    VersionMode mode = VersionMode::kFirst;
    bool has_flags = false;
    unsigned width = 0;
    uint32_t shared_version = 0;
    const uint8_t* versions = nullptr;
    uint32_t partial_mask = 0, erased_mask = 0;  // only with VersionMode::kRaw
    const uint8_t* erased = nullptr;
    mutable WeightReader weights;  // in files with weights
    uint32_t value_mask = 0;  // a bit per entry that has a value; the rest is set only if any has
    uint32_t value_offset = 0;
    unsigned value_width = 0;
    const uint8_t* value_lengths = nullptr;
  };
  // Reads ahead of a scan of one section, in windows that grow with the length of the scan.
  struct ScanWindow {
    void Advance(const BaseFile& file, const SectionExtent& section, uint64_t offset);

    uint64_t start = 0, end = 0;  // offsets in the section; `end` is 0 before a scan
  };
  struct Raw {
    size_t shared = 0;
    const uint8_t* codes = nullptr;
    size_t count = 0;
    uint8_t flags = 0;
  };

  // Of the current entry, unless its bucket has VersionMode::kRaw.
  uint64_t VersionCode() const;
  Version version() const;
  void ReadErased(WordState* state) const;
  Version CodedVersion(uint64_t code) const;
  WordState WeighedState() const;
  bool Fail(std::string_view what);
  // Makes the bytes below `end` fit for reading: inside of the section, their pages checked.
  bool Reach(const uint8_t* end) { return end <= checked_ || ReachFurther(end); }
  bool ReachFurther(const uint8_t* end);
  // These three are in storage/tablet/bucket_entry.h.
  bool Varint(uint64_t* value);
  bool ReadRaw(Raw* raw);
  bool Take(const Raw& raw);
  bool OpenBucket(uint32_t offset);
  bool OpenValues(uint64_t width);
  bool OpenPartialMasks(unsigned kind);
  bool OpenWeights();
  // Sets value_ for the current entry and checks its pages. Walks that
  // need only words and weights do not call it, and never touch the values.
  bool ReachValue() { return bucket_.value_mask == 0 || LocateValue(); }
  bool LocateValue();
  const Value& Decompressed() const;
  bool DecodeNext();
  bool WalkBucket(uint32_t offset, uint32_t depth, std::string_view key, bool* equal,
                  bool only_equal = false);
  void SeekPast(std::string_view key);
  bool CountBucket(uint32_t* offset, unsigned most, uint64_t* live);
  void SeekInBucket(uint32_t offset, uint32_t depth, std::string_view key);
  enum class Edge { kFirst, kLast };
  bool DescendAlong(Edge edge, TrieValue* value, uint32_t* depth);
  bool EnterBucket(uint32_t offset, uint32_t depth);
  void Leftmost(TrieValue value, uint32_t depth);
  void AfterRightmost(TrieValue value, uint32_t depth);
  void AfterBucket(uint32_t offset, uint32_t depth);
  bool Append(uint32_t depth, std::string_view bytes);

  const BaseFile* file_;
  const uint8_t* at_ = nullptr;       // next byte
  const uint8_t* checked_ = nullptr;  // bytes below it passed their checks
  Open bucket_;
  mutable Status status_;
  bool valid_ = false;
  uint8_t flags_ = 0;
  UpdateStamp stamp_;  // found with the value
  size_t shared_ = 0;
  size_t length_ = 0;
  std::span<const uint8_t> codes_;
  StoredValue value_;
  mutable Value decompressed_;
  ScanWindow entries_ahead_, values_ahead_;
  char word_[kKeyBytesMax + 16];
};

}  // namespace trifecta::storage
