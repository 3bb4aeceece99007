// Words, the API's entries and patches give the same results through the CLI and as an upload.
#include <string>

#include "storage/json/json_source.h"
#include "tests/cmd/load/table_loader.h"
#include "tests/support/catch.h"

namespace trifecta::cmd {
namespace {

using namespace std::string_literals;

TEST_CASE("the CLI and an upload store, count and reject the same of each shape") {
  struct Row {
    std::string file, dump;
    int status;
    std::string_view added, code = "";
  };
  const std::string lamp = "lamp\t0\n", both = "desk\t5\nlamp\t9\n";
  const Row rows[] = {
      {"lamp\n", lamp, 0, "1"},
      {"lamp\t9\r\n\r\ndesk\t5\r\n", both, 0, "2"},
      {"\xff\xfel\0a\0m\0p\0\n\0"s, lamp, 0, "1"},
      {"# furniture\nlamp\t9\ndesk\t5\nTotal\t14\n", both, 0, "2"},
      {"lamp\t9\ndesk\t5\nsofa\t-1\n", both, 6, "2", "invalid_weight"},
      {R"(["lamp"])", lamp, 0, "1"},
      {R"([{"word":"lamp","weight":9},{"word":"desk","weight":5},{"word":""}])", both, 6, "2",
       "invalid_word"},
      {"query;clicks\nlamp;9\ndesk;5\n", both, 0, "2"},
      {R"({"id":"1","text":"Lamp","tags":["a"]})", DumpedItem("1", "Lamp", R"("tags":["a"])"), 0,
       "1"},
      {"lamp\t9\nlamp\t5\n", "", 2, ""},
      {"<!DOCTYPE html>\n", "", 2, ""},
  };
  TableLoader loader;
  for (const Row& row : rows) {
    CAPTURE(row.file);
    const std::string name = StrCat("c", &row - rows);
    const ToolResult loaded = loader.node.Run({"--json", "-C", name, "load"}, {.input = row.file});
    const test::RawAnswer uploaded = PostFile(&loader.node, name + "-up/bulk", row.file);
    CHECK(loaded.status == row.status);
    CHECK(uploaded.status == (row.status == 2 ? 400 : 200));
    for (const auto& [collection, json] :
         {std::pair(name, loaded.output), {name + "-up", uploaded.body}}) {
      CHECK(loader.node.Run({"-C", collection, "dump", "-w"}).output == row.dump);
      CHECK(JsonMember(json, "added") == row.added);
      const auto errors = JsonParts(JsonMember(json, "errors"));
      CHECK((errors.empty() ? "\"\"" : JsonMember(errors[0], "code")) ==
            StrCat('"', row.code, '"'));
    }
  }
}

TEST_CASE("the CLI and a bulk request apply and count the same patches") {
  TableLoader loader;
  const std::string patches =
      "{\"id\":\"1\",\"add_tags\":[\"a\"]}\n{\"id\":\"2\",\"text\":\"x\"}\n{\"id\":\"1\","
      "\"weight\":-1}\n";
  for (const char* name : {"a", "b"}) loader.node.Ok({"-C", name, "add", "Lamp", "--id", "1"});
  const ToolResult loaded =
      loader.node.Run({"--json", "-C", "a", "load", "--update"}, {.input = patches});
  const test::RawAnswer posted =
      test::RawClient(loader.node.port())
          .Ask("POST", "/api/v1/collections/b/bulk?op=update",
               StrCat("Content-Type: application/x-ndjson\r\nContent-Length: ", patches.size(),
                      "\r\n"),
               patches);
  CHECK(loaded.status == 6);
  for (const char* member : {"existing", "missing", "rejected"}) {
    CHECK(JsonMember(loaded.output, member) == "1");
    CHECK(JsonMember(posted.body, member) == "1");
  }
  for (const char* name : {"a", "b"})
    CHECK(loader.node.Ok({"-C", name, "dump"}) == DumpedItem("1", "Lamp", R"("tags":["a"])"));
}

TEST_CASE("a bulk request that rejects every line gets 422") {
  TableLoader loader;
  const test::RawAnswer answer = PostFile(&loader.node, "a/bulk", "{\"word\":\"\"}\n");
  CHECK(answer.status == 422);
  CHECK(JsonMember(answer.body, "rejected") == "1");
}

}  // namespace
}  // namespace trifecta::cmd
