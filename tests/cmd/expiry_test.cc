// Expiry through the CLI and a real daemon. item_members_test.cc has more for items.
#include "storage/base/text.h"
#include "tests/cmd/live_node.h"
#include "tests/support/await.h"
#include "tests/support/temp_dir.h"

namespace trifecta::cmd {
namespace {

constexpr const char* kExpiringWords = R"({"word":"a","weight":1,"expires":"2200-01-01T00:00:00Z"}
{"word":"b","weight":2,"value":7,"expires":"2200-01-01T00:00:00Z"}
)";

TEST_CASE("the expiry of a word survives a dump, a replacement, a block and a backup") {
  LiveNode node, restored;
  const bool is_named = GENERATE(false, true);
  const auto in = [is_named](std::vector<std::string> arguments) {
    if (is_named) arguments.emplace_back("--collection=c");
    return arguments;
  };
  node.Ok(in({"load", "--replace"}), kExpiringWords);
  CHECK(Mentions(node.Ok(in({"load", "--sync", "--json"}), kExpiringWords),
                 R"("added":0,"changed":0,)"));
  CHECK(node.Ok(in({"search", "", "--values"})) == "b\t7\na\tnull\n");
  node.Ok(in({"block", "b"}));
  const test::TempDir directory;
  node.Ok({"backup", directory.File("backup")});
  restored.Ok({"restore", directory.File("backup")});
  CHECK(restored.Contents() == node.Contents());
  restored.Ok(in({"unblock", "b"}));
  CHECK(restored.Ok(in({"dump", "--ndjson"})) == kExpiringWords);
}

TEST_CASE("a load never guesses an expiry") {
  LiveNode node;
  for (const char* member : {R"("ttl":900,"weight":1)", R"("weight":1,"ttl":900)",
                             R"("expires":"2200-01-01T00:00:00Z")", R"("expires":"soon")"}) {
    node.Ok({"load"}, StrCat(R"({"word":"a",)", member, "}\n"));
    node.Ok({"-C", "c", "load"}, StrCat(R"({"id":"a","text":"a",)", member, "}\n"));
    CHECK_FALSE(Mentions(node.Contents(), "expires"));
  }
  node.Ok({"load", "--expires-field=none"}, kExpiringWords);
  CHECK_FALSE(Mentions(node.Contents(), "expires"));
}

TEST_CASE("--expires-field reads the usual forms of times, and a second sync changes nothing") {
  LiveNode node;
  node.Ok({"collection", "create", "c", GENERATE("--type=words", "--type=items")});
  const std::string table =
      "name,end\na,2199-12-31\nb,2200-01-01 "
      "01:00:00+01\nc,7258118400\nd,7258118400000\ne,\nf,2001-01-01\n";
  const std::vector<std::string> sync = {"-C",     "c",      "load",
                                         "--sync", "--json", "--expires-field=end"};
  CHECK(Mentions(node.Ok(sync, table), R"("added":5,)"));
  CHECK(Mentions(node.Ok(sync, table), R"("added":0,"changed":0,)"));
  for (const char* key : {"a", "b", "c", "d"})
    CHECK(Mentions(node.Ok({"-C", "c", "get", key, "--json"}), "2200-01-01T00:00:00Z"));
  CHECK(Mentions(node.Run({"load", "--expires-field=end"}, {.input = "name,end\na,3600\n"}).error,
                 "not a time"));
}

TEST_CASE("a flag for another column keeps the collection's column of expiries") {
  LiveNode node;
  const std::string table = "id,name,kind,end\n1,coupon,food,2099-01-01\n";
  node.Ok({"-C", "c", "load", "--items", "--expires-field=end", "--tag-field=kind"}, table);
  node.Ok({"-C", "c", "load", "--sync", "--tag-field=kind"}, table);
  CHECK(Mentions(node.Ok({"-C", "c", "dump"}), "2099"));
  node.Ok({"-C", "c", "load", "--sync", "--expires-field=none"}, table);
  CHECK_FALSE(Mentions(node.Ok({"-C", "c", "dump"}), "2099"));
}

TEST_CASE("load --update reads an expiry only by its flag") {
  LiveNode node;
  node.Ok({"-C", "c", "add", "coupon", "--id=1"});
  const std::string line = R"({"id":"1","expires":"2099-01-01T00:00:00Z"})";
  CHECK(Mentions(node.Run({"-C", "c", "load", "--update"}, {.input = line}).error,
                 "--expires-field"));
  CHECK_FALSE(Mentions(node.Ok({"-C", "c", "dump"}), "2099"));
  node.Ok({"-C", "c", "load", "--update", "--expires-field=expires"}, line);
  CHECK(Mentions(node.Ok({"-C", "c", "dump"}), "2099"));
}

TEST_CASE("add, increment and update set a ttl, and counts follow without a lookup") {
  LiveNode node;
  node.Ok({"add", "a", "--ttl=1s"});
  node.Ok({"increment", "b", "--ttl=1"});
  node.Ok({"add", "c", "--ttl=7d", "--if-absent"});
  node.Ok({"-C", "c", "add", "a", "b", "--tag=t", "--ttl=1h"});
  node.Ok({"-C", "c", "update", "a", "--ttl=1s"});
  node.Ok({"-C", "c", "update", "b", "--expires=never"});
  CHECK(test::Await(
      [&] {
        return node.Ok({"count"}) + node.Ok({"-C", "c", "search", ""}) == "1\nb\n";
      },
      test::kPatience));
  CHECK_FALSE(Mentions(node.Ok({"-C", "c", "dump"}), "expires"));
  for (const char* bad : {"--ttl=0", "--ttl=soon", "--ttl=99999d", "--expires=7d"})
    CHECK(node.Run({"add", "a", bad}).status == 2);
}

}  // namespace
}  // namespace trifecta::cmd
