// Enters the entries of the log into the memtables of a store that starts.
//
// Two threads share the work, since a store serves nobody before it is done: the caller's reads the
// log and looks up what the tablets hold of each word, a second one applies the entries. In a large
// store lookups take most of the time, so the second thread makes those of a batch if it is idle.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <thread>
#include <vector>

#include "storage/base/entry.h"
#include "storage/base/mutex.h"
#include "storage/base/status.h"
#include "storage/tablet/manifest.h"
#include "storage/view/view.h"

namespace trifecta::storage {

// Used by one thread, which is the only writer of the view's memtables meanwhile.
class LogReplay {
 public:
  // `view` has no frozen memtable, and outlives this object.
  explicit LogReplay(const View& view, std::vector<LogMark> marks = {});
  // Waits until all that was added is applied.
  ~LogReplay();
  LogReplay(const LogReplay&) = delete;
  LogReplay& operator=(const LogReplay&) = delete;

  // Copies the entries; they are applied in this order, later than the call perhaps. kDataDamaged:
  // the older entry of a word could not be read, and the one from the log counts.
  // It skips those that, by the marks, the tablets hold of the frame `sequence`.
  Status Add(std::span<const Entry> entries, uint64_t sequence = UINT64_MAX);

  // Returns when all that was added is applied. As Add.
  Status Finish();

 private:
  struct Batch {
    std::vector<Entry> entries;  // their words lie in `letters`
    std::vector<Lookup> older;   // empty until they are looked up
    std::string letters;
    size_t value_bytes = 0;
    size_t applied = 0;  // entries, after which `older` begins
  };

  Status HandOver();
  Status LookUp(Batch* batch) const;
  void Apply();

  const View& view_;
  const std::vector<LogMark> marks_;
  bool was_idle_ = false;  // the second thread, at the end of the last lookup by the first
  Batch filling_;
  Batch applying_;  // the second thread's, while `full_`
  Mutex mutex_;
  Condition changed_;
  bool full_ TRIFECTA_GUARDED_BY(mutex_) = false;
  Status status_ TRIFECTA_GUARDED_BY(mutex_);  // of the second thread's lookups, for Finish
  bool ending_ TRIFECTA_GUARDED_BY(mutex_) = false;
  std::thread thread_;  // last: it uses the others
};

}  // namespace trifecta::storage
