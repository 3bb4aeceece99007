#include "daemon/api/bulk_pacer.h"

#include <chrono>
#include <memory>

#include "tests/daemon/api/api_fixture.h"
#include "tests/support/catch.h"

namespace trifecta::test {
namespace {

using daemon::BulkPacer;

constexpr size_t kPacedBatch = BulkPacer::kPacedCostMin;
constexpr BulkPacer::Clock::time_point kPacerStart{std::chrono::hours(1)};

}  // namespace

TEST_CASE("Only large batches are paced, and only for some seconds after a request") {
  BulkPacer pacer(2);
  CHECK_FALSE(pacer.Paces(kPacedBatch, kPacerStart));
  pacer.NoteRequest(kPacerStart);
  CHECK(pacer.Paces(kPacedBatch, kPacerStart + BulkPacer::kPacedFor / 2));
  CHECK_FALSE(pacer.Paces(kPacedBatch - 1, kPacerStart));
  CHECK_FALSE(pacer.Paces(kPacedBatch, kPacerStart + BulkPacer::kPacedFor));
}

TEST_CASE("A small machine pauses after a paced batch for as long as it took, within a bound") {
  using std::chrono::milliseconds;
  BulkPacer small(2), large(4);
  small.NoteStored(kPacerStart - milliseconds(80), kPacerStart);
  CHECK(small.rested_at() == kPacerStart + milliseconds(80));
  small.NoteStored(kPacerStart - milliseconds(9'000), kPacerStart);
  CHECK(small.rested_at() == kPacerStart + milliseconds(250));
  large.NoteStored(kPacerStart - milliseconds(80), kPacerStart);
  CHECK(large.rested_at() < kPacerStart);
}

TEST_CASE("Four CPUs take one paced batch at a time, and one out of time goes on without a turn") {
  BulkPacer pacer(8);
  pacer.NoteRequest(BulkPacer::Clock::now() + std::chrono::hours(24));
  const auto take = [&] { return pacer.AwaitTurn(kPacedBatch, BulkPacer::Clock::now()); };
  auto first = take();
  const auto second = take();
  CHECK(first != nullptr);
  CHECK(second != nullptr);
  CHECK(take() == nullptr);
  first.reset();
  CHECK(take() != nullptr);
}

TEST_CASE("Searches and single writes slow loads down, unless the CLI sends them") {
  Api api;
  const auto paces_after = [&](const char* method, const char* target, const char* agent) {
    api.context.bulk_pacer = std::make_shared<BulkPacer>(2);
    const auto before = BulkPacer::Clock::now();
    CHECK(api.Call(method, target, "", {{"user-agent", agent}}).status == 200);
    return api.context.bulk_pacer->Paces(kPacedBatch, before);
  };
  CHECK(paces_after("GET", "/api/v1/search?q=a", "curl/8"));
  CHECK(paces_after("PUT", "/api/v1/words/a", "curl/8"));
  CHECK_FALSE(paces_after("GET", "/api/v1/search?q=a", "trifecta/0.7.0"));
  CHECK_FALSE(paces_after("GET", "/api/v1/count", "curl/8"));
}

}  // namespace trifecta::test
