// Background DNS resolution of the seeds. A seed's name may cover several nodes, as a headless
// service does, so the topology contacts each of its addresses (daemon/topology/cluster_search.h).
#pragma once

#include <functional>
#include <map>
#include <vector>

#include "daemon/topology/topology_options.h"
#include "net/peer/peer_resolver.h"
#include "net/peer/peer_transport.h"

namespace trifecta::daemon {

// Used by one thread.
class SeedResolver {
 public:
  using Addresses = std::map<net::Address, std::vector<replication::SeedAddress>>;

  // Ignores seeds that are IP addresses. `finished` is called by another thread after each lookup,
  // never after destruction, and must not block.
  SeedResolver(const std::vector<net::Address>& seeds, std::function<void()> finished);

  // The addresses of each name, as of the last TakeChanges.
  const Addresses& addresses() const { return addresses_; }
  // Discards cached results, so that the next TakeChanges starts new lookups.
  void Invalidate();
  // Returns the names whose addresses have changed. Call it after Invalidate and after `finished`.
  Addresses TakeChanges();

  // The transport's address for a SeedAddress::place; null for any other string.
  const net::PeerAddress* Find(const net::Address& place) const;

 private:
  std::map<net::Address, net::Endpoint> names_;
  Addresses addresses_;
  std::map<net::Address, net::PeerAddress> places_;
  net::PeerResolver resolver_;
};

}  // namespace trifecta::daemon
