// What a node serves while its ring has the protocol of an older release.
#include <string>

#include "tests/daemon/api/index_fixture.h"

namespace trifecta::test {
namespace {

struct OlderRing : IndexApi {
  OlderRing() {
    Admin("PUT", "team-a",
          R"({"type":"items","fields":{"id":"id","text":"name","numbers":["price"]}})");
    Admin("POST", "team-a/items", R"({"id":"1","text":"Lamp","tags":["a=b"],"weight":1})");
    generation = Admin("POST", "team-a/generations")["generation"].string();
  }
  net::Response Ask(std::string_view method, std::string_view target, std::string_view body = {}) {
    Headers headers = AsBearer("full");
    headers.emplace_back("content-type", "application/json");
    return Call(method, StrCat("/api/v1/collections/", target), body, headers);
  }
  std::string Stored() {
    return Words() + Words(kCatalogLead) + Words(kCollectionsLead) + Words(kSynonymsLead) +
           Native("team-a") + Native("team-a/items/1");
  }

  std::string generation;
};

struct BelowFloor : OlderRing {
  BelowFloor() {
    UseProtocol(static_cast<net::ProtocolVersion>(GENERATE(range(1, int{net::kProtocolFloor}))));
  }
};

struct BeforeSwitch : OlderRing {
  // The node "old:1" runs a previous release that knows only this much.
  void AddOldNode(const net::Vocabulary& of_floor) {
    UseProtocol(net::kProtocolFloor);
    replication::ClusterView mixed = *gate.view();
    mixed.nodes.push_back({2, {}, "old:1", "", true, 0, net::kProtocolFloor});
    mixed.of_floor = of_floor;
    gate.Install(std::make_shared<const replication::ClusterView>(mixed));
  }
  void CheckAwaitsSwitch(std::string_view method, std::string_view target, std::string_view body) {
    CAPTURE(method, target, body);
    const std::string stored = Stored();
    const net::Response refused = Ask(method, target, body);
    CHECK(ProblemOf(refused) == "503 unavailable");
    CHECK(Json(refused)["detail"].string().ends_with("these nodes: old:1"));
    CHECK(Stored() == stored);
  }

  net::Vocabulary known = net::kFloorVocabulary;
};

TEST_CASE_METHOD(BelowFloor, "below the floor, every read is served") {
  for (const char* target : {"team-a", "team-a/items/1", "team-a/synonyms", "team-a/pins",
                             "team-a/derivation", "team-a/tags?name=a", "team-a/search?sort=price"})
    CHECK(Ask("GET", target).status == 200);
  const net::Response found =
      Ask("GET", "team-a/search?q=lanp&ranking=relevance&not_tag=c&facet=a&total=true");
  CHECK(Json(found)["total"].number() == 1);
}

TEST_CASE_METHOD(BelowFloor, "below the floor, every write is refused, and stores nothing") {
  const std::string stored = Stored();
  for (const net::Response& response :
       {Call("PUT", "/api/v1/words/a", "", AsBearer("full")),
        Call("POST", "/api/v1/bulk", "a\n", AsBearer("full")),
        Ask("POST", "team-a/items", R"({"id":"2","text":"Desk","weight":1})"),
        Ask("DELETE", "team-a/items/1"), Ask("PATCH", "team-a/items/1", R"({"text":"Desk"})"),
        Ask("POST", "team-a/items", R"({"id":"1","increment":1})"),
        Ask("POST", "team-a/bulk?records=true", R"([{"id":"1","name":"Desk"}])"),
        Ask("PATCH", "team-a", R"({"clicks":true})"), Ask("PUT", "team-b"), Ask("DELETE", "team-a"),
        Ask("PUT", "team-b/words/a"), Ask("PUT", "team-a/synonyms", R"({"synonyms":[["a","b"]]})"),
        Ask("POST", "team-a/generations?temporary=true"),
        Ask("POST", "team-a/publish?force=true",
            StrCat(R"({"generation":")", generation, R"("})"))})
    CHECK(ProblemOf(response) == "503 unavailable");
  CHECK(Send("POST", "New", "{}").status == 503);
  CHECK(Stored() == stored);
}

TEST_CASE_METHOD(BeforeSwitch, "a setting that the previous release lacks awaits the switch") {
  known.settings = static_cast<size_t>(&net::kMaxLossSetting - net::kSettings);
  AddOldNode(known);
  CheckAwaitsSwitch("PATCH", "team-a", R"({"max_loss":0.5})");
  CheckAwaitsSwitch("PUT", "team-b", R"({"max_loss":0.5})");
  CheckAwaitsSwitch("POST", "team-a/generations?temporary=true", R"({"max_loss":0.5})");
  CheckAwaitsSwitch("POST", "team-a/publish?force=true",
                    StrCat(R"({"max_loss":0.5,"generation":")", generation, R"("})"));
  CHECK(Ask("PATCH", "team-a", R"({"key_reach":5})").status == 200);
  UseProtocol(net::kProtocolVersion);
  CHECK(Ask("PATCH", "team-a", R"({"max_loss":0.5})").status == 200);
}

TEST_CASE_METHOD(BeforeSwitch, "suggestions, their minimum and blocked terms await the switch") {
  AddOldNode(known);
  CheckAwaitsSwitch("GET", "team-a/suggest?q=la", "");
  CheckAwaitsSwitch("PATCH", "team-a", R"({"min_weight":2})");
  CheckAwaitsSwitch("PUT", "team-a/blocked-terms", R"({"blocked_terms":["a"]})");
  UseProtocol(net::kProtocolVersion);
  CHECK(Ask("GET", "team-a/suggest?q=la").status == 200);
}

TEST_CASE_METHOD(BeforeSwitch, "an exact match leaves only other spellings after the switch") {
  for (const char* text : {"Terminal", "Terminus", "Tarminel"})
    Admin("POST", "team-a/items", StrCat(R"({"id":")", text, R"(","text":")", text, R"("})"));
  const auto found = [this] {
    return std::string(JsonMember(Native("team-a/search?q=terminal"), "results"));
  };
  AddOldNode(known);
  CHECK(found() == R"(["Terminal","Terminus","Tarminel"])");
  UseProtocol(net::kProtocolVersion);
  CHECK(found() == R"(["Terminal","Tarminel"])");
}

TEST_CASE_METHOD(BeforeSwitch, "only a later page is long, and only after the switch") {
  std::string lines;
  for (int i = 0; i < 1'200; ++i) StrAppend(&lines, 'w', i, '\n');
  REQUIRE(Call("POST", "/api/v1/bulk", lines, AsBearer("full")).status == 200);
  const auto search = [this](std::string_view query) {
    return Call("GET", StrCat("/search?q=w&", query), "", AsBearer("full"));
  };
  CHECK(search("limit=1001").status == 400);
  CHECK(search("limit=100001&after=0:w0").status == 400);
  AddOldNode(known);
  CHECK(Json(search("limit=100000&after=0:w0"))["results"].array().size() == 1'000);
  UseProtocol(net::kProtocolVersion);
  CHECK(Json(search("limit=100000&after=0:w0"))["results"].array().size() == 1'199);
}

TEST_CASE_METHOD(BeforeSwitch, "a member that the previous release lacks awaits the switch") {
  known.item_members = kNumbersMember.number - 1;
  AddOldNode(known);
  constexpr std::string_view kDesk = R"({"id":"2","text":"Desk","weight":1,"numbers":{"n":1}})";
  CheckAwaitsSwitch("POST", "team-a/items", kDesk);
  CheckAwaitsSwitch("PATCH", "team-a/items/1", R"({"numbers":{"n":1}})");
  CheckAwaitsSwitch("PUT", "team-b", R"({"type":"items","fields":{"text":"a","numbers":["n"]}})");
  CHECK(Ask("PATCH", "team-a/items/1", R"({"location":{"lat":1,"lon":2}})").status == 200);
  UseProtocol(net::kProtocolVersion);
  CHECK(Ask("POST", "team-a/items", kDesk).status == 200);
}

TEST_CASE_METHOD(BeforeSwitch, "a list of rules or a kind of write that it lacks awaits it too") {
  known.rule_lists = net::kPinList.index;
  known.mutation_kinds = static_cast<size_t>(replication::MutationKind::kDelete);
  AddOldNode(known);
  CheckAwaitsSwitch("PUT", "team-a/pins", R"({"pins":[{"query":"a","ids":["1"]}]})");
  CheckAwaitsSwitch("DELETE", "team-a/items/1", "");
  CHECK(Ask("PATCH", "team-a/items/1", R"({"text":"Desk"})").status == 200);
}

}  // namespace
}  // namespace trifecta::test
