#include "daemon/api/site_rules.h"

#include <algorithm>

#include "net/api/host_pattern.h"
#include "net/endpoint.h"
#include "storage/base/ascii.h"
#include "storage/base/text.h"

namespace trifecta::daemon {
namespace {

// "Db1.example.:8000" to "db1.example", "[::1]:8000" to "::1"; "" for what is no host and port.
std::string HostOfAuthority(std::string_view authority) {
  const bool brackets = authority.starts_with('[');
  const size_t end = std::min(authority.find(brackets ? ']' : ':'), authority.size());
  std::string_view host = authority.substr(0, end);
  std::string_view port = authority.substr(end);
  if (brackets) {
    if (port.empty()) return {};
    host.remove_prefix(1);
    port.remove_prefix(1);
  } else if (host.ends_with('.')) {
    host.remove_suffix(1);
  }
  if (!port.empty() && port.front() != ':') return {};
  const auto is_digit = [](char c) { return c >= '0' && c <= '9'; };
  if (!port.empty() && !std::all_of(port.begin() + 1, port.end(), is_digit)) return {};
  return LowerCase(host);
}

}  // namespace

void SiteRules::AllowHost(std::string_view host) { hosts_.push_back(LowerCase(host)); }

void SiteRules::AllowOrigin(std::string_view origin) {
  origins_.push_back(LowerCase(origin));
  if (origin != "*") AllowHost(HostOfAuthority(origin.substr(origin.find("://") + 3)));
}

bool SiteRules::KnowsHost(std::string_view authority) const {
  const std::string host = HostOfAuthority(authority);
  if (authority.empty() || host == "localhost" || net::IsIpAddress(host)) return true;
  return std::ranges::any_of(hosts_, [&](const auto& one) { return net::MatchesHost(one, host); });
}

bool SiteRules::AllowsOrigin(std::string_view origin) const {
  if (origins_.empty()) return false;
  const std::string lower = LowerCase(origin);
  return std::ranges::any_of(origins_,
                             [&](const auto& one) { return net::MatchesOrigin(one, lower); });
}

bool SiteRules::IsForeignPage(const net::HttpHead& head) const {
  const std::string_view site = head.Header("sec-fetch-site");
  if (site == "same-origin") return false;
  const std::string_view origin = head.Header("origin");
  if (AllowsOrigin(origin)) return false;
  // Also where the origin has this node's name: behind a proxy its scheme may be another one.
  if (site == "same-site" || site == "cross-site") return true;
  return !origin.empty() && !net::SameOrigin(origin, head.host);
}

bool SiteRules::IsReadByForeignPage(const net::HttpHead& head) const {
  return head.Header("sec-fetch-dest") != "document" && IsForeignPage(head);
}

bool SiteRules::IsFromBrowser(const net::HttpHead& head) {
  return std::any_of(head.headers.begin(), head.headers.end(), [](const auto& header) {
    return EqualsIgnoringCase(header.first, "origin") ||
           EqualsIgnoringCase(header.first.substr(0, 10), "sec-fetch-");
  });
}

// Programs are spared these bytes. No page can change the User-Agent of what it embeds.
std::string_view SiteRules::EmbeddingHeaders(const net::HttpHead& head, bool is_public) {
  if (!head.Header("user-agent").starts_with("Mozilla/")) return {};
  if (is_public) return "\r\nCross-Origin-Resource-Policy: cross-origin\r\nX-Frame-Options: DENY";
  return "\r\nCross-Origin-Resource-Policy: same-origin\r\nX-Frame-Options: DENY";
}

std::string SiteRules::CorsHeaders(const net::HttpHead& head) const {
  if (origins_.empty()) return {};
  // Caches must not give the answer for one page to another.
  std::string lines = "\r\nVary: Origin";
  const std::string_view origin = head.Header("origin");
  if (!AllowsOrigin(origin)) return lines;
  lines += StrCat("\r\nAccess-Control-Allow-Origin: ", origin,
                  "\r\nAccess-Control-Expose-Headers: Trifecta-Cluster, Retry-After, "
                  "X-Request-Id, Server-Timing, Trifecta-Staleness");
  if (head.method == "OPTIONS") {
    lines +=
        "\r\nAccess-Control-Allow-Methods: GET, HEAD, POST, PUT, PATCH, DELETE"
        "\r\nAccess-Control-Max-Age: 600\r\nVary: Access-Control-Request-Headers";
    // The origin is trusted, so its pages may send any header, such as those of tracing libraries.
    const std::string requested = net::HeaderList(head.headers, "access-control-request-headers");
    constexpr std::string_view kUsed =
        "Authorization, Content-Type, Content-Encoding, Trifecta-Cluster, X-Request-Id";
    StrAppend(&lines, "\r\nAccess-Control-Allow-Headers: ",
              requested.empty() ? kUsed : std::string_view(requested));
  }
  return lines;
}

}  // namespace trifecta::daemon
