// Items on a single node. tests/daemon/replication has them on replicas that differ.
#include <string>

#include "storage/base/clock.h"
#include "storage/record/entry_json.h"
#include "tests/daemon/api/api_fixture.h"
#include "tests/support/daemon_process.h"
#include "tests/support/raw_client.h"
#include "tests/support/sanitizers.h"
#include "tests/support/signed_key.h"

namespace trifecta::test {
namespace {

void LoadItemLines(DaemonProcess& node, std::string_view lines) {
  REQUIRE(RawClient(node.port())
              .Ask("POST", "/api/v1/collections/c/bulk",
                   StrCat("Content-Type: application/x-ndjson\r\nContent-Length: ", lines.size(),
                          "\r\n"),
                   lines)
              .status == 200);
}

// Requests to the collection "c".
struct ItemsApi : Api {
  net::Response In(std::string_view method, std::string_view target, std::string_view body = {},
                   Headers headers = {}) {
    return Call(method, StrCat("/api/v1/collections/c", target), body, std::move(headers));
  }
  std::string Read(std::string_view target) { return In("GET", target).body; }
  net::Response Post(std::string_view body, std::string_view query = {}) {
    return In("POST", StrCat("/items", query), body);
  }
  net::Response Bulk(std::string_view lines, std::string_view query = {}) {
    return In("POST", StrCat("/bulk", query), lines, {{"content-type", "application/x-ndjson"}});
  }
  std::string Export(std::string_view query = {}) {
    return Streamed(In("GET", StrCat("/export", query)));
  }
  void Add(std::initializer_list<std::string_view> items) {
    In("PUT", "", R"({"type":"items","ranking":"weight"})");
    for (const std::string_view item : items) {
      const net::Response response = Post(item);
      INFO(response.body);
      REQUIRE(response.status == 200);
    }
  }
  // Lines of `text TAB weight`.
  void AddTexts(std::string_view lines) {
    In("PUT", "", R"({"type":"items","ranking":"weight"})");
    REQUIRE(Json(In("POST", "/bulk", lines))["rejected"].number() == 0);
  }
  uint64_t Weight(std::string_view id) {
    return Json(In("GET", StrCat("/items/", id)))["weight"].number();
  }

  JsonValue Search(std::string_view typed, std::string_view parameters = {}) {
    const net::Response response =
        In("GET", StrCat("/search?q=", net::PercentEncode(typed), parameters));
    INFO(response.body);
    REQUIRE(response.status == 200);
    return Json(response);
  }
  // The IDs of the results, separated by bars.
  std::string Find(std::string_view typed, std::string_view parameters = {}) {
    return IdsOf(Search(typed, parameters));
  }
  // The pieces of the first result, separated by bars.
  std::string Matched(std::string_view typed) {
    const JsonValue found = Search(typed);
    std::string pieces;
    for (const JsonValue& piece : found["items"].array().at(0)["matched"].array()) {
      StrAppend(&pieces, "|", piece.string());
    }
    return pieces.substr(1);
  }

  static std::string IdsOf(const JsonValue& found) {
    std::vector<std::string_view> ids;
    for (const JsonValue& item : found["items"].array()) ids.push_back(item["id"].string());
    return StrJoin(ids, "|");
  }
};

constexpr std::string_view kMunich =
    R"({"id":"2867714","text":"Munich","weight":1260391,"aliases":["München"],)"
    R"("tags":["country=DE"],"value":{"url":"/c/2867714"}})";

std::string RepeatedText(std::string_view text, size_t count, std::string_view separator = {}) {
  return StrJoin(std::vector<std::string_view>(count, text), separator);
}

// A JSON array of "aa...", "bb..." and so on. After "zz...", they begin with a digit.
std::string DistinctStrings(size_t count, size_t bytes) {
  std::vector<std::string> strings;
  for (size_t i = 0; i < count; ++i) {
    strings.emplace_back(bytes, static_cast<char>('a' + i % 26));
    if (i >= 26) strings.back().replace(0, 2, StrCat(10 + i / 26));
  }
  return StrCat("[\"", StrJoin(strings, "\",\""), "\"]");
}

// Single items ------------------------------------------------------------------------------------

TEST_CASE_METHOD(ItemsApi, "Counts and exports by tag filter as searches do, in the order of ids") {
  In("PUT", "", R"({"type":"items"})");
  std::string lines;
  for (int i = 10'000; i < 14'200; ++i) {
    StrAppend(&lines, R"({"text":"x","id":")", i, R"(","weight":)", i, R"(,"tags":["all","r=)",
              i % 1'000, "\"]}\n");
  }
  REQUIRE(Bulk(lines).status == 200);
  const auto count = [this](std::string_view query) {
    return Json(In("GET", StrCat("/count?", query)))["count"].number();
  };
  CHECK(count("tag=all") == 4'200);
  CHECK(count("tag=r%3D1&tag=r%3D999&tag=all") == 9);
  CHECK(count("tag=r%3D1&tag=none") == 0);
  CHECK(count("tag=all&q=141") == 100);
  const std::string exported = Export("?tag=r%3D1&after=12001");
  CHECK(exported.starts_with(R"({"id":"13001")"));
  CHECK(exported.ends_with("\"count\":2}\n"));
  CHECK(In("GET", "/count?tag=").status == 400);
  CHECK(In("GET", "/export?tag=all&blocked=true").status == 400);
  Call("PUT", "/api/v1/collections/w", R"({"type":"words"})");
  CHECK(Call("GET", "/api/v1/collections/w/count?tag=all").status == 409);
}

TEST_CASE("The first item creates its collection, and is read and deleted by path or query") {
  ItemsApi api;
  const std::string target = GENERATE("/items/2867714", "/items?id=2867714");
  CHECK(ProblemOf(api.In("GET", target)) == "404 collection_not_found");
  CHECK(ProblemOf(api.In("DELETE", target)) == "404 collection_not_found");
  CHECK(api.Post(kMunich).body == R"({"id":"2867714","created":true,"ranking":"relevance"})");
  CHECK(api.In("PUT", target, kMunich).body == R"({"id":"2867714","created":false})");
  CHECK(
      api.Read("") ==
      R"({"name":"c","type":"items","ranking":"relevance","records":true,"tolerance":"normal","count":1})");
  CHECK(api.Read(target) == kMunich);
  CHECK(api.In("DELETE", target).body == R"({"id":"2867714","deleted":true})");
  CHECK(ProblemOf(api.In("GET", target)) == "404 item_not_found");
  CHECK(ProblemOf(api.In("DELETE", target)) == "404 item_not_found");
  CHECK(api.Find("munich").empty());
}

TEST_CASE("An item's ID is that of the path, a number's digits, or else its text") {
  ItemsApi api;
  api.Add({R"({"text":"St. Louis","id":null,"aliases":[""],"tags":[],"value":null})",
           R"({"id":17,"text":"Springfield"})"});
  CHECK(api.In("PUT", "/items/a%2Fb", R"({"text":"Springfield"})").status == 200);
  CHECK(api.Read("/items/St.%20Louis") == R"({"id":"St. Louis","text":"St. Louis","weight":0})");
  CHECK(api.Read("/items/17") == R"({"id":"17","text":"Springfield","weight":0})");
  CHECK(api.Find("spring") == "17|a/b");
  CHECK(ProblemOf(api.In("PUT", "/items/17", R"({"id":"18","text":"x"})")) == "400 bad_request");
  CHECK(ProblemOf(api.In("GET", "/items")) == "400 bad_request");
}

TEST_CASE("A write replaces all of an item but a weight that it omits") {
  ItemsApi api;
  api.Add({kMunich, R"({"id":"2867714","text":"Leeds"})"});
  CHECK(api.Read("/items/2867714") == R"({"id":"2867714","text":"Leeds","weight":1260391})");
  CHECK(api.Find("mun").empty());
  CHECK(api.Find("", "&tag=country=DE").empty());
  CHECK(api.Find("lee") == "2867714");
  api.Add({R"({"id":"2867714","text":"Leeds","weight":0})"});
  CHECK(api.Weight("2867714") == 0);
}

TEST_CASE("An invalid item is rejected with its code, and creates no collection") {
  ItemsApi api;
  const auto with = [](std::string_view members) {
    return StrCat(R"({"text":"a",)", members, "}");
  };
  for (const std::string& item :
       {std::string("{}"), std::string(R"({"id":"1"})"), std::string(R"({"id":"1","text":""})"),
        std::string(R"({"text":7})"), std::string(R"({"id":"1","text":"a\tb"})"),
        with(R"("id":"")"), with(R"("id":true)"), with(R"("id":"\u0001")"),
        with(StrCat(R"("id":")", std::string(1025, 'i'), "\"")), with(R"("aliases":"b")"),
        with(R"("aliases":[1])"), with(R"("aliases":["\n"])"), with(R"("tags":[""])"),
        with(R"("tags":{"a":"b"})"), with("\"aliases\":" + DistinctStrings(17, 1)),
        with("\"aliases\":" + DistinctStrings(16, 128)),
        with("\"tags\":" + DistinctStrings(1'001, 3)),
        with("\"tags\":" + DistinctStrings(1, 1'025)),
        with("\"tags\":" + DistinctStrings(33, 993))}) {
    INFO(item);
    CHECK(ProblemOf(api.Post(item)) == "422 invalid_item");
  }
  CHECK(ProblemOf(api.Post(with(R"("weight":-1)"))) == "422 invalid_weight");
  CHECK(ProblemOf(api.Post(with("\"value\":" + DistinctStrings(1, 102'397)))) ==
        "422 invalid_value");
  for (const char* body : {R"({"text":"a","word":"a"})", "[]", R"({"text":"a")"}) {
    CHECK(ProblemOf(api.Post(body)) == "400 bad_request");
  }
  CHECK(api.Words().empty());
}

TEST_CASE("An item at all limits at once is stored, found and exported") {
  ItemsApi api;
  const std::string id(1024, 'i');
  const std::string item = StrCat(
      R"({"id":")", id, R"(","text":")", std::string(16, 'z'), R"(","weight":9007199254740991,)",
      "\"aliases\":", DistinctStrings(16, 127), ",\"tags\":", DistinctStrings(1'000, 32),
      ",\"value\":", DistinctStrings(1, 102'396), R"(,"details":")", std::string(2048, 'd'), "\"}");
  api.Add({item});
  CHECK(api.Read("/items/" + id) == item);
  CHECK(api.Find("ppp zz", "&tag=" + std::string(32, 'p')) == id);
  CHECK(api.Export().starts_with(item + "\n"));
}

TEST_CASE("The routes of words and of items refuse the other type") {
  ItemsApi api;
  api.Add({kMunich});
  api.Call("PUT", "/api/v1/collections/w/words/a");
  for (const char* method : {"GET", "PUT", "DELETE"}) {
    CHECK(ProblemOf(api.In(method, "/words/a")) == "409 wrong_collection_type");
    CHECK(ProblemOf(api.Call(method, "/api/v1/collections/w/items/a", R"({"text":"a"})")) ==
          "409 wrong_collection_type");
  }
  CHECK(ProblemOf(api.Call("GET", "/api/v1/collections/w/search?tag=a=b")) ==
        "409 wrong_collection_type");
}

TEST_CASE("If words win the race for a collection's type, its items remain readable as words") {
  ItemsApi api;
  api.Add({kMunich});
  // Another name, so that no lease of the first record is in the way.
  const std::string key = LeadOfWords("raced", 0) + "2867714";
  const std::string catalog_key = replication::CatalogKey("raced");
  const Entry entries[] = {{key, *api.store.Get(LeadOfWords("c", 0) + "2867714")},
                           {catalog_key, *api.store.Get(replication::CatalogKey("c"))},
                           {catalog_key, replication::EncodeRecord({0, true, {}})}};
  for (const Entry& entry : entries) REQUIRE(api.store.Write({&entry, 1}, {}).ok());

  const std::string raced = "/api/v1/collections/raced";
  CHECK(api.Call("GET", raced).body == R"({"name":"raced","type":"words","count":1})");
  CHECK(Json(api.Call("GET", raced + "/words/2867714"))["weight"].number() == 1260391);
  const JsonValue found = Json(api.Call("GET", raced + "/search?q=28&values=true"));
  CHECK(found["results"].array().at(0).string() == "2867714");
  const std::string lines =
      Streamed(api.Call("GET", raced + "/export", "", {{"accept", "application/x-ndjson"}}));
  CHECK(ParseWordObject(lines.substr(0, lines.find('\n'))).ok());
  CHECK(Json(api.Call("PUT", raced + "/words/2867714?increment=1"))["weight"].number() == 1260392);
}

TEST_CASE("A conditional write creates an item only if its ID is neither stored nor blocked") {
  ItemsApi api;
  const auto insert = [&](std::string_view item) {
    return api.In("POST", "/items", item, {{"If-None-Match", "*"}});
  };
  CHECK(insert(kMunich).body == R"({"id":"2867714","created":true,"ranking":"relevance"})");
  CHECK(ProblemOf(insert(R"({"id":"2867714","text":"Leeds"})")) == "412 already_exists");
  CHECK(api.Read("/items/2867714") == kMunich);
  api.Add({R"({"id":"1","blocked":true})"});
  CHECK(ProblemOf(insert(R"({"id":"1","text":"Leeds"})")) == "412 already_exists");
  CHECK(insert(R"({"text":"Leeds"})").status == 200);
  CHECK(api.Find("") == "2867714|Leeds");
}

TEST_CASE("An increment counts for a stored item, and creates one only with a text") {
  ItemsApi api;
  CHECK(ProblemOf(api.Post(R"({"id":"1","increment":1})")) == "404 collection_not_found");
  api.Add({kMunich});
  CHECK(ProblemOf(api.Post(R"({"id":"1","increment":1})")) == "404 item_not_found");
  CHECK(api.Post(R"({"id":2867714,"increment":9})").body ==
        R"({"id":"2867714","created":false,"weight":1260400,"value":{"url":"/c/2867714"}})");
  api.Add({R"({"id":"2867714","text":"Leeds","increment":1})"});
  CHECK(api.Weight("2867714") == 1260401);
  CHECK(api.Find("münchen", "&tag=country=DE") == "2867714");

  const std::string_view query = R"({"text":"red shoes","tags":["a=b"],"increment":2})";
  CHECK(ProblemOf(api.Post(query, "?existing=true")) == "404 item_not_found");
  CHECK(api.Post(query).body == R"({"id":"red shoes","created":true,"weight":2})");
  CHECK(api.Post(query).body == R"({"id":"red shoes","created":false,"weight":4})");
  CHECK(api.Find("sho", "&tag=a=b") == "red shoes");
}

TEST_CASE("A blocked item is hidden from reads, increments and loads until it is restored") {
  ItemsApi api;
  api.Add({kMunich});
  const std::string_view block = R"({"id":"2867714","blocked":true})";
  CHECK(api.Post(block).body == block);
  CHECK(api.Post(R"({"id":"2867714","increment":1})").body == block);
  CHECK(api.Post(R"({"id":"2867714","text":"Munich","increment":1})").body == block);
  CHECK(Json(api.Bulk(kMunich))["blocked"].number() == 1);
  const net::Response lookup = api.In("GET", "/items/2867714");
  CHECK(ProblemOf(lookup) == "404 item_not_found");
  CHECK(Json(lookup)["blocked"].boolean());
  CHECK(api.Find("").empty());
  CHECK(api.Read("/count") == R"({"prefix":"","count":0})");
  CHECK(api.Post(R"({"id":"2867714","blocked":false})").body ==
        R"({"id":"2867714","created":true,"blocked":false})");
  CHECK(api.Read("/items/2867714") == kMunich);
  CHECK(api.Find("mun") == "2867714");
}

TEST_CASE("An ID can be blocked before it has an item, and unblocking it then adds none") {
  ItemsApi api;
  api.Add({R"({"id":"rude","blocked":true})", R"({"text":"rude","increment":1})"});
  CHECK(api.Post(R"({"id":"rude","blocked":false})").body ==
        R"({"id":"rude","created":false,"blocked":false})");
  CHECK(api.Find("").empty());
  CHECK(api.Export("?blocked=true") == "{\"end\":true,\"count\":0}\n");
  api.Add({R"({"text":"rude","increment":1})"});
  CHECK(api.Find("") == "rude");
}

// Search ------------------------------------------------------------------------------------------

TEST_CASE("A search of items returns the texts, and the items with their matches") {
  ItemsApi api;
  api.Add({R"({"id":1,"text":"New York City","weight":8,"tags":["country=US"],"value":[1]})",
           R"({"id":2,"text":"York","weight":2})"});
  CHECK(api.Read("/search?q=york&fold=false&_=123") ==
        R"({"results":["New York City","York"],"items":[{"id":"1","text":"New York City",)"
        R"("weight":8,"tags":["country=US"],"value":[1],"matched":["New ","York"," City"]},)"
        R"({"id":"2","text":"York","weight":2,"matched":["","York"]}]})");
  CHECK(api.Read("/search?q=zzz") == R"({"results":[],"items":[]})");
  const std::string arrays = api.Read("/search?q=york&weights=true&values=true&limit=2");
  for (const char* member : {R"("weights":[8,2])", R"("values":[[1],null])"}) {
    CHECK_THAT(arrays, Catch::Contains(member));
  }
}

TEST_CASE("Each typed term must begin a term of the text or an alias, whatever the punctuation") {
  ItemsApi api;
  api.AddTexts(
      "New York\nT-Shirt\nMen's Shoes\nSt. Louis\nC++ Primer\nC# in Depth\nZürich\n東京都庁\n"
      "すしざんまい\niPhone 15\n");
  api.Add({kMunich, R"({"id":"s","text":"Sing Sing","aliases":["Sing Sing Prison"]})"});
  const std::pair<std::string_view, std::string_view> searches[] = {{"york", "New York"},
                                                                    {" YO  ne ", "New York"},
                                                                    {"ork", ""},
                                                                    {"new leeds", ""},
                                                                    {"new new", "New York"},
                                                                    {"t shirt", "T-Shirt"},
                                                                    {"t-shirt", "T-Shirt"},
                                                                    {"tshirt", "T-Shirt"},
                                                                    {"shirt", "T-Shirt"},
                                                                    {"mens", "Men's Shoes"},
                                                                    {"men’s", "Men's Shoes"},
                                                                    {"st l", "St. Louis"},
                                                                    {"st. louis", "St. Louis"},
                                                                    {"c++", "C++ Primer"},
                                                                    {"c#", "C# in Depth"},
                                                                    {"zur", "Zürich"},
                                                                    {"ZÜR", "Zürich"},
                                                                    {"munchen", "2867714"},
                                                                    {"munich münchen", "2867714"},
                                                                    {"京都", "東京都庁"},
                                                                    {"庁", "東京都庁"},
                                                                    {"東都", ""},
                                                                    {"ざんまい", "すしざんまい"},
                                                                    {"15 iph", "iPhone 15"},
                                                                    {"sing", "s"},
                                                                    {"country", ""},
                                                                    {"2867714", ""}};
  for (const auto& [typed, found] : searches) {
    INFO(typed);
    CHECK(api.Find(typed, "&typos=0") == found);
  }
}

TEST_CASE("The odd pieces of matched are what was typed, in the text or the better alias") {
  ItemsApi api;
  api.AddTexts("New York City\t9999999\nT-Shirt\nZürich\n東京都庁\n<b>bold</b>\n");
  api.Add({kMunich});
  const std::pair<std::string_view, std::string_view> searches[] = {
      {"", "New York City"},       {"yo", "New |Yo|rk City"}, {"city ne", "|Ne|w York |City"},
      {"tshi", "|T-Shi|rt"},       {"shirt", "T-|Shirt"},     {"zur", "|Zür|ich"},
      {"京都", "東|京都|庁"},      {"mun", "|Mun|ich"},       {"munch", "|Münch|en"},
      {"yrok", "New |York| City"}, {"bold", "<b>|bold|</b>"}};
  for (const auto& [typed, pieces] : searches) {
    INFO(typed);
    CHECK(api.Matched(typed) == pieces);
  }
}

TEST_CASE("Items are ordered by errors, weight, characters of text and ID") {
  ItemsApi api;
  api.Add({R"({"id":"typo","text":"gilt","weight":99})",
           R"({"id":"long","text":"git-buildpackage"})", R"({"id":"b","text":"git"})",
           R"({"id":"a","text":"Git"})", R"({"id":"five","text":"git x"})",
           R"({"id":"four","text":"gïţš"})",
           R"({"id":"heavy","text":"tools for git","weight":1})"});
  CHECK(api.Find("git") == "heavy|a|b|four|five|long");
  CHECK(api.Find("git", "&typos=1") == "heavy|a|b|four|five|long|typo");
}

TEST_CASE("Typos in items are corrected per term, by its length, and by default only if needed") {
  ItemsApi api;
  api.AddTexts("Berlin Mitte\nBerlyn\t5\nGalaxy S2400\nUlm\n東京都庁\n");
  CHECK(api.Find("berlin") == "Berlin Mitte");
  CHECK(api.Find("berlin", "&typos=1") == "Berlin Mitte|Berlyn");
  CHECK(api.Find("mtite brelin") == "Berlin Mitte");
  CHECK(api.Find("brelin") == "Berlin Mitte");
  CHECK(api.Find("brelin", "&typos=2") == "Berlin Mitte|Berlyn");
  CHECK(api.Find("brelin", "&typos=0").empty());
  CHECK(api.Find("glaaxi") == "Galaxy S2400");
  CHECK(api.Find("glaaxi", "&typos=1").empty());
  CHECK(api.Find("uln") == "Ulm");
  for (const char* typed : {"ux", "gxxa", "verlin", "s2500", "東京部庁"}) {
    INFO(typed);
    CHECK(api.Find(typed, "&typos=2").empty());
  }
}

TEST_CASE("Pages of items join up, with and without typos and tags") {
  ItemsApi api;
  std::string lines;
  constexpr std::string_view kTexts[] = {"red lamp", "Lamp", "lamb", "limp rag", "a lämp: big"};
  for (size_t i = 0; i < 30; ++i) {
    StrAppend(&lines, R"({"id":")", i, R"(:é &","text":")", kTexts[i % 5], R"(","weight":)", i % 3,
              R"(,"tags":["odd=)", i % 2, "\"]}\n");
  }
  api.In("PUT", "", R"({"type":"items","ranking":"weight"})");
  api.Bulk(lines);
  const auto [typed, parameters, count] = GENERATE(table<std::string, std::string, size_t>(
      {{"", "", 30},
       {"lamp", "", 18},
       {"lamp", "&typos=1", 30},
       {"lapm", "", 24},
       {"lamp", "&ranking=relevance", 24},
       {"lamp", "&ranking=relevance&tolerance=wide", 30},
       {"red lam", "&ranking=relevance", 6},
       {"red lapm", "&ranking=relevance", 6},
       {"lamp red", "&ranking=relevance", 24},
       {"lamp red", "&ranking=relevance&tolerance=wide", 30},
       {"lamp", "&typos=2&tag=odd=1", 15}}));
  CAPTURE(typed, parameters);
  const JsonValue all = api.Search(typed, parameters + "&limit=100");
  CHECK(all["items"].array().size() == count);
  CHECK(all.object().at("next").is_null());
  for (const int limit : {1, 4}) {
    std::string joined, after;
    for (size_t pages = 0; pages <= count; ++pages) {
      const JsonValue page = api.Search(typed, StrCat(parameters, "&limit=", limit, after));
      if (!page["items"].array().empty()) joined += "|" + ItemsApi::IdsOf(page);
      if (page["next"].is_null()) break;
      after = "&after=" + net::PercentEncode(page["next"].string());
    }
    CHECK(joined == "|" + ItemsApi::IdsOf(all));
  }
}

TEST_CASE("The last page of exact matches is not followed by corrections that nobody asked for") {
  ItemsApi api;
  api.AddTexts("lamp a\t2\nlamp b\t1\nlamb\n");
  const std::string next(api.Search("lamp", "&limit=1")["next"].string());
  api.In("DELETE", "/items/lamp%20b");
  CHECK(api.Find("lamp", "&after=" + net::PercentEncode(next)).empty());
}

void AddTaggedTowns(ItemsApi* api) {
  api->Add({R"({"id":"de","text":"town","tags":["country=DE","size=big"]})",
            R"({"id":"fr","text":"town","tags":["country=FR","size=small","capital"]})",
            R"({"id":"us","text":"town","tags":["country=US","size=big"]})",
            R"({"id":"xx","text":"town"})"});
}

TEST_CASE("A search obeys the collection's ranking and synonyms, unless it names a known ranking") {
  ItemsApi api;
  api.AddTexts("Bath\t1\nBathurst\t9000\nTub\t1\n");
  CHECK(api.Find("bath", "&ranking=relevance") == "Bath|Bathurst");
  REQUIRE(api.In("PATCH", "", R"({"ranking":"relevance"})").status == 200);
  REQUIRE(api.In("PUT", "/synonyms", R"({"synonyms":[["tub","bath"]]})").status == 200);
  CHECK(api.Find("bath") == "Bath|Bathurst|Tub");
  CHECK(api.Find("bath", "&ranking=weight") == "Bathurst|Bath");
}

TEST_CASE("Items that lack a term say so, and fill the page unless a phrase is being typed") {
  ItemsApi api;
  api.AddTexts("Cordless Drill\t1\nCordless Saw\t9000\n");
  CHECK(api.Find("cordless dri", "&ranking=relevance") == "Cordless Drill");
  CHECK(api.Find("cordless dri", "&ranking=relevance&typos=1") == "Cordless Drill|Cordless Saw");
  CHECK(api.Find("drill cordless", "&ranking=relevance&match=all") == "Cordless Drill");
  CHECK_THAT(
      api.Read("/search?q=drill+cord&ranking=relevance&explain=true"),
      Catch::EndsWith(R"("matched":["","Cord","less Saw"],"missing":["drill"],"explain":{)"
                      R"("cost":2,"exact_cost":2,"strength":"close","exact_name":false,"terms":[)"
                      R"({"term":"drill","match":"missing","cost":2,"exact_cost":2},)"
                      R"({"term":"cord","match":"prefix","text":"Cord","cost":0,"exact_cost":0}],)"
                      R"("factors":{"phrase":4,"start":8,"whole_words":4,"no_synonym":2}}}]})"));
  api.AddTexts("Red Cordless Sander\t1\n");
  CHECK(api.Find("cordless sand", "&ranking=relevance") == "Red Cordless Sander");
}

TEST_CASE("Tags combine by OR within a name and by AND between names") {
  ItemsApi api;
  AddTaggedTowns(&api);
  CHECK(api.Find("to", "&tag=country=DE") == "de");
  CHECK(api.Find("", "&tag=country%3DDE&tag=country=FR") == "de|fr");
  CHECK(api.Find("twon", "&tag=country=DE&tag=size=big&tag=country=FR") == "de");
  CHECK(api.Find("to", "&tag=capital") == "fr");
  for (const char* tag : {"country=de", "country=D", "country", "town", "capital&tag=size=big"}) {
    CHECK(api.Find("to", StrCat("&tag=", tag)).empty());
  }
}

TEST_CASE("No parameter widens the tags of a search key") {
  ItemsApi api;
  AddTaggedTowns(&api);
  api.Call("PUT", "/api/v1/collections/w/words/a");
  api.token.Set(daemon::TokenLists{{"full"}, {}, {}, {"secret"}});
  const std::string signed_key =
      SignedKey(R"({"collection":"c","tags":["country=DE","country=FR"]})");
  const std::string key = "&key=" + signed_key;
  CHECK(api.Find("", key) == "de|fr");
  CHECK(ItemsApi::IdsOf(Json(
            api.In("GET", "/search", "", {{"authorization", "Bearer " + signed_key}}))) == "de|fr");
  CHECK(api.Find("", key + "&tag=size=big") == "de");
  CHECK(api.Find("", key + "&tag=country=US").empty());
  CHECK(api.Find("", "&tag=country=US&tag=country=FR" + key) == "fr");
  for (const char* parameters : {"&typos=2", "&_tags=country=US", "&consistency=one",
                                 "&partial=true", "&fold=false&values=true", "&limit=100"}) {
    INFO(parameters);
    CHECK(api.Find("town", key + parameters) == "de|fr");
  }
  CHECK(ProblemOf(api.In("GET", "/search?tag=" + key)) == "400 bad_request");
  for (const char* target :
       {"/search?after=x", "/search?order=asc", "/items?id=us", "/export?q="}) {
    CHECK(ProblemOf(api.In("GET", target + key)) == "403 search_key_forbidden");
  }
  CHECK(ProblemOf(api.Call("GET", "/api/v1/collections/w/search?key=" +
                                      SignedKey(R"({"collection":"w","tags":["a=b"]})"))) ==
        "403 search_key_forbidden");
}

TEST_CASE("A search of items past its limits is refused, and one at them is served") {
  ItemsApi api;
  api.Add({R"({"id":1,"text":"a b c d e f g h","tags":["a=b"]})"});
  CHECK(api.Find("h g f e d c b a", RepeatedText("&tag=a=b", 32)) == "1");
  CHECK(api.Find(RepeatedText("a b ", 256)) == "1");
  CHECK(api.Find("i a b c d e f g h").empty());
  CHECK(api.Find(std::string(1024, 'a')).empty());
  for (const std::string& query :
       {std::string("q=a&ranking=relevance&after=0:0:0:0:1"), std::string("q=a&after=r1:0:0:0:1"),
        std::string("tag="), "tag=" + std::string(1'025, 't'), std::string("order=asc"),
        std::string("order=desc"), std::string("typos=3"), std::string("after=nonsense"),
        std::string("limit=1001")}) {
    INFO(query);
    CHECK(ProblemOf(api.In("GET", "/search?" + query)) == "400 bad_request");
  }
  for (const std::string& typed :
       {std::string(1025, 'a'), std::string("a%01"), std::string("%ff")}) {
    CHECK(ProblemOf(api.In("GET", "/search?q=" + typed)) == "422 invalid_word");
  }
}

TEST_CASE("The costliest search of items stops at its timeout") {
  DaemonProcess node;
  RawClient client(node.port());
  // Each typed term is two typos away from a term at the end of every text.
  const std::string text =
      RepeatedText("aaaaa bbbbb ccccc ddddd", 75, " ") + " alpha bravo candy delta";
  std::string lines;
  for (int id = 0; id < 900; ++id)
    StrAppend(&lines, R"({"id":)", id, R"(,"tags":[")", id, "\"]", R"(,"text":")", text, "\"}\n");
  LoadItemLines(node, lines);
  const std::string search =
      "/api/v1/collections/c/search?q=axpxa+alxhx+bxaxo+brxvx+cxnxy+caxdx+dxlxa+dexxa&typos=2"
      "&ranking=weight";
  const RawAnswer late = client.Get(search + "&timeout=1ms");
  CHECK(late.status == 504);
  CHECK_THAT(late.body, Catch::Contains(R"("code":"timeout")"));
  // The query does match. The tag spares it the other items, which may not be indexed yet.
  CHECK_THAT(client.Get(search + "&tag=0").body, Catch::Contains(R"("items":[{"id":"0",)"));
}

TEST_CASE("Highlighting a page of items stops at the search's timeout") {
  DaemonProcess node;
  std::string lines, search = "/api/v1/collections/c/search?q=";
  const std::string text = RepeatedText("a", 1'023, "-");
  // Under a sanitizer, indexing 600 outlasts the shutdown, and highlighting 60 takes long enough.
  for (int id = 0; id < (kSanitized ? 60 : 600); ++id)
    StrAppend(&lines, R"({"id":)", id, R"(,"text":")", text, "\"}\n");
  for (const char last : std::string_view("bcdefghi"))
    StrAppend(&search, std::string(31, 'a'), last, '+');
  LoadItemLines(node, lines);
  // The index of a base file finds the items at once, so that the time goes into highlighting.
  node.Stop();
  node.Start();
  RawClient client(node.port());
  const RawAnswer late = client.Get(search + "&limit=600&timeout=100ms");
  CHECK(late.status == 504);
  CHECK_THAT(late.body, Catch::Contains(R"("code":"timeout")"));
  CHECK(client.Get(search + "&limit=1").status == 200);
}

// Bulk, export and generations --------------------------------------------------------------------

TEST_CASE("The first line of a bulk load decides the type of a new collection") {
  ItemsApi api;
  const auto type = [&] { return std::string(Json(api.In("GET", ""))["type"].string()); };
  api.Bulk("\n{\"text\":\"a\"}\n");
  CHECK(type() == "items");
  api.In("DELETE", "");
  api.Bulk("{\"word\":\"a\",\"value\":{\"text\":1}}\n{\"text\":\"b\"}\n");
  CHECK(type() == "words");
  api.In("DELETE", "");
  api.In("POST", "/bulk", "a\n");
  CHECK(type() == "words");
}

TEST_CASE("A bulk load of items rejects single lines, and keeps the weights that it omits") {
  ItemsApi api;
  api.Add({kMunich});
  const JsonValue counters = Json(api.Bulk(R"({"id":2867714,"text":"Monaco"}
{"id":"1"}
{"id":"2","text":"first","weight":3}
{"text":"a","weight":-1}
{"text":"a","increment":1}
{"word":"a"}
{"id":"2","text":"last","weight":1}
)"));
  std::string errors;
  for (const JsonValue& error : counters["errors"].array()) {
    StrAppend(&errors, error["line"].number(), " ", error["code"].string(), ";");
  }
  CHECK(errors == "2 invalid_item;4 invalid_weight;5 bad_request;6 bad_request;");
  CHECK(counters["added"].number() == 1);
  CHECK(api.Export() == R"({"id":"2","text":"last","weight":1}
{"id":"2867714","text":"Monaco","weight":1260391}
{"end":true,"count":2}
)");
}

TEST_CASE("Of an ID that comes twice in a bulk load, the last text and the last weight count") {
  ItemsApi api;
  api.Add({R"({"id":1,"text":"stored","weight":9})"});
  api.Bulk(R"({"id":1,"text":"the first","weight":5}
{"id":2,"text":"the first"}
{"id":1,"text":"the second","weight":3}
{"id":2,"text":"last"}
{"id":1,"text":"last"}
)");
  CHECK(api.Export() == R"({"id":"1","text":"last","weight":3}
{"id":"2","text":"last","weight":0}
{"end":true,"count":2}
)");
}

TEST_CASE("Bulk increments create the items that have a text, and bulk deletes go by ID") {
  ItemsApi api;
  api.Add({R"({"id":"1","text":"York"})"});
  const std::string_view lines = R"({"id":1,"weight":5}
{"id":1}
{"id":2}
{"id":3,"text":"Leeds"}
)";
  CHECK(Json(api.Bulk(lines, "?op=increment&existing=true"))["missing"].number() == 2);
  CHECK(Json(api.Bulk(lines, "?op=increment"))["missing"].number() == 1);
  api.In("POST", "/bulk?op=increment", "red shoes\t2\nred shoes\n");
  CHECK(api.Export() == R"({"id":"1","text":"York","weight":12}
{"id":"3","text":"Leeds","weight":1}
{"id":"red shoes","text":"red shoes","weight":3}
{"end":true,"count":3}
)");
  CHECK(Json(api.Bulk(lines, "?op=delete"))["deleted"].number() == 2);
  CHECK(Json(api.In("POST", "/bulk?op=delete", "red shoes\n"))["deleted"].number() == 1);
  CHECK(api.Find("").empty());
}

TEST_CASE("An export of items and of their blocks loads back without loss") {
  ItemsApi api, copy;
  api.Add({kMunich, R"({"id":"29","text":"say \"hi\" \\"})", R"({"id":"3","text":"c"})",
           R"({"id":"4","text":"rude","weight":7,"tags":["a=b"]})", R"({"id":"4","blocked":true})",
           R"({"id":"5","blocked":true})"});
  const std::string items = api.Export(), blocks = api.Export("?blocked=true");
  CHECK(items.starts_with(kMunich));
  CHECK(Streamed(api.In("GET", "/export", "", {{"accept", "text/plain"}})) == items);
  CHECK(api.Export("?q=2&after=2867714") == R"({"id":"29","text":"say \"hi\" \\","weight":0}
{"end":true,"count":1}
)");
  CHECK(api.Read("/count?q=2") == R"({"prefix":"2","count":2})");
  CHECK(Json(copy.Bulk(items + blocks))["rejected"].number() == 0);
  CHECK(copy.Export() == items);
  CHECK(copy.Export("?blocked=true") == blocks);
  copy.Add({R"({"id":"4","blocked":false})"});
  CHECK(copy.Read("/items/4") == R"({"id":"4","text":"rude","weight":7,"tags":["a=b"]})");
}

TEST_CASE("A generation of items is hidden until it is published, and keeps the blocks") {
  ItemsApi api;
  const bool existed = GENERATE(false, true);
  if (existed) api.Add({R"({"text":"old town"})", R"({"id":"rude town","blocked":true})"});
  const std::string generation(Json(api.In("POST", "/generations"))["generation"].string());
  api.Bulk(R"({"text":"rude town"})", "?generation=" + generation);
  api.Post(R"({"text":"new town"})", "?generation=" + generation);
  CHECK(api.Find("town") == (existed ? "old town" : ""));
  CHECK(api.Find("town", "&generation=" + generation) == "new town|rude town");
  CHECK(api.In("POST", "/publish", StrCat(R"({"expect":2,"generation":")", generation, "\"}"))
            .status == 200);
  CHECK(api.Find("town") == (existed ? "new town" : "new town|rude town"));
}

// Half-life ---------------------------------------------------------------------------------------

// The node's clock dates clicks, so setting it back makes clicks of the past.
TEST_CASE("Weights fade by half in each half-life, and nothing is rewritten") {
  ItemsApi api;
  constexpr std::chrono::milliseconds kThreeHalfLives = std::chrono::days(21);
  api.In("PUT", "", R"({"type":"items","half_life":"7d","ranking":"weight"})");
  api.wall.SetWall(SystemClock()->WallMilliseconds() - kThreeHalfLives.count());
  api.Add({R"({"text":"old news","increment":800})"});
  const Lookup stored = *api.store.Get(LeadOfWords("c", 0) + "old news");
  api.wall.Advance(kThreeHalfLives);
  api.Add({R"({"text":"no news"})", R"({"text":"set news","weight":110})"});
  CHECK(api.Post(R"({"text":"new news","increment":99})").body ==
        R"({"id":"new news","created":true,"weight":99})");
  CHECK(api.Find("news") == "set news|old news|new news|no news");
  api.Bulk(R"({"id":"new news","weight":21})", "?op=increment");
  api.Bulk(R"({"text":"loaded news","weight":7})");
  CHECK(api.Find("news") == "new news|set news|old news|loaded news|no news");
  CHECK_THAT(api.Read("/search?weights=true"), Catch::Contains(R"("weights":[120,110,100,7,0])"));
  CHECK(api.Weight("old%20news") == 100);
  CHECK_THAT(api.Export(), Catch::Contains(R"({"id":"old news","text":"old news","weight":100})"));
  CHECK(*api.store.Get(LeadOfWords("c", 0) + "old news") == stored);
  CHECK(Json(api.Post(R"({"id":"old news","increment":1})"))["weight"].number() == 101);
}

TEST_CASE("A fading weight survives an edit and a block, and counts every click") {
  ItemsApi api;
  api.In("PUT", "", StrCat(R"({"type":"items","half_life":")", GENERATE("1d", "3650d"), "\"}"));
  api.wall.SetWall(SystemClock()->WallMilliseconds());
  for (int click = 0; click < 100; ++click) api.Add({R"({"id":1,"text":"a","increment":1})"});
  CHECK(api.Weight("1") == 100);
  api.Add({R"({"id":1,"text":"b"})", R"({"id":1,"blocked":true})"});
  CHECK_THAT(api.Export("?blocked=true"), Catch::Contains(R"("weight":100,)"));
  api.Add({R"({"id":1,"blocked":false})", R"({"id":1,"increment":1})"});
  CHECK(api.Read("/items/1") == R"({"id":"1","text":"b","weight":101})");
}

}  // namespace
}  // namespace trifecta::test
