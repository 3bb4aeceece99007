#include "daemon/cluster/node_files.h"

#include <algorithm>
#include <array>
#include <filesystem>
#include <optional>
#include <system_error>
#include <vector>

#include "storage/base/file_names.h"
#include "storage/base/file_system.h"
#include "storage/base/small_file.h"
#include "storage/base/text.h"

namespace trifecta::daemon {
namespace {

constexpr std::string_view kDiscardName = "discard";
// In the data directory while files are moved to or from `former`, and otherwise in there.
constexpr std::string_view kContactName = "contact";

// What a node keeps beside the files of its store. Anything else is somebody else's, and stays.
constexpr std::array<std::string_view, 6> kNodeFiles = {kNodeFile, kClockFile, kIncarnationFile,
                                                        kRingFile, kMarksFile, kTimeFile};

bool IsKeptByNode(std::string_view name) {
  const std::optional<FileName> file = ParseFileName(name);
  if (file) return file->kind != FileKind::kLock;
  constexpr std::string_view kNext = ".new";  // see storage/base/small_file.h
  if (name.ends_with(kNext)) name.remove_suffix(kNext.size());
  return std::ranges::count(kNodeFiles, name) > 0;
}

bool IsThere(const std::string& directory, std::string_view name) {
  std::error_code ignored;
  return std::filesystem::exists(PathIn(directory, name), ignored);
}

// Calls `change` with the name of each of the node's files, and syncs the directory.
Status ForEachNodeFile(const std::string& directory, const auto& change) {
  Result<std::vector<std::string>> names = PosixFileSystem()->List(directory);
  if (!names.ok()) return names.status();
  std::erase_if(*names, [](const std::string& name) { return !IsKeptByNode(name); });
  if (IsThere(directory, kHintsFolder)) names->emplace_back(kHintsFolder);
  for (const std::string& name : *names) TRIFECTA_RETURN_IF_ERROR(change(name));
  return PosixFileSystem()->SyncFolder(directory);
}

Status RemoveNodeFiles(const std::string& data_dir) {
  return ForEachNodeFile(data_dir,
                         [&](const auto& name) { return RemoveTree(PathIn(data_dir, name)); });
}

Status RemoveMarker(const std::string& data_dir, std::string_view name) {
  TRIFECTA_RETURN_IF_ERROR(PosixFileSystem()->Remove(PathIn(data_dir, name)));
  return PosixFileSystem()->SyncFolder(data_dir);
}

Status UndoMerge(const std::string& data_dir) {
  FileSystem* const files = PosixFileSystem();
  const std::string former = PathIn(data_dir, kFormerFolderName);
  const auto move_back = [&](std::string_view name) {
    return files->Rename(PathIn(former, name), PathIn(data_dir, name));
  };
  if (IsThere(former, kContactName)) {
    if (IsThere(data_dir, kRingFile)) return Status::Ok();
    // Without a ring, the new node has acknowledged nothing.
    TRIFECTA_RETURN_IF_ERROR(RemoveNodeFiles(data_dir));
    TRIFECTA_RETURN_IF_ERROR(move_back(kContactName));
    TRIFECTA_RETURN_IF_ERROR(files->SyncFolder(data_dir));
  }
  if (IsThere(data_dir, kContactName)) {
    if (IsThere(data_dir, kFormerFolderName))
      TRIFECTA_RETURN_IF_ERROR(ForEachNodeFile(former, move_back));
    TRIFECTA_RETURN_IF_ERROR(files->SyncFolder(data_dir));
    TRIFECTA_RETURN_IF_ERROR(RemoveMarker(data_dir, kContactName));
  }
  // It is empty now, or its merge was complete.
  return IsThere(data_dir, kFormerFolderName) ? RemoveTree(former) : Status::Ok();
}

}  // namespace

Status RemoveTree(const std::string& path) {
  std::error_code error;
  std::filesystem::remove_all(path, error);
  if (!error) return Status::Ok();
  return {StatusCode::kIoError, StrCat("cannot remove ", path, ": ", error.message())};
}

Status DiscardNodeFiles(const std::string& data_dir) {
  return WriteSmallFile(PathIn(data_dir, kDiscardName), "1\n");
}

Status SettleNodeFiles(const std::string& data_dir) {
  if (!IsThere(data_dir, kDiscardName)) return UndoMerge(data_dir);
  TRIFECTA_RETURN_IF_ERROR(RemoveNodeFiles(data_dir));
  return RemoveMarker(data_dir, kDiscardName);
}

std::string UnmergedDataAdvice(const std::string& data_dir) {
  const std::string former = PathIn(data_dir, kFormerFolderName);
  if (!IsThere(former, kContactName)) return "";
  return StrCat(
      "an earlier release has not finished merging ", former,
      " into the cluster, so this node rejects writes. Stop it, move that directory to DIR, and "
      "start it again. Then delete DIR/contact, run 'trifectad --data-dir DIR --listen "
      "127.0.0.1:8999', 'trifecta --node 127.0.0.1:8999 backup FILE' and 'trifecta restore --merge "
      "FILE'");
}

}  // namespace trifecta::daemon
