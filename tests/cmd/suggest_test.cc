// `suggest` and `blocked-terms`.
#include <string>

#include "tests/cmd/live_node.h"

namespace trifecta::cmd {
namespace {

TEST_CASE("suggest joins its arguments, and exits with 1 if it has no suggestion") {
  LiveNode node;
  node.Ok({"-C", "q", "load", "--items"}, "cheap flights\ntrain to boston\n");
  CHECK(node.Ok({"-C", "q", "suggest", "cheap", "flights to", "bos"}) ==
        "cheap flights to boston\n");
  CHECK(node.Run({"-C", "q", "suggest", "zzz"}).status == 1);
  CHECK(node.Run({"suggest", "a"}).status == 2);
}

TEST_CASE("each line of a file of blocked terms is one term, and they survive a restore") {
  LiveNode node;
  node.Ok({"-C", "q", "load", "--items"}, "free money\nfree parking\n");
  node.Ok({"-C", "q", "blocked-terms", "-"},
          "\xef\xbb\xbf# spam\r\n\r\n\"free, money\"\r\nf***,\r\n");
  const std::string backup = node.Ok({"backup", "-"});
  CHECK(node.Run({"-C", "q", "blocked-terms", "-"}).status != 0);
  node.Ok({"collection", "drop", "q", "--yes"});
  node.Ok({"restore", "-"}, backup);
  CHECK(node.Ok({"-C", "q", "blocked-terms"}) == "\"free, money\"\nf***\n");
  CHECK(node.Ok({"-C", "q", "suggest", "free"}) == "free parking\n");
}

TEST_CASE("a table, a list on one line or a wildcard is refused, since it would block nothing") {
  LiveNode node;
  node.Ok({"-C", "q", "load", "--items"}, "online casino\n");
  for (const char* text : {"term,reason\ncasino,gambling\n", "casino\tgambling\n", "casino*\n",
                           "casino; poker\n", "casino、poker\n"}) {
    const auto refused = node.Run({"-C", "q", "blocked-terms", "-"}, {.input = text});
    CHECK(refused.status == 2);
    CHECK(Mentions(refused.error, "line 1"));
  }
  node.Ok({"-C", "q", "blocked-terms", "-"}, "\"casino*\"\n");
  CHECK(node.Ok({"-C", "q", "blocked-terms"}) == "\"casino*\"\n");
}

}  // namespace
}  // namespace trifecta::cmd
