#include "net/client_address.h"

#include <arpa/inet.h>

#include <algorithm>
#include <cstddef>
#include <optional>

#include "storage/base/ascii.h"
#include "storage/base/text.h"

namespace trifecta::net {
namespace {

constexpr IpNetwork kMappedIpv4{{0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff}, 96};

std::optional<IpAddress> ParseIpAddress(std::string_view text) {
  const std::string host(text);
  IpAddress address = kMappedIpv4.address;
  const bool valid = inet_pton(AF_INET, host.c_str(), &address[12]) == 1 ||
                     inet_pton(AF_INET6, host.c_str(), address.data()) == 1;
  return valid ? std::optional(address) : std::nullopt;
}

// Also accepts a port, brackets and a zone.
std::optional<IpAddress> AddressOfHop(std::string_view hop) {
  if (hop.starts_with('[')) {
    hop = hop.substr(1, hop.find(']') - 1);
  } else if (hop.find(':') == hop.rfind(':')) {
    hop = hop.substr(0, hop.find(':'));
  }
  return ParseIpAddress(hop.substr(0, hop.find('%')));
}

}  // namespace

bool IpNetwork::Contains(const IpAddress& other) const {
  const unsigned whole = prefix_bits / 8, rest = prefix_bits % 8;
  return std::equal(address.begin(), address.begin() + whole, other.begin()) &&
         (rest == 0 || (address[whole] ^ other[whole]) >> (8 - rest) == 0);
}

Result<std::vector<IpNetwork>> ParseIpNetworks(std::span<const std::string> texts) {
  std::vector<IpNetwork> networks;
  for (const std::string_view text : texts) {
    const size_t slash = text.find('/');
    const unsigned width = text.find(':') == text.npos ? 32 : 128;
    const std::optional<IpAddress> address = ParseIpAddress(text.substr(0, slash));
    const std::optional<unsigned> bits =
        slash == text.npos ? width : ParseDecimal<unsigned>(text.substr(slash + 1));
    if (!address || !bits || *bits > width) {
      return InvalidArgument(
          StrCat("'", text, "' is not an IP address or a network such as 10.0.0.0/8"));
    }
    networks.push_back({*address, 128 - width + *bits});
  }
  return networks;
}

bool IsInNetworks(std::string_view remote, std::span<const IpNetwork> networks) {
  return std::ranges::any_of(networks, [address = AddressOfHop(remote)](const IpNetwork& network) {
    return address && network.Contains(*address);
  });
}

ClientId IdentifyClient(std::string_view remote, std::string_view forwarded_for,
                        std::span<const IpNetwork> trusted) {
  IpAddress client = AddressOfHop(remote).value_or(IpAddress());
  const auto has_client = [&client](const IpNetwork& network) { return network.Contains(client); };
  while (!forwarded_for.empty() && std::ranges::any_of(trusted, has_client)) {
    const size_t begin = forwarded_for.rfind(',') + 1;
    const std::optional<IpAddress> hop = AddressOfHop(Trim(forwarded_for.substr(begin)));
    if (!hop) break;
    client = *hop;
    forwarded_for = forwarded_for.substr(0, begin == 0 ? 0 : begin - 1);
  }
  // The lower half of a mapped address lies in 0:ffff::/32, which no IPv6 client has.
  ClientId id = 0;
  for (const uint8_t byte : std::span(client).subspan(has_client(kMappedIpv4) ? 8 : 0, 8))
    id = id << 8 | byte;
  return id;
}

}  // namespace trifecta::net
