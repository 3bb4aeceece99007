#include "daemon/coordinator/hybrid_clock.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "storage/base/coding.h"
#include "storage/base/crc32c.h"
#include "storage/base/file_names.h"
#include "storage/base/text.h"

namespace trifecta::daemon {
namespace {

constexpr std::string_view kMagic = "TRIFCLK1";
constexpr size_t kRecordBytes = 20;
// Apart, so that no sector or page holds both slots.
constexpr uint64_t kSlotBytes = 4096;
constexpr int kCounterBits = 16;
// How far ahead of use the ceiling is set, and when it is set anew: a sync may take a second before
// anyone waits for it. More would push a node's versions further ahead of time after a crash.
constexpr uint64_t kAhead = uint64_t{2000} << kCounterBits;
// A minute: clocks that were ahead by more are rare.
constexpr uint64_t kSkipped = uint64_t{60'000} << kCounterBits;
// What `random` of Open changes: where the first readings begin, and the counter of later ones, of
// which half is left: 32 million readings a second.
constexpr uint64_t kStartSpread = uint64_t{100} << kCounterBits;
constexpr uint64_t kCounterSpread = uint64_t{1} << (kCounterBits - 1);
// What is observed after SkipAhead, and how far ahead it is, before readings are left out again,
// and how many at most. Two clocks that do so lead each other on, so this ends after some times.
constexpr uint64_t kLeap = uint64_t{1'000} << kCounterBits;
constexpr uint64_t kLeapSpread = uint64_t{10'000} << kCounterBits;
constexpr int kLeapsMax = 3;
// Any other jump of this size leaves out part of a millisecond, too little to lead others on.
constexpr uint64_t kJump = uint64_t{4} << kCounterBits;
constexpr uint64_t kRaiseBelow = uint64_t{1000} << kCounterBits;
constexpr uint64_t kReadingMax = UINT64_MAX - kAhead;
constexpr uint64_t kObservedMax = (uint64_t{1} << 63) - 1;

std::string EncodeSlot(uint64_t ceiling) {
  std::string record(kMagic);
  PutFixed(&record, ceiling);
  PutFixed(&record, Crc32c(record));
  return record;
}

std::optional<uint64_t> DecodeSlot(std::string_view file, uint64_t offset) {
  if (offset + kRecordBytes > file.size()) return std::nullopt;
  const std::string_view record = file.substr(offset, kRecordBytes);
  if (!record.starts_with(kMagic) || !EndsWithCrc32c(record)) return std::nullopt;
  return LoadFixed<uint64_t>(record.data() + kMagic.size());
}

}  // namespace

Result<std::unique_ptr<HybridClock>> HybridClock::Open(const std::string& folder,
                                                       FileSystem* file_system, Clock* clock,
                                                       uint64_t random) {
  const std::string path = PathIn(folder, kClockFile);
  const Result<std::string> bytes = file_system->ReadAll(path);
  if (!bytes.ok() && bytes.status().code() != StatusCode::kNotFound) return bytes.status();

  Result<std::unique_ptr<WritableFile>> file =
      bytes.ok() ? file_system->OpenForWriting(path) : file_system->Create(path);
  if (!file.ok()) return file.status();

  const std::string_view found = bytes.ok() ? std::string_view(*bytes) : std::string_view();
  const auto first = DecodeSlot(found, 0), second = DecodeSlot(found, kSlotBytes);
  // A shorter file was cut while it was being made, before any reading was given.
  const bool complete = found.size() >= kSlotBytes + kRecordBytes;
  if (complete && !first && !second) {
    return Status(StatusCode::kDataDamaged,
                  StrCat(path, ": the slots at byte 0 and byte ", kSlotBytes,
                         " are both corrupt. If this machine's clock is correct and was never "
                         "ahead, remove the file; versions then start at the current time"));
  }
  const uint64_t ceiling = std::max(first.value_or(0), second.value_or(0));
  std::unique_ptr<HybridClock> opened(new HybridClock(std::move(*file), clock, ceiling, random));
  if (complete) {
    opened->next_slot_ = first.value_or(0) == ceiling ? 1 : 0;
  } else {
    TRIFECTA_RETURN_IF_ERROR(opened->WriteBothSlots(ceiling));
    TRIFECTA_RETURN_IF_ERROR(file_system->SyncFolder(folder));
  }
  return opened;
}

HybridClock::HybridClock(std::unique_ptr<WritableFile> file, Clock* clock, uint64_t ceiling,
                         uint64_t random)
    : file_(std::move(file)),
      clock_(clock),
      counter_start_(random % kCounterSpread),
      last_(ceiling > kReadingMax ? ceiling : ceiling + random % kStartSpread),
      observed_spread_(random % kStartSpread),
      ceiling_(ceiling) {}

Status HybridClock::WriteSlot(uint64_t ceiling) {
  TRIFECTA_RETURN_IF_ERROR(file_->WriteAt(next_slot_ * kSlotBytes, EncodeSlot(ceiling)));
  const Status synced = file_->Sync();
  // What a failed sync left on the disk is unknown, whatever the system calls the error.
  if (!synced.ok()) return {StatusCode::kIoError, synced.message()};
  next_slot_ = 1 - next_slot_;
  return Status::Ok();
}

Status HybridClock::WriteBothSlots(uint64_t ceiling) {
  TRIFECTA_RETURN_IF_ERROR(WriteSlot(ceiling));
  return WriteSlot(ceiling);
}

// The wall clock is read once: otherwise a slow sync would use up each ceiling that it writes.
Result<uint64_t> HybridClock::Now() {
  return Advance(clock_->WallMilliseconds() << kCounterBits | counter_start_);
}

Status HybridClock::Persist(uint64_t time) { return Advance(time | counter_start_).status(); }

Result<uint64_t> HybridClock::Advance(uint64_t least) {
  MutexLock lock(&mutex_);
  while (true) {
    if (!failure_.ok()) return failure_;
    const uint64_t next = std::max(last_ + 1, least);
    if (last_ >= kReadingMax || next > kReadingMax) {
      return Status(StatusCode::kUnavailable,
                    "cannot timestamp writes: the system clock, or the 'clock' file in the data "
                    "directory, is thousands of years ahead");
    }
    const bool usable = next < ceiling_;
    if (usable && (raising_ || ceiling_ - next >= kRaiseBelow)) return last_ = next;
    if (raising_) {
      raised_.Wait(&mutex_);
      continue;
    }

    // This thread raises the ceiling. The others go on meanwhile below the old one.
    raising_ = true;
    lock.Unlock();
    const Status written = WriteSlot(next + kAhead);
    lock.Lock();
    raising_ = false;
    raised_.NotifyAll();
    if (written.ok()) {
      ceiling_ = next + kAhead;
      continue;
    }
    if (written.code() == StatusCode::kIoError) {
      failure_ = written;
      if (on_failure_) on_failure_(failure_);
    }
    return written;
  }
}

Status HybridClock::SkipAhead(uint64_t random) {
  const uint64_t wall = clock_->WallMilliseconds() << kCounterBits;
  Observe(std::max(Latest(), wall) + kSkipped + random % kSkipped);
  {
    MutexLock lock(&mutex_);
    leap_spread_ = random % kLeapSpread;
    leaps_left_ = kLeapsMax;
  }
  return Now().status();  // it is below a new ceiling
}

bool HybridClock::Observe(uint64_t time) {
  if (time > kObservedMax) return false;
  MutexLock lock(&mutex_);
  if (time <= last_) return true;
  const bool leaps = leaps_left_ > 0 && time - last_ > kLeap;
  const uint64_t jump_spread = time - last_ > kJump ? leap_spread_ % kCounterSpread : 0;
  last_ = time + std::exchange(observed_spread_, 0) + jump_spread;
  if (!leaps) return true;
  --leaps_left_;
  last_ += leap_spread_;
  return true;
}

uint64_t HybridClock::Latest() const {
  MutexLock lock(&mutex_);
  return last_;
}

int64_t HybridClock::AheadOfWall(uint64_t reading) const {
  return static_cast<int64_t>((reading >> kCounterBits) - clock_->WallMilliseconds());
}

Status HybridClock::Close() {
  MutexLock lock(&mutex_);
  while (raising_) raised_.Wait(&mutex_);
  TRIFECTA_RETURN_IF_ERROR(failure_);
  return WriteBothSlots(last_ + 1);
}

void HybridClock::OnFailure(std::function<void(const Status&)> callback) {
  MutexLock lock(&mutex_);
  on_failure_ = std::move(callback);
}

}  // namespace trifecta::daemon
