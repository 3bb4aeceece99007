// Algolia's routes, for the index "Team-A" unless a path names another.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "storage/json/json_source.h"
#include "tests/daemon/api/shop_fixture.h"

namespace trifecta::test {

struct IndexApi : ShopApi {
  // A path without a leading slash lies under /1/indexes/.
  net::Response Send(std::string_view method, std::string_view path, std::string_view body = {}) {
    return Call(method, StrCat(path.starts_with('/') ? "" : "/1/indexes/", path), body,
                {{"x-algolia-api-key", credential}});
  }
  std::string Must(std::string_view method, std::string_view path, std::string_view body = {}) {
    const net::Response response = Send(method, path, body);
    INFO(method << " " << path << " " << response.body);
    REQUIRE(response.status == 200);
    return response.body;
  }
  // "400 its message".
  std::string Refusal(std::string_view method, std::string_view path, std::string_view body = {}) {
    const net::Response response = Send(method, path, body);
    return StrCat(response.status, ' ', Json(response)["message"].string());
  }

  void Save(const std::vector<std::string>& records, std::string_view index = "Team-A") {
    std::vector<std::string> requests;
    requests.reserve(records.size());
    for (const std::string& record : records)
      requests.push_back(StrCat(R"({"action":"addObject","body":)", record, '}'));
    Must("POST", StrCat(index, "/batch"), StrCat(R"({"requests":[)", StrJoin(requests, ","), "]}"));
  }
  // Each has its number as `n`, and a fifth of that as `group`.
  void SaveNumbered(size_t count, std::string_view name, std::string_view index = "Team-A") {
    std::vector<std::string> records;
    records.reserve(count);
    for (size_t n = 0; n < count; ++n) {
      records.push_back(StrCat(R"({"objectID":")", 1000 + n, R"(","name":")", name, R"(","n":)", n,
                               R"(,"group":)", n / 5, '}'));
    }
    Save(records, index);
  }
  void Set(std::string_view settings, std::string_view index = "Team-A") {
    Must("PUT", StrCat(index, "/settings"), StrCat('{', settings, '}'));
  }
  JsonValue Query(std::string_view parameters, std::string_view index = "Team-A") {
    return *ParseJson(Must("POST", StrCat(index, "/query"), StrCat('{', parameters, '}')));
  }
  static std::string IdsOf(const JsonValue& result) {
    std::vector<std::string_view> ids;
    for (const auto& hit : result["hits"].array()) ids.push_back(hit["objectID"].string());
    return StrJoin(ids, " ");
  }
  std::string Ids(std::string_view parameters = "", std::string_view index = "Team-A") {
    return IdsOf(Query(parameters, index));
  }
  std::string Native(std::string_view target) {
    return Call("GET", StrCat("/api/v1/collections/", target), {}, AsBearer("full")).body;
  }
  std::string Fields(std::string_view collection = "team-a") {
    return std::string(JsonMember(Native(collection), "fields"));
  }
  bool Exists(std::string_view index) {
    return Send("GET", StrCat(index, "/settings")).status == 200;
  }

  std::string credential = "full";
};

inline auto Says(std::string_view status, const char* words) {
  return Catch::Predicate<std::string>(
      [status, words](const std::string& text) {
        return text.starts_with(status) && text.find(words) != std::string::npos;
      },
      StrCat(status, " with ", words));
}

}  // namespace trifecta::test
