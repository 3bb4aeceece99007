#include "daemon/cluster/peer_service.h"

#include <chrono>
#include <future>
#include <memory>
#include <thread>
#include <utility>

#include "tests/support/await.h"
#include "tests/support/catch.h"

namespace trifecta::daemon {
namespace {

using std::chrono::steady_clock;

const auto kNoHurry = steady_clock::now() + std::chrono::hours(1);

// A service whose replica answers each request with as many bytes as it is told.
class ServiceWithReplica {
 public:
  explicit ServiceWithReplica(size_t reply_bytes)
      : service_({}, nullptr, &gate_, nullptr,
                 [this, reply_bytes](const replication::ClusterView&,
                                     std::span<const std::string_view> requests,
                                     std::vector<std::string>* replies,
                                     const replication::Replica::Admission& admits,
                                     replication::Replica::Deadlines deadlines) {
                   if (stall && MayStore(requests[0]) && admits(0, 0)) stall();
                   const MutexLock lock(&mutex_);
                   deadlines_.assign(deadlines.begin(), deadlines.end());
                   replies->assign(requests.size(), {});
                   size_t made = 0;
                   for (size_t i = 0; i < requests.size(); ++i) {
                     if (!admits(i, made)) continue;
                     (*replies)[i].assign(reply_bytes, 'x');
                     made += reply_bytes;
                     ++served_;
                   }
                 }) {
    replication::ClusterView view;
    view.ring = std::make_shared<const net::Ring>();
    gate_.Install(std::make_shared<const replication::ClusterView>(view));
  }

  std::vector<net::PeerAnswer> Answer(const std::vector<PeerCall>& calls) {
    std::vector<net::PeerAnswer> answers(calls.size());
    service_.Answer({}, calls, &answers);
    return answers;
  }
  const std::vector<steady_clock::time_point>& deadlines() const { return deadlines_; }
  size_t served() const { return served_; }

  std::function<void()> stall;  // called before each write

 private:
  Mutex mutex_;
  RingGate gate_{[] {}};
  size_t served_ = 0;
  std::vector<steady_clock::time_point> deadlines_;
  PeerService service_;
};

}  // namespace

TEST_CASE("A small request whose answers would take gigabytes is answered only as far as fits") {
  constexpr size_t kReplyBytes = 4 << 20;
  ServiceWithReplica node(kReplyBytes);
  const std::string write = replication::Encode(replication::WriteRequest());  // never postponed
  const auto answers = node.Answer(
      std::vector<PeerCall>(net::kPeerItemsMax, {net::ItemKind::kReplica, write, kNoHurry}));
  CHECK(node.served() == net::kPeerAnswerBytesMax / kReplyBytes);
  CHECK(answers.front().bytes.size() == kReplyBytes);
  CHECK(answers.back().refused);
  CHECK(answers.back().bytes == "the combined responses exceed the message size limit; retry");
}

TEST_CASE("After 1 MiB of replies, a request's reads are postponed, and its writes are served") {
  ServiceWithReplica node(1 << 20);
  const std::string write = replication::Encode(replication::WriteRequest());
  const auto answers = node.Answer({{net::ItemKind::kReplica, "scan", kNoHurry},
                                    {net::ItemKind::kReplica, "scan", kNoHurry},
                                    {net::ItemKind::kReplica, write, kNoHurry}});
  CHECK_FALSE(answers[0].refused);
  CHECK(answers[1].refused);
  CHECK(answers[1].bytes.empty());
  CHECK_FALSE(answers[2].refused);
}

TEST_CASE("The time of each item is looked at before it is served, not once for all") {
  ServiceWithReplica node(1);
  const auto answers = node.Answer({{net::ItemKind::kReplica, "in time", kNoHurry},
                                    {net::ItemKind::kReplica, "late", steady_clock::now()},
                                    {net::ItemKind::kReplica, "in time", kNoHurry}});
  CHECK(node.served() == 2);
  CHECK_FALSE(answers[0].refused);
  CHECK(answers[1].refused);
  CHECK(answers[1].bytes == "the deadline passed before the request was processed");
  CHECK_FALSE(answers[2].refused);
}

TEST_CASE("Beyond 16 stalled writes, a write frees its worker at its deadline, and reads go on") {
  ServiceWithReplica node(1);
  std::promise<void> checkpoint;
  std::atomic<size_t> stalled = 0;
  node.stall = [&stalled, ended = checkpoint.get_future().share()] {
    ++stalled;
    ended.wait();
  };
  const std::string write = replication::Encode(replication::WriteRequest());
  const auto is_served = [&node](std::string_view request, steady_clock::time_point deadline) {
    return !node.Answer({{net::ItemKind::kReplica, request, deadline}})[0].refused;
  };
  std::vector<std::jthread> writers;
  while (writers.size() <= kPeerWritersMax) writers.emplace_back(is_served, write, kNoHurry);
  CHECK(test::Await([&] { return stalled >= kPeerWritersMax; }, std::chrono::seconds(30)));
  CHECK_FALSE(is_served(write, steady_clock::now() + std::chrono::milliseconds(20)));
  CHECK(is_served("read", kNoHurry));
  CHECK(stalled == kPeerWritersMax);
  checkpoint.set_value();
  writers.clear();
  CHECK(stalled == kPeerWritersMax + 1);
}

TEST_CASE("A read for a peer is stopped shortly before the peer stops waiting for it") {
  ServiceWithReplica node(1);
  const auto later = kNoHurry + std::chrono::hours(1);
  node.Answer({{net::ItemKind::kReplica, "a", kNoHurry}, {net::ItemKind::kReplica, "b", later}});
  constexpr std::chrono::milliseconds kMargin{150};
  CHECK(node.deadlines() == std::vector{kNoHurry - kMargin, later - kMargin});
}

}  // namespace trifecta::daemon
