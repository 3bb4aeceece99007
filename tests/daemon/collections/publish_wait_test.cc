// A publish waits until the nodes have indexed its generation.
#include <chrono>
#include <functional>
#include <string>

#include "tests/daemon/api/index_fixture.h"

namespace trifecta::test {
namespace {

// Its index is an hour behind for as long as `lags` says.
class LaggingNode : public LoneNode {
 public:
  using LoneNode::LoneNode;

  daemon::ClusterSnapshot Snapshot(std::chrono::steady_clock::time_point /*deadline*/) override {
    daemon::ClusterSnapshot snapshot = LocalSnapshot();
    snapshot.nodes[0].status->index_lag_ms = lags(++reports) ? 3'600'000 : 0;
    return snapshot;
  }

  int reports = 0;
  std::function<bool(int report)> lags = [](int) { return true; };
};

struct LaggingApi : IndexApi {
  LaggingApi() {
    context.members = &node;
    SaveNumbered(3, "old");
  }

  net::Response PublishItems(int count) {
    const std::string generation(Admin("POST", "team-a/generations")["generation"].string());
    std::string lines;
    for (int i = 0; i < count; ++i) StrAppend(&lines, "new ", i, '\n');
    Admin("POST", "team-a/bulk?generation=" + generation, lines);
    return Call("POST", "/api/v1/collections/team-a/publish?timeout=" + timeout,
                StrCat(R"({"generation":")", generation, R"("})"), AsBearer("full"));
  }
  uint64_t Count() { return Admin("GET", "team-a")["count"].number(); }

  LaggingNode node{&context, &store};
  std::string timeout = "5m";
};

TEST_CASE_METHOD(LaggingApi,
                 "a publish, a move and a copy switch only once the index has caught up") {
  node.lags = [this](int report) {
    CHECK(Count() == 3);
    return report < 4;
  };
  const std::string how = GENERATE("publish", "move", "copy");
  if (how == "publish") {
    CHECK(PublishItems(100).status == 200);
  } else {
    SaveNumbered(100, "new", "tmp");
    Must("POST", "tmp/operation", StrCat(R"({"operation":")", how, R"(","destination":"Team-A"})"));
  }
  CHECK(node.reports == 4);
  CHECK(Count() == 100);
}

TEST_CASE_METHOD(LaggingApi,
                 "a publish succeeds within its timeout if the index never catches up") {
  timeout = "3s";
  CHECK(PublishItems(100).status == 200);
  CHECK(node.reports > 1);
  CHECK(Count() == 100);
}

TEST_CASE_METHOD(LaggingApi, "a publish of few items does not wait for the loads of others") {
  CHECK(PublishItems(10).status == 200);
  CHECK(node.reports == 0);
}

}  // namespace
}  // namespace trifecta::test
