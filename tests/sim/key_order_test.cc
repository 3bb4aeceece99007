#include "tests/sim/key_order.h"

#include <vector>

#include "tests/support/catch.h"

namespace trifecta::sim {
namespace {

TEST_CASE("the order of a key allows overlaps and unknown outcomes, and nothing else") {
  std::vector<KeyEvent> events = {
      {KeyEvent::kWrite, 1, 2, "a", 10},     {KeyEvent::kIncrement, 3, 6, "a", 12},
      {KeyEvent::kIncrement, 4, 5, "a", 11}, {KeyEvent::kIncrement, 7},
      {KeyEvent::kRead, 8, 9, "a", 12},      {KeyEvent::kRead, 10, 11, "a", 13},
      {KeyEvent::kWrite, 12, 13, "b", 0}};
  REQUIRE(CheckKeyOrder(events) == "");
  SECTION("two increments return one weight") { events[1].weight = 11; }
  SECTION("a lookup misses an increment") { events[4].weight = 11; }
  SECTION("an increment counts twice") { events[5].weight = 14; }
  SECTION("a write is undone") { events.push_back({KeyEvent::kRead, 14, 15, "a", 13}); }
  CHECK(CheckKeyOrder(events) != "");
}

}  // namespace
}  // namespace trifecta::sim
