// The API over a store in memory, called without sockets.
#pragma once

#include <algorithm>
#include <future>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "daemon/admin/cluster_snapshot.h"
#include "daemon/algolia/response.h"
#include "daemon/api/api.h"
#include "daemon/api/bulk_window.h"
#include "daemon/api/metrics.h"
#include "daemon/api/readiness.h"
#include "daemon/api/visitors/query_log.h"
#include "daemon/api/visitors/visitor_limits.h"
#include "daemon/cluster/own_status.h"
#include "daemon/coordinator/clock_stamper.h"
#include "daemon/coordinator/coordinator.h"
#include "daemon/coordinator/hybrid_clock.h"
#include "daemon/replication/replica.h"
#include "net/http/router.h"
#include "net/ring/ring_change.h"
#include "net/url.h"
#include "storage/json/json.h"
#include "tests/daemon/api/openapi_check.h"
#include "tests/support/catch.h"
#include "tests/support/fake_store.h"
#include "tests/support/manual_clock.h"
#include "tests/support/temp_dir.h"

namespace trifecta::test {

// A body that arrives in pieces of a given size, and may break off.
class PiecewiseBody : public net::BodyReader {
 public:
  explicit PiecewiseBody(std::string_view bytes, size_t piece = 64 * 1024, Status end = {})
      : rest_(bytes), piece_(piece), end_(std::move(end)) {}

  Result<size_t> Read(std::span<char> buffer) override {
    if (rest_.empty() && !end_.ok()) return end_;
    const size_t size = std::min({rest_.size(), piece_, buffer.size()});
    std::copy_n(rest_.data(), size, buffer.data());
    rest_.remove_prefix(size);
    return size;
  }

 private:
  std::string_view rest_;
  const size_t piece_;
  const Status end_;
};

// Takes a streamed answer, or hangs up after some writes.
class CollectingWriter : public net::BodyWriter {
 public:
  explicit CollectingWriter(size_t writes_max = SIZE_MAX) : writes_max_(writes_max) {}

  bool Write(std::string_view bytes) override {
    if (writes == writes_max_) return false;
    ++writes;
    text.append(bytes);
    return true;
  }

  std::string text;
  size_t writes = 0;

 private:
  const size_t writes_max_;
};

// What the server does with a request that has arrived.
inline void Serve(const net::Route& route, net::Request request, net::Response* response,
                  std::string_view query = {}) {
  net::HttpHead head;
  head.method = request.method;
  head.path = request.path;
  head.query = query;
  head.host = request.Header("host");
  head.content_length = 0;  // known
  for (const auto& [name, value] : request.headers) head.headers.emplace_back(name, value);
  if (!route.admit(head, *response)) return;
  request.grant = head.grant.get();
  route.handler(request, *response);
  if (const auto later = std::move(response->later)) {
    const auto late = std::make_shared<std::promise<net::Response>>();
    auto future = late->get_future();
    later([late](net::Response answer) { late->set_value(std::move(answer)); });
    *response = future.get();
  }
}

using Headers = std::vector<std::pair<std::string, std::string>>;

// The members of a cluster of one node, as its context names it at the time of asking.
class LoneNode : public daemon::ClusterSource {
 public:
  LoneNode(const daemon::ApiContext* context, const FakeStore* store)
      : context_(*context), store_(*store) {}

  daemon::ClusterSnapshot Snapshot(std::chrono::steady_clock::time_point) override {
    return LocalSnapshot();
  }
  daemon::ClusterSnapshot LocalSnapshot() override {
    const net::NodeId id = *net::NodeId::Parse(context_.node_id);
    const auto ring = net::FoundRing({context_.cluster, id, 64, replication_factor, 2},
                                     {id, context_.address, context_.zone});
    REQUIRE(ring.ok());
    daemon::NodeSnapshot node{ring->members[0], net::Liveness::kAlive, true, {}, {}, {}};
    node.status =
        daemon::OwnStatus(store_.Stats(), context_.data_dir, context_.version, context_.started);
    return {std::make_shared<const net::Ring>(*ring), {node}};
  }
  daemon::ClusterStats LocalStats() const override {
    daemon::ClusterStats stats;
    stats.members = stats.members_live = 1;
    return stats;
  }
  std::shared_ptr<const daemon::Lexicon> lexicon() const override {
    return std::make_shared<const daemon::Lexicon>(allowed);
  }

  std::string GivenUp() const override { return given_up; }

  std::string allowed;  // the lexicon
  std::string given_up;
  unsigned replication_factor = 3;

 private:
  const daemon::ApiContext& context_;
  const FakeStore& store_;
};

class TokenSetter : public daemon::AccessToken {
 public:
  using AccessToken::Set;
  // One token that may do everything; "": none.
  void Set(const std::string& token) {
    daemon::TokenLists lists;
    if (!token.empty()) lists.all = {token};
    Set(std::move(lists));
  }
};

inline replication::ViewPtr ViewOfLoneNode() {
  net::Ring ring;
  ring.epoch = 1;
  ring.partitions.resize(1, {{1}, {}, net::MoveStep::kNone, 1});
  ring.SetOrder();
  replication::ClusterView view;
  view.ring = std::make_shared<const net::Ring>(ring);
  view.self = 1;
  view.nodes = {{1, {}, "a:1", "", true, 0}};
  view.Finish();
  REQUIRE(view.IsSole());
  return std::make_shared<const replication::ClusterView>(view);
}

class Api {
 public:
  Api() {
    auto opened = daemon::HybridClock::Open(folder.path(), PosixFileSystem(), &wall);
    REQUIRE(opened.ok());
    clock = std::move(*opened);
    local = std::make_unique<daemon::LocalCoordinator>(&store, clock.get(), uint16_t{1}, 2);
    gate.Install(ViewOfLoneNode());
    stamper = std::make_unique<daemon::ClockStamper>(clock.get(), uint16_t{1}, NullLogger());
    replica = std::make_unique<replication::Replica>(
        replication::Replica::Parts{.store = &store, .status = {}, .promises = local->promises()});
    daemon::RunnerParts parts;
    parts.view = [this] { return gate.view(); };
    parts.answer_locally = [this](std::string_view request, auto) {
      std::vector<std::string> replies;
      replica->Answer(gate.view()->ring, 1, {&request, 1}, &replies);
      return replies.front();
    };
    runner = std::make_unique<daemon::OperationRunner>(std::move(parts));
    coordinator =
        std::make_unique<daemon::Coordinator>(daemon::CoordinatorParts{.store = &store,
                                                                       .local = local.get(),
                                                                       .gate = &gate,
                                                                       .runner = runner.get(),
                                                                       .stamper = stamper.get(),
                                                                       .clock = &wall});
    readiness.Set(daemon::Phase::kReady, "ready");
    context.readiness = &readiness;
    context.metrics = &metrics;
    context.token = &token;
    context.visitors = &visitors;
    context.query_log = &query_log;
    context.bulk_window = &bulk_window;
    context.cluster = "words";
    context.address = "127.0.0.1:8000";
    context.version = "1.2.3";
    context.coordinator = coordinator.get();
    context.node_id = "6f1c2a7e-0000-4000-8000-000000000001";
    context.members = &members;
    auto built = net::Router::Build(daemon::ApiRoutes(context));
    REQUIRE(built.ok());
    router = std::make_unique<net::Router>(std::move(*built));
  }

  // Calls the route as the server would. There must be one.
  net::Response Call(std::string_view method, std::string_view target, std::string_view body = {},
                     Headers headers = {}) {
    PiecewiseBody reader(body);
    return CallWith(method, target, &reader, std::move(headers));
  }

  net::Response CallWith(std::string_view method, std::string_view target, net::BodyReader* body,
                         Headers headers = {}) {
    const size_t mark = target.find('?');
    net::Request request;
    request.method = method;
    request.path = target.substr(0, mark);
    const std::vector<std::pair<std::string_view, std::string_view>> sent(headers.begin(),
                                                                          headers.end());
    request.headers = sent;
    request.arrived = std::chrono::steady_clock::now();
    request.deadline = deadline;
    request.body = body;
    request.remote = remote;
    request.client = client_link;
    MemoryClaim claim(context.memory);
    request.memory = &claim;
    if (mark != std::string_view::npos) {
      auto query = net::ParseQuery(target.substr(mark + 1));
      REQUIRE(query.ok());
      request.query = std::move(*query);
    }
    const net::RouteMatch match = router->Find(method, request.path);
    REQUIRE(match.route != nullptr);
    for (auto segment : net::WildcardSegments(match.route->pattern, request.path)) {
      auto decoded = net::PercentDecode(segment);
      REQUIRE(decoded.ok());
      request.segments.push_back(std::move(*decoded));
    }
    net::Response response;
    Serve(*match.route, request, &response,
          mark == std::string_view::npos ? "" : target.substr(mark + 1));
    if (response.status >= 400) daemon::algolia::RewriteError(request.path, &response);
    CheckAgainstOpenApi(*match.route, response);
    return response;
  }

  void UseProtocol(net::ProtocolVersion protocol) {
    replication::ClusterView view = *gate.view();
    net::Ring ring = *view.ring;
    ring.protocol = protocol;
    view.ring = std::make_shared<const net::Ring>(ring);
    gate.Install(std::make_shared<const replication::ClusterView>(view));
  }

  // Creates a collection of items, or changes its settings, as release 0.5.0 did: without a
  // history.
  void SetAsRelease5(const std::string& name, const net::SettingValues& values) {
    daemon::Collections& collections = coordinator->collections();
    const auto set = [&](replication::CatalogRecord* record) {
      if (!record->exists) record->Create({replication::CollectionType::kItems}, 1, 0);
      record->SetValues(values, collections.NextRevision(*record), false);
      return Status::Ok();
    };
    REQUIRE(collections.Commit(name, {}, set).ok());
  }

  // Notes that the items follow the rules of release 0.7.0, as that did.
  void MarkAsRelease7(const std::string& name) {
    const auto mark = [](replication::CatalogRecord* record) {
      const replication::Option ranking = replication::OptionOf(net::kRankingSetting);
      record->SetAt(ranking, record->Get(ranking).value, "", record->mapping_revision() + 1);
      return Status::Ok();
    };
    REQUIRE(coordinator->collections().Commit(name, {}, mark).ok());
  }

  // The words of the store that begin with `prefix`, joined by blanks.
  std::string Words(std::string_view prefix = "") const {
    storage::Page page;
    REQUIRE(store.Search({.prefix = std::string(prefix), .limit = 10'000}, &page).ok());
    std::string words;
    for (size_t i = 0; i < page.size(); ++i) {
      words.append(words.empty() ? "" : " ").append(page.word(i));
    }
    return words;
  }

  TempDir folder;
  ManualClock wall;
  FakeStore store;
  std::unique_ptr<daemon::HybridClock> clock;
  std::unique_ptr<daemon::LocalCoordinator> local;
  daemon::RingGate gate{[] {}};
  std::unique_ptr<daemon::ClockStamper> stamper;
  std::unique_ptr<replication::Replica> replica;
  std::unique_ptr<daemon::OperationRunner> runner;
  std::unique_ptr<daemon::Coordinator> coordinator;
  daemon::Readiness readiness;
  daemon::Metrics metrics{"1.2.3"};
  TokenSetter token;
  daemon::VisitorLimits visitors{&wall};
  daemon::BulkWindow bulk_window{4 * net::kBulkBatchWords};
  std::string remote = "192.0.2.1:40000";
  net::ClientLink* client_link = nullptr;
  daemon::ApiContext context;
  daemon::QueryLog query_log{&context, &wall};
  LoneNode members{&context, &store};
  std::unique_ptr<net::Router> router;
  std::chrono::steady_clock::time_point deadline = std::chrono::steady_clock::time_point::max();
};

// The answer as JSON. It must be JSON.
inline JsonValue Json(const net::Response& response) {
  auto json = ParseJson(response.body);
  INFO("body " << response.body);
  REQUIRE(json.ok());
  return *json;
}

// "404 word_not_found": a problem's status and code, after checking that it is a whole one.
inline std::string ProblemOf(const net::Response& response) {
  CHECK(response.content_type == "application/problem+json");
  const JsonValue json = Json(response);
  CHECK(json["type"].string() == "urn:trifecta:problem:" + std::string(json["code"].string()));
  CHECK(json["status"].number() == static_cast<uint64_t>(response.status));
  CHECK_FALSE(json["title"].string().empty());
  CHECK_FALSE(json["detail"].string().empty());
  return std::to_string(response.status) + " " + std::string(json["code"].string());
}

// The body of a streamed response, which must be complete.
inline std::string Streamed(const net::Response& response) {
  REQUIRE(response.stream);
  CollectingWriter out;
  CHECK(response.stream(out));
  return out.text;
}

inline std::string HeaderOf(const net::Response& response, std::string_view name) {
  for (const auto& [key, value] : response.headers) {
    if (key == name) return value;
  }
  return "";
}

}  // namespace trifecta::test
