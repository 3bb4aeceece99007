// What loads and restores leave of a collection's `hidden`, `discard` and `exact`.
#include <sys/stat.h>

#include <algorithm>
#include <fstream>
#include <future>
#include <string>
#include <utility>
#include <vector>

#include "cmd/load/settings_change.h"
#include "storage/base/text.h"
#include "storage/json/json_source.h"
#include "tests/cmd/live_node.h"
#include "tests/support/await.h"
#include "tests/support/canned_server.h"
#include "tests/support/raw_client.h"
#include "tests/support/temp_dir.h"

namespace trifecta::cmd {
namespace {

struct PolicyNode : LiveNode {
  static constexpr const char* kRows = "sku,ean,name,team,cost,html\n1,e1,Drill,red,77,big\n";

  PolicyNode() {
    Ok({"collection", "create", "shop", "--type", "items", "--fields",
        R"({"id":"sku","text":"name","value":"cost"})"});
    Ok({"-C", "shop", "load", "--items", "--format", "csv"}, kRows);
    backup = Ok({"backup", "-"});
  }
  void SetFields(const std::string& json) { Ok({"collection", "set", "shop", "fields", json}); }
  std::string Shown(std::string_view member) {
    return std::string(JsonMember(Ok({"--json", "collection", "show", "shop"}), member));
  }
  ToolResult Restore(std::vector<std::string> flags) {
    flags.insert(flags.begin(), {"--json", "restore", "-"});
    return Run(flags, {.input = backup});
  }

  std::string backup;
};

TEST_CASE_METHOD(PolicyNode, "restore --replace keeps the present lists, and says so") {
  SetFields(R"({"id":"sku","text":"name","tags":["team"],"exact":["team"],"hidden":["cost"],)"
            R"("discard":["html"],"rederive":true})");
  const ToolResult restored = Restore({"--replace"});
  CHECK(restored.status == 0);
  CHECK(Mentions(restored.output, "exact 'team', hidden 'cost', discard 'html'"));
  CHECK(Shown("fields") == R"({"discard":["html"],"exact":["team"],"hidden":["cost"],"id":"sku",)"
                           R"("tags":["team"],"text":"name","value":"cost"})");
  CHECK_FALSE(Mentions(Ok({"-C", "shop", "search", "--values", "drill"}), "77"));
  CHECK_FALSE(Mentions(Ok({"-C", "shop", "dump", "--records"}), "big"));
  CHECK(Restore({"--replace", "--replace-policy"}).status == 0);
  CHECK(Shown("fields") == R"({"id":"sku","text":"name","value":"cost"})");
  CHECK(Restore({"--replace-policy"}).status == 2);
}

TEST_CASE_METHOD(PolicyNode, "a restore whose text is hidden now is refused before it writes") {
  SetFields(R"({"id":"sku","text":"ean","hidden":["name"]})");
  const std::string before = Contents();
  const ToolResult refused = Restore({"--replace"});
  CHECK(refused.status == 4);
  CHECK(Mentions(refused.output + refused.error, "--replace-policy"));
  CHECK(Contents() == before);
}

TEST_CASE_METHOD(PolicyNode, "a restored collection withholds what the original did") {
  SetFields(R"({"id":"sku","text":"name","hidden":["cost"]})");
  backup = Ok({"backup", "-"});
  if (GENERATE(false, true)) Ok({"collection", "drop", "shop", "--yes"});
  CHECK(Restore({"--replace"}).status == 0);
  CHECK(Shown("withheld") == R"({"value":["cost"]})");
  CHECK(Ok({"-C", "shop", "search", "--values", "drill"}) == "Drill\tnull\n");
}

TEST_CASE_METHOD(PolicyNode, "restore --merge withholds what the backup's fields have read") {
  SetFields(R"({"id":"sku","text":"name","hidden":["cost"]})");
  Ok({"-C", "shop", "load", "--replace", "--format", "csv"}, kRows);
  CHECK(Restore({"--merge"}).status == 0);
  CHECK(Shown("withheld").empty());  // nothing was added
  Ok({"-C", "shop", "del", "1"});
  CHECK(Restore({"--merge"}).status == 0);
  CHECK(Shown("withheld") == R"({"value":["cost"]})");
  CHECK(Ok({"-C", "shop", "search", "--values", "drill"}) == "Drill\tnull\n");
}

TEST_CASE_METHOD(PolicyNode, "restore --merge withholds nothing of the present items, and warns") {
  SetFields(R"({"id":"sku","text":"name","value":"team","hidden":["cost"]})");
  Ok({"-C", "shop", "load", "--replace", "--format", "csv"},
     "sku,ean,name,team,cost,html\n2,e2,Saw,blue,88,small\n");
  const ToolResult merged = Restore({"--merge"});
  CHECK(merged.status == 0);
  CHECK(Mentions(merged.output, "in 'shop', items of earlier fields may hold the hidden paths"));
  CHECK(Ok({"-C", "shop", "search", "--values", "drill"}) == "Drill\t\"red\"\n");
  CHECK(Ok({"-C", "shop", "search", "--values", "saw"}) == "Saw\t\"blue\"\n");
}

// An index of Algolia's with one record, whose cost is unretrievable.
struct IndexNode : LiveNode {
  IndexNode() {
    SetUnretrievable(R"(["cost"])");
    Put("1", R"({"name":"Drill","team":"red","cost":77})");
  }
  void Put(std::string_view path, std::string_view body) {
    REQUIRE(test::RawClient(port())
                .Ask("PUT", StrCat("/1/indexes/shop/", path),
                     StrCat("Content-Length: ", body.size(), "\r\n"), body)
                .status == 200);
  }
  void SetUnretrievable(std::string_view paths) {
    Put("settings", StrCat(R"({"unretrievableAttributes":)", paths, '}'));
  }
  bool ShowsCost() { return Mentions(Ok({"-C", "shop", "search", "--values", "drill"}), "77"); }
};

TEST_CASE_METHOD(IndexNode,
                 "the same unretrievableAttributes hide a path that the owner has shown") {
  Ok({"collection", "fields", "shop", "--remove", "hidden=cost"});
  Put("settings", R"({"hitsPerPage":5})");
  CHECK(ShowsCost());
  SetUnretrievable(R"(["cost"])");
  CHECK_FALSE(ShowsCost());
  SetUnretrievable("[]");
  CHECK(ShowsCost());
}

TEST_CASE_METHOD(IndexNode, "a restore leaves unretrievableAttributes in control") {
  const std::string backup = Ok({"backup", "-"});
  Ok({"collection", "drop", "shop", "--yes"});
  Ok({"restore", "-"}, backup);
  CHECK_FALSE(ShowsCost());
  SetUnretrievable("[]");
  CHECK(ShowsCost());
}

TEST_CASE_METHOD(IndexNode, "a change of another role leaves unretrievableAttributes in control") {
  const ToolResult changed = Run({"collection", "fields", "shop", "--add", "tags=team"});
  CHECK(changed.status == 0);
  CHECK_FALSE(Mentions(changed.error, "spelling"));
  CHECK_FALSE(ShowsCost());
  SetUnretrievable("[]");
  CHECK(ShowsCost());
}

TEST_CASE_METHOD(PolicyNode, "restore --merge brings the backup's policy to a recreated name") {
  SetFields(R"({"id":"sku","text":"name","value":"*","hidden":["cost"],"discard":["html"]})");
  Ok({"collection", "set", "shop", "private_details", "true"});
  Ok({"-C", "shop", "load", "--format", "csv"}, kRows);
  backup = Ok({"backup", "-"});
  Ok({"collection", "drop", "shop", "--yes"});
  Ok({"-C", "shop", "add", "Saw", "--id", "2"});
  if (GENERATE(false, true)) SetFields(R"({"id":"sku","text":"name","hidden":["ean"]})");
  const ToolResult merged = Restore({"--merge"});
  CHECK(merged.status == 0);
  CHECK(Mentions(merged.output, "the collection gets hidden 'cost', discard 'html'"));
  CHECK(Shown("private_details") == "true");
  const std::string found = Ok({"-C", "shop", "search", "--values", ""});
  CHECK(Mentions(found, "Drill"));
  CHECK(Mentions(found, "Saw"));
  CHECK_FALSE(Mentions(found, "77"));
}

TEST_CASE_METHOD(PolicyNode, "a merge whose policy conflicts with a present role writes nothing") {
  SetFields(R"({"id":"sku","text":"name","hidden":["ean"]})");
  backup = Ok({"backup", "-"});
  Ok({"-C", "shop", "del", "1"});
  SetFields(R"({"id":"sku","text":"ean","hidden":[]})");
  const std::string before = Contents();
  CHECK(Restore({"--merge"}).status == 4);
  CHECK(Contents() == before);
}

TEST_CASE_METHOD(PolicyNode, "a merge names the other settings that it does not restore") {
  SetFields(R"({"id":"sku","text":"ean"})");
  CHECK(Mentions(Restore({"--merge"}).output, "--merge keeps the present fields"));
}

TEST_CASE_METHOD(PolicyNode, "only --replace-policy makes private details public again") {
  Ok({"collection", "set", "shop", "private_details", "true"});
  CHECK(Restore({"--replace"}).status == 0);
  CHECK(Shown("private_details") == "true");
  CHECK(Restore({"--replace", "--replace-policy"}).status == 0);
  CHECK(Shown("private_details") == "false");
}

TEST_CASE("a load that meets a change of the fields keeps what the collection withholds") {
  const net::CollectionInfo present{
      "shop",
      {{"type", "items"},
       {"fields", R"({"hidden":["cost","ean"],"id":"sku","text":"name"})"},
       {"withheld", R"({"aliases":["ean"]})"}},
      1,
      "\"tag\""};
  net::SettingValues values;
  NoteFormerReads(R"({"id":"sku","text":"name","value":"cost"})", present, &values);
  CHECK(values["withheld"] == R"({"aliases":["ean"],"value":["cost"]})");
}

TEST_CASE_METHOD(PolicyNode,
                 "a load of items without records stops if a path loses its role meanwhile") {
  SetFields(R"({"id":"sku","text":"name","value":"cost","discard":"*"})");
  const test::TempDir directory;
  const std::string pipe = directory.File("rows.csv");
  REQUIRE(mkfifo(pipe.c_str(), 0600) == 0);
  auto load = std::async(std::launch::async, [&] { return Run({"-C", "shop", "load", pipe}); });
  {
    // The pipe holds less than this, so the load has read the fields when the write returns.
    std::ofstream rows(pipe);
    rows << "sku,name,cost\n" << std::string(100'000, '\n') << std::flush;
    SetFields(R"({"id":"sku","text":"name","hidden":["cost"],"discard":"*"})");
    Ok({"-C", "shop", "load", "--replace", "--format", "csv"}, kRows);
    CHECK(Shown("withheld").empty());
    rows << "2,Saw,88\n";
  }
  CHECK(load.get().status == 4);
  CHECK(Run({"-C", "shop", "search", "saw"}).status == 1);
}

TEST_CASE_METHOD(PolicyNode,
                 "a repeated load or restore waits for the leases before it writes hidden paths") {
  SetFields(R"({"id":"sku","text":"name","value":"cost","hidden":["ean"]})");
  backup = Ok({"backup", "-"});
  Ok({"-C", "shop", "del", "1"});
  test::CannedServer proxy([this](const test::CannedRequest& request) {
    const std::string_view type = request.method == "POST" ? "x-ndjson" : "json";
    test::RawAnswer answer =
        test::RawClient(port()).Ask(request.method, request.target,
                                    StrCat("Content-Type: application/", type,
                                           "\r\nContent-Length: ", request.body.size(), "\r\n"),
                                    request.body);
    return test::Answer(answer.status, answer.body,
                        StrCat("ETag: ", answer.headers["etag"], "\r\n"));
  });
  const ToolResult result =
      GENERATE(false, true)
          ? RunAt(proxy, {"restore", "--merge", "-"}, {.input = backup})
          : RunAt(proxy, {"-C", "shop", "load", "--format", "csv", "--hide-field", "ean"},
                  {.input = kRows});
  INFO(result.error);
  CHECK(result.status == 0);
  // The response to any PATCH comes after the leases.
  const std::vector<test::CannedRequest> requests = proxy.requests();
  const auto first = std::ranges::find_if(
      requests, [](const test::CannedRequest& request) { return request.method != "GET"; });
  REQUIRE(first != requests.end());
  CHECK((first->method == "PATCH" && first->body == "{}"));
  CHECK(std::ranges::count(requests, "POST", &test::CannedRequest::method) > 0);
}

TEST_CASE_METHOD(PolicyNode, "a restore warns if its fields search a path that stays hidden") {
  SetFields(R"({"id":"sku","text":"name","details":["ean"],"tags":["t=team"]})");
  backup = Ok({"backup", "-"});
  SetFields(R"({"id":"sku","text":"name","hidden":["ean","team","cost"]})");
  CHECK(Mentions(Restore({"--replace"}).output, "Its fields have details 'ean', tags 'team', so"));
}

TEST_CASE_METHOD(PolicyNode, "after a rollback to other fields, no item is stale") {
  Ok({"collection", "set", "shop", "fields", R"({"id":"sku","text":"ean"})", "--rederive"});
  CHECK(Restore({"--replace"}).status == 0);
  test::RawClient client(port());
  CHECK(Mentions(client.Get("/api/v1/collections/shop/derivation").body, R"("done":true)"));
}

TEST_CASE_METHOD(PolicyNode, "a replacement that fails changes no field, and its space returns") {
  const std::string fields = Shown("fields");
  const auto stored_words = [this] {
    const auto cluster = ParseJson(Ok({"--json", "cluster-status"}));
    return (*cluster)["nodes"].array().at(0)["words"].number() == 1;
  };
  const ToolResult failed =
      Run({"-C", "shop", "load", "--items", "--replace", "--format", "csv", "--id-field", "ean"},
          {.input = StrCat(kRows, "2,e2,Saw,red,1,x\n3,e3,\x01,red,1,x\n")});
  CHECK(failed.status == 6);
  CHECK(Shown("fields") == fields);
  CHECK(test::Await(stored_words, std::chrono::minutes(2)));
}

TEST_CASE_METHOD(PolicyNode, "collection show prints every setting that is in effect") {
  Ok({"collection", "set", "shop", "records", "false"});
  const std::string shown = Ok({"collection", "show", "shop"});
  for (const char* line : {"ranking    relevance", "clicks     false", "records    false",
                           "tolerance  normal", "tag-strings split"})
    CHECK(Mentions(shown, line));
}

}  // namespace
}  // namespace trifecta::cmd
