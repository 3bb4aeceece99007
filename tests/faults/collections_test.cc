// Replicas that miss drops, publishes, values and blocks. Every Scene runs a CollectionCrowd, so
// the other scenarios cover collections too.
#include <filesystem>

#include "tests/faults/scene.h"
#include "tests/support/catch.h"
#include "tests/support/copy_folder.h"

namespace trifecta::faults {
namespace {

using namespace std::chrono_literals;

// Long enough for the crowd to complete a drop and a publish.
constexpr auto kSeveralGenerations = 6s;

void Rejoin(Scene* scene, size_t node) {
  scene->cluster().Start(node);
  scene->AwaitReady(node);
  scene->ServesAt({node});
}

// Replaces the data directory of a node that is down with the one saved beside it.
void RestoreSnapshot(const FaultCluster& cluster, size_t node) {
  std::filesystem::remove_all(cluster.data_folder(node));
  std::filesystem::rename(cluster.data_folder(node) + "-snapshot", cluster.data_folder(node));
}

void TakeSnapshot(const FaultCluster& cluster, size_t node) {
  test::CopyRunningFolder(cluster.data_folder(node), cluster.data_folder(node) + "-snapshot");
}

TEST_CASE("each node in turn misses drops and publishes, with hints and without", "[collections]") {
  FaultClusterOptions options = Scene::OptionsOf(3);
  options.flags = {"--hint-window", GENERATE("1h", "1s")};
  Scene scene(options);
  for (const size_t node : scene.AllNodes()) {
    scene.cluster().Kill(node);
    scene.Hold(kSeveralGenerations);
    Rejoin(&scene, node);
  }
  scene.End();
}

TEST_CASE("each node in turn is paused while collections are dropped and published",
          "[collections]") {
  Scene scene(3);
  for (const size_t node : scene.AllNodes()) {
    scene.cluster().Pause(node);
    scene.Hold(kSeveralGenerations);
    scene.cluster().Resume(node);
    scene.ServesAt({node});
  }
  scene.End();
}

TEST_CASE("a data directory restored from a snapshot brings back nothing that was dropped",
          "[collections]") {
  Scene scene(3);
  for (const size_t node : scene.AllNodes()) {
    TakeSnapshot(scene.cluster(), node);
    scene.Hold(kSeveralGenerations);
    REQUIRE(scene.cluster().Stop(node) == 0);
    RestoreSnapshot(scene.cluster(), node);
    Rejoin(&scene, node);
  }
  scene.End();
}

TEST_CASE("collections survive the loss of each data directory in turn", "[collections]") {
  Scene scene(3);
  for (const size_t node : scene.AllNodes()) {
    scene.Hold(3s);
    scene.cluster().Kill(node);
    std::filesystem::remove_all(scene.cluster().data_folder(node));
    Rejoin(&scene, node);
    REQUIRE(Await([&] { return scene.cluster().Status(node)["health"].string() == "healthy"; }));
  }
  scene.End();
}

TEST_CASE("a snapshot from before the purge of dropped collections brings none of them back",
          "[collections]") {
  constexpr auto kLongerThanPurge = 100s;
  Scene scene(3);
  scene.Hold(1s);
  TakeSnapshot(scene.cluster(), 2);
  scene.Hold(kLongerThanPurge);
  REQUIRE(scene.cluster().Stop(2) == 0);
  RestoreSnapshot(scene.cluster(), 2);
  Rejoin(&scene, 2);
  scene.cluster().Kill(0);
  scene.Hold(kSeveralGenerations);
  scene.End();
}

TEST_CASE("the collection workloads notice lost, foreign and resurrected words",
          "[collections][notice]") {
  FaultCluster cluster(FaultClusterOptions{});
  cluster.StartAll();
  CollectionCrowd crowd(&cluster, 1);
  crowd.Stop();
  REQUIRE(crowd.Verify() == "");

  CollectionClient client(&cluster, 1);
  REQUIRE(client.Send({"PUT", "shop/words/trial0-shop1"}).ok());
  REQUIRE(client.Send({"PUT", "shop.0/words/shop.0"}).ok());  // the crowd has dropped it
  const CollectionResponse inserted = client.Read(0, "shop2/search?q=");
  const std::string word(inserted.json["results"].array().at(0).string());
  REQUIRE(client.Send({"DELETE", "shop2/words/" + word}).ok());
  const std::string violations = crowd.Verify();
  for (const char* kind : {"crossed collections", "earlier contents came back", "lost an insert"}) {
    CHECK_THAT(violations, Catch::Contains(kind));
  }
}

}  // namespace
}  // namespace trifecta::faults
