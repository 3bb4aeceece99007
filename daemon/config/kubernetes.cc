#include "daemon/config/kubernetes.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/statvfs.h>

#include <algorithm>
#include <cstddef>
#include <filesystem>
#include <string_view>
#include <system_error>

namespace trifecta::daemon {
namespace {

constexpr std::string_view kServiceHost = "_SERVICE_HOST";

// `suffix` is what follows the Service's name in the variable's.
bool DescribesService(std::string_view suffix, std::string_view value) {
  constexpr std::string_view kPort = "_PORT_";
  if (suffix == kServiceHost || suffix == "_SERVICE_PORT") return true;
  if (suffix.starts_with("_SERVICE_PORT_")) return true;  // a named port
  if (suffix == "_PORT") return value.find("://") != std::string_view::npos;
  if (!suffix.starts_with(kPort)) return false;
  const size_t number_end = suffix.find_first_not_of("0123456789", kPort.size());
  if (number_end == kPort.size() || number_end == std::string_view::npos) return false;
  const std::string_view rest = suffix.substr(number_end);
  return rest.starts_with("_TCP") || rest.starts_with("_UDP") || rest.starts_with("_SCTP");
}

bool IsBehindDataLink(const std::string& path) {
  std::error_code error;
  const std::filesystem::path file = std::filesystem::canonical(path, error);
  for (auto above = file.parent_path(); above.has_relative_path(); above = above.parent_path()) {
    if (!above.filename().native().starts_with("..")) continue;
    return std::filesystem::equivalent(above, above.parent_path() / "..data", error);
  }
  return false;
}

bool IsOwnReadOnlyMount(const std::string& path) {
  struct statx file {};
  struct statvfs mount {};
  return statx(AT_FDCWD, path.c_str(), 0, 0, &file) == 0 &&
         (file.stx_attributes & STATX_ATTR_MOUNT_ROOT) != 0 && statvfs(path.c_str(), &mount) == 0 &&
         (mount.f_flag & ST_RDONLY) != 0;
}

}  // namespace

// The kubelet sets this variable even with enableServiceLinks: false.
bool IsInPod(const Environment& environment) {
  const auto host = environment.find("KUBERNETES_SERVICE_HOST");
  return host != environment.end() && !host->second.empty();
}

bool IsServiceVariable(const std::string& name, const Environment& environment) {
  const auto variable = environment.find(name);
  if (variable == environment.end()) return false;
  return std::ranges::any_of(environment, [&](const auto& other) {
    std::string_view service = other.first;
    if (!service.ends_with(kServiceHost)) return false;
    service.remove_suffix(kServiceHost.size());
    return name.starts_with(service) &&
           DescribesService(std::string_view(name).substr(service.size()), variable->second);
  });
}

bool IsMountedSecret(const std::string& path) {
  return IsBehindDataLink(path) || IsOwnReadOnlyMount(path);
}

}  // namespace trifecta::daemon
