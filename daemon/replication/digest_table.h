// Digests of what this node holds, by partition: kept up to date with every entry that takes
// effect, so that replicas are compared, and a cluster counted, without reading entries.
//
// A partition is counted by reading it through, in the background while entries come in. Until then
// it has no digest, and anti-entropy and counts wait for that or read the entries themselves. That
// is so at a start, when a ring divides the words in another way, and where the store loses entries
// of which it tells nobody. A pass over 10 million words takes a second.
//
// Deletions that the ring has forgotten (net::Ring::horizon) count as absent: some owners' stores
// have dropped them, others' have not yet.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/replication/journal.h"
#include "daemon/replication/messages.h"
#include "net/ring/ring.h"
#include "storage/base/mutex.h"
#include "storage/base/word_range.h"
#include "storage/store.h"

namespace trifecta::replication {

// A hash of which every bit depends on all of the entry. A word without a weight costs no more for
// it. DO NOT CHANGE: sums of such hashes are on the wire.
uint64_t EntryHash(const Entry& entry);

// What an entry weighs besides its word, in bytes: more or less what it takes on disk and in
// memory.
inline constexpr uint64_t kEntryBytes = 8;

// For the journals of all partitions together.
inline constexpr size_t kJournalBytesMax = size_t{8} << 20;

struct PartitionHistory {
  Digest digest;
  Journal journal;
};

// Any thread may call any method.
class DigestTable : public storage::EntryObserver {
 public:
  // All words are one partition until SetRing.
  explicit DigestTable(size_t journal_bytes = kJournalBytesMax)
      : journal_bytes_max_(journal_bytes), partitions_(1) {}

  // Counts by the partitions and the horizon of this ring from now on. Partitions that are as they
  // were keep their digests; the next Fill counts the others.
  void SetRing(const net::Ring& ring);

  // Counts the partitions that are not counted, one after the other, page by page. The store tells
  // this table of its entries already (Store::Observe). Stops early when `stop` becomes true, or a
  // page cannot be read (then with that status); what was counted until then stays so.
  Status Fill(const storage::Store& store, const std::atomic<bool>& stop);
  // Every partition is counted.
  bool ready() const { return ready_.load(std::memory_order_acquire); }

  // Call after Store::Purge and Store::Discard, which tell no observer what they remove: partitions
  // with words of `range` are not counted any more, until the next Fill that begins later.
  void Forget(const WordRange& range);

  void OnApplied(std::span<const storage::AppliedEntry> entries) override;

  // The digest of a partition, by its words. Nothing: it is not counted, or no partition of the
  // ring that the table goes by.
  std::optional<Digest> Of(const WordRange& partition) const;
  // Calls `read` with one history per partition, and the position of the latest change. A history
  // is null unless it is counted by the fence and horizon of `ring`. Writes wait meanwhile.
  using Histories = std::span<const PartitionHistory* const>;
  void Read(const net::Ring& ring, std::span<const uint32_t> partitions,
            const std::function<void(Histories, uint64_t position)>& read) const;
  // What it holds, in bytes: words, values, and kEntryBytes for each entry besides.
  std::optional<uint64_t> BytesOf(const WordRange& partition) const;
  // Partitions that hold live words.
  size_t filled() const;
  // How many forgotten deletions were met since the last call, or more: the store holds them, and
  // a purge would take them away.
  uint64_t TakeForgotten() { return forgotten_.exchange(0); }

 private:
  enum class Count : uint8_t { kNone, kRunning, kDone };
  struct Counted : PartitionHistory {
    std::string begin;  // as net::Partition::begin; they ascend
    uint64_t bytes = 0;
    Count count = Count::kNone;

    // Both ignore forgotten deletions.
    void Add(const Entry& entry, uint64_t horizon);
    void Remove(const Entry& entry, uint64_t horizon);
  };

  struct Numbered {
    size_t index = 0;  // in partitions_
    net::Epoch changed = 0;
  };

  void Apply(const storage::AppliedEntry& applied) TRIFECTA_REQUIRES(mutex_);
  // Trims the largest first, so that a load into one partition costs no other its history.
  void TrimJournals() TRIFECTA_REQUIRES(mutex_);
  size_t IndexOf(std::string_view word) const TRIFECTA_REQUIRES(mutex_);
  // Null where there is none, or it is not counted.
  const Counted* Find(const WordRange& partition) const TRIFECTA_REQUIRES(mutex_);
  WordRange RangeAt(size_t index) const TRIFECTA_REQUIRES(mutex_);
  void SetReady() TRIFECTA_REQUIRES(mutex_);
  // Begins to count a partition that is not; nothing when there is none.
  std::optional<WordRange> BeginNext() TRIFECTA_REQUIRES(mutex_);
  Status CountPartition(const storage::Store& store, const WordRange& partition,
                        const std::atomic<bool>& stop) TRIFECTA_REQUIRES(fill_mutex_);
  // Counts a page that was read beside writes; `sums` are those of its entries as they were read.
  // Between writes only. Returns whether the partition has more to count.
  bool TakePage(const WordRange& partition, const storage::Page& page, bool is_last, Counted sums);

  const size_t journal_bytes_max_;
  std::atomic<bool> ready_ = false;  // written under mutex_
  std::atomic<uint64_t> forgotten_ = 0;
  Mutex fill_mutex_;  // held by the Fill that runs; taken before mutex_
  // Taken by the store's threads between two writes, so never held while the store is read.
  mutable Mutex mutex_;
  std::vector<Counted> partitions_ TRIFECTA_GUARDED_BY(mutex_);
  std::vector<Numbered> by_number_ TRIFECTA_GUARDED_BY(mutex_);
  bool keeps_journals_ TRIFECTA_GUARDED_BY(mutex_) = false;
  size_t journal_bytes_ TRIFECTA_GUARDED_BY(mutex_) = 0;
  uint64_t position_ TRIFECTA_GUARDED_BY(mutex_) = 1;
  uint64_t horizon_ TRIFECTA_GUARDED_BY(mutex_) = 0;  // of the ring
  // The partition touched last: neighbours come together.
  mutable size_t last_ TRIFECTA_GUARDED_BY(mutex_) = 0;
  // Up to this word the partition that is being counted has its entries in its digest; later ones
  // will be read.
  std::string counted_to_ TRIFECTA_GUARDED_BY(mutex_);
  // Its later entries that have changed since the last page was counted.
  std::map<std::string, WordState> racing_ TRIFECTA_GUARDED_BY(mutex_);
};

}  // namespace trifecta::replication
