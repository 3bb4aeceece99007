#include "net/endpoint.h"

#include <arpa/inet.h>

#include <algorithm>
#include <charconv>

#include "net/url.h"
#include "storage/base/ascii.h"
#include "storage/base/text.h"

namespace trifecta::net {
namespace {

Status Bad(std::string_view text, std::string_view reason,
           std::string_view form = "HOST or HOST:PORT") {
  return {StatusCode::kInvalidArgument,
          StrCat("'", text, "' is not a valid node address: ", reason, "; use ", form)};
}

bool IsHostCharacter(char c) {
  return c > ' ' && c != 0x7f &&
         std::string_view("/?#@[]\\\"'<>,").find(c) == std::string_view::npos;
}

// Returns `path` without trailing slashes, and with non-ASCII bytes percent-encoded.
Result<std::string> ParsePath(std::string_view text, std::string_view path) {
  const auto bad = [&](std::string_view reason) {
    return Bad(text, reason, "http[s]://HOST[:PORT]/PATH");
  };
  while (path.ends_with('/')) path.remove_suffix(1);
  std::string encoded;
  for (size_t i = 0; i < path.size(); ++i) {
    const char c = path[i];
    if (c == '?' || c == '#') return bad("a query or fragment is not allowed");
    if (c == '%' &&
        (i + 2 >= path.size() || HexDigit(path[i + 1]) < 0 || HexDigit(path[i + 2]) < 0)) {
      return bad("'%' must be followed by two hexadecimal digits");
    }
    if (static_cast<unsigned char>(c) >= 0x80) {
      encoded += PercentEncode(path.substr(i, 1));
    } else if (IsHostCharacter(c) || c == '/' || c == '@' || c == '\'') {
      encoded += c;
    } else {
      return bad("the path contains characters that must be percent-encoded");
    }
  }
  return encoded;
}

Result<Endpoint> ParseAddress(std::string_view text, uint16_t least_port, bool allow_path) {
  std::string_view rest = text;
  const bool tls = rest.starts_with("https://");
  const bool url = tls || rest.starts_with("http://");
  if (url) rest.remove_prefix(tls ? 8 : 7);
  if (rest.find("://") < rest.find('/')) return Bad(text, "the scheme must be http or https");
  const size_t slash = std::min(rest.find('/'), rest.size());
  const std::string_view path = rest.substr(slash);
  rest = rest.substr(0, slash);
  if (path.size() > 1 && !allow_path) return Bad(text, "a path is not allowed here");
  if (path.size() > 1 && !url) {
    return Bad(text, "a path requires a scheme", "http[s]://HOST[:PORT]/PATH");
  }

  std::string_view port;
  bool has_port = false;
  if (rest.starts_with('[')) {
    const size_t close = rest.find(']');
    if (close == std::string_view::npos) return Bad(text, "']' is missing");
    std::string_view after = rest.substr(close + 1);
    rest = rest.substr(1, close - 1);
    has_port = after.starts_with(':');
    if (has_port) port = after.substr(1);
    if (!has_port && !after.empty()) return Bad(text, "expected a port after ']'");
  } else if (std::count(rest.begin(), rest.end(), ':') == 1) {
    const size_t colon = rest.find(':');
    port = rest.substr(colon + 1);
    rest = rest.substr(0, colon);
    has_port = true;
  }

  if (rest.empty()) return Bad(text, "the host is missing");
  if (!std::all_of(rest.begin(), rest.end(), IsHostCharacter)) {
    return Bad(text, "the host contains invalid characters");
  }
  Endpoint endpoint{std::string(rest)};
  endpoint.tls = tls;
  Result<std::string> parsed_path = ParsePath(text, path);
  if (!parsed_path.ok()) return parsed_path.status();
  endpoint.path = std::move(*parsed_path);
  if (!endpoint.path.empty()) endpoint.port = tls ? 443 : 80;
  endpoint.port_omitted = allow_path && url && !has_port;
  if (has_port) {
    const char* end = port.data() + port.size();
    const auto [parsed, error] = std::from_chars(port.data(), end, endpoint.port);
    if (error != std::errc() || parsed != end || endpoint.port < least_port) {
      return Bad(text, StrCat("the port must be a number from ", least_port, " to 65535"));
    }
  }
  return endpoint;
}

}  // namespace

std::string Endpoint::ToString() const {
  const std::string_view plain = path.empty() ? "" : "http://";
  return StrCat(tls ? "https://" : plain, HostAndPort(), path);
}

std::string Endpoint::HostAndPort() const {
  const bool ipv6 = host.find(':') != std::string::npos;
  return ipv6 ? StrCat('[', host, "]:", port) : StrCat(host, ':', port);
}

bool Endpoint::IsLoopback() const {
  in_addr address;
  // As getaddrinfo reads it: "127.1" is an address too.
  if (inet_aton(host.c_str(), &address) != 0) return ntohl(address.s_addr) >> 24 == 127;
  in6_addr address6;
  if (inet_pton(AF_INET6, host.c_str(), &address6) == 1) return IN6_IS_ADDR_LOOPBACK(&address6);
  return host == "localhost";
}

Result<Endpoint> ParseEndpoint(std::string_view text, uint16_t least_port) {
  return ParseAddress(text, least_port, false);
}

Result<Endpoint> ParseNodeUrl(std::string_view text) { return ParseAddress(text, 1, true); }

bool IsIpAddress(const std::string& host) {
  in6_addr address;
  return inet_pton(AF_INET, host.c_str(), &address) == 1 ||
         inet_pton(AF_INET6, host.c_str(), &address) == 1;
}

}  // namespace trifecta::net
