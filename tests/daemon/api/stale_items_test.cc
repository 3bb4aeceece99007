// Searches while stored items have yet to follow their fields, and the items of earlier releases.
#include <string>
#include <string_view>

#include "tests/daemon/api/former_fixture.h"

namespace trifecta::test {
namespace {

using Catch::Contains;

struct StaleApi : FormerApi {
  net::Response Search(std::string_view query) {
    return Call("GET", StrCat("/api/v1/collections/team-a/search?timeout=300ms&", query), {},
                AsBearer("full"));
  }
  // Leaves the item stale as release 0.7.0 did, and then switches the protocol.
  void Upgrade(std::string_view former_roles, std::string_view roles) {
    UseProtocol(net::kProtocolFloor);
    Create(former_roles);
    SetRoles(roles);
    UseProtocol(net::kProtocolVersion);
    Keep();
  }
  std::string StaleItems() { return std::string(Admin("GET", "team-a")["stale_items"].string()); }
};

TEST_CASE_METHOD(StaleApi, "a key sees no path that has lost its role, even in a stale item") {
  const std::string_view role = kFormerRoles[GENERATE(range(size_t{0}, std::size(kFormerRoles)))];
  const std::string_view records = GENERATE("true", "false");
  CAPTURE(role, records);
  Create(role, records);
  if (GENERATE(false, true)) SetRoles(R"("value":"*")");
  SetRoles(R"("value":"price")");
  CheckShowsNoSecret();
  CHECK_THAT(Found("q="), Contains(R"("id":"1")"));
  for (const char* probe : {"q=&tag=c%3D7654321", "q=&near=12.3456,7&within=10", "q=7654321"}) {
    if (!role.starts_with(R"("search")")) CHECK(Found(probe) == "[]");
  }
}

TEST_CASE_METHOD(StaleApi, "only a search that uses a new role waits for the stale items") {
  Create(R"("tags":["price"],"numbers":["price"])");
  SetRoles(R"("tags":["price","cost"],"numbers":["price","cost"],"location":"home")");
  const char* const query =
      GENERATE("tag=cost%3D7654321&total=true", "not_tag=cost%3D1", "facet=cost", "sort=cost",
               "range=cost%3D1..", "near=12,7&within=100000");
  const net::Response early = Search(query);
  CHECK(early.status == 503);
  CHECK_THAT(early.body, Contains("is new, and some items of collection 'team-a' lack it"));
  CHECK_THAT(Search("q=lamp&tag=price%3D5&sort=price").body, Contains(R"(["Lamp"])"));
  Load();
  CHECK_THAT(Search(query).body, Contains(R"(["Lamp"])"));
}

TEST_CASE_METHOD(StaleApi, "a change of the weight or the order hides no item") {
  Create(GENERATE(R"("weight":"cost")", R"("order":["-cost"])"));
  SetRoles(StrCat(R"("weight":"price")", GENERATE("", R"(,"hidden":["cost"])")));
  CHECK(Found("q=lamp", "results") == R"(["Lamp"])");
  CheckShowsNoSecret();
}

TEST_CASE_METHOD(StaleApi, "fields cannot keep the stored items as they are") {
  Create(R"("value":"cost")");
  const auto change = [this](std::string_view fields) {
    return Call("PATCH", "/api/v1/collections/team-a", StrCat(R"({"fields":)", fields, '}'),
                AsBearer("full"));
  };
  CHECK(change(FieldsWith(R"("rederive":false)")).status == 400);
  CHECK(change(R"({"id":"name","text":"name"})").status == 409);
  CHECK(change(FieldsWith(R"("rederive":true)")).status == 200);
}

TEST_CASE_METHOD(StaleApi, "stale items of 0.7.0 are derived if that shows and discards nothing") {
  Upgrade(R"("value":"cost","tags":["price"])", R"("tags":["price"],"search":["maker.city"])");
  CHECK(StaleItems().empty());
  CHECK(Admin("GET", "team-a/derivation")["stale"].number() == 1);
  CheckShowsNoSecret();
}

TEST_CASE_METHOD(StaleApi, "other stale items of 0.7.0 are kept until the owner asks") {
  Upgrade(R"("value":"cost")",
          GENERATE(R"("tags":["price"])", R"("tags":["price"],"discard":["maker"])"));
  CHECK(StaleItems() == "keep");
  CheckShowsNoSecret();
  CHECK(Found("q=lamp", "results") == R"(["Lamp"])");
  CHECK_THAT(Search("tag=price%3D5").body, Contains("stale_items derive"));
  CHECK_THAT(Native("team-a/items/1?records=true"), Contains("marker@x"));
  if (GENERATE(false, true)) {
    Admin("PATCH", "team-a", R"({"stale_items":"derive"})");
  } else {
    SetRoles(R"("value":"price")");
  }
  Keep();
  CHECK(StaleItems().empty());
}

TEST_CASE_METHOD(StaleApi, "after an upgrade, no key finds an item by an edit of unknown source") {
  UseProtocol(net::kProtocolFloor);
  Create(StrCat('"', GENERATE("hidden", "discard"), R"(":["contact"])"));
  Admin("POST", "team-a/items",
        R"({"id":"1","text":"Lamp","aliases":["marker"],"record":{"sku":"1","name":"Lamp"},)"
        R"("origin":{"edited":["aliases"]}})");
  UseProtocol(net::kProtocolVersion);
  Keep();
  CHECK(Found("q=marker") == "[]");
  CHECK(Found("q=lamp", "results") == R"(["Lamp"])");
  CheckShowsNoSecret();
  CHECK_THAT(Native("team-a/items/1"), Contains("marker"));
}

TEST_CASE_METHOD(StaleApi, "a former value that now only orders the items is withheld") {
  Create(R"("value":"cost")");
  SetRoles(R"("order":["-cost"])");
  CheckShowsNoSecret();
}

TEST_CASE_METHOD(StaleApi, "a patch of a whole record leaves its item derived") {
  Create(R"("value":"*","tags":["price"])");
  Admin("PATCH", "team-a/items/1", R"({"value":{"price":6}})");
  CHECK(Found("tag=price%3D6", "results") == R"(["Lamp"])");
}

TEST_CASE_METHOD(StaleApi, "a record that is written before the sweep keeps no former weight") {
  Create(GENERATE(R"("weight":"cost")", R"("order":["-cost"])"));
  SetRoles(R"("value":"price")");
  Load();
  CHECK(Admin("GET", "team-a/items/1")["weight"].number() == 0);
}

TEST_CASE_METHOD(StaleApi, "a replacement keeps only the clicks of a weight that loses its role") {
  Create(R"("weight":"cost")");
  Admin("POST", "team-a/items", R"({"id":"1","increment":3})");
  const std::string fields = FieldsWith(R"("value":"price")");
  const std::string generation(Admin("POST", "team-a/generations")["generation"].string());
  Load(StrCat("&generation=", generation, "&fields=", net::PercentEncode(fields)));
  Admin("POST", "team-a/publish",
        StrCat(R"({"generation":")", generation, R"(","fields":)", fields, '}'));
  CHECK(Admin("GET", "team-a/items/1")["weight"].number() == 3);
}

TEST_CASE_METHOD(StaleApi, "a block and an unblock release no part of an item without a record") {
  Create(R"("value":"cost")", "false");
  SetRoles(R"("value":"price")");
  for (const char* body : {R"({"id":"1","blocked":true})", R"({"id":"1","blocked":false})"})
    Admin("POST", "team-a/items", body);
  CHECK(Found("q=lamp", "results") == R"(["Lamp"])");
  CheckShowsNoSecret();
}

}  // namespace
}  // namespace trifecta::test
