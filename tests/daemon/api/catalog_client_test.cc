#include "daemon/collections/catalog_client.h"

#include <future>

#include "daemon/coordinator/system_runtime.h"
#include "tests/daemon/api/api_fixture.h"
#include "tests/support/process.h"

namespace trifecta::test {

TEST_CASE("A catalog read does not wait for the creation of another collection") {
  Api api;
  REQUIRE(api.Call("PUT", "/api/v1/collections/old").status < 300);
  // With a second member, records are leased and read in batches.
  replication::ClusterView view = *ViewOfLoneNode();
  view.nodes.push_back({2, {}, "b:1", "", true, 0});
  api.gate.Install(std::make_shared<const replication::ClusterView>(view));

  std::promise<void> writing, released;
  std::promise<bool> created, found;
  api.store.BeforeWrite([&] {
    writing.set_value();
    released.get_future().wait();
  });
  const auto report_to = [](std::promise<bool>* exists) {
    return [exists](const Result<daemon::LeasedRecord>& leased) {
      exists->set_value(leased.ok() && leased->record.exists);
    };
  };
  std::unique_ptr<daemon::CatalogClient> catalog;  // outlives the runtime's threads
  daemon::SystemRuntime runtime({&api.store, api.local.get(), &api.gate},
                                &api.coordinator->catch_up());
  catalog = std::make_unique<daemon::CatalogClient>(&runtime);
  REQUIRE_FALSE(catalog->IsOnlyMember());
  catalog->Get("new", replication::CollectionType::kWords, {}, report_to(&created));
  writing.get_future().wait();
  catalog->Get("old", std::nullopt, {}, report_to(&found));
  std::future<bool> read = found.get_future();
  CHECK(read.wait_for(kPatience) == std::future_status::ready);
  released.set_value();
  CHECK(read.get());
  CHECK(created.get_future().get());
}

}  // namespace trifecta::test
