// What keeps a later input from harming the items, or the tenants, of a collection with fields.
#include <string>
#include <vector>

#include "storage/base/text.h"
#include "tests/cmd/load/table_loader.h"
#include "tests/support/catch.h"

namespace trifecta::cmd {
namespace {

struct ToolShop : CatalogLoader {
  std::string Fields() { return node.Ok({"collection", "show", "c1"}); }

  const std::string dump =
      Items("sku,name,brand\nD1,Drill,Acme\nL1,Lamp,Lux\n", {"--tag-field", "brand"}).dump;
};

TEST_CASE_METHOD(ToolShop, "an input without the stored id or text writes nothing") {
  for (const char* text :
       {"sku,stock\nD1,4\nL1,0\n", "sku,availability\nD1,in stock\nL1,sold out\n", "sku\nD1\nL1\n",
        "D1\nL1\n", "sku,title,brand\nD1,Drill,Acme\nL1,Lamp,Lux\n", R"(["D1","L1"])",
        "article,name,brand\nD1,Drill,Acme\nL1,Lamp,Lux\n", R"({"sku":"D1","stock":4})",
        R"({"word":"D1"})", R"({"rows":[{"sku":"D1","title":"x"},{"sku":"L1","title":"y"}]})"}) {
    for (const std::vector<std::string>& flags :
         std::vector<std::vector<std::string>>{{},
                                               {"--items"},
                                               {"--sync"},
                                               {"--replace"},
                                               {"--items", "--replace", "--tag-field=1"}}) {
      const Loaded refused = Again("", text, flags);
      INFO(text << StrJoin(flags, " ") << refused.said);
      CHECK(refused.status == 2);
      CHECK(refused.Says("--update"));
      CHECK_FALSE(refused.Says("--field sku"));
      REQUIRE(refused.dump == dump);
    }
  }
}

TEST_CASE_METHOD(ToolShop, "without records, an update loads no column that has no role") {
  node.Ok({"collection", "set", "c1", "records", "false"});
  for (const char* text : {"sku,stock\nD1,4\n", R"({"sku":"D1","stock":"4"})"}) {
    CHECK(Again("", text, {"--sync", "--yes"}).Says("trifecta load --collection c1 --update -\n"));
    const Loaded updated = Again("", text, {"--update"});
    CHECK(updated.Says("not loaded"));
    CHECK(updated.dump == dump);
  }
}

TEST_CASE_METHOD(ToolShop,
                 "a file with other headers gets the flag that renames them, and no update") {
  const std::string table = "article,title,brand\nD1,Drill,Acme\n";
  CHECK(Again("", table, {}).Says("--rename OLD=NEW"));
  const Loaded named = Again("", table, {"--id-field=article"});
  CHECK(named.status == 2);
  CHECK_FALSE(named.Says("To load it, run"));
}

TEST_CASE("further columns of an update replace no value that is not an object") {
  CatalogLoader loader;
  const std::string dump =
      loader.Items("sku,name,country\nD1,Drill,USA\n", {"--value-field=country", "--no-records"})
          .dump;
  for (const char* text : {"sku,stock\nD1,4\n", R"({"sku":"D1","stock":4})"}) {
    const auto loaded = loader.Again("", text, {"--update"});
    INFO(loaded.said);
    CHECK(loaded.Says("not loaded"));
    CHECK(loaded.dump == dump);
  }
  CHECK(Mentions(loader.Again("", "sku,country\nD1,Peru\n", {"--update"}).dump, "Peru"));
}

TEST_CASE("a table without the column of an exact tag is refused") {
  CatalogLoader loader;
  const std::string dump = loader.Items("id,name,team\n1,a,red\n", {"--exact-tag-field=team"}).dump;
  const std::string renamed = "id,name,tenant\n1,a,red\n";
  const auto refused = loader.Again("", renamed, {});
  CHECK(refused.status == 2);
  CHECK(refused.Says("--rename OLD=NEW"));
  CHECK(refused.dump == dump);
  const auto named = loader.Again("", renamed, {"--rename=tenant=team"});
  CHECK(named.status == 0);
  CHECK(named.dump == dump);
}

TEST_CASE_METHOD(ToolShop, "a flag repeats one role, and the stored fields decide the others") {
  const std::string table = "sku,name,brand\nD1,Drill,Acme\nL1,Lamp,Lux\n";
  for (const char* mode : {"--format=auto", "--sync", "--replace"}) {
    const Loaded loaded = Again("", table, {mode, "--field=name"});
    CHECK(loaded.status == 0);
    CHECK(loaded.dump == dump);
  }
  CHECK(Again("", table, {"--id-field=1", "--field=2"}).dump == dump);
  CHECK(Again("", table, {"--field=3"}).status == 4);
  node.Ok({"collection", "fields", "c1", "--add", "text=brand"});
  CHECK(Mentions(Again("", table, {"--field=brand"}).dump, "Drill Acme"));
}

TEST_CASE_METHOD(ToolShop, "a delete and an increment find items by the stored id") {
  const std::string counted = Again("", "name,sku,views\nDrill,D1,3\n", {"--increment"}).dump;
  CHECK(counted.starts_with(R"({"id":"D1","text":"Drill","weight":3,)"));
  CHECK(Again("", "name,sku\nDrill,D1\n", {"--delete"}).dump == dump.substr(dump.find('\n') + 1));
  CHECK(Again("", "L1\n", {"--delete"}).dump.empty());
}

TEST_CASE("the items of the API keep their tags in a collection with fields") {
  CatalogLoader loader;
  const std::string dump = loader.Items("id,text,team\n1,a,red\n", {"--exact-tag-field=team"}).dump;
  for (const char* mode : {"--format=auto", "--items", "--sync", "--replace"}) {
    for (const std::string& text :
         {dump, std::string(R"({"id":"1","text":"a","tags":["team=red"]})")}) {
      const auto loaded = loader.Again("", text, {mode});
      INFO(mode << text << loaded.said);
      CHECK(loaded.status == 0);
      CHECK(loaded.dump == dump);
    }
  }
}

TEST_CASE("names and types identify a dump, whatever their order and spacing") {
  TableLoader loader;
  const std::string item = R"({"expires": "2099-01-01T00:00:00Z", "details": "x", "id": "1", )"
                           R"("location": {"lon": 2, "lat": 1}, "text": "Sale", "weight": 0})";
  const std::string dump =
      DumpedItem("1", "Sale",
                 R"("details":"x","expires":"2099-01-01T00:00:00Z","location":{"lat":1,"lon":2})");
  for (const char* mode : {"--format=auto", "--items", "--sync"}) {
    CHECK(loader.Load("", item, {mode}).dump == dump);
    CHECK(loader.Again("", StrCat("[\n", item, "\n]"), {mode}).dump == dump);
  }
  loader.node.Ok({"load"}, R"({"expires": "2099-01-01T00:00:00Z", "weight": 1, "word": "a"})");
  CHECK(Mentions(loader.node.Ok({"dump", "--ndjson"}), "2099"));
}

TEST_CASE("a load that forgot --items is told how to drop its collection") {
  TableLoader loader;
  const std::string table = "sku,name\nD1,Cordless Drill\n",
                    drop = "trifecta collection drop c1 --yes";
  CHECK(loader.Load("", table).Says(drop));
  CHECK(loader.Again("", table, {"--items", "--replace"}).Says(drop));
  loader.node.Ok({"collection", "drop", "c1", "--yes"});
  CHECK(loader.Again("", table, {"--items"}).status == 0);
}

TEST_CASE("a load splits the JSON strings of a member only if all are arrays, and remembers that") {
  CatalogLoader loader;
  const std::string red = R"({"id":1,"name":"a","team":"{red}","l":"{x,y}","tags":["team=red"]})";
  const std::string dump = loader
                               .Items(red + R"({"id":2,"name":"b","team":"red"})",
                                      {"--tag-field=team", "--tag-field=l"}, 6)
                               .dump;
  CHECK(dump.starts_with(DumpedItem("1", "a", R"("tags":["team={red}","l=x","l=y"])")));
  CHECK(Mentions(loader.node.Ok({"collection", "show", "c1"}), R"("split":["l"])"));
  CHECK(loader.Again("", red, {}).dump == dump);
  loader.node.Ok({"collection", "set", "c1", "tag_strings", "split"});
  CHECK_FALSE(Mentions(loader.Again("", red, {}).dump, "{red}"));
}

TEST_CASE("an exact tag outlasts every load that does not name it") {
  CatalogLoader loader;
  const std::string table = "id,name,team,tags\n1,a,{red} ,team=red\n";
  const std::string dump = loader.Items(table, {"--exact-tag-field=3"}, 6).dump;
  CHECK(dump == DumpedItem("1", "a", R"("tags":["team={red} "])"));
  for (const char* mode : {"--format=auto", "--sync", "--replace"}) {
    CHECK(loader.Again("", table, {mode, "--items", "--tag-field=none"}).dump == dump);
    CHECK(loader.Again("", table, {mode, "--items", "--tag-field=team"}).dump == dump);
    CHECK(loader.Again("", table, {mode, "--items", "--tag-field=team=name"}).status ==
          (std::string_view(mode) == "--replace" ? 2 : 4));
  }
  CHECK(loader.Again("", table, {"--update"}).status == 0);
  CHECK(loader.Again("", "id,name,team,tags\n2,b,blue,\n", {"--sync", "--tag=team=red"}).status ==
        6);
  CHECK(loader.Again("", table, {"--exact-tag-field==tags"}).status == 2);
  CHECK(loader.Again("", table, {"--replace", "--exact-tag-field=none"}).status == 6);
  CHECK_FALSE(Mentions(loader.node.Ok({"collection", "show", "c1"}), "exact"));
}

TEST_CASE("the CLI does not take an exact tag for its composed form") {
  CatalogLoader loader;
  loader.Items("id,name,team\n1,a,Kate\n", {"--exact-tag-field=team"});
  CHECK(loader.node.Ok({"-C", "c1", "dump", "--tag", "team=\u212aate"}).empty());
}

TEST_CASE("a restore keeps exact tags, and whether strings are split") {
  CatalogLoader loader;
  LiveNode restored;
  for (int i = 0; i < 2; ++i) loader.Items("id,name,team\n1,a,red\n", {"--exact-tag-field=team"});
  loader.node.Ok({"collection", "set", "c2", "tag_strings", "split"});
  restored.Ok({"restore", "-"}, loader.node.Ok({"backup", "-"}));
  CHECK(restored.Contents() == loader.node.Contents());
}

}  // namespace
}  // namespace trifecta::cmd
