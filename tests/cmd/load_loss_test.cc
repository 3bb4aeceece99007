// The guards of the commands that remove what their input lacks.
#include <string>
#include <vector>

#include "tests/cmd/bulk_node.h"
#include "tests/cmd/live_node.h"

namespace trifecta::cmd {
namespace {

// The collection "c" has `stored` words. `command` makes it have the first `count` of them.
struct Shrinking : LiveNode {
  Shrinking(const std::string& how, int count, int stored = 10) {
    const std::string list = files.Write("list", Numbers(1, count)), backup = files.dir.File("b");
    command = {"-C", "c", "load", how, list};
    if (how == "restore") {
      Ok({"-C", "c", "load", list});
      Ok({"backup", backup});
      command = {"-C", "c", "restore", "--replace", backup};
    }
    Ok({"-C", "c", "load"}, Numbers(1, stored));
  }

  ToolResult With(const std::vector<std::string>& flags) {
    std::vector<std::string> line = command;
    line.insert(line.end(), flags.begin(), flags.end());
    return Run(line);
  }
  std::string Count() { return Ok({"-C", "c", "count"}); }

  Files files;
  std::vector<std::string> command;
};

TEST_CASE("a replacement may remove a quarter of the entries, and tells the former count") {
  Shrinking node(GENERATE("--replace", "restore"), 75, 100);
  const bool is_json = GENERATE(false, true);
  const ToolResult result = is_json ? node.With({"--json"}) : node.With({});
  CHECK(result.status == 0);
  CHECK(Mentions(result.output + result.error,
                 is_json ? R"("replaced":100,)" : "replaced 100 entries\n"));
  CHECK(node.Count() == "75\n");
}

TEST_CASE("by default a short feed is refused, also on a terminal, unless it has --yes") {
  const int rows = GENERATE(2, 74);
  Shrinking node(GENERATE("--replace", "restore", "--sync"), rows, 100);
  const ToolResult refused = node.With({});
  CHECK(refused.status == 4);
  CHECK(Mentions(refused.error, StrCat("would lose ", 100 - rows, " of its 100 entries")));
  CHECK(node.OnTerminal(node.command, "yes\n").status == 4);
  CHECK(node.Count() == "100\n");
  CHECK(node.With({"--yes"}).status == 0);
  CHECK(node.Count() == StrCat(rows, '\n'));
}

TEST_CASE("a replacement, a restore and a sync obey max_loss, unless they have --yes") {
  Shrinking node(GENERATE("--replace", "restore", "--sync"), GENERATE(2, 7));
  node.Ok({"collection", "set", "c", "max_loss", "0.2"});
  const ToolResult refused = node.With({"--json"});
  CHECK(refused.status == 4);
  CHECK(Mentions(refused.output + refused.error, R"("code":"too_much_loss")"));
  CHECK_FALSE(Mentions(node.With({}).error, "restored"));
  CHECK(node.OnTerminal(node.command, "yes\n").status == 4);
  CHECK(node.Count() == "10\n");
  CHECK(node.With({"--yes"}).status == 0);
  CHECK(node.Count() != "10\n");
}

TEST_CASE("a malformed value of a setting is explained by that setting alone") {
  Shrinking node("--replace", 10);
  const ToolResult result = node.Run({"collection", "set", "c", "max_loss", ".2"});
  CHECK(result.status == 2);
  CHECK(Mentions(result.error, "expected a number such as 0.2\n"));
}

TEST_CASE("a restore keeps max_loss, unless it has --replace-policy") {
  Shrinking node("restore", 10);
  node.Ok({"collection", "set", "c", "max_loss", "0.2"});
  REQUIRE(node.With({}).status == 0);
  CHECK(Mentions(node.Ok({"collection", "show", "c", "--json"}), R"("max_loss":0.2)"));
  REQUIRE(node.With({"--replace-policy"}).status == 0);
  CHECK_FALSE(Mentions(node.Ok({"collection", "show", "c", "--json"}), R"("max_loss":0.2)"));
}

TEST_CASE("a dry run tells that max_loss would refuse, and a loss within it passes") {
  Shrinking node(GENERATE("--replace", "--sync"), 7);
  node.Ok({"collection", "set", "c", "max_loss", "0.2"});
  const ToolResult dry = node.With({"--dry-run"});
  CHECK(dry.status == 0);
  CHECK(Mentions(dry.error, "needs --yes, because collection 'c' would lose 3 of its 10 entries"));
  node.Ok({"collection", "set", "c", "max_loss", "0.3"});
  CHECK(node.With({}).status == 0);
  CHECK(node.Count() == "7\n");
}

TEST_CASE("a replacement with --expect needs exactly that many rows") {
  Shrinking node("--replace", 7);
  const ToolResult refused = node.With({"--expect", "8", "--yes"});
  CHECK(refused.status == 2);
  CHECK(Mentions(refused.error, "has 7 rows, but --expect is 8"));
  CHECK(node.Count() == "10\n");
  CHECK(node.With({"--expect", "7"}).status == 0);
  CHECK(node.Count() == "7\n");
}

TEST_CASE("a replacement of the default collection has the same guards") {
  LiveNode node;
  Files files;
  const std::string list = files.Write("list", Numbers(1, 3));
  node.Ok({"load"}, Numbers(1, 100));
  CHECK(node.Run({"load", "--replace", "--expect", "10", list}).status == 2);
  CHECK(node.Run({"load", "--replace", list}).status == 4);
  CHECK(node.Ok({"count"}) == "100\n");
  node.Ok({"load", "--replace", "--yes", list});
  CHECK(node.Ok({"count"}) == "3\n");
}

}  // namespace
}  // namespace trifecta::cmd
