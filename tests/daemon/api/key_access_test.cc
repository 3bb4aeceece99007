#include "daemon/api/credential.h"
#include "tests/daemon/api/api_fixture.h"
#include "tests/support/signed_key.h"

namespace trifecta::test {
namespace {

struct KeyedApi : Api {
  KeyedApi() {
    store.Put({"trial"});
    token.Set(daemon::TokenLists{{"full", "dotted.to.ken"}, {}, {}, {"secret"}});
  }

  net::Response Search(std::string_view parameters, std::string_view claims = "{}") {
    return Call("GET", StrCat("/search?q=t&key=", SignedKey(claims), parameters));
  }

  std::string CorsOf(std::string_view method, std::string_view path, std::string_view query) const {
    net::HttpHead head;
    head.method = method;
    head.path = path;
    head.query = query;
    head.headers = {{"origin", "https://shop.example"}};
    return daemon::AnswerHeaders(context, head);
  }
};

constexpr std::string_view kKeyForbidden = "403 search_key_forbidden";

TEST_CASE("A search key allows both search routes from any origin, as a parameter or a header") {
  KeyedApi api;
  const std::string key = SignedKey("{}");
  const Headers page = {{"origin", "https://shop.example"}, {"sec-fetch-site", "cross-site"}};
  Headers with_key = page;
  with_key.emplace_back("authorization", "Bearer " + key);
  for (const char* path : {"/search", "/api/v1/search"}) {
    CHECK(api.Call("GET", StrCat(path, "?q=t&key=", key), "", page).body ==
          R"({"results":["trial"]})");
    CHECK(api.Call("GET", StrCat(path, "?q=t"), "", with_key).body == R"({"results":["trial"]})");
    CHECK(ProblemOf(api.Call("GET", StrCat(path, "?q=t"), "", page)) == "403 foreign_origin");
    CHECK(ProblemOf(api.Call("GET", StrCat(path, "?q=t"))) == "401 unauthorized");
  }
}

TEST_CASE("A search key is refused on every other route that needs a token") {
  KeyedApi api;
  const std::string key = SignedKey("{}");
  std::vector<daemon::ApiRoute> routes = daemon::PublicRoutes();
  for (const daemon::ApiRoute& route : daemon::PeerRoutes()) routes.push_back(route);
  for (const daemon::ApiRoute& route : routes) {
    if (!route.gated || route.pattern == "/search" || route.pattern == "/api/v1/search") continue;
    if (route.pattern == "/1/indexes/*/queries" || route.pattern == "/1/indexes/*/query" ||
        route.pattern == "/1/indexes/*/facets/*/query")
      continue;
    INFO(route.method << " " << route.pattern);
    const Headers bearer = {{"authorization", "Bearer " + key}};
    if (route.pattern.starts_with(daemon::kAlgoliaPath)) {  // its errors have another form
      CHECK(api.Call(route.method, route.pattern, "", bearer).status == 403);
      continue;
    }
    CHECK(ProblemOf(api.Call(route.method, route.pattern, "", bearer)) == kKeyForbidden);
    CHECK(ProblemOf(api.Call(route.method, StrCat(route.pattern, "?key=", key))) == kKeyForbidden);
  }
  CHECK(api.Words() == "trial");
}

TEST_CASE("A partial search tells a token where it has skipped entries, but not a search key") {
  KeyedApi api;
  api.store.FailReads({StatusCode::kDataDamaged, "base-7: checksum at byte 4096"});
  CHECK(api.Search("&partial=true").body == R"({"results":[],"complete":false,"missing":[""]})");
  CHECK(api.Call("GET", "/search?q=t&partial=true", "", {{"authorization", "Bearer full"}}).body ==
        R"({"results":[],"complete":false,"missing":["t"]})");
}

TEST_CASE(
    "A search key allows neither paging nor more than 100 results, however they are spelled") {
  KeyedApi api;
  CHECK(api.Search("&limit=100&fold=true&typos=auto&weights=true").status == 200);
  for (const char* parameters :
       {"&limit=101", "&limit=%31%30%31", "&%6Cimit=1000", "&limit=5&limit=101", "&after=0:t",
        "&after", "&%61fter=t", "&order=weight", "&generation=1"}) {
    INFO(parameters);
    CHECK(ProblemOf(api.Search(parameters)) == kKeyForbidden);
  }
  for (const char* parameters : {"&limit=+101", "&limit=%2B101", "&limit=18446744073709551717"}) {
    CHECK(ProblemOf(api.Search(parameters)) == "400 bad_request");
  }
}

TEST_CASE("A key for a named collection or for tags does not search the default collection") {
  KeyedApi api;
  for (const char* claims :
       {R"({"collection":"shop"})", R"({"collection":""})", R"({"tags":["a=b"]})"}) {
    CHECK(ProblemOf(api.Search("", claims)) == kKeyForbidden);
  }
}

TEST_CASE("An invalid search key gets 401 and is not quoted, even beside a valid token") {
  KeyedApi api;
  for (const std::string& key :
       {SignedKey("{}", "other"), SignedKey(R"({"exp":1})"), std::string("nonsense")}) {
    const net::Response refused =
        api.Call("GET", "/search?q=t&key=" + key, "", {{"authorization", "Bearer full"}});
    CHECK(ProblemOf(refused) == "401 invalid_search_key");
    CHECK(refused.body.find(key) == std::string::npos);
  }
}

TEST_CASE("Tokens keep their rights on a node that accepts search keys") {
  KeyedApi api;
  for (const char* bearer : {"Bearer full", "Bearer dotted.to.ken"}) {
    CHECK(api.Call("GET", "/search?order=asc", "", {{"authorization", bearer}}).status == 200);
  }
}

TEST_CASE("Removing a secret revokes its keys, and a node without secrets ignores the parameter") {
  KeyedApi api;
  api.token.Set(daemon::TokenLists{{"full"}, {}, {}, {"newer", "secret"}});
  CHECK(api.Search("").status == 200);
  api.token.Set(daemon::TokenLists{{"full"}, {}, {}, {"newer"}});
  CHECK(ProblemOf(api.Search("")) == "401 invalid_search_key");
  api.token.Set("full");
  CHECK(ProblemOf(api.Search("")) == "401 unauthorized");
  api.token.Set("");
  CHECK(api.Search("&limit=1000").status == 200);
}

TEST_CASE("Pages of any origin may read the response to a search with a key, and no other") {
  KeyedApi api;
  const auto is_open = [&](std::string_view method, std::string_view path, std::string_view query) {
    return api.CorsOf(method, path, query).find("Allow-Origin: *") != std::string::npos;
  };
  CHECK(is_open("GET", "/search", "key=a.b.c"));
  CHECK(is_open("OPTIONS", "/api/v1/search", "q=t"));
  CHECK_FALSE(is_open("GET", "/search", "q=t"));
  CHECK_FALSE(is_open("GET", "/metrics", "key=a.b.c"));
  CHECK_FALSE(is_open("OPTIONS", "/api/v1/words", ""));
  // Two Access-Control-Allow-Origin lines would make the browser reject the response.
  api.context.site.AllowOrigin("https://shop.example");
  CHECK_FALSE(is_open("GET", "/search", "key=a.b.c"));
  CHECK(api.CorsOf("GET", "/search", "key=a.b.c").find("Origin: https://shop") !=
        std::string::npos);
}

TEST_CASE("A logged query keeps everything but its search keys") {
  CHECK(daemon::WithoutCredentials("q=key&key=a.b.c&monkey=1") == "q=key&key=REDACTED&monkey=1");
  CHECK(daemon::WithoutCredentials("%6Bey=a&%zz&key=b") == "%6Bey=REDACTED&%zz&key=REDACTED");
  CHECK(daemon::WithoutCredentials("key") == "key");
  CHECK(daemon::WithoutCredentials("q=a?key=" + SignedKey("{}")) == "q=REDACTED");
}

}  // namespace
}  // namespace trifecta::test
