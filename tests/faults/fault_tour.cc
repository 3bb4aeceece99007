#include "tests/faults/fault_tour.h"

#include "tests/support/catch.h"

namespace trifecta::faults {

void FailEachNode(FaultCluster* cluster, NodeFault fault, const AwaitProgress& progress) {
  FaultNetwork& network = FaultNetwork::Get();
  REQUIRE(progress());
  for (size_t node = 0; node < 3; ++node) {
    CAPTURE(fault, node);
    const std::vector<size_t> others = {(node + 1) % 3, (node + 2) % 3};
    if (fault == NodeFault::kKill) cluster->Kill(node);
    if (fault == NodeFault::kPause) cluster->Pause(node);
    if (fault == NodeFault::kCut) network.Part({node}, others);
    REQUIRE(cluster->AwaitState(others[0], node, "down"));
    REQUIRE(progress());

    if (fault == NodeFault::kKill) cluster->Start(node);
    if (fault == NodeFault::kPause) cluster->Resume(node);
    if (fault == NodeFault::kCut) network.Heal();
    REQUIRE(cluster->AwaitReady(node));
    for (const size_t other : others) {
      REQUIRE(cluster->AwaitState(other, node, "up"));
      REQUIRE(cluster->AwaitState(node, other, "up"));
    }
    REQUIRE(progress());
  }
}

void JoinFourthNode(FaultCluster* cluster, const AwaitProgress& progress) {
  REQUIRE(progress());
  cluster->Start(3);
  REQUIRE(cluster->AwaitReady(3));
  REQUIRE(cluster->AwaitState(1, 3, "up"));
  REQUIRE(progress());
  cluster->TakeOut(1, "decommission", 0);
  REQUIRE(cluster->AwaitEnd(0) == 0);
  REQUIRE(progress());
}

}  // namespace trifecta::faults
