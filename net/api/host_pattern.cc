#include "net/api/host_pattern.h"

#include <cstddef>

namespace trifecta::net {
namespace {

// Whether `text` is `head`, then one or more labels, then `tail`.
bool HasLabelsBetween(std::string_view text, std::string_view head, std::string_view tail) {
  if (text.size() <= head.size() + tail.size()) return false;
  if (!text.starts_with(head) || !text.ends_with(tail)) return false;
  const std::string_view labels = text.substr(head.size(), text.size() - head.size() - tail.size());
  return labels.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-_.") ==
         std::string_view::npos;
}

}  // namespace

bool IsHostPattern(std::string_view pattern) {
  if (pattern == "*") return true;
  if (pattern.starts_with("*.")) pattern.remove_prefix(2);
  return !pattern.empty() && pattern.find('*') == std::string_view::npos;
}

bool MatchesHost(std::string_view pattern, std::string_view host) {
  if (host.empty()) return false;
  if (pattern.starts_with("*.")) return HasLabelsBetween(host, "", pattern.substr(1));
  return pattern == "*" || pattern == host;
}

bool MatchesOrigin(std::string_view pattern, std::string_view origin) {
  if (origin.empty()) return false;
  const size_t star = pattern.find("*.");
  if (star == std::string_view::npos) return pattern == "*" || pattern == origin;
  return HasLabelsBetween(origin, pattern.substr(0, star), pattern.substr(star + 1));
}

}  // namespace trifecta::net
