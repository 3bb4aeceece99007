#include "net/http/worker_lane.h"

#include <array>
#include <atomic>
#include <vector>

#include "net/http/server_connection.h"
#include "tests/net/http/http_server_fixture.h"
#include "tests/support/await.h"

namespace trifecta::net {
namespace {

TEST_CASE("a lane takes as many requests as it has workers and places") {
  Gate gate;
  ServerConnection connection;
  WorkerLane lane("test", 2, 1, std::chrono::microseconds(100),
                  [&](WorkerLane* self, ServerConnection*) {
                    gate.Pass();
                    self->Done();
                  });
  lane.Start();
  for (int i = 0; i < 3; ++i) {
    CHECK_FALSE(lane.Full());
    REQUIRE(lane.Push(&connection));
  }
  CHECK(lane.Full());
  CHECK_FALSE(lane.Push(&connection));
  REQUIRE(gate.Arrived(2));
  gate.Open();
  REQUIRE(gate.Arrived(3));
  lane.Stop();
  CHECK_FALSE(lane.Full());
}

TEST_CASE("a thread looks for work only while requests have lately come within that time") {
  using std::chrono::microseconds;
  LookRecord record(microseconds(100));
  const auto pays_after = [&record](int requests, int idle) {
    for (; requests > 0; --requests) record.Note(microseconds(idle));
    return record.pays();
  };
  CHECK_FALSE(record.pays());
  CHECK(pays_after(100, 40));
  CHECK(pays_after(1, 5'000));
  CHECK_FALSE(pays_after(2, 5'000));
  for (int turn = 0; turn < 20; ++turn) CHECK_FALSE((pays_after(1, 40) || pays_after(1, 300)));
}

TEST_CASE("every worker gets to work when requests block") {
  Gate gate;
  ServerConnection connection;
  WorkerLane lane("test", 16, 0, std::chrono::microseconds(100),
                  [&](WorkerLane* self, ServerConnection*) {
                    gate.Pass();
                    self->Done();
                  });
  lane.Start();
  for (int i = 0; i < 16; ++i) REQUIRE(lane.Push(&connection));
  CHECK(gate.Arrived(16));
  gate.Open();
}

TEST_CASE("a lane starts threads for requests that block, and ends all but one afterwards") {
  ServerConnection connection;
  std::array<Gate, 2> gates;
  std::atomic<Gate*> current = nullptr;
  WorkerLane lane(
      "test", 16, 0, std::chrono::microseconds(0),
      [&](WorkerLane* self, ServerConnection*) {
        current.load()->Pass();
        self->Done();
      },
      std::chrono::milliseconds(0));
  lane.Start();
  for (Gate& gate : gates) {
    CHECK(lane.load().threads == 1);
    current = &gate;
    for (int i = 0; i < 5; ++i) REQUIRE(lane.Push(&connection));
    CHECK(gate.Arrived(5));
    CHECK(lane.load().threads <= 6);  // a thread that was not idle yet may have got a helper
    gate.Open();
    const auto shrunk = [&] { return lane.load().threads == 1 && lane.load().working == 0; };
    CHECK(test::Await(shrunk, std::chrono::seconds(30)));
  }
}

TEST_CASE("who sends many requests at once leaves others half of the places, and goes last") {
  ServerConnection eager, patient;
  std::vector<ServerConnection*> done;  // by the one worker
  WorkerLane lane("test", 1, 4, std::chrono::microseconds(100),
                  [&](WorkerLane* self, ServerConnection* connection) {
                    done.push_back(connection);
                    self->Done();
                  });
  for (int i = 0; i < 3; ++i) REQUIRE(lane.Push(&eager, true));
  CHECK_FALSE(lane.Push(&eager, true));
  for (int i = 0; i < 2; ++i) REQUIRE(lane.Push(&patient));
  CHECK(lane.load().waiting == 5);
  lane.Start();
  lane.Stop();
  CHECK(done == std::vector<ServerConnection*>{&patient, &patient, &eager, &eager, &eager});
}

TEST_CASE("an address that floods a lane for anybody leaves places to others, who go before it") {
  ServerConnection flood, probe;
  flood.remote = "10.0.0.66:40000";
  probe.remote = "10.0.0.1:40000";
  std::vector<ServerConnection*> done;  // by the one worker
  WorkerLane lane("test", 1, 100, std::chrono::microseconds(100),
                  [&](WorkerLane* self, ServerConnection* connection) {
                    done.push_back(connection);
                    self->Done();
                  });
  while (lane.PushInTurn(&flood)) continue;
  CHECK(lane.load().waiting == 51);
  REQUIRE(lane.PushInTurn(&probe));
  lane.Start();
  lane.Stop();
  CHECK(done.at(WorkerLane::kTurnsOfClient) == &probe);
}

TEST_CASE("a lane works off its queue before it stops") {
  std::atomic<int> done{0};
  ServerConnection connection;
  WorkerLane lane("test", 1, 99, std::chrono::microseconds(100),
                  [&](WorkerLane* self, ServerConnection*) {
                    ++done;
                    self->Done();
                  });
  for (int i = 0; i < 100; ++i) REQUIRE(lane.Push(&connection));
  lane.Start();
  lane.Stop();
  CHECK(done == 100);
}

}  // namespace
}  // namespace trifecta::net
