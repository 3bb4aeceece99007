// Gives the nodes of a MiniCluster the daemon's rounds, search routes and mirror keepers.
#pragma once

#include <chrono>
#include <deque>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "daemon/coordinator/search_router.h"
#include "daemon/repair/mirror_keeper.h"
#include "daemon/search/fresh_search.h"
#include "tests/daemon/replication/collection_fixture.h"

namespace trifecta::replication {

class RoutedCluster : public Clock {
 public:
  struct Outcome {
    bool has_ended = false;
    Status status;
    storage::Page page, divergent;
  };
  using Calls = std::vector<std::pair<RequestKind, NodeNumber>>;

  explicit RoutedCluster(MiniCluster* cluster) : cluster_(*cluster) {}
  ~RoutedCluster() override {
    for (const Running& one : running_) cluster_.Forget(one.operation.get());
  }

  uint64_t WallMilliseconds() override { return cluster_.now(); }
  std::chrono::steady_clock::time_point Monotonic() override {
    return std::chrono::steady_clock::time_point(std::chrono::milliseconds(cluster_.now()));
  }

  // Starts the node's parts, or restarts them while nothing is in progress. Others start as
  // replicas.
  void Boot(NodeNumber number, std::vector<WordRange> mirrored = {}, Millis max_staleness = 0,
            bool is_stale_when_cut_off = false) {
    const MiniNode& mini = cluster_.node(number);
    Node& node = nodes_[number];
    const auto start = [this, number](const std::shared_ptr<Operation>& operation, Task answered,
                                      net::RequestTrace*) {
      running_.push_back({operation, std::move(answered)});
      cluster_.Start(operation.get(), number);
    };
    node.catch_up = std::make_unique<CatchUp>(
        CatchUp::Parts{mini.store.get(), mini.digests.get(), mini.lost.get(), this, start,
                       [this](Task task) { stores_.push_back(std::move(task)); },
                       [&node](Millis time) { node.tick_at = std::min(node.tick_at, time); },
                       std::move(mirrored), max_staleness, is_stale_when_cut_off});
    node.router = std::make_unique<daemon::SearchRouter>(daemon::SearchRouter::Parts{
        node.catch_up.get(), [this, number] { return cluster_.ViewOf(number); }, start,
        [this](Task task) { tasks_.push_back(std::move(task)); }});
    const auto run = [this, start](const std::shared_ptr<Operation>& operation) {
      start(
          operation, [] {}, nullptr);
      RunUntil([&] { return operation->answered(); });
      return Status::Ok();
    };
    const auto purge = [this, &mini](const std::vector<WordRange>& ranges) {
      Status status = mini.store->PurgeRanges(ranges);
      for (const WordRange& range : ranges) mini.digests->Forget(range);
      cluster_.Install(mini.number, *mini.ring);
      return status;
    };
    node.keeper = std::make_unique<MirrorKeeper>(MirrorKeeper::Parts{
        node.catch_up.get(), mini.store.get(), mini.digests.get(), &dead_, run, purge});
    node.catch_up->OnView(node.view = cluster_.ViewOf(number));
  }

  CatchUp& catch_up(NodeNumber number) { return *At(number).catch_up; }
  MirrorKeeper& keeper(NodeNumber number) { return *At(number).keeper; }

  std::shared_ptr<Outcome> Begin(NodeNumber number, const storage::SearchPlan& plan,
                                 daemon::CallOptions options) {
    auto outcome = std::make_shared<Outcome>();
    options.deadline = Monotonic() + std::chrono::seconds(10);
    At(number).router->Search(
        plan, options, [outcome](const Status& status, daemon::SearchResult&& found) {
          *outcome = {true, status, std::move(found.page), std::move(found.divergent)};
        });
    return outcome;
  }

  // Also sets `route`, `calls` and `took`.
  Outcome Search(NodeNumber number, const storage::SearchPlan& plan,
                 const daemon::CallOptions& options = {}) {
    calls.clear();
    const Millis began = cluster_.now();
    const daemon::SearchCounts before = At(number).router->counts();
    const auto outcome = Begin(number, plan, options);
    RunUntil([&] { return outcome->has_ended; });
    took = cluster_.now() - began;
    route = "failed";
    for (size_t i = 0; i < before.size(); ++i) {
      if (At(number).router->counts()[i] > before[i]) route = daemon::kSearchRouteNames[i];
    }
    return *outcome;
  }

  void RunUntil(const std::function<bool()>& is_done, Millis end = kNever) {
    for (Settle(); !is_done(); Settle()) {
      Millis due = std::min(end, cluster_.NextDue());
      for (const auto& [number, node] : nodes_) due = std::min(due, node.tick_at);
      for (const Running& one : running_)
        due = std::min(due, one.answered ? one.arrives_at : kNever);
      REQUIRE(due != kNever);
      cluster_.AdvanceTo(due);
    }
  }
  void RunFor(Millis time) {
    const Millis end = cluster_.now() + time;
    RunUntil([&] { return cluster_.now() >= end; }, end);
  }
  // The same, with the node's keeper at work.
  void Keep(NodeNumber number, Millis time) {
    for (const Millis end = cluster_.now() + time; cluster_.now() < end;) {
      const Millis due = keeper(number).Step();
      RunFor(due - std::min(due, cluster_.now()));
    }
  }

  bool stalls_stores = false;
  std::map<NodeNumber, Millis> delays;  // of the replies of these nodes to rounds
  std::string route;
  Calls calls;
  std::string last_request;
  Millis took = 0;

 private:
  using Task = std::function<void()>;
  struct Node {
    std::unique_ptr<CatchUp> catch_up;
    std::unique_ptr<daemon::SearchRouter> router;
    std::unique_ptr<MirrorKeeper> keeper;
    ViewPtr view;
    Millis tick_at = kNever;
  };
  struct Running {
    std::shared_ptr<Operation> operation;
    Task answered;
    Millis arrives_at = kNever;  // of a delayed reply
  };

  Node& At(NodeNumber number) {
    if (!nodes_.contains(number)) Boot(number);
    Node& node = nodes_[number];
    if (const ViewPtr view = cluster_.ViewOf(number); view != node.view)
      node.catch_up->OnView(node.view = view);
    return node;
  }

  // Does all that takes no time.
  void Settle() {
    while (Continue() || RunNext(&tasks_) || (!stalls_stores && RunNext(&stores_)) || Deliver() ||
           Tick()) {
    }
    running_.remove_if([](const Running& one) { return !one.answered && one.operation->done(); });
  }
  bool Continue() {
    for (Running& one : running_) {
      if (one.arrives_at <= cluster_.now()) one.arrives_at = kNever;
      if (!one.answered || !one.operation->answered() || one.arrives_at != kNever) continue;
      std::exchange(one.answered, nullptr)();
      return true;
    }
    return false;
  }
  static bool RunNext(std::deque<Task>* queue) {
    if (queue->empty()) return false;
    queue->front()();
    queue->pop_front();
    return true;
  }
  bool Tick() {
    for (auto& [number, node] : nodes_) {
      if (At(number).tick_at > cluster_.now()) continue;
      node.tick_at = kNever;
      node.catch_up->Tick();
      return true;
    }
    return Deliver();
  }
  bool Deliver() {
    for (size_t i = 0; i < cluster_.flights().size(); ++i) {
      MiniCluster::Flight& flight = cluster_.flight(i);
      if (flight.lost) continue;
      const NodeNumber to = flight.call.to;
      calls.emplace_back(*KindOf(flight.call.request), to);
      last_request = flight.call.request;
      for (Running& one : running_) {
        if (one.operation.get() == flight.operation && calls.back().first == RequestKind::kRound)
          one.arrives_at = cluster_.now() + delays[to];
      }
      flight.lost = IsFreshSearch(last_request) && cluster_.node(to).fate == Fate::kDeliver;
      flight.lost ? Unwrap(flight) : cluster_.Deliver(i);
      return true;
    }
    return false;
  }
  void Unwrap(const MiniCluster::Flight& flight) {
    const auto held = std::make_shared<MiniCluster::Flight>(flight);
    const auto request = std::make_shared<std::string_view>(held->call.request);
    const NodeNumber to = held->call.to;
    UnwrapSearches(&catch_up(to), cluster_.ViewOf(to), {request.get(), 1},
                   cluster_.now() + kOwnerPatience, [this, held, request] {
                     for (size_t i = 0; i < cluster_.flights().size(); ++i) {
                       MiniCluster::Flight& one = cluster_.flight(i);
                       if (one.operation != held->operation || one.call.id != held->call.id ||
                           one.call.request != held->call.request)
                         continue;
                       one.call.request = *request;
                       return cluster_.Deliver(i);
                     }
                   });
  }

  MiniCluster& cluster_;
  DeadRanges dead_;
  std::map<NodeNumber, Node> nodes_;
  std::list<Running> running_;
  std::deque<Task> tasks_, stores_;
};

}  // namespace trifecta::replication
