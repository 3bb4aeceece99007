// Named details: how they are written and derived, and what a search shows of them.
#include "storage/base/details.h"

#include <string>
#include <string_view>

#include "daemon/collections/catalog_keeper.h"
#include "storage/json/json_source.h"
#include "tests/daemon/api/index_fixture.h"

namespace trifecta::test {
namespace {

using Catch::Contains;

struct DetailsApi : IndexApi {
  static constexpr std::string_view kHobbit =
      R"({"id":"1","title":"The Hobbit","author":"J.R.R. Tolkien","genres":["epic","saga"],)"
      R"("buyer":{"name":"Marker"}})";

  void Create(std::string_view roles = "") {
    Admin("PUT", "team-a", R"({"type":"items","ranking":"relevance"})");
    if (!roles.empty()) SetRoles(roles);
  }
  void CreateAsRelease5(std::string_view roles) {
    const std::string fields = StrCat(R"({"id":"id","text":"title",)", roles, '}');
    SetAsRelease5("team-a", {{"ranking", "relevance"},
                             {"fields", *net::kFieldsSetting.Parse(*ParseJson(fields))}});
  }
  JsonValue SetRoles(std::string_view roles) {
    return Admin("PATCH", "team-a", StrCat(R"({"fields":{"id":"id","text":"title",)", roles, "}}"));
  }
  net::Response Request(std::string_view method, std::string_view target, std::string_view body) {
    Headers headers = AsBearer("full");
    if (target.starts_with("bulk")) headers.emplace_back("content-type", "application/x-ndjson");
    return Call(method, StrCat("/api/v1/collections/team-a/", target), body, headers);
  }
  void Load(std::string_view record = kHobbit, std::string_view query = "") {
    const net::Response response = Request("POST", StrCat("bulk?records=true", query), record);
    REQUIRE_THAT(response.body, Contains(R"("rejected":0)"));
  }
  void Write(std::string_view json) {
    Admin("POST", "team-a/items", StrCat(R"({"id":"1","text":"The Hobbit",)", json, '}'));
  }
  void Patch(std::string_view json) { Admin("PATCH", "team-a/items/1", StrCat('{', json, '}')); }
  std::string Stored(std::string_view member) {
    return std::string(JsonMember(Native("team-a/items/1?records=true"), member));
  }
  // The first line of an export.
  std::string Dump(std::string_view query = "records=true") {
    const std::string lines = Streamed(Request("GET", StrCat("export?", query), ""));
    return lines.substr(0, lines.find('\n'));
  }
  // The first result that a visitor gets, with its explanation.
  std::string First(std::string_view query) {
    const net::Response response =
        Call("GET", StrCat("/api/v1/collections/team-a/search?explain=true&q=", query), {},
             AsBearer(SignedKey(R"({"collection":["team-a"]})")));
    REQUIRE(response.status == 200);
    const auto items = JsonParts(JsonMember(response.body, "items"));
    return items.empty() ? "" : std::string(items[0]);
  }
  std::string MatchedFields(std::string_view query) {
    const std::string first = First(query);
    REQUIRE_FALSE(first.empty());
    return std::string(JsonMember(first, "matched_fields"));
  }
  void CheckFindsUnseen(std::string_view query, const char* name, const char* text) {
    CHECK_THAT(First(query), Contains("The Hobbit") && !Contains(name) && !Contains(text));
  }
};

constexpr std::string_view kByTolkien = R"([{"name":"author","matched":["J.R.R. ","Tolkien"]}])";

TEST_CASE_METHOD(DetailsApi, "a result names each detail that matched, in stored order") {
  Create();
  Write(R"("named_details":{"author":"J.R.R. Tolkien","genres":["epic","saga"]})");
  CHECK(MatchedFields("tolkein") == kByTolkien);
  CHECK(MatchedFields("saga+hobbit+tol") ==
        R"([{"name":"author","matched":["J.R.R. ","Tol","kien"]},)"
        R"({"name":"genres","matched":["","saga"]}])");
  CHECK(MatchedFields("hobbit").empty());
  CHECK_THAT(First("tolkein"),
             Contains(R"("details":"J.R.R. Tolkien epic saga","matched":["The Hobbit"],)"
                      R"("matched_details":["J.R.R. ","Tolkien"," epic saga"])") &&
                 Contains(R"("text":"Tolkien","in":"details","field":"author")") &&
                 Contains(R"("exact_cost":1.125)") && Contains(R"("short":64)") &&
                 !Contains("named_details"));
}

TEST_CASE_METHOD(DetailsApi, "details that are one string match without a name") {
  Create();
  Write(R"("details":"J.R.R. Tolkien")");
  CHECK(MatchedFields("tolkein") == R"([{"matched":["J.R.R. ","Tolkien"]}])");
  CHECK(Stored("named_details").empty());
}

TEST_CASE_METHOD(DetailsApi, "if a write has both members and they differ, details wins") {
  Create();
  Write(R"("named_details":{"a":"x","b":"y"},"details":"x y")");
  CHECK(Stored("named_details") == R"({"a":"x","b":"y"})");
  Write(R"("details":"x z","named_details":{"a":"x","b":"y"})");
  CHECK(Stored("details") + Stored("named_details") == R"("x z")");
}

TEST_CASE_METHOD(DetailsApi, "a patch changes only the details that it names") {
  Create();
  Write(R"("named_details":{"author":"Tolkein","genres":["epic","saga"],"year":"1937"})");
  Patch(R"("named_details":{"author":["Tolkien","Anderson"],"year":null,"isbn":"0-00"})");
  Patch(R"("text":"Hobbit")");
  CHECK(Stored("named_details") ==
        R"({"author":["Tolkien","Anderson"],"genres":["epic","saga"],"isbn":"0-00"})");
  Patch(R"("details":"plain")");
  CHECK(Stored("details") + Stored("named_details") == R"("plain")");
  Patch(R"("named_details":{"a":"b"})");
  CHECK(Stored("named_details") == R"({"":"plain","a":"b"})");
  Patch(R"("named_details":{"c":"d"},"details":"d")");
  CHECK(Stored("named_details") == R"({"a":"b","c":"d"})");
  Patch(R"("named_details":null)");
  CHECK(Stored("details").empty());
}

TEST_CASE_METHOD(DetailsApi, "invalid named details are refused by name, and change nothing") {
  Create();
  Write(R"("named_details":{"a":"b"})");
  for (const std::string& given : std::vector<std::string>{
           R"("x")", "[]", R"({"a":1})", R"({"a":["b",2]})", R"({"a":{}})", R"({"a":"b","a":"c"})",
           R"({"a":"b\u0000"})", StrCat(R"({"a":")", std::string(8193, 'x'), "\"}"),
           StrCat("{\"", std::string(5000, 'n'), R"(":"x"})")}) {
    for (const char* method : {"PUT", "PATCH"}) {
      const net::Response response =
          Request(method, "items/1", StrCat(R"({"text":"a","named_details":)", given, '}'));
      CAPTURE(method, given.substr(0, 20), response.body);
      CHECK(ProblemOf(response) == "422 invalid_item");
      CHECK_THAT(response.body, Contains("details"));
    }
  }
  CHECK(Stored("named_details") == R"({"a":"b"})");
}

TEST_CASE_METHOD(DetailsApi, "each string of a record is a detail, named by its path") {
  Create(R"("details":["author","genres"],"search":["buyer"],"value":["buyer"])");
  Load();
  CHECK(Stored("named_details") ==
        R"({"author":"J.R.R. Tolkien","genres":["epic","saga"],"buyer.name":"Marker"})");
  CHECK(Stored("aliases").empty());
  CHECK(MatchedFields("markre") == R"([{"name":"buyer.name","matched":["","Marker"]}])");
}

TEST_CASE_METHOD(DetailsApi, "a merge keeps the names of the details that it does not change") {
  Create(R"("details":["author","genres"])");
  Load();
  Load(R"({"id":"1","genres":["myth"]})", "&op=update");
  CHECK(Stored("named_details") == R"({"author":"J.R.R. Tolkien","genres":"myth"})");
}

TEST_CASE_METHOD(DetailsApi, "a patched detail stays, while the others follow their record") {
  Create(R"("details":["author","genres"])");
  Load();
  Patch(R"("named_details":{"note":"signed","genres":null})");
  CHECK(Stored("origin") == R"({"edited":["=genres","=note"],"sources":[]})");
  SetRoles(R"("details":["buyer.name","genres"],"rederive":true)");
  const std::string line = Dump();
  REQUIRE_THAT(Request("POST", "bulk", line).body, Contains(R"("rejected":0)"));
  CHECK(Stored("named_details") == R"({"buyer.name":"Marker","note":"signed"})");
  Load(R"({"id":"1","genres":["myth"]})", "&op=update");
  CHECK(Stored("named_details") == R"({"buyer.name":"Marker","genres":"myth","note":"signed"})");
}

TEST_CASE_METHOD(DetailsApi, "too many patched names count as an edit of all details") {
  Create(R"("details":["author"])");
  Load();
  for (int i = 0; i < 100; ++i) {
    const std::string name = StrCat(std::string(100, 'n'), i);
    for (const char* text : {R"("x")", "null"})
      Patch(StrCat(R"("named_details":{")", name, "\":", text, '}'));
  }
  CHECK(Stored("origin") == R"({"edited":["details"],"sources":[]})");
  CHECK(MatchedFields("tolkien") == kByTolkien);
}

TEST_CASE_METHOD(DetailsApi, "a private detail finds its item, and gives neither name nor text") {
  const std::string_view roles =
      GENERATE(R"("details":["author"],"search":["buyer"])",
               R"("details":["author","buyer.name"],"hidden":["buyer"])",
               R"("value":"*","search":["author","buyer"],"hidden":["buyer.name"])");
  CAPTURE(roles);
  Create(roles);
  Load();
  for (const char* query : {"marker", "markre", "tolkein+marker"})
    CheckFindsUnseen(query, "buyer.name", "Marker");
  CHECK(MatchedFields("tolkein+marker") == kByTolkien);
  CHECK_THAT(First("tolkien"), Contains(R"("details":"J.R.R. Tolkien")") && !Contains("Marker") &&
                                   !Contains("matched_details"));
}

TEST_CASE_METHOD(DetailsApi, "a detail is hidden at once, without deriving its item again") {
  Create(R"("details":["author","genres"])");
  Load();
  SetRoles(R"("details":["author","genres"],"hidden":["genres"])");
  CheckFindsUnseen("epi", "genres", "epic");
  CHECK(MatchedFields("tolkien+epic") == kByTolkien);
}

TEST_CASE_METHOD(DetailsApi, "a private detail stays private in a copy, and through a patch") {
  Create(R"("details":["author"],"search":["buyer"])");
  Load();
  const std::string line = GENERATE(true, false) ? Dump("weights=true") : Native("team-a/items/1");
  Admin("DELETE", "team-a");
  Create();
  REQUIRE_THAT(Request("POST", "bulk", line).body, Contains(R"("rejected":0)"));
  CheckFindsUnseen("marke", "buyer", "Marker");
  CHECK(MatchedFields("tolkien") == kByTolkien);
  Patch(R"("named_details":{"buyer.name":"Other"})");
  CheckFindsUnseen("othe", "buyer", "Other");
}

TEST_CASE_METHOD(DetailsApi, "with private_details, no detail is shown, whatever the fields") {
  Create(GENERATE("", R"("details":["author"])"));
  Write(R"("named_details":{"author":"Tolkien"})");
  Admin("PATCH", "team-a", R"({"private_details":true})");
  CheckFindsUnseen("tolk", "author", "ien");
  SetRoles(R"("details":["author","genres"])");
  CheckFindsUnseen("tolk", "author", "ien");
  Admin("PATCH", "team-a", R"({"private_details":false})");
  CHECK_FALSE(MatchedFields("tolk").empty());
}

TEST_CASE_METHOD(DetailsApi, "details without a name stay private beside hidden paths") {
  Create(R"("hidden":["cost"])");
  Write(R"("details":"Tolkien")");
  CheckFindsUnseen("tolk", "matched_fields", "Tolkien");
}

std::string NumberedWords(std::string_view stem, size_t count, size_t different) {
  std::string words;
  for (size_t i = 0; i < count; ++i) StrAppend(&words, stem, 1000 + i % different, ' ');
  return words;
}

TEST_CASE_METHOD(DetailsApi, "prose without room loses its repeated words, and becomes private") {
  Create(GENERATE(R"("details":["body","author"])", R"("search":["body","author"],"value":"*")"));
  Load(StrCat(R"({"id":"1","title":"The Hobbit","body":")", NumberedWords("w", 2'000, 50),
              R"(dragon","author":"J.R.R. Tolkien"})"));
  CHECK(MatchedFields("dargon").empty());
  CHECK(MatchedFields("tolkien") == kByTolkien);
  CHECK(Admin("GET", "team-a/derivation")["cut"].number() == 0);
}

TEST_CASE_METHOD(DetailsApi, "prose of 8 KiB is searched and shown to its end") {
  Create(R"("details":["body"])");
  Load(StrCat(R"({"id":"1","title":"The Hobbit","body":")", NumberedWords("w", 1'360, 1'360),
              R"(dragon"})"));
  CHECK_THAT(MatchedFields("dargon"), Catch::EndsWith(R"(w2359 ","dragon"]}])"));
}

TEST_CASE_METHOD(DetailsApi, "items that lose words are counted, and keep their short details") {
  Create(R"("details":["body","author"])");
  Load(StrCat(R"({"id":"1","title":"The Hobbit","body":")", NumberedWords("w", 2'000, 2'000),
              R"(dragon","author":"J.R.R. Tolkien"})"));
  CHECK(First("dragon").empty());
  CHECK(MatchedFields("tolkien") == kByTolkien);
  CHECK(Admin("GET", "team-a/derivation")["cut"].number() == 1);
  CHECK_THAT(Stored("record"), Contains("dragon"));
  Load();
  CHECK(Admin("GET", "team-a/derivation")["cut"].number() == 0);
}

TEST_CASE_METHOD(DetailsApi, "on Algolia's routes, a later attribute ranks below the first") {
  Set(R"x("searchableAttributes":["name","keywords"],"customRanking":["desc(stars)"])x");
  Save({R"({"objectID":"d3","name":"d3","keywords":["chart","svg"],"stars":900})",
        R"({"objectID":"chart","name":"Chart.js","keywords":["canvas"],"stars":1})"});
  CHECK(Ids(R"("query":"chart")") == "chart d3");
  const JsonValue result = Query(R"("query":"canvsa")");
  REQUIRE(IdsOf(result) == "chart");
  CHECK(result["hits"].array()[0]["_highlightResult"]["keywords"].array()[0]["value"].string() ==
        "<em>canvas</em>");
}

TEST_CASE_METHOD(DetailsApi, "details that 0.5.0 kept private stay so until their owner says") {
  const std::string_view roles = R"("details":["author"],"hidden":["buyer"])";
  UseProtocol(GENERATE(net::kProtocolFloor, net::kProtocolVersion));
  CreateAsRelease5(roles);
  Load();
  const auto check_private = [this] {
    CheckFindsUnseen("tolkein", "author", "Tolkien");
    CHECK(JsonMember(Native("team-a"), "private_details") == "true");
  };
  check_private();
  if (GENERATE(false, true)) SetRoles(roles);
  daemon::CatalogKeeper(&store, coordinator.get(), &coordinator->collections(), [] {
    return 0;
  }).Step();
  check_private();
  SetRoles(roles);
  check_private();
  Admin("PATCH", "team-a", R"({"private_details":false})");
  CHECK(MatchedFields("tolkein") == kByTolkien);
}

TEST_CASE_METHOD(DetailsApi, "items that follow their fields become stale once, to get names") {
  const bool is_of_release_5 = GENERATE(true, false);
  const std::string_view roles = R"("details":["author"],"rederive":true)";
  UseProtocol(GENERATE(net::kProtocolFloor, net::kProtocolVersion));
  is_of_release_5 ? CreateAsRelease5(roles) : Create(roles);
  Load();
  replication::Millis now = 0;
  daemon::CatalogKeeper keeper{&store, coordinator.get(), &coordinator->collections(),
                               [&now] { return now += 700'000; }};
  for (int round = 0; round < 2; ++round) {
    for (int step = 0; step < 4; ++step) keeper.Step();
    CHECK(Admin("GET", "team-a/derivation")["stale"].number() ==
          (is_of_release_5 && round == 0 ? 1 : 0));
    Load();
  }
}

}  // namespace
}  // namespace trifecta::test
