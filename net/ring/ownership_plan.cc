#include "net/ring/ownership_plan.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <tuple>
#include <utility>

#include "net/ring/preference.h"

namespace trifecta::net {
namespace {

// In the order of words, as the claim has partitions.
std::vector<uint64_t> SizesOf(const Ring& ring) {
  std::vector<uint64_t> sizes;
  for (const uint32_t i : ring.order) sizes.push_back(ring.partitions[i].bytes);
  return sizes;
}

}  // namespace

std::vector<Claimant> ClaimantsOf(const Ring& ring) {
  std::vector<Claimant> claimants;
  for (const Member& member : ring.members) {
    if (member.is_replica() && member.state != MemberState::kLeaving) {
      claimants.push_back({member.number, member.zone});
    }
  }
  return claimants;
}

OwnerLists OwnersOf(const Ring& ring) {
  OwnerLists lists;
  for (const Partition& partition : ring.partitions) lists.push_back(partition.owners);
  return lists;
}

OwnerLists ClaimOf(const Ring& ring, const OwnerLists& basis) {
  OwnerLists now;
  for (const uint32_t i : ring.order) now.push_back(basis[i]);
  OwnerLists owners = Claim(ClaimantsOf(ring), now, ring.replication_factor, SizesOf(ring));
  OwnerLists claim(basis.size());
  for (size_t at = 0; at < owners.size(); ++at) claim[ring.order[at]] = std::move(owners[at]);
  return claim;
}

bool SameMembers(std::vector<NodeNumber> a, std::vector<NodeNumber> b) {
  std::sort(a.begin(), a.end());
  std::sort(b.begin(), b.end());
  return a == b;
}

void SpareAway(const Ring& ring, Away away, OwnerLists* claim) {
  const std::vector<Claimant> claimants = ClaimantsOf(ring);
  std::map<NodeNumber, size_t> copies;
  for (const auto& owners : *claim) {
    for (const NodeNumber owner : owners) ++copies[owner];
  }
  for (size_t i = 0; i < claim->size(); ++i) {
    const Partition& partition = ring.partitions[i];
    std::vector<NodeNumber>& targets = (*claim)[i];
    if (partition.step != MoveStep::kNone || SameMembers(partition.owners, targets)) continue;
    // Where copies get fewer, none that can be read goes for the sake of one that cannot.
    const auto is_dropped = [&](const Claimant& one) {
      return targets.size() < partition.owners.size() && Contains(partition.owners, one.number) &&
             !Contains(targets, one.number) && !Contains(away, one.number);
    };
    const auto waits = [&](NodeNumber target) {
      return Contains(away, target) &&
             (std::ranges::any_of(claimants, is_dropped) ||
              HasToFetch({partition.owners, targets, MoveStep::kStreaming, 0}, target,
                         QuorumsOf(ring, partition.owners.size()),
                         QuorumsOf(ring, targets.size())));
    };
    // Each turn takes one of `away` out, and puts none in.
    for (auto at = std::find_if(targets.begin(), targets.end(), waits); at != targets.end();
         at = std::find_if(targets.begin(), targets.end(), waits)) {
      --copies[*at];
      at = targets.erase(at);
      const auto rank = [&](const Claimant& one) {
        const bool near = std::any_of(targets.begin(), targets.end(), [&](NodeNumber target) {
          return ring.Find(target)->zone == one.zone;
        });
        return std::tuple(!Contains(partition.owners, one.number), near, copies[one.number]);
      };
      const Claimant* best = nullptr;
      for (const Claimant& one : claimants) {
        if (Contains(away, one.number) || Contains(targets, one.number)) continue;
        if (best == nullptr || rank(one) < rank(*best)) best = &one;
      }
      if (best == nullptr) continue;
      ++copies[best->number];
      targets.insert(at, best->number);
    }
  }
}

bool CanBeRead(const Ring& ring, const std::vector<NodeNumber>& targets, Away away) {
  const auto there = std::count_if(targets.begin(), targets.end(),
                                   [&](NodeNumber node) { return !Contains(away, node); });
  return static_cast<size_t>(there) >= QuorumsOf(ring, targets.size()).reads && !targets.empty();
}

double Unevenness(const Ring& ring) { return Unevenness(ring, OwnersOf(ring)); }

double Unevenness(const Ring& ring, const OwnerLists& owners) {
  OwnerLists now;
  for (const uint32_t i : ring.order) now.push_back(owners[i]);
  return Unevenness(ClaimantsOf(ring), now, ring.replication_factor, SizesOf(ring));
}

}  // namespace trifecta::net
