#include "daemon/update/write_route.h"

#include "daemon/replication/word_batch.h"
#include "storage/base/item.h"
#include "storage/base/key.h"
#include "storage/base/text.h"
#include "tests/support/catch.h"

namespace trifecta::replication {
namespace {

TEST_CASE("a batch takes the first route that carries all of its mutations") {
  using enum MutationKind;
  const Value body = EncodeItem({"a", "York"});
  std::vector<Mutation> batch = {{kPut, "a"}, {kDelete, "a"}, {kPut, "a", 0, body}};
  CHECK(RouteOf(batch, Consistency::kQuorum) == WriteRoute::kPlain);
  batch.push_back({GENERATE(MutationKind::kPut, MutationKind::kBlock), "a", kNoWeight, body});
  CHECK(RouteOf(batch, Consistency::kQuorum) == WriteRoute::kLeader);
  CHECK(RouteOf(batch, Consistency::kOne) == WriteRoute::kLeaderIfReachable);
  batch.push_back({kIncrement, "a"});
  CHECK(RouteOf(batch, Consistency::kOne) == WriteRoute::kLeader);
}

TEST_CASE("a write that reads first stores the weight that it read for an item, not for a word") {
  const Mutation batch[] = {{MutationKind::kUnblockWord, "a"},
                            {.key = "b", .value = EncodeItem({"b", "York"})}};
  const std::vector<Lookup> states(2, Lookup(WordState::Added({5, 1}, 7)));
  const AppliedBatch applied = ApplyToStates(batch, states, 0);
  CHECK(applied.writes.at(0).weight == kNoWeight);
  CHECK(applied.writes.at(1).weight == 7);
}

TEST_CASE("a plain write combines the mutations of a key as if they came one by one") {
  using enum MutationKind;
  const Mutation mutations[] = {
      {kPut, "a", 7, Value("1")}, {kPut, "b", 7}, {kPut, "a"}, {kDelete, "b"}, {kPut, "b"}};
  const WordBatch batch(mutations);
  CHECK(batch.StateOf(0, {5, 1}) == WordState::Added({5, 1}, 7));
  CHECK(batch.StateOf(1, {5, 1}) == WordState::Added({5, 1}, 0));
  CHECK(batch.Existed([](uint32_t word) { return word == 1; }) ==
        std::vector<bool>{false, true, true, true, false});
}

TEST_CASE("a batch keeps its keys while it grows, and moves them to another generation") {
  MutationBatch batch;
  for (int i = 0; i < 100; ++i) batch.Add(LeadOfWords("shop", 1), {.key = StrCat(i)});
  const std::string lead = LeadOfWords("shop", 2);
  batch = MutationBatch(lead, batch.all());
  for (int i = 0; i < 100; ++i) REQUIRE(batch.all()[i].key == StrCat(lead, i));
}

}  // namespace
}  // namespace trifecta::replication
