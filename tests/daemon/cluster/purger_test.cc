#include "daemon/cluster/purger.h"

#include <chrono>
#include <memory>

#include "tests/support/catch.h"
#include "tests/support/fake_store.h"
#include "tests/support/manual_clock.h"

namespace trifecta::daemon {

TEST_CASE("A purge that meets a full disk is repeated after a pause, until it succeeds") {
  using std::chrono::seconds;
  net::Ring ring;
  ring.epoch = 1;
  ring.partitions = {{.owners = {1}, .targets = {}}, {.owners = {2}, .targets = {}, .begin = "m"}};
  ring.SetOrder();
  replication::ClusterView view;
  view.self = 1;
  view.ring = std::make_shared<const net::Ring>(ring);
  RingGate gate([] {});
  gate.Install(std::make_shared<const replication::ClusterView>(view));
  test::FakeStore store;
  store.Put({"kept", "moved"});
  test::ManualClock clock;
  replication::DigestTable digests;
  const MaintenanceParts parts{
      .store = &store, .digests = &digests, .gate = &gate, .clock = &clock};
  DigestBuilder builder(parts);
  builder.OnRing(ring);
  Purger purger(parts, &builder);

  store.FailCheckpoints({StatusCode::kDiskFull, "no space left on device"});
  purger.Request(view.ring);
  purger.Step();
  clock.Advance(seconds(10));
  purger.Step();
  CHECK(purger.pending());

  store.FailCheckpoints(Status::Ok());
  clock.Advance(seconds(9));
  purger.Step();
  CHECK(purger.pending());
  CHECK(*store.CountWithin({}) == 2);

  clock.Advance(seconds(1));
  purger.Step();
  CHECK_FALSE(purger.pending());
  CHECK(*store.CountWithin({}) == 1);
  CHECK(*store.CountWithin({"", "m"}) == 1);
}

}  // namespace trifecta::daemon
