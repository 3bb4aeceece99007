// The write-ahead log of a node: where every write is made durable first.
//
// A node has one log, not one for each tablet, because only writes to one file can share an
// fdatasync. The log is a sequence of segments (storage/log/log_segment.h), each a header and
// frames. A frame holds the entries of all writers that shared one sync. Its sequence numbers it:
// 1, 2, 3 and so on, without gaps. Bytes and recovery: docs/internals/disk-format.md, "Log".
//
// The caller decides which writers share a frame (storage/log/commit_queue.h). At most one frame is
// unsynced at any time: that is how a start tells a torn frame from damage.
//
// Threads: one thread at a time calls Append. Any thread may call the other methods meanwhile,
// except Close, which comes last and alone.
#pragma once

#include <atomic>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "storage/base/entry.h"
#include "storage/base/file_system.h"
#include "storage/base/logger.h"
#include "storage/base/mutex.h"
#include "storage/base/status.h"
#include "storage/log/log_format.h"
#include "storage/log/log_segment.h"

namespace trifecta::storage {

struct LogOptions {
  FileSystem* file_system = PosixFileSystem();
  Logger* logger = NullLogger();
  std::string folder;
  // The size of a segment; one that is made for a larger frame is larger.
  uint64_t segment_bytes = 16u << 20;
  // A new segment leaves so many bytes of the disk free, unless a frame of deletions needs it.
  // Append, PrepareSegment and CheckReserve call it, and it must not call the log.
  std::function<uint64_t()> reserve = [] { return uint64_t{0}; };
  // The salt of new segments; a segment that is used again adds its number. 0: a random salt for
  // each. Only tests that compare bytes set it.
  uint64_t salt = 0;
};

struct RecoveredLog;

// Whether a write of these makes nothing live. A full disk takes such writes for longer.
bool OnlyDeletions(std::span<const Entry> entries);

class Log {
 public:
  // Takes the entries of a frame; they are valid during the call. An error ends Open with it.
  using Replay = std::function<Status(uint64_t sequence, std::span<const Entry> entries)>;

  // Replays every frame with a sequence above `covered`, in order, then is ready to append. The
  // folder must exist. kDataDamaged with file and offset when an acknowledged frame is damaged or
  // missing, or the format is unknown.
  static Result<std::unique_ptr<Log>> Open(LogOptions options, uint64_t covered,
                                           const Replay& replay);

  // Leaves the files as they are: every appended frame is durable.
  ~Log();

  // Writes one frame with all entries of the groups, in order, and syncs it. Ok: it is durable, and
  // `sequence` is its number. kDiskFull, kUnavailable (too many open files), kTooLarge (above
  // kLogFrameBytesMax): nothing was stored, and the log goes on. Any other error: whether the frame
  // survives is unknown, the log is dead, and every later call gives the same error. On a full disk
  // a quarter of a segment, at least, is left to frames that hold nothing but deletions.
  Status Append(std::span<const std::span<const Entry>> groups, uint64_t* sequence);

  // The sequence of the last durable frame.
  uint64_t last_sequence() const { return last_sequence_.load(std::memory_order_acquire); }

  // Says that base files durably hold every frame up to `sequence`, the last appended one at most.
  // Removes the segments that hold nothing newer, except the one being written and the only one,
  // and keeps up to two of them to be used again. The next call tries again what could not be
  // removed.
  Status Release(uint64_t sequence);

  // Makes the next segment if there is none ready, so that no Append has to (some 10 ms for 16
  // MiB, less for one that was used before). kDiskFull: try again later; Append does, too.
  Status PrepareSegment();
  // Whether a segment is ready.
  bool prepared() const;

  // kDiskFull when the disk has less than the reserve free, though the segments that were kept
  // to be used again are removed then. Files of others may take that room at any time.
  Status CheckReserve();

  // Frees space for a purge on a full disk: removes the segments that were kept to be used again,
  // and cuts the unused end off the others. An eighth of a segment stays in each, for deletions.
  Status Shrink();

  // Gives preallocated space back: removes what holds nothing above the released sequence, cuts the
  // last segment to its end otherwise. Neither Append nor PrepareSegment may follow.
  Status Close();

  // Size and number of all segment files, including preallocated space and the files that are kept
  // to be used again.
  uint64_t bytes() const;
  uint64_t segments() const;
  // Since Open: frames synced, the time that took, bytes written including preallocation.
  uint64_t syncs() const { return syncs_.load(std::memory_order_relaxed); }
  uint64_t sync_microseconds() const { return sync_microseconds_.load(std::memory_order_relaxed); }
  uint64_t written_bytes() const { return written_bytes_.load(std::memory_order_relaxed); }

 private:
  Log(LogOptions options, RecoveredLog recovered, uint64_t covered);

  Status Die(const Status& status) TRIFECTA_EXCLUDES(mutex_);
  // `reserved`: the bytes of the disk that a new file must leave free.
  Status Roll(size_t frame_bytes, uint64_t reserved) TRIFECTA_EXCLUDES(making_mutex_, mutex_);
  Status Make(uint64_t bytes, uint64_t reserved) TRIFECTA_REQUIRES(making_mutex_)
      TRIFECTA_EXCLUDES(mutex_);
  Result<LogSegment> NewSegment(uint64_t number, uint64_t bytes, uint64_t reserved)
      TRIFECTA_EXCLUDES(mutex_);
  Status CheckFree(uint64_t bytes) const;
  std::optional<std::string> TakeSpare() TRIFECTA_EXCLUDES(mutex_);
  bool KeepSpare(uint64_t number, uint64_t bytes, const std::string& path)
      TRIFECTA_EXCLUDES(mutex_);
  Status WriteFrame(WritableFile* file, uint64_t offset, std::string_view frame);
  enum class Last { kStays, kGoes };
  Status RemoveReleased(Last last) TRIFECTA_EXCLUDES(removing_mutex_, mutex_);
  Status RemoveSpares();
  Status DropPrepared() TRIFECTA_REQUIRES(making_mutex_) TRIFECTA_EXCLUDES(mutex_);
  void CheckInvariant() const TRIFECTA_REQUIRES(mutex_);

  const LogOptions options_;
  FrameEncoder encoder_;                 // Append's thread only
  std::atomic<uint64_t> last_sequence_;  // changes under mutex_
  std::atomic<uint64_t> syncs_{0}, sync_microseconds_{0}, written_bytes_{0};

  // The locks, in the order in which they are taken.
  //
  // Held while a frame is appended, or the file that takes it is cut.
  Mutex appending_mutex_;
  // Held while a segment is made or dropped: prepared_ does not change meanwhile.
  Mutex making_mutex_;
  uint64_t next_number_ TRIFECTA_GUARDED_BY(making_mutex_);
  // Held while segments are removed: the first of full_ stays until its file is gone.
  Mutex removing_mutex_;
  // Never held over I/O. Only Append's thread puts another segment into active_, so it may write to
  // the active file without the lock.
  mutable Mutex mutex_;
  std::deque<LogSegment> full_ TRIFECTA_GUARDED_BY(mutex_);  // oldest first
  std::optional<LogSegment> active_ TRIFECTA_GUARDED_BY(mutex_);
  std::optional<LogSegment> prepared_ TRIFECTA_GUARDED_BY(mutex_);
  std::vector<std::string> spares_ TRIFECTA_GUARDED_BY(mutex_);  // paths, of segment_bytes each
  uint64_t released_ TRIFECTA_GUARDED_BY(mutex_);
  Status failure_ TRIFECTA_GUARDED_BY(mutex_);
};

}  // namespace trifecta::storage
