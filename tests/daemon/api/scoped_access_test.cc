// Scoped tokens, and keys for several collections.
#include <csignal>
#include <fstream>
#include <set>
#include <string>
#include <vector>

#include "daemon/api/collection_request.h"
#include "tests/daemon/api/shop_fixture.h"
#include "tests/support/daemon_process.h"
#include "tests/support/raw_client.h"

namespace trifecta::test {
namespace {

constexpr std::string_view kOutOfScope = "403 token_out_of_scope";

TEST_CASE("A scoped token may use exactly the routes of its collections") {
  // A route that is not under a collection must be listed here, and tested, to be open.
  const std::set<std::string_view> checked_by_handler = {
      "/api/v1/collections", "/1/indexes/*/queries", "/1/indexes/*/query",
      "/1/indexes/*/facets/*/query",
      // These are tested in index_routes_test.cc.
      "/1/indexes", "/1/indexes/*/objects", "/1/keys/*"};
  ShopApi api;
  std::vector<daemon::ApiRoute> routes = daemon::PublicRoutes();
  for (const daemon::ApiRoute& route : daemon::PeerRoutes()) routes.push_back(route);
  for (const daemon::ApiRoute& route : routes) {
    if (!route.gated || (checked_by_handler.contains(route.pattern) &&
                         route.resource == daemon::Resource::kCollections))
      continue;
    INFO(route.method << " " << route.pattern);
    const auto call = [&](std::string_view token, std::string_view name) {
      std::string path(route.pattern);
      if (const size_t star = path.find('*'); star != path.npos) path.replace(star, 1, name);
      return api.Call(route.method, path, "", AsBearer(token));
    };
    if (route.pattern.starts_with("/1/indexes/")) {
      for (const char* own : {"shop", "%53HOP", "Team-a"}) CHECK(call("team", own).status != 403);
      for (const char* other : {"shop2", "Sho", "shop%2F"})
        CHECK(call("team", other).status == 403);
      CHECK(call("team", "*").status == (route.pattern.ends_with("*/batch") ? 400 : 403));
      const bool writes = route.right == net::Permission::kWrite || route.streams_body;
      CHECK((call("viewer", "shop").status == 403) == writes);
      continue;
    }
    if (!route.pattern.starts_with(daemon::kCollectionsPath)) {
      CHECK(ProblemOf(call("team", "shop")) == kOutOfScope);
      continue;
    }
    const auto is_admitted = [](const net::Response& response) {
      return response.status != 401 && response.status != 403;
    };
    for (const char* own : {"shop", "%73hop", "team-", "team-a"})
      CHECK(is_admitted(call("team", own)));
    for (const char* other : {"shop2", "sho", "team", "Shop", "shop%2F"})
      CHECK(ProblemOf(call("team", other)) == kOutOfScope);
    CHECK(ProblemOf(call("viewer", "queries")) == kOutOfScope);  // exists, unlike those above
    if (route.method == "GET" || route.pattern.ends_with("/search")) {
      CHECK(is_admitted(call("team", "queries")));
    } else {
      CHECK(ProblemOf(call("team", "queries")) == "403 read_only_token");
    }
  }
}

TEST_CASE("The pattern * covers neither the default collection nor the status page") {
  ShopApi api;
  api.token.Set(
      daemon::TokenLists{{"full"}, {}, {"peer"}, {}, *daemon::ParseScopedTokens("t write *")});
  CHECK(api.Call("GET", "/api/v1/collections/shop", "", AsBearer("t")).status == 200);
  CHECK(ProblemOf(api.Call("GET", "/search", "", AsBearer("t"))) == kOutOfScope);
  CHECK(api.Call("GET", "/", "", AsBearer("t")).body.find(api.context.node_id) ==
        std::string::npos);
}

TEST_CASE("A scoped token lists only its collections, once each and in pages that join up") {
  ShopApi api;
  for (const char* name : {"a", "shop2", "team", "team-a", "team-b", "z"}) api.Admin("PUT", name);
  api.token.Set(daemon::TokenLists{
      {"full"}, {}, {}, {}, *daemon::ParseScopedTokens("t read team-* shop team-a quer")});
  const auto list = [&](std::string_view query) {
    const auto page =
        Json(api.Call("GET", StrCat("/api/v1/collections?", query), "", AsBearer("t")));
    std::string names;
    for (const auto& one : page["collections"].array())
      StrAppend(&names, one["name"].string(), " ");
    return StrCat(names, ">", page["next"].string());
  };
  CHECK(list("") == "shop team-a team-b >");
  CHECK(list("limit=1") == "shop >shop");
  CHECK(list("limit=1&after=shop") == "team-a >team-a");
  CHECK(list("limit=1&after=team-a") == "team-b >");
  CHECK(list("q=te") == "team-a team-b >");
  CHECK(list("q=team-b") == "team-b >");
  CHECK(list("q=shop2") == ">");
}

TEST_CASE("A key for several collections searches those and no other") {
  ShopApi api;
  const auto search = [&](std::string_view path) {
    return api.Call("GET", StrCat(path, "/search?key=", api.key)).status;
  };
  CHECK(search("/api/v1/collections/shop") == 200);
  CHECK(search("/api/v1/collections/queries") == 200);
  CHECK(search("/api/v1/collections/other") == 403);
  CHECK(search("/api/v1") == 403);
  for (const daemon::ApiRoute& route : daemon::PublicRoutes()) {
    std::string path(route.pattern);
    if (!path.starts_with(daemon::kCollectionsPath) || path.ends_with("/search") ||
        path.ends_with("/click") || path.ends_with("/tags") || path.ends_with("/suggest"))
      continue;
    path.replace(path.find('*'), 1, "shop");
    CHECK(ProblemOf(api.Call(route.method, path, "", AsBearer(api.key))) ==
          "403 search_key_forbidden");
  }
  api.key = SignedKey(R"({"collection":["sh*",""]})");
  CHECK(search("/api/v1/collections/shop") == 403);
  CHECK(search("/api/v1") == 403);
}

TEST_CASE("SIGHUP reloads scoped tokens, and a broken file changes nothing") {
  const TempDir folder;
  std::ofstream(folder.File("token")) << "full\n";
  std::ofstream(folder.File("teams")) << "s3cret read a\n";
  DaemonProcess node(
      {"", {"--token-file", folder.File("token"), "--scoped-token-file", folder.File("teams")}});
  REQUIRE(node.running());
  const auto status = [&](std::string_view method,
                          std::string_view path = "/api/v1/collections/a") {
    return RawClient(node.port()).Ask(method, path, "Authorization: Bearer s3cret\r\n").status;
  };
  const auto reload = [&](const char* lines, const char* logged) {
    std::ofstream(folder.File("teams")) << lines;
    node.process().Signal(SIGHUP);
    REQUIRE_FALSE(node.process().WaitForError(logged).empty());
  };
  CHECK(status("PUT") == 403);
  CHECK(status("GET", "/no-such-route") == 403);
  reload("s3cret write a\n", "reloaded: 1 changed");
  CHECK(status("PUT") == 200);
  reload("\nread s3cret a\n", "teams: line 2: expected TOKEN");
  CHECK(status("PUT") == 200);
  CHECK(node.Stop().error.find("s3cret") == std::string::npos);
}

}  // namespace

}  // namespace trifecta::test
