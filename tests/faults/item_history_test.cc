#include "tests/faults/item_history.h"

#include <vector>

#include "tests/support/catch.h"

namespace trifecta::faults {
namespace {

ItemOperation Served(ItemOperation::Kind kind, uint64_t begin, uint64_t end,
                     std::string_view body = "{}") {
  ItemOperation operation{kind, begin, end};
  operation.response.status = 200;
  operation.response.json = *ParseJson(body);
  return operation;
}

TEST_CASE("the check of an item's history finds lost updates and opposite orders",
          "[quick][order]") {
  using enum ItemOperation::Kind;
  const auto passes = [](uint64_t lookup_begin, std::string_view item) {
    const std::vector history = {
        Served(kWrite, 1, 2), Served(kRewrite, 3, 4),
        Served(kIncrement, 5, 10, R"({"weight":1000001})"),
        Served(kPatch, 6, 11, R"({"text":"3","weight":1000000,"value":{"6":1}})"),
        Served(kLookup, lookup_begin, lookup_begin + 1, item)};
    return CheckItemHistory(history).empty();
  };
  CHECK(passes(12, R"({"text":"3","weight":1000001,"value":{"6":1}})"));
  CHECK_FALSE(passes(12, R"({"text":"3","weight":1000000,"value":{"6":1}})"));
  CHECK_FALSE(passes(12, R"({"text":"3","weight":1000001})"));
  CHECK(passes(7, R"({"text":"3","weight":1000000})"));
  CHECK_FALSE(passes(7, R"({"text":"1","weight":1000000})"));
  // The patch preceded the increment, by its own response.
  CHECK_FALSE(passes(7, R"({"text":"3","weight":1000001})"));
}

TEST_CASE("the check of an item's history lets a failed write show only until it is repeated",
          "[quick][order]") {
  using enum ItemOperation::Kind;
  std::vector history = {Served(kWrite, 1, 2, R"({"outcome":"unknown"})"),
                         Served(kLookup, 5, 6, R"({"text":"1","weight":1000000})")};
  history[0].response.status = 503;
  CHECK(CheckItemHistory(history).empty());
  history.push_back(Served(kWrite, 3, 4));
  CHECK_FALSE(CheckItemHistory(history).empty());
}

}  // namespace
}  // namespace trifecta::faults
