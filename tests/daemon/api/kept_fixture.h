// A collection that keeps records, for tests of uploads and previews.
#pragma once

#include <string>
#include <string_view>

#include "storage/json/json_source.h"
#include "tests/daemon/api/shop_fixture.h"

namespace trifecta::test {

struct KeptApi : ShopApi {
  KeptApi() { Admin("PUT", "team-a", R"({"type":"items","fields":{"id":"sku","text":"name"}})"); }

  net::Response Post(std::string_view target, std::string_view body,
                     const char* type = "application/octet-stream", const char* bearer = "full") {
    Headers headers = AsBearer(bearer);
    headers.emplace_back("content-type", type);
    return Call("POST", StrCat("/api/v1/collections/", target), body, headers);
  }
  std::string Get(std::string_view target) {
    return Call("GET", StrCat("/api/v1/collections/", target), {}, AsBearer("full")).body;
  }
  void SetFields(std::string_view fields) {
    Admin("PATCH", "team-a", StrCat(R"({"fields":)", fields, '}'));
  }
  net::Response AsVisitor(std::string_view method, std::string_view target,
                          std::string_view body = {}) {
    return Call(method, target, body, AsBearer(SignedKey(R"({"collection":["team-a"]})")));
  }
  static std::string Part(const net::Response& response, std::string_view name) {
    return std::string(JsonMember(response.body, name));
  }
};

}  // namespace trifecta::test
