#include "cmd/backup/whole_file.h"

#include <filesystem>
#include <utility>

#include "storage/base/random.h"
#include "storage/base/text.h"

namespace trifecta::cmd {

Result<std::unique_ptr<WholeFile>> WholeFile::Create(FileSystem* files, const std::string& path) {
  std::error_code error;
  const std::filesystem::path target = std::filesystem::canonical(path, error);
  const std::string name = error ? path : target.string();
  const auto status = std::filesystem::status(name, error);
  if (std::filesystem::is_directory(status)) {
    return InvalidArgument(StrCat(path, " is a directory; name a file in it"));
  }
  if (std::filesystem::exists(status) && !std::filesystem::is_regular_file(status)) {
    return InvalidArgument(
        StrCat(path, " is not a regular file; use '-' and redirect standard output to it"));
  }
  std::unique_ptr<WholeFile> file(
      new WholeFile(files, name, StrCat(name, ".", RandomSeed(), ".part")));
  auto created = files->Create(file->part_);
  if (!created.ok()) return created.status();
  file->file_ = std::move(*created);
  return file;
}

WholeFile::WholeFile(FileSystem* files, std::string path, std::string part)
    : files_(files), path_(std::move(path)), part_(std::move(part)) {}

WholeFile::~WholeFile() {
  if (file_ != nullptr) (void)files_->Remove(part_);
}

Status WholeFile::Append(std::string_view bytes) {
  TRIFECTA_RETURN_IF_ERROR(file_->WriteAt(size_, bytes));
  size_ += bytes.size();
  return Status::Ok();
}

Status WholeFile::Publish() {
  TRIFECTA_RETURN_IF_ERROR(file_->Sync());
  TRIFECTA_RETURN_IF_ERROR(files_->Rename(part_, path_));
  file_.reset();
  const std::string folder = std::filesystem::path(path_).parent_path();
  const Status synced = files_->SyncFolder(folder.empty() ? "." : folder);
  // A folder that one may write but not read cannot be synced; the system does so in its own time.
  return synced.code() == StatusCode::kPermissionDenied ? Status::Ok() : synced;
}

}  // namespace trifecta::cmd
