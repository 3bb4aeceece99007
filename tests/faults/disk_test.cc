// Disks are full: of one node, and of all.
#include <fcntl.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <memory>
#include <random>
#include <thread>
#include <vector>

#include "net/client/http_client.h"
#include "storage/base/descriptor.h"
#include "storage/base/small_file.h"
#include "storage/base/text.h"
#include "tests/faults/collection_client.h"
#include "tests/faults/scene.h"
#include "tests/faults/small_disk.h"
#include "tests/support/catch.h"
#include "tests/support/temp_dir.h"

namespace trifecta::faults {
namespace {

using namespace std::chrono_literals;

// The cluster's nodes and the small disks of some of them, full but for what is written ahead.
class FullDisks {
 public:
  explicit FullDisks(const std::vector<size_t>& nodes)
      : scene_(Nodes(), Clients(), [&](FaultCluster* cluster) {
          for (const size_t node : nodes) {
            disks_.push_back(std::make_unique<SmallDisk>(cluster->data_folder(node)));
            REQUIRE(disks_.back()->mounted());
          }
        }) {
    for (auto& disk : disks_) disk->Fill();
  }

  Scene& scene() { return scene_; }

  // Writes words through node 0 until this one says that it has no room; true when all of the
  // batches were acknowledged.
  bool WriteUntilFull(size_t node) {
    bool all = true;
    for (int batch = 0; !IsFull(node); ++batch) {
      if (batch == 1'000) FAIL("it does not say that it is full" << scene_.cluster().Logs());
      Question question;
      question.action = sim::Action::kAdd;
      for (int i = 0; i < 200; ++i) {
        question.words.push_back(StrCat("full/", batch, "/", i, "/", std::string(900, 'x')));
      }
      all = client_.Ask(0, question).outcome == sim::Outcome::kOk && all;
      // It notices when it writes itself.
      question.words = {StrCat("at the full node/", batch)};
      client_.Ask(node, question);
    }
    return all;
  }

  // Words may still fit where a batch does not.
  void RefusesAtLast(size_t node) {
    for (const int words : {200, 1}) {
      sim::Record answer;
      for (int ask = 0; ask < 1'000 && (ask == 0 || answer.outcome == sim::Outcome::kOk); ++ask) {
        Question question;
        question.action = sim::Action::kAdd;
        for (int i = 0; i < words; ++i) {
          question.words.push_back(StrCat("rest/", words, "/", ask, "/", i, std::string(900, 'y')));
        }
        answer = client_.Ask(node, question);
      }
      CHECK(answer.outcome != sim::Outcome::kOk);
    }
  }

  // Words that WriteUntilFull has written can be deleted, and are gone then.
  void DeletesAt(size_t node) {
    for (int i = 0; i < 20; ++i) {
      Question question;
      question.action = sim::Action::kDelete;
      question.words = {StrCat("full/0/", i, "/", std::string(900, 'x'))};
      const sim::Record answer = client_.Ask(node, question);
      if (answer.outcome == sim::Outcome::kOk) continue;
      FAIL("node " << node << ": " << answer.reason << scene_.cluster().Logs());
    }
  }

  // Every word of the crowd can be looked up at the node.
  void ReadsGoOnAt(size_t node) {
    for (const std::string& word : CrowdWords()) {
      Question question;
      question.words = {word};
      const sim::Record answer = client_.Ask(node, question);
      INFO("node " << node << ": " << answer.reason);
      CHECK(answer.outcome == sim::Outcome::kOk);
    }
  }

  void MakeRoom() {
    for (auto& disk : disks_) CHECK(disk->MakeRoom());
  }

 private:
  static FaultClusterOptions Nodes() {
    FaultClusterOptions options = Scene::OptionsOf(3);
    options.gossip_interval = 1s;  // as it is by default
    return options;
  }

  static CrowdOptions Clients() {
    CrowdOptions clients;
    clients.every_consistency = false;  // not all replicas can write
    return clients;
  }

  bool IsFull(size_t node) {
    return scene_.cluster().Log(node).find(" is full: ") != std::string::npos;
  }

  std::vector<std::unique_ptr<SmallDisk>> disks_;
  Scene scene_;
  FaultClient client_{&scene_.cluster(), &scene_.recorder()};
};

TEST_CASE("a node's disk is full: all is read, all is written by quorum, and it heals", "[disk]") {
  if (!CanCut()) return;
  FullDisks disks({1});
  CHECK(disks.WriteUntilFull(1));
  disks.scene().Hold(3s);
  disks.scene().ServesAt({0, 2});
  disks.ReadsGoOnAt(1);
  disks.DeletesAt(1);
  disks.MakeRoom();
  disks.scene().ServesAt(disks.scene().AllNodes());
  disks.scene().EndAnswered();
}

TEST_CASE("all disks are full: all is read, nobody is taken for dead, and writes come back",
          "[disk]") {
  if (!CanCut()) return;
  FullDisks disks({0, 1, 2});
  for (const size_t node : {0, 1, 2}) disks.WriteUntilFull(node);
  for (const size_t node : {0, 1, 2}) {
    disks.ReadsGoOnAt(node);
    disks.RefusesAtLast(node);
    disks.DeletesAt(node);
  }
  disks.scene().Hold(5s);
  CHECK_FALSE(disks.scene().cluster().AnyTakenForDead());
  disks.MakeRoom();
  disks.scene().EndAnswered();
}

TEST_CASE("a node's disk is full: increments go on through every node, and exactly", "[disk]") {
  if (!CanCut()) return;
  FullDisks disks({1});
  CHECK(disks.WriteUntilFull(1));
  // Each node is the one that adds to some of these words. The record of the scene knows no
  // increments, so it is not judged.
  const auto count_at = [&](size_t node, int weight) {
    net::HttpClient client(disks.scene().cluster().endpoint(node), {});
    for (char letter = 'a'; letter <= 'z'; ++letter) {
      net::HttpCall call;
      call.method = "PUT";
      call.target = StrCat("/api/v1/words/", letter, "-counted?increment=1");
      call.timeout = 10s;
      const auto reply = client.Send(call);
      REQUIRE(reply.ok());
      INFO(reply->body);
      CHECK(reply->body.ends_with(StrCat(R"("weight":)", weight, "}")));
    }
  };
  count_at(0, 1);
  count_at(1, 2);
  disks.MakeRoom();
  disks.scene().ServesAt(disks.scene().AllNodes());
  count_at(2, 3);
}

TEST_CASE("the room for a node's ring is not lost to a program that writes on to a full disk",
          "[quick][disk]") {
  if (!CanCut()) return;
  const test::TempDir dir;
  SmallDisk disk(dir.File("node"));
  REQUIRE(disk.mounted());
  const std::string path = dir.File("node/ring");
  REQUIRE(WriteSmallFileAndKeepRoom(path, "first", 4'000).ok());
  disk.Fill();
  const Descriptor log(open(dir.File("node/log").c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0640));
  const std::jthread other([&log](const std::stop_token& stop) {
    const std::vector<char> block(4096);
    while (!stop.stop_requested()) (void)!write(log.get(), block.data(), block.size());
  });
  int written = 0;
  while (written < 5'000 &&
         WriteSmallFileAndKeepRoom(path, std::string(1'000 * (1 + written % 3), 'r'), 4'000).ok()) {
    ++written;
  }
  CHECK(written == 5'000);
}

// The status of a request to a collection.
int Ask(const net::Endpoint& node, const char* method, std::string_view path,
        std::string_view body = "") {
  net::HttpCall call;
  call.method = method;
  call.target = StrCat("/api/v1/collections/", path);
  call.body = body;
  call.timeout = kPatience;
  const auto reply = net::HttpClient(node, {}).Send(call);
  REQUIRE(reply.ok());
  return reply->status;
}

TEST_CASE("a drop frees a full disk, also if another program has filled it, and writes resume",
          "[quick][disk]") {
  if (!CanCut()) return;
  const bool is_filled_by_another = GENERATE(false, true);
  FaultCluster cluster({.nodes = 2, .request_timeout = kPatience});  // every write needs both
  SmallDisk disk(cluster.data_folder(0), 80);
  REQUIRE(disk.mounted());
  cluster.StartAll();
  const net::Endpoint node = cluster.endpoint(0);
  std::mt19937_64 random(1);
  const auto put = [&](std::string_view collection, int id) {
    std::string value(16'000, ' ');
    for (char& letter : value) letter = static_cast<char>('a' + random() % 26);
    return Ask(node, "PUT", StrCat(collection, "/items/", id),
               StrCat(R"({"text":"lamp","value":")", value, R"("})"));
  };
  REQUIRE(put("kept", 0) / 100 == 2);
  for (int id = 0; put("dropped", id) / 100 == 2;) ++id;
  REQUIRE(Await([&] { return cluster.Log(0).find(" is full: ") != std::string::npos; }));
  if (is_filled_by_another) disk.Fill();

  REQUIRE(Ask(node, "DELETE", "dropped") == 200);
  const auto is_reclaimed = [&] {
    std::error_code removed;
    for (const auto& file : std::filesystem::directory_iterator(cluster.data_folder(0))) {
      const bool is_base = file.path().filename().string().starts_with("base-");
      if (is_base && file.file_size(removed) > (1U << 20)) return false;
    }
    return put("kept", 1) / 100 == 2;
  };
  if (!Await(is_reclaimed)) FAIL("the disk stays full" << cluster.Logs());
  CHECK(Ask(node, "GET", "kept/items/0") == 200);
}

std::string PricedRecords(int first, int count, std::mt19937_64* random) {
  std::string lines;
  for (int id = first; id < first + count; ++id) {
    std::string value(4'000, ' ');
    for (char& letter : value) letter = static_cast<char>('a' + (*random)() % 26);
    StrAppend(&lines, R"({"id":")", id, R"(","text":"lamp","weight":0,"numbers":{"price":)", id,
              R"(},"value":")", value, "\"}\n");
  }
  return lines;
}

CollectionResponse LoadPriced(CollectionClient* client, size_t node, std::string_view collection,
                              int batch, std::mt19937_64* random) {
  return client->Send(
      node, {"POST", StrCat(collection, "/bulk"), PricedRecords(100 * batch, 100, random)});
}

TEST_CASE("sorts and totals are exact with one full and one stopped replica", "[quick][disk]") {
  if (!CanCut()) return;
  FaultCluster cluster({.request_timeout = kPatience});
  SmallDisk disk(cluster.data_folder(0));
  REQUIRE(disk.mounted());
  cluster.StartAll();
  disk.Fill();
  CollectionClient client(&cluster, 1);
  std::mt19937_64 random(1);
  constexpr int kBatches = 70;
  for (int batch = 0; batch < kBatches; ++batch)
    REQUIRE(LoadPriced(&client, 2, "shop", batch, &random).ok());
  cluster.Kill(1);
  for (const size_t node : {0U, 2U}) {
    const auto sorted = client.Read(node, "shop/search?q=lamp&sort=-price&limit=1&total=true");
    INFO(sorted.description);
    REQUIRE(sorted.ok());
    CHECK(sorted.json["total"].number() == 100 * kBatches);
    CHECK(sorted.json["exhaustive"].boolean());
    CHECK(sorted.json["items"].array().at(0)["id"].string() == StrCat(100 * kBatches - 1));
  }
}

TEST_CASE("refused writes fill no reserve with hints, so a drop brings writes back", "[disk]") {
  if (!CanCut()) return;
  FaultCluster cluster({.request_timeout = kPatience});
  const SmallDisk first(cluster.data_folder(0)), second(cluster.data_folder(1));
  REQUIRE((first.mounted() && second.mounted()));
  cluster.StartAll();
  CollectionClient client(&cluster, 1);
  std::mt19937_64 random(1);
  REQUIRE(LoadPriced(&client, 2, "orders", 0, &random).ok());
  for (int batch = 0; LoadPriced(&client, 2, "archive", batch, &random).ok();) ++batch;
  for (size_t attempt = 0; attempt < 120; ++attempt)
    LoadPriced(&client, attempt % 2, "orders", 1, &random);
  for (const size_t node : {0U, 1U})
    CHECK(std::filesystem::space(cluster.data_folder(node)).free > (4U << 20));
  REQUIRE(client.Send(2, {"DELETE", "archive"}).ok());
  if (!Await([&] { return LoadPriced(&client, 0, "orders", 1, &random).ok(); }))
    FAIL("writes stay refused" << cluster.Logs());
}

// Why the node is not ready, as it says itself.
std::string ReadyOf(const net::Endpoint& node) {
  net::HttpClient client(node, {});
  net::HttpCall call;
  call.target = "/ready";
  call.timeout = 3s;
  const auto reply = client.Send(call);
  return reply.ok() ? reply->body : "";
}

TEST_CASE("a node that joins with a full disk says so, and joins once there is room",
          "[quick][disk]") {
  if (!CanCut()) return;
  Scene scene(3);
  FaultCluster& cluster = scene.cluster();
  SmallDisk disk(cluster.data_folder(3));
  REQUIRE(disk.mounted());
  disk.Fill(20u << 20);
  cluster.Start(3);
  const std::string full = StrCat("the disk of ", cluster.data_folder(3), " is full: ");
  CHECK(Await([&] { return cluster.Log(3).find(full) != std::string::npos; }));
  // Few words may have fitted in before it looked at the disk.
  CHECK(Await([&] {
    const std::string ready = ReadyOf(cluster.endpoint(3));
    return ready.find(full) != std::string::npos || ready.find(R"("ready")") != std::string::npos;
  }));
  CHECK(Await([&] {
    const JsonValue status = cluster.Status(0);
    return status["next_step"].string().starts_with("free space on the disk of " +
                                                    cluster.address(3)) &&
           status["operation"]["seconds_left"].is_null();
  }));
  CHECK(disk.MakeRoom());
  scene.AwaitReady(3);
  scene.End();
}

}  // namespace
}  // namespace trifecta::faults
