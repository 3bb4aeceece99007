// An immutable file of entries in order, mapped read-only: what a tablet's words are kept in.
// docs/internals/disk-format.md, "Base file"; made by BuildBaseFile.
//
// A bucketed double array: the trie (storage/tablet/double_array.h) leads along the word to a
// bucket of up to 32 front-coded entries, which is walked by comparing shared lengths, mostly
// without looking at the suffixes. The buckets lie in the order of their words, so that a search is
// one descent, then reading on; a scan, a merge and a digest read front to back and never touch the
// trie.
//
// Opening reads the header alone. The index is checked (CRC-32C) when first used, and each page of
// entries or values when first touched; a bit a page remembers it. Damage gives kDataDamaged with
// file and offset, at every later touch again, and is never served.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "storage/base/entry.h"
#include "storage/base/limits.h"
#include "storage/base/mapped_file.h"
#include "storage/base/mutex.h"
#include "storage/base/prefetch.h"
#include "storage/base/status.h"
#include "storage/base/word_range.h"
#include "storage/tablet/base_format.h"
#include "storage/tablet/double_array.h"
#include "storage/tablet/entry_heads.h"
#include "storage/tablet/key_filter.h"
#include "storage/tablet/symbol_table.h"

namespace trifecta::storage {

class BaseCursor;
class BaseProbe;

// All const methods from any thread.
class BaseFile {
 public:
  // Maps the file. kDataDamaged when it is shorter or longer than its header says, or the header
  // fails its checks.
  static Result<std::unique_ptr<BaseFile>> Open(const std::string& path);
  // The same over bytes in memory, which must outlive the result; `name` stands for the path.
  static Result<std::unique_ptr<BaseFile>> FromBytes(std::string name, std::string_view bytes);
  static Result<std::unique_ptr<BaseFile>> FromString(std::string name, std::string bytes);

  // Stands for a file that cannot be opened or is missing: every use gives `why`.
  static std::shared_ptr<const BaseFile> Unreadable(std::string name, Status why);

  const std::string& name() const { return name_; }
  const BaseHeader& header() const { return header_; }
  uint64_t entries() const { return header_.live + header_.tombstones; }
  // Damage was met in it since it was opened: its tablet has to be rebuilt.
  bool damaged() const { return damaged_.load(std::memory_order_relaxed); }

  Status Find(std::string_view word, Lookup* found) const;
  // The same from where a probe of this file has come to its end.
  Status Find(const BaseProbe& probe, Lookup* found) const;

  // Checks and sets up everything but the entries, once: before probes
  // (storage/tablet/base_probe.h).
  Status UseIndex() const {
    if (index_in_use()) [[likely]]
      return Status::Ok();
    return SetUpIndex();
  }
  bool index_in_use() const { return index_ready_.load(std::memory_order_acquire); }
  // After UseIndex.
  const SymbolTable& symbols() const { return symbols_; }
  const EntryHeads& entry_heads() const { return entry_heads_; }

  bool has_items() const {
    return header_.format == kItemBaseFormat || header_.item_index.bytes != 0 ||
           header_.has_items != 0;
  }

  // False only if this is a delta without the key. A corrupt filter is passed over.
  bool MayHold(FilterKey key) const;
  void FetchFilter(FilterKey key) const { Prefetch(data_ + FilterOffset(key)); }

  bool has_dictionary() const { return header_.dictionary.bytes != 0; }
  bool has_partial_words() const { return header_.version_extra_bytes != 0; }
  // Of each entry in the dictionary of versions.
  size_t version_bytes() const { return kVersionBytes + header_.version_extra_bytes; }
  Result<std::string_view> Dictionary() const;
  // Of a value that was compressed by this dictionary. Sets `status` only on failure.
  Value Decompress(std::string_view stored, Status* status) const;

  // The kernel reads only the pages that are touched, unless it is told of others.
  void ReadAhead(uint64_t offset, uint64_t bytes) const {
    if (mapping_ != nullptr) mapping_->ReadAhead(offset, bytes);
  }
  // Counts a lookup of a bulk load or a replay. Those go on to touch every page of the buckets, and
  // of a delta's filter, so after a few these are read ahead, once.
  void NoteBulkLookup() const {
    if (bulk_lookups_.load(std::memory_order_relaxed) < kBulkLookups) [[unlikely]]
      CountBulkLookup();
  }

  // Live words below `key`. For a delta, what it adds to those of the layers below, modulo 2^64.
  Result<uint64_t> Rank(std::string_view key) const;
  // How many places there are that a cursor can go to by their numbers (BaseCursor::SeekSample),
  // some 4 KiB apart, and the live words before one of them. After UseIndex.
  size_t samples() const { return SectionBytes(kRanks) / sizeof(RankSample); }
  uint64_t RankOfSample(size_t i) const { return SampleAt(i).live; }

  // Checks every page behind the header, those too that passed before: what is copied into another
  // file must not be what the disk or memory has made of a page since. Pages that fail are known as
  // damaged from then on. 10 GB/s.
  Status CheckAgain() const;
  // The same for the index, and the entries and values of one slice.
  Status CheckAgain(const WordRange& range) const;

  // Reads every byte: checksums, order, counts, and that the trie leads to each bucket. Reports
  // each fault with its offset and goes on where it can.
  void Verify(const std::function<void(uint64_t offset, const std::string& what)>& report) const;

 private:
  friend class BaseCursor;
  friend class BaseProbe;
  friend class BaseRanking;
  friend class BaseReverseCursor;
  friend class BaseSalvage;
  friend class BaseWalk;
  friend class ExpiryCursor;
  friend class RankedBucket;

  static constexpr uint32_t kBulkLookups = 32;

  BaseFile() = default;

  void CountBulkLookup() const;
  static Status Take(const BaseCursor& cursor, Lookup* found);
  uint64_t FilterOffset(FilterKey key) const {
    return header_.filter.offset + key.BlockOffset(header_.filter.bytes);
  }
  Status ReadHeader();
  Status SetUpIndex() const;
  Status CheckPages(uint64_t begin, uint64_t end) const;
  Status RecheckPages(uint64_t begin, uint64_t end) const;
  bool IsPageGood(uint64_t page) const;
  Status Damaged(uint64_t offset, std::string_view what) const;
  const uint8_t* Section(BaseSection section) const {
    return data_ + header_.sections[section].offset;
  }
  uint64_t SectionBytes(BaseSection section) const { return header_.sections[section].bytes; }

  struct Chain {
    uint32_t base;
    std::string_view bytes;
  };
  // False when the chain breaks its bounds.
  bool ReadChain(TrieValue value, Chain* chain) const;
  bool GoodBase(uint32_t base) const { return base < array_.units(); }
  RankSample SampleAt(size_t i) const;
  Result<uint64_t> RankAt(uint32_t bucket_offset, unsigned index) const;

  std::string name_;
  std::unique_ptr<MappedFile> mapping_;  // none over bytes in memory
  std::unique_ptr<std::string> owned_;   // of FromString
  uint8_t extra_flags_ = 0;  // that its format allows an entry, beside those of presence
  const uint8_t* data_ = nullptr;
  uint64_t bytes_ = 0;
  BaseHeader header_{};
  // A copy, so that it stays as it was verified. Codes are read from it in blocks, like sections.
  EntryHeads entry_heads_ = kFixedEntryHeads;
  [[maybe_unused]] char after_entry_heads_[kSectionSlack] = {};

  Status unreadable_;
  mutable std::atomic<bool> damaged_{false};
  mutable std::atomic<uint32_t> bulk_lookups_{0};
  // Held by the one thread that sets up what follows. It changes no more once index_ready_ is
  // stored, and is read without the lock then: so the analysis cannot guard it.
  mutable Mutex set_up_;
  mutable std::atomic<bool> index_ready_{false};
  mutable DoubleArray array_;
  mutable SymbolTable symbols_;
  mutable uint32_t dictionary_size_ = 0;
  mutable std::unique_ptr<std::atomic<uint64_t>[]> checked_pages_;  // a bit a page
};

}  // namespace trifecta::storage
