// Collections of items, with real daemons.
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include "storage/base/clock.h"
#include "storage/base/crc32c.h"
#include "storage/base/decay.h"
#include "storage/base/item.h"
#include "storage/base/key.h"
#include "storage/base/text.h"
#include "storage/json/json.h"
#include "tests/cmd/bulk_node.h"
#include "tests/cmd/live_node.h"
#include "tests/cmd/load/compressed.h"
#include "tests/support/catch.h"
#include "tests/support/small_store.h"
#include "tests/support/temp_dir.h"

namespace trifecta::cmd {
namespace {

// As dump prints them.
const std::string kCityItems =
    R"({"id":"1","text":"New York City","weight":800,"tags":["country=US","coast"]}
{"id":"2","text":"York","weight":20,"tags":["country=GB"],"value":{"u":"\u0000\/","n":1e400}}
{"id":"3","text":"Munich","weight":120,"aliases":["München"],"tags":["country=DE"],"value":"/m"}
)";

// Runs commands on the collection "c".
class ItemsNode : public LiveNode {
 public:
  explicit ItemsNode(const std::string& items = kCityItems) {
    if (items.empty()) return;
    Ok({"collection", "create", "c", "--type=items", "--ranking=weight"});
    Out({"load"}, items);
  }

  ToolResult In(std::vector<std::string> arguments, std::string input = "") {
    return Run(InCollection(std::move(arguments)), {.input = std::move(input)});
  }
  std::string Out(std::vector<std::string> arguments, std::string input = "") {
    return Ok(InCollection(std::move(arguments)), std::move(input));
  }

 private:
  static std::vector<std::string> InCollection(std::vector<std::string> arguments) {
    arguments.insert(arguments.begin(), {"-C", "c"});
    return arguments;
  }
};

TEST_CASE("update and load --update change only the given parts of existing items") {
  ItemsNode node(R"({"id":"1","text":"lamp","weight":8,"tags":["new"],"value":{"a":1}})");
  node.Out(
      {"update", "1", "--add-tag", "sale", "--remove-tag", "new", "--value-json", R"({"b":2})"});
  CHECK(node.In({"update", "2", "--weight", "1"}).status == 1);
  CHECK(node.In({"update", "1"}).status == 2);
  node.Out({"load", "--update", "--format", "csv", "--value-field", "price"},
           "id,price\n1,55\n2,7\n1,\n");
  node.Out({"load", "--update"}, R"({"id":1,"add_tags":["red"],"value":{"a":null}})");
  CHECK(node.Out({"dump"}) ==
        R"({"id":"1","text":"lamp","weight":8,"tags":["sale","red"],"value":{"b":2,"price":"55"}})"
        "\n");
}

TEST_CASE("load --update needs a column of ids, and patches the members that values have") {
  ItemsNode node(R"({"id":"1","text":"lamp","weight":8,"value":{"a":1}})");
  CHECK(node.In({"load", "--update", "--format", "csv"}, "text,weight\n1,4\n").status == 2);
  node.Out({"load", "--update", "--format", "csv"}, "id,a\n1,55\n");
  CHECK(Mentions(node.Out({"dump"}), R"("text":"lamp","weight":8,"value":{"a":55})"));
}

TEST_CASE("add creates a collection of items, in which a plain text is an item too") {
  ItemsNode node("");
  node.Out({"add", "Munich", "--id", "3", "--alias", "München", "--alias", "Monaco", "--tag",
            "country=DE", "--weight", "120", "--value", "/m", "--consistency", "all"});
  node.Out({"add", "York", "--value-json", "[1.0]"});
  CHECK(node.In({"add", "Other", "--id", "3", "--if-absent"}).status == 1);
  CHECK(node.In({"add", "York", "--if-absent"}).status == 1);
  CHECK(
      node.Out({"dump"}) ==
      R"({"id":"3","text":"Munich","weight":120,"aliases":["München","Monaco"],"tags":["country=DE"],"value":"/m"}
{"id":"York","text":"York","weight":0,"value":[1.0]}
)");
  CHECK(node.In({"add", "a", "b", "c", "d", "York"}).error == "4 added, 1 already present\n");
  node.Out({"add", "-"}, "e f\t3\n");
  node.Out({"add", "g", "h", "--tag", "t", "--if-absent"});
  CHECK(node.Out({"search", "", "--tag", "t"}) == "g\nh\n");
  CHECK(node.Out({"count"}) == "9\n");
  CHECK(Mentions(node.Ok({"collection", "show", "c"}), "type       items"));
}

TEST_CASE("search finds items by any term, with typos and tags, and pages them") {
  ItemsNode node;
  CHECK(node.Out({"search", "york"}) == "New York City\nYork\n");
  CHECK(node.Out({"search", "york new"}) == "New York City\n");
  CHECK(node.Out({"search", "york", "new"}) == "New York City\n");
  CHECK(node.Out({"search", "yrok", "--tag", "country=GB", "--tag", "country=DE"}) == "York\n");
  CHECK(node.In({"search", "yrok", "--typos", "0"}).status == 1);
  CHECK(node.Out({"search", "munchen", "--ids", "-w", "--values"}) == "3\tMunich\t120\t\"/m\"\n");

  const auto first = ParseJson(node.Out({"search", "", "-n", "1", "--json"}));
  REQUIRE(first.ok());
  CHECK((*first)["items"].array().at(0)["id"].string() == "1");
  CHECK(node.Out({"search", "", "--all", "--after", std::string((*first)["next"].string())}) ==
        "Munich\nYork\n");
  CHECK(Mentions(node.Out({"search", "york", "--json", "--values"}),
                 R"("value":{"u":"\u0000\/","n":1e400},"matched":["","York"]}],"values":[null,)"));
}

TEST_CASE("a terminal shows matches in bold, the alias that matched, and no control characters") {
  ItemsNode node;
  const auto shown = [&](const std::string& command, const std::string& argument) {
    return node.OnTerminal({"-C", "c", command, argument}).output;
  };
  CHECK(shown("search", "yo ne") == "\x1b[1mNe\x1b[0mw \x1b[1mYo\x1b[0mrk City\r\n");
  CHECK(shown("search", "munche") == "Munich (\x1b[1mMünche\x1b[0mn)\r\n");
  CHECK(Mentions(shown("get", "3"), "alias   München"));
  node.Out({"add", "odd \xc2\x9b", "--id", "4", "--alias", "\xc2\x9b"});
  CHECK(Mentions(shown("search", "odd"), "\\xc2\\x9b"));
  CHECK_FALSE(Mentions(shown("get", "4") + shown("dump", "4"), "\xc2\x9b"));
}

TEST_CASE("get, increment, del, count and dump take the ids of items") {
  ItemsNode node;
  CHECK(node.Out({"get", "3", "2"}) == "Munich\nYork\n");
  CHECK(node.Out({"get", "3", "--value"}) == "/m\n");
  CHECK(node.Out({"increment", "2", "5"}) == "2\t25\n");
  CHECK(node.Out({"get", "2", "-w"}) == "York\t25\n");
  CHECK(node.In({"increment", "York"}).status == 1);
  CHECK(Mentions(node.In({"get", "York"}).error, "no item has the id 'York'"));
  node.Out({"del", "2"});
  CHECK(node.In({"del", "2"}).status == 1);
  const std::string item =
      R"({"id":"1","text":"New York City","weight":800,"tags":["country=US","coast"])";
  CHECK(node.Out({"get", "1", "2", "--json"}) ==
        StrCat(R"({"items":[)", item, R"(,"found":true},{"id":"2","found":false}]})", "\n"));
  CHECK(node.Out({"dump", "1", "--json"}) == StrCat(R"({"items":[)", item, "}],\"count\":1}\n"));
  CHECK(node.Out({"dump", "9", "--json"}) == "{\"items\":[],\"count\":0}\n");
  CHECK(node.Out({"count", "3"}) == "1\n");
}

TEST_CASE("a blocked item is hidden, skipped by loads, and restored whole by unblock") {
  ItemsNode node;
  node.Out({"block", "3", "unknown"});
  CHECK(node.In({"search", "munich"}).status == 1);
  CHECK(node.In({"get", "3"}).error == "'3' is blocked\n");
  CHECK(node.In({"increment", "3"}).error == "'3' is blocked and was not counted\n");
  CHECK(Mentions(node.In({"load"}, kCityItems).error, "2 already present, 1 skipped as blocked"));
  const std::string blocks = node.Out({"dump", "--blocked"});
  CHECK(Mentions(node.Run({"-C", "copy", "load"}, {.input = blocks}).error, "0 added, 2 blocked"));
  CHECK(node.Ok({"-C", "copy", "dump", "--blocked"}) == blocks);
  node.Out({"unblock", "3", "unknown"});
  CHECK(node.Out({"dump"}) == kCityItems);
}

TEST_CASE("a block that hides nothing yet, such as one of an item's text, gets a note") {
  ItemsNode node;
  CHECK(Mentions(node.In({"block", "Munich"}).error, "items are blocked by id"));
  CHECK_FALSE(Mentions(node.In({"block", "3"}).error, "note"));
  CHECK(Mentions(node.Run({"-C", "typo", "block", "x"}).error, "does not exist, and is created"));
}

TEST_CASE("load reads items in any layout, and what dump prints without loss") {
  ItemsNode node;
  CHECK(node.Out({"dump"}) == kCityItems);
  node.Ok({"-C", "packed", "load"},
          Compressed(kCityItems.substr(kCityItems.find('\n') + 1), Compression::kGzip));
  CHECK(node.Ok({"-C", "packed", "count"}) == "2\n");
  const ToolResult array = node.Run(
      {"-C", "array", "load"},
      {.input = "[\n {\"id\": 7,\n  \"text\": \"a\", \"url\": \"/a\", \"value\": [ 1.0 ]},\n"
                " {\"text\": \"b\", \"url\": \"/b\"}\n]\n"});
  CHECK(Mentions(array.error, ":1: \"url\" is not a member of an item and is ignored"));
  CHECK_FALSE(Mentions(array.error, ":2:"));
  CHECK(Mentions(array.error, "loaded 2 items in"));
  CHECK(node.Ok({"-C", "array", "dump"}) == R"({"id":"7","text":"a","weight":0,"value":[1.0]}
{"id":"b","text":"b","weight":0}
)");
}

TEST_CASE("words load into a collection of items, but items not into one of words") {
  ItemsNode node;
  node.Out({"load"}, "Old Town\t5\n");
  node.Out({"load"}, R"({"word":"Old Port","weight":7,"value":1})");
  node.Out({"load"}, R"(["Old Mill"])");
  CHECK(node.Out({"search", "old", "-w", "--values"}) ==
        "Old Port\t7\t1\nOld Town\t5\tnull\nOld Mill\t0\tnull\n");
  node.Ok({"-C", "words", "add", "a"});
  for (const char* option : {"--replace", "--dry-run", "--increment"}) {
    const ToolResult refused = node.Run({"-C", "words", "load", option}, {.input = kCityItems});
    CHECK(refused.status == 4);
    CHECK(Mentions(refused.error, "collection 'words' holds words\nNothing was sent."));
  }
  CHECK(node.Ok({"-C", "words", "dump"}) == "a\n");
}

TEST_CASE("the last line of an id wins, within a batch and across batches") {
  ItemsNode node("");
  std::string lines;
  for (int i = 99; i >= 10; --i) {
    lines += StrCat(R"({"id":)", i % 2, R"(,"text":"t)", i, R"(","weight":)", i, "}\n");
  }
  for (const char* batch : {"10000", "7"}) {
    node.Out({"load", "--batch", batch}, lines);
    CHECK(node.Out({"get", "-w", "0", "1"}) == "t10\t10\nt11\t11\n");
  }
  CHECK(Mentions(node.In({"load", "--on-repeat=last"}, "a\t9\na\t2\nb\na\r\n").error,
                 ": 2 added, 2 already present\n"));
  node.Out({"load"}, R"({"id":0,"text":"z","weight":3}
{"id":0,"text":"y"}
)");
  CHECK(node.Out({"get", "-w", "a", "0"}) == "a\t2\ny\t3\n");
}

TEST_CASE("load increments and deletes items by id") {
  ItemsNode node;
  const std::string clicks = R"({"id":1}
{"id":"2","weight":5}
{"id":"2","increment":2}
{"id":"9"}
{"text":"new"}
)";
  CHECK(Mentions(node.In({"load", "--increment"}, clicks).error, "1 not found"));
  CHECK(node.Out({"get", "-w", "1", "2", "9", "new"}) == "New York City\t801\nYork\t27\nnew\t1\n");
  node.Out({"load", "--delete"}, clicks);
  CHECK(node.Out({"search", ""}) == "Munich\n");
  node.Out({"load", "--delete"}, "3\n");
  CHECK(node.Out({"count"}) == "0\n");
}

TEST_CASE("invalid items are rejected by line, and a dry run creates nothing") {
  ItemsNode node("");
  Files files;
  const std::string invalid = R"({"text":"a","weight":-1}
{"id":"no text"}
{"text":"b","tags":"t"}
{"text":"c","increment":1}
{"text":"d","url":nonsense}
)";
  const std::string path = files.Write("items", invalid + kCityItems);
  const ToolResult dry = node.In({"load", "--dry-run", path});
  CHECK(dry.output == "New York City\t800\nYork\t20\nMunich\t120\n");
  CHECK(Mentions(dry.error, "nothing was sent, 5 rejected"));
  CHECK(node.Ok({"collection", "list"}).empty());
  node.Out({"load", "--start-line", "8", path});
  CHECK(node.Out({"search", ""}) == "Munich\n");
  const ToolResult loaded = node.In({"load", "--json", "--rejects", files.dir.File("bad"), path});
  CHECK(loaded.status == 6);
  CHECK(Mentions(loaded.output, R"("line":2,"code":"invalid_item")"));
  CHECK(files.Read("bad") == invalid);
  CHECK(node.Out({"dump"}) == kCityItems);
}

TEST_CASE("load --replace of items changes everything or nothing, and keeps blocks") {
  ItemsNode node("");
  node.Out({"load", "--replace"}, kCityItems);
  node.Out({"block", "1"});
  const std::string next = "{\"id\":1,\"text\":\"Again\"}\n{\"id\":2,\"text\":\"Leeds\"}\n";
  CHECK(Mentions(node.In({"load", "--replace", "--dry-run"}, next).error, "1 deleted, 1 kept"));
  CHECK(node.In({"load", "--replace"}, next + "{\"id\":4}\n").status == 6);
  CHECK(node.Out({"search", ""}) == "Munich\nYork\n");
  CHECK(Mentions(node.In({"load", "--replace"}, next).error, "1 published, 1 skipped as blocked"));
  CHECK(node.Out({"search", ""}) == "Leeds\n");
}

TEST_CASE("backup and restore keep items with their settings, weights and blocks") {
  ItemsNode node("");
  node.Ok({"collection", "create", "c", "--type", "items", "--half-life", "300d"});
  node.Out({"load"}, kCityItems);
  node.Out({"block", "3", "unknown"});
  std::string large;  // needs a hidden generation
  for (int i = 100; i < 400; ++i) {
    large += StrCat(R"({"text":"t)", i, R"(","value":")", std::string(4000, 'v'), "\"}\n");
  }
  node.Ok({"collection", "create", "large", "--type", "items", "--half-life", "1d"});
  node.Ok({"-C", "large", "load"}, large);
  node.Ok({"add", "word"});
  const std::string backup = node.Ok({"backup", "-"});

  ItemsNode other("");
  CHECK(Mentions(other.Run({"restore", "-"}, {.input = backup}).error,
                 "restored 1 word, 302 items, 2 blocks and 2 collections"));
  CHECK(other.Contents() == node.Contents());
  CHECK(Mentions(other.In({"restore", "-"}, backup).error, "already has 2 items"));
  other.Out({"unblock", "3"});
  CHECK(other.Out({"dump"}) == kCityItems);

  other.Out({"del", "1"});
  other.Out({"add", "Changed", "--id", "2"});
  other.Out({"restore", "--merge", "-"}, backup);
  CHECK(other.Out({"search", ""}) == "New York City\nMunich\nChanged\n");
}

TEST_CASE("backup and restore keep the order of items whose weights have faded to 0") {
  BackupHead head = kSomeHead;
  head.format = 4;
  const BackupCollection trend{.name = "c",
                               .settings = {{"type", "items"}, {"half_life", "1s"}},
                               .raw_weights_at = 10'000'000};
  std::string text = HeadLine(head) + CollectionLine(trend);
  for (uint64_t i = 1; i <= 3; ++i) {
    StrAppend(&text, i, '\t', Decay(1).WeightOf(i, 1'000), "\t{\"text\":\"q", i, "\"}\n");
  }
  text += EndLine({3, "", 0, 1}, Crc32c(text));
  ItemsNode node(""), other("");
  node.Ok({"restore", "-"}, text);
  node.Out({"block", "2"});
  other.Ok({"restore", "-"}, node.Ok({"backup", "-"}));
  other.Out({"unblock", "2"});
  CHECK(other.Out({"search", "q"}) == "q3\nq2\nq1\n");
  CHECK(Mentions(other.Out({"dump"}), R"("text":"q3","weight":0)"));
}

TEST_CASE("cluster-status counts only words and items, and cluster owners takes a collection") {
  ItemsNode node("");
  node.Out({"load"}, kCityItems);
  node.Ok({"collection", "set", "c", "ranking", "relevance"});
  node.Out({"block", "3", "unknown"});
  node.Ok({"add", "kind", "rude"});
  node.Ok({"block", "rude"});
  const auto status = ParseJson(node.Ok({"cluster-status", "--json"}));
  CHECK((*status)["words"].number() == 3);
  CHECK((*status)["nodes"].array()[0]["words"].number() == 3);
  CHECK(node.Out({"cluster", "owners", "1"}) == StrCat("1\t127.0.0.1:", node.port(), "\n"));
  CHECK(Mentions(node.Run({"-C", "none", "cluster", "owners", "1"}).error, "does not exist"));
}

TEST_CASE("check names the type and count of items, and salvages them with decayed weights") {
  const test::TempDir dir;
  auto store = test::MustOpen(test::SmallStore(PosixFileSystem(), dir.path()));
  const std::string lead = LeadOfWords("c", 1);
  constexpr uint32_t kHalfLife = 100 * 86'400;
  const uint64_t then = SystemClock()->WallMilliseconds() - uint64_t{kHalfLife} * 1000;
  const Value body = EncodeItem({"3", "Munich", {"München"}, {"country=DE"}, "1"}, kHalfLife);
  const test::EntryMap entries = {
      {lead + "3", WordState::Added({1, 1}, Decay(kHalfLife).WeightOf(240, then), body)},
      {lead + "4", WordState::Blocked({1, 1})}};
  REQUIRE(test::WriteAll(store.get(), entries).ok());
  REQUIRE(store->Close().ok());
  store.reset();
  CHECK(RunTool({"check", dir.path()})
            .output.starts_with("collection c (type items): 1 item, 1 value, 1 block\n"));
  CHECK(Mentions(RunTool({"check", "--json", dir.path()}).output, R"("type":"items")"));
  CHECK(
      RunTool({"-C", "c", "check", "--ndjson", dir.path()}).output ==
      R"({"id":"3","text":"Munich","weight":120,"aliases":["München"],"tags":["country=DE"],"value":1}
{"id":"4","blocked":true}
)");
  const ToolResult plain = RunTool({"-C", "c", "check", "--words", dir.path()});
  CHECK(plain.output == "Munich\t120\n");
  CHECK(Mentions(plain.error, "ids, aliases, tags, values and blocks were not printed"));
}

TEST_CASE("completion offers the ids of items, and their texts for search") {
  ItemsNode node;
  CHECK(node.Ok({"completion", "words", "--", "-C", "c", "get", ""}) == "1\n2\n3\n");
  CHECK(node.Ok({"completion", "words", "--", "-C", "c", "search", "Yo"}) == "York\n");
}

// Under a sanitizer, a long page takes more than the default.
constexpr const char* kLongPageTimeout = "--timeout=2m";

TEST_CASE("search --all takes shorter pages if the items are large") {
  std::string lines;
  for (int id = 0; id < 400; ++id)
    StrAppend(&lines, R"({"id":)", id, R"(,"text":"deed","value":")", std::string(100'000, 'v'),
              "\"}\n");
  CHECK(std::ranges::count(
            ItemsNode(lines).Out({"search", "deed", "--all", "--ids", kLongPageTimeout}), '\n') ==
        400);
}

TEST_CASE("search --all lists each match once and in order, through long pages that end early") {
  const bool has_items = GENERATE(false, true);
  const auto [count, value_bytes] = GENERATE(table<int, size_t>({{25'000, 1}, {7'000, 4'000}}));
  std::string lines, expected;
  for (int i = 0; i < count; ++i) {
    const int id = 100'000 + i * 7'919 % count;
    StrAppend(&lines, has_items ? R"({"text":"deed","id":")" : R"({"word":")", id, R"(","weight":)",
              id, R"(,"value":")", std::string(value_bytes, 'v'), "\"}\n");
    StrAppend(&expected, 100'000 + count - 1 - i, '\n');
  }
  ItemsNode node("");
  if (has_items) node.Ok({"collection", "create", "c", "--type=items"});
  node.Out({"load", "--format=ndjson"}, lines);
  std::istringstream found(node.Out(
      {"search", has_items ? "deed" : "1", "--all", "--ids", "--values", kLongPageTimeout}));
  std::string ids;
  for (std::string line; std::getline(found, line);) StrAppend(&ids, line.substr(0, 6), '\n');
  CHECK((ids == expected));
}

TEST_CASE("a terminal gets no character that reverses a line") {
  ItemsNode node;
  node.Out({"add", "odd \u202etxt\u202c", "--id", "4"});
  CHECK(Mentions(node.OnTerminal({"-C", "c", "search", "odd"}).output, R"(\xe2\x80\xaetxt)"));
}

}  // namespace
}  // namespace trifecta::cmd
