// Which client sent a request, possibly through proxies.
#pragma once

#include <array>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/base/status.h"

namespace trifecta::net {

// IPv4 addresses are mapped into IPv6 (RFC 4291, section 2.5.5.2).
using IpAddress = std::array<uint8_t, 16>;

struct IpNetwork {
  IpAddress address;
  unsigned prefix_bits;

  bool Contains(const IpAddress& other) const;
};

// Each text is an address, or a network such as "10.0.0.0/8" or "fd00::/8".
Result<std::vector<IpNetwork>> ParseIpNetworks(std::span<const std::string> texts);

// Whether the address `remote`, which may have a port, is in one of the networks.
bool IsInNetworks(std::string_view remote, std::span<const IpNetwork> networks);

// Identifies an IPv4 address or an IPv6 /64 network, since one subscriber has all of the latter.
using ClientId = uint64_t;

// The client is `remote` unless that is a trusted proxy; then it is the rightmost untrusted entry
// of `forwarded_for`. An entry that is no address counts as the proxy that reported it.
ClientId IdentifyClient(std::string_view remote, std::string_view forwarded_for,
                        std::span<const IpNetwork> trusted);

}  // namespace trifecta::net
