#include "storage/tablet/heaviest_items.h"

#include <algorithm>
#include <string>
#include <vector>

#include "tests/support/catch.h"
#include "tests/support/entry_sets.h"
#include "tests/support/sanitizers.h"

namespace trifecta::storage {
namespace {

using test::Below;
using test::Twister;

// A block as docs/internals/disk-format.md has it, "Weights", and the bytes that may be read behind
// it.
std::string BlockOf(const std::vector<uint64_t>& weights, bool all_equal) {
  std::string block;
  if (all_equal) {
    block.push_back(weights[0] == 0 ? 0 : 7);
    if (weights[0] != 0) block.append(reinterpret_cast<const char*>(&weights[0]), 7);
    return block + std::string(kSectionSlack, '\xee');
  }
  std::string halves((weights.size() + 1) / 2, '\0'), extras;
  for (size_t i = 0; i < weights.size(); ++i) {
    const uint64_t half = std::min(weights[i], kWeightEscape);
    halves[i / 2] = static_cast<char>(halves[i / 2] | half << 4 * (i % 2));
    if (half < kWeightEscape) continue;
    uint64_t more = weights[i] - kWeightEscape;
    for (; more >= 0x80; more >>= 7) extras.push_back(static_cast<char>(more | 0x80));
    extras.push_back(static_cast<char>(more));
  }
  const auto bytes = static_cast<uint16_t>(extras.size());
  if (bytes < kWeightsMany - kWeightsSingly) {
    block.push_back(static_cast<char>(kWeightsSingly + bytes));
  } else {
    block.push_back(static_cast<char>(kWeightsMany));
    block.append(reinterpret_cast<const char*>(&bytes), 2);
  }
  return block + halves + extras + std::string(kSectionSlack, '\xee');
}

TEST_CASE("the heaviest items are those that a sort of all has in front") {
  const auto seed = GENERATE(range(uint64_t{0}, test::Seeds(200)));
  Twister random(seed);
  HeaviestItems items;
  for (int round = 0; round < 20; ++round) {
    items.Clear();
    std::vector<std::pair<uint64_t, size_t>> live;  // weights and items
    // Phrases weigh little, downloads much.
    const uint64_t beyond = round % 3 == 0 ? 4 : round % 3 == 1 ? 40 : uint64_t{1} << 53;
    const size_t buckets = 1 + Below(&random, 24);
    for (size_t bucket = 0; bucket < buckets; ++bucket) {
      std::vector<uint64_t> weights(1 + Below(&random, kBucketEntriesMax));
      const bool all_equal = Below(&random, 6) == 0;
      for (uint64_t& weight : weights) weight = Below(&random, beyond) >> Below(&random, 6);
      if (all_equal) std::fill(weights.begin(), weights.end(), weights[0]);
      const auto first = static_cast<unsigned>(buckets == 1 ? Below(&random, weights.size()) : 0);
      const auto end = static_cast<unsigned>(weights.size());
      if (!items.HasRoomFor(end - first)) break;
      uint32_t deleted = 0;
      for (unsigned i = first; i < end; ++i) {
        if (Below(&random, 10) == 0) deleted |= 1u << i;
        if ((deleted >> i & 1) == 0) live.emplace_back(weights[i], items.count() + i - first);
      }
      const std::string bytes = BlockOf(weights, all_equal);
      const WeightBlock block(reinterpret_cast<const uint8_t*>(bytes.data()), end);
      items.Add(&block, first, end, deleted);
    }
    REQUIRE(items.live() == live.size());
    const bool first_leads = Below(&random, 2) == 0;
    const bool has_first = first_leads && !live.empty() && live[0].second == 0;
    std::stable_sort(live.begin() + (has_first ? 1 : 0), live.end(),
                     [](const auto& a, const auto& b) { return a.first > b.first; });
    const size_t limit = Below(&random, 4) == 0 ? Below(&random, 600) : Below(&random, 14);
    const std::span<const HeaviestItems::Rank> found = items.Find(limit, first_leads);
    REQUIRE(found.size() == std::min(limit, live.size()));
    for (size_t i = 0; i < found.size(); ++i) {
      INFO("seed " << seed << ", round " << round << ", item " << i << " of " << limit);
      REQUIRE(found[i].weight() == live[i].first);
      REQUIRE(found[i].item() == live[i].second);
    }
  }
}

TEST_CASE("where no item has a weight, the first ones come first") {
  HeaviestItems items;
  items.Clear();
  items.Add(nullptr, 2, 9, 1u << 3);
  const std::span<const HeaviestItems::Rank> found = items.Find(3, false);
  REQUIRE(found.size() == 3);
  CHECK(found[0].item() == 0);
  CHECK(found[1].item() == 2);
  CHECK(found[2].item() == 3);
  CHECK(found[2].weight() == 0);
}

}  // namespace
}  // namespace trifecta::storage
