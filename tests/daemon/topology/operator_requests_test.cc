#include "daemon/topology/operator_requests.h"

#include "tests/net/ring/ring_samples.h"
#include "tests/support/catch.h"

namespace trifecta::replication {
namespace {

TEST_CASE("a leave is in effect from its first ring on, for that node only") {
  const net::Ring ring = net::SampleRing(4);
  const LeaveRequest leave{net::SampleId(4)};
  const net::Ring leaving = *net::BeginLeave(ring, leave.node);
  CHECK_FALSE(IsInEffect(leave, ring));
  CHECK(IsInEffect(leave, leaving));
  CHECK(IsInEffect(leave, net::RunOperation(leaving)));
  CHECK_FALSE(IsInEffect(LeaveRequest{net::SampleId(3)}, leaving));
}

TEST_CASE("the current replication factor can be requested again, to create missing replicas") {
  const net::Ring ring = net::SampleRing(4);
  const net::SettingChange same{net::RingSetting::kReplicationFactor, ring.replication_factor};
  CHECK_FALSE(IsInEffect(same, ring));
}

}  // namespace
}  // namespace trifecta::replication
