#include "daemon/cluster/seed_resolver.h"

#include <string>
#include <utility>

#include "net/endpoint.h"
#include "storage/base/text.h"

namespace trifecta::daemon {
namespace {

// "db:8000 (10.0.0.1:8000)". It appears in log lines, and peers echo it in their replies, which
// limits its length.
net::Address PlaceOfSeed(const net::Address& seed, const net::Endpoint& address) {
  const std::string suffix = StrCat(" (", address.HostAndPort(), ")");
  return seed.substr(0, net::kAddressBytesMax - suffix.size()) + suffix;
}

}  // namespace

SeedResolver::SeedResolver(const std::vector<net::Address>& seeds, std::function<void()> finished)
    : resolver_(std::move(finished)) {
  for (const net::Address& seed : seeds) {
    const Result<net::Endpoint> endpoint = net::ParseEndpoint(seed);
    if (!endpoint.ok() || net::IsIpAddress(endpoint->host)) continue;
    names_.emplace(seed, *endpoint);
    addresses_.try_emplace(seed);
  }
}

void SeedResolver::Invalidate() {
  for (const auto& name : names_) resolver_.Forget(name.second);
}

SeedResolver::Addresses SeedResolver::TakeChanges() {
  Addresses changes;
  for (const auto& [seed, endpoint] : names_) {
    const auto found = resolver_.Find(endpoint);
    if (!found) continue;
    std::map<net::Address, net::PeerAddress> places;  // sorted: name servers rotate their records
    for (const net::SocketAddress& one :
         found->ok() ? **found : std::vector<net::SocketAddress>()) {
      const Result<net::Endpoint> via = net::NumericEndpoint(one);
      if (via.ok()) places[PlaceOfSeed(seed, *via)] = {net::NodeId(), seed, *via};
    }
    std::vector<replication::SeedAddress> addresses;
    for (const auto& [place, peer] : places) {
      addresses.push_back({place, peer.via && peer.via->host.find(':') != std::string::npos});
    }
    if (addresses == addresses_[seed]) continue;
    for (const replication::SeedAddress& old : addresses_[seed]) places_.erase(old.place);
    places_.merge(places);
    addresses_[seed] = changes[seed] = addresses;
  }
  return changes;
}

const net::PeerAddress* SeedResolver::Find(const net::Address& place) const {
  const auto found = places_.find(place);
  return found == places_.end() ? nullptr : &found->second;
}

}  // namespace trifecta::daemon
