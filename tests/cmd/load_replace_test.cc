// load --replace: the words of the list become the only ones, and nothing is deleted too early.
#include <unistd.h>

#include "storage/json/json.h"
#include "tests/cmd/bulk_node.h"
#include "tests/cmd/load/compressed.h"
#include "tests/support/catch.h"

namespace trifecta::cmd {
namespace {

using Words = std::set<std::string>;

TEST_CASE("the words of a list replace all others, in any order and however often they come") {
  Files files;
  BulkNode node;
  node.words = {"a", "b", "old", "older", "z"};
  const std::string batch = GENERATE("1", "10000");
  const ToolResult result =
      node.Run({"load", "--replace", "--batch", batch, files.Write("1", "new\nb\nnew\n"),
                files.Write("2", Compressed("zz\nb\na\t7\n", Compression::kGzip))});
  INFO(result.error);
  CHECK(result.status == 0);
  CHECK(node.words == Words{"a", "b", "new", "zz"});
  CHECK(result.error.ends_with(": 2 added, 3 deleted, 2 kept\n"));

  // Once more changes nothing.
  const ToolResult again = node.Run({"load", "--replace"}, {.input = "zz\nnew\nb\na\n"});
  CHECK(again.status == 0);
  CHECK(again.error.ends_with(": 0 added, 0 deleted, 4 kept\n"));
}

TEST_CASE("words of JSON and words with counts replace the others, too") {
  BulkNode node;
  node.words = {"old"};
  CHECK(node.Run({"load", "--replace"}, {.input = R"(["b", "caf\u00e9"])"}).status == 0);
  CHECK(node.words == Words{"b", "caf\u00e9"});
  CHECK(
      node.Run({"load", "--replace", "--format", "counts"}, {.input = "  3 c d\n  1 b\n"}).status ==
      0);
  CHECK(node.words == Words{"b", "c d"});
}

TEST_CASE("nothing is deleted unless the whole list was read and stored") {
  Files files;
  BulkNode node;
  node.words = {"old"};
  const std::string whole = Compressed(Numbers(1, 100'000), Compression::kGzip);
  const ToolResult cut =
      node.Run({"load", "--replace", files.Write("cut.gz", whole.substr(0, whole.size() / 2))});
  CHECK(cut.status == 2);
  CHECK(cut.error.ends_with("Nothing was changed.\n"));
  CHECK(node.words == Words{"old"});

  // An archive with a block for its header, one for the list, and no end.
  const std::string tar = Tar({{"list", "new\n"}});
  CHECK(node.Run({"load", "--replace", files.Write("cut.tar", tar.substr(0, 1024))}).status == 2);
  CHECK(node.words.contains("old"));

  node.failure = test::Answer(507, R"({"code":"disk_full","detail":"no room left"})");
  node.fails = [](int) { return true; };
  const ToolResult full = node.Run({"load", "--replace"}, {.input = "a\n"});
  CHECK(full.status == 5);
  CHECK(full.error.ends_with("Nothing was deleted. Run the same command again.\n"));
  CHECK(node.words.contains("old"));
}

TEST_CASE("a rejected line keeps the other words, unless such lines are to be skipped") {
  BulkNode node;
  node.words = {"old"};
  const std::string list = GENERATE("a\n!b\n", "a\nb\x01\n");
  const ToolResult kept = node.Run({"load", "--replace"}, {.input = list});
  CHECK(kept.status == 6);
  CHECK(kept.error.find(
            "trifecta: nothing was deleted, because 1 line was rejected\nFix the input") !=
        std::string::npos);
  CHECK(node.words == Words{"a", "old"});
  CHECK(node.Run({"load", "--replace", "--on-error", "stop"}, {.input = list}).status == 6);
  CHECK(node.words == Words{"a", "old"});

  const ToolResult skipped = node.Run({"load", "--replace", "--on-error", "skip"}, {.input = list});
  CHECK(skipped.status == 6);
  CHECK(skipped.error.ends_with(": 0 added, 1 deleted, 1 kept, 1 rejected\n"));
  CHECK(node.words == Words{"a"});
}

TEST_CASE("an empty list deletes every word only with --yes") {
  BulkNode node;
  node.words = {"a", "b"};
  const std::string list = GENERATE("", "\n\n", "[]");
  const ToolResult refused = node.Run({"load", "--replace"}, {.input = list});
  CHECK(refused.status == 4);
  CHECK(
      refused.error.ends_with("trifecta: the default collection would lose all of its 2 entries\n"
                              "Nothing was changed. If the input is right, add --yes.\n"));
  CHECK(node.words.size() == 2);
  CHECK(node.Run({"load", "--replace", "--yes"}, {.input = list}).status == 0);
  CHECK(node.words.empty());
}

TEST_CASE("a dry run of a replacement says what would change") {
  BulkNode node;
  node.words = {"a", "b", "c"};
  const ToolResult result = node.Run({"load", "--replace", "--dry-run"}, {.input = "d\nb\n"});
  CHECK(result.status == 0);
  CHECK(result.output == "d\nb\n");
  CHECK(result.error.ends_with(
      ": nothing was sent; a real run would report 1 added, 2 deleted, 1 kept\n"));
  CHECK(node.bulk_requests == 0);
  CHECK(node.words.size() == 3);
}

TEST_CASE("an interrupted replacement has deleted nothing too early, and says to run it again") {
  int fds[2];
  REQUIRE(pipe(fds) == 0);
  BulkNode node;
  for (int i = 0; i < 100; ++i) node.words.insert("old" + std::to_string(i));
  // The list is one request; the other words are ten.
  const int interrupted = GENERATE(0, 4);
  node.before = [&](int request) {
    if (request == interrupted) (void)!write(fds[1], "x", 1);
  };
  node.fails = [&](int request) { return request >= interrupted; };
  node.failure = {"", false, false, true};
  const ToolResult result =
      node.Run({"load", "--replace", "--yes", "--batch", "10", "--parallel", "1"},
               {.input = "a\nb\n", .cancel_fd = fds[0]});
  CHECK(result.status == 130);
  CHECK(node.words.size() == (interrupted == 0 ? 100 : 100 - 30 + 2));
  CHECK(result.error.ends_with(
      interrupted == 0
          ? "trifecta: interrupted\nNothing was deleted. Run the same command again.\n"
          : "trifecta: interrupted\nRun the same command again to delete the rest.\n"));
  close(fds[0]);
  close(fds[1]);

  node.fails = [](int) { return false; };
  CHECK(node.Run({"load", "--replace", "--yes"}, {.input = "a\nb\n"}).status == 0);
  CHECK(node.words == Words{"a", "b"});
}

TEST_CASE("with --json a replacement says what was added, deleted and kept") {
  BulkNode node;
  node.words = {"a", "b", "c"};
  const ToolResult result = node.Run({"load", "--replace", "--json"}, {.input = "d\nb\n"});
  const auto json = ParseJson(result.output);
  REQUIRE(json.ok());
  CHECK((*json)["added"].number() == 1);
  CHECK((*json)["deleted"].number() == 2);
  CHECK((*json)["kept"].number() == 1);
  CHECK((*json)["complete"].boolean());
}

TEST_CASE("a batch that is sent again is counted once") {
  BulkNode node;
  node.words = {"old", "older"};
  // Each time the node stores a part, and says only that it may have.
  node.failure = test::Answer(503, R"({"code":"unavailable","outcome":"unknown"})");
  SECTION("of the list") {
    node.before = [&](int request) {
      if (request == 0) node.words.insert("a");
    };
    node.fails = [](int request) { return request == 0; };
    const ToolResult result = node.Run({"load", "--replace"}, {.input = "a\nb\nc\n"});
    CHECK(result.error.ends_with(": 3 added, 2 deleted, 0 kept\n"));
    const ToolResult json = node.Run({"load", "--json"}, {.input = "a\n"});
    CHECK((*ParseJson(json.output))["exact"].boolean());
  }
  SECTION("of what is deleted") {
    node.before = [&](int request) {
      if (request == 1) node.words.erase("old");
    };
    node.fails = [](int request) { return request == 1; };
    const ToolResult result = node.Run({"load", "--replace"}, {.input = "a\nb\nc\n"});
    CHECK(result.error.ends_with(": 3 added, 2 deleted, 0 kept\n"));
  }
  CHECK(node.words == Words{"a", "b", "c"});
}

TEST_CASE("what cannot go with --replace is refused before anything is sent") {
  BulkNode node;
  CHECK(node.Run({"load", "--replace", "--delete"})
            .error.starts_with("trifecta: --replace and --delete cannot be used together\n"));
  CHECK(node.Run({"load", "--replace", "--increment"}).status == 2);
  CHECK(node.Run({"load", "--replace", "--start-line", "7"})
            .error.starts_with("trifecta: --replace needs the whole list: with --start-line, the "
                               "words before that line would "
                               "be deleted\n"));
  CHECK(node.Run({"load", "--yes"})
            .error.starts_with("trifecta: --yes requires --replace or --sync\n"));
  CHECK(node.server().requests().empty());
}

TEST_CASE("a table with irregular lines replaces with its words, and never with its rows") {
  const std::string rows = "lamp,900\ndesk,70\n";
  std::string long_table = "Top queries\nquery,count\n";
  for (int i = 0; i < 1000; ++i) long_table += rows;
  for (const std::string& text : std::vector<std::string>{
           long_table, "sep=,\r\nquery,count\r\n" + rows, "query,count\n   \n" + rows,
           "query,count\n\"floor\nlamp\",12\n" + rows,
           "query,note\nlamp,\"one\ntwo\nthree\nfour\"\ndesk,\"five\nsix\nseven\"\n",
           "Report\nname, colour\nlamp, red\ndesk, blue\n", "\"lamp\"\t900\n\"desk\"\t70\n"}) {
    INFO(text.substr(0, 80));
    BulkNode node;
    node.words = {"chair", "lamp"};
    node.Run({"load", "--replace", "--on-error", "skip"}, {.input = text});
    CHECK(node.words == Words{"desk", "lamp"});
  }
}

TEST_CASE("aligned columns under a header replace the words by their first column") {
  BulkNode node;
  node.words = {"lamp", "old"};
  const char* const table =
      "query  count  trend\nlamp     900  up\ndesk      70  down\nchair      5  up\n";
  CHECK(node.Run({"load", "--replace"}, {.input = table}).status == 0);
  CHECK(node.words == Words{"chair", "desk", "lamp"});
}

TEST_CASE("rows that cannot be read as a table delete nothing, however irregular their lines") {
  const std::pair<std::string, std::string> tables[] = {
      {"a", "Category: All categories\n\nTOP\nlamp,100\ndesk,70\n\nRISING\nchair,Breakout\n"},
      {"a", "Report\nlamp;900\ndesk;70\n"},
      {"a", "Report\nlamp|red\ndesk|blue\n"},
      {"a", "Report\nlamp, 900\ndesk, 70\n"},
      {"a", "lamp,red\ndesk,blue\n"},
      {"a", "word count\nlamp 900\ndesk 70\nchair 5\n"},
      {"a", "count word\n 900 lamp\n  70 desk\n"},
      {"a", "Report\nlamp, 900, up\ndesk, 70, down\nchair, 5, up\n"},
      {"a", "query:count\nlamp:900\ndesk:70\n"},
      {"a.csv", "lamp=900\ndesk=70\n"},
      {"a", "lamp\uff0c900\ndesk\uff0c70\n"},
      {"a", "('lamp', 900)\n('desk', 70)\n"},
      {"a", "lamp 900 n\ndesk 70 n\n"},
      {"a.csv", "Report\nMarch\nAll countries\nlamp,900\n"},
      {"a.csv.gz", Compressed("Report\nMarch\nlamp,900\n", Compression::kGzip)},
      {"a.tar", Tar({{"a.csv", "Report\nMarch\nlamp,900\n"}})},
      {"a.tsv", "Report\nMarch\nAll countries\nlamp\t900\tnoun\n"},
  };
  for (const auto& [name, text] : tables) {
    INFO(name << ": " << text.substr(0, 80));
    Files files;
    BulkNode node;
    node.words = {"chair", "desk", "lamp"};
    const ToolResult result =
        node.Run({"load", "--replace", "--yes", "--on-error", "skip", files.Write(name, text)});
    CHECK(result.status == 2);
    CHECK(result.error.find("Nothing was sent") != std::string::npos);
    if (name == "a") CHECK(node.Run({"load", "--replace"}, {.input = text}).status == 2);
    CHECK(node.bulk_requests == 0);
  }
}

TEST_CASE("--format lines replaces with an input that looks like a table") {
  Files files;
  BulkNode node;
  node.words = {"old"};
  const std::string path = files.Write("a.csv", "Report\nlamp,900\ndesk,70\n");
  CHECK(node.Run({"load", "--replace", "--format", "lines", path}).status == 0);
  CHECK(node.words == Words{"Report", "desk,70", "lamp,900"});
}

TEST_CASE("lists and dumps with commas, quotes or numbers in their words still replace") {
  const std::pair<std::string, std::string> lists[] = {
      {"a", "Berlin\nParis, TX\nRome\n"},
      {"a", "Austin, TX\nParis, TX\nRome, GA\n"},
      {"a", "\"Heroes\nHome\n12\" pizza\n10,000\n7 up\na,b\niphone 15\nlamp\n"},
      {"a", "user:123\nuser:7\nhost:8000\n"},
      {"a", "Alien (1979)\nHeat (1995)\nAliens (1986)\n"},
      {"a.csv", "Berlin\nParis, TX\nRome\n"},
      {"a.tsv", "\"Heroes\"\t1\na,1\t0\nb,2\t7\nc,3\t7\n"},
  };
  for (const auto& [name, text] : lists) {
    INFO(name << ": " << text);
    Files files;
    BulkNode node;
    node.words = {"old"};
    CHECK(node.Run({"load", "--replace", files.Write(name, text)}).status == 0);
    CHECK(node.words.size() == static_cast<size_t>(std::count(text.begin(), text.end(), '\n')));
    CHECK_FALSE(node.words.contains("old"));
  }
}

}  // namespace
}  // namespace trifecta::cmd
