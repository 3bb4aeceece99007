// Who may ask a node: by which name, from which web page, and for which cluster.
#include "daemon/api/site_rules.h"

#include "daemon/cluster/peer_handler.h"
#include "tests/daemon/api/api_fixture.h"
#include "tests/support/signed_key.h"

namespace trifecta::test {
namespace {

// A handler that knows its cluster, and nothing else.
class MemberOf : public daemon::PeerHandler {
 public:
  explicit MemberOf(const net::NodeId& cluster) : cluster_(cluster) {}
  net::NodeId self() const override { return cluster_; }
  net::NodeId cluster() const override { return cluster_; }
  const net::MarkFence& fence() const override { return fence_; }
  void Deliver(net::ItemKind, const net::NodeId&, std::string_view) override {}
  void Answer(const net::NodeId&, std::span<const daemon::PeerCall>,
              std::vector<net::PeerAnswer>*) override {}

 private:
  const net::NodeId cluster_;
  net::MarkFence fence_;
};

constexpr std::string_view kOwnCluster = "6f1c2a7e-0000-4000-8000-0000000000aa";
constexpr std::string_view kOtherCluster = "6f1c2a7e-0000-4000-8000-0000000000bb";

net::HttpHead HeadWith(std::vector<std::pair<std::string_view, std::string_view>> headers,
                       std::string_view method = "GET") {
  net::HttpHead head;
  head.method = method;
  head.host = "localhost:8000";
  head.headers = std::move(headers);
  return head;
}

}  // namespace

TEST_CASE("A node knows addresses, localhost and the names it was given, with any port") {
  daemon::SiteRules site;
  site.AllowHost("Db1.example");
  site.AllowOrigin("https://shop.example:444");
  for (const char* host : {"", "127.0.0.1", "10.1.2.3:8000", "[::1]", "[fe80::1]:8000", "localhost",
                           "LOCALHOST:8000", "db1.example:8000", "DB1.EXAMPLE.", "shop.example"}) {
    INFO(host);
    CHECK(site.KnowsHost(host));
  }
  for (const char* host :
       {"evil.example", "127.0.0.1.evil.example", "db1", "example", "127.0.0.1x", "[evil.example]",
        "localhost.evil.example:8000", "[", ":8000", "[::1].evil.example", "[::1",
        "127.0.0.1:8000:evil.example", "localhost:evil.example"}) {
    INFO(host);
    CHECK_FALSE(site.KnowsHost(host));
    CHECK_FALSE(site.KnowsHost(host));  // nor is it remembered
  }
  // A name that one node goes by is none of another one's.
  CHECK(site.KnowsHost("db1.example"));
  CHECK_FALSE(daemon::SiteRules().KnowsHost("db1.example"));
}

TEST_CASE("A wildcard host matches names with one or more labels before its suffix") {
  daemon::SiteRules site;
  site.AllowHost("*.Svc");
  for (const char* host : {"a.svc", "trifecta.default.svc:8000", "A.SVC."}) {
    INFO(host);
    CHECK(site.KnowsHost(host));
  }
  for (const char* host : {"svc", ".svc", "asvc", "a.svc.example", "a/b.svc", "a.svc:x"}) {
    INFO(host);
    CHECK_FALSE(site.KnowsHost(host));
  }
  site.AllowHost("*");
  CHECK(site.KnowsHost("any.example:8000"));
}

TEST_CASE("A wildcard origin matches subdomains with the same scheme and port") {
  daemon::SiteRules site;
  site.AllowOrigin("https://*.example.com");
  site.AllowOrigin("http://*.test:3000");
  for (const std::string origin :
       {"https://a.example.com", "https://a.B.example.com", "http://a.test:3000"}) {
    INFO(origin);
    CHECK_FALSE(site.IsForeignPage(HeadWith({{"origin", origin}})));
    CHECK(site.CorsHeaders(HeadWith({{"origin", origin}})).find("Allow-Origin: " + origin) !=
          std::string::npos);
  }
  for (const char* origin :
       {"https://example.com", "https://aexample.com", "http://a.example.com", "http://a.test",
        "https://a.example.com:444", "https://a.example.com.other.test",
        "https://other.test/.example.com", "null"}) {
    INFO(origin);
    CHECK(site.IsForeignPage(HeadWith({{"origin", origin}})));
  }
  CHECK(site.KnowsHost("a.example.com"));
}

TEST_CASE("The origin * allows every page that names its origin, and no further host") {
  daemon::SiteRules site;
  site.AllowOrigin("*");
  CHECK_FALSE(site.IsForeignPage(HeadWith({{"origin", "https://any.example"}})));
  CHECK(site.CorsHeaders(HeadWith({})) == "\r\nVary: Origin");
  CHECK_FALSE(site.KnowsHost("any.example"));
}

TEST_CASE("Without a token a page that points its own name to this machine reaches nothing") {
  Api api;
  api.store.Put({"secret"});
  const Headers rebound = {{"host", "evil.example:8000"},
                           {"origin", "http://evil.example:8000"},
                           {"sec-fetch-site", "same-origin"}};
  for (const char* target : {"/", "/search?q=", "/api/v1/export", "/version"}) {
    INFO(target);
    const auto refused = api.Call("GET", target, "", rebound);
    CHECK(ProblemOf(refused) == "421 unknown_host");
    CHECK(Json(refused)["detail"].string().find("allow_hosts") != std::string_view::npos);
  }
  CHECK(ProblemOf(api.Call("POST", "/api/v1/words", R"({"word":"x"})", rebound)) ==
        "421 unknown_host");
  CHECK(api.Words() == "secret");
  // Probes tell nothing, and come by any name.
  CHECK(api.Call("GET", "/live", "", rebound).status == 200);
  CHECK(api.Call("GET", "/ready", "", rebound).status == 200);
  CHECK(api.Call("GET", "/metrics", "", {{"host", "db1.svc:8000"}}).status == 200);

  api.context.site.AllowHost("evil.example");
  CHECK(api.Call("GET", "/search?q=", "", rebound).status == 200);
}

TEST_CASE("Where a token is asked for, it alone decides, whatever the name") {
  Api api;
  api.token.Set("s3cret");
  CHECK(api.Call("GET", "/nodes", "", {{"host", "proxy"}}).status == 401);
  CHECK(api.Call("GET", "/nodes", "", {{"host", "proxy"}, {"authorization", "Bearer s3cret"}})
            .status == 200);
}

TEST_CASE("A web page of another origin may neither read nor write, one of this server's own may") {
  Api api;
  const auto add = [&](Headers headers) {
    headers.emplace_back("host", "localhost:8000");
    return api.Call("PUT", "/api/v1/words/a", "", std::move(headers));
  };
  for (const Headers& foreign :
       std::vector<Headers>{{{"origin", "http://evil.example"}},
                            {{"origin", "null"}},
                            {{"origin", "http://localhost:8080"}},
                            {{"origin", "http://localhost:8080"}, {"sec-fetch-site", "same-site"}},
                            {{"origin", "http://localhost:8000"}, {"sec-fetch-site", "cross-site"}},
                            {{"sec-fetch-site", "cross-site"}}}) {
    CHECK(ProblemOf(add(foreign)) == "403 foreign_origin");
  }
  CHECK(api.Words().empty());
  CHECK(add({{"origin", "http://localhost:8000"}}).status == 200);
  CHECK(add({{"sec-fetch-site", "none"}}).status == 200);
  // Behind a proxy the page's address is not the node's: the browser vouches for it.
  CHECK(add({{"origin", "http://localhost:8080"}, {"sec-fetch-site", "same-origin"}}).status ==
        200);
}

TEST_CASE(
    "No web page of another origin learns whether a word is there, but people may follow links") {
  Api api;
  api.store.Put({"secret"});
  const auto get = [&](const char* target, Headers headers) {
    headers.emplace_back("host", "localhost:8000");
    return api.Call("GET", target, "", std::move(headers)).status;
  };
  for (const char* target : {"/api/v1/words/secret", "/api/v1/words/other", "/search?q="}) {
    // As a link that is fetched ahead, a frame, and a request of a script.
    for (const Headers& page :
         std::vector<Headers>{{{"sec-fetch-site", "cross-site"}, {"sec-fetch-dest", "empty"}},
                              {{"sec-fetch-site", "same-site"}, {"sec-fetch-dest", "iframe"}},
                              {{"origin", "http://evil.example"}}}) {
      CHECK(get(target, page) == 403);
    }
  }
  const Headers link = {{"sec-fetch-site", "cross-site"}, {"sec-fetch-dest", "document"}};
  CHECK(get("/api/v1/words/secret", link) == 200);
  CHECK(get("/version", {{"sec-fetch-site", "cross-site"}}) == 200);
}

TEST_CASE("A browser is told to let no page embed an answer, also where it names no page") {
  Api api;
  CHECK(daemon::AnswerHeaders(api.context, HeadWith({{"User-Agent", "Mozilla/5.0 (X11)"}})) ==
        "\r\nCross-Origin-Resource-Policy: same-origin\r\nX-Frame-Options: DENY");
  CHECK(daemon::AnswerHeaders(api.context, HeadWith({{"User-Agent", "curl/7.88.1"}})).empty());
}

TEST_CASE("Any page may load and cache the search component, with one CORS header") {
  Api api;
  api.context.site.AllowOrigin("https://shop.example");
  for (const char* origin : {"https://shop.example", "https://other.example", "null"}) {
    const Headers headers = {{"origin", origin},
                             {"host", "search.example"},
                             {"sec-fetch-site", "cross-site"},
                             {"user-agent", "Mozilla/5.0 (X11)"}};
    const net::Response script = api.Call("GET", "/trifecta-search.js?v=2", "", headers);
    CHECK(script.status == 200);
    CHECK(script.content_type == "text/javascript; charset=utf-8");
    CHECK(HeaderOf(script, "Cache-Control") == "public, max-age=3600");
    net::HttpHead head = HeadWith({{"Origin", origin}, {"User-Agent", "Mozilla/5.0 (X11)"}});
    head.path = "/trifecta-search.js";
    CHECK(daemon::AnswerHeaders(api.context, head) ==
          "\r\nAccess-Control-Allow-Origin: *\r\nCross-Origin-Resource-Policy: cross-origin");
  }
}

TEST_CASE("Pages of an allowed origin may write, and read the answers") {
  Api api;
  api.context.site.AllowOrigin("https://shop.example");
  const Headers shop = {{"origin", "https://shop.example"}, {"sec-fetch-site", "cross-site"}};
  CHECK(api.Call("PUT", "/api/v1/words/a", "", shop).status == 200);

  const daemon::ApiContext& context = api.context;
  const auto lines = daemon::AnswerHeaders(context, HeadWith({{"Origin", "https://shop.example"}}));
  CHECK(lines.find("\r\nAccess-Control-Allow-Origin: https://shop.example") != std::string::npos);
  CHECK(lines.find("\r\nVary: Origin") != std::string::npos);
  const auto asked =
      daemon::AnswerHeaders(context, HeadWith({{"Origin", "https://shop.example"}}, "OPTIONS"));
  CHECK(asked.find("\r\nAccess-Control-Allow-Methods: ") != std::string::npos);
  const auto other =
      daemon::AnswerHeaders(context, HeadWith({{"Origin", "https://shop.example.evil.example"}}));
  CHECK(other == "\r\nVary: Origin");
}

TEST_CASE("What nodes send each other is taken from no browser, by whatever name") {
  Api api;
  const char* const path = "/peer/v1/messages";
  for (const Headers& browser :
       std::vector<Headers>{{{"origin", "http://localhost:8000"}, {"host", "localhost:8000"}},
                            {{"sec-fetch-mode", "cors"}},
                            {{"sec-fetch-site", "same-origin"}}}) {
    CHECK(ProblemOf(api.Call("POST", path, "", browser)) == "403 foreign_origin");
  }
  CHECK(ProblemOf(api.Call("POST", path, "", {{"host", "db1"}})) == "503 unavailable");
}

TEST_CASE("Every answer names the cluster, and a request for another one does nothing") {
  Api api;
  MemberOf member(*net::NodeId::Parse(kOwnCluster));
  CHECK(daemon::AnswerHeaders(api.context, HeadWith({})).empty());
  api.context.peers = &member;
  CHECK(daemon::AnswerHeaders(api.context, HeadWith({})) ==
        "\r\nTrifecta-Cluster: " + std::string(kOwnCluster));

  const Headers own = {{"trifecta-cluster", std::string(kOwnCluster)}};
  const Headers other = {{"trifecta-cluster", std::string(kOtherCluster)}};
  CHECK(api.Call("PUT", "/api/v1/words/a", "", own).status == 200);
  CHECK(ProblemOf(api.Call("PUT", "/api/v1/words/b", "", other)) == "421 other_cluster");
  CHECK(ProblemOf(api.Call("DELETE", "/api/v1/words/a", "", other)) == "421 other_cluster");
  CHECK(ProblemOf(api.Call("POST", "/api/v1/bulk", "c\n", other)) == "421 other_cluster");
  CHECK(ProblemOf(api.Call("GET", "/live", "", other)) == "421 other_cluster");
  CHECK(api.Words() == "a");
}

TEST_CASE("A request for another cluster is told this one's name, unless it has a search key") {
  Api api;
  MemberOf member(*net::NodeId::Parse(kOwnCluster));
  api.context.peers = &member;
  api.token.Set(daemon::TokenLists{{"full"}, {}, {}, {"secret"}});
  for (const std::string& bearer : {std::string("full"), SignedKey("{}")}) {
    const net::Response refused = api.Call(
        "GET", "/search?q=a", "",
        {{"trifecta-cluster", std::string(kOtherCluster)}, {"authorization", "Bearer " + bearer}});
    CHECK(ProblemOf(refused) == "421 other_cluster");
    CHECK((refused.body.find("'words'") != std::string::npos) == (bearer == "full"));
  }
}

TEST_CASE("A preflight from an allowed origin is granted the headers that it requests") {
  daemon::SiteRules site;
  site.AllowOrigin("https://shop.example");
  const auto preflight = [&](std::string_view origin) {
    return site.CorsHeaders(HeadWith(
        {{"Origin", origin}, {"Access-Control-Request-Headers", "authorization,traceparent"}},
        "OPTIONS"));
  };
  const std::string lines = preflight("https://shop.example");
  CHECK(lines.ends_with("\r\nAccess-Control-Allow-Headers: authorization, traceparent"));
  CHECK(lines.find("\r\nVary: Access-Control-Request-Headers") != std::string::npos);
  CHECK(preflight("https://other.example") == "\r\nVary: Origin");
}

}  // namespace trifecta::test
