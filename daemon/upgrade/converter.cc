#include "daemon/upgrade/converter.h"

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "daemon/upgrade/directory_format.h"
#include "daemon/upgrade/format_1a_ring.h"
#include "daemon/upgrade/format_1a_store.h"
#include "storage/base/file_names.h"
#include "storage/base/text.h"
#include "storage/folder_lock.h"
#include "storage/log/log_reader.h"
#include "storage/log/log_recovery.h"

namespace trifecta::upgrade {
namespace {

using storage::Manifest;
using storage::TabletRecord;

constexpr size_t kProgressLines = 10;
constexpr uint64_t kMebibyte = 1 << 20;

// The parts of a directory that have format 1a. After a crash it may be only one of them.
struct OldParts {
  std::optional<Manifest> manifest;
  std::optional<Ring1a> ring;
};

OldParts FindOldParts(FileSystem* file_system, const std::string& directory) {
  OldParts old;
  old.manifest = FindManifest1a(file_system, directory);
  const Result<std::string> bytes = file_system->ReadAll(PathIn(directory, kRingFile));
  if (bytes.ok()) old.ring = DecodeRing1a(*bytes);
  // Beside a store that neither format can read, nothing changes: the store reports the cause.
  if (old.ring && !old.manifest && !storage::ReadManifest(file_system, directory).ok()) return {};
  return old;
}

// Verifies the log as the store will read it, and notes the headers that have to change.
class LogSurvey : public storage::LogReporter {
 public:
  explicit LogSurvey(FileSystem* file_system) : file_system_(file_system) {}

  Result<std::optional<std::string>> Read(const std::string& path) override {
    Result<std::string> bytes = file_system_->ReadAll(path);
    if (!bytes.ok()) return bytes.status();
    if (const std::optional<std::string> header = TranslateLogHeader(*bytes)) {
      bytes->replace(0, header->size(), *header);
    }
    // Unchanged headers too: an earlier attempt may have written one and failed to sync it.
    if (storage::DecodeSegmentHeader(*bytes)) {
      headers_.emplace_back(path, bytes->substr(0, storage::kSegmentHeaderBytes));
    }
    return std::optional<std::string>(std::move(*bytes));
  }
  Status Replay(uint64_t, std::span<const Entry>) override { return Status::Ok(); }
  Status Damaged(const storage::LogDamage& damage) override {
    return {StatusCode::kDataDamaged, StrCat(damage.path, ": offset ", damage.offset, ": ",
                                             damage.what, "; ", storage::kLostLogAdvice)};
  }

  // Path and current header of each segment.
  const std::vector<std::pair<std::string, std::string>>& headers() const { return headers_; }

 private:
  FileSystem* const file_system_;
  std::vector<std::pair<std::string, std::string>> headers_;
};

Status WriteAndSync(Result<std::unique_ptr<WritableFile>> file, std::string_view bytes) {
  if (!file.ok()) return file.status();
  TRIFECTA_RETURN_IF_ERROR((*file)->WriteAt(0, bytes));
  return (*file)->Sync();
}

// One attempt. The caller holds the directory's lock.
class Conversion {
 public:
  Conversion(const ConversionOptions& options, OldParts old)
      : options_(options), files_(options.file_system), old_(std::move(old)), log_(files_) {}

  Status Run() {
    if (Status prepared = Prepare(); !prepared.ok()) {
      // No manifest names these files. What cannot be removed now, the next attempt removes.
      for (const std::string& path : created_) (void)files_->Remove(path);
      return WithRemedy(prepared);
    }
    TRIFECTA_RETURN_IF_ERROR(Commit());
    Report();
    return Status::Ok();
  }

 private:
  std::string PathOf(std::string_view name) const { return PathIn(options_.directory, name); }
  std::string NextRingPath() const { return StrCat(PathOf(kRingFile), ".new"); }

  // Writes everything that needs space, under names that the old release ignores.
  Status Prepare() {
    if (old_.ring) {
      Result<net::RingState> state = TranslateRing(*old_.ring, options_.configured);
      if (!state.ok()) return state.status();
      ring_ = std::move(*state);
    }
    if (old_.manifest) TRIFECTA_RETURN_IF_ERROR(PrepareStore(*old_.manifest));
    if (old_.ring) {
      TRIFECTA_RETURN_IF_ERROR(RemoveIfPresent(NextRingPath()));
      TRIFECTA_RETURN_IF_ERROR(CreateFile(NextRingPath(), net::EncodeRingState(ring_)));
    }
    return files_->SyncFolder(options_.directory);
  }

  Status PrepareStore(const Manifest& old) {
    manifest_ = old;
    ++manifest_.generation;
    manifest_.tablets.clear();
    const Result<std::vector<std::string>> names = files_->List(options_.directory);
    if (!names.ok()) return names.status();
    TRIFECTA_RETURN_IF_ERROR(SurveyLog(*names));
    for (const TabletRecord& tablet : old.tablets) old_bytes_ += tablet.file_bytes;
    TRIFECTA_RETURN_IF_ERROR(RemoveLeftovers(old, *names));

    const size_t count = old.tablets.size();
    for (size_t i = 0; i < count; ++i) {
      const std::string end = i + 1 < count ? old.tablets[i + 1].low : "";
      TRIFECTA_RETURN_IF_ERROR(ConvertTablet(old.tablets[i], end));
      if ((i + 1) * kProgressLines / count == i * kProgressLines / count) continue;
      options_.logger->Info(StrCat("converted ", i + 1, " of ", count, " base files"));
    }
    return Status::Ok();
  }

  Status SurveyLog(std::vector<std::string> names) {
    std::erase_if(names, [](const std::string& name) {
      const std::optional<FileName> file = ParseFileName(name);
      return !file || file->kind != FileKind::kLog;
    });
    if (manifest_.has_log && names.empty()) {
      return {StatusCode::kDataDamaged,
              StrCat("the log is missing (no file log-*); ", storage::kLostLogAdvice)};
    }
    const auto found = storage::ReadLog(options_.directory, names, manifest_.covered, &log_);
    if (!found.ok()) return found.status();
    // In format 1a the flag promised a segment. Now it promises a frame.
    manifest_.has_log &= !std::ranges::all_of(found->segments, &storage::LogSegment::empty);
    return Status::Ok();
  }

  // Frees the space of spare log segments, and of base files that a crash has left.
  Status RemoveLeftovers(const Manifest& old, const std::vector<std::string>& names) {
    std::set<uint64_t> in_use;
    for (const TabletRecord& tablet : old.tablets) in_use.insert(tablet.file_number);
    // The manifest must be durable before files that only an earlier one names are removed.
    const std::string manifest_path = PathOf(ManifestName(old.generation));
    const Result<std::string> bytes = files_->ReadAll(manifest_path);
    if (!bytes.ok()) return bytes.status();
    TRIFECTA_RETURN_IF_ERROR(WriteAndSync(files_->OpenForWriting(manifest_path), *bytes));
    TRIFECTA_RETURN_IF_ERROR(files_->SyncFolder(options_.directory));
    for (const std::string& name : names) {
      const std::optional<FileName> file = ParseFileName(name);
      if (!file) continue;
      const bool stray = file->kind == FileKind::kBase && !in_use.contains(file->number);
      if (stray) manifest_.next_file = std::max(manifest_.next_file, file->number + 1);
      if (stray || file->kind == FileKind::kSpare) {
        TRIFECTA_RETURN_IF_ERROR(files_->Remove(PathOf(name)));
      }
    }
    return Status::Ok();
  }

  Status ConvertTablet(const TabletRecord& old, const std::string& end) {
    const std::string path = PathOf(BaseName(old.file_number));
    const Result<std::string> bytes = files_->ReadAll(path);
    const uint64_t number = manifest_.next_file++;
    RebuiltTablet rebuilt;
    if (bytes.ok()) {
      rebuilt = RebuildTablet(path, old, *bytes, number);
    } else if (bytes.status().code() == StatusCode::kNotFound) {
      rebuilt.corruption = {StatusCode::kDataDamaged, StrCat(path, ": the file is missing")};
    } else {
      return bytes.status();
    }
    if (!rebuilt.corruption.ok()) {
      if (!old_.ring || old_.ring->fewest_replicas < 2) return rebuilt.corruption;
      options_.logger->Warning(
          StrCat(rebuilt.corruption.message(), "; its words will be fetched from other replicas"));
      AddRange(&manifest_.lost, {old.low, end});
      if (bytes.ok()) corrupt_files_.push_back(old.file_number);
    }
    if (!rebuilt.file) return Status::Ok();
    std::string low = manifest_.tablets.empty() ? "" : old.low;
    manifest_.tablets.push_back(RecordOf(*rebuilt.file, number, std::move(low)));
    return CreateFile(PathOf(BaseName(number)), rebuilt.file->bytes);
  }

  // The manifest is the commit point. The ring follows it, because a current ring beside old base
  // files would let the store discard them as corrupt.
  Status Commit() {
    if (old_.manifest) {
      // A header lies in one sector, so it changes atomically, and both releases read the result.
      for (const auto& [path, header] : log_.headers()) {
        TRIFECTA_RETURN_IF_ERROR(WriteAndSync(files_->OpenForWriting(path), header));
      }
      TRIFECTA_RETURN_IF_ERROR(storage::WriteManifest(files_, options_.directory, manifest_));
    }
    for (const uint64_t number : corrupt_files_) {
      TRIFECTA_RETURN_IF_ERROR(
          files_->Rename(PathOf(BaseName(number)), PathOf(DamagedName(number))));
    }
    if (old_.ring) TRIFECTA_RETURN_IF_ERROR(files_->Rename(NextRingPath(), PathOf(kRingFile)));
    return files_->SyncFolder(options_.directory);
  }

  void Report() const {
    options_.logger->Info("the data directory is converted");
    if (old_.ring && old_.ring->changing) {
      options_.logger->Warning(
          "a join, decommission or replacement was in progress: every node that it involves is "
          "now a member; remove unwanted nodes after the upgrade");
    }
    if (ring_.committed && ring_.committed->change) {
      options_.logger->Info(
          "the cluster will now move its words to their new replicas; until that has finished, "
          "reads need every node: upgrade and start all of them");
    }
  }

  Status WithRemedy(const Status& status) const {
    std::string text = StrCat(status.message(), "; the old release can still open the directory");
    if (status.code() == StatusCode::kDiskFull) {
      text += StrCat(", and the conversion needs about ", old_bytes_ / kMebibyte + 1, " MiB free");
    }
    return {status.code(), std::move(text)};
  }

  Status CreateFile(const std::string& path, std::string_view bytes) {
    created_.push_back(path);
    return WriteAndSync(files_->Create(path), bytes);
  }

  Status RemoveIfPresent(const std::string& path) {
    if (files_->Size(path).status().code() == StatusCode::kNotFound) return Status::Ok();
    return files_->Remove(path);
  }

  const ConversionOptions& options_;
  FileSystem* const files_;
  const OldParts old_;
  LogSurvey log_;
  Manifest manifest_;
  net::RingState ring_;
  uint64_t old_bytes_ = 0;  // of the base files
  std::vector<std::string> created_;
  std::vector<uint64_t> corrupt_files_;
};

}  // namespace

Status ConvertDirectory(const ConversionOptions& options) {
  OldParts old = FindOldParts(options.file_system, options.directory);
  if (!old.manifest && !old.ring) return Status::Ok();
  const auto lock = storage::FolderLock::Acquire(options.directory);
  if (!lock.ok()) return lock.status();
  // The previous holder of the lock may have changed the directory since.
  old = FindOldParts(options.file_system, options.directory);
  options.logger->Info(
      StrCat("converting data directory ", options.directory, " from format 1a (Trifecta 0.1.0)"));
  return Conversion(options, std::move(old))
      .Run()
      .WithContext(StrCat("cannot convert data directory ", options.directory));
}

}  // namespace trifecta::upgrade
