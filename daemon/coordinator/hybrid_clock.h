// The hybrid logical clock that stamps versions (storage/base/entry.h): 48 bits of milliseconds
// since 1970 and a 16-bit counter, read as one number that only grows.
//
// A reading is never given twice, also not after kill -9, power loss, or a wall clock set back:
// readings stay below a ceiling that is on disk before they are given, and a clock that opens
// starts at the ceiling it finds. The ceiling runs one to two seconds ahead, so a busy node syncs
// it about once a second, on whichever thread first comes within a second of it; other threads go
// on meanwhile, and wait only when the ceiling itself is reached.
//
// The file `clock` in the data folder: two slots, at byte 0 and at byte 4096, each
//   8 bytes  "TRIFCLK1"
//   8 bytes  ceiling, little-endian: every reading given was below it
//   4 bytes  CRC-32C of the 16 before
// Slots are written in turn, so one cut by a power loss leaves the other, which covers every
// reading given before; the higher valid one counts. It is overwritten in place: a full disk
// does not stop it.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <string>

#include "storage/base/clock.h"
#include "storage/base/file_system.h"
#include "storage/base/mutex.h"
#include "storage/base/status.h"

namespace trifecta::daemon {

// Any thread may call any method.
class HybridClock {
 public:
  // Opens or makes the file `clock` in `folder`, which must exist. kDataDamaged when neither slot
  // can be read. `file_system` and `clock` outlive it.
  //
  // `random`, another number at each start, moves the first readings by less than a tenth of a
  // second. It guards against a file that was put back from an older copy: its ceiling is below
  // readings that were given, and until the other nodes have said so (SkipAhead) the clock would
  // give just these again. The readings after the first one that is observed are moved in the same
  // way, since that may be an old one of this clock.
  static Result<std::unique_ptr<HybridClock>> Open(const std::string& folder,
                                                   FileSystem* file_system, Clock* clock,
                                                   uint64_t random = 0);

  // A reading greater than every one given or observed before, and at least the wall clock's.
  // kUnavailable when there is none left, since the wall clock or the file is wrong by millennia.
  // kIoError when the ceiling could not be synced: then no reading is given any more. kDiskFull
  // where even overwriting needs room (copy-on-write file systems).
  Result<uint64_t> Now();

  // From now on readings are greater than `time`, which another node stamped, however far ahead of
  // the wall clock it is: else a word that was written by a clock gone wrong could never be changed
  // again. False, and nothing changed, where no clock can have given `time`: from 2^63 on, the year
  // 6429. The readings below that last for ever, while one of 2^64-1 would leave none.
  bool Observe(uint64_t time);

  // Observes `time` durably: Latest() is at least that after a restart. Ignores the wall clock,
  // which may be wrong. Errors are those of Now.
  Status Persist(uint64_t time);

  // Leaves out some minutes of readings: for a file that is older than the last readings that were
  // given, which might be given again. `random` has two starts with the same old file differ. The
  // new ceiling is on disk when this returns; errors are those of Now.
  //
  // The lost readings may also lie further ahead, behind an earlier SkipAhead that the file has not
  // seen, and what other nodes stamped since leads there. So the next times observed that are more
  // than a second ahead move the clock by some seconds more, and nearer ones by a random counter.
  Status SkipAhead(uint64_t random);

  // The highest reading given or observed.
  uint64_t Latest() const;
  // In milliseconds; negative for a reading that the wall clock has passed.
  int64_t AheadOfWall(uint64_t reading) const;

  // Writes the exact end of what was given, so that a clock opened next starts there rather than
  // up to two seconds ahead. Call once, after the last Now().
  Status Close();

  // Called once, by a thread inside Now(), when the file cannot be synced: the daemon then ends
  // itself. It must not call this clock.
  void OnFailure(std::function<void(const Status&)> callback);

 private:
  HybridClock(std::unique_ptr<WritableFile> file, Clock* clock, uint64_t ceiling, uint64_t random);

  // A new reading of at least `least`.
  Result<uint64_t> Advance(uint64_t least);
  // Make `ceiling` durable. Only for the one thread that raises.
  Status WriteSlot(uint64_t ceiling);
  Status WriteBothSlots(uint64_t ceiling);

  const std::unique_ptr<WritableFile> file_;  // of the thread that raises
  Clock* const clock_;
  const uint64_t counter_start_;  // in each millisecond, where it is the wall clock's
  int next_slot_ = 0;             // of the thread that raises

  mutable Mutex mutex_;
  Condition raised_;
  uint64_t last_ TRIFECTA_GUARDED_BY(mutex_);             // the highest reading given or observed
  uint64_t observed_spread_ TRIFECTA_GUARDED_BY(mutex_);  // for the first that is observed
  uint64_t leap_spread_ TRIFECTA_GUARDED_BY(mutex_) = 0;  // for leaps after SkipAhead
  int leaps_left_ TRIFECTA_GUARDED_BY(mutex_) = 0;
  uint64_t ceiling_ TRIFECTA_GUARDED_BY(mutex_);      // as on disk
  bool raising_ TRIFECTA_GUARDED_BY(mutex_) = false;  // a thread writes a new ceiling
  Status failure_ TRIFECTA_GUARDED_BY(mutex_);        // the sync that failed
  std::function<void(const Status&)> on_failure_ TRIFECTA_GUARDED_BY(mutex_);
};

}  // namespace trifecta::daemon
