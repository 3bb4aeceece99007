// Uploads, previews, and what a search key sees of kept records.
#include <string>
#include <string_view>

#include "daemon/api/bulk/upload_reader.h"
#include "tests/daemon/api/kept_fixture.h"

namespace trifecta::test {
namespace {

// Calls `change` before its second piece.
struct InterruptedBody : PiecewiseBody {
  using PiecewiseBody::PiecewiseBody;
  Result<size_t> Read(std::span<char> buffer) override {
    if (++reads == 2) change();
    return PiecewiseBody::Read(buffer);
  }
  int reads = 0;
  std::function<void()> change;
};

TEST_CASE_METHOD(KeptApi, "an upload is read as people save files") {
  using namespace std::string_literals;
  const std::string file =
      GENERATE("sku,name\r\n1,Café\r\n"s, "\xef\xbb\xbfsku;name\n1;Café"s, "sku,name\r1,Caf\xe9\r"s,
               "\xff\xfes\0k\0u\0\t\0n\0a\0m\0e\0\n\0001\0\t\0C\0a\0f\0\xe9\0\n\0"s,
               "\xef\xbb\xbf[{\"sku\":1,\"name\":\"Café\"}]"s, "{\"sku\":1,\n\"name\":\"Café\"}"s,
               R"({"total":1,"hits":[{"sku":1,"name":"Café"}],"errors":[]})"s,
               R"({"sku":1,"name":"Café","images":[{"sku":2,"name":"Front"}]})"s);
  CAPTURE(file);
  CHECK(Part(Post("team-a/preview", file), "items") == R"([{"id":"1","text":"Café","weight":0}])");
  CHECK(Json(Post("team-a/bulk?records=true", file))["added"].number() == 1);
  CHECK(Get("team-a/items/1") == R"({"id":"1","text":"Café","weight":0})");
}

TEST_CASE_METHOD(KeptApi, "a workbook is read, but not while the node has no room or no turn") {
  const std::string workbook = *PosixFileSystem()->ReadAll(
      TRIFECTA_SOURCE "/tests/fuzz/seeds/import_workbook_fuzz/workbook");
  SetFields(R"({"text":"name"})");
  CHECK(Json(Post("team-a/bulk?records=true&sheet=a", workbook))["added"].number() == 1);
  CHECK(Post("team-a/bulk?records=true&sheet=b", workbook).status == 400);
  CHECK(Post("team-a/preview", workbook.substr(0, workbook.size() / 2)).status == 400);
  CHECK(Json(Post("team-a/bulk", workbook))["existing"].number() == 1);
  CHECK(Post("team-a/preview", std::string(daemon::kUploadBytesMax + 1, 'a')).status == 413);
  context.request_timeout = std::chrono::milliseconds(1);
  auto turn = context.upload_window->Enter(1, deadline);
  CHECK(Post("team-a/preview", workbook).status == 503);
  turn.reset();
  MemoryPool pool(0);
  MemoryClaim other(context.memory = &pool);
  REQUIRE(other.Grow(size_t{1} << 30));
  CHECK(Post("team-a/bulk?records=true", workbook + std::string(1 << 20, ' ')).status == 503);
}

TEST_CASE_METHOD(KeptApi, "a preview chooses fields, shows what visitors see, and writes nothing") {
  const std::string table = "sku,name,brand,cost\n1,Drill,Acme,4\n2,,Lux,5\n3,Saw,Bolt,4\n";
  const net::Response guessed = Post("team-new/preview", table, "text/csv", "team");
  CHECK(Part(guessed, "fields") == R"({"details":["sku","brand"],"id":"sku","text":"name"})");
  CHECK(Part(guessed, "columns")
            .ends_with(R"({"name":"cost","filled":3,"examples":["4","5"],)"
                       R"("roles":[],"granted":[],"fixed":{},"exposure":"private"}])"));
  CHECK(Json(guessed)["errors"].array().at(0)["line"].number() == 3);
  CHECK(Part(guessed, "doubt") == "null");
  const net::Response fixed = Post(
      "team-new/preview?fields=" + net::PercentEncode(R"({"value":"*","hidden":["cost"]})"), table);
  CHECK(Part(fixed, "items")
            .starts_with(R"([{"id":"1","text":"Drill","weight":0,)"
                         R"("value":{"sku":"1","name":"Drill","brand":"Acme"},)"
                         R"("named_details":{"sku":"1"}})"));
  CHECK(Part(Post("team-new/preview", "1,2\n3,4\n"), "doubt") != "null");
  CHECK(Post("team-new/preview?fields=%7B%22txt%22:%22a%22%7D", table).status == 400);
  CHECK(Get("team-new").find("collection_not_found") != std::string::npos);
}

TEST_CASE_METHOD(KeptApi, "a preview of a file's beginning finds no fault with its last record") {
  const std::string beginning =
      GENERATE("sku,name\n1,Drill\n2,Saw\n3,Caf\xc3", "sku,name\n1,Drill\n2,Saw\n3,\"Two\nli",
               R"([{"sku":1,"name":"Drill"},{"sku":2,"name":"Saw"},{"sku":3,"na)",
               R"({"hits":[{"sku":1,"name":"Drill"},{"sku":2,"name":"Saw"},{"sku":3,"na)",
               "{\"sku\":1,\"name\":\"Drill\"}\n{\"sku\":2,\"name\":\"Saw\"}\n{\"sku\":3,");
  const net::Response preview = Post("team-a/preview?truncated=true", beginning);
  CAPTURE(beginning, preview.body);
  CHECK(Json(preview)["items"].array().size() == 2);
  CHECK(Part(preview, "errors") + Part(preview, "notes") + Part(preview, "doubt") == "[][]null");
}

TEST_CASE_METHOD(KeptApi, "a preview names an id that would lose rows, and refuses a picture") {
  CHECK(Part(Post("team-a/preview", "sku,name\n1,Drill\n2,Saw\n1,Bit\n"), "doubt") ==
        R"("the id '1' is that of different records")");
  const std::string_view picture("\x89PNG\r\n\x1a\n\0\0\0\rIHDR", 16);
  CHECK(Post("team-a/preview", picture).body.find("binary data") != std::string::npos);
}

TEST_CASE_METHOD(KeptApi, "a generation is filled by other fields, which change no setting") {
  const std::string fields = "&fields=" + net::PercentEncode(R"({"id":"no","text":"title"})");
  const std::string table = "no,title\n7,Saw\n", before = Get("team-a");
  const std::string generation =
      StrCat("generation=", Json(Post("team-a/generations", ""))["generation"].string());
  const std::string bulk = "team-a/bulk?records=true&" + generation;
  CHECK(Json(Post(bulk + fields, table))["added"].number() == 1);
  CHECK(Get("team-a/items/7?" + generation) == R"({"id":"7","text":"Saw","weight":0})");
  CHECK(Get("team-a") == before);
  CHECK(Post("team-a/bulk?records=true" + fields, table).status == 400);
  CHECK(Post(bulk + fields + "&op=update", table).status == 400);
  CHECK(Post(bulk + "&fields=%7B%7D", table).status == 400);
}

TEST_CASE_METHOD(KeptApi, "records are for tokens, and previews for those that may write") {
  CHECK(Post("shop/preview", "name\na\n", "text/csv", "viewer").status == 403);
  CHECK(Post("other/preview", "name\na\n", "text/csv", "team").status == 403);
  for (const char* route : {"derivation", "export?records=true", "items/1?records=true"})
    CHECK(AsVisitor("GET", StrCat("/api/v1/collections/team-a/", route)).status == 403);
  CHECK(AsVisitor("POST", "/api/v1/collections/team-a/preview").status == 403);
}

TEST_CASE_METHOD(KeptApi, "the node derives a line without a text, and merges rows") {
  const char* const kLines = "application/x-ndjson";
  Post("team-a/bulk", R"({"record":{"sku":"1","name":"Drill","stock":2},"weight":3})", kLines);
  Post("team-a/bulk?records=true&op=update", "sku,stock\n1,5\n", "text/csv");
  CHECK(Get("team-a/items/1?records=true") ==
        R"({"id":"1","text":"Drill","weight":3,"record":{"sku":"1","name":"Drill","stock":5},)"
        R"("origin":{"edited":["weight"]}})");
  Post("team-a/bulk?whole=true", R"({"id":"1","text":"Drill"})", kLines);
  CHECK(Json(Post("team-a/bulk?records=true&op=update", R"({"sku":"1","stock":1})",
                  kLines))["rejected"]
            .number() == 1);
}

TEST_CASE_METHOD(KeptApi, "a running bulk request follows fields that change meanwhile") {
  const std::string first = R"({"sku":1,"name":"A","title":"a"})"
                            "\n";
  const std::string lines = first + R"({"sku":2,"name":"B","title":"b"})";
  InterruptedBody body(lines, first.size());
  body.change = [this] { SetFields(R"({"id":"sku","text":"title"})"); };
  Headers headers = AsBearer("full");
  headers.emplace_back("content-type", "application/x-ndjson");
  CHECK(CallWith("POST", "/api/v1/collections/team-a/bulk?records=true", &body, headers).status ==
        200);
  CHECK(Get("team-a/items/1") == R"({"id":"1","text":"a","weight":0})");
  CHECK(Get("team-a/items/2") == R"({"id":"2","text":"b","weight":0})");
}

TEST_CASE_METHOD(KeptApi, "what is hidden later is at once in no response to a search key") {
  const std::string fields =
      R"({"id":"sku","search":["cost","name"],"tags":["cost","brand"],"details":["cost"],)"
      R"("weight":"margin","location":"home","value":"*")";
  SetFields(fields + "}");
  Admin("PATCH", "team-a", R"({"ranking":"relevance"})");
  Post("team-a/bulk?records=true",
       R"({"sku":"1","name":"Drill","brand":"Acme","cost":"marker","margin":7654321,)"
       R"("home":"12.3456,7","maker":[{"mail":"marker@x"}]})");
  SetFields(fields + R"(,"hidden":["cost","margin","home","maker.mail"]})");
  const std::string native = "/api/v1/collections/team-a/";
  for (const net::Response& response :
       {AsVisitor("GET", native + "search?q=mark&explain=true&facet=cost&facet=brand&weights=true"),
        AsVisitor("GET", native + "search?q=drill&ranking=weight&values=true&weights=true"),
        AsVisitor("GET", native + "tags?name=cost"),
        AsVisitor(
            "POST", "/1/indexes/team-a/query",
            R"({"query":"mark","facets":["*"],"attributesToSnippet":["*"],"getRankingInfo":true})"),
        AsVisitor("POST", "/1/indexes/team-a/facets/cost/query", "{}")}) {
    INFO(response.body);
    CHECK(response.status == 200);
    for (const char* secret : {"marker", "\"er\"", ">er", "7654321", "12.3456"})
      CHECK(response.body.find(secret) == std::string::npos);
  }
  CHECK(Part(AsVisitor("GET", native + "search?q=&tag=cost%3Dmarker"), "results") ==
        R"(["Drill"])");
  CHECK(AsVisitor("GET", native + "search?q=&near=12,7").status == 403);
}

TEST_CASE_METHOD(KeptApi,
                 "hidden and discard outlast other fields, and refuse what is shown or read") {
  SetFields(R"({"id":"sku","text":"name","hidden":["cost"],"discard":["html"]})");
  SetFields(R"({"id":"sku","text":"title"})");
  CHECK(JsonMember(Get("team-a"), "fields") ==
        R"({"discard":["html"],"hidden":["cost"],"id":"sku","text":"title"})");
  for (const char* bad :
       {R"({"fields":{"text":"cost"}})", R"({"fields":{"text":"a","tags":"html"}})"})
    CHECK(Call("PATCH", "/api/v1/collections/team-a", bad, AsBearer("full")).status == 422);
  SetFields(R"({"text":"cost","hidden":[],"discard":[]})");
  CHECK(JsonMember(Get("team-a"), "fields") == R"({"text":"cost"})");
}

TEST_CASE_METHOD(KeptApi, "a hidden path is searched only if search names it") {
  const auto [search, found] = GENERATE(table<const char*, const char*>(
      {{R"("*")", "[]"}, {R"(["*","maker.mail"])", R"(["Drill"])"}}));
  SetFields(StrCat(R"({"id":"sku","text":"name","hidden":["Maker.Mail"],"search":)", search, '}'));
  Admin("PATCH", "team-a", R"({"ranking":"relevance"})");
  Post("team-a/bulk?records=true",
       R"({"sku":"1","name":"Drill","maker":[{"city":"Bremen","mail":"nordwerk"}]})");
  const std::string target = "/api/v1/collections/team-a/search?q=";
  CHECK(Part(AsVisitor("GET", target + "bremen"), "results") == R"(["Drill"])");
  CHECK(Part(AsVisitor("GET", target + "nordwerk"), "results") == found);
}

struct MergedRow : KeptApi {
  MergedRow() {
    SetFields(R"({"id":"sku","text":"name","tags":["team","owner.city","sizes.name"],)"
              R"("exact":["team","owner.city"],"aliases":["also"],"value":["sku","price"]})");
    Post("team-a/bulk?records=true",
         "sku,name,team,owner.city,also,price,sizes.name\nA,Lamp,red,Ulm,a;b,4,\n", "text/csv");
  }
  net::Response Merge(std::string_view merged) {
    return Post("team-a/bulk?records=true&op=update", StrCat(R"([{"sku":"A",)", merged, "}]"),
                "application/json");
  }
  std::string Stored(std::string_view member) {
    return std::string(JsonMember(Get("team-a/items/A"), member));
  }
};

TEST_CASE_METHOD(MergedRow, "JSON that is merged into a row is read as JSON, beside its cells") {
  Merge(R"("team":["blue","green"],"owner":{"city":"Bonn"},"sizes":[{"name":"S"}],"price":5)");
  CHECK(Stored("tags") == R"(["team=blue","team=green","owner.city=Bonn","sizes.name=S"])");
  CHECK(Stored("value") == R"({"sku":"A","price":5})");
  CHECK(Stored("aliases") == R"(["a","b"])");
  Merge(R"("also":["c;d"])");
  CHECK(Stored("aliases") == R"(["c;d"])");
}

TEST_CASE_METHOD(MergedRow, "JSON that no record may have is not merged into a row") {
  const std::string before = Get("team-a/items/A?records=true");
  for (const char* bad : {R"("team":{"a=b":1})", R"("team":["a\n"])", R"("name":["a","b"])"})
    CHECK(Part(Merge(bad), "rejected") == "1");
  CHECK(Get("team-a/items/A?records=true") == before);
}

TEST_CASE_METHOD(MergedRow, "a column cannot change a nested exact tag of a JSON record") {
  Post("team-a/bulk?records=true", R"({"sku":"A","name":"Lamp","owner":{"city":"Ulm"}})");
  const net::Response merged =
      Post("team-a/bulk?records=true&op=update", "sku,owner.city\nA,Bonn\n", "text/csv");
  CHECK(Part(merged, "rejected") == "1");
  CHECK(Stored("tags") == R"(["owner.city=Ulm"])");
}

TEST_CASE_METHOD(KeptApi, "a merge without a text gets the notes of a whole record") {
  SetFields(R"({"id":"sku","text":"name","tags":["org"],"details":["about"],"aliases":["also"]})");
  const std::string member =
      GENERATE(as<std::string>(), R"("org":{"code":"east"})", R"("also":{"code":"east"})",
               StrCat(R"("about":")", std::string(9000, 'a'), '"'));
  const std::string notes = Part(
      Post("team-a/bulk?records=true", StrCat(R"({"sku":"1","name":"A",)", member, '}')), "notes");
  REQUIRE_FALSE(notes.empty());
  CHECK(Part(Post("team-a/bulk?records=true&op=update", StrCat(R"({"sku":"1",)", member, '}')),
             "notes") == notes);
}

TEST_CASE_METHOD(KeptApi, "an upload that is compressed or an ods file is refused as such") {
  const std::string ods =
      *PosixFileSystem()->ReadAll(TRIFECTA_SOURCE "/tests/fuzz/seeds/import_workbook_fuzz/ods");
  for (const auto& [file, advice] :
       {std::pair<std::string, const char*>{"\x28\xb5\x2f\xfd\xa1\n\xa2\n", "Encoding: zstd"},
        {"\xfd\x37zXZ\xa1\n\xa2\n", "decompress it first"},
        {ods, "save the table as CSV or xlsx"}}) {
    for (const char* route : {"team-a/preview", "team-a/bulk?records=true"})
      CHECK_THAT(Post(route, file).body, Catch::Contains(advice));
  }
}

TEST_CASE_METHOD(KeptApi, "with rederive, a line of earlier fields is stored as the new ones say") {
  SetFields(R"({"id":"sku","text":"name","weight":"n","discard":["cost"],"rederive":true})");
  const std::string line = R"({"id":"1","text":"A","weight":79,"value":77,"origin":{"weight":77},)"
                           R"("record":{"sku":"1","name":"A","n":5,"cost":77}})";
  Post("team-a/bulk", line, "application/x-ndjson");
  CHECK(Get("team-a/items/1?records=true") ==
        R"({"id":"1","text":"A","weight":7,"record":{"sku":"1","name":"A","n":5},)"
        R"("origin":{"weight":5}})");
  CHECK(Admin("GET", "team-a/derivation")["done"].boolean());
  const std::string generation =
      StrCat("generation=", Json(Post("team-a/generations", ""))["generation"].string());
  Post("team-a/bulk?" + generation, line, "application/x-ndjson");
  CHECK(Get("team-a/items/1?" + generation) == R"({"id":"1","text":"A","weight":79,"value":77})");
}

TEST_CASE_METHOD(KeptApi, "with rederive, lines that wait for their batch follow new fields") {
  const std::string line = R"({"sku":"1","name":"A","cost":77})"
                           "\n";
  SetFields(R"({"id":"sku","text":"name","value":"cost"})");
  Post("team-a/bulk?records=true", line);
  InterruptedBody body(line);
  body.change = [this] {
    SetFields(R"({"id":"sku","text":"name","discard":["cost"],"rederive":true})");
  };
  Headers headers = AsBearer("full");
  headers.emplace_back("content-type", "application/x-ndjson");
  CallWith("POST",
           StrCat("/api/v1/collections/team-a/bulk?records=true&op=", GENERATE("add", "update")),
           &body, headers);
  CHECK(JsonMember(Get("team-a/items/1?records=true"), "record") == R"({"sku":"1","name":"A"})");
  CHECK(Get("team-a/items/1") == R"({"id":"1","text":"A","weight":0})");
  CHECK(Admin("GET", "team-a/derivation")["done"].boolean());
}

TEST_CASE_METHOD(KeptApi,
                 "a load writes only the items that have changed, and the last line wins") {
  SetFields(R"({"id":"sku","text":"name","weight":"n"})");
  std::string lines;
  for (int i = 0; i < 300; ++i) StrAppend(&lines, R"({"sku":")", i, R"(","name":"A","n":5})", '\n');
  const auto load = [this](const std::string& body) {
    return Json(Post("team-a/bulk?records=true", body, "application/x-ndjson"));
  };
  CHECK(load(lines)["added"].number() == 300);
  const std::string other = R"({"sku":"99","name":"B","n":6})"
                            "\n",
                    same = R"({"sku":"99","name":"A","n":5})"
                           "\n";
  CHECK(load(lines + other + same)["existing"].number() == 302);
  CHECK(Get("team-a/items/99") == R"({"id":"99","text":"A","weight":5})");
  CHECK(load(lines + other)["existing"].number() == 301);
  CHECK(Get("team-a/items/99") == R"({"id":"99","text":"B","weight":6})");
  load(lines);
  store.FailWrites({StatusCode::kUnavailable, "no write is expected"});
  CHECK(load(lines)["existing"].number() == 300);
}

TEST_CASE_METHOD(KeptApi, "a load writes only the words that have changed") {
  std::string lines;
  for (int i = 0; i < 300; ++i) StrAppend(&lines, "w", i, "\t5\n");
  const auto load = [this](const std::string& body) {
    return Json(Post("list/bulk", body, "text/plain"));
  };
  CHECK(load(lines)["added"].number() == 300);
  CHECK(load(lines + "w99\t6\nnew\n")["existing"].number() == 301);
  CHECK(Get("list/words/w99") == R"({"word":"w99","weight":6})");
  CHECK(load(lines + "w99\t6\nw99\t5\n")["existing"].number() == 302);
  CHECK(Get("list/words/w99") == R"({"word":"w99","weight":5})");
  store.FailWrites({StatusCode::kUnavailable, "no write is expected"});
  CHECK(load(lines + "new\n")["existing"].number() == 301);
}

TEST_CASE_METHOD(KeptApi, "a derivation is not done while the index of blocks has a stale item") {
  const std::string record = R"({"sku":"1","name":"A","cost":77})";
  Post("team-a/bulk?records=true", record);
  Admin("PUT", "team-a/items/1", R"({"blocked":true})");
  SetFields(R"({"id":"sku","text":"name","discard":["cost"],"rederive":true})");
  if (GENERATE(false, true)) Admin("PUT", "team-a/items/1", R"({"blocked":false})");
  CHECK(Get("team-a/derivation").starts_with(R"({"done":false,"stale":1,)"));
}

}  // namespace
}  // namespace trifecta::test
