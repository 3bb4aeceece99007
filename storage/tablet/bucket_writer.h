// Writes the buckets of a base file: docs/internals/disk-format.md, "Bucket".
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "storage/tablet/base_format.h"
#include "storage/tablet/entry_buffer.h"
#include "storage/tablet/entry_heads.h"
#include "storage/tablet/symbol_encoder.h"
#include "storage/tablet/trie_builder.h"

namespace trifecta::storage {

class BucketWriter {
 public:
  // Appends to `file`, where the entries section begins at the current end. The entries are encoded
  // with `symbols`. All must outlive the writer.
  BucketWriter(const EntryBuffer& entries, const SymbolEncoder& symbols, const EntryWriter& heads,
               std::string* file);

  // Writes the next bucket, and returns its offset in the section.
  uint32_t Write(const BucketRange& bucket);

  const std::vector<RankSample>& ranks() const { return ranks_; }

 private:
  // The worst case of an entry: every byte escaped, and its lengths, versions and weight.
  static constexpr size_t kEntryBytesMax = 2 * kKeyBytesMax + 64;

  bool SampleRanks(uint32_t offset);
  void PutNumber(uint64_t number, unsigned width);
  void PutVarint(uint64_t number);
  unsigned ValueWidthOf(size_t begin, size_t end) const;
  void PutValueBlock(size_t begin, size_t end, unsigned width);
  VersionMode ModeOf(size_t begin, size_t end) const;
  void PutVersions(size_t begin, size_t end, VersionMode mode);
  void PutWeights(size_t begin, size_t end);
  void PutWeightVersions(size_t begin, uint32_t which);
  void PutEntries(const BucketRange& bucket, bool repeats_path, bool with_flags);

  const EntryBuffer& entries_;
  const VersionDictionary& versions_;
  const SymbolEncoder& symbols_;
  const EntryWriter& heads_;
  std::string* const file_;
  const size_t section_;  // offset in the file

  std::vector<uint8_t> bucket_ = std::vector<uint8_t>(kBucketEntriesMax * kEntryBytesMax);
  uint8_t* out_ = nullptr;  // in bucket_
  std::array<uint8_t, kEntryBytesMax> codes_{};
  EntryBuffer::WordRoom word_ = {};
  ParsedTexts parsed_;
  std::string extras_;  // of the weights being written

  uint64_t live_ = 0;
  uint64_t value_bytes_ = 0;
  std::vector<RankSample> ranks_;
};

// The shared length that entry `i` of a bucket stores, unless it repeats the whole path. The first
// entry stores how many bytes of the path its suffix repeats.
inline size_t StoredSharedLength(const EntryBuffer& entries, const BucketRange& bucket, size_t i) {
  const size_t shared = entries.shared()[i];
  return i == bucket.begin ? bucket.depth - shared : shared - bucket.depth;
}

}  // namespace trifecta::storage
