// What a search key gets of items that earlier fields have made.
#include <string>
#include <string_view>

#include "net/url.h"
#include "storage/json/json_source.h"
#include "storage/record/derive.h"
#include "storage/record/veil.h"
#include "tests/daemon/api/former_fixture.h"

namespace trifecta::test {
namespace {

TEST_CASE_METHOD(FormerApi, "no response to a key depends on a hidden path that had a role") {
  const std::string_view role = kFormerRoles[GENERATE(range(size_t{0}, std::size(kFormerRoles)))];
  const std::string_view records = GENERATE("true", "false");
  const bool in_two_steps = GENERATE(false, true);
  CAPTURE(role, records, in_two_steps);
  Create(role, records);
  if (in_two_steps) SetRoles(R"("value":"price")");
  SetRoles(StrCat(R"("value":"price",)", hidden));
  Keep();
  CheckShowsNoSecret();
  for (const char* probe : {"q=marker", "q=7654321", "q=&tag=c%3D7654321", "q=&tag=cost%3D7654321",
                            "q=&near=12.3456,7&within=10"})
    CHECK(Found(probe) == "[]");
}

TEST_CASE_METHOD(FormerApi, "a key gets an older item without the part that may be hidden") {
  Create(R"("value":"cost","aliases":["maker.city"],"tags":["c=cost","price"])");
  SetRoles(StrCat(R"("value":"price","aliases":["maker.city"],"tags":["price"],)", hidden));
  CHECK(Withheld() == R"({"tags":["c=cost"],"value":["cost"]})");
  CHECK(Found("q=lamp&tag=price%3D5") ==
        R"([{"id":"1","text":"Lamp","weight":0,"aliases":["Ulm"],"tags":["price=5"],)"
        R"("matched":["","Lamp"]}])");
}

TEST_CASE_METHOD(FormerApi, "an older item stays whole if its former paths are still shown") {
  Create(R"("value":"price")");
  SetRoles(R"("value":"maker.city","tags":["price"])");
  SetRoles(StrCat(R"("value":"maker.city","tags":["price"],)", hidden));
  CHECK(Withheld().empty());
  CHECK_THAT(Found("q=lamp"), Catch::Contains(R"("value":5)"));
}

TEST_CASE_METHOD(FormerApi, "a former alias that search still names finds its item unseen") {
  Create(R"("aliases":["maker.email"])");
  SetRoles(StrCat(R"("search":["maker.email"],)", hidden));
  CHECK(Found("q=marker", "results") == R"(["Lamp"])");
  CheckShowsNoSecret();
}

TEST_CASE_METHOD(FormerApi, "withheld clears once the item is written again") {
  Create(R"("aliases":["maker.email"])");
  SetRoles(hidden);
  Keep();
  CHECK(Withheld() == R"({"aliases":["maker.email"]})");
  CHECK(Found("q=lamp", "results") == R"(["Lamp"])");
  CHECK(Found("q=marker", "results") == "[]");
  Load();
  for (int i = 0; i < 3; ++i) SetRoles(StrCat(R"("tags":["t)", i, R"("])"));
  CHECK(Found("q=lamp", "results") == R"(["Lamp"])");
  Keep();
  CHECK(Withheld().empty());
  CHECK(Found("q=lamp", "results") == R"(["Lamp"])");
}

TEST_CASE_METHOD(FormerApi, "a former role is remembered after any number of changes") {
  Create(R"("value":"cost")", "false");
  for (int i = 0; i < 40; ++i) SetRoles(StrCat(R"("value":")", std::string(300, 'v'), i, '"'));
  SetRoles(hidden);
  CheckShowsNoSecret();
}

TEST_CASE_METHOD(FormerApi, "a write without a weight keeps the clicks, but no hidden weight") {
  const bool had_record = GENERATE(true, false), is_single = GENERATE(false, true);
  Create(R"("weight":"cost")", had_record ? "true" : "false");
  Admin("POST", "team-a/items", R"({"id":"1","increment":3})");
  SetRoles(hidden);
  Admin("PATCH", "team-a", R"({"records":true})");
  for (int repeat = 0; repeat < 2; ++repeat) {
    if (is_single) {
      const JsonValue done =
          Admin("POST", "team-a/items", StrCat(R"({"id":"1","text":"Lamp","record":)", kLamp, '}'));
      CHECK(done["id"].string() == "1");
    } else {
      Load();
    }
    CHECK(Admin("GET", "team-a/items/1")["weight"].number() == (had_record ? 3 : 0));
  }
}

TEST_CASE_METHOD(FormerApi, "a generation from before a path was hidden is withheld again") {
  Create(R"("tags":["c=cost"],"aliases":["maker.email"])");
  const std::string generation(Admin("POST", "team-a/generations")["generation"].string());
  Load("&generation=" + generation);
  SetRoles(hidden);
  const std::string withheld = Withheld();
  Load();
  Keep();
  REQUIRE(Withheld().empty());
  Admin("POST", "team-a/publish", StrCat(R"({"generation":")", generation, R"("})"));
  CHECK(Withheld() == withheld);
  CHECK(Found("q=marker") == "[]");
  CheckShowsNoSecret();
}

TEST_CASE_METHOD(FormerApi, "a generation that searches all paths omits one that is hidden since") {
  Create(R"("value":"price")", GENERATE("true", "false"));
  const std::string fields = FieldsWith(R"("search":"*")");
  const std::string generation(Admin("POST", "team-a/generations")["generation"].string());
  Load(StrCat("&generation=", generation, "&fields=", net::PercentEncode(fields)));
  SetRoles(StrCat(R"("value":"price",)", hidden));
  Admin("POST", "team-a/publish",
        StrCat(R"({"generation":")", generation, R"(","fields":)", fields, '}'));
  CHECK(Found("q=lamp", "results") == R"(["Lamp"])");
  CHECK(Found("q=marker") == "[]");
}

TEST_CASE_METHOD(FormerApi, "a bulk request on an outdated basis stores nothing") {
  Create(R"("value":"cost")");
  const auto write_on = [this](std::string_view basis) {
    Headers headers = AsBearer("full");
    headers.emplace_back("content-type", "application/x-ndjson");
    return Call("POST", StrCat("/api/v1/collections/team-a/bulk?basis=", basis),
                R"({"id":"2","text":"Saw"})", headers)
        .status;
  };
  const std::string basis(Admin("GET", "team-a?former=true")["basis"].string());
  if (GENERATE(false, true)) {
    SetRoles(hidden);
  } else {
    const std::string generation(Admin("POST", "team-a/generations")["generation"].string());
    Admin("POST", "team-a/publish?force=true", StrCat(R"({"generation":")", generation, R"("})"));
  }
  CHECK(write_on(basis) == 412);
  CHECK(Found("q=saw") == "[]");
  CHECK(write_on(Admin("GET", "team-a?former=true")["basis"].string()) == 200);
}

TEST_CASE("a node with an old lease withholds what later fields have made of a hidden path") {
  const std::string before = FormerApi::FieldsWith(R"("weight":"price","hidden":["cost"])");
  const std::string after = FormerApi::FieldsWith(
      R"("text":"maker.city","weight":"cost","value":"cost","tags":["c=cost"],"search":["cost"],)"
      R"("hidden":["cost"])");
  const bool keeps_records = GENERATE(true, false);
  const auto later = Mapping{after, false, keeps_records, 2}.Parse();
  const Value body =
      EncodeItem(Derive({FormerApi::kLamp, false}, *later, Leniency::kNone, IgnoreNote)->item);
  bool hides_weight = false;
  const Item shown = *Veil({before, false, keeps_records, 1}, true)
                          .Cover(ItemView("1", body.bytes()), &hides_weight);
  CHECK(shown == Item{"1", "Ulm"});
  CHECK(hides_weight);
}

TEST_CASE_METHOD(FormerApi, "a generation waits until no node writes by fields that it forgets") {
  daemon::Collections& collections = coordinator->collections();
  const auto check_awaits_leases = [&](bool expected) {
    CHECK(collections.BeginGeneration("team-a", {})->awaits_leases == expected);
    CHECK(collections.BeginReplacement("team-a", {}, {})->awaits_leases == expected);
  };
  Create(R"("value":"cost")");
  check_awaits_leases(false);
  SetRoles(R"("value":"price")");
  check_awaits_leases(true);
}

TEST_CASE_METHOD(FormerApi, "a former weight stays hidden when a write has kept it") {
  Create(R"("weight":"cost")");
  SetRoles(R"("value":"price")");
  Load();
  SetRoles(hidden);
  Load();
  Keep();
  CHECK(Found("q=lamp", "results") == R"(["Lamp"])");
  CheckShowsNoSecret();
}

TEST_CASE_METHOD(FormerApi, "a replacement ends what is withheld of items without a record") {
  Create(R"("value":"cost")", "false");
  SetRoles(StrCat(R"("value":"price",)", hidden));
  const std::string generation(
      Admin("POST", "team-a/generations?temporary=true")["generation"].string());
  Load("&generation=" + generation);
  Admin("POST", "team-a/publish", StrCat(R"({"generation":")", generation, R"("})"));
  CHECK(Withheld().empty());
  CHECK_THAT(Found("q=lamp"), Catch::Contains(R"("value":5)"));
}

TEST_CASE_METHOD(FormerApi, "a block carries no item of earlier fields past a replacement") {
  Create(R"("value":"cost")", "false");
  Admin("POST", "team-a/items", R"({"id":"1","blocked":true})");
  const std::string generation(Admin("POST", "team-a/generations")["generation"].string());
  Admin("POST", "team-a/publish",
        StrCat(R"({"generation":")", generation, R"(","fields":)",
               FieldsWith(StrCat(R"("value":"price",)", hidden)), '}'));
  CHECK_THAT(Native("team-a/items/1"), Catch::Contains(R"("blocked":true)"));
  Call("POST", "/api/v1/collections/team-a/items", R"({"id":"1","blocked":false})",
       AsBearer("full"));
  CHECK(Found("q=lamp") == "[]");
  CheckShowsNoSecret();
}

TEST_CASE_METHOD(FormerApi, "the owner can say what older items hold, and that they hold nothing") {
  Create(StrCat(R"("value":"price",)", hidden), "false");
  Admin("PATCH", "team-a", R"({"withheld":{"value":["cost"]}})");
  CHECK_THAT(Found("q=lamp"), Catch::Contains("Lamp") && !Catch::Contains("value"));
  Admin("PATCH", "team-a", R"({"withheld":null})");
  CHECK_THAT(Found("q=lamp"), Catch::Contains(R"("value":5)"));
}

TEST_CASE_METHOD(FormerApi, "without a history, an item shows only what its record gives now") {
  const std::string_view role = kFormerRoles[GENERATE(range(size_t{0}, std::size(kFormerRoles)))];
  CAPTURE(role);
  SetRolesAsRelease5(role);
  Load();
  SetRolesAsRelease5(StrCat(R"("value":"price",)", hidden));
  CHECK(Withheld().empty());
  const std::string shown = Found("q=&explain=true");
  CHECK_THAT(shown, Catch::Contains(R"("id":"1")"));
  for (const char* secret : {"marker", "7654321", "12.3456"})
    CHECK_THAT(shown, !Catch::Contains(secret));
}

TEST_CASE_METHOD(FormerApi,
                 "items that may match hidden paths become stale once, after an upgrade") {
  const bool is_of_release_5 = GENERATE(true, false);
  const std::string roles = StrCat(R"("search":"*","rederive":true,)", hidden);
  UseProtocol(GENERATE(net::kProtocolFloor, net::kProtocolVersion));
  is_of_release_5 ? SetRolesAsRelease5(roles) : Create(roles);
  Load();
  const auto revision = [this] {
    return coordinator->collections().ReadRecord("team-a", {})->mapping_revision();
  };
  const Generation first = revision();
  Keep();
  const Generation second = revision();
  CHECK((second > first) == is_of_release_5);
  const std::string generation(
      Admin("POST", "team-a/generations?temporary=true")["generation"].string());
  Load("&generation=" + generation);
  Admin("POST", "team-a/publish", StrCat(R"({"generation":")", generation, R"("})"));
  Keep();
  CHECK(revision() == second);
  CHECK_THAT(Found("q=lamp"), Catch::Contains(R"("id":"1")"));
}

TEST_CASE_METHOD(FormerApi, "items of 0.6.0 become stale once if a hidden name is not ASCII") {
  const int release = GENERATE(6, 7, 8);
  const bool is_ascii = GENERATE(false, true);
  UseProtocol(release == 8 ? 8 : 7);
  Create(
      StrCat(R"("search":"*","rederive":true,"hidden":[")", is_ascii ? "cost" : "giá vốn", "\"]"));
  if (release == 7) MarkAsRelease7("team-a");
  Keep();
  CHECK(Admin("GET", "team-a/derivation")["stale"].number() == 0);
  UseProtocol(net::kProtocolVersion);
  for (const bool is_first : {true, false}) {
    Keep();
    CHECK(Admin("GET", "team-a/derivation")["stale"].number() ==
          (is_first && release == 6 && !is_ascii ? 1 : 0));
    Load();
  }
}

TEST_CASE_METHOD(FormerApi, "a patch of the value and of one number withholds no other number") {
  Create(R"("value":"*","numbers":["price","cost"],"hidden":["cost"])");
  Admin("PATCH", "team-a/items?id=1", R"({"value":{"seen":true},"numbers":{"rating":4}})");
  CHECK_THAT(Found("q=lamp"), Catch::Contains(R"("numbers":{"price":5,"rating":4})"));
}

TEST_CASE_METHOD(
    FormerApi,
    "an edit of protocol 6, which has no sources, is withheld if it repeats a hidden member") {
  Create(hidden);
  Admin("PATCH", "team-a/items/1",
        R"({"value":{"a":"marker@x"},"aliases":["Torch"],"origin":{"sources":null}})");
  REQUIRE_THAT(Native("team-a/items/1?records=true"), !Catch::Contains("sources"));
  Admin("PATCH", "team-a/items/1", R"({"add_tags":["sale"]})");
  CHECK_THAT(Found("q=lamp"), Catch::Contains("Torch") && !Catch::Contains("marker"));
}

TEST_CASE_METHOD(FormerApi, "a patch is shown even if it happens to repeat a hidden member") {
  Create(hidden);
  Admin("PATCH", "team-a/items/1", R"({"text":"Lamp 7654321"})");
  Admin("PATCH", "team-a/items/1", R"({"add_tags":["7654321"],"weight":3})");
  CHECK_THAT(Found("q=lamp&weights=true"), Catch::Contains(R"("text":"Lamp 7654321")") &&
                                               Catch::Contains(R"("tags":["7654321"])") &&
                                               Catch::Contains(R"("weight":3)"));
}

TEST_CASE_METHOD(FormerApi, "a patched value is withheld if it keeps some of a hidden path") {
  Create(R"("value":"maker")");
  Admin("PATCH", "team-a/items/1", R"({"value":{"seen":true}})");
  const std::string item = Native("team-a/items/1?records=true");
  SetRoles(StrCat(R"("value":"price","rederive":true,)", hidden));
  Admin("POST", "team-a/items", item);
  CheckShowsNoSecret();
}

// As a dump of another collection has it, whose history stays behind.
constexpr std::string_view kLampOfFlags =
    R"({"id":"1","text":"Lamp","aliases":["converted"],"tags":["by=Ulm","c=7.6M"],"value":5,)"
    R"("record":{"sku":"1","name":"Lamp","price":5,"cost":7654321,"home":"x","city":"Ulm"},)"
    R"("origin":{"edited":["aliases","+by=Ulm","+c=7.6M","value"],)"
    R"("sources":["aliases=home","tags=by=city","tags=c=cost","value=price"]}})";

TEST_CASE_METHOD(FormerApi, "an edit is withheld if its source is hidden, whatever its content") {
  Create(hidden);
  Admin("POST", "team-a/items", kLampOfFlags);
  Admin("PATCH", "team-a/items/1", R"({"add_tags":["sale"]})");  // which no source can have given
  CHECK_THAT(Found("q=lamp"), Catch::Contains(R"("tags":["by=Ulm","sale"],"value":5)") &&
                                  !Catch::Contains("converted"));
}

TEST_CASE_METHOD(FormerApi,
                 "an edit from a hidden path is withheld even if the fields give the same") {
  UseProtocol(net::kProtocolFloor);  // or else the write would derive the item
  Create(StrCat(R"("aliases":["city"],)", hidden));
  Admin(
      "POST", "team-a/items",
      R"({"id":"1","text":"Lamp","aliases":["Ulm"],"record":{"sku":"1","name":"Lamp","home":"Ulm",)"
      R"("city":"Ulm"},"origin":{"edited":["aliases"],"sources":["aliases=home"]}})");
  CHECK_THAT(Found("q=lamp"), Catch::Contains("Lamp") && !Catch::Contains("Ulm"));
}

TEST_CASE_METHOD(FormerApi, "a derivation removes the edits whose source is private") {
  Create(StrCat('"', GENERATE("discard", "hidden"), R"(":["cost","home"],"rederive":true)"));
  Admin("POST", "team-a/items", kLampOfFlags);
  CHECK_THAT(Native("team-a/items/1?records=true"),
             Catch::Contains(R"("tags":["by=Ulm"],"value":5)") && !Catch::Contains("converted"));
}

TEST_CASE_METHOD(FormerApi,
                 "a weight from a path goes when that is hidden, unless it was already") {
  const std::string_view role = GENERATE("weight", "order");
  Create(R"("rederive":true)");
  Admin("PATCH", "team-a/items/1",
        StrCat(R"({"weight":7654321,"record":{"cost":7654321},"origin":{"sources":[")", role,
               "=cost\"]}}"));
  const std::string item = Native("team-a/items/1?records=true");
  SetRoles(StrCat(R"("rederive":true,)", hidden));
  Admin("POST", "team-a/items", item);
  CHECK(JsonMember(Native("team-a/items/1"), "weight") == (role == "order" ? "7654321" : "0"));
  CheckShowsNoSecret();
}

TEST_CASE_METHOD(FormerApi,
                 "a patch of a part that had a source outlasts the hiding of that source") {
  Create(R"("rederive":true)");
  Admin("POST", "team-a/items", kLampOfFlags);
  Admin("PATCH", "team-a/items/1", R"({"aliases":["Torch"]})");
  const std::string item = Native("team-a/items/1?records=true");
  SetRoles(StrCat(R"("rederive":true,)", hidden));
  Admin("POST", "team-a/items", item);
  CHECK(JsonMember(Native("team-a/items/1"), "aliases") == R"(["Torch"])");
}

TEST_CASE_METHOD(FormerApi, "the sources of edits must name a role") {
  Create(hidden);
  const auto post = [this](std::string_view item) {
    return Call("POST", "/api/v1/collections/team-a/items", item, AsBearer("full")).status;
  };
  for (const char* sources : {R"(["id=a"])", R"(["text="])", R"(["text"])", "[1]", "{}"})
    CHECK(post(WithMember(kLampOfFlags, "origin", StrCat(R"({"sources":)", sources, '}'))) == 422);
  CHECK(post(kLampOfFlags) == 200);
}

TEST_CASE_METHOD(FormerApi, "a preview counts a column as shown while stored items show it") {
  const auto exposure = [this](std::string_view name) {
    const JsonValue preview = Admin("POST", "team-a/preview");
    for (const JsonValue& column : preview["columns"].array()) {
      if (column["name"].string() == name) return std::string(column["exposure"].string());
    }
    return std::string();
  };
  Create(R"("value":"cost")");
  SetRoles(R"("tags":[])");
  CHECK(exposure("cost") == "private");
  Load();
  Admin("PATCH", "team-a/items/1", R"({"numbers":{"cost":4}})");
  CHECK(exposure("cost") == "shown");
  CHECK(exposure("price") == "private");
  Admin("POST", "team-a/items", kLampOfFlags);
  CHECK(exposure("price") == "shown");
  SetRoles(R"("hidden":["price"])");
  CHECK(exposure("price") == "private");
}

}  // namespace
}  // namespace trifecta::test
