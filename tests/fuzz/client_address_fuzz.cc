// Whatever a client puts into X-Forwarded-For, it is identified by what its proxy appends.
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>
#include <vector>

#include "net/client_address.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace trifecta;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  static const auto kTrusted = *net::ParseIpNetworks(std::vector<std::string>{"10.0.0.0/8"});
  const std::string sent(text);
  net::IdentifyClient("10.0.0.1:1", sent, kTrusted);
  if (net::IdentifyClient("10.0.0.1:1", sent + ", 192.0.2.1", kTrusted) !=
      net::IdentifyClient("192.0.2.1:1", sent, kTrusted))
    std::abort();
  const auto networks = net::ParseIpNetworks({&sent, 1});
  if (networks.ok() && !networks->front().Contains(networks->front().address)) std::abort();
  return 0;
}
