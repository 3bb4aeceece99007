// `trifecta pins`, `trifecta misses`, and both features in backups.
#include "cmd/rules_file.h"
#include "storage/base/text.h"
#include "tests/cmd/live_node.h"
#include "tests/support/await.h"
#include "tests/support/canned_server.h"

namespace trifecta::cmd {
namespace {

std::string ReprintedPins(std::string_view text) {
  TextInput input(text);
  const auto groups = ReadRulesFile(net::kPinList, &input);
  return groups.ok() ? StrJoin(RuleLines(net::kPinList, *groups), "\n") : groups.status().message();
}

TEST_CASE("pins are read as they are printed, from a spreadsheet and from JSON") {
  for (const char* text :
       {"usb c, 1, 2\ntv, 3", "\xef\xbb\xbfQuery;ID 1;ID 2\r\nusb c;1;2\r\ntv;3;\r\n",
        "Search term\tSKU\nusb c\t1\ntv\t3\nusb c\t2",
        R"([{"query":"usb c","ids":["1","2"]},{"query":"tv","ids":["3"]}])"})
    CHECK(ReprintedPins(text) == "usb c, 1, 2\ntv, 3");
  for (const char* text : {"query, ids\nsearch, item-1", R"("#2 pencil", "a,b")"})
    CHECK(ReprintedPins(text) == text);
  for (const char* text : {"tv", ",1,2", "id,query", "query,id,position", "tv;1,2", "tv => 1, 2"}) {
    CAPTURE(text);
    CHECK(ReprintedPins(text).starts_with("text: line 1: "));
  }
}

TEST_CASE("a line of pins that has no effect is named") {
  LiveNode node;
  node.Ok({"-C", "c", "load", "--items"}, R"({"id":"1","text":"Sofa"})");
  const ToolResult ran =
      node.Run({"-C", "c", "pins", "-"}, {.input = "gift,1\nGift,1\n#2 pencil,1\ntv,9\n"});
  CHECK(ran.status == 0);
  CHECK_FALSE(Mentions(ran.error, "line 1"));
  for (const char* warning : {"line 2: an earlier pin", "line 3: skipped", "line 4: the item '9'"})
    CHECK(Mentions(ran.error, warning));
}

TEST_CASE("a miss is listed as text, and pins and the log survive a replacement and a restore") {
  LiveNode node;
  node.Ok({"collection", "create", "c", "--type", "items", "--ranking", "relevance"});
  CHECK(Mentions(node.Run({"-C", "c", "misses"}).error, "collection set c query_log"));
  node.Ok({"collection", "create", "log", "--type", "items", "--half-life", "700d"});
  node.Ok({"collection", "set", "c", "query_log", "log"});
  node.Ok({"-C", "c", "pins", "-"}, "gift,1\n");
  CHECK(
      Mentions(node.Run({"-C", "c", "pins", "-"}, {.input = "\ntv,1,2,3,4,5,6,7,8,9,10,11"}).error,
               "line 2: expected"));
  node.Ok({"-C", "c", "load", "--replace"}, R"({"id":"1","text":"Sofa"})");
  node.Ok({"completion", "words", "--", "-C", "c", "search", "probe"});
  node.Run({"-C", "c", "search", "secret", "--no-log", "--visitor", "a"});
  node.Run({"-C", "c", "search", "X\u009b2J", "--visitor", "b"});
  REQUIRE(test::Await([&] { return !node.Ok({"-C", "c", "misses"}).empty(); }, test::kPatience));
  CHECK(node.OnTerminal({"-C", "c", "misses"}).output == "x\\xc2\\x9b2j\t1\tnone\r\n");

  const std::string backup = node.Ok({"backup", "-"}), contents = node.Contents();
  node.Ok({"collection", "drop", "log", "--yes"});
  CHECK(Mentions(node.Run({"-C", "c", "misses"}).error, "was dropped"));
  node.Ok({"collection", "drop", "c", "--yes"});
  node.Ok({"restore", "-"}, backup);
  CHECK(node.Contents() == contents);
  CHECK(node.Ok({"-C", "c", "pins"}) == "gift, 1\n");
  CHECK(node.Ok({"-C", "c", "search", "gif", "--explain"}) == "Sofa\n  pinned\n");
  CHECK(Mentions(node.Ok({"-C", "c", "misses", "--json"}), R"("count":1,"result":"none"})"));
}

}  // namespace
}  // namespace trifecta::cmd
