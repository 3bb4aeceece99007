#include "daemon/config/sandbox.h"

#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <string_view>

#include "storage/base/text.h"

namespace trifecta::daemon {
namespace {

struct HiddenDirectory {
  std::string_view path, effect, drop_in;
};

constexpr std::string_view kHides = "hides it from the service";
constexpr std::string_view kReplaces = "replaces it with an empty one, which every stop deletes";
constexpr HiddenDirectory kHiddenDirectories[] = {{"/home/", kHides, "ProtectHome=read-only"},
                                                  {"/root/", kHides, "ProtectHome=read-only"},
                                                  {"/run/user/", kHides, "ProtectHome=read-only"},
                                                  {"/tmp/", kReplaces, "PrivateTmp=no"},
                                                  {"/var/tmp/", kReplaces, "PrivateTmp=no"}};

std::string DropInAdvice(std::string_view line) {
  return StrCat("run 'systemctl edit trifectad' and add ", line, " under [Service]");
}

}  // namespace

std::string WarningAboutSandbox(const std::string& path) {
  const std::string normal = (std::filesystem::path(path) / "").lexically_normal();
  for (const auto& [directory, effect, drop_in] : kHiddenDirectories) {
    if (!normal.starts_with(directory)) continue;
    return StrCat(path, " is in ", directory, ", and by default the systemd unit ", effect,
                  "; choose another path, or ", DropInAdvice(drop_in));
  }
  return "";
}

std::string AdviceOnReadOnly(const std::string& data_dir) {
  std::error_code ignored;
  const std::filesystem::path whole = std::filesystem::absolute(data_dir, ignored);
  std::filesystem::path existing = whole;
  while (existing.has_relative_path() && !std::filesystem::exists(existing, ignored))
    existing = existing.parent_path();
  if (access(existing.c_str(), W_OK) == 0 || errno != EROFS) return "";
  return StrCat("the systemd unit lets the service write only to /var/lib/trifecta, so under it, ",
                existing == whole ? "" : "create the directory, ",
                DropInAdvice(StrCat("ReadWritePaths=", whole.string())));
}

}  // namespace trifecta::daemon
