#include "daemon/cluster/former_folder.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <filesystem>
#include <optional>
#include <system_error>
#include <vector>

#include "daemon/topology/config_checks.h"
#include "storage/base/file_names.h"
#include "storage/base/file_system.h"
#include "storage/base/small_file.h"
#include "storage/base/text.h"

namespace trifecta::daemon {
namespace {

// In the data folder while files are moved, then in `former`.
constexpr std::string_view kContactName = "contact";

// What a node keeps beside the files of its store. Anything else is somebody else's, and stays.
constexpr std::array<std::string_view, 6> kNodeFiles = {kNodeFile, kClockFile, kIncarnationFile,
                                                        kRingFile, kMarksFile, kTimeFile};

bool IsKeptByNode(std::string_view name) {
  const std::optional<FileName> file = ParseFileName(name);
  if (file) return file->kind != FileKind::kLock;
  constexpr std::string_view kNext =
      ".new";  // room for the next version (storage/base/small_file.h)
  if (name.ends_with(kNext)) name.remove_suffix(kNext.size());
  return std::find(kNodeFiles.begin(), kNodeFiles.end(), name) != kNodeFiles.end();
}

bool IsThere(const std::string& path) {
  std::error_code ignored;
  return std::filesystem::exists(path, ignored);
}

Status RemoveTree(const std::string& path) {
  std::error_code error;
  std::filesystem::remove_all(path, error);
  if (!error) return Status::Ok();
  return {StatusCode::kIoError, StrCat("cannot remove ", path, ": ", error.message())};
}

// "" where there is none.
std::string ReadContact(const std::string& data_dir) {
  const Result<std::string> lines =
      ReadSmallFile(PathIn(PathIn(data_dir, kFormerFolderName), kContactName), 4096);
  return lines.ok() ? *lines : "";
}

}  // namespace

Status SetAside(const std::string& data_dir, const net::Address& contact, uint64_t time) {
  TRIFECTA_RETURN_IF_ERROR(
      WriteSmallFile(PathIn(data_dir, kContactName), StrCat(contact, "\n", time, "\n")));
  return FinishSetAside(data_dir);
}

Status FinishSetAside(const std::string& data_dir) {
  FileSystem* const files = PosixFileSystem();
  const std::string former = PathIn(data_dir, kFormerFolderName);
  const std::string contact = PathIn(data_dir, kContactName);
  if (!IsThere(contact)) {
    const bool half_removed = IsThere(former) && !IsThere(PathIn(former, kContactName));
    return half_removed ? RemoveTree(former) : Status::Ok();
  }
  if (!IsThere(former)) TRIFECTA_RETURN_IF_ERROR(files->CreateFolder(former));
  Result<std::vector<std::string>> names = files->List(data_dir);
  if (!names.ok()) return names.status();
  std::erase_if(*names, [](const std::string& name) { return !IsKeptByNode(name); });
  if (IsThere(PathIn(data_dir, kHintsFolder))) names->emplace_back(kHintsFolder);
  for (const std::string& name : *names) {
    TRIFECTA_RETURN_IF_ERROR(files->Rename(PathIn(data_dir, name), PathIn(former, name)));
  }
  TRIFECTA_RETURN_IF_ERROR(files->SyncFolder(former));
  // The contact goes last: a start that finds it in `former` moves nothing any more.
  TRIFECTA_RETURN_IF_ERROR(files->Rename(contact, PathIn(former, kContactName)));
  TRIFECTA_RETURN_IF_ERROR(files->SyncFolder(former));
  return files->SyncFolder(data_dir);
}

net::Address FormerContact(const std::string& data_dir) {
  const std::string lines = ReadContact(data_dir);
  return lines.substr(0, lines.find('\n'));
}

Status WithFormerWords(const std::string& data_dir, const Status& why) {
  if (why.code() != StatusCode::kExcluded || FormerContact(data_dir).empty()) return why;
  return {why.code(), StrCat("the cluster may lack the words that this node had before it joined. "
                             "First save their directory: ",
                             replication::SalvageAdvice(PathIn(data_dir, kFormerFolderName)),
                             ". Apart from that, ", why.message())};
}

uint64_t FormerTime(const std::string& data_dir) {
  const std::string lines = ReadContact(data_dir);
  const size_t end = lines.find('\n');
  uint64_t time = 0;
  if (end != std::string::npos) {
    std::from_chars(lines.data() + end + 1, lines.data() + lines.size(), time);
  }
  return time;
}

Status RemoveFormer(const std::string& data_dir) {
  const std::string former = PathIn(data_dir, kFormerFolderName);
  TRIFECTA_RETURN_IF_ERROR(PosixFileSystem()->Remove(PathIn(former, kContactName)));
  TRIFECTA_RETURN_IF_ERROR(PosixFileSystem()->SyncFolder(former));
  return RemoveTree(former);
}

}  // namespace trifecta::daemon
