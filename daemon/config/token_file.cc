#include "daemon/config/token_file.h"

#include <grp.h>
#include <pwd.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "daemon/config/kubernetes.h"
#include "net/api/secret_file.h"
#include "storage/base/small_file.h"
#include "storage/base/text.h"

namespace trifecta::daemon {

std::string WarningAboutSecret(const std::string& path) {
  struct stat about {};
  if (stat(path.c_str(), &about) != 0) return "";
  const bool reads = (about.st_mode & S_IROTH) != 0 && !IsMountedSecret(path);
  const bool writes = (about.st_mode & S_IWOTH) != 0;
  if (reads || writes) {
    const std::string_view what = !writes ? "read " : reads ? "read and change " : "change ";
    const std::string_view mode = !writes ? "o-r" : reads ? "o-rw" : "o-w";
    return StrCat("every user on this machine can ", what, path, "; restrict it with chmod ", mode);
  }
  const uid_t self = geteuid();
  if (self == 0 || about.st_uid == 0 || about.st_uid == self) return "";
  return StrCat(path, " is owned by user ", about.st_uid,
                ", who can change it; chown it to root or to the daemon's user");
}

std::string WarningAboutReader(const std::string& path, const char* user) {
  struct stat about {};
  const passwd* const reader = getpwnam(user);
  if (reader == nullptr || stat(path.c_str(), &about) != 0) return "";
  const bool owns = about.st_uid == reader->pw_uid;
  std::array<gid_t, 64> groups{};  // a service's user is in one or two
  int count = groups.size();
  if (getgrouplist(user, reader->pw_gid, groups.data(), &count) < 0) return "";
  const auto end = groups.begin() + count;
  const bool member = std::find(groups.begin(), end, about.st_gid) != end;
  if ((about.st_mode & (owns ? S_IRUSR : member ? S_IRGRP : S_IROTH)) != 0) return "";
  return StrCat("the service user ", user, " cannot read ", path, "; grant access with: ",
                owns ? "chmod u+r " : StrCat("chgrp ", user, " ", path, " && chmod g+r "), path);
}

Result<TokenFile> ReadTokenFile(const std::string& path) {
  if (path.empty()) return TokenFile{};
  Result<std::vector<std::string>> tokens = net::ReadSecretLines(path, "token");
  if (!tokens.ok()) return tokens.status();
  return TokenFile{std::move(*tokens), WarningAboutSecret(path)};
}

Result<net::RevokedKeys> ReadRevokedKeys(const std::string& path) {
  constexpr size_t kRevokedFileBytesMax = size_t{8} << 20;
  if (path.empty()) return net::RevokedKeys();
  const Result<std::string> bytes = ReadSmallFile(path, kRevokedFileBytesMax);
  if (!bytes.ok()) return bytes.status();
  Result<net::RevokedKeys> keys = net::ParseRevokedKeys(*bytes);
  if (!keys.ok()) return keys.status().WithContext(path);
  return keys;
}

}  // namespace trifecta::daemon
