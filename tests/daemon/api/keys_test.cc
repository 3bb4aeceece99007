// Keys that a node signs, and keys that are revoked.
#include <string>
#include <vector>

#include "net/api/search_key.h"
#include "tests/daemon/api/shop_fixture.h"

namespace trifecta::test {
namespace {

struct KeysApi : ShopApi {
  KeysApi() { context.clock = &wall; }

  net::Response Create(std::string_view body, std::string_view name = "shop",
                       std::string_view bearer = "team") {
    return Call("POST", StrCat("/api/v1/collections/", name, "/keys"), body, AsBearer(bearer));
  }
  std::string NewKey(std::string_view body) {
    return std::string(Json(Create(body))["key"].string());
  }
  net::Response Search(std::string_view with, std::string_view name = "shop") {
    return Call("GET", StrCat("/api/v1/collections/", name, "/search?q=dri&key=", with));
  }
};

TEST_CASE("A node signs a key for one collection, with the tags and the lifetime of the request") {
  KeysApi api;
  const std::string key = api.NewKey(R"({"tags":["vendor=acme"],"ttl":60})");
  CHECK(api.Search(key).body.starts_with(R"({"results":["Drill"],)"));
  CHECK(ProblemOf(api.Search(key, "queries")) == "403 search_key_forbidden");
  const std::string unlimited = api.NewKey("");
  api.wall.Advance(std::chrono::seconds(62));
  CHECK(ProblemOf(api.Search(key)) == "401 invalid_search_key");
  CHECK(api.Search(unlimited).body.starts_with(R"({"results":["Drill","Drill bit"],)"));
}

TEST_CASE("Only who may write to a collection gets a key for it") {
  KeysApi api;
  CHECK(api.Create("{}", "shop", "full").status == 200);
  CHECK(ProblemOf(api.Create("{}", "shop", "viewer")) == "403 read_only_token");
  CHECK(ProblemOf(api.Create("{}", "shop", "reader")) == "403 read_only_token");
  CHECK(ProblemOf(api.Create("{}", "other")) == "403 token_out_of_scope");
  CHECK(ProblemOf(api.Create("{}", "shop", api.acme_key)) == "403 search_key_forbidden");
  CHECK(ProblemOf(api.Create("{}", "team-absent")) == "404 collection_not_found");
}

TEST_CASE("A request for a key that could be wider than it was meant, or useless, is refused") {
  KeysApi api;
  std::string many = R"({"tags":["a")";
  for (int i = 0; i < 20; ++i) StrAppend(&many, ",\"", i, std::string(200, 'x'), '"');
  for (const std::string& body : std::vector<std::string>{
           R"({"tags":[]})", R"({"tags":null})", R"({"tags":"a"})", R"({"tags":[1]})",
           R"({"tags":[""]})", R"({"tag":["a"]})", R"({"ttl":0})", R"({"ttl":-1})",
           R"({"ttl":1.5})", R"({"ttl":"1h"})", R"({"ttl":99999999999})", many + "]}"}) {
    INFO(body);
    CHECK(ProblemOf(api.Create(body)) == "422 invalid_key_request");
  }
  for (const char* body : {"{", "[]"}) CHECK(ProblemOf(api.Create(body)) == "400 bad_request");
  CHECK(api.Create(R"({"tags":["a"]})", "queries", "full").status == 422);
}

TEST_CASE("A key that a node signs for a query log gets only suggestions") {
  KeysApi api;
  api.Admin("PATCH", "shop", R"({"query_log":"team-log"})");
  const std::string key(Json(api.Create("{}", "team-log"))["key"].string());
  CHECK(api.Search(key, "team-log").status == 403);
  CHECK(api.Call("GET", "/api/v1/collections/team-log/suggest?q=&key=" + key).status == 200);
}

TEST_CASE("A node without a search secret says how to set one") {
  KeysApi api;
  api.token.Set(GENERATE("team", ""));
  const net::Response refused = api.Create("{}");
  CHECK(ProblemOf(refused) == "409 no_search_secret");
  CHECK_THAT(refused.body, Catch::Contains("search_key_file"));
}

TEST_CASE("A revoked key is refused although it was cached, and one with equal claims is not") {
  KeysApi api;
  const std::string leaked = api.NewKey("{}"), other = api.NewKey("{}");
  CHECK(api.Search(leaked).status == 200);
  api.token.Set(daemon::TokenLists{.all = {"full"},
                                   .read = {},
                                   .peer = {},
                                   .search_secrets = {"secret"},
                                   .revoked_keys = *net::ParseRevokedKeys(leaked)});
  CHECK_THAT(api.Search(leaked).body,
             Catch::Contains("invalid_search_key") && Catch::Contains("revoked"));
  CHECK(api.Search(leaked + "=").status == 401);
  CHECK(api.Call("POST", "/1/indexes/shop/query", "{}", AsBearer(leaked)).status == 401);
  CHECK(api.Search(other).status == 200);
  CHECK_THAT(api.Call("GET", "/metrics").body, Catch::Contains("\ntrifecta_revoked_keys 1\n"));
}

}  // namespace
}  // namespace trifecta::test
