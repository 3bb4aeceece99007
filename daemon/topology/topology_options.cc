#include "daemon/topology/topology_options.h"

#include <algorithm>

namespace trifecta::replication {
namespace {

std::vector<Address> ExpandSeeds(const TopologyOptions& options, size_t per_name, size_t turn) {
  std::vector<Address> places;
  for (const Address& seed : options.OtherSeeds()) {
    const auto name = options.resolved.find(seed);
    if (name == options.resolved.end() || name->second.empty()) {
      places.push_back(seed);
      continue;
    }
    const std::vector<SeedAddress>& addresses = name->second;
    const size_t count = std::min(per_name, addresses.size());
    for (size_t i = 0; i < count; ++i) {
      places.push_back(addresses[(turn * count + i) % addresses.size()].place);
    }
  }
  return places;
}

}  // namespace

std::vector<Address> TopologyOptions::OtherSeeds() const {
  std::vector<Address> others = seeds;
  std::erase(others, address);
  return others;
}

std::vector<Address> TopologyOptions::SeedPlaces() const { return ExpandSeeds(*this, SIZE_MAX, 0); }

std::vector<Address> TopologyOptions::SomeSeedPlaces(size_t turn) const {
  constexpr size_t kAddressesPerName = 8;
  return ExpandSeeds(*this, kAddressesPerName, turn);
}

}  // namespace trifecta::replication
