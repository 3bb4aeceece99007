// The interface of storage: a set of versioned words on disk, ordered by bytes.
//
// What it promises: Write returns only when its entries are durable (one fdatasync, shared by all
// writers that wait) and visible; what was acknowledged survives kill -9 and power loss; entries
// merge by version, so writing one twice, or an older one later, changes nothing. Readers take no
// lock and never wait for writers or checkpoints, except that the first searches of a large load of
// items wait for its index (storage/item_indexer.h). Damage is found when touched and reported with
// file and offset (kDataDamaged), never served.
//
// How: a log for the node (storage/log/log.h), a memtable for what is newer than the base
// (storage/memtable/memtable.h), and immutable, memory-mapped base files, one a tablet: a range of
// neighbouring words (storage/tablet/base_file.h). A checkpoint merges the memtable into new base
// or delta files and publishes them by a new manifest. Bytes on disk:
// docs/internals/disk-format.md.
//
// Partitions, the unit of placement, are ranges of neighbouring words and may be many and tiny;
// tablets, the unit of files, are cut by size alone. A partition needs no file of its own: it is a
// range scan.
//
// Threads: every const method and Write may be called from any number of threads.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/base/entry.h"
#include "storage/base/file_system.h"
#include "storage/base/limits.h"
#include "storage/base/logger.h"
#include "storage/base/page.h"
#include "storage/base/status.h"
#include "storage/base/word_range.h"
#include "storage/query/lazy_policy.h"
#include "storage/query/search_plan.h"

namespace trifecta::storage {

class DueScan;

// A word whose state has changed: what the store holds of it now, and what it held before.
struct AppliedEntry {
  Entry entry;  // the word is valid during the call
  Lookup before;
};

// Notified of every change to the store, so that callers can keep digests and counts of it.
class EntryObserver {
 public:
  virtual ~EntryObserver() = default;
  // The entries of one group of writes that took effect, in the order of application, so that a
  // word may come twice; never none. Called in a writer's thread when they are durable and all
  // visible to readers, and before any Write of the group returns; groups come in their order,
  // one call at a time. Writes wait for it: it must be short. It may read the store, but not write
  // to it or ask for a checkpoint.
  virtual void OnApplied(std::span<const AppliedEntry> entries) = 0;
};

struct StoreOptions {
  std::string folder;  // made if missing; held by a lock while open
  FileSystem* file_system = PosixFileSystem();
  Logger* logger = NullLogger();
  // A checkpoint starts when the memtable holds this many bytes, or earlier while the base is small
  // or the disk full. One memtable fills while one is merged; a purge may briefly copy that one.
  uint64_t memtable_bytes = 128u << 20;
  // A tablet is split when its base file would grow above this many bytes. Values count a quarter.
  uint64_t tablet_bytes = 8u << 20;
  // One log segment; preallocated, so it is also the room a nearly full disk must have.
  uint64_t log_segment_bytes = 16u << 20;
  // When the disk has fewer free bytes, only deletions are taken. The rest is for merges and
  // purges, which need room for new files beside the old ones, and without which no room comes
  // back: two tablets are the least with which they go on, so tablets with values raise it. Needs
  // `background`.
  uint64_t reserved_bytes = 16u << 20;
  // Tablets that a checkpoint merges side by side, and the one in Close, when nobody waits for
  // anything else; each takes about ten times tablet_bytes. One: by the thread of the checkpoint.
  unsigned merge_threads = 1;
  unsigned close_threads = 1;
  // Bounds the cached pages with values, and apart from them the cached rows of terms.
  uint64_t cache_bytes = 40u << 20;
  // For a large index the cached rows may take more, up to this.
  uint64_t row_cache_bytes_max = 256u << 20;
  LazyPolicy lazy_policy{};
  // See Store::PageBytes.
  size_t page_bytes = kPageBytesMax;
  // False: checkpoints run only when Checkpoint() is called (tests).
  bool background = true;
  // Open goes on where base files are damaged or missing: for a node whose other replicas can
  // refill what is lost. Their words are in StoreStats::damaged_ranges, and asking for them gives
  // kDataDamaged. False: it fails with kDataDamaged.
  bool tolerate_damage = false;
  // Told of the writes, as if by Observe before the first one; outlives the store.
  EntryObserver* observer = nullptr;
};

// What Write did with one entry. An entry is overtaken where it sets its presence or its weight and
// `newest` has that in a newer version.
struct WriteOutcome {
  bool existed = false;  // a live word was there
  bool applied = false;  // the entry took effect, or one of its two parts; false: it added nothing
  WordState newest;      // what the store holds of the word now
  Lookup before;         // what it held before this entry, if anything
};

// Of the item index below the memtables.
struct IndexStats {
  uint64_t segments = 0, bytes = 0;
  uint64_t rows = 0, dead_rows = 0;          // the former include the latter
  uint64_t merges = 0, indexed_tablets = 0;  // since opening; the latter from their base files
  // The age of the oldest write that searches still scan for; 0 if those are few.
  uint64_t lag_ms = 0;
  bool merge_pending = false;
  bool incomplete = false;  // some searches of items fail with kUnavailable
};

struct StoreStats {
  IndexStats index;
  uint64_t words = 0;  // live
  uint64_t memtable_entries = 0, memtable_bytes = 0;
  uint64_t tablets = 0, base_bytes = 0, base_entries = 0;  // the last two include deltas
  uint64_t delta_files = 0, delta_bytes = 0;
  uint64_t layers_max = 0;                    // files of one tablet
  uint64_t merge_backlog_bytes = 0;           // due to be merged
  uint64_t merge_written_bytes = 0;           // to base files, deltas and manifests since opening
  uint64_t cache_hits = 0, cache_misses = 0;  // of the cache of pages
  uint64_t log_bytes = 0, log_segments = 0;
  uint64_t log_limit = 0;  // bytes of the log from which on a checkpoint is due
  uint64_t checkpoints = 0, checkpoint_failures = 0;
  uint64_t last_checkpoint = 0;             // milliseconds since 1970; 0: none since opening
  uint64_t syncs = 0, sync_seconds_e6 = 0;  // log syncs and the microseconds they took
  uint64_t written_bytes = 0;               // to log, base files, index and manifests since opening
  bool damaged = false;  // damage was met and is not made good yet; `damage` says where
  std::string damage;
  // Where damage was met: of the words there, some cannot be read. See Discard.
  std::vector<WordRange> damaged_ranges;
  // Where Discard gave up acknowledged entries, or Lose said that some are missing, and Refilled
  // has not said yet that they are back. Kept over restarts, so that the node does not answer "not
  // there" for them.
  std::vector<WordRange> lost_ranges;
  // Groups of writes that are durable, since the store was made: the number only grows, unless the
  // folder is put back from an older copy.
  uint64_t log_frames = 0;
  bool disk_full = false;  // there is no room for more of the log, or for a merge; see Write
};

class Store {
 public:
  // Opens or makes the store in options.folder and replays the log. kAlreadyInUse when another
  // process holds the folder, kDataDamaged with file and offset when a checksum fails, an
  // acknowledged record is missing or the format is unknown.
  static Result<std::unique_ptr<Store>> Open(StoreOptions options);

  // Stops the background threads. What was acknowledged is in the log; nothing is checkpointed.
  virtual ~Store() = default;

  // Stores the entries (words must be valid, at most kWriteEntriesMax) and fills one outcome for
  // each (`outcomes` may be empty). Entries of one call may be of one word; they apply in order.
  // kDiskFull, kUnavailable (too many open files): nothing was stored; try again when there is
  // room. kDataDamaged: an entry's place in the base cannot be read; nothing was stored. kIoError:
  // the log failed; the store takes no more writes (see failed()) and whether these entries survive
  // is unknown. Nothing is stored either after kInvalidArgument (a state that entry.h rules out, or
  // a key or value of invalid length) or kTooLarge (also above 128 MiB of keys and values).
  // A write that replaces many large values is stored in parts. Its outcomes then lack values, and
  // a failure after the first part is kInternal.
  virtual Status Write(std::span<const Entry> entries, std::span<WriteOutcome> outcomes) = 0;

  // From now on `observer` is told of the writes, in whole groups; null: nobody is. Any thread, but
  // not from OnApplied. When Observe returns, no call to the observer before is under way. Entries
  // that Open replays are not told, nor those that Purge or Discard takes away. An older entry in a
  // damaged page that is met only after the write was made durable counts as not known.
  virtual void Observe(EntryObserver* observer) = 0;

  // Runs `read` while no group is being applied: it finds exactly what an observer has been told of
  // so far. Writes wait meanwhile: a page or two at a time. Not from OnApplied.
  virtual void BetweenWrites(const std::function<void()>& read) const = 0;

  // The newest entry of a word.
  virtual Result<Lookup> Get(std::string_view word) const = 0;

  // Replaces `page` with the next entries of the plan. See SearchPlan::HasMoreAfter.
  virtual Status Search(const SearchPlan& plan, Page* page) const = 0;
  // The SearchPlan::bytes_max for whoever reads many entries, or for another node.
  virtual size_t PageBytes() const { return kPageBytesMax; }

  // The exact number of live words that begin with `prefix`. Takes a few microseconds, however many
  // there are.
  Result<uint64_t> Count(std::string_view prefix) const {
    return CountWithin(RangeOfPrefix(prefix));
  }
  // The same for the words of a range.
  virtual Result<uint64_t> CountWithin(const WordRange& range) const = 0;

  // The roots of the shards that hold live words and begin with `prefix`, in order: each word's
  // first k_factor characters, and "" where shorter words exist. Covers the default collection
  // only. kTimeout at `deadline`.
  virtual Result<std::vector<std::string>> ShardRoots(
      std::string_view prefix, unsigned k_factor,
      std::chrono::steady_clock::time_point deadline =
          std::chrono::steady_clock::time_point::max()) const = 0;

  // No entry expires before this second (storage/base/expiry.h). It may be that of a deleted one.
  virtual uint64_t EarliestExpiry() const = 0;

  // Replaces `keys` with up to `limit` further keys of the scan (storage/due_scan.h) that expire at
  // or before the second `through`. An earlier second than the last restarts the scan. After
  // kDataDamaged, `keys` has those of the intact files.
  virtual Status FindDue(uint64_t through, size_t limit, DueScan* scan, Page* keys) const = 0;

  // Merges everything newer than the base into it now, and waits for that. kDiskFull leaves the
  // store as it was.
  virtual Status Checkpoint() = 0;

  // Removes every entry, live or deleted, that `keep` refuses, and gives back its space: for words
  // that other nodes hold now, and for deletions that nobody needs any more. Rewrites the base
  // files that hold such entries, some 16 MiB at a time. When it fails or the process ends, the
  // files that were rewritten stay so, and another call does the rest. Reads and writes go on; an
  // entry that is written meanwhile may stay. `keep` is called in this thread, more than once for
  // an entry, perhaps without its value. kDiskFull: what stays has no room; until a call succeeds,
  // a restart may bring removed entries back. kDataDamaged: a base file on the way is damaged (see
  // Discard).
  virtual Status Purge(const std::function<bool(const Entry& entry)>& keep) = 0;

  // Like a Purge of every entry in `ranges`, but after the checkpoint with which a purge begins it
  // rewrites only the base files that hold such entries, and drops those that lie wholly inside a
  // range without reading them. If there is no such entry, nothing is written, not even the
  // checkpoint. kInvalidArgument unless IsRangeList(ranges).
  virtual Status PurgeRanges(const std::vector<WordRange>& ranges) = 0;

  // Gives up unreadable entries, in every damaged range (StoreStats::damaged_ranges) that overlaps
  // `range`. New files take over what can still be read of a damaged one; the words between are in
  // StoreStats::lost_ranges from then on. After that the whole range can be read and written again,
  // and checkpoints succeed. The damaged file is kept as *.damaged, for people. Does nothing where
  // there is no damage. Power loss leaves each file replaced or untouched. Call it only where the
  // lost words can be fetched from elsewhere. kDiskFull: not all is done.
  virtual Status Discard(const WordRange& range) = 0;

  // Says that acknowledged entries of `range` may be missing here: adds it to lost_ranges, for
  // good. Its ends are words, or empty. Call it only where they can be fetched from elsewhere.
  // kDiskFull: nothing changed.
  virtual Status Lose(const WordRange& range) = 0;

  // Says that the entries lost in `range` have been written again: takes the range out of
  // lost_ranges, for good. kInvalidArgument when an end is longer than a word; kDiskFull: nothing
  // changed.
  virtual Status Refilled(const WordRange& range) = 0;

  // Checkpoint, then give the preallocated log space back. Call once, when no Write is under way or
  // to come; reads go on until the destructor. The next Open replays nothing.
  virtual Status Close() = 0;

  virtual StoreStats Stats() const = 0;
  // StoreStats::disk_full alone, in a few instructions.
  virtual bool IsDiskFull() const = 0;
  // The free space that others must leave on its disk, or else it may refuse writes.
  virtual uint64_t BytesToKeepFree() const { return 0; }
  // Written items that the index does not have yet. Every search of their collection reads them.
  virtual uint64_t UnindexedItems() const = 0;
  // Whether a collection of items has been searched in the last seconds. If not, large writes are
  // indexed once, at their end.
  virtual bool HasVisitors(std::string_view /*lead*/) const { return true; }

  // Called once, from any thread, when the log has failed and the store takes no more writes: the
  // daemon then ends itself, since only a replay can tell what is on the disk.
  virtual void OnFailure(std::function<void(const Status&)> callback) = 0;
};

}  // namespace trifecta::storage
