// Where a node listens: a host and a port, as people write them.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "storage/base/status.h"

namespace trifecta::net {

inline constexpr uint16_t kDefaultPort = 8000;

struct Endpoint {
  std::string host;  // a name or an address, IPv6 without brackets
  uint16_t port = kDefaultPort;
  bool tls = false;  // it was named with https://
  // The following are set only by ParseNodeUrl.
  std::string path = {};      // "/words": where a proxy serves the API; no trailing slash
  bool port_omitted = false;  // it was given as a URL without a port

  // "db1:8000", "[::1]:8000", "https://db1:8000", "http://site:80/words": what ParseNodeUrl takes.
  std::string ToString() const;
  // The same without a scheme, as in a Host header and in what nodes tell each other.
  std::string HostAndPort() const;
  // True for localhost and for addresses in 127.0.0.0/8 and ::1; no other name is looked up.
  bool IsLoopback() const;

  bool operator==(const Endpoint& other) const {
    return host == other.host && port == other.port && tls == other.tls && path == other.path;
  }
};

// HOST, HOST:PORT, [IPV6]:PORT or a bare IPv6 address, with or without "http://" or "https://"
// before and "/" after it. kInvalidArgument with a sentence for anything else. `least_port` is 0
// for an address to listen on, where 0 lets the system choose.
Result<Endpoint> ParseEndpoint(std::string_view text, uint16_t least_port = 1);

// What ParseEndpoint takes, or an http:// or https:// URL with a path. The default port of a URL
// with a path is 80 or 443. Without a path it is kDefaultPort, which scripts rely on.
Result<Endpoint> ParseNodeUrl(std::string_view text);

// Whether `host` is an IPv4 or IPv6 address rather than a name.
bool IsIpAddress(const std::string& host);

}  // namespace trifecta::net
