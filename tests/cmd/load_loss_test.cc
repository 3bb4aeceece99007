// The guards of the commands that remove what their input lacks.
#include <string>
#include <vector>

#include "tests/cmd/bulk_node.h"
#include "tests/cmd/live_node.h"

namespace trifecta::cmd {
namespace {

// The collection "c" has ten words. `command` makes it have the first `count` of them.
struct Shrinking : LiveNode {
  Shrinking(const std::string& how, int count) {
    const std::string list = files.Write("list", Numbers(1, count)), backup = files.dir.File("b");
    command = {"-C", "c", "load", how, list};
    if (how == "restore") {
      Ok({"-C", "c", "load", list});
      Ok({"backup", backup});
      command = {"-C", "c", "restore", "--replace", backup};
    }
    Ok({"-C", "c", "load"}, Numbers(1, 10));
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

TEST_CASE("a script's replacement of most entries succeeds, warns, and tells the former count") {
  Shrinking node(GENERATE("--replace", "restore"), 3);
  if (GENERATE(false, true)) {
    const ToolResult result = node.With({"--json"});
    CHECK(result.status == 0);
    CHECK(Mentions(result.output, R"("replaced":10,)"));
    CHECK(Mentions(result.output, "more than half"));
  } else {
    const ToolResult result = node.With({});
    CHECK(result.status == 0);
    CHECK(Mentions(result.error, "10 entries of collection 'c' with 3 removes more than half"));
    CHECK(Mentions(result.error, "replaced 10 entries\n"));
  }
  CHECK(node.Count() == "3\n");
}

TEST_CASE("on a terminal, a replacement of more than half asks first") {
  Shrinking node(GENERATE("--replace", "restore"), 4);
  CHECK(node.OnTerminal(node.command, "no\n").status == 1);
  CHECK(node.Count() == "10\n");
  const bool has_yes = GENERATE(false, true);
  if (has_yes) node.command.emplace_back("--yes");
  const ToolResult result = node.OnTerminal(node.command, has_yes ? "no\n" : "yes\n");
  CHECK(result.status == 0);
  CHECK(Mentions(result.error, "[yes/no]") != has_yes);
  CHECK(node.Count() == "4\n");
}

TEST_CASE("a replacement of half of the entries neither warns nor asks") {
  Shrinking node("--replace", 5);
  const ToolResult result = node.OnTerminal(node.command, "no\n");
  CHECK(result.status == 0);
  CHECK_FALSE(Mentions(result.error, "half"));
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
  CHECK(Mentions(dry.error, "needs --yes, because collection 'c' would shrink from 10 to 7"));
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
  node.Ok({"load"}, Numbers(1, 10));
  CHECK(node.Run({"load", "--replace", "--expect", "10", list}).status == 2);
  CHECK(node.OnTerminal({"load", "--replace", list}, "no\n").status == 1);
  CHECK(node.Ok({"count"}) == "10\n");
  const ToolResult result = node.Run({"load", "--replace", list});
  CHECK(result.status == 0);
  CHECK(Mentions(result.error, "more than half"));
  CHECK(node.Ok({"count"}) == "3\n");
}

}  // namespace
}  // namespace trifecta::cmd
