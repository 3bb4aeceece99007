// load --sync, and the commands that select items by tag.
#include <atomic>
#include <filesystem>
#include <random>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "net/client/client.h"
#include "storage/base/text.h"
#include "tests/cmd/bulk_node.h"
#include "tests/cmd/live_node.h"
#include "tests/cmd/load/compressed.h"
#include "tests/support/catch.h"

namespace trifecta::cmd {
namespace {

using SyncFlags = std::vector<std::string>;

struct SyncedShop : LiveNode {
  using LiveNode::LiveNode;

  ToolResult In(SyncFlags line, const std::string& input = "") {
    line.insert(line.begin(), {"-C", "shop"});
    return Run(std::move(line), {.input = input});
  }
  void Sync(const std::string& input, SyncFlags flags, int status, const std::string& sentence) {
    flags.insert(flags.begin(), {"load", "--items", "--sync"});
    const ToolResult result = In(std::move(flags), input);
    INFO(result.error << result.output << sentence);
    CHECK(result.status == status);
    CHECK(Mentions(result.error + result.output, sentence));
  }
  // A kept record would change with the columns of each file.
  void Fill() {
    Sync("id,name,weight\n1,Lamp,5\n2,Desk,6\n3,Sofa,7\n4,Bed,8\n", {"--no-records"}, 0, "4 added");
  }
  std::string Dump() { return In({"dump"}).output; }
  std::string Weighted() { return In({"get", "-w", "1", "2", "3", "4", "5"}).output; }
};

TEST_CASE("a sync adds, changes and deletes, and a dry run only counts") {
  SyncedShop shop;
  shop.Fill();
  const std::string file = "id,name\n5,Chair\n1,Floor Lamp\n2,Desk\n", before = shop.Dump();
  shop.Sync(file, {"--dry-run", "--json"}, 0, R"("added":1,"changed":1,"unchanged":1,"deleted":2)");
  shop.Sync("", {"--dry-run"}, 0, "a real run needs --yes");
  CHECK(shop.Dump() == before);
  shop.Sync(file, {"--expect", "3"}, 0, ": 1 added, 1 changed, 1 unchanged, 2 deleted\n");
  CHECK(shop.Weighted() == "Floor Lamp\t5\nDesk\t6\nChair\t0\n");
  shop.Sync("", {"--yes"}, 0, "3 deleted");
}

TEST_CASE("a sync of items reads ids and tags without --items") {
  SyncedShop shop;
  const std::string file = "sku,name,tags\nA1,Lamp,sale\nA2,Desk,new\n";
  shop.Sync(file, {}, 0, "2 added");
  CHECK(Mentions(shop.In({"load", "--sync"}, file).error, "0 added, 0 changed, 2 unchanged"));
}

TEST_CASE("a sync sets the listed weights, and with --keep-weights only those of new entries") {
  SyncedShop shop;
  shop.Fill();
  const std::string file = "id,name,weight\n1,Light,50\n2,Desk,0\n3,Sofa,\n5,Chair,9\n";
  shop.Sync(file, {"--keep-weights"}, 0, "1 added, 1 changed, 2 unchanged");
  CHECK(shop.Weighted() == "Light\t5\nDesk\t6\nSofa\t7\nChair\t9\n");
  shop.Sync(file, {}, 0, "0 added, 2 changed, 2 unchanged");
  CHECK(shop.Weighted() == "Light\t50\nDesk\t0\nSofa\t7\nChair\t9\n");
}

TEST_CASE("an empty, broken or wrong file changes nothing, however often it is synced") {
  SyncedShop shop;
  const std::string most = "id,name,price\n1,Light,1\n2,Desk,2\n3,Sofa,3\n";
  shop.Sync(most, {"--expect", "4"}, 2, "has 3 rows, but --expect is 4");
  CHECK(shop.Ok({"collection", "list"}).empty());
  shop.Fill();
  const std::string before = shop.Dump(), packed = Compressed(most, Compression::kGzip);
  const std::string other = "id,name\na,A\nb,B\nc,C\nd,D\ne,E\n";
  for (int attempt = 0; attempt < 2; ++attempt) {
    for (const std::string& wrong : SyncFlags{"", "[]", "id,name\n", other, other + "f,\n"}) {
      shop.Sync(wrong, {}, 4, "would lose all of its 4 entries");
    }
    for (const std::string& cut :
         SyncFlags{most + "4,Be", most + "4,\"Bed\n", most + "4,Bed,\"1",
                   packed.substr(0, packed.size() - 6), before.substr(0, before.size() - 5),
                   R"([{"id":1,"text":"a"},{"id":2,"text":"b"})"}) {
      shop.Sync(cut, {"--yes"}, 2, "Nothing was");
    }
    shop.Sync(most, {"--expect", "2", "--yes"}, 2, "--expect");
    shop.Sync(most + "5,,1\n", {"--on-error", "stop"}, 6, "Nothing was changed");
  }
  CHECK(shop.Dump() == before);
  shop.Sync(before + R"({"end":true,"count":4})", {"--expect", "4"}, 0, "4 unchanged");
}

TEST_CASE("an empty input among several lets a sync delete only with --yes") {
  SyncedShop shop;
  Files files;
  shop.Fill();
  const std::string before = shop.Dump(), most = "id,name\n1,Lamp\n2,Desk\n3,Sofa\n";
  const std::string empty = files.Write("b.csv", GENERATE("", "id,name\n"));
  shop.Sync(most, {"-", empty}, 2, "b.csv has no rows, and 1 of the items would be deleted");
  CHECK(shop.Dump() == before);
  shop.Sync(most + "4,Bed\n", {"-", empty}, 0, "4 unchanged");
  shop.Sync(most, {"-", empty, "--yes"}, 0, "1 deleted");
}

TEST_CASE("a row with an id is no total, so a sync does not delete its item") {
  SyncedShop shop;
  shop.Fill();
  const std::string most = "id,name,views\n1,Lamp,5\n2,Desk,6\n3,Sofa,7\n";
  shop.Sync(most + "4,,40\n", {}, 6, "0 deleted, 1 rejected");
  for (const char* total : {",,26\n", "Total,,26\n", ",Total,26\n"}) {
    shop.Sync(most + "4,Bed,8\n" + total, {}, 0, "4 unchanged");
  }
}

TEST_CASE("a sync with a rejected line writes the others and deletes nothing") {
  SyncedShop shop;
  shop.Fill();
  shop.Sync("id,name\n1,Light\n2,Desk\n3,\n", {"--on-error", "skip", "--yes"}, 6,
            "0 deleted, 1 rejected");
  CHECK(shop.Weighted() == "Light\t5\nDesk\t6\nSofa\t7\nBed\t8\n");
}

TEST_CASE("a sync neither lifts nor adds blocks") {
  SyncedShop shop;
  shop.Fill();
  shop.In({"block", "1", "4"});
  const std::string blocks = shop.In({"dump", "--blocked"}).output, rest = shop.Dump();
  shop.Sync(rest + R"({"id":1,"text":"Light","blocked":false})", {}, 0,
            "0 added, 0 changed, 2 unchanged, 0 deleted, 1 skipped as blocked");
  shop.Sync(rest + R"({"id":2,"blocked":true})", {}, 6, "does not change blocks");
  CHECK(shop.In({"dump", "--blocked"}).output == blocks);
}

TEST_CASE("a sync with --tag adds the tag, and leaves all other items alone") {
  SyncedShop shop;
  Files files;
  shop.Fill();
  shop.In({"add", "v=a", "--id", "9", "--tag", "v=ab"});
  const std::string others = shop.Dump();
  shop.Sync("id,name,tags\na,Anvil,v=a\nb,Bolt,\nc,Cog,new\n", {"--tag", "v=a"}, 0, "3 added");
  shop.Sync("id,name\nd,Dowel\n", {"--tag", "v=a"}, 4, "all of its 3 entries with the tag 'v=a'");
  shop.Sync("id,name\na,Anvil\nb,Bolt\n1,Mine\n",
            {"--tag", "v=a", "--rejects", files.dir.File("bad")}, 6,
            ":4: the id '1' is stored without the tag 'v=a'");
  CHECK(files.Read("bad") == "1,Mine\n");
  shop.Sync("id,name\na,Anvil\n", {"--tag", "v=a", "--yes"}, 0, "1 unchanged, 2 deleted");
  CHECK(shop.Dump() == others + R"({"id":"a","text":"Anvil","weight":0,"tags":["v=a"]})" + "\n");
  shop.Ok({"-C", "words", "add", "a"});
  CHECK(shop.Run({"-C", "words", "load", "--sync", "--tag", "t"}, {.input = "a\n"}).status == 4);
}

TEST_CASE("a sync with --tag rejects a row that names another source") {
  SyncedShop shop;
  shop.Sync("id,name,vendor\na,Anvil,acme\nb,Bolt,\nc,Cog,other\n",
            {"--tag", "vendor=acme", "--tag-field", "vendor", "--on-error", "skip"}, 6,
            "the row has the tag 'vendor=other', so --tag cannot add 'vendor=acme'");
  CHECK(!Mentions(shop.Dump(), "Cog"));
}

TEST_CASE("a sync equals a load and the deletion of the rest, and a second one changes nothing") {
  const SyncFlags keys = {"a",  "a b", "a!",    "ab", "\"", "\\", "é", "x,\"weight\":1",
                          "10", "9",   "\u2028"};
  const SyncFlags values = {"", "1.0", R"({"a": 1, "weight": 2})", R"("\u00e9\n")"};
  const bool items = GENERATE(false, true);
  std::mt19937 random(49);
  LiveNode node;
  for (int round = 0; round < 8; ++round) {
    std::string file;
    SyncFlags del = keys;
    for (int row = 0; row < 14; ++row) {
      WordObject word{keys[random() % keys.size()], {}, {}, values[random() % values.size()]};
      if (random() % 2 == 0) word.weight = random() % 3;
      std::erase(del, word.word);
      file += (items ? ItemJson(ItemOfWord(word)) : WordJson(word)) + "\n";
    }
    INFO(file);
    node.Ok({"-C", "model", "load", "--on-repeat=last"}, file);
    for (const std::string& key : del) node.Run({"-C", "model", "del", key});
    node.Ok({"-C", "synced", "load", "--sync", "--yes", "--batch", "3", "--on-repeat=last"}, file);
    CHECK(node.Ok({"-C", "synced", "dump", "--ndjson"}) ==
          node.Ok({"-C", "model", "dump", "--ndjson"}));
    CHECK(Mentions(node.Ok({"-C", "synced", "load", "--sync", "--json", "--on-repeat=last"}, file),
                   StrCat(R"("added":0,"changed":0,"unchanged":)", keys.size() - del.size(),
                          R"(,"deleted":0)")));
  }
}

TEST_CASE("a sync loses no concurrent click on words, items, or items with a half-life") {
  SyncedShop shop;
  SyncFlags create = GENERATE(SyncFlags{}, SyncFlags{"--type", "items"},
                              SyncFlags{"--type", "items", "--half-life", "365d"});
  create.insert(create.begin(), {"collection", "create", "shop"});
  shop.Ok(create);
  shop.In({"add", "1"});
  net::ClientOptions options;
  options.nodes = {*net::ParseEndpoint(StrCat("127.0.0.1:", shop.port()))};
  options.scope.collection = "shop";
  std::atomic<uint64_t> clicks = 0;
  {
    const std::jthread clicker([&](const std::stop_token& stop) {
      net::Client client(options);
      while (!stop.stop_requested()) clicks += client.Increment("1", 1, true).ok() ? 1 : 0;
    });
    for (int price = 0; price < 10; ++price) {
      const std::string row = StrCat(R"({"word":"1","weight":9,"value":)", price, "}");
      CHECK(Mentions(shop.In({"load", "--sync", "--keep-weights"}, row).error, "1 changed"));
    }
  }
  CHECK(shop.Weighted() == StrCat("1\t", clicks.load(), "\n"));
}

TEST_CASE("a weight that has only just begun to fade is not synced again") {
  SyncedShop shop;
  shop.Ok({"collection", "create", "shop", "--type", "items", "--half-life", "1d"});
  shop.Sync("Lamp\t1000000000\n", {}, 0, "1 added");
  shop.Sync("Lamp\t1000000000\n", {}, 0, "1 unchanged");
  shop.Sync("Lamp\t1001000000\n", {}, 0, "1 changed");
}

TEST_CASE("a sync sends only differences, and deletes nothing after a node rejects or fails one") {
  Files files;
  BulkNode node;
  node.words = {"a", "b", "old"};
  CHECK(node.Run({"load", "--sync"}, {.input = "old\nb\na\n"}).status == 0);
  CHECK(node.bulk_requests == 0);
  const ToolResult rejected = node.Run({"load", "--sync", "--rejects", files.dir.File("bad"),
                                        files.Write("one", "a\n"), files.Write("two", "b\n!c\n")});
  CHECK(rejected.status == 6);
  CHECK(Mentions(rejected.error, "two:2: not in the lexicon"));
  CHECK(files.Read("bad") == "!c\n");
  node.failure = test::Answer(507, R"({"code":"disk_full","detail":"no room left"})");
  node.fails = [](int request) { return request == 1; };
  CHECK(node.Run({"load", "--sync"}, {.input = "a\nb\nc\n"}).status == 5);
  CHECK(node.words.contains("old"));
}

TEST_CASE("a sync leaves no temporary files, and changes nothing if it cannot create them") {
  Files files;
  BulkNode node;
  node.words = {"a", "old"};
  const ToolOptions options{{{"TMPDIR", files.dir.File("tmp")}}, "a\nb\n"};
  CHECK(Mentions(node.Run({"load", "--sync"}, options).error, "TMPDIR"));
  CHECK(node.bulk_requests == 0);
  std::filesystem::create_directory(files.dir.File("tmp"));
  CHECK(node.Run({"load", "--sync"}, options).status == 0);
  CHECK(std::filesystem::is_empty(files.dir.File("tmp")));
}

TEST_CASE("a sync writes nothing if the export is cut off or out of order") {
  const std::string body =
      GENERATE("{\"word\":\"a", "{\"word\":\"b\"}\n{\"word\":\"a\"}\n{\"end\":true,\"count\":2}\n");
  test::CannedServer node([&](const test::CannedRequest& request) {
    return test::Answer(200, request.target == "/live" ? "\"OK\"" : body);
  });
  CHECK(RunAt(node, {"load", "--sync", "--yes"}, {.input = "a\nc\n"}).status == 5);
  for (const auto& request : node.requests()) CHECK(request.method == "GET");
}

TEST_CASE("invalid uses of --sync and --tag send nothing") {
  BulkNode node;
  for (const SyncFlags& line :
       std::vector<SyncFlags>{{"load", "--sync", "--start-line", "1"},
                              {"load", "--sync", "--replace"},
                              {"load", "--sync", "--delete"},
                              {"load", "--sync", "--expect", ""},
                              {"load", "--keep-weights"},
                              {"load", "--sync", "--tag", "t"},
                              {"-C", "a", "load", "--tag", "t"},
                              {"-C", "a", "load", "--sync", "--tag", ""},
                              {"-C", "a", "load", "--sync", "--tag", "t", "--tag", "u"},
                              {"-C", "a", "del", "--yes"},
                              {"-C", "a", "del", "--yes", "--tag", ""},
                              {"-C", "a", "del", "--yes", "--tag", "t", "id"},
                              {"count", "--tag", "t"}}) {
    CHECK(node.Run(line).status == 2);
  }
  CHECK(node.server().requests().empty());
}

TEST_CASE("count, dump and del select by tags as a search does, and del asks first") {
  SyncedShop shop;
  shop.Sync("id,name,tags\n1,Lamp,v=a|sale\n2,Desk,v=a\n3,Sofa,v=b|sale\n4,Bed,\n",
            {"--list-separator", "|"}, 0, "4 added");
  CHECK(shop.In({"count", "--tag", "v=a", "--tag", "v=b"}).output == "3\n");
  CHECK(shop.In({"dump", "--tag", "v=a", "--tag", "sale"}).output == shop.In({"dump", "1"}).output);
  CHECK(shop.In({"del", "--tag", "v=a"}).status == 2);
  CHECK(Mentions(shop.OnTerminal({"-C", "shop", "del", "--tag", "v=a"}, "no\n").error,
                 "Delete 2 items tagged v=a from 'shop'"));
  CHECK(shop.OnTerminal({"-C", "shop", "del", "--tag", "v=b"}, "yes\n").status == 0);
  CHECK(shop.In({"del", "--tag", "v=a", "--yes", "--json"}).output == "{\"deleted\":2}\n");
  CHECK(shop.In({"del", "--tag", "v=a", "--yes"}).status == 1);
  CHECK(shop.Weighted() == "Bed\t0\n");
}

TEST_CASE("del --tag deletes only items with the tag, even if the export ignores the filter") {
  test::CannedServer node([](const test::CannedRequest& request) {
    return test::Answer(200,
                        request.method == "POST" ? R"({"deleted":1})" : R"({"id":"1","text":"t"}
{"id":"2","text":"b","tags":["t"]}
{"end":true,"count":2}
)");
  });
  CHECK(RunAt(node, {"-C", "shop", "del", "--tag", "t", "--yes"}).status == 0);
  CHECK(node.requests().back().body == "{\"id\":\"2\"}\n");
}

TEST_CASE("every command with -C works with a token that is limited to its collection") {
  Files files;
  const std::string secret(32, 't'), token = files.Write("team", secret);
  SyncedShop shop({"--token-file", files.Write("admin", std::string(32, 'a')),
                   "--scoped-token-file", files.Write("scoped", secret + " write shop\n")});
  const std::string file = files.Write("shop.csv", "id,name,tags\n1,Lamp,t\n2,Desk,u\n");
  const std::string backup = files.dir.File("backup");
  const ToolOptions team{{{"TRIFECTA_TOKEN_FILE", token}, {"TRIFECTA_COLLECTION", "shop"}}};
  for (const SyncFlags& line :
       std::vector<SyncFlags>{{"collection", "create", "shop", "--type", "items"},
                              {"load", "--items", file},
                              {"load", "--items", "--replace", file},
                              {"add", "Sofa"},
                              {"load", "--items", "--sync", file},
                              {"load", "--update", file},
                              {"increment", "1"},
                              {"update", "1", "--text", "Light"},
                              {"block", "1"},
                              {"unblock", "1"},
                              {"get", "1"},
                              {"search", "li"},
                              {"count"},
                              {"dump"},
                              {"cluster", "owners", "1"},
                              {"synonyms", files.Write("synonyms", "a, b\n")},
                              {"collection", "set", "shop", "clicks", "true"},
                              {"collection", "show", "shop"},
                              {"collection", "list"},
                              {"-C", "shop", "backup", backup},
                              {"collection", "drop", "shop", "--yes"},
                              {"-C", "shop", "restore", backup},
                              {"del", "2"},
                              {"del", "--tag", "t", "--yes"},
                              {"-C", "shop", "restore", "--merge", backup}}) {
    const ToolResult result = shop.Run(line, team);
    INFO(StrJoin(line, " ") << ": " << result.error);
    CHECK(result.status == 0);
  }
  CHECK(shop.Run({"synonyms"}, team).output == "a, b\n");
  CHECK(shop.Run({"-C", "other", "load", "--items", "--sync", file}, team).status == 4);
  CHECK(shop.Run({"--token-file", token, "backup", backup}).status == 4);
}

}  // namespace
}  // namespace trifecta::cmd
