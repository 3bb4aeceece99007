// What load takes its inputs for, what it refuses, and what it sends of them.
#include <sys/resource.h>

#include "tests/cmd/bulk_node.h"
#include "tests/cmd/load/compressed.h"
#include "tests/support/catch.h"

namespace trifecta::cmd {
namespace {

TEST_CASE("words are loaded out of JSON of any layout, and said to be") {
  Files files;
  BulkNode node;
  const std::string pretty = files.Write("words.json", "[\n  \"trial\",\n  \"tri\\u0061d\"\n]\n");
  ToolResult result = node.Run({"load", pretty});
  CHECK(result.status == 0);
  CHECK(result.error.starts_with(pretty + ": a JSON array of strings\nloaded 2 words"));
  CHECK(node.words == std::set<std::string>{"triad", "trial"});
  node.words.clear();
  result = node.Run({"load"}, {.input = R"({"results":["a","b\tc"],"next":null,"complete":true})"});
  CHECK(result.status == 6);
  CHECK(result.error.find("standard input:2: control character") != std::string::npos);
  CHECK(node.words == std::set<std::string>{"a"});
  result = node.Run({"load", "--field", "term"}, {.input = "{\"term\":\"c\",\"count\":3}\n"});
  CHECK(result.status == 0);
  CHECK(node.words.contains("c"));
  // The last line of an export holds no word.
  result = node.Run({"load"}, {.input = "{\"word\":\"d\"}\n{\"end\":true,\"count\":1}\n"});
  CHECK(result.status == 0);
  CHECK(result.error.ends_with(": 1 added\n"));
}

TEST_CASE("what is not a list of words is refused before anything is sent, with the way out") {
  Files files;
  BulkNode node;
  const std::string good = files.Write("good", "a\n"),
                    counts = files.Write("it's", "  2 a\n  1 b\n");
  ToolResult result = node.Run({"load", "--delete", good, counts});
  CHECK(result.status == 2);
  CHECK(result.error.starts_with("trifecta: " + counts + ": a number and a word per line"));
  CHECK(result.error.find("\n  trifecta load --delete --format counts " + good + " '" +
                          files.dir.File("it") + "'\\''s'\n") != std::string::npos);
  CHECK(result.error.ends_with("--format lines\n"));
  CHECK(node.server().requests().empty());
  result = node.Run({"load"}, {.input = "- b\n- a\n"});
  CHECK(result.status == 2);
  CHECK(result.error.find("\n  ... | sed -E 's/^([-*]|[0-9]+[.)]) +//' | trifecta load -\n") !=
        std::string::npos);
  CHECK(node.bulk_requests == 0);
  CHECK(node.Run({"load", "--format", "lines", counts}).status == 0);
  CHECK(node.words == std::set<std::string>{"  1 b", "  2 a"});
}

TEST_CASE("counts beside the words are loaded as weights") {
  const struct {
    std::vector<std::string> arguments;
    const char* input;
    const char* body;
  } rows[] = {
      {{}, "trial\t120\nzebra\t2.5e+3\n", "trial\t120\nzebra\t2500\n"},
      {{}, "trial\nzebra\t3\n", "trial\nzebra\t3\n"},
      {{"--format", "counts"}, "      2 trial\n     10  two words\n", "trial\t2\ntwo words\t10\n"},
      {{"--format", "counts"}, "trial 2\n101 dalmatians 7\n", "trial\t2\n101 dalmatians\t7\n"},
  };
  for (const auto& row : rows) {
    BulkNode node;
    std::vector<std::string> arguments{"load"};
    arguments.insert(arguments.end(), row.arguments.begin(), row.arguments.end());
    INFO(row.input);
    CHECK(node.Run(arguments, {.input = row.input}).status == 0);
    CHECK(node.server().requests().back().body == row.body);
  }
  BulkNode node;
  CHECK(node.Run({"load", "--format", "counts"}, {.input = "trial\nzebra\n"}).status == 2);
}

TEST_CASE("the files of an archive are lists of their own, and each is looked at") {
  Files files;
  BulkNode node;
  const std::string good = Tar({{"a", "a\nb"}, {"b.json", "[\"c\"]"}, {"c", "\xef\xbb\xbf!d\n"}});
  const std::string path = files.Write("good.tgz", Compressed(good, Compression::kGzip));
  ToolResult result = node.Run({"load", path});
  CHECK(result.status == 6);
  CHECK(result.error.find(path + ": b.json: a JSON array of strings\n") != std::string::npos);
  CHECK(result.error.find(path + ":4: not in the lexicon\n") != std::string::npos);
  CHECK(node.words == std::set<std::string>{"a", "b", "c"});
  node.words.clear();
  CHECK(node.Run({"load", "--start-line", "2", path}).status == 6);
  CHECK(node.words == std::set<std::string>{"b", "c"});

  const int requests = node.bulk_requests;
  const std::string bad = files.Write("bad.tar", Tar({{"a", "a\n"}, {"t", "- b\n- a\n"}}));
  result = node.Run({"load", bad});
  CHECK(result.status == 2);
  CHECK(result.error.find(bad + ": t: a bulleted or numbered list") != std::string::npos);
  CHECK(node.bulk_requests == requests);
}

TEST_CASE("a refused load leaves the file of the rejects as it was") {
  Files files;
  BulkNode node;
  const std::string rejects = files.Write("rejects", "old\n");
  CHECK(node.Run({"load", "--rejects", rejects}, {.input = "a\tx\n"}).status == 2);
  CHECK(files.Read("rejects") == "old\n");
  CHECK(node.Run({"load", "--rejects", rejects}, {.input = "a\n"}).status == 0);
  CHECK(files.Read("rejects").empty());
}

TEST_CASE("a byte order mark is dropped, and a word that begins with U+FEFF stays whole") {
  Files files;
  BulkNode node;
  const std::string mark = "\xef\xbb\xbf", in = files.Write("in", mark + "trial\r\nzebra\r\n");
  CHECK(node.Run({"load", in}).status == 0);
  CHECK(node.Run({"add", "-"}, {.input = mark + "other\n"}).status == 0);
  CHECK(node.words == std::set<std::string>{"other", "trial", "zebra"});
  // The node drops the first mark of a body.
  CHECK(node.Run({"load"}, {.input = "a\n" + mark + "b\n"}).status == 0);
  CHECK(node.Run({"load", "--batch", "1", "--parallel", "1"}, {.input = "a\n" + mark + "c\n"})
            .status == 0);
  CHECK(node.server().requests().back().body == mark + mark + "c\n");
}

TEST_CASE("a dry run shows the first words as they would be stored") {
  CHECK(RunTool({"load", "--dry-run"}, {.input = "[\"a\",\"b c\"]"}).output == "a\nb c\n");
  CHECK(RunTool({"load", "--dry-run"}, {.input = Numbers(1, 50)}).output == Numbers(1, 10));
  const ToolResult json = RunTool({"load", "--dry-run", "--json"}, {.input = "a\n"});
  CHECK(json.output.find("\"first_words\":[\"a\"],\"first_weights\":[null]") != std::string::npos);
  const std::string weighted = "a\t3\nb\n";
  CHECK(RunTool({"load", "--dry-run"}, {.input = weighted}).output == weighted);
  CHECK(RunTool({"load", "--dry-run", "--delete"}, {.input = weighted}).output == "a\nb\n");
  CHECK(RunTool({"load", "--dry-run"}, {.input = "{\"word\":\"a\",\"weight\":3}\n"}).output ==
        "a\t3\n");
}

TEST_CASE("every kind of input is named once, and of many inputs only the first") {
  Files files;
  BulkNode node;
  std::vector<std::string> arguments = {"load", "--dry-run"};
  for (int i = 0; i < 60; ++i) {
    arguments.push_back(files.Write("f" + std::to_string(i), i < 3   ? "a\n"
                                                             : i % 2 ? "[\"b\"]"
                                                                     : "c\t3\n"));
  }
  const std::string error = RunTool(arguments).error;
  CHECK(error.starts_with(files.dir.File("f0") + ": one word per line\n" + files.dir.File("f3") +
                          ": a JSON array of strings\n" + files.dir.File("f4") +
                          ": a word, a tab and a weight per line\n"));
  CHECK(std::count(error.begin(), error.end(), '\n') == 20 + 2);
}

TEST_CASE("requests stay below 1 MB, however long the words are") {
  std::string text, json;
  for (int i = 0; i < 5000; ++i) {
    const std::string word = std::to_string(i) + std::string(1000, 'x');
    text += word + "\n";
    json += "\"" + word + "\"\n";
  }
  for (const std::string& input : {text, json}) {
    BulkNode node;
    CHECK(node.Run({"load"}, {.input = input}).status == 0);
    CHECK(node.words.size() == 5000);
    for (const test::CannedRequest& request : node.server().requests()) {
      CHECK(request.body.size() < 1'000'000);
    }
  }
}

TEST_CASE("more files are loaded than a process may have open") {
  Files files;
  std::vector<std::string> arguments = {"load"};
  for (int i = 0; i < 300; ++i) {
    const std::string name = "f" + std::to_string(i);
    arguments.push_back(files.Write(name, name + "\n"));
  }
  BulkNode node;
  rlimit before = {};
  REQUIRE(getrlimit(RLIMIT_NOFILE, &before) == 0);
  const rlimit few = {200, before.rlim_max};
  REQUIRE(setrlimit(RLIMIT_NOFILE, &few) == 0);
  const ToolResult result = node.Run(arguments);
  REQUIRE(setrlimit(RLIMIT_NOFILE, &before) == 0);
  CHECK(result.status == 0);
  CHECK(node.words.size() == 300);
}

}  // namespace
}  // namespace trifecta::cmd
