#include "daemon/cluster/directory_role.h"

#include <algorithm>
#include <vector>

#include "daemon/cluster/node_files.h"
#include "daemon/cluster/node_identity.h"
#include "daemon/topology/config_checks.h"
#include "storage/base/file_names.h"
#include "storage/base/file_system.h"
#include "storage/base/text.h"
#include "storage/folder_lock.h"

namespace trifecta::daemon {
namespace {

bool BelongsToStore(std::string_view name) {
  const std::optional<FileName> file = ParseFileName(name);
  return file && file->kind != FileKind::kLock;
}

// The store goes last, because CheckDataFolder refuses the other files without one.
Status RemoveMirrors(const std::string& data_dir, const std::vector<std::string>& names) {
  for (const std::string_view name : {kHintsFolder, kMarksFile, kIncarnationFile, kRingFile}) {
    for (const std::string_view suffix : {"", ".new"}) {
      TRIFECTA_RETURN_IF_ERROR(RemoveTree(StrCat(PathIn(data_dir, name), suffix)));
    }
  }
  FileSystem* const files = PosixFileSystem();
  TRIFECTA_RETURN_IF_ERROR(files->SyncFolder(data_dir));
  for (const std::string& name : names) {
    if (BelongsToStore(name)) TRIFECTA_RETURN_IF_ERROR(files->Remove(PathIn(data_dir, name)));
  }
  return files->SyncFolder(data_dir);
}

}  // namespace

Status PrepareForRole(const std::string& data_dir, net::Role role) {
  const Result<net::Role> stored = LoadRole(data_dir);
  if (stored.ok())
    TRIFECTA_RETURN_IF_ERROR(replication::CheckRole(*stored, role).WithContext(data_dir));
  if (role == net::Role::kReplica) return Status::Ok();
  if (!stored.ok() && stored.status().code() != StatusCode::kNotFound) return stored.status();

  TRIFECTA_RETURN_IF_ERROR(PosixFileSystem()->CreateFolder(data_dir));
  const auto lock = storage::FolderLock::Acquire(data_dir);
  if (!lock.ok()) return lock.status();
  const Result<std::vector<std::string>> names = PosixFileSystem()->List(data_dir);
  if (!names.ok()) return names.status();
  const auto has = [&](std::string_view name) { return std::ranges::count(*names, name) > 0; };
  if (!stored.ok() && (has(kFormerFolderName) || std::ranges::any_of(*names, BelongsToStore))) {
    return InvalidArgument(
        StrCat("data directory ", data_dir,
               " holds data that may be a replica's; start a search node with an empty directory"));
  }
  if (has(kRingFile)) return Status::Ok();
  TRIFECTA_RETURN_IF_ERROR(RemoveMirrors(data_dir, *names));
  return MakeNodeId(data_dir, role).status();
}

Status AbandonMirrors(const std::string& data_dir) {
  TRIFECTA_RETURN_IF_ERROR(PosixFileSystem()->Remove(PathIn(data_dir, kRingFile)));
  return PosixFileSystem()->SyncFolder(data_dir);
}

}  // namespace trifecta::daemon
