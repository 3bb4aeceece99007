#include "daemon/coordinator/vital_calls.h"

#include "tests/support/catch.h"

namespace trifecta::daemon {
namespace {

TEST_CASE("A call that no other node can answer is given up a moment after its node is dead") {
  replication::ClusterView view;
  for (const net::NodeNumber number : {1, 2, 3}) view.nodes.emplace_back().number = number;
  VitalCalls calls;
  calls.Add(7, 2);
  calls.Add(8, 3);
  calls.OnView(view, 100);
  CHECK(calls.next_due() == replication::kNever);
  view.nodes[1].live = false;
  calls.OnView(view, 200);
  calls.OnView(view, 300);
  const net::Millis due = 200 + VitalCalls::kPatience;
  CHECK(calls.next_due() == due);
  CHECK_FALSE(calls.Overdue(due - 1));

  SECTION("and its reply is dropped, should that come after all") {
    CHECK(calls.Overdue(due) == 7);
    CHECK(calls.End(7));
    CHECK_FALSE(calls.End(7));
  }
  SECTION("but not where the node answers as it leaves") {
    CHECK(calls.End(7));
    calls.OnView(view, 400);
  }
  SECTION("nor where it is alive again") {
    view.nodes[1].live = true;
    calls.OnView(view, 400);
  }
  CHECK(calls.next_due() == replication::kNever);
  CHECK(calls.End(8));
  CHECK(calls.End(9));  // an ordinary one
}

}  // namespace
}  // namespace trifecta::daemon
