// Every row of the table of item members, through the CLI and a real daemon.
#include <string>
#include <utility>
#include <vector>

#include "storage/json/json.h"
#include "tests/cmd/live_node.h"
#include "tests/support/catch.h"
#include "tests/support/member_samples.h"
#include "tests/support/raw_client.h"
#include "tests/support/temp_dir.h"

namespace trifecta::cmd {
namespace {

constexpr std::string_view kBareLamp = R"({"id":"1","text":"lamp","weight":0)";

// A collection with the name of a member, whose one item has that member.
struct MemberCollection {
  LiveNode& node;
  const ItemMember& member;

  // Runs a command, and returns the dump.
  std::string After(std::vector<std::string> arguments, std::string input = "") const {
    arguments.insert(arguments.begin(), {"-C", std::string(member.name)});
    node.Ok(std::move(arguments), std::move(input));
    return node.Ok({"-C", std::string(member.name), "dump"});
  }
  std::string Text(std::string_view text) const { return test::MemberText(member, text); }
  // The same in the column x.
  std::string Cell(std::string_view text) const {
    return Text(text).substr(member == kNumbersMember ? 2 : 0);
  }
  std::string Line(std::string_view text) const {
    return StrCat(kBareLamp, ",", test::MemberJson(member, text), "}\n");
  }
  // The same if it comes from the column x.
  std::string LineOfColumn(std::string_view text) const {
    if (member != kDetailsMember) return Line(text);
    return StrCat(kBareLamp, ",", test::MemberJson(member, text), R"(,"named_details":{"x":")",
                  text, "\"}}\n");
  }
  std::string Option(std::string_view text) const {
    const std::string_view quote = member.type == ItemMember::kJson ? "\"" : "";
    return StrCat(member.option.flag, "=", quote, Text(text), quote);
  }
  std::string ColumnX() const {
    return StrCat(member.load_option.flag, member == kTagsMember ? "==x" : "=x");
  }
};

TEST_CASE("every item member survives add, get, update, a block, backup and restore") {
  LiveNode node, restored;
  for (const ItemMember& member : kItemMembers) {
    const MemberCollection c{node, member};
    const std::string name(member.name);
    CHECK(c.After({"add", "lamp", "--id=1", c.Option("red")}) == c.Line("red"));
    const std::string shown = node.OnTerminal({"-C", name, "get", "1"}).output;
    CHECK(shown.find(c.Text("red"), shown.find(member.noun())) != std::string::npos);
    CHECK(
        Mentions(node.Ok({"-C", name, "search", "la", "--json"}), test::MemberJson(member, "red")));
    CHECK(c.After({"update", "1", "--text=lamp"}) == c.Line("red"));
    if (member.is_tagged() || member == kValueMember) {
      CHECK(c.After({"update", "1", c.Option("tan")}) == c.Line("tan"));
    }
    CHECK(c.After({"load", "--update"}, c.Line("blue")) == c.Line("blue"));
    CHECK(c.After({"block", "1"}).empty());
    CHECK(c.After({"unblock", "1"}) == c.Line("blue"));
  }
  const test::TempDir directory;
  node.Ok({"backup", directory.File("backup")});
  restored.Ok({"restore", directory.File("backup")});
  for (const ItemMember& member : kItemMembers) {
    const MemberCollection c{restored, member};
    CHECK(c.After({"count"}) == c.Line("blue"));
  }
}

TEST_CASE("every item member is loaded and synced from a dump, and by its flag") {
  LiveNode node;
  for (const ItemMember& member : kItemMembers) {
    const MemberCollection c{node, member};
    CHECK(c.After({"load"}, c.Line("a")) == c.Line("a"));
    for (const char* mode : {"--items", "--sync"}) {
      CAPTURE(mode);
      CHECK(c.After({"load", mode}, c.Line("b")) == c.Line("b"));
      CHECK(c.After({"load", mode, c.ColumnX()},
                    StrCat("id,text,x\n1,lamp,\"", c.Cell("c"), "\"\n")) == c.LineOfColumn("c"));
      CHECK(c.After({"load", mode, c.ColumnX()},
                    StrCat(R"({"id":1,"name":"lamp","x":")", c.Cell("d"), "\"}")) ==
            c.LineOfColumn("d"));
    }
    if (member.type != ItemMember::kString) continue;
    // Columns are joined, and a long one is cut between characters.
    const std::string fits(member.bytes_max - 3, 'e');
    const ToolResult cut = node.Run({"-C", std::string(member.name), "load", "--items", c.ColumnX(),
                                     StrCat(member.load_option.flag, "=y")},
                                    {.input = StrCat("id,text,x,y\n1,lamp,", fits, "é,z\n")});
    CHECK(cut.status == 6);
    CHECK(Mentions(c.After({"count"}), test::MemberJson(member, fits + " z")));
  }
}

TEST_CASE("a file that is no dump does not gain a tagged member without its flag") {
  LiveNode node;
  const std::string bare = StrCat(kBareLamp, "}\n");
  for (const ItemMember& member : kItemMembers) {
    const MemberCollection c{node, member};
    const std::string own =
        StrCat(R"({"id":"1","text":"lamp",)", test::MemberJson(member, "a"), "}");
    for (const char* mode : {"--format=auto", "--items", "--sync"}) {
      CHECK(c.After({"load", mode}, own) == (member.is_tagged() ? bare : c.Line("a")));
    }
    CHECK(c.After({"load", "--items", "--format=csv"},
                  StrCat("id,text,", member.name, "\n1,lamp,b\n")) ==
          (member.is_tagged() || member == kValueMember ? bare : c.Line("b")));
  }
}

TEST_CASE("a value of 16 KiB suits an item and its backup, but no word") {
  LiveNode node, restored;
  const std::string text(kItemValueBytesMax - 2, 'v');
  node.Ok({"collection", "create", "items", "--type=items"});
  node.Ok({"-C", "items", "add", "a", "--value", text});
  CHECK(node.Run({"-C", "items", "add", "a", "--value", text + "v"}).status == 4);
  const std::string table = StrCat("word,value\na,", text, "\n");
  CHECK(node.Run({"load", "--format=csv", "--value-field=value"}, {.input = table}).status != 0);
  CHECK(node.Run({"-C", "words", "add", "a", "--value", text}).status == 4);
  const test::TempDir directory;
  node.Ok({"backup", directory.File("backup")});
  restored.Ok({"restore", directory.File("backup")});
  CHECK(Mentions(restored.Ok({"-C", "items", "dump"}), text));
}

TEST_CASE("a match in the details is marked, explained and paged") {
  LiveNode node;
  node.Ok(
      {"-C", "c", "load", "--items", "--format=csv", "--detail-field=x"},
      "id,text,weight,x\n1,Spare Battery,1,\n2,Phone,9,long battery life\n3,Buttery,99,TS-100\n");
  const auto page = ParseJson(node.Ok({"-C", "c", "search", "battery", "-n2", "--json"}));
  CHECK(node.Ok({"-C", "c", "search", "battery", "--after",
                 std::string((*page)["next"].string())}) == "Buttery\n");
  CHECK(Mentions(node.Ok({"-C", "c", "search", "life", "--explain", "--json"}),
                 R"("matched_details":["long battery ","life"],)"
                 R"("matched_fields":[{"name":"x","matched":["long battery ","life"]}],)"
                 R"("explain":{"cost":1,"exact_cost":0.125,)"));
  CHECK(node.Ok({"-C", "c", "search", "ts100", "--explain"}) ==
        "Buttery\n  ts100: word 'TS-100' in x, cost 0\n  total cost 0.125, close, exact name, "
        "exact x32, "
        "no_synonym x2, phrase x4, short x64, whole_last x2, whole_words x4\n");
}

TEST_CASE("named details survive add, update, get, a dump, a sync, backup and restore") {
  LiveNode node, restored;
  const std::string line =
      R"({"id":"1","text":"Dune","weight":0,"details":"Herbert epic saga a=b",)"
      R"("named_details":{"author":"Herbert","genre":["epic","saga"],"note":"a=b"}})"
      "\n";
  node.Ok({"-C", "c", "add", "Dune", "--id=1", "--detail=author=Herbret", "--detail=genre=epic",
           "--detail=year=1965", "--detail=genre=saga"});
  node.Ok(
      {"-C", "c", "update", "1", "--detail=author=Herbert", "--detail=year=", "--detail=note=a=b"});
  CHECK(node.Ok({"-C", "c", "dump"}) == line);
  CHECK(Mentions(node.OnTerminal({"-C", "c", "get", "1"}).output, "detail  genre=saga"));
  for (const char* mode : {"--format=auto", "--items", "--sync", "--replace"}) {
    node.Ok({"-C", "copy", "add", "Dune", "--id=1", "--detail=other=x"});
    node.Ok({"-C", "copy", "load", mode}, line);
    CHECK(node.Ok({"-C", "copy", "dump"}) == line);
  }
  const test::TempDir directory;
  node.Ok({"backup", directory.File("backup")});
  restored.Ok({"restore", directory.File("backup")});
  CHECK(restored.Ok({"-C", "c", "dump"}) == line);
}

TEST_CASE("an update of one detail keeps the others, also through a backup") {
  LiveNode node, restored;
  node.Ok({"-C", "c", "load", "--items", "--format=csv", "--detail-field=sku", "--detail-field=by"},
          "id,name,sku,by\n1,Drill,DX18,Acme\n");
  node.Ok({"-C", "c", "update", "1", "--detail=color=red"});
  node.Ok({"-C", "c", "load", "--update", "--format=csv", "--detail-field=by"}, "id,by\n1,Bolt\n");
  restored.Ok({"restore", "-"}, node.Ok({"backup", "-"}));
  CHECK(Mentions(restored.Ok({"-C", "c", "dump", "--records"}),
                 R"("named_details":{"sku":"DX18","by":"Bolt","color":"red"})"));
}

TEST_CASE("an empty collection with details and hidden shows its details after a restore") {
  LiveNode node;
  node.Ok({"collection", "create", "shop", "--type", "items", "--ranking", "relevance", "--fields",
           R"({"details":["by"],"hidden":["cost"],"text":"name"})"});
  const std::string backup = node.Ok({"backup", "-"});
  node.Ok({"collection", "drop", "shop", "--yes"});
  node.Ok({"restore", "-"}, backup);
  node.Ok({"-C", "shop", "load"}, R"({"name":"Dune","by":"Herbert"})");
  CHECK(Mentions(node.Ok({"-C", "shop", "search", "herbret", "--json"}), "Herbert"));
}

TEST_CASE("a restored backup without a ranking ranks by weight") {
  LiveNode node;
  node.Ok({"restore", "-"}, SealedBackup(CollectionLine({"shop", {{"type", "items"}}}) +
                                         "1\t0\t{\"text\":\"Dune\"}\n"));
  CHECK(Mentions(node.Ok({"collection", "show", "shop", "--json"}), R"("ranking":"weight")"));
}

TEST_CASE("a restored backup of 0.5.0 shows no detail that its release kept private") {
  LiveNode node;
  const BackupCollection shop{
      "shop",
      {{"type", "items"},
       {"ranking", "relevance"},
       {"fields", R"({"details":["by"],"hidden":["cost"],"rederive":true,"text":"name"})"},
       {"records", "true"}}};
  const std::string backup = SealedBackup(
      CollectionLine(shop) + "Dune\t0\t" +
          R"({"text":"Dune","details":"Herbert","record":{"name":"Dune","by":"Herbert"},"origin":{}})"
          "\n",
      8);
  for (const char* mode : {"--merge", "--replace"}) {
    node.Ok({"restore", mode, "-"}, backup);
    node.Ok({"-C", "shop", "load"}, R"({"name":"Dune","by":"Herbert"})");
    const std::string found = node.Ok({"-C", "shop", "search", "herbret", "--json"});
    CHECK((Mentions(found, "Dune") && !Mentions(found, "Herbert")));
    node.Ok({"collection", "set", "shop", "private_details", "false"});
    CHECK(Mentions(node.Ok({"-C", "shop", "search", "herbret", "--json"}), "Herbert"));
  }
}

TEST_CASE("a detail without a name, or beside --details, is a usage error") {
  LiveNode node;
  for (const char* command : {"add", "update"}) {
    for (const char* other : {"--detail=Tolkien", "--detail==Tolkien", "--details=x"}) {
      const ToolResult result = node.Run({"-C", "c", command, "1", "--detail=a=b", other});
      CHECK((result.status == 2 && Mentions(result.error, "--detail")));
    }
  }
}

TEST_CASE("a decomposed tag selects the items that have it, or else those with its composed form") {
  LiveNode node;
  const std::string tag = GENERATE("cafe\u0301", "kind=cafe\u0301");
  node.Ok({"-C", "c", "load", "--items", "--format=csv"},
          StrCat("id,text,tags\n1,a,", tag, "\n2,b,", tag, "\n"));
  CHECK(node.Ok({"-C", "c", "count", "--tag", tag}) == "2\n");
  node.Ok({"-C", "c", "update", "1", "--remove-tag", tag});
  CHECK(node.Ok({"-C", "c", "search", "", "--tag", tag}) == "b\n");
  node.Ok({"-C", "c", "add", "c", "--tag", tag});
  for (const char* left : {"a\nb\n", "a\n"}) {
    node.Ok({"-C", "c", "del", "--yes", "--tag", tag});
    CHECK(node.Ok({"-C", "c", "search", ""}) == left);
  }
}

TEST_CASE("every item member is in the OpenAPI schemas and in shell completion") {
  LiveNode node;
  const auto api = ParseJson(test::RawClient(node.port()).Get("/openapi.json").body);
  REQUIRE(api.ok());
  const std::string completion = node.Ok({"completion", "bash"});
  for (const ItemMember& member : kItemMembers) {
    CAPTURE(member.name);
    for (const char* schema : {"Item", "MatchedItem", "ItemWrite", "ItemPatch"}) {
      CHECK_FALSE((*api)["components"]["schemas"][schema]["properties"][member.name].is_null());
    }
    CHECK(Mentions(completion, StrCat(member.option.flag, " ")));
    CHECK(Mentions(completion, std::string(member.load_option.flag)));
  }
}

TEST_CASE("add says that a collection which ranks by weight searches no details") {
  LiveNode node;
  const std::vector<std::string> add = {"-C", "new", "add", "Hobbit", "--detail=author=Tolkien"};
  node.Ok({"collection", "create", "new", "--type=items", "--ranking=weight"});
  CHECK(Mentions(node.Run(add).error, "ranking relevance"));
  node.Ok({"collection", "set", "new", "ranking", "relevance"});
  CHECK_FALSE(Mentions(node.Run(add).error, "ranking"));
}

TEST_CASE("all numbers are neither a column nor the role of one") {
  LiveNode node;
  const auto loaded = node.Run({"-C", "c", "load", "--id-field=id", "--field=name",
                                "--whole-record", "--number-field=*", "-"},
                               {.input = R"({"id":"1","name":"lamp","stock":3})"});
  CHECK(loaded.status == 0);
  CHECK_FALSE(Mentions(loaded.error, "no member"));
  CHECK(node.Ok({"-C", "c", "search", "lamp", "--range=stock=2..4"}) == "lamp\n");
  CHECK_FALSE(Mentions(node.Ok({"collection", "fields", "c"}), "numbers"));
}

}  // namespace
}  // namespace trifecta::cmd
