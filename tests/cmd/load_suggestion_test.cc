// The commands that a refused load suggests, run by a real shell against a real node.
#include <sstream>

#include "tests/cmd/bulk_node.h"
#include "tests/cmd/load/compressed.h"
#include "tests/support/catch.h"
#include "tests/support/daemon_process.h"
#include "tests/support/process.h"

namespace trifecta::cmd {
namespace {

// The indented lines of an error.
std::string SuggestedCommands(const std::string& error) {
  std::string commands;
  std::istringstream lines(error);
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with("  ")) commands += line.substr(2) + "\n";
  }
  return commands;
}

// A node with two words, which only --node names, and a working directory.
class SuggestionFixture {
 public:
  SuggestionFixture() {
    REQUIRE(daemon_.running());
    REQUIRE(Shell("printf 'lamp\\t900\\nold\\t1\\n' | trifecta load" + Node()).status == 0);
    files_.Write("it's.csv", "2,lamp\n70,desk\n");
  }

  Files& files() { return files_; }

  // Runs a load that is refused, then the commands that it suggests. Returns the node's words.
  std::string Follow(const std::string& arguments) {
    const test::ProcessResult refused = Shell("trifecta load" + Node() + " " + arguments);
    INFO(refused.error);
    REQUIRE(refused.status == 2);
    const std::string commands = SuggestedCommands(refused.error);
    REQUIRE(commands.find(Node()) != std::string::npos);
    const test::ProcessResult followed = Shell(commands);
    INFO(followed.error);
    CHECK(followed.status == 0);
    return Shell("trifecta dump -w" + Node()).output;
  }

  // Runs a script in which `t` is the CLI, connected to the node.
  test::ProcessResult Run(const std::string& script) {
    return Shell("t() { trifecta" + Node() + " \"$@\"; }\n" + script);
  }

 private:
  std::string Node() { return " --node " + daemon_.address(); }

  test::ProcessResult Shell(const std::string& script) {
    test::ProcessOptions options;
    options.command = {"/bin/sh", "-ec", "PATH='" TRIFECTA_BIN "':$PATH\n" + script};
    options.environment["TRIFECTA_CONFIG"] = "/dev/null";
    options.folder = files_.dir.path();
    return test::Run(options);
  }

  test::DaemonProcess daemon_;
  Files files_;
};

TEST_CASE("the suggested command of a dry run changes nothing") {
  SuggestionFixture fixture;
  CHECK(fixture.Follow(R"(--delete --dry-run "it's.csv")") == "lamp\t900\nold\t1\n");
  CHECK(fixture.Follow(R"(--dry-run "it's.csv")") == "lamp\t900\nold\t1\n");
  CHECK(fixture.Follow(R"(--replace --dry-run "it's.csv")") == "lamp\t900\nold\t1\n");
}

TEST_CASE("the suggested command of an increment adds to the weights") {
  SuggestionFixture fixture;
  CHECK(fixture.Follow(R"(--increment --existing "it's.csv")") == "lamp\t902\nold\t1\n");
}

TEST_CASE("the suggested command of an increment keeps counts that spaces separate") {
  SuggestionFixture fixture;
  fixture.files().Write("counts", GENERATE("      9 lamp\n      3 desk\n", "lamp 9\ndesk 3\n"));
  CHECK(fixture.Follow("--increment counts") == "desk\t3\nlamp\t909\nold\t1\n");
}

TEST_CASE("a suggested command loads the other inputs too") {
  SuggestionFixture fixture;
  fixture.files().Write("more", "sofa\n");
  fixture.files().Write("list", "lamp$2\ndesk$70\n");
  CHECK(fixture.Follow("--increment list more") == "desk\t70\nlamp\t902\nold\t1\nsofa\t1\n");
}

TEST_CASE("a suggested command starts at the same row") {
  SuggestionFixture fixture;
  fixture.files().Write("table", GENERATE("name\ttitle\tcount\nlamp\ta\t9\ndesk\tb\t3\n",
                                          "query,count,views\nlamp,9,1\ndesk,3,1\n"));
  CHECK(fixture.Follow("--increment --start-line 3 table") == "desk\t3\nlamp\t900\nold\t1\n");
}

TEST_CASE("the suggestion for --replace converts to a new file, and keeps the other inputs") {
  SuggestionFixture fixture;
  fixture.files().Write("converted.txt", "sofa\n");
  fixture.files().Write("list", "lamp$2\ndesk$70\n");
  CHECK(fixture.Follow("--replace converted.txt list") == "desk\t70\nlamp\t2\nsofa\t0\n");
  CHECK(fixture.files().Read("converted.txt") == "sofa\n");
  CHECK(fixture.files().Read("converted-2.txt") == "lamp\t2\ndesk\t70\n");
}

TEST_CASE("a dump replaces even if its words look like rows, but a sorted table does not") {
  SuggestionFixture fixture;
  fixture.files().Write("list", "iphone 15\nps 5\nwindows 11\nxbox 360\n");
  fixture.files().Write("table", "Report\ndesk 70\nlamp 900\n");
  const test::ProcessResult result = fixture.Run(
      "t load --format lines list; t dump > dump; t add extra; t load --replace dump\n"
      "t load --replace table || echo $?; t dump | cmp - dump");
  INFO(result.error);
  CHECK(result.status == 0);
  CHECK(result.output == "2\n");
}

TEST_CASE("a suggested command copes with a file named like an option") {
  SuggestionFixture fixture;
  fixture.files().Write("-list", "- sofa\n");
  CHECK(fixture.Follow("-- -list") == "lamp\t900\nold\t1\nsofa\t0\n");
}

TEST_CASE("every suggested load keeps the options, quoted, and shows no secret") {
  Files files;
  const std::string token = files.Write("token", "s3cret\n");
  const auto suggested = [&](const std::string& input) {
    const ToolResult result =
        RunTool({"load", "--node", "127.0.0.1:1", "--token-file", token, "--rejects", "a $b",
                 "--dry-run", "--start-line", "2", input});
    CHECK(result.status == 2);
    CHECK(result.error.find("s3cret") == std::string::npos);
    return SuggestedCommands(result.error);
  };
  const std::string load =
      " | trifecta load --rejects 'a $b' --dry-run --node 127.0.0.1:1 --token-file " + token +
      " --start-line 2 -\n";
  const std::string table = files.Write("table", "- b\n- a\n");
  CHECK(suggested(table) == "sed -E 's/^([-*]|[0-9]+[.)]) +//' " + table + load);
  CHECK(suggested("https://words.example/a@b") == "curl -fsSL https://words.example/a@b" + load);
  CHECK(suggested("https://me:s3cret@words.example/a") ==
        "curl -fsSL -u USER https://words.example/a" + load);
}

TEST_CASE("JSON options are dropped only from a command that converts the JSON to text") {
  const auto suggested = [](const std::string& input) {
    return SuggestedCommands(
        RunTool({"load", "--dry-run", "--format", "json", "--field", "term"}, {.input = input})
            .error);
  };
  CHECK(suggested("[1,2]") == "... | jq -r '.. | strings' | trifecta load --dry-run -\n");
  CHECK(suggested(R"({"_source":{"term":"a"}})") ==
        "... | jq -c ._source | trifecta load --format json --field term --dry-run -\n");
}

TEST_CASE("no command is suggested that replaces all words with one member of an archive") {
  Files files;
  const std::string tar = files.Write("a.tar", Tar({{"a", "a\n"}, {"-t", "- c\n- b\n"}}));
  const ToolResult refused = RunTool({"load", "--replace", tar});
  CHECK(refused.error.find("convert that with: sed -E ") != std::string::npos);
  CHECK(refused.error.find("trifecta load") == std::string::npos);
}

}  // namespace
}  // namespace trifecta::cmd
