// One word is chosen again and again, by increments, while nodes come and go.
#include <atomic>
#include <memory>
#include <thread>
#include <vector>

#include "net/client/http_client.h"
#include "storage/base/mutex.h"
#include "storage/json/json.h"
#include "tests/faults/fault_cluster.h"
#include "tests/sim/key_order.h"
#include "tests/support/catch.h"

namespace trifecta::faults {
namespace {

// Clients that ask any node but one that is about to go.
class Clickers {
 public:
  explicit Clickers(const FaultCluster* cluster) : cluster_(*cluster) {
    constexpr size_t kClients = 6;
    for (size_t i = 0; i < kClients; ++i) threads_.emplace_back([this, i] { Run(i); });
  }
  ~Clickers() { Stop(); }

  void Avoid(size_t node) {
    away_ = node;
    AwaitMore(50);  // each client has its answer by then
  }
  void AwaitMore(uint64_t clicks) {
    const uint64_t before = counted_;
    REQUIRE(Await([&] { return counted_ >= before + clicks; }));
  }
  void Stop() {
    stopped_ = true;
    for (std::thread& thread : threads_) thread.join();
    threads_.clear();
    const MutexLock lock(&mutex_);
    CHECK(sim::CheckKeyOrder(std::exchange(events_, {})) == "");
  }
  uint64_t counted() const { return counted_; }
  // That may count, or not.
  uint64_t unknown() const { return unknown_; }

 private:
  void Run(size_t first) {
    std::vector<std::unique_ptr<net::HttpClient>> connections;
    for (size_t node = 0; node < cluster_.size(); ++node) {
      connections.push_back(
          std::make_unique<net::HttpClient>(cluster_.endpoint(node), net::HttpClientOptions()));
    }
    for (size_t i = first; !stopped_; ++i) {
      const size_t node = i % cluster_.size();
      if (node == away_) continue;
      net::HttpCall call;
      call.method = "POST";
      call.target = "/api/v1/words";
      call.headers.emplace_back("Content-Type", "application/json");
      call.body = R"({"word":"clicked","increment":1})";
      call.once = true;
      sim::KeyEvent event{sim::KeyEvent::kIncrement, ++ticks_};
      const auto reply = connections[node]->Send(call);
      if (reply.ok() && reply->status == 200) {
        const auto answer = ParseJson(reply->body);
        Record({event.kind, event.begin, ++ticks_, "clicked",
                answer.ok() ? (*answer)["weight"].number() : 0});
        ++counted_;
      } else if (reply.ok() || connections[node]->may_have_arrived()) {
        const auto answer = ParseJson(reply.ok() ? reply->body : "");
        const bool refused = answer.ok() && (*answer)["outcome"].string() != "unknown";
        unknown_ += !refused;
        if (!refused) Record(event);
      }
    }
  }

  void Record(const sim::KeyEvent& event) {
    const MutexLock lock(&mutex_);
    events_.push_back(event);
  }

  const FaultCluster& cluster_;
  Mutex mutex_;
  std::vector<sim::KeyEvent> events_ TRIFECTA_GUARDED_BY(mutex_);
  std::atomic<uint64_t> ticks_ = 0;
  std::atomic<size_t> away_ = SIZE_MAX;
  std::atomic<bool> stopped_ = false;
  std::atomic<uint64_t> counted_ = 0, unknown_ = 0;
  std::vector<std::thread> threads_;
};

uint64_t Weight(const FaultCluster& cluster) {
  net::HttpClient client(cluster.endpoint(0), net::HttpClientOptions());
  net::HttpCall call;
  call.target = "/api/v1/words/clicked";
  const auto reply = client.Send(call);
  REQUIRE(reply.ok());
  INFO(reply->body);
  const auto answer = ParseJson(reply->body);
  REQUIRE(answer.ok());
  return (*answer)["weight"].number();
}

TEST_CASE("each click counts once while nodes are restarted one by one", "[quick][restart]") {
  FaultClusterOptions options;
  options.gossip_interval = std::chrono::seconds(1);  // none is to be taken for dead for being slow
  FaultCluster cluster(options);
  cluster.StartAll();
  Clickers clickers(&cluster);
  for (int round = 0; round < 2; ++round) {
    for (size_t node = 0; node < cluster.size(); ++node) {
      clickers.Avoid(node);
      CHECK(cluster.Stop(node) == 0);
      clickers.AwaitMore(50);
      cluster.Start(node);
      REQUIRE(cluster.AwaitReady(node));
      for (size_t asked = 0; asked < cluster.size(); ++asked) {
        REQUIRE(cluster.AwaitState(asked, node, "up"));
      }
    }
  }
  clickers.Stop();
  CHECK(clickers.unknown() == 0);
  CHECK(Weight(cluster) == clickers.counted());
}

TEST_CASE("no click that was answered is lost while nodes are killed", "[quick][kill]") {
  FaultCluster cluster({});
  cluster.StartAll();
  Clickers clickers(&cluster);
  for (int round = 0; round < 2; ++round) {
    for (size_t node = 0; node < cluster.size(); ++node) {
      clickers.AwaitMore(50);
      cluster.Kill(node);
      clickers.AwaitMore(50);
      cluster.Start(node);
      REQUIRE(cluster.AwaitReady(node));
    }
  }
  clickers.Stop();
  const uint64_t weight = Weight(cluster);
  CHECK(weight >= clickers.counted());
  CHECK(weight <= clickers.counted() + clickers.unknown());
}

TEST_CASE("clicks go on once a node that hangs is taken for dead, not at their timeout",
          "[quick][pause]") {
  FaultClusterOptions options;
  options.request_timeout = 4 * kPatience;
  FaultCluster cluster(options);
  cluster.StartAll();
  Clickers clickers(&cluster);
  for (size_t node = 0; node < cluster.size(); ++node) {  // one of them is the leader
    clickers.Avoid(node);
    cluster.Pause(node);
    REQUIRE(cluster.AwaitState((node + 1) % cluster.size(), node, "down"));
    const auto found = std::chrono::steady_clock::now();
    clickers.AwaitMore(200);
    CHECK(std::chrono::steady_clock::now() - found < kPatience / 2);
    cluster.Kill(node);
    cluster.Start(node);
    REQUIRE(cluster.AwaitReady(node));
    for (size_t asked = 0; asked < cluster.size(); ++asked) {
      REQUIRE(cluster.AwaitState(asked, node, "up"));
    }
  }
  clickers.Stop();
  const uint64_t weight = Weight(cluster);
  CHECK(weight >= clickers.counted());
  CHECK(weight <= clickers.counted() + clickers.unknown());
}

}  // namespace
}  // namespace trifecta::faults
