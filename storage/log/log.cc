#include "storage/log/log.h"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <utility>

#include "storage/base/check.h"
#include "storage/base/file_names.h"
#include "storage/base/key.h"
#include "storage/base/random.h"
#include "storage/base/text.h"
#include "storage/log/log_recovery.h"

namespace trifecta::storage {
namespace {

// Segments kept to be used again: with the one prepared, what most checkpoints use up between them.
constexpr size_t kSparesMax = 2;

// This part of a segment, a quarter, takes nothing but deletions until the next segment is there.
constexpr uint64_t kDeletionShare = 4;

}  // namespace

bool OnlyDeletions(std::span<const Entry> entries) {
  // A catalog record is how a whole collection is deleted.
  return std::ranges::all_of(entries, [](const Entry& entry) {
    return entry.tombstone || entry.word.starts_with(kCatalogLead);
  });
}

Result<std::unique_ptr<Log>> Log::Open(LogOptions options, uint64_t covered, const Replay& replay) {
  auto recovered = RecoverLog(options, covered, replay);
  if (!recovered.ok()) return recovered.status();
  return std::unique_ptr<Log>(new Log(std::move(options), std::move(*recovered), covered));
}

Log::Log(LogOptions options, RecoveredLog recovered, uint64_t covered)
    : options_(std::move(options)),
      last_sequence_(recovered.last_sequence),
      next_number_(recovered.next_number),
      full_(std::make_move_iterator(recovered.full.begin()),
            std::make_move_iterator(recovered.full.end())),
      active_(std::move(recovered.active)),
      released_(covered) {
  mutex_.SetInvariant([this] {
    mutex_.AssertHeld();
    CheckInvariant();
  });
}

Log::~Log() = default;

// What a start relies on to tell a torn frame from damage, and Release to remove only what is
// covered.
void Log::CheckInvariant() const {
  TRIFECTA_CHECK(released_ <= last_sequence());
  uint64_t last = 0;
  for (const LogSegment& segment : full_) {
    TRIFECTA_CHECK(last < segment.last);
    last = segment.last;
  }
  if (active_ && !active_->empty()) {
    TRIFECTA_CHECK(last < active_->last);
    TRIFECTA_CHECK(active_->last == last_sequence());
    TRIFECTA_CHECK(active_->end <= active_->bytes);
  }
  TRIFECTA_CHECK(!prepared_ || prepared_->empty());
}

Status Log::Append(std::span<const std::span<const Entry>> groups, uint64_t* sequence) {
  const MutexLock appending(&appending_mutex_);
  const Status encoded = encoder_.Encode(groups);
  const size_t bytes = encoder_.bytes();

  // Find the place of the frame.
  WritableFile* file = nullptr;
  uint64_t offset = 0, salt = 0, number = 0;
  uint32_t version = 0;
  bool extends = false;
  {
    MutexLock lock(&mutex_);
    TRIFECTA_RETURN_IF_ERROR(failure_);
    TRIFECTA_RETURN_IF_ERROR(encoded);
    if (!active_ || active_->room() < bytes) {
      lock.Unlock();
      const bool deletes = std::ranges::all_of(groups, OnlyDeletions);
      if (Status status = Roll(bytes, deletes ? 0 : options_.reserve()); !status.ok()) {
        return FoundNoRoom(status) ? status : Die(status);
      }
      lock.Lock();
    }
    const uint64_t kept = options_.segment_bytes / kDeletionShare;
    if (!prepared_ && active_->room() < bytes + kept &&
        !std::ranges::all_of(groups, OnlyDeletions)) {
      lock.Unlock();
      const Status made = PrepareSegment();
      if (made.code() == StatusCode::kDiskFull) return made;
      if (!made.ok() && !FoundNoRoom(made)) return Die(made);
      lock.Lock();
    }
    file = active_->file.get();
    offset = active_->end;
    salt = active_->salt;
    number = active_->number;
    version = std::max(active_->version, encoder_.version());
    extends = !active_->is_extended || version != active_->version;
  }

  // Before the frame: an older release must never find it under a header that it accepts.
  if (extends) {
    if (const Status status = ExtendLogSegment(file, {version, salt, number}); !status.ok())
      return Die(status);
    written_bytes_.fetch_add(kSegmentHeaderBytes, std::memory_order_relaxed);
  }

  const uint64_t next = last_sequence() + 1;
  if (Status status = WriteFrame(file, offset, encoder_.Seal(next, salt)); !status.ok()) {
    return Die(status);
  }

  // Count it: from here on it is durable. Whoever appended meanwhile has written over it.
  const MutexLock lock(&mutex_);
  TRIFECTA_CHECK(last_sequence() + 1 == next);
  TRIFECTA_CHECK(active_->end == offset);
  active_->end += bytes;
  active_->last = next;
  active_->version = version;
  active_->is_extended = true;
  last_sequence_.store(next, std::memory_order_release);
  *sequence = next;
  return Status::Ok();
}

Status Log::WriteFrame(WritableFile* file, uint64_t offset, std::string_view frame) {
  TRIFECTA_RETURN_IF_ERROR(file->WriteAt(offset, frame));
  written_bytes_.fetch_add(frame.size(), std::memory_order_relaxed);
  const auto begin = std::chrono::steady_clock::now();
  TRIFECTA_RETURN_IF_ERROR(file->Sync());
  const auto took = std::chrono::steady_clock::now() - begin;
  syncs_.fetch_add(1, std::memory_order_relaxed);
  sync_microseconds_.fetch_add(
      static_cast<uint64_t>(std::chrono::duration_cast<std::chrono::microseconds>(took).count()),
      std::memory_order_relaxed);
  return Status::Ok();
}

// The first failure stays. Its code becomes kIoError whatever the system said: inside preallocated
// space even a full disk is a broken promise.
Status Log::Die(const Status& status) {
  const MutexLock lock(&mutex_);
  if (failure_.ok()) {
    failure_ = Status(StatusCode::kIoError, status.message() + "; the log rejects further writes");
    options_.logger->Error(failure_.message());
  }
  return failure_;
}

// Goes on in the prepared segment, or in a new one when there is none or it is too small.
Status Log::Roll(size_t frame_bytes, uint64_t reserved) {
  const MutexLock making(&making_mutex_);
  bool fits = false;
  {
    const MutexLock lock(&mutex_);
    fits = prepared_ && prepared_->room() >= frame_bytes;
  }
  if (!fits) {
    TRIFECTA_RETURN_IF_ERROR(DropPrepared());
    const uint64_t needed = kSegmentHeaderBytes + uint64_t{frame_bytes};
    TRIFECTA_RETURN_IF_ERROR(Make(std::max(options_.segment_bytes, needed), reserved));
  }
  const MutexLock lock(&mutex_);
  if (active_) {
    active_->file.reset();
    full_.push_back(std::move(*active_));
  }
  active_ = std::move(prepared_);
  prepared_.reset();
  return Status::Ok();
}

Status Log::PrepareSegment() {
  const MutexLock making(&making_mutex_);
  {
    const MutexLock lock(&mutex_);
    if (!failure_.ok() || prepared_) return failure_;
  }
  return Make(options_.segment_bytes, options_.reserve());
}

bool Log::prepared() const {
  const MutexLock lock(&mutex_);
  return prepared_.has_value();
}

Status Log::Make(uint64_t bytes, uint64_t reserved) {
  auto segment = NewSegment(next_number_++, bytes, reserved);
  if (!segment.ok()) return segment.status();
  const MutexLock lock(&mutex_);
  prepared_ = std::move(*segment);
  return Status::Ok();
}

Result<LogSegment> Log::NewSegment(uint64_t number, uint64_t bytes, uint64_t reserved) {
  const auto spare = bytes == options_.segment_bytes ? TakeSpare() : std::nullopt;
  if (spare) {
    const uint64_t salt = options_.salt != 0 ? options_.salt + number : RandomSeed();
    auto segment =
        ReuseLogSegment(options_.file_system, options_.folder, *spare, number, salt, bytes);
    if (segment.ok()) {
      written_bytes_.fetch_add(kSegmentHeaderBytes, std::memory_order_relaxed);
      return segment;
    }
    (void)options_.file_system->Remove(*spare);  // else the next start does
    if (!FoundNoRoom(segment.status())) return segment.status();
  }
  // Before the file is made: a segment is as large as the whole reserve, and would take it.
  if (reserved > 0) TRIFECTA_RETURN_IF_ERROR(CheckFree(bytes + reserved));
  // Unpredictable, so that no word that a client sends can look like a frame.
  const uint64_t salt = options_.salt != 0 ? options_.salt : RandomSeed();
  auto segment = CreateLogSegment(options_.file_system, options_.folder, number, salt, bytes);
  if (segment.ok()) written_bytes_.fetch_add(bytes, std::memory_order_relaxed);
  return segment;
}

Status Log::CheckFree(uint64_t bytes) const {
  const Result<uint64_t> free = options_.file_system->FreeBytes(options_.folder);
  if (!free.ok() || *free >= bytes) return Status::Ok();  // else a write will tell
  return {StatusCode::kDiskFull,
          StrCat(options_.folder, ": the disk is full; only ", *free, " bytes are free")};
}

Status Log::CheckReserve() {
  if (CheckFree(options_.reserve()).ok()) return Status::Ok();
  (void)RemoveSpares();  // what is left is removed at the next start
  return CheckFree(options_.reserve());
}

std::optional<std::string> Log::TakeSpare() {
  const MutexLock lock(&mutex_);
  if (spares_.empty()) return std::nullopt;
  std::string spare = std::move(spares_.back());
  spares_.pop_back();
  return spare;
}

Status Log::DropPrepared() {
  std::string path;
  {
    const MutexLock lock(&mutex_);
    if (!prepared_) return Status::Ok();
    path = prepared_->path;
    prepared_.reset();
  }
  return options_.file_system->Remove(path);
}

Status Log::Release(uint64_t sequence) {
  {
    const MutexLock lock(&mutex_);
    // A frame that was never durable cannot be in a base file: releasing it would remove others.
    TRIFECTA_CHECK(sequence <= last_sequence());
    released_ = std::max(released_, sequence);
  }
  return RemoveReleased(Last::kStays);
}

// A file goes before its record does: what fails to be removed is tried again. The folder is not
// synced: a segment that comes back holds nothing that a start would replay. The last segment with
// frames stays: a folder without one, where one should be, is damaged.
Status Log::RemoveReleased(Last last) {
  const MutexLock removing(&removing_mutex_);
  while (true) {
    std::string path;
    uint64_t number, bytes;
    {
      const MutexLock lock(&mutex_);
      if (full_.empty() || full_.front().last > released_) return Status::Ok();
      const bool only = full_.size() == 1 && (!active_ || active_->empty());
      if (only && last == Last::kStays) return Status::Ok();
      path = full_.front().path;
      number = full_.front().number;
      bytes = full_.front().bytes;
    }
    if (!KeepSpare(number, bytes, path)) {
      TRIFECTA_RETURN_IF_ERROR(options_.file_system->Remove(path));
    }
    const MutexLock lock(&mutex_);
    full_.pop_front();
  }
}

bool Log::KeepSpare(uint64_t number, uint64_t bytes, const std::string& path) {
  {
    const MutexLock lock(&mutex_);
    if (bytes != options_.segment_bytes || spares_.size() == kSparesMax) return false;
  }
  std::string spare = PathIn(options_.folder, SpareName(number));
  if (!options_.file_system->Rename(path, spare).ok()) return false;
  const MutexLock lock(&mutex_);
  spares_.push_back(std::move(spare));
  return true;
}

Status Log::RemoveSpares() {
  while (const auto spare = TakeSpare()) {
    TRIFECTA_RETURN_IF_ERROR(options_.file_system->Remove(*spare));
  }
  return Status::Ok();
}

// The cuts need no sync: a start takes a segment at whatever size it has.
Status Log::Shrink() {
  const MutexLock appending(&appending_mutex_);
  const MutexLock making(&making_mutex_);
  const uint64_t kept = options_.segment_bytes / kDeletionShare / 2;
  MutexLock lock(&mutex_);
  TRIFECTA_RETURN_IF_ERROR(failure_);
  for (std::optional<LogSegment>* const segment : {&prepared_, &active_}) {
    if (!segment->has_value() || (*segment)->room() <= kept) continue;
    const uint64_t bytes = (*segment)->bytes = (*segment)->end + kept;
    WritableFile* const file = (*segment)->file.get();
    lock.Unlock();
    TRIFECTA_RETURN_IF_ERROR(file->Truncate(bytes));
    lock.Lock();
  }
  lock.Unlock();
  return RemoveSpares();
}

Status Log::Close() {
  const MutexLock making(&making_mutex_);
  {
    const MutexLock lock(&mutex_);
    TRIFECTA_RETURN_IF_ERROR(failure_);
  }
  TRIFECTA_RETURN_IF_ERROR(DropPrepared());
  TRIFECTA_RETURN_IF_ERROR(RemoveReleased(Last::kGoes));
  TRIFECTA_RETURN_IF_ERROR(RemoveSpares());
  std::optional<LogSegment> active;
  uint64_t released = 0;
  {
    const MutexLock lock(&mutex_);
    active = std::exchange(active_, std::nullopt);
    released = released_;
  }
  if (active && active->last <= released) {
    TRIFECTA_RETURN_IF_ERROR(options_.file_system->Remove(active->path));
  } else if (active) {
    TRIFECTA_RETURN_IF_ERROR(active->file->Truncate(active->end));
    TRIFECTA_RETURN_IF_ERROR(active->file->Sync());
    active->bytes = active->end;
    const MutexLock lock(&mutex_);
    active_ = std::move(active);
  }
  return options_.file_system->SyncFolder(options_.folder);
}

uint64_t Log::bytes() const {
  const MutexLock lock(&mutex_);
  uint64_t sum = 0;
  for (const LogSegment& segment : full_) sum += segment.bytes;
  sum += spares_.size() * options_.segment_bytes;
  return sum + (active_ ? active_->bytes : 0) + (prepared_ ? prepared_->bytes : 0);
}

uint64_t Log::segments() const {
  const MutexLock lock(&mutex_);
  return full_.size() + spares_.size() + (active_ ? 1 : 0) + (prepared_ ? 1 : 0);
}

}  // namespace trifecta::storage
