// How sets of rows combine, and the memory that they take.
#include "storage/scan/row_arena.h"

#include <algorithm>
#include <deque>
#include <iterator>
#include <string>
#include <vector>

#include "tests/support/catch.h"
#include "tests/support/entry_sets.h"

namespace trifecta::storage {
namespace {

TEST_CASE("Sets of rows combine like sets of numbers, whatever their forms and windows") {
  test::Twister random(Catch::rngSeed());
  for (int round = 0; round < 300; ++round) {
    const auto universe = static_cast<uint32_t>(1 + test::Below(&random, 64U << round % 9));
    Deadline deadline;
    RowCache chunks(1 << 24);
    RowArena arena(&deadline, &chunks);
    std::deque<std::string> bitmaps;
    const auto ranks_of = [](const Rows& rows) {
      std::vector<uint32_t> ranks;
      rows.Visit([&](uint32_t rank) { ranks.push_back(rank); });
      REQUIRE(rows.empty() == ranks.empty());
      return ranks;
    };
    const auto make = [&] {
      std::string& bits = bitmaps.emplace_back(8 * BlocksOf(universe), '\0');
      for (size_t left = test::Below(&random, 2U << test::Below(&random, 10)); left > 0; --left) {
        const size_t bit = test::Below(&random, 8 * bits.size());  // perhaps past the last row
        bits[bit / 8] = static_cast<char>(bits[bit / 8] | 1 << bit % 8);
      }
      const size_t form = test::Below(&random, 5);
      Rows rows(form == 0 ? nullptr : bits.data(), universe);
      if (form > 2) rows = arena.Filter(rows, [](uint32_t) { return true; });
      const Rows front = rows.TakeFront(test::Below(&random, 2) * test::Below(&random, 40));
      return front.empty() || test::Below(&random, 2) == 0 ? rows : front;
    };
    const Rows a = make(), b = make();
    std::vector<uint32_t> both, either, only;
    std::ranges::set_intersection(ranks_of(a), ranks_of(b), std::back_inserter(both));
    std::ranges::set_union(ranks_of(a), ranks_of(b), std::back_inserter(either));
    std::ranges::set_difference(ranks_of(a), ranks_of(b), std::back_inserter(only));
    REQUIRE(ranks_of(arena.And(a, b)) == both);
    REQUIRE(ranks_of(arena.Or(a, b)) == either);
    REQUIRE(ranks_of(arena.AndNot(a, b)) == only);
    REQUIRE((either.empty() || either.back() < universe));
  }
}

TEST_CASE("A set that an operation leaves unchanged takes no more memory") {
  Deadline deadline;
  RowCache chunks(1 << 24);
  RowArena arena(&deadline, &chunks);
  const Rows all(nullptr, 100'000), even = arena.Filter(all, [](uint32_t n) { return n % 2 == 0; });
  Rows rows = arena.Filter(all, [](uint32_t n) { return n % 128 == 0; });
  for (int repeat = 0; repeat < 2'000; ++repeat) rows = arena.And(rows, even);
  CHECK(rows.count() == 782);
  CHECK_FALSE(arena.is_crowded());
}

TEST_CASE("The bitmap in which sets are combined counts against the memory of the search") {
  Deadline deadline;
  RowCache cache(1 << 24);
  RowArena arena(&deadline, &cache);
  constexpr uint32_t kBlocks = (16 << 20) / sizeof(uint64_t);
  arena.BeginUnion(kBlocks).Take(0);
  arena.BeginUnion(kBlocks).Take(0);
  CHECK_FALSE(arena.is_crowded());
  arena.BeginUnion(kBlocks + 1).Take(0);
  CHECK(arena.is_crowded());
}

}  // namespace
}  // namespace trifecta::storage
