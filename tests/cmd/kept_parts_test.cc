// Ordinary commands lose nothing: what a write keeps, and what a stream stores.
#include <csignal>
#include <string>
#include <vector>

#include "storage/base/text.h"
#include "tests/cmd/live_node.h"
#include "tests/support/await.h"

namespace trifecta::cmd {
namespace {

using CommandLine = std::vector<std::string>;

struct LinkNode : LiveNode {
  LinkNode() {
    Ok({"add", "sale", "--value", "https://x.org", "--expires", "2200-01-01T00:00:00Z"});
  }
  std::string Dump() { return Ok({"dump", "--ndjson"}); }
};

std::string Sale(std::string_view parts) { return StrCat(R"({"word":"sale",)", parts, "}\n"); }

TEST_CASE_METHOD(LinkNode, "setting the weight of a short link keeps its target and its expiry") {
  SECTION("add") { Ok({"add", "sale", "--weight", "9"}); }
  SECTION("update") { Ok({"update", "sale", "--weight", "9"}); }
  SECTION("a list") { Ok({"load"}, "sale\t9\n"); }
  SECTION("a table") {
    Ok({"load", GENERATE("--sync", "--replace", "--update")}, "keyword,clicks\nsale,9\n");
  }
  CHECK(Dump() == Sale(R"("weight":9,"value":"https://x.org","expires":"2200-01-01T00:00:00Z")"));
}

TEST_CASE_METHOD(LinkNode, "a value or an expiry is removed only by name") {
  const std::string verb = GENERATE("add", "update");
  Ok({verb, "sale", "--no-value"});
  CHECK(Dump() == Sale(R"("weight":0,"expires":"2200-01-01T00:00:00Z")"));
  Ok({verb, "sale", "--value", "a", "--ttl", "never"});
  CHECK(Dump() == Sale(R"("weight":0,"value":"a")"));
  Ok({"load", "--value-field", "url"}, "keyword,url\nsale,\n");
  CHECK(Dump() == Sale(R"("weight":0)"));
}

TEST_CASE_METHOD(LinkNode, "a deleted or expired word has no parts to keep, and is not updated") {
  Ok(GENERATE(CommandLine{"del", "sale"},
              CommandLine{"add", "sale", "--weight=5", "--expires=2001-01-01T00:00:00Z"}));
  if (GENERATE(false, true)) CHECK(Run({"update", "sale", "--weight", "9"}).status == 1);
  const bool expires = GENERATE(false, true);
  Ok(expires ? CommandLine{"add", "sale", "--ttl", "never"} : CommandLine{"add", "sale"});
  CHECK(Dump() == Sale(R"("weight":0)"));
}

TEST_CASE_METHOD(LinkNode,
                 "lifting a list of blocks adds no word that did not exist, also after a restore") {
  Ok({"block", "-"}, "\xef\xbb\xbfsale\r\n\r\ncasino\r\n");
  CHECK(Ok({"dump", "--blocked"}) == "casino\nsale\n");
  LiveNode other;
  other.Ok({"restore", "-"}, Ok({"backup", "-"}));
  for (LiveNode* node : {static_cast<LiveNode*>(this), &other}) {
    node->Ok({"unblock", "-"}, "sale\ncasino\n");
    CHECK(node->Ok({"dump"}) == "sale\n");
  }
}

TEST_CASE_METHOD(LinkNode, "a word keeps its parts through a block, a replacement and an unblock") {
  const std::string before = Dump();
  Ok({"-C", "links", "load"}, before);
  Ok({"-C", "links", "block", "sale"});
  for (int times = 0; times < 2; ++times) Ok({"-C", "links", "load", "--replace"}, "sale\n");
  Ok({"-C", "links", "unblock", "sale"});
  CHECK(Ok({"-C", "links", "dump", "--ndjson"}) == before);
}

TEST_CASE("a loaded word with a value has its expiry, even without a weight") {
  LiveNode node;
  const std::string parts = R"("value":"https://x.org","expires":"2200-01-01T00:00:00Z")";
  node.Ok({"load"}, Sale(parts));
  CHECK(node.Run({"load", "--update"}, {.input = Sale(R"("ttl":5)")}).status == 6);
  CHECK(node.Ok({"dump", "--ndjson"}) == Sale(R"("weight":0,)" + parts));
}

struct ShopNode : LiveNode {
  ShopNode() {
    Shop({"load", "--items", "--weight-field=popularity", "--tag-field=brand",
          "--number-field=price", "--hide-field=price"},
         kTable);
    Shop({"increment", "D1", "70"});
  }
  std::string Shop(CommandLine arguments, const std::string& input = "") {
    arguments.insert(arguments.begin(), {"-C", "shop"});
    return Ok(std::move(arguments), input);
  }
  bool HasWeight(int weight) {
    return Mentions(Shop({"dump"}), StrCat(R"("weight":)", weight, ','));
  }

  static constexpr const char* kTable =
      "sku,name,brand,price,popularity,cost\nD1,Drill,Acme,59,5,31\n";
};

TEST_CASE_METHOD(ShopNode, "a table that lacks a column with a role is refused") {
  const std::string before = Shop({"dump", "--records"});
  const ToolResult result = Run({"-C", "shop", "load", GENERATE("--items", "--sync")},
                                {.input = "sku,name,brand,price (EUR)\nD1,Drill,Acme,59\n"});
  CHECK(result.status == 2);
  CHECK(Mentions(result.error, "it lacks the column 'price'"));
  CHECK(Shop({"dump", "--records"}) == before);
}

TEST_CASE_METHOD(ShopNode, "a dump keeps the records of its items, and hides the same elsewhere") {
  const std::string before = Shop({"dump", "--records"}), dump = Shop({"dump"});
  Shop({"load"}, dump);
  CHECK(Shop({"dump", "--records"}) == before);
  CHECK(Mentions(Shop({"load", "--sync", "--json"}, dump), R"("unchanged":1,)"));
  Shop({"load", "--sync"}, std::string(dump).replace(dump.find("Drill"), 5, "Auger"));
  CHECK(Mentions(Shop({"dump", "--records"}), R"("cost":"31")"));
  Ok({"-C", "copy", "load"}, dump);
  CHECK(Mentions(Ok({"collection", "show", "copy"}), R"("hidden":["price"])"));
  Ok({"-C", "open", "load", "--items", "--number-field=price"}, kTable);
  CHECK(Mentions(Run({"-C", "open", "load"}, {.input = dump}).error, "hides 'price'"));
}

TEST_CASE_METHOD(
    ShopNode, "clicks survive the sync of an unchanged weight, and a replacement without weights") {
  Shop({"load", "--sync"}, "sku,name,brand,price,popularity,cost\nD1,Drill XL,Acme,59,5,31\n");
  CHECK(HasWeight(75));
  Shop({"load", "--replace"}, "sku,name,brand,price,cost\nD1,Drill,Acme,59,31\n");
  CHECK(HasWeight(75));
}

TEST_CASE("a replacement with other fields keeps no weight that a hidden column has given") {
  LiveNode node;
  node.Ok({"collection", "create", "c", "--type", "items"});
  const auto set_fields = [&](std::string_view roles) {
    node.Ok({"collection", "set", "c", "fields",
             StrCat(R"({"id":"id","text":"name","hidden":["cost"])", roles, '}')});
  };
  set_fields(GENERATE(R"(,"order":["-cost"])", R"(,"weight":"cost")"));
  const std::string record = R"({"id":"1","name":"Lamp","cost":77,"geo":"x"})";
  node.Ok({"-C", "c", "load"}, record);
  set_fields("");
  node.Ok({"-C", "c", "load", "--replace", "--items", "--id-field=id", "--hide-field=geo"}, record);
  CHECK(Mentions(node.Ok({"-C", "c", "dump"}), R"("weight":0,)"));
}

TEST_CASE_METHOD(ShopNode, "a merge does not bring back a tag that a patch has removed") {
  Shop({"update", "D1", "--remove-tag", "brand=Acme"});
  Shop({"load", "--update"}, "sku,price\nD1,49\n");
  CHECK(Shop({"count", "--tag", "brand=Acme"}) == "0\n");
  Shop({"load", "--update"}, "sku,brand\nD1,Acme\n");
  CHECK(Shop({"count", "--tag", "brand=Acme"}) == "1\n");
}

TEST_CASE_METHOD(ShopNode, "an empty file removes synonyms or pins only with --yes") {
  const std::string list = GENERATE("synonyms", "pins");
  Shop({list, "-"}, "drill, D1\n");
  CHECK(Run({"-C", "shop", list, "-"}).status == 4);
  CHECK(Shop({list}) != "");
  Shop({list, "--yes", "-"});
  CHECK(Shop({list}) == "");
}

TEST_CASE(
    "the lines of an open pipe are stored as they come, and before a signal ends the command") {
  LiveNode node;
  CommandLine command = GENERATE(CommandLine{"load", "--increment"}, CommandLine{"load"},
                                 CommandLine{"add", "-"}, CommandLine{"add", "-", "--ttl=7d"});
  command.insert(command.begin(),
                 {test::DaemonProgram("trifecta"), "--config=/dev/null", "--node", node.address()});
  test::ProcessOptions options;
  options.command = command;
  options.keep_input_open = true;
  test::Process process(options);
  for (const std::string word : {"weather", "web"}) {
    REQUIRE(process.WriteInput(word + "\n"));
    REQUIRE(test::Await([&] { return node.Run({"get", word}).status == 0; }, test::kPatience));
  }
  REQUIRE(process.WriteInput("west\n"));
  process.Signal(GENERATE(SIGINT, SIGTERM));
  CHECK(process.Wait().status > 128);
  CHECK(node.Ok({"dump"}) == "weather\nweb\nwest\n");
}

TEST_CASE("a replacement takes no former order for the weight of an item") {
  LiveNode node;
  node.Ok({"collection", "create", "c", "--type=items", "--records=false",
           R"(--fields={"id":"id","text":"name","order":["-cost"]})"});
  node.Ok({"-C", "c", "load"}, "id,name,cost\n1,Lamp,7\n");
  node.Ok({"collection", "set", "c", "fields", R"({"id":"id","text":"name"})"});
  node.Ok({"-C", "c", "load", "--replace"}, "id,name\n1,Lamp\n");
  CHECK(node.Ok({"-C", "c", "search", "--weights", "lamp"}) == "Lamp\t0\n");
}

}  // namespace
}  // namespace trifecta::cmd
