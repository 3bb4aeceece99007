#include "daemon/config/new_secrets.h"

#include <fcntl.h>
#include <sys/random.h>
#include <unistd.h>

#include <array>
#include <cassert>
#include <cerrno>
#include <filesystem>
#include <utility>

#include "storage/base/file_system.h"
#include "storage/base/text.h"

namespace trifecta::daemon {
namespace {

constexpr std::string_view kTokenName = "token", kSearchSecretName = "search-secret";
constexpr std::string_view kSecretDraftMark = ".draft-";

bool HasPath(const std::string& path) { return access(path.c_str(), F_OK) == 0; }

// Returns false if another process has made the file first. A link makes it appear whole.
Result<bool> CreateSecret(const std::string& path) {
  const std::string failure = StrCat("cannot create ", path);
  std::array<uint8_t, 32> bytes{};
  if (getrandom(bytes.data(), bytes.size(), 0) != std::ssize(bytes))
    return ErrnoStatus(errno, failure);
  std::string text;
  for (const uint8_t byte : bytes) text += ToHex(byte, 2);
  text += '\n';
  std::string draft = StrCat(path, kSecretDraftMark, "XXXXXX");
  const int fd = mkostemp(draft.data(), O_CLOEXEC);
  if (fd < 0) return ErrnoStatus(errno, failure);
  errno = ENOSPC;  // of a short write
  const bool is_linked = write(fd, text.data(), text.size()) == std::ssize(text) &&
                         fsync(fd) == 0 && link(draft.c_str(), path.c_str()) == 0;
  const int error = errno;
  close(fd);
  unlink(draft.c_str());
  if (!is_linked && error != EEXIST) return ErrnoStatus(error, failure);
  const std::string folder = std::filesystem::path(path).parent_path();
  TRIFECTA_RETURN_IF_ERROR(PosixFileSystem()->SyncFolder(folder.empty() ? "." : folder));
  return is_linked;
}

}  // namespace

bool IsSecretFileName(std::string_view name) {
  name = name.substr(0, name.find(kSecretDraftMark));
  return name == kTokenName || name == kSearchSecretName;
}

void NameDefaultSecrets(bool creates, Effective* effective) {
  const auto name_file = [&](std::string_view key, std::string* path, std::string_view name) {
    std::string own = StrCat(effective->config.data_dir, "/", name);
    if (!path->empty() || effective->faulty.contains(key) || !(creates || HasPath(own))) return;
    *path = std::move(own);
    effective->origins[key] = creates ? "--create-secrets" : "the data directory";
  };
  name_file("token_file", &effective->config.token_file, kTokenName);
  name_file("search_key_file", &effective->config.search_key_file, kSearchSecretName);
}

Result<std::vector<std::string>> CreateSecrets(const Config& config) {
  assert(!config.token_file.empty() && !config.search_key_file.empty());
  std::vector<std::string> created;
  TRIFECTA_RETURN_IF_ERROR(PosixFileSystem()->CreateFolder(config.data_dir));
  for (const std::string& path : {config.token_file, config.search_key_file}) {
    const Result<bool> is_new = HasPath(path) ? false : CreateSecret(path);
    if (!is_new.ok()) return is_new.status();
    if (*is_new) created.push_back(path);
  }
  return created;
}

}  // namespace trifecta::daemon
