// The files of a store as a whole: what Open finds in the folder, and the publishing of new base
// files. The rules that make every crash recoverable are in storage/tablet/manifest.h.
//
// Its lock is that of the store's tablets: whoever changes them (a checkpoint, a purge, a discard)
// holds it from reading the current view to swapping in the next one, so there is one change at a
// time. It is taken before all others of the store.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "storage/base/file_system.h"
#include "storage/base/logger.h"
#include "storage/base/mutex.h"
#include "storage/base/status.h"
#include "storage/tablet/manifest.h"
#include "storage/tablet/tablet_map.h"

namespace trifecta::storage {

class StoreFiles {
 public:
  // Reads the manifest, or makes the first one in a folder without any; opens the tablets that it
  // names, and removes base files that no manifest names: outputs of a checkpoint cut short.
  // kDataDamaged names what is missing or does not fit; where `tolerate_damage`, a base file of
  // which that is so becomes a tablet that is damaged as a whole.
  static Result<std::unique_ptr<StoreFiles>> Open(FileSystem* file_system, Logger* logger,
                                                  std::string folder, bool tolerate_damage);

  Mutex* mutex() const TRIFECTA_RETURN_CAPABILITY(mutex_) { return &mutex_; }

  const std::vector<TabletPtr>& tablets() const TRIFECTA_REQUIRES(mutex_) { return tablets_; }
  // The number of the last log frame up to which the tablets hold everything.
  uint64_t covered() const TRIFECTA_REQUIRES(mutex_) { return manifest_.covered; }
  // Counted up for each base file that is made.
  uint64_t* next_file() TRIFECTA_REQUIRES(mutex_) { return &manifest_.next_file; }

  // Makes `tablets` (written and synced already) the store's, holding the log up to `covered`;
  // then removes the base files that are no longer named, and keeps those that are damaged aside.
  // The entries of `lost` were in a damaged file and are in none of `tablets`. kDiskFull or
  // kUnavailable: nothing changed, and the files that were new are removed again. Another error:
  // what a later start finds is unknown, and the store must not go on. `marks` replace the present
  // ones, unless they are empty.
  Status Publish(const TabletMap& tablets, uint64_t covered, std::span<const WordRange> lost = {},
                 std::vector<LogMark> marks = {}) TRIFECTA_REQUIRES(mutex_);

  const std::vector<LogMark>& marks() const TRIFECTA_REQUIRES(mutex_) { return manifest_.marks; }
  // Drops the marks if the log ends before one: they would hide the next writes from a replay.
  Status LimitMarks(uint64_t last_sequence) TRIFECTA_REQUIRES(mutex_);

  // Publishes whether the folder has a log (Manifest::has_log), if that changes anything. Errors as
  // of Publish.
  Status SetHasLog(bool has_log) TRIFECTA_REQUIRES(mutex_);
  bool has_log() const TRIFECTA_REQUIRES(mutex_) { return manifest_.has_log; }

  // Publishes that entries of `range` are missing. Errors are those of Publish.
  Status Lose(const WordRange& range) TRIFECTA_REQUIRES(mutex_);
  // Publishes that the entries of `range` are no longer missing. Errors are those of Publish.
  Status Refill(const WordRange& range) TRIFECTA_REQUIRES(mutex_);
  const std::vector<WordRange>& lost() const TRIFECTA_REQUIRES(mutex_) { return manifest_.lost; }

  // Bytes of manifests, and of the base files that mergers have told of, since Open. Any thread.
  uint64_t written_bytes() const { return written_bytes_.load(std::memory_order_relaxed); }
  void CountWritten(uint64_t bytes) { written_bytes_.fetch_add(bytes, std::memory_order_relaxed); }

 private:
  StoreFiles(FileSystem* file_system, Logger* logger, std::string folder)
      : file_system_(file_system), logger_(logger), folder_(std::move(folder)) {}
  Status OpenTablets(bool tolerate_damage) TRIFECTA_REQUIRES(mutex_);
  Result<BaseFilePtr> OpenFile(const LayerFile& layer) const;
  Status PublishManifest(Manifest next) TRIFECTA_REQUIRES(mutex_);
  // Publishes a manifest with the same tablets, if it differs.
  Status Amend(Manifest next) TRIFECTA_REQUIRES(mutex_);
  Status Incomplete() const TRIFECTA_REQUIRES(mutex_);
  bool RemoveOld() TRIFECTA_REQUIRES(mutex_);
  bool GiveUp(uint64_t number, const BaseFile& file);
  bool Told(const Status& status) const;
  Status FindLog() const;
  Status MakeFirst() TRIFECTA_REQUIRES(mutex_);
  Status RemoveStray() TRIFECTA_REQUIRES(mutex_);

  FileSystem* const file_system_;
  Logger* const logger_;
  const std::string folder_;
  std::atomic<uint64_t> written_bytes_{0};

  mutable Mutex mutex_;
  Manifest manifest_ TRIFECTA_GUARDED_BY(mutex_);
  std::vector<TabletPtr> tablets_ TRIFECTA_GUARDED_BY(mutex_);
};

}  // namespace trifecta::storage
