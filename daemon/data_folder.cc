#include "daemon/data_folder.h"

#include <dirent.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <memory>
#include <string_view>

#include "daemon/cluster/node_files.h"
#include "daemon/config/new_secrets.h"
#include "storage/base/file_names.h"
#include "storage/base/small_file.h"
#include "storage/base/text.h"

namespace trifecta::daemon {
namespace {

// What a start that was cut short leaves behind before there is a store, what mkfs makes, and what
// an earlier release has set aside for a merge.
constexpr std::array<std::string_view, 7> kHarmless = {
    "LOCK", "node", "node.new", "clock", "clock.new", "lost+found", kFormerFolderName};

Status Unfit(const std::string& folder, std::string_view reason) {
  return {StatusCode::kNotFound,
          StrCat("data directory ", folder, ": ", reason, "; choose another directory")};
}

// One step on the way to `folder`. What is missing will be made, unless its name is taken.
Status CheckStep(const std::string& folder, const std::string& step) {
  struct stat about {};
  if (stat(step.c_str(), &about) == 0) {
    return S_ISDIR(about.st_mode) ? Status::Ok()
                                  : Unfit(folder, StrCat(step, " is not a directory"));
  }
  if (errno == ENAMETOOLONG) return Unfit(folder, "the name is too long");
  if (errno == ELOOP) return Unfit(folder, StrCat(step, " is a symbolic link loop"));
  if (errno == ENOENT && lstat(step.c_str(), &about) == 0) {
    return Unfit(folder, StrCat(step, " is a dangling symbolic link"));
  }
  return Status::Ok();
}

Status CheckSteps(const std::string& folder) {
  for (size_t slash = folder.find('/', 1); slash != std::string::npos;
       slash = folder.find('/', slash + 1)) {
    TRIFECTA_RETURN_IF_ERROR(CheckStep(folder, folder.substr(0, slash)));
  }
  return CheckStep(folder, folder);
}

// Whoever may write to the folder could put links into it, and so have the daemon write to any file
// that its user may write to. A pod's volumes are out of other users' reach: an emptyDir has mode
// 0777, and fsGroup grants access through the group and leaves the owner as it was.
Status CheckOwner(const std::string& folder, bool in_pod) {
  struct stat about {};
  if (stat(folder.c_str(), &about) != 0) return Status::Ok();
  constexpr mode_t kFsGroup = S_ISGID | S_IRWXG;
  const bool by_group = in_pod && geteuid() != 0 && (about.st_mode & kFsGroup) == kFsGroup;
  if (about.st_uid != 0 && about.st_uid != geteuid() && !by_group) {
    return {StatusCode::kPermissionDenied,
            StrCat("data directory ", folder, " is owned by user ", about.st_uid,
                   ", but trifectad runs as user ", geteuid(),
                   "; run trifectad as the owner, or change the owner with chown -R")};
  }
  if ((about.st_mode & S_IWOTH) != 0 && !in_pod) {
    return {StatusCode::kPermissionDenied,
            StrCat("data directory ", folder,
                   " is world-writable; run chmod o-w on it, or use a subdirectory")};
  }
  return Status::Ok();
}

bool IsStoreFile(std::string_view name) {
  const std::optional<FileName> file = ParseFileName(name);
  return file && file->kind != FileKind::kLock;
}

bool IsHarmless(std::string_view name) {
  return name == "." || name == ".." || IsSecretFileName(name) ||
         std::find(kHarmless.begin(), kHarmless.end(), name) != kHarmless.end();
}

// Files that a node has beside its store. One whose disk is unmounted may still write some of them
// to the folder below, before it notices and ends.
bool IsOfNode(std::string_view name) {
  if (name.ends_with(".new")) name.remove_suffix(4);
  return name == kIncarnationFile || name == kRingFile || name == kMarksFile || name == kTimeFile ||
         name == kHintsFolder;
}

std::string DecommissionMarker(const std::string& path) {
  return StrCat(path, "/", kDecommissionedFile);
}

}  // namespace

Status CheckDataFolder(const std::string& path, bool in_pod) {
  TRIFECTA_RETURN_IF_ERROR(CheckSteps(path));
  TRIFECTA_RETURN_IF_ERROR(CheckOwner(path, in_pod));
  const std::unique_ptr<DIR, int (*)(DIR*)> folder(opendir(path.c_str()), closedir);
  if (folder == nullptr) return Status::Ok();
  std::string own, foreign;
  while (const dirent* item = readdir(folder.get())) {  // NOLINT: each stream has one thread
    if (IsStoreFile(item->d_name)) return Status::Ok();
    if (!IsHarmless(item->d_name)) (IsOfNode(item->d_name) ? own : foreign) = item->d_name;
  }
  if (foreign.empty() && own.empty()) return Status::Ok();
  if (foreign.empty()) {
    return {StatusCode::kAlreadyInUse,
            StrCat("data directory ", path, " contains the node file '", own,
                   "' but no data; if its disk is not mounted, mount it; to start as a new node, "
                   "empty the directory")};
  }
  return {
      StatusCode::kAlreadyInUse,
      StrCat("data directory ", path, " contains unrelated files (such as '", foreign,
             "') and no Trifecta data; use an empty directory, or one that does not exist yet")};
}

Status MarkDecommissioned(const std::string& path) {
  return WriteSmallFile(DecommissionMarker(path), "");
}

void UnmarkDecommissioned(const std::string& path) { unlink(DecommissionMarker(path).c_str()); }

}  // namespace trifecta::daemon
