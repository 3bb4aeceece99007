#include "daemon/config/token_file.h"

#include <grp.h>
#include <pwd.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "storage/base/small_file.h"
#include "storage/base/text.h"

namespace trifecta::daemon {
namespace {

// Fits into a request's head with room to spare (net/limits.h).
constexpr size_t kTokenBytesMax = 4096;
constexpr size_t kTokenFileBytesMax = 64 * 1024;

std::string Trimmed(std::string_view text) {
  constexpr std::string_view kSpace = " \t\r\n";
  const size_t begin = text.find_first_not_of(kSpace);
  if (begin == std::string_view::npos) return "";
  return std::string(text.substr(begin, text.find_last_not_of(kSpace) - begin + 1));
}

}  // namespace

std::string WarningAboutSecret(const std::string& path) {
  struct stat about {};
  if (stat(path.c_str(), &about) != 0) return "";
  const bool reads = (about.st_mode & S_IROTH) != 0, writes = (about.st_mode & S_IWOTH) != 0;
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
  const Result<std::string> bytes = ReadSmallFile(path, kTokenFileBytesMax);
  if (!bytes.ok()) return bytes.status();
  TokenFile file{{}, WarningAboutSecret(path)};
  std::string_view rest = *bytes;
  while (!rest.empty()) {
    const std::string_view line = rest.substr(0, rest.find('\n'));
    rest.remove_prefix(std::min(line.size() + 1, rest.size()));
    std::string token = Trimmed(line);
    const bool visible =
        std::all_of(token.begin(), token.end(), [](char c) { return c > ' ' && c < '\x7F'; });
    if (!visible || token.size() > kTokenBytesMax) {
      return InvalidArgument(StrCat(path, " must contain one token per line: up to ",
                                    kTokenBytesMax, " visible ASCII characters, without spaces"));
    }
    if (!token.empty()) file.tokens.push_back(std::move(token));
  }
  if (file.tokens.empty()) return InvalidArgument(StrCat(path, " contains no token"));
  return file;
}

}  // namespace trifecta::daemon
