// Hints on disk: entries that a node should hold and is not known to, kept until it can be told.
//
// They are a help, not a promise: anti-entropy finds what is missing without them. So they are
// written without a sync, and hints that do not fit or cannot be read are dropped. They survive the
// end of the process, and mostly a loss of power.
//
// Any thread may call any method. Each waits while another one writes or reads files, which a busy
// disk can make long; hints() never waits.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/repair/hint_queue.h"
#include "daemon/replication/operation.h"
#include "storage/base/file_system.h"
#include "storage/base/logger.h"
#include "storage/base/mutex.h"
#include "storage/base/random.h"
#include "storage/base/status.h"

namespace trifecta::replication {

struct HintStoreOptions {
  std::string folder;  // of its own; made if missing
  FileSystem* file_system = PosixFileSystem();
  Logger* logger = NullLogger();
  uint64_t seed = 0;  // of the salts of segments: a different one at each start
  // Bytes of files for one node, and for all. Three million words: more are found as fast by
  // anti-entropy.
  uint64_t node_bytes_max = 64u << 20;
  uint64_t bytes_max = 256u << 20;
  // The free space that hints leave on the disk. Once there is less, all are dropped. May be null.
  std::function<uint64_t()> reserve{};
};

// The hints for one node.
struct HintCount {
  NodeNumber node = net::kNoNodeNumber;
  uint64_t hints = 0;
  uint64_t bytes = 0;  // of files
};

class HintStore {
 public:
  // Takes in what is in the folder. Fails only when the folder cannot be made or listed.
  static Result<std::unique_ptr<HintStore>> Open(HintStoreOptions options);

  // Keeps the hints, or drops those for nodes that have too many. `wall` is now, in milliseconds
  // since 1970.
  void Add(std::span<const Hint> hints, uint64_t wall);

  // The oldest hints for a node that were not dropped, all of one segment: at least one, and then
  // as many as the two maxima allow. Without Done they come again.
  HintBatch Next(NodeNumber node, size_t entries_max, size_t bytes_max);
  void Done(const HintBatch& batch);

  // Next gives none that was added more than `window` milliseconds ago; their files go when all of
  // a file are that old.
  void Expire(uint64_t wall, uint64_t window);

  // By ascending number; nodes without hints have no entry.
  std::vector<HintCount> Counts() const;
  // For all nodes. Does not wait for files: metrics ask for it.
  uint64_t hints() const { return hints_.load(std::memory_order_relaxed); }

 private:
  explicit HintStore(HintStoreOptions options);

  HintQueue* QueueOf(NodeNumber node) TRIFECTA_REQUIRES(mutex_);
  // Adds to one queue.
  void AddTo(NodeNumber node, std::span<const Entry> entries, uint64_t wall)
      TRIFECTA_REQUIRES(mutex_);
  // Whether so many more bytes leave the reserve free. If not, it drops all hints.
  bool MakeRoom(uint64_t bytes) TRIFECTA_REQUIRES(mutex_);
  void NoteDropped(NodeNumber node, std::string_view why) TRIFECTA_REQUIRES(mutex_);
  // Brings hints() up to date; at the end of every call that changes queues.
  void Count() TRIFECTA_REQUIRES(mutex_);

  const HintStoreOptions options_;
  std::atomic<uint64_t> hints_ = 0;  // written under mutex_

  mutable Mutex mutex_;  // held while files are written and read
  Random salts_ TRIFECTA_GUARDED_BY(mutex_);
  std::map<NodeNumber, HintQueue> queues_ TRIFECTA_GUARDED_BY(mutex_);
  uint64_t not_before_ TRIFECTA_GUARDED_BY(mutex_) = 0;  // milliseconds since 1970
  // Nodes of which the log says already that hints are dropped.
  std::set<NodeNumber> complained_ TRIFECTA_GUARDED_BY(mutex_);
};

}  // namespace trifecta::replication
