// The table of roles, as a first load and `collection fields` print it.
#include <string>
#include <thread>
#include <tuple>
#include <vector>

#include "storage/base/text.h"
#include "storage/json/json_source.h"
#include "tests/cmd/live_node.h"

namespace trifecta::cmd {
namespace {

struct BookNode : LiveNode {
  static constexpr const char* kTable =
      "COLUMN  EXAMPLE  ROLES    VISITORS SEE IT\n"
      "id      1        id       yes\n"
      "Title   Emma     text     yes\n"
      "Author  Austen   details  yes\n"
      "Shelf   North    -        no\n"
      "Cost    2        -        no\n";

  ToolResult Fields(std::vector<std::string> flags = {}) {
    flags.insert(flags.begin(), {"collection", "fields", "books"});
    return Run(flags);
  }
  std::string Setting(std::string_view role) {
    return std::string(JsonMember(JsonMember(Fields({"--json"}).output, "fields"), role));
  }
  std::string Found(const std::string& query) {
    return Run({"-C", "books", "search", query}).output;
  }

  const ToolResult loaded =
      Run({"-C", "books", "load", "--items"},
          {.input = "id,Title,Author,Shelf,Cost\n1,Emma,Austen,North,2\n2,1984,Orwell,South,3\n"});
};

TEST_CASE_METHOD(BookNode, "a first load and collection fields print the same table of roles") {
  CHECK(loaded.output.empty());
  CHECK_THAT(loaded.error, Catch::Contains(StrCat("standard input: CSV\n", kTable)));
  CHECK(Fields().output == kTable);
  CHECK(JsonParts(JsonMember(Fields({"--json"}).output, "columns")).at(2) ==
        R"({"name":"Author","example":"Austen","roles":["details"],"visible":"yes"})");
  const ToolResult again = Run({"-C", "books", "load"}, {.input = "id,Title\n3,Ulysses\n"});
  CHECK_FALSE(Mentions(again.error, "VISITORS"));
}

TEST_CASE_METHOD(BookNode,
                 "a change of roles touches only what it names, and the stored items follow") {
  const ToolResult changed =
      Fields({"--add", "search=Shelf", "--add", "weight=Cost", "--add", "hidden=Cost"});
  CHECK(changed.status == 0);
  CHECK(Mentions(changed.output, "Shelf   North    search          no, but it is searched\n"));
  CHECK(Mentions(changed.output, "Cost    2        weight, hidden  no\n"));
  CHECK((Found("north") == "Emma\n" && Found("austen") == "Emma\n"));
  CHECK(Fields({"--remove", "details=author"}).status == 0);
  CHECK(Found("austen").empty());
  CHECK(Setting("hidden") == R"(["Cost"])");
  CHECK(Fields({"--remove", "hidden=Cost", "--remove", "weight=Cost"}).status == 0);
  CHECK((Setting("hidden").empty() && Setting("weight") == R"("none")"));
}

TEST_CASE_METHOD(BookNode,
                 "a dry run prints the changed table, and a repeated change is harmless") {
  CHECK(Mentions(Fields({"--add", "tags=Shelf", "--dry-run"}).output, "North    tags     yes"));
  CHECK(Fields().output == kTable);
  const ToolResult repeated = Fields({"--add", "details=Author", "--remove", "tags=Shelf"});
  CHECK((repeated.status == 0 && repeated.output == kTable));
  CHECK(Mentions(repeated.error, "'Author' already has the role details"));
}

TEST_CASE_METHOD(BookNode, "changes of roles at the same time all take effect") {
  {
    const std::jthread other([this] { Fields({"--add", "hidden=Cost"}); });
    Fields({"--add", "tags=Shelf"});
  }
  CHECK((Setting("hidden") == R"(["Cost"])" && Setting("tags") == R"(["Shelf"])"));
}

TEST_CASE_METHOD(BookNode, "declared and undeclared numbers come and go independently") {
  REQUIRE(Fields({"--add", "value=*"}).status == 0);
  for (const auto& [flag, change, expected] :
       {std::tuple("--add", "numbers=*", R"(["*"])"),
        std::tuple("--add", "numbers=Cost", R"(["*","Cost"])"),
        std::tuple("--remove", "numbers=*", R"(["Cost"])"),
        std::tuple("--add", "numbers=*", R"(["Cost","*"])"),
        std::tuple("--remove", "numbers=Cost", R"(["*"])")}) {
    CHECK(Fields({flag, change}).status == 0);
    CHECK(Setting("numbers") == expected);
  }
}

TEST_CASE_METHOD(BookNode, "a role that cannot change is refused with the reason") {
  for (const char* change : {"detail=Shelf", "details", "details="})
    CHECK(Fields({"--add", change}).status == 2);
  CHECK(Mentions(Fields({"--add", "hidden=Cots"}).error, "no column 'Cots'"));
  CHECK(Mentions(Fields({"--add", "id=Shelf"}).error, "stored items keep their ids"));
  CHECK(Mentions(Fields({"--add", "hidden=Title"}).error, "searches always show that"));
  CHECK(Fields().output == kTable);
  CHECK(Run({"collection", "fields", "absent"}).status == 4);
  Ok({"-C", "words", "add", "lamp"});
  CHECK(Mentions(Run({"collection", "fields", "words"}).error, "holds words"));
}

}  // namespace
}  // namespace trifecta::cmd
