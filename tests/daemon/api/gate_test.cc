#include "tests/daemon/api/api_fixture.h"

namespace trifecta::test {
namespace {

const char* const kGated[] = {"/search?q=a",      "/api/v1/search?q=a", "/api/v1/count",
                              "/api/v1/export",   "/api/v1/cluster",    "/nodes",
                              "/search/nodes?q=", "/api/v1/words/a"};
const char* const kOpen[] = {"/live",
                             "/ready",
                             "/metrics",
                             "/version",
                             "/openapi.json",
                             "/",
                             "/trifecta-search.js",
                             "/trifecta-search.d.ts",
                             "/console.md"};

// An API whose store is not open yet.
struct Recovering {
  Recovering() {
    context.readiness = &readiness;
    context.metrics = &metrics;
    auto built = net::Router::Build(daemon::ApiRoutes(context));
    REQUIRE(built.ok());
    router = std::make_unique<net::Router>(std::move(*built));
  }
  net::Response Get(std::string_view target) {
    PiecewiseBody body("");
    net::Request request;
    request.method = "GET";
    request.path = target;
    request.body = &body;
    net::Response response;
    Serve(*router->Find("GET", target).route, request, &response);
    return response;
  }
  daemon::Readiness readiness;
  daemon::Metrics metrics{"1"};
  daemon::ApiContext context;
  std::unique_ptr<net::Router> router;
};

}  // namespace

TEST_CASE("With a token set, requests without it are 401 and told how to send it") {
  Api api;
  api.store.Put({"a"});
  api.token.Set("s3cret");
  for (const char* target : kGated) {
    const auto refused = api.Call("GET", target);
    CHECK(ProblemOf(refused) == "401 unauthorized");
    CHECK(refused.body.find("requires a token") != std::string::npos);
    CHECK(HeaderOf(refused, "WWW-Authenticate").starts_with("Bearer"));
    for (const char* wrong : {"Bearer wrong!", "Bearer s3cre", "Bearer s3crets", "Basic s3cret",
                              "s3cret", "Bearer", "Bearer "}) {
      const auto unknown = api.Call("GET", target, "", {{"authorization", wrong}});
      CHECK(ProblemOf(unknown) == "401 unauthorized");
      CHECK(unknown.body.find("invalid token") != std::string::npos);
    }
    for (const char* right : {"Bearer s3cret", "bearer s3cret", "BEARER  s3cret "}) {
      CHECK(api.Call("GET", target, "", {{"authorization", right}}).status == 200);
    }
  }
  for (const char* target : kOpen) CHECK(api.Call("GET", target).status == 200);
}

TEST_CASE("A refused upload stores nothing") {
  Api api;
  api.token.Set("s3cret");
  CHECK(api.Call("POST", "/api/v1/bulk", "a\n").status == 401);
  CHECK(api.Words().empty());
}

TEST_CASE("A token may change and be taken back") {
  Api api;
  api.token.Set("one");
  api.token.Set("two");
  CHECK(api.Call("GET", "/nodes", "", {{"authorization", "Bearer one"}}).status == 401);
  CHECK(api.Call("GET", "/nodes", "", {{"authorization", "Bearer two"}}).status == 200);
  api.token.Set("");
  CHECK(api.Call("GET", "/nodes").status == 200);
}

TEST_CASE("Every line of a token file is let in, so that tokens change without an outage") {
  Api api;
  api.token.Set(daemon::TokenLists{{"new", "old"}, {}, {}});
  for (const char* token : {"Bearer new", "Bearer old"}) {
    CHECK(api.Call("GET", "/nodes", "", {{"authorization", token}}).status == 200);
    CHECK(api.Call("PUT", "/api/v1/words/a", "", {{"authorization", token}}).status == 200);
  }
  CHECK(api.token.ForPeers() == "new");
}

TEST_CASE("A token for reading reads, and is told so where it would change something") {
  Api api;
  api.store.Put({"a"});
  api.token.Set(daemon::TokenLists{{"s3cret"}, {"reader"}, {}});
  const Headers reader = {{"authorization", "Bearer reader"}};
  for (const char* target : kGated) CHECK(api.Call("GET", target, "", reader).status == 200);
  CHECK(ProblemOf(api.Call("PUT", "/api/v1/words/b", "", reader)) == "403 read_only_token");
  CHECK(ProblemOf(api.Call("POST", "/api/v1/bulk", "b\n", reader)) == "403 read_only_token");
  CHECK(ProblemOf(api.Call("POST", "/api/v1/cluster/drain", "{}", reader)) ==
        "403 read_only_token");
  CHECK(ProblemOf(api.Call("POST", "/peer/v1/messages", "x", reader)) == "403 read_only_token");
  CHECK(api.Words() == "a");
}

TEST_CASE("Nodes with a token of their own let no client's token in, and send their own") {
  Api api;
  const auto ask = [&api](const char* token) {
    return api.Call("POST", "/peer/v1/messages", "x", {{"authorization", token}}).status;
  };
  api.token.Set(daemon::TokenLists{{"s3cret"}, {}, {"peer", "older"}});
  CHECK(api.token.ForPeers() == "peer");
  CHECK(ask("Bearer s3cret") == 401);
  CHECK(ask("") == 401);
  CHECK(ask("Bearer peer") != 401);
  CHECK(ask("Bearer older") != 401);
  CHECK(api.Call("GET", "/nodes", "", {{"authorization", "Bearer peer"}}).status == 401);
  // Clients need none, nodes do.
  api.token.Set(daemon::TokenLists{{}, {}, {"peer"}});
  CHECK(ask("") == 401);
  CHECK(api.Call("GET", "/nodes").status == 200);
}

TEST_CASE("A CLI that is older than the last release is refused, and asked to upgrade") {
  Api api;
  const auto ask = [&api](const char* method, const char* target, std::string agent) {
    return api.Call(method, target, "", {{"user-agent", std::move(agent)}});
  };
  for (unsigned minor = 1; minor < net::kProtocolFloor; ++minor) {
    const std::string agent = StrCat("trifecta/0.", minor, ".0");
    for (const net::Response& response :
         {ask("GET", "/api/v1/export", agent), ask("PUT", "/api/v1/words/a", agent)}) {
      CHECK(ProblemOf(response) == "400 bad_request");
      CHECK(Json(response)["detail"].string().ends_with("upgrade the CLI to " TRIFECTA_VERSION));
    }
  }
  CHECK(api.Words().empty());
  CHECK(ask("GET", "/api/v1/count", StrCat("trifecta/0.", +net::kProtocolFloor, ".0")).status ==
        200);
  for (const char* agent : {"trifecta/0.100.0", "trifecta/1.0.0", "trifecta/0.", "curl/0.4.0", ""})
    CHECK(ask("GET", "/api/v1/count", agent).status == 200);
}

TEST_CASE("A node that recovers answers probes, and everything else with 503 and the reason") {
  Recovering node;
  CHECK(node.Get("/live").body == "\"OK\"");
  CHECK(node.Get("/version").status == 200);
  CHECK(node.Get("/metrics").body.find("trifecta_ready 0") != std::string::npos);
  const auto ready = node.Get("/ready");
  CHECK(ProblemOf(ready) == "503 unavailable");
  CHECK(Json(ready)["reasons"].array()[0].string().starts_with("recovering"));
  for (const char* target : {"/nodes", "/api/v1/cluster", "/api/v1/count"}) {
    const auto refused = node.Get(target);
    CHECK(ProblemOf(refused) == "503 unavailable");
    CHECK_FALSE(HeaderOf(refused, "Retry-After").empty());
    CHECK(Json(refused)["outcome"].is_null());
  }
  CHECK(node.Get("/").body.find("recovering") != std::string::npos);
}

TEST_CASE("A node that drains is not ready and refuses new requests") {
  Api api;
  CHECK(api.Call("GET", "/ready").body == R"({"status":"ready"})");
  api.readiness.Set(daemon::Phase::kDraining, "draining: asked to stop");
  CHECK(ProblemOf(api.Call("GET", "/ready")) == "503 unavailable");
  CHECK(ProblemOf(api.Call("PUT", "/api/v1/words/a")) == "503 unavailable");
  CHECK(api.Call("GET", "/live").status == 200);
}

TEST_CASE(
    "A node with an older copy of its folder is not ready before it has its words, and serves") {
  Api api;
  REQUIRE(api.store.Lose({"a", "b"}).ok());  // a damaged file
  CHECK(api.Call("GET", "/ready").status == 200);
  Api older;
  REQUIRE(older.store.Lose({}).ok());
  const auto ready = older.Call("GET", "/ready");
  CHECK(ProblemOf(ready) == "503 unavailable");
  CHECK(Json(ready)["reasons"].array()[0].string().find("is stale") != std::string::npos);
  CHECK(older.Call("GET", "/nodes").status == 200);
}

TEST_CASE("Probes answer what they are expected to") {
  Api api;
  CHECK(api.Call("GET", "/live").body == "\"OK\"");
  CHECK(api.Call("GET", "/version").body == R"({"version":"1.2.3"})");
  CHECK(api.Call("GET", "/live?from=balancer").status == 200);
  const auto metrics = api.Call("GET", "/metrics");
  CHECK(metrics.content_type.starts_with("text/plain; version=0.0.4"));
  CHECK(metrics.body.find("trifecta_ready 1") != std::string::npos);
}

TEST_CASE("The status page is whole in itself, under a policy that lets nothing else in") {
  Api api;
  api.store.Put({"a"});
  api.context.cluster = "<b>&\"x\"";
  const auto page = api.Call("GET", "/");
  CHECK(page.content_type == "text/html; charset=utf-8");
  CHECK(page.body.find("&lt;b&gt;&amp;&quot;x&quot;") != std::string::npos);
  CHECK(page.body.find("<b>&") == std::string::npos);
  CHECK(page.body.find("{{") == std::string::npos);
  CHECK(page.body.find("healthy: all data can be read and written") != std::string::npos);
  CHECK(page.body.find("<trifecta-search>") != std::string::npos);
  CHECK(page.body.find(api.Call("GET", "/trifecta-search.js").body) != std::string::npos);
  for (const char* outside : {"src=\"http", "href=\"http", "url("}) {
    CHECK(page.body.find(outside) == std::string::npos);
  }
  CHECK(page.body.find("@import") > page.body.rfind("</style>"));  // JSDoc has this tag, too
  const std::string policy = HeaderOf(page, "Content-Security-Policy");
  CHECK(policy.starts_with("default-src 'none'; script-src 'nonce-"));
  const std::string nonce = policy.substr(policy.find("'nonce-") + 7, 32);
  CHECK(page.body.find("<script nonce=\"" + nonce + "\">") != std::string::npos);
  CHECK(HeaderOf(api.Call("GET", "/"), "Content-Security-Policy") != policy);
}

TEST_CASE("The status page tells nothing of the cluster to a caller without a token") {
  Api api;
  api.token.Set("s3cret");
  CHECK(api.Call("GET", "/").body.find(api.context.address) == std::string::npos);
  CHECK(api.Call("GET", "/", "", {{"authorization", "Bearer s3cret"}})
            .body.find(api.context.address) != std::string::npos);
}

}  // namespace trifecta::test
