#include "storage/store_files.h"

#include <map>
#include <utility>

#include "storage/base/check.h"
#include "storage/base/file_names.h"
#include "storage/base/key.h"
#include "storage/base/text.h"
#include "storage/log/log_reader.h"
#include "storage/log/log_recovery.h"
#include "storage/tablet/tablet_merger.h"

namespace trifecta::storage {
namespace {

bool HasMarkAbove(const Manifest& manifest, uint64_t sequence) {
  return std::ranges::any_of(manifest.marks,
                             [&](const LogMark& mark) { return mark.sequence > sequence; });
}

}  // namespace

Result<std::unique_ptr<StoreFiles>> StoreFiles::Open(FileSystem* file_system, Logger* logger,
                                                     std::string folder, bool tolerate_damage) {
  std::unique_ptr<StoreFiles> files(new StoreFiles(file_system, logger, std::move(folder)));
  MutexLock lock(files->mutex());
  std::vector<std::string> skipped;
  Result<std::optional<Manifest>> manifest = ReadManifest(file_system, files->folder_, &skipped);
  if (manifest.status().code() == StatusCode::kDataDamaged) {
    return Status(StatusCode::kDataDamaged,
                  StrCat(manifest.status().message(), "; ", kLostLogAdvice));
  }
  if (!manifest.ok()) return manifest.status();
  for (const std::string& name : skipped) {
    logger->Warning(
        StrCat(name, " was left incomplete by a crash and never committed; removing it"));
  }
  if (!manifest->has_value()) {
    TRIFECTA_RETURN_IF_ERROR(files->MakeFirst());
    return files;
  }
  files->manifest_ = **manifest;
  if (!files->lost().empty() && !tolerate_damage) return files->Incomplete();
  TRIFECTA_RETURN_IF_ERROR(files->OpenTablets(tolerate_damage));
  if (files->has_log()) TRIFECTA_RETURN_IF_ERROR(files->FindLog());
  TRIFECTA_RETURN_IF_ERROR(MendManifest(file_system, files->folder_, files->manifest_));
  TRIFECTA_RETURN_IF_ERROR(
      RemoveOldManifests(file_system, files->folder_, files->manifest_.generation));
  TRIFECTA_RETURN_IF_ERROR(files->RemoveStray());
  return files;
}

Status StoreFiles::MakeFirst() {
  Result<std::vector<std::string>> names = file_system_->List(folder_);
  if (!names.ok()) return names.status();
  for (const std::string& name : *names) {
    const std::optional<FileName> parsed = ParseFileName(name);
    if (parsed.has_value() && (parsed->kind == FileKind::kLog || parsed->kind == FileKind::kBase)) {
      return {StatusCode::kDataDamaged,
              StrCat(folder_, ": contains ", name, " but no manifest; ", kLostLogAdvice)};
    }
  }
  manifest_.generation = 1;
  TRIFECTA_RETURN_IF_ERROR(WriteManifest(file_system_, folder_, manifest_));
  return RemoveOldManifests(file_system_, folder_, manifest_.generation);
}

Status StoreFiles::OpenTablets(bool tolerate_damage) {
  std::map<uint64_t, BaseFilePtr> opened;
  for (const TabletRecord& record : manifest_.tablets) {
    Tablet tablet{record, nullptr};
    for (const LayerFile& layer : record.Files()) {
      BaseFilePtr& shared = opened[layer.number];
      Result<BaseFilePtr> file = shared != nullptr ? shared : OpenFile(layer);
      if (!file.ok()) {
        if (!tolerate_damage || file.status().code() != StatusCode::kDataDamaged) {
          return file.status();
        }
        file = BaseFile::Unreadable(PathIn(folder_, BaseName(layer.number)), file.status());
      }
      tablet.AddLayer(shared = *file);
    }
    tablets_.push_back(std::make_shared<Tablet>(std::move(tablet)));
  }
  return Status::Ok();
}

Result<BaseFilePtr> StoreFiles::OpenFile(const LayerFile& layer) const {
  const std::string path = PathIn(folder_, BaseName(layer.number));
  Result<std::unique_ptr<BaseFile>> file = BaseFile::Open(path);
  if (!file.ok()) {
    if (file.status().code() != StatusCode::kNotFound) return file.status();
    return Status(StatusCode::kDataDamaged,
                  StrCat(path,
                         ": listed in the manifest but missing; restore it from a backup or "
                         "rebuild the node from its replicas"));
  }
  if (!layer.Matches((*file)->header())) {
    return Status(StatusCode::kDataDamaged,
                  StrCat(path,
                         ": at offset 0: does not match its entry in the manifest; restore it from "
                         "a backup or rebuild the node from its replicas"));
  }
  return std::shared_ptr<const BaseFile>(std::move(*file));
}

Status StoreFiles::Incomplete() const {
  return {StatusCode::kDataDamaged,
          StrCat(PathIn(folder_, ManifestName(manifest_.generation)), ": at offset 0: words from '",
                 DescribeKey(lost()[0].low),
                 "' onward are missing and have not yet been fetched from other replicas; start "
                 "the node in its cluster, or restore the data directory from a backup")};
}

// The manifest says that there is a log once the first write is durable, and the last segment that
// holds any stays until a clean stop: so one that holds none is not what was written.
Status StoreFiles::FindLog() const {
  Result<std::vector<std::string>> names = file_system_->List(folder_);
  if (!names.ok()) return names.status();
  std::erase_if(*names, [](const std::string& name) {
    const std::optional<FileName> parsed = ParseFileName(name);
    return !parsed.has_value() || parsed->kind != FileKind::kLog;
  });
  const Result<bool> found = HasFrames(file_system_, folder_, *names);
  if (!found.ok()) return found.status();
  if (*found) return Status::Ok();
  return {StatusCode::kDataDamaged,
          StrCat(folder_,
                 ": the log is missing (no log-* file contains a write), although the manifest ",
                 "requires one; ", kLostLogAdvice)};
}

// Makes `next`, which lacks its generation, the manifest.
Status StoreFiles::PublishManifest(Manifest next) {
  next.generation = manifest_.generation + 1;
  TRIFECTA_RETURN_IF_ERROR(WriteManifest(file_system_, folder_, next));
  manifest_ = std::move(next);
  CountWritten(EncodeManifest(manifest_).size());
  return Status::Ok();
}

Status StoreFiles::SetHasLog(bool has_log) {
  if (manifest_.has_log == has_log) return Status::Ok();
  Manifest next = manifest_;
  next.has_log = has_log;
  return Amend(std::move(next));
}

Status StoreFiles::LimitMarks(uint64_t last_sequence) {
  Manifest next = manifest_;
  if (HasMarkAbove(next, last_sequence)) next.marks.clear();
  return Amend(std::move(next));
}

Status StoreFiles::Lose(const WordRange& range) {
  Manifest next = manifest_;
  AddRange(&next.lost, range);
  return Amend(std::move(next));
}

Status StoreFiles::Refill(const WordRange& range) {
  Manifest next = manifest_;
  SubtractRange(&next.lost, range);
  return Amend(std::move(next));
}

Status StoreFiles::Amend(Manifest next) {
  if (next == manifest_) return Status::Ok();
  TRIFECTA_RETURN_IF_ERROR(PublishManifest(std::move(next)));
  RemoveOld();
  return Status::Ok();
}

Status StoreFiles::RemoveStray() {
  const auto named = FilesOf(tablets_);
  Result<std::vector<std::string>> names = file_system_->List(folder_);
  if (!names.ok()) return names.status();
  for (const std::string& name : *names) {
    const std::optional<FileName> parsed = ParseFileName(name);
    if (!parsed.has_value() || parsed->kind != FileKind::kBase || named.contains(parsed->number)) {
      continue;
    }
    // A number that was used must not be used again, even if its removal is lost with the power.
    manifest_.next_file = std::max(manifest_.next_file, parsed->number + 1);
    TRIFECTA_RETURN_IF_ERROR(file_system_->Remove(PathIn(folder_, name)));
  }
  return Status::Ok();
}

Status StoreFiles::Publish(const TabletMap& tablets, uint64_t covered,
                           std::span<const WordRange> lost, std::vector<LogMark> marks) {
  // The log is released up to here: what it covers must never be taken back.
  TRIFECTA_CHECK(covered >= manifest_.covered);
  Manifest next = manifest_;
  next.covered = covered;
  next.tablets.clear();
  for (const TabletPtr& tablet : tablets.tablets()) next.tablets.push_back(tablet->record);
  for (const WordRange& range : lost) AddRange(&next.lost, range);
  if (!marks.empty()) next.marks = std::move(marks);
  // A store without deltas replays quickly.
  if (tablets.delta_files() == 0 || !HasMarkAbove(next, covered)) next.marks.clear();

  // The names of new files first, then the manifest that names them.
  Status status = file_system_->SyncFolder(folder_);
  if (status.ok()) status = PublishManifest(std::move(next));
  if (FoundNoRoom(status)) {
    // The manifest before this one still counts. The new files would only take up room until the
    // next attempt, which makes its own.
    RemoveNewFiles(file_system_, tablets.tablets(), tablets_);
  }
  TRIFECTA_RETURN_IF_ERROR(status);

  const std::vector<TabletPtr> before = std::exchange(tablets_, tablets.tablets());
  if (!RemoveOld()) return Status::Ok();  // an old manifest may still name them
  const auto named = FilesOf(tablets_);
  for (const auto& [number, file] : FilesOf(before)) {
    if (!named.contains(number) && !GiveUp(number, *file)) break;
  }
  return Status::Ok();
}

bool StoreFiles::RemoveOld() {
  return Told(RemoveOldManifests(file_system_, folder_, manifest_.generation));
}

// Removes a base file that no manifest names; a damaged one stays under another name, for people.
bool StoreFiles::GiveUp(uint64_t number, const BaseFile& file) {
  const std::string& path = file.name();
  if (!file.damaged()) return Told(file_system_->Remove(path));
  const std::string aside = DamagedName(number);
  const Status status = file_system_->Rename(path, PathIn(folder_, aside));
  if (status.code() == StatusCode::kNotFound) return true;  // that was the damage
  if (status.ok()) {
    logger_->Warning(StrCat(path, " is corrupt; it was quarantined as ", aside, " for inspection"));
  }
  return Told(status);
}

// Says what stays where it need not be; true when there is nothing to say.
bool StoreFiles::Told(const Status& status) const {
  if (status.ok()) return true;
  logger_->Warning(
      StrCat("cannot remove obsolete files until the next startup: ", status.message()));
  return false;
}

}  // namespace trifecta::storage
