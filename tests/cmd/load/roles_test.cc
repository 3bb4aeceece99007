// Only a role publishes a column: what later loads may and may not do.
#include <string>
#include <utility>
#include <vector>

#include "tests/cmd/live_node.h"

namespace trifecta::cmd {
namespace {

using Flags = std::vector<std::string>;

struct DrillShop : LiveNode {
  DrillShop() { REQUIRE(Load({"--items", "--detail-field=none"}, kDrill).status == 0); }

  ToolResult Load(Flags flags, std::string input, const std::string& collection = "shop") {
    flags.insert(flags.begin(), {"-C", collection, "load"});
    return Run(std::move(flags), {.input = std::move(input)});
  }
  std::string Items(const std::string& collection = "shop") {
    return Ok({"-C", collection, "dump"});
  }

  static constexpr const char* kDrill = "sku,name,cost\nD1,Drill,30\n";
  static constexpr const char* kShownDrill = "{\"id\":\"D1\",\"text\":\"Drill\",\"weight\":0}\n";
};

TEST_CASE_METHOD(DrillShop, "an update of a column without a role keeps it private") {
  CHECK(Load({"--update"}, "sku,cost,margin\nD1,31,9\n").status == 0);
  CHECK(Items() == kShownDrill);
  CHECK(Mentions(Ok({"-C", "shop", "dump", "--records"}), R"("cost":"31","margin":"9")"));
}

TEST_CASE_METHOD(DrillShop, "without fields, an update shows no column that no flag names") {
  Ok({"-C", "plain", "add", "Lamp", "--id", "1"});
  CHECK(Load({"--update"}, "id,cost\n1,4\n", "plain").status == 2);
  CHECK_FALSE(Mentions(Items("plain"), "value"));
  CHECK(Load({"--update", "--value-field", "cost"}, "id,cost\n1,4\n", "plain").status == 0);
  CHECK(Mentions(Items("plain"), "value"));
}

TEST_CASE_METHOD(DrillShop,
                 "a later load refuses a role that the fields lack, and prints the remedy") {
  const auto [flag, role] = GENERATE(table<std::string, std::string>(
      {{"--value-field", "value"}, {"--tag-field", "tags"}, {"--hide-field", "hidden"}}));
  const Flags flags = {flag, "cost", GENERATE("--items", "--sync")};
  const ToolResult refused = Load(flags, "sku,name,cost\nD1,Driver,31\n");
  CHECK(refused.status == 4);
  CHECK(Mentions(refused.error, "trifecta collection fields shop --add " + role + "=cost\n"));
  CHECK(Items() == kShownDrill);
  Ok({"collection", "fields", "shop", "--add", role + "=cost"});
  CHECK(Load(flags, "sku,name,cost\nD1,Driver,31\n").status == 0);
}

TEST_CASE_METHOD(DrillShop, "a usual header gives no role in a later load") {
  CHECK(Load({}, "sku,name,cost,tags,aliases,clicks\nD1,Drill,30,a,b,7\n").status == 0);
  CHECK(Items() == kShownDrill);
}

TEST_CASE_METHOD(DrillShop, "--rename reads columns and members under the collection's names") {
  const char* const input =
      GENERATE("Art,Heading,cost\nS1,Saw,5\n", R"({"Art":"S1","Heading":"Saw"})",
               R"([{"Art":"S1","Heading":"Saw"}])");
  CHECK(Mentions(Load({}, input).error, "--rename OLD=NEW"));
  CHECK(Load({"--rename", "art=sku", "--rename", "Heading=name"}, input).status == 0);
  CHECK(Mentions(Ok({"-C", "shop", "dump", "--records", "S1"}),
                 R"("record":{"sku":"S1","name":"Saw")"));
  CHECK(Load({"--rename", GENERATE("art", "=sku", "art=", "kost=price")}, kDrill).status == 2);
}

TEST_CASE_METHOD(DrillShop, "drafts are refused until their column has a role") {
  const auto [input, column] = GENERATE(table<std::string, std::string>(
      {{"id,title,status\n1,Hello,published\n2,Layoffs in May,draft\n", "status"},
       {R"([{"id":1,"title":"a","published":true},{"id":2,"title":"b","published":false}])",
        "published"}}));
  const ToolResult refused = Load({"--items"}, input, "posts");
  CHECK(refused.status == 2);
  CHECK(Mentions(refused.error, "--tag-field " + column));
  CHECK(Run({"collection", "show", "posts"}).status == 1);
  CHECK(Load({GENERATE("--tag-field", "--hide-field"), column}, input, "posts").status == 0);
}

TEST_CASE_METHOD(DrillShop, "a row of another tenant is no variant of a product") {
  CHECK(Load({"--exact-tag-field", "team"},
             "id,name,team,sku\n1,Drill,red,RED-1\n1,,,RED-2\n1,,blue,BLUE-9\n", "teams")
            .status == 6);
  const std::string items = Ok({"-C", "teams", "dump", "--records"});
  CHECK(Mentions(items, "RED-2"));
  CHECK_FALSE(Mentions(items, "BLUE"));
}

TEST_CASE_METHOD(DrillShop, "the variants after a rejected one are rejected too, not skipped") {
  const ToolResult result = Load(
      {"--exact-tag-field", "team", "--json"},
      "id,name,team,sku\n1,Drill,red,R1\n1,,blue,B1\n1,,red,R2\n2,Saw,red,R3\n2,,,R4\n", "teams");
  CHECK(Mentions(result.output, R"("rejected":2)"));
  CHECK(Mentions(Ok({"-C", "teams", "dump", "--records"}), "R4"));
}

TEST_CASE_METHOD(DrillShop,
                 "once a tag is exact, no tenant gets a product with the variants of several") {
  const Flags roles = {"--tag-field", "team", "--tag-field", "color"};
  REQUIRE(
      Load(roles, "id,name,team,color\n1,Drill,red,ruby\n1,,blue,navy\n2,Saw,red,rose\n", "teams")
          .status == 0);
  const std::string backup = Ok({"-C", "teams", "backup", "-"});
  CHECK(Run({"collection", "fields", "teams", "--add", "exact=team"}).status == 6);
  if (GENERATE(false, true)) Ok({"-C", "teams", "restore", "--replace", "-"}, backup);
  CHECK(Ok({"-C", "teams", "search", "", "--tag", "team=red"}) == "Saw\n");
  CHECK(Ok({"-C", "teams", "count", "--tag", "team=blue"}) == "0\n");
}

TEST_CASE_METHOD(DrillShop, "a dump from before a column was hidden does not bring it back") {
  const auto [flag, role] = GENERATE(table<std::string, std::string>(
      {{"--alias-field", "aliases"}, {"--detail-field", "details"}, {"--tag-field", "tags"}}));
  REQUIRE(Load({"--items", flag, "supplier"}, "sku,name,supplier\nD1,Drill,Nordwerk\n", "tools")
              .status == 0);
  const std::string dump =
      Ok(GENERATE(Flags{"-C", "tools", "dump"}, Flags{"-C", "tools", "dump", "--records"}));
  REQUIRE(Mentions(dump, "Nordwerk"));
  Ok({"collection", "fields", "tools", "--remove", role + "=supplier", "--add", "hidden=supplier"});
  CHECK(Load(GENERATE(Flags{}, Flags{"--replace"}), dump, "tools").status == 0);
  CHECK_FALSE(Mentions(Items("tools"), "Nordwerk"));
  CHECK(Mentions(Ok({"-C", "tools", "dump", "--records"}), R"("supplier":"Nordwerk")"));
}

TEST_CASE_METHOD(DrillShop, "a merge says that it keeps another ranking than the backup's") {
  Ok({"collection", "create", "ranked", "--type", "items", "--ranking", "weight"});
  Ok({"-C", "ranked", "add", "Lamp", "--id", "1"});
  const std::string backup = Ok({"-C", "ranked", "backup", "-"});
  Ok({"collection", "set", "ranked", "ranking", "relevance"});
  CHECK(Mentions(Run({"-C", "ranked", "restore", "--merge", "-"}, {.input = backup}).error,
                 "ranking"));
}

}  // namespace
}  // namespace trifecta::cmd
