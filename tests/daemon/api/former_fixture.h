// One item, and the changes of the fields that have made it. No sweeper derives it again.
#pragma once

#include <string>
#include <string_view>

#include "daemon/collections/catalog_keeper.h"
#include "storage/json/json_source.h"
#include "tests/daemon/api/index_fixture.h"

namespace trifecta::test {

struct FormerApi : IndexApi {
  static constexpr std::string_view kLamp =
      R"({"sku":"1","name":"Lamp","price":5,"cost":7654321,"home":"12.3456,7",)"
      R"("maker":{"email":"marker@x","city":"Ulm"}})";

  static std::string FieldsWith(std::string_view roles) {
    return StrCat(R"({"id":"sku",)", roles.starts_with(R"("text")") ? "" : R"("text":"name",)",
                  roles, '}');
  }
  void Create(std::string_view roles, std::string_view records = "true") {
    Admin("PUT", "team-a",
          StrCat(R"({"type":"items","ranking":"relevance","records":)", records, R"(,"fields":)",
                 FieldsWith(roles), '}'));
    Load();
  }
  void SetRolesAsRelease5(std::string_view roles) {
    SetAsRelease5("team-a",
                  {{"ranking", "relevance"},
                   {"fields", *net::kFieldsSetting.Parse(*ParseJson(FieldsWith(roles)))}});
  }
  void Load(std::string_view query = "") {
    Headers headers = AsBearer("full");
    headers.emplace_back("content-type", "application/x-ndjson");
    REQUIRE(
        Call("POST", StrCat("/api/v1/collections/team-a/bulk?records=true", query), kLamp, headers)
            .status == 200);
  }
  void SetRoles(std::string_view roles) {
    Admin("PATCH", "team-a", StrCat(R"({"fields":)", FieldsWith(roles), '}'));
  }
  std::string Visit(std::string_view target, std::string_view body = {}) {
    const net::Response response = Call(body.empty() ? "GET" : "POST", target, body,
                                        AsBearer(SignedKey(R"({"collection":["team-a"]})")));
    INFO(response.body);
    REQUIRE(response.status == 200);
    return response.body;
  }
  std::string Found(std::string_view query, std::string_view member = "items") {
    return std::string(
        JsonMember(Visit(StrCat("/api/v1/collections/team-a/search?", query)), member));
  }
  std::string Withheld() { return std::string(JsonMember(Native("team-a"), "withheld")); }
  void CheckShowsNoSecret() {
    const std::string all =
        Visit("/api/v1/collections/team-a/search?q=&weights=true&values=true&facet=c&limit=1") +
        Visit("/api/v1/collections/team-a/search?q=lamp&explain=true") +
        Visit("/api/v1/collections/team-a/tags?name=c") +
        Visit("/1/indexes/team-a/query", R"({"query":"lamp","getRankingInfo":true})");
    for (const char* secret : {"marker", "7654321", "12.3456"})
      CHECK_THAT(all, !Catch::Contains(secret));
  }
  // Lets the keeper act on what it watches.
  void Keep() {
    for (int step = 0; step < 4; ++step, now += 700'000) keeper.Step();
  }

  const std::string_view hidden = R"("hidden":["cost","home","maker.email"])";
  replication::Millis now = 0;
  daemon::CatalogKeeper keeper{&store, coordinator.get(), &coordinator->collections(),
                               [this] { return now; }};
};

inline constexpr const char* kFormerRoles[] = {
    R"("value":"cost")",           R"("value":"maker")",
    R"("value":["cost","price"])", R"("value":"*")",
    R"("weight":"cost")",          R"("order":["-cost"])",
    R"("location":"home")",        R"("aliases":["maker.email"])",
    R"("text":["name","cost"])",   R"("tags":["c=cost"])",
    R"("tags":["cost"])",          R"("details":["maker.email"])",
    R"("search":["maker"])",       R"("search":"*")"};

}  // namespace trifecta::test
