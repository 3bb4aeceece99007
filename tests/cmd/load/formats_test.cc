// What load stores of lists in several formats, from their recognition to the node.
#include "tests/cmd/bulk_node.h"
#include "tests/support/catch.h"

namespace trifecta::cmd {
namespace {

using StoredWords = std::set<std::string>;

TEST_CASE("every word of mixed JSON is loaded, and kept by --replace") {
  const bool replace = GENERATE(false, true);
  BulkNode node;
  if (replace) node.words = {"trial", "triathlon", "zebra"};
  std::vector<std::string> arguments = {"load"};
  if (replace) arguments.emplace_back("--replace");
  const char* list = GENERATE(
      "{\"word\":\"trial\",\"weight\":120}\n{\"word\":\"triathlon\"}\n\"trident\"\n",
      "{\"word\":\"trial\"}\n{\"results\":[\"triathlon\"]}\n\"trident\"\n",
      "{\"results\":[]}\n{\n\"word\":\"trial\"\n}\n[\"triathlon\"]\n{\"word\":\"trident\"}\n");
  const ToolResult result = node.Run(arguments, {.input = list});
  INFO(list << result.error);
  CHECK(result.status == 0);
  CHECK(node.words == StoredWords{"trial", "triathlon", "trident"});
}

TEST_CASE("an object with both a word and results behind the judged beginning fails the load") {
  std::string list;
  while (list.size() < size_t{2} * 1024 * 1024) list += "{\"results\":[\"trial\"]}\n";
  list += "{\"word\":\"trident\",\"results\":[\"trial\"]}\n";
  BulkNode node;
  node.words = {"trident"};
  const ToolResult result = node.Run({"load", "--replace"}, {.input = list});
  INFO(result.error);
  CHECK(result.status == 2);
  CHECK(result.error.find("\"results\"; name the member to load with --field") !=
        std::string::npos);
  CHECK(node.words.contains("trident"));
}

TEST_CASE("weights behind so many words that they were not seen at first fail the load") {
  std::string list = "{\"results\":[\"trial\"";
  while (list.size() < size_t{2} * 1024 * 1024) list += ",\"trial\"";
  list += "],\"weights\":[120]}\n";
  BulkNode node;
  node.words = {"trident"};
  const ToolResult result = node.Run({"load", "--replace"}, {.input = list});
  INFO(result.error);
  CHECK(result.status == 2);
  CHECK(result.error.find("the weights in a separate array") != std::string::npos);
  CHECK(node.words.contains("trident"));
}

TEST_CASE("the empty lines that uniq -c counts are skipped and counted") {
  BulkNode node;
  const ToolResult result = node.Run({"load", "--format", "counts"},
                                     {.input = "      1 \n      1 red shoes\n      2 shoes\n"});
  INFO(result.error);
  CHECK(result.status == 0);
  CHECK(node.words.size() == 2);
  CHECK(result.error.find("2 added, 1 empty line\n") != std::string::npos);
}

}  // namespace
}  // namespace trifecta::cmd
