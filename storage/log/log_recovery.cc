#include "storage/log/log_recovery.h"

#include <string>
#include <utility>

#include "storage/base/file_names.h"
#include "storage/base/text.h"
#include "storage/log/log_reader.h"

namespace trifecta::storage {
namespace {

// A start ends at the first damage: it must not serve a part of what was acknowledged.
class StartReporter : public LogReporter {
 public:
  StartReporter(FileSystem* file_system, const Log::Replay& replay)
      : file_system_(file_system), replay_(replay) {}

  Result<std::optional<std::string>> Read(const std::string& path) override {
    auto bytes = file_system_->ReadAll(path);
    if (!bytes.ok()) return bytes.status();
    return std::optional<std::string>(std::move(*bytes));
  }
  Status Replay(uint64_t sequence, std::span<const Entry> entries) override {
    return replay_(sequence, entries);
  }
  Status Damaged(const LogDamage& damage) override {
    std::string text = StrCat(damage.path, ": offset ", damage.offset, ": ", damage.what);
    if (!damage.unknown_format) {
      text += StrCat("; ", kLostLogAdvice, " ('trifecta check' lists every fault)");
    }
    return {StatusCode::kDataDamaged, std::move(text)};
  }

 private:
  FileSystem* const file_system_;
  const Log::Replay& replay_;
};

// Writes the last frame once more, and zeros over the torn one behind it. Leaves the file open.
Status Mend(FileSystem* file_system, const FoundLog& log, LogSegment* segment) {
  auto file = file_system->OpenForWriting(segment->path);
  if (!file.ok()) return file.status();
  std::string bytes = log.last_frame;
  if (log.torn && log.torn->path == segment->path) bytes.append(log.torn->bytes, '\0');
  TRIFECTA_RETURN_IF_ERROR((*file)->WriteAt(segment->end - log.last_frame.size(), bytes));
  TRIFECTA_RETURN_IF_ERROR((*file)->Sync());
  segment->file = std::move(*file);
  return Status::Ok();
}

}  // namespace

Result<RecoveredLog> RecoverLog(const LogOptions& options, uint64_t covered,
                                const Log::Replay& replay) {
  FileSystem* const file_system = options.file_system;
  RecoveredLog recovered;

  // Read and replay everything, and change nothing.
  const auto names = file_system->List(options.folder);
  if (!names.ok()) return names.status();
  std::vector<std::string> logs, spares;
  for (const std::string& name : *names) {
    const auto parsed = ParseFileName(name);
    if (parsed && parsed->kind == FileKind::kSpare) spares.push_back(name);
    if (!parsed || parsed->kind != FileKind::kLog) continue;
    logs.push_back(name);
    recovered.next_number = parsed->number + 1;
  }
  StartReporter reporter(file_system, replay);
  auto log = ReadLog(options.folder, logs, covered, &reporter);
  if (!log.ok()) return log.status();
  recovered.last_sequence = log->last_sequence;
  if (log->torn) {
    options.logger->Warning(
        StrCat(log->torn->path, ": offset ", log->torn->offset, ": dropped ", log->torn->bytes,
               " bytes of an incomplete final write: either the node stopped before acknowledging "
               "it, or the end of the log was corrupted later"));
  }

  // Remove what nothing needs, and keep each other segment for what it is still good for.
  for (const std::string& name : spares) {
    TRIFECTA_RETURN_IF_ERROR(file_system->Remove(PathIn(options.folder, name)));
  }
  for (const std::string& path : log->unfinished) {
    TRIFECTA_RETURN_IF_ERROR(file_system->Remove(path));
  }
  for (LogSegment& segment : log->segments) {
    const bool newest = !segment.empty() && segment.last == recovered.last_sequence;
    if (newest) TRIFECTA_RETURN_IF_ERROR(Mend(file_system, *log, &segment));
    if (newest && segment.room() > 0) {
      recovered.active = std::move(segment);
    } else if (segment.last <= covered) {
      TRIFECTA_RETURN_IF_ERROR(file_system->Remove(segment.path));
    } else {
      segment.file.reset();
      recovered.full.push_back(std::move(segment));
    }
  }
  // A segment removed here must not come back: a torn frame in it would look like a second one.
  TRIFECTA_RETURN_IF_ERROR(file_system->SyncFolder(options.folder));
  return recovered;
}

}  // namespace trifecta::storage
