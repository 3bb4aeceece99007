// Collections, values and blocks, with real daemons.
#include <string>
#include <utility>
#include <vector>

#include "net/client/client.h"
#include "storage/base/text.h"
#include "tests/cmd/backup/backup_text.h"
#include "tests/cmd/bulk_node.h"
#include "tests/cmd/live_node.h"
#include "tests/support/catch.h"

namespace trifecta::cmd {
namespace {

TEST_CASE("a search of the empty default collection names -C if there is another") {
  LiveNode node;
  CHECK(node.Run({"search", "lamp"}).error.empty());
  node.Ok({"-C", "shop", "add", "lamp"});
  CHECK(Mentions(node.Run({"search", "lamp"}).error, "-C shop"));
  node.Ok({"add", "desk"});
  CHECK(node.Run({"search", "lamp"}).error.empty());
}

TEST_CASE("collections are created, listed, shown and dropped, and stay apart") {
  LiveNode node;
  node.Ok({"add", "default"});
  node.Ok({"-C", "cities", "add", "Bern", "Berlin"});
  node.Ok({"-C", "cities", "increment", "Bern", "2"});
  node.Ok({"collection", "create", "shop", "--type", "items", "--half-life", "7d"});
  node.Ok({"collection", "create", "cities"});
  CHECK(node.Run({"collection", "create", "shop"}).status == 4);
  CHECK(node.Run({"-C", "cities", "add", "a", "--id", "1"}).status == 4);
  CHECK(node.Ok({"dump"}) == "default\n");
  CHECK(node.Ok({"-C", "cities", "search", ""}) == "Bern\nBerlin\n");
  CHECK(node.Ok({"collection", "list"}) == "cities\nshop\n");
  CHECK(node.Ok({"collection", "list", "c", "--json"}) ==
        "{\"collections\":[{\"name\":\"cities\",\"type\":\"words\"}]}\n");
  CHECK(Mentions(node.OnTerminal({"collection", "list"}).output, "cities  words      2"));
  CHECK(node.Ok({"collection", "show", "shop"}) ==
        "name       shop\ntype       items\nhalf-life  7d\nranking    relevance\nclicks     false\n"
        "tag-strings split\nrecords    true\ntolerance  "
        "normal\nprivate-details false\nstale-items derive\ncount      0\n");

  CHECK(node.OnTerminal({"collection", "drop", "cities"}, "no\n").status == 1);
  CHECK(node.Ok({"-C", "cities", "count"}) == "2\n");
  CHECK(node.OnTerminal({"collection", "drop", "cities"}, "yes\n").status == 0);
  CHECK(node.Run({"collection", "show", "cities"}).status == 1);
  CHECK(node.Run({"-C", "cities", "search", "B"}).status == 4);
  CHECK(node.Run({"collection", "drop", "cities", "--yes"}).error ==
        "collection 'cities' does not exist\n");
}

TEST_CASE("--consistency works with every command that changes a collection") {
  LiveNode node;
  node.Ok({"--consistency", "all", "collection", "create", "words"});
  node.Ok({"--consistency", "all", "-C", "words", "load", "--replace"}, "a\n");
  CHECK(node.Ok({"--consistency", "all", "-C", "words", "dump"}) == "a\n");
  node.Ok({"--consistency", "all", "collection", "drop", "words", "--yes"});
}

TEST_CASE("an export names its generation, which a replacement makes stale") {
  LiveNode node;
  node.Ok({"-C", "a", "add", "old"});
  net::ClientOptions options;
  options.nodes = {{"127.0.0.1", node.port()}};
  options.scope.collection = "a";
  net::Client client(options);
  const auto ignore = [](const WordObject&) { return Status::Ok(); };
  REQUIRE(client.ExportAll("", false, ignore).ok());
  client.Use({"a", client.exported_generation()});
  CHECK(client.ExportAll("", false, ignore).ok());
  node.Ok({"-C", "a", "load", "--replace"}, "new\n");
  CHECK_FALSE(client.ExportAll("", false, ignore).ok());
  CHECK(client.problem().code == "stale_generation");
}

TEST_CASE("values are printed as they were written, and escaped on a terminal") {
  LiveNode node;
  const std::string json = "{\"n\":1.50,\"n\":123456789012345678901234567890,\"s\":\"\xc2\x9b,]\"}";
  node.Ok({"add", "a", "--value", "say \"\x1b[2J\""});
  node.Ok({"add", "b", "--value-json", " " + json});
  node.Ok({"add", "c", "--value-json", R"("\u0000")"});
  node.Ok({"add", "d"});
  CHECK(node.Ok({"get", "--value", "a", "b", "c", "d"}) ==
        StrCat("say \"\x1b[2J\"\n", json, "\n", '\0', "\n"));
  CHECK(Mentions(node.Ok({"get", "b", "--json"}), "\"value\":" + json));
  CHECK(Mentions(node.Ok({"search", "", "--values", "--json"}), json + R"(,"\u0000",null])"));
  CHECK(node.Ok({"search", "c", "--values", "-w"}) == "c\t0\t\"\\u0000\"\n");
  CHECK(node.Ok({"dump", "--json", "a"}) == "{\"words\":[\"a\"],\"count\":1}\n");
  for (const auto& line : std::vector<std::vector<std::string>>{
           {"get", "--value", "a", "b"}, {"search", "", "--values"}, {"dump", "--ndjson"}}) {
    const std::string shown = node.OnTerminal(line).output;
    CHECK(Mentions(shown, "\\u009b"));
    CHECK_FALSE(Mentions(shown, "\x1b"));
    CHECK_FALSE(Mentions(shown, "\xc2\x9b"));
  }
}

TEST_CASE("add --if-absent exits with 1 and changes nothing if the word exists") {
  LiveNode node;
  node.Ok({"-C", "links", "add", "sale", "--value", "first", "--if-absent"});
  CHECK(node.Run({"-C", "links", "add", "sale", "--weight", "5", "--if-absent"}).status == 1);
  CHECK(node.Ok({"-C", "links", "dump", "--ndjson"}) ==
        "{\"word\":\"sale\",\"weight\":0,\"value\":\"first\"}\n");
}

TEST_CASE("a block hides a word until unblock, which adds no other word") {
  LiveNode node;
  node.Ok({"add", "spam", "--weight", "3", "--value", "v"});
  node.Ok({"block", "spam"});
  CHECK(node.Run({"get", "spam"}).error == "'spam' is blocked\n");
  CHECK(node.Run({"increment", "spam"}).error == "'spam' is blocked and was not counted\n");
  CHECK(Mentions(node.Run({"load"}, {.input = "spam\nham\n"}).error,
                 ": 1 added, 1 skipped as blocked\n"));
  node.Ok({"load", "--replace"}, "spam\n");
  CHECK(node.Ok({"dump", "--blocked"}) == "spam\n");
  CHECK(node.Run({"unblock", "other"}).status == 1);
  node.Ok({"unblock", "spam"});
  CHECK(node.Run({"unblock", "spam"}).status == 1);
  CHECK(node.Ok({"dump", "--ndjson"}) == "{\"word\":\"spam\",\"weight\":3,\"value\":\"v\"}\n");

  // Enough arguments for a bulk request.
  node.Ok({"block", "a"});
  CHECK(node.Run({"add", "a", "b", "c", "d", "e"}).error ==
        "4 added, 1 still blocked, until 'trifecta unblock'\n");
  CHECK(node.Ok({"dump", "--blocked"}) == "a\n");
}

TEST_CASE("load reports lines that block a word as blocked, not as added or already present") {
  LiveNode node;
  node.Ok({"add", "spam"});
  const std::string lines = R"({"word":"ham"}
{"word":"spam","blocked":true}
{"word":"eggs"}
{"word":"eggs","blocked":true}
)";
  const std::string summary = node.Run({"load"}, {.input = lines}).error;
  CHECK(Mentions(summary, "loaded 2 words and 2 blocks in"));
  CHECK(Mentions(summary, ": 2 added, 2 blocked\n"));
  CHECK(node.Ok({"dump", "--blocked"}) == "eggs\nspam\n");
}

TEST_CASE("a read of an unknown collection exits with 4, as the help says") {
  LiveNode node;
  for (const char* command : {"search", "get", "count", "dump"}) {
    CHECK(node.Run({"-C", "unknown", command, "a"}).status == 4);
  }
  CHECK(Mentions(node.Ok({"--help"}),
                 "4    the server refused the request, also if the collection of -C is unknown"));
}

TEST_CASE("load reads dump --ndjson back without loss") {
  LiveNode node;
  const std::string words = R"({"word":"a","weight":7,"value":{"k":"\u0000\/","k":1e400}})"
                            "\n"
                            R"({"word":"b","weight":0,"value":{"end":true,"results":["x"]}})"
                            "\n";
  const std::string blocks = R"({"word":"c","weight":2,"value":[],"blocked":true})"
                             "\n";
  node.Ok({"-C", "a", "load"}, words + blocks);
  CHECK(node.Ok({"-C", "a", "dump", "--ndjson"}) == words);
  CHECK(node.Ok({"-C", "a", "dump", "--ndjson", "--blocked"}) == blocks);
  node.Ok({"-C", "a", "load", "--increment"}, words);
  CHECK(node.Ok({"-C", "a", "get", "-w", "a"}) == "a\t14\n");
  node.Ok({"-C", "a", "load", "--delete"}, words + blocks);
  CHECK(node.Ok({"-C", "a", "count"}) == "0\n");
}

TEST_CASE("load rejects a value that is too large, but ignores that of a foreign object") {
  LiveNode node;
  const std::string large = "\"" + std::string(5000, 'x') + "\"";
  const ToolResult result = node.Run(
      {"load"},
      {.input = StrCat(R"({"word":"a","value":)", large, ",\"id\":1}\n", R"({"word":"b","value":)",
                       large, "}\n", R"({"word":"c","blocked":"no"})", "\n")});
  CHECK(result.status == 6);
  CHECK(Mentions(result.error, ":1: \"value\" and \"blocked\" are ignored"));
  CHECK(Mentions(result.error, ":2: the value has 5002 bytes"));
  node.Ok({"load", "--field", "word"}, R"({"word":"d","value":1})");
  CHECK(node.Ok({"search", "", "--values"}) == "a\tnull\nc\tnull\nd\tnull\n");
}

TEST_CASE("load --replace of a collection changes everything or nothing, and keeps blocks") {
  LiveNode node;
  const auto replace = [&](const std::string& list, std::vector<std::string> options = {}) {
    options.insert(options.begin(), {"-C", "a", "load", "--replace"});
    return node.Run(options, {.input = list});
  };
  node.Ok({"add", "default"});
  CHECK(Mentions(replace("old\n", {"--dry-run"}).error, "1 added, 0 deleted"));
  CHECK(node.Ok({"collection", "list"}).empty());
  REQUIRE(replace("old\n").status == 0);
  CHECK(replace("").status == 4);
  node.Ok({"-C", "a", "block", "spam"});

  CHECK(replace("new\nbad\x01\n", {"--format", "lines"}).status == 6);
  CHECK(replace("[\"new\",\"cut").status == 6);
  CHECK(replace("name;title\nBern;a\nRome;b\nOslo;c\n").status == 2);
  CHECK(node.Ok({"-C", "a", "dump"}) == "old\n");

  CHECK(Mentions(replace("new\nspam\n").error, ": 1 published, 1 skipped as blocked\n"));
  CHECK(node.Ok({"-C", "a", "dump"}) == "new\n");
  CHECK(replace("", {"--yes"}).status == 0);
  CHECK(node.Ok({"-C", "a", "count"}) == "0\n");
  CHECK(node.Ok({"-C", "a", "dump", "--blocked"}) == "spam\n");
  CHECK(node.Ok({"dump"}) == "default\n");
}

TEST_CASE("a backup has the present format, even if it holds only a plain word") {
  LiveNode node;
  Files files;
  node.Ok({"add", "a"});
  node.Ok({"backup", files.dir.File("backup")});
  for (const std::string& backup : {files.Read("backup"), node.Ok({"backup", "-"})}) {
    const ReadBackup read = ReadPlainBackup(Unpacked(backup));
    CHECK(read.status.ok());
    CHECK(read.head.format == kBackupFormat);
    CHECK(read.lines == "a\t0\n");
  }
}

std::string SectionOf(const std::string& name, const std::string& entries) {
  return CollectionLine({name}) + entries;
}

// More than fits into one batch.
std::string LargeEntries() {
  std::string entries;
  for (int i = 100; i < 400; ++i) entries += StrCat(i, "\t1\t\"", std::string(4000, 'v'), "\"\n");
  return entries;
}

TEST_CASE("restore and backup keep every collection with its settings, values and blocks") {
  const std::string blocks = StrCat(kBlocksLine, "\nspam\t3\t[1.0]\n");
  std::string lines = "a\t1\t\"v\"\n" + blocks + SectionOf("blocks", blocks) +
                      SectionOf("empty", "") + SectionOf("large", LargeEntries() + blocks) +
                      CollectionLine({"shop", {{"type", "items"}, {"half_life", "7d"}}});
  for (int i = 100; i < 170; ++i) lines += SectionOf(StrCat("t", i), StrCat("w", i, "\t0\n"));
  LiveNode node;
  Files files;
  const std::string path = files.Write("backup", SealedBackup(lines));
  CHECK(
      Mentions(node.Ok({"restore", "--dry-run", path}), "371 words, 3 blocks and 74 collections"));
  CHECK(Mentions(node.Run({"restore", path}).error,
                 "restored 371 words, 3 blocks and 74 collections"));
  CHECK(node.Contents() == lines);
  CHECK(ReadPlainBackup(Unpacked(node.Ok({"-C", "t100", "backup", "-"}))).lines ==
        SectionOf("t100", "w100\t0\n"));
  CHECK(node.Run({"-C", "other", "backup", "-"}).status == 4);
}

TEST_CASE("restore checks each collection first, and -C and --merge touch nothing else") {
  LiveNode node;
  Files files;
  const std::string a = SectionOf("a", "x\t1\n");
  const std::string path =
      files.Write("backup", SealedBackup("d\t1\n" + a +
                                         SectionOf("b", StrCat("x\t1\t1\ny\t1\t1\nz\t1\n",
                                                               kBlocksLine, "\ns\t0\nt\t0\n"))));
  node.Ok({"-C", "b", "add", "x", "s", "--value-json", "2"});
  node.Ok({"-C", "b", "block", "z"});
  const std::string before = node.Contents();
  const ToolResult refused = node.Run({"restore", path});
  CHECK(refused.status == 4);
  CHECK(Mentions(refused.error, "collection 'b' already has 2 words"));
  CHECK(node.Run({"-C", "c", "restore", path}).status == 2);
  CHECK(node.Run({"-C", "c", "restore", "-"}, {.input = files.Read("backup")}).status == 2);
  CHECK(node.Run({"-C", "c", "restore", "-"}, {.input = PlainBackup({{"a", 1}})}).status == 2);
  const std::string items = SealedBackup(CollectionLine({"b", {{"type", "items"}}}));
  CHECK(node.Run({"restore", "--merge", "-"}, {.input = items}).status == 4);
  CHECK(node.Contents() == before);

  node.Ok({"-C", "a", "restore", path});
  CHECK(node.Contents() == a + before);
  node.Ok({"restore", "--merge", path});
  CHECK(node.Contents() ==
        "d\t1\n" + a +
            SectionOf("b", StrCat("s\t0\t2\nx\t0\t2\ny\t1\t1\n", kBlocksLine, "\nt\t0\nz\t-\n")));
}

TEST_CASE("a large collection of a truncated, piped backup does not appear") {
  LiveNode node;
  const std::string lines = SectionOf("large", LargeEntries()), text = SealedBackup(lines);
  CHECK(node.Run({"restore", "-"}, {.input = text.substr(0, text.size() - 10)}).status == 6);
  CHECK(node.Ok({"collection", "list"}).empty());
  node.Ok({"restore", "--merge", "-"}, text);
  CHECK(node.Contents() == lines);
}

TEST_CASE("on a terminal, add names a collection that it creates, and only then") {
  LiveNode node;
  CHECK(Mentions(node.OnTerminal({"-C", "shpo", "add", "lamp"}).error,
                 "created collection 'shpo' of words"));
  CHECK_FALSE(Mentions(node.OnTerminal({"-C", "shpo", "add", "desk"}).error, "created"));
  CHECK(Mentions(node.OnTerminal({"-C", "shop", "add", "Lamp", "--id", "1"}).error,
                 "'shop' of items"));
}

TEST_CASE("count and del say that they take the ids of items, if they find nothing") {
  LiveNode node;
  node.Ok({"-C", "shop", "add", "Desk Lamp", "--id", "1"});
  node.Ok({"-C", "words", "add", "desk"});
  for (const char* command : {"count", "del"}) {
    CHECK(Mentions(node.Run({"-C", "shop", command, "Desk Lamp"}).error, "takes the ids of items"));
    CHECK_FALSE(Mentions(node.Run({"-C", "words", command, "lamp"}).error, "note"));
    CHECK_FALSE(Mentions(node.Run({"-C", "shop", command, "1"}).error, "note"));
  }
}

TEST_CASE("-C gives the commands of collections their name") {
  LiveNode node;
  node.Ok({"-C", "shop", "add", "Desk Lamp", "--id", "1"});
  node.Ok({"collection", "set", "shop", "ranking", "relevance"});
  CHECK(node.Ok({"-C", "shop", "collection", "show"}) == node.Ok({"collection", "show", "shop"}));
  CHECK(Mentions(node.Ok({"-C", "shop", "collection", "show"}), "relevance"));
  CHECK(node.Run({"collection", "show"}).status == 2);
}

TEST_CASE("a first load proposes to search a column of names or prose, or nothing") {
  LiveNode node;
  const auto notes_of = [&](const char* name, const std::string& more) {
    std::string records;
    for (const char* id : {"1", "2", "3"}) {
      StrAppend(&records, R"({"id":)", id, R"(,"name":"Soup )", id, R"(","prep_time":")", id,
                R"(0 mins","Runtime":"PT)", id, R"(H","_geoloc":{"lat":40.)", id,
                R"(,"lng":-74.1})", more, "}\n");
    }
    return node.Run({"-C", name, "load", "--items", "-"}, {.input = records}).error;
  };
  CHECK_FALSE(Mentions(notes_of("a", ""), "--add search="));
  CHECK(Mentions(notes_of("b", R"(,"chef":"Maria Rossi")"), "--add search=chef"));
}

TEST_CASE("TRIFECTA_COLLECTION narrows neither a backup nor a restore") {
  LiveNode node, other;
  for (const char* name : {"a", "b"}) node.Ok({"-C", name, "add", "word"});
  ToolOptions options{.environment = {{"TRIFECTA_COLLECTION", "a"}}};
  options.input = node.Run({"backup", "-"}, options).output;
  CHECK(other.Run({"restore", "-"}, options).status == 0);
  CHECK(other.Ok({"collection", "list"}) == "a\nb\n");
}

}  // namespace
}  // namespace trifecta::cmd
