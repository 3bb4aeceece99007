#include "daemon/coordinator/ring_gate.h"

#include <chrono>
#include <optional>
#include <thread>

#include "tests/support/catch.h"

namespace trifecta::daemon {
namespace {

replication::ViewPtr ViewOfEpoch(net::Epoch epoch) {
  net::Ring ring;
  ring.epoch = epoch;
  replication::ClusterView view;
  view.ring = std::make_shared<const net::Ring>(ring);
  return std::make_shared<const replication::ClusterView>(view);
}

}  // namespace

TEST_CASE("A ring document is old news only when no request runs under an older one") {
  int released = 0;
  RingGate gate([&released] { ++released; });
  CHECK_FALSE(gate.open());
  CHECK(gate.oldest() == 0);
  gate.Install(ViewOfEpoch(1));
  CHECK(gate.oldest() == 1);

  std::optional<RingGate::Guard> first(gate.Enter()), second(gate.Enter());
  gate.Install(ViewOfEpoch(2));
  CHECK(gate.Enter().view()->ring->epoch == 2);
  CHECK(first->view()->ring->epoch == 1);
  CHECK(gate.oldest() == 1);
  first.reset();
  CHECK(gate.oldest() == 1);
  CHECK(released == 0);
  second.reset();
  CHECK(gate.oldest() == 2);
  CHECK(released == 1);
}

TEST_CASE("Whoever waits for a later document goes on when it is in force") {
  RingGate gate([] {});
  gate.Install(ViewOfEpoch(3));
  const auto now = std::chrono::steady_clock::now();
  CHECK(gate.WaitForLater(2, now));
  CHECK_FALSE(gate.WaitForLater(3, now));
  std::thread later([&gate] { gate.Install(ViewOfEpoch(4)); });
  CHECK(gate.WaitForLater(3, now + std::chrono::seconds(30)));
  CHECK(gate.Enter().view()->ring->epoch == 4);
  later.join();
}

TEST_CASE("Views of one document count as one") {
  int released = 0;
  RingGate gate([&released] { ++released; });
  gate.Install(ViewOfEpoch(3));
  const RingGate::Guard guard = gate.Enter();
  gate.Install(ViewOfEpoch(3));
  CHECK(gate.oldest() == 3);
  CHECK(released == 0);
  CHECK(gate.view() != guard.view());
  gate.Install(ViewOfEpoch(4));
  CHECK(gate.oldest() == 3);
}

TEST_CASE("A document that no request relies on is released at once") {
  int released = 0;
  RingGate gate([&released] { ++released; });
  gate.Install(ViewOfEpoch(1));
  gate.Install(ViewOfEpoch(2));
  gate.Install(ViewOfEpoch(5));
  CHECK(released == 2);
  CHECK(gate.oldest() == 5);
}

}  // namespace trifecta::daemon
