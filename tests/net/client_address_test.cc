// Clients behind proxies.
#include "net/client_address.h"

#include <string>
#include <string_view>
#include <vector>

#include "tests/support/catch.h"

namespace trifecta::net {
namespace {

ClientId ClientBehind(std::string_view remote, std::string_view forwarded_for = {}) {
  const std::vector<std::string> proxies = {"10.0.0.0/9", "fd00::/8", "192.0.2.9"};
  return IdentifyClient(remote, forwarded_for, *ParseIpNetworks(proxies));
}

TEST_CASE("A client is an IPv4 address or an IPv6 /64 network, with any port") {
  CHECK(ClientBehind("192.0.2.1:1") == ClientBehind("[::ffff:192.0.2.1]:2"));
  CHECK(ClientBehind("[::ffff:192.0.2.1]:1") != ClientBehind("[::ffff:192.0.2.2]:1"));
  CHECK(ClientBehind("[2001:db8::1]:1") == ClientBehind("[2001:db8::ffff:0:0:2%eth0]:2"));
  CHECK(ClientBehind("[2001:db8::1]:1") != ClientBehind("[2001:db8:0:1::1]:1"));
}

TEST_CASE("The client behind trusted proxies is the rightmost untrusted entry") {
  const ClientId client = ClientBehind("192.0.2.1:1");
  CHECK(ClientBehind("10.127.0.1:1", "198.51.100.1, 192.0.2.1") == client);
  CHECK(ClientBehind("[fd00::1]:1", "junk,192.0.2.1:77, fd12::2 ,192.0.2.9") == client);
  CHECK(ClientBehind("10.128.0.1:1", "192.0.2.1") == ClientBehind("10.128.0.1:1"));
  CHECK(ClientBehind("10.0.0.1:1", "192.0.2.1, unknown") == ClientBehind("10.0.0.1:1"));
  CHECK(ClientBehind("10.0.0.1:1", "10.0.0.3, 10.0.0.2") == ClientBehind("10.0.0.3:1"));
}

TEST_CASE("A trusted network is an address with an optional prefix length") {
  for (const std::string text :
       {"", "proxy", "10.0.0.0/", "10.0.0.0/33", "::/129", "10.0.0.1:80"}) {
    CHECK_FALSE(ParseIpNetworks({&text, 1}).ok());
  }
}

}  // namespace

}  // namespace trifecta::net
