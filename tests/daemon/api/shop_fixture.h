// The API with a few products and every kind of credential.
#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "daemon/config/scoped_tokens.h"
#include "storage/base/text.h"
#include "tests/daemon/api/api_fixture.h"
#include "tests/support/signed_key.h"

namespace trifecta::test {

inline Headers AsBearer(std::string_view token) {
  return {{"authorization", StrCat("Bearer ", token)}};
}

struct ShopApi : Api {
  ShopApi() {
    token.Set(daemon::TokenLists{
        {"full"},
        {"reader"},
        {},
        {"secret"},
        *daemon::ParseScopedTokens("team write shop team-*\nteam read queries\nviewer read shop")});
    Admin("PUT", "shop", R"({"type":"items","ranking":"weight","clicks":true})");
    AddProduct(
        R"({"id":"1","text":"Drill","weight":30,"tags":["vendor=acme","sale"],"value":{"price":5.50}})");
    AddProduct(R"({"id":"2","text":"Drill bit","weight":20,"tags":["vendor=Big Co","size=-1"]})");
    AddProduct(R"({"id":"3","text":"Saw","weight":10,"tags":["vendor=acme"],"aliases":["blade"]})");
    Admin("POST", "queries/words", R"({"word":"drill press","weight":7})");
  }

  // A request under /api/v1/collections/ that must succeed.
  JsonValue Admin(std::string_view method, std::string_view target, std::string_view body = {}) {
    const net::Response response =
        Call(method, StrCat("/api/v1/collections/", target), body, AsBearer("full"));
    INFO(response.body);
    REQUIRE(response.status == 200);
    return Json(response);
  }
  void AddProduct(std::string_view item) { Admin("POST", "shop/items", item); }

  std::string key = SignedKey(R"({"collection":["shop","queries","absent"]})");
  const std::string acme_key =
      SignedKey(R"({"collection":["shop","queries"],"tags":["vendor=acme"]})");
  const Headers foreign_page = {{"origin", "https://shop.example"}};
};

}  // namespace trifecta::test
