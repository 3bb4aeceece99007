// A ring that follows its shaper, over collections that consist of nothing but their sizes.
#pragma once

#include <algorithm>
#include <memory>
#include <random>
#include <set>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "daemon/topology/ring_shaper.h"
#include "net/ring/preference.h"
#include "storage/base/key.h"
#include "tests/net/ring/ring_samples.h"

namespace trifecta::replication {

class PlacedCollections {
 public:
  using Sets = std::set<std::set<net::NodeNumber>>;

  // Nodes take turns among the `zones`. The seed varies the split points.
  PlacedCollections(unsigned nodes, unsigned zones, unsigned seed, unsigned replicas = 3)
      : zones_(zones), random_(seed) {
    net::RingConstants constants = net::SampleConstants(64);
    constants.replication_factor = replicas;
    ring_ = *net::FoundRing(constants, NodeAt(1));
    GrowTo(nodes);
  }

  // An empty name means the default collection.
  void Load(const std::string& name, unsigned keys) { LoadUnder(LeadOfWords(name, 1), keys); }

  void LoadUnder(const std::string& prefix, unsigned keys) {
    const auto known = std::ssize(keys_);
    for (unsigned i = 0; i < keys; ++i) keys_.push_back(StrCat(prefix, 1'000'000 + i));
    std::inplace_merge(keys_.begin(), keys_.begin() + known, keys_.end());
  }

  void Purge(const std::string& prefix) {
    std::erase_if(keys_, [&prefix](const std::string& key) { return key.starts_with(prefix); });
  }

  // Adds empty partitions, which are recorded as such.
  void SplitAt(const std::vector<std::string>& borders) {
    for (const std::string& border : borders) {
      const net::Split split{ring_.PartitionOf(border), border};
      Apply(*net::Reshape(ring_, std::vector<uint64_t>(ring_.partitions.size()), {&split, 1}));
    }
  }

  void GrowTo(unsigned nodes) {
    while (ring_.members.size() < nodes) {
      Apply(*net::BeginJoin(ring_, NodeAt(ring_.members.size() + 1)));
    }
  }

  // Applies the proposals of a new shaper until it has none, and returns their number.
  int Settle() {
    const ShapeOptions options;
    RingShaper shaper(options);
    for (int rings = 0; rings < 40; ++rings) {
      shaper.OnRing(std::make_shared<const net::Ring>(ring_));
      std::vector<PartitionLoad> loads;
      for (uint32_t i = 0; i < ring_.partitions.size(); ++i) loads.push_back(LoadOf(i));
      shaper.Note(loads, ring_.epoch);
      std::optional<net::Ring> next = shaper.Next(true, now_);
      if (!next) next = shaper.Next(true, now_ += options.quiet);
      if (!next) return rings;
      Apply(*next);
    }
    throw std::runtime_error("the ring does not settle");
  }

  Sets SetsOf(const std::string& name) const {
    Sets sets;
    for (const uint32_t i : ring_.Within(RangeOfSearch(LeadOfWords(name, 1)))) {
      sets.emplace(ring_.partitions[i].owners.begin(), ring_.partitions[i].owners.end());
    }
    return sets;
  }

  // What was streamed since the last call, as a fraction of all replicas.
  double TakeMoved() {
    return static_cast<double>(std::exchange(moved_, 0)) /
           static_cast<double>(keys_.size() * kBytesPerKey * ring_.replication_factor);
  }

  const net::Ring& ring() const { return ring_; }

 private:
  static constexpr uint64_t kBytesPerKey = 20'000;

  net::NewMember NodeAt(size_t number) const {
    net::NewMember member = net::SampleMember(static_cast<uint16_t>(number));
    member.zone = StrCat("zone", number % zones_);
    return member;
  }

  // Like FindMiddle, prefers a boundary between collections that leaves a quarter on each side.
  PartitionLoad LoadOf(uint32_t partition) {
    const WordRange range = ring_.RangeOf(partition);
    const auto first = std::ranges::lower_bound(keys_, range.low);
    const auto end = range.end.empty() ? keys_.end() : std::ranges::lower_bound(keys_, range.end);
    const auto count = end - first;
    PartitionLoad load{partition, count * kBytesPerKey, "", false};
    if (count < 4) return load;
    load.middle = first[count * static_cast<int>(40 + random_() % 21) / 100];
    for (const auto at : {count * 3 / 4, count / 2}) {
      const std::string_view lead = LeadOf(first[at]);
      if (lead != LeadOf(first[count / 4])) load.middle = StartOfSearch(lead);
    }
    return load;
  }

  void Apply(const net::Ring& next) {
    if (!net::CheckSuccessor(ring_, next).ok()) throw std::runtime_error("invalid successor");
    for (const net::Partition& partition : next.partitions) {
      for (const net::NodeNumber target : partition.targets) {
        if (!net::Contains(partition.owners, target)) moved_ += partition.bytes;
      }
    }
    ring_ = next.change ? net::RunOperation(next) : next;
  }

  unsigned zones_;
  std::mt19937 random_;
  net::Ring ring_;
  std::vector<std::string> keys_;  // sorted
  net::Millis now_ = 0;
  uint64_t moved_ = 0;
};

}  // namespace trifecta::replication
