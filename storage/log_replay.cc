#include "storage/log_replay.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "storage/base/limits.h"
#include "storage/view/older_lookup.h"
#include "storage/write_path.h"

namespace trifecta::storage {
namespace {

// Entries that change hands at once: some 2 ms of work, so that waking a thread costs nothing
// beside it, in 200 KB, which stay in a core's cache.
constexpr size_t kBatchEntries = 2048;
// Room for words of 32 bytes, beside one of any length. Fewer longer words fill a batch.
constexpr size_t kBatchLetters = kBatchEntries * 32 + kKeyBytesMax;
// A batch also ends once its values have this many bytes.
constexpr size_t kBatchValueBytes = 256u << 10;

}  // namespace

LogReplay::LogReplay(const View& view, std::vector<LogMark> marks)
    : view_(view), marks_(std::move(marks)), thread_([this] { Apply(); }) {
  // Once for all: letters that move would leave the words of earlier entries behind.
  filling_.letters.reserve(kBatchLetters);
}

LogReplay::~LogReplay() {
  (void)Finish();
  {
    MutexLock lock(&mutex_);
    ending_ = true;
  }
  changed_.NotifyAll();
  thread_.join();
}

Status LogReplay::Add(std::span<const Entry> entries, uint64_t sequence) {
  Status status;
  for (const Entry& entry : entries) {
    const auto above = std::ranges::upper_bound(marks_, entry.word, {}, &LogMark::low);
    if (above != marks_.begin() && sequence <= std::prev(above)->sequence) continue;
    std::string& letters = filling_.letters;
    if (filling_.entries.size() == kBatchEntries || filling_.value_bytes >= kBatchValueBytes ||
        kBatchLetters - letters.size() < entry.word.size()) {
      if (Status handed = HandOver(); status.ok()) status = std::move(handed);
    }
    const size_t at = letters.size();
    letters += entry.word;
    filling_.value_bytes += entry.value.size();
    filling_.entries.push_back(entry);
    filling_.entries.back().word = std::string_view(letters).substr(at);
  }
  return status;
}

Status LogReplay::Finish() {
  Status status = HandOver();
  MutexLock lock(&mutex_);
  while (full_) changed_.Wait(&mutex_);
  return status.ok() ? status_ : status;
}

Status LogReplay::LookUp(Batch* batch) const {
  std::span<const Entry> first = std::span(batch->entries).subspan(batch->applied);
  batch->older.resize(first.size());
  const Status status = OlderLookup(view_).FindFirst(&first, batch->older);
  batch->older.resize(first.size());
  return status;
}

// Leaves `filling_` empty.
Status LogReplay::HandOver() {
  if (filling_.entries.empty()) return Status::Ok();
  Status status;
  {
    MutexLock lock(&mutex_);
    if (full_ && !std::exchange(was_idle_, false)) {
      lock.Unlock();
      status = LookUp(&filling_);
      lock.Lock();
      was_idle_ = !full_;
    }
    while (full_) changed_.Wait(&mutex_);
    std::swap(filling_, applying_);
    full_ = true;
  }
  changed_.NotifyAll();
  filling_.entries.clear();
  filling_.older.clear();
  filling_.letters.clear();
  filling_.value_bytes = filling_.applied = 0;
  filling_.letters.reserve(kBatchLetters);  // the first time
  return status;
}

void LogReplay::Apply() {
  MutexLock lock(&mutex_);
  while (true) {
    while (!full_ && !ending_) changed_.Wait(&mutex_);
    if (!full_) return;
    lock.Unlock();
    Status found;
    for (Batch& batch = applying_; batch.applied < batch.entries.size(); batch.older.clear()) {
      if (Status status = batch.older.empty() ? LookUp(&batch) : Status::Ok(); found.ok())
        found = std::move(status);
      ApplyEntries(view_.active,
                   std::span(batch.entries).subspan(batch.applied, batch.older.size()), batch.older,
                   {}, nullptr);
      batch.applied += batch.older.size();
    }
    lock.Lock();
    if (status_.ok()) status_ = found;
    full_ = false;
    changed_.NotifyAll();
  }
}

}  // namespace trifecta::storage
