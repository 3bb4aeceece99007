// Algolia's search routes. tests/browser runs the real clients.
#include <fstream>
#include <string>
#include <utility>
#include <vector>

#include "daemon/api/credential.h"
#include "storage/json/json_source.h"
#include "tests/daemon/api/shop_fixture.h"
#include "tests/support/daemon_process.h"
#include "tests/support/fake_client.h"
#include "tests/support/raw_client.h"

namespace trifecta::test {
namespace {

struct AlgoliaApi : ShopApi {
  net::Response Post(std::string_view route, std::string_view body) {
    return Call("POST", StrCat("/1/indexes/", route, "?x-algolia-agent=a&x-algolia-api-key=", key),
                body, headers);
  }
  net::Response Query(std::string_view params, std::string_view index = "shop") {
    return Post(StrCat(index, "/query"), StrCat("{", params, "}"));
  }
  net::Response Batch(const std::vector<std::string>& indexes) {
    std::vector<std::string> requests;
    for (const std::string& index : indexes)
      requests.push_back(StrCat(R"({"query":"Dri","indexName":")", index, R"("})"));
    return Post("*/queries", StrCat(R"({"requests":[)", StrJoin(requests, ","), "]}"));
  }
  // The ids of the hits, or the status and the message.
  std::string Ids(std::string_view params) {
    const JsonValue result = Json(Query(params));
    if (result["hits"].is_null())
      return StrCat(result["status"].number(), " ", result["message"].string());
    std::string ids;
    for (const auto& hit : result["hits"].array()) ids += hit["objectID"].string();
    return ids;
  }
  std::string Highlight(std::string_view params, std::string_view index = "shop") {
    const JsonValue result = Json(Query(params, index));
    return std::string(result["hits"].array().at(0)["_highlightResult"]["text"]["value"].string());
  }

  void AddNail(std::string_view value) {
    AddProduct(StrCat(R"({"id":"4","text":"Nail","weight":99,"value":)", value, "}"));
  }
  // The source of the first hit.
  std::string Hit(std::string_view params, std::string_view index = "shop") {
    const net::Response response = Query(params, index);
    INFO(response.body);
    REQUIRE(CheckJson(response.body).ok());
    return std::string(JsonParts(JsonMember(response.body, "hits")).at(0));
  }
  // The highlights or snippets of the first hit, each reduced to its value.
  std::string Marked(std::string_view params, std::string_view member = "_highlightResult") {
    return Outline((*ParseJson(Hit(params)))[member]);
  }
  static std::string Outline(const JsonValue& json) {
    if (!json["matchLevel"].is_null()) return std::string(json["value"].string());
    std::vector<std::string> parts;
    for (const auto& element : json.array()) parts.push_back(Outline(element));
    if (!parts.empty()) return StrCat("[", StrJoin(parts, ","), "]");
    for (const auto& [name, value] : json.object()) parts.push_back(name + ":" + Outline(value));
    return StrCat("{", StrJoin(parts, ","), "}");
  }

  Headers headers;
};

TEST_CASE("An Algolia hit has the value's members as they were written, and then its own") {
  AlgoliaApi api;
  CHECK(
      api.Query(R"("query":"dri","hitsPerPage":1,"facets":["vendor"])")
          .body.starts_with(
              R"({"hits":[{"price":5.50,"objectID":"1","text":"Drill","weight":30,)"
              R"("_tags":["vendor=acme","sale"],"_highlightResult":{"text":{"value":"<em>Dri</em>ll",)"
              R"("matchLevel":"full","matchedWords":["Dri"]}}}],"nbHits":2,"nbPages":2,"page":0,)"));
  for (const char* value :
       {"{}", "{ }", "[1]", R"("text")",
        R"({"objectID":0,"te\u0078t":0,"weight":0,"_tags":0,"_highlightResult":0})",
        R"({"_snippetResult":{"text":{"value":"<img>"}}})"}) {
    api.AddProduct(StrCat(R"({"id":"4","text":"Nail","value":)", value, "}"));
    CHECK(api.Query(R"("query":"nail")").body.starts_with(R"({"hits":[{"objectID":"4",)"));
  }
  api.AddProduct(R"({"id":"4","text":"Nail","value":{"a":{"text":1},"text":2,"b":"text"}})");
  CHECK(
      api.Query(R"("query":"nail")").body.starts_with(R"({"hits":[{"a":{"text":1},"b":"text","o)"));
}

TEST_CASE("An Algolia batch returns items and words in the order of its up to 16 requests") {
  AlgoliaApi api;
  const auto results = Json(api.Batch({"queries", "shop"}))["results"].array();
  REQUIRE(results.size() == 2);
  CHECK(results[0]["hits"].array().at(0)["objectID"].string() == "drill press");
  CHECK(results[1]["index"].string() == "shop");
  CHECK(results[1]["nbHits"].number() == 2);
  CHECK(api.Batch({}).body == R"({"results":[]})");
  CHECK(api.Batch(std::vector<std::string>(16, "shop")).status == 200);
  CHECK(api.Batch(std::vector<std::string>(17, "shop")).status == 400);
  CHECK(api.Batch({"shop", "absent"}).status == 404);
}

TEST_CASE("Algolia highlights are escaped if their tags are HTML, and never show an alias") {
  AlgoliaApi api;
  api.AddProduct(R"({"id":"4","text":"<b> Nut & \"bolt's\""})");
  for (const char* settings : {R"({"ranking":"weight"})", R"({"ranking":"relevance"})"}) {
    api.Admin("PATCH", "shop", settings);
    CHECK(api.Highlight(R"("query":"nut")") ==
          "&lt;b&gt; <em>Nut</em> &amp; &quot;bolt&#39;s&quot;");
    CHECK(api.Highlight(R"("query":"nut","highlightPreTag":"[","highlightPostTag":"]")") ==
          "<b> [Nut] & \"bolt's\"");
    CHECK(api.Highlight(R"("query":"blade")") == "Saw");
    CHECK(api.Highlight("") == "Drill");
  }
  CHECK(api.Highlight(R"("query":"DRILL p")", "queries") == "<em>drill</em> <em>p</em>ress");
  CHECK(api.Highlight(R"("query":"drlil")", "queries") == "<em>drill</em> press");
}

TEST_CASE("Algolia highlights mirror the strings of the value, also in arrays and objects") {
  AlgoliaApi api;
  api.AddNail(R"({"a":[1,"nails",null,["x"],{"value":"<Nail>"}],"b":{"c":{"d":""},"e":[1,{}]},)"
              R"("f":"caf\u00e9\n\u006eail \ud83d\ude00\/\\","g":true,"h":"],}:\""})");
  for (const char* settings : {R"({"ranking":"weight"})", R"({"ranking":"relevance"})"}) {
    api.Admin("PATCH", "shop", settings);
    CHECK(api.Marked(R"("query":"nai")") ==
          "{a:[{},<em>nai</em>ls,{},[x],{value:&lt;<em>Nai</em>l&gt;}],b:{c:{d:}},"
          "f:café\n<em>nai</em>l 😀/\\,h:],}:&quot;,text:<em>Nai</em>l}");
  }
  api.AddNail(StrCat(R"({"a":)", std::string(500, '['), R"("x")", std::string(500, ']'), "}"));
  CHECK(api.Marked("") == "{text:Nail}");
}

TEST_CASE("Each string of an Algolia hit is marked by itself, with typos only if the hit has one") {
  AlgoliaApi api;
  api.AddProduct(R"({"id":"4","text":"Drill Bit","aliases":["Power Tool Accessories"],)"
                 R"("value":{"all":"power drill tool","near":"powder"}})");
  for (const char* settings : {R"({"ranking":"weight"})", R"({"ranking":"relevance"})"}) {
    api.Admin("PATCH", "shop", settings);
    const auto marks = (*ParseJson(api.Hit(R"("query":"drill power tool")")))["_highlightResult"];
    CHECK(marks["text"]["value"].string() == "<em>Drill</em> Bit");
    CHECK(marks["text"]["matchLevel"].string() == "partial");
    CHECK(marks["all"]["matchLevel"].string() == "full");
    CHECK(marks["near"]["matchLevel"].string() == "none");
    CHECK(api.Marked(R"("query":"drlil tool","attributesToHighlight":["all"])") ==
          "{all:power <em>drill</em> <em>tool</em>}");
  }
}

TEST_CASE("An Algolia snippet has the requested number of words around the first match") {
  AlgoliaApi api;
  for (const auto& [text, snippet] : {std::pair{"a b c d", "a b c…"},
                                      {" a b c ", " a b c "},
                                      {"", ""},
                                      {"a b nail c", "a b <em>nail</em>…"},
                                      {"a b c & nail d e nail", "…&amp; <em>nail</em> d…"},
                                      {"a b nail c nail d", "…<em>nail</em> c <em>nail</em>…"},
                                      {"a b c d (nail).", "…c d (<em>nail</em>)."},
                                      {"東京都の天気", "東京都…"}}) {
    api.AddNail(StrCat(R"({"s":[")", text, R"("]})"));
    CHECK(api.Marked(R"("query":"nail","attributesToSnippet":["s:3"])", "_snippetResult") ==
          StrCat("{s:[", snippet, "]}"));
  }
  api.AddNail(R"({"og:title":"1 2 3 4 5 6 7 8 9 10 11","s":"a b"})");
  CHECK(api.Marked(R"("attributesToSnippet":["*:1","og:title"],"snippetEllipsisText":"~")",
                   "_snippetResult") == "{og:title:1 2 3 4 5 6 7 8 9 10~,s:a~,text:Nail}");
}

TEST_CASE("An Algolia snippet shows the most different terms") {
  AlgoliaApi api;
  api.AddProduct(R"({"id":"9","text":"Red kettle","value":{"s":"A red red Red box holds the parts )"
                 R"(for this fine red kettle from our range"}})");
  CHECK(api.Marked(R"("query":"red kettle","attributesToSnippet":["s:4"])", "_snippetResult") ==
        "{s:…fine <em>red</em> <em>kettle</em> from…}");
}

TEST_CASE("Algolia's lists of attributes select members by their paths") {
  AlgoliaApi api;
  api.AddNail(R"({"a":[{"b":"x","c":1.0}],"ab":"y","\u0064.e":"z"})");
  for (const auto& [list, hit] :
       {std::pair{"[]", R"({"objectID":"4"})"},
        {R"(["a","text","absent"])", R"({"a":[{"b":"x","c":1.0}],"objectID":"4","text":"Nail"})"},
        {R"("a.c, d.e")", R"({"a":[{"c":1.0}],"\u0064.e":"z","objectID":"4"})"},
        {R"(["*","-a.b","-d.e","-objectID","-text","-_tags"])",
         R"({"a":[{"c":1.0}],"ab":"y","objectID":"4","weight":99})"}}) {
    CHECK(api.Hit(StrCat(R"("attributesToHighlight":[],"attributesToRetrieve":)", list)) == hit);
  }
  CHECK(api.Marked(R"("attributesToRetrieve":[],"attributesToHighlight":["a.b","objectID"])") ==
        "{a:[{b:x}],objectID:4}");
  CHECK(api.Marked(R"("params":"attributesToHighlight=%5B%22ab%22%5D")") == "{ab:y}");
  for (const char* list : {"7", "[7]", "{}", R"("[")", R"(["a:0"])", R"(["a:-1"])"})
    CHECK(api.Ids(StrCat(R"("attributesToSnippet":)", list))
              .starts_with("400 attributesToSnippet: "));
}

TEST_CASE("An Algolia hit without a value has its text as the query of a suggestion") {
  AlgoliaApi api;
  CHECK(JsonMember(api.Hit("", "queries"), "query") == R"("drill press")");
  CHECK(api.Marked(R"("query":"saw")") == "{query:<em>Saw</em>,text:<em>Saw</em>}");
  CHECK(JsonMember(api.Hit(""), "query").empty());
}

TEST_CASE("A whole record keeps its text, weight and tags in an Algolia hit, but no highlights") {
  AlgoliaApi api;
  api.Admin("PATCH", "shop", R"({"fields":{"text":["name"],"value":"*"}})");
  api.AddNail(R"({"objectID":4,"text":"Long","weight":"2 g","_tags":["a"],"_snippetResult":"<"})");
  CHECK(api.Hit(R"("attributesToHighlight":[])") ==
        R"({"objectID":"4","text":"Long","weight":"2 g","_tags":["a"]})");
  CHECK(api.Marked("") == "{_tags:[a],objectID:4,text:Long,weight:2 g}");
}

TEST_CASE("The searches of an Algolia request share one limit on the size of their hits") {
  AlgoliaApi api;
  api.AddNail(StrCat(R"({"a":")", StrJoin(std::vector<std::string>(5'000, "n"), " "), R"("})"));
  const std::string tag(128, 'x');
  const std::string search =
      StrCat(R"({"indexName":"shop","query":"n","attributesToSnippet":["a:5000"],)",
             R"("highlightPreTag":")", tag, R"(","highlightPostTag":")", tag, R"("})");
  CHECK(api.Post("shop/query", search).status == 200);
  const net::Response response = api.Post(
      "*/queries", StrCat(R"({"requests":[)", StrJoin(std::vector(16, search), ","), "]}"));
  REQUIRE(response.status == 400);
  CHECK(Json(response)["message"].string().starts_with("the response would exceed 32 MiB"));
}

TEST_CASE("Algolia's offset and length replace the page, within the first 100 results") {
  AlgoliaApi api;
  CHECK(api.Ids(R"("offset":1,"length":1,"page":7)") == "2");
  CHECK(api.Ids(R"("params":"offset=1")") == "23");
  CHECK(api.Ids(R"("length":2)") == "12");
  CHECK(api.Query(R"("offset":2,"length":1)").body.ends_with(R"("offset":2,"length":1})"));
  CHECK(api.Ids(R"("offset":-1)").starts_with("400 offset: "));
  for (int i = 0; i < 100; ++i) api.AddProduct(StrCat(R"({"text":"Nail )", i, R"("})"));
  CHECK(Json(api.Query(R"("offset":98,"length":1000)"))["hits"].array().size() == 2);
  CHECK(api.Ids(R"("offset":100,"length":1)").empty());
}

TEST_CASE("Algolia's index names ignore case, which gives no credential another collection") {
  AlgoliaApi api;
  CHECK(Json(api.Query("", "Shop"))["index"].string() == "Shop");
  CHECK(api.Batch({"SHOP", "Queries"}).status == 200);
  CHECK(api.Query("", "Other").status == 403);
  api.key = api.acme_key;
  CHECK(Json(api.Query("", "Shop"))["nbHits"].number() == 2);
  api.key = "viewer";
  CHECK(api.Batch({"Shop"}).status == 200);
  CHECK(api.Batch({"Queries"}).status == 403);
}

TEST_CASE("Algolia's advanced syntax is refused only in a query that uses it") {
  AlgoliaApi api;
  for (const auto& [query, status] : {std::pair{"drill -bit", 400},
                                      {R"(\"drill bit\")", 400},
                                      {"drill-bit - a -", 200},
                                      {R"(2\" x 4\")", 200}}) {
    const std::string params = StrCat(R"("query":")", query, R"(","advancedSyntax":)");
    CHECK(api.Query(params + "true").status == status);
    CHECK(api.Query(params + "false").status == 200);
    CHECK(api.Query(params + R"(true,"advancedSyntaxFeatures":[])").status == 200);
  }
}

TEST_CASE("Pasted tabs and line breaks are spaces on Algolia's routes and in searches of items") {
  AlgoliaApi api;
  CHECK(api.Ids(R"("query":"drill\tbit\r\n")") == "2");
  CHECK(Json(api.Query(R"("query":"a\tb")"))["query"].string() == "a\tb");
  CHECK(api.Highlight(R"("query":"drill\tp")", "queries") == "<em>drill</em> <em>p</em>ress");
  CHECK(api.Query(R"("query":"a\u0001")").status == 400);
  CHECK(api.Admin("GET", "shop/search?q=drill%09bit%0D%0A")["results"].array().at(0).string() ==
        "Drill bit");
  for (const char* target : {"shop/search?q=a%09%01", "queries/search?q=a%09"})
    CHECK(api.Call("GET", StrCat("/api/v1/collections/", target), "", AsBearer("full")).status ==
          422);
}

TEST_CASE("A page of any origin can read that its pasted text is too long") {
  DaemonProcess node({"", {"--allow-origins", "*", "--allow-anonymous"}});
  REQUIRE(node.running());
  for (const size_t bytes : {9'000, 30'000}) {
    RawAnswer answer =
        RawClient(node.port())
            .Ask("GET", "/search?q=" + std::string(bytes, 'a'), "Origin: https://shop.example\r\n");
    CHECK(answer.status == 414);
    CHECK(answer.headers["access-control-allow-origin"] == "*");
  }
}

TEST_CASE("Algolia pages join up within 100 results, and nbHits counts all") {
  AlgoliaApi api;
  const auto page = [&](int number, int size) {
    const auto result = Json(api.Query(StrCat(R"("page":)", number, R"(,"hitsPerPage":)", size)));
    return StrCat(result["hits"].array().size(), " of ", result["nbHits"].number(),
                  result["exhaustiveNbHits"].boolean() ? "" : "+", " in ",
                  result["nbPages"].number());
  };
  CHECK(api.Ids(R"("hitsPerPage":2)") + api.Ids(R"("hitsPerPage":2,"page":1)") == "123");
  CHECK(page(0, 1) == "1 of 3 in 3");
  CHECK(page(2, 1) == "1 of 3 in 3");
  CHECK(page(9, 2) == "0 of 3 in 2");
  CHECK(page(0, 0) == "0 of 3 in 0");
  for (int i = 0; i < 100; ++i) api.AddProduct(StrCat(R"({"text":"Nail )", i, R"("})"));
  CHECK(page(0, 1000) == "100 of 103 in 1");
  CHECK(page(0, 4) == "4 of 103 in 25");
  CHECK(Json(api.Query(R"("facets":"vendor")"))["nbHits"].number() == 103);
  CHECK(page(3, 30) == "10 of 103 in 4");
  CHECK(page(2'147'483'647, 30) == "0 of 103 in 4");
}

TEST_CASE("Algolia filters of every form select or exclude tags and ids") {
  AlgoliaApi api;
  for (const auto& [params, ids] :
       {std::pair{R"("facetFilters":["vendor:acme"])", "13"},
        {R"("facetFilters":"vendor:Big Co")", "2"},
        {R"("facetFilters":["vendor:acme",["size:0",["vendor:acme"]]])", "13"},
        {R"("facetFilters":[["objectID:-1"],["objectID:-"],"size:--1"])", "3"},
        {R"("facetFilters":["vendor:acme","vendor:Big Co"])", ""},
        {R"("tagFilters":["-sale"])", "23"},
        {R"("filters":"NOT vendor:'Big Co' AND (NOT objectID:3) ")", "1"},
        {R"("filters":"sale OR size:'-1'")", "12"},
        {R"("facetFilters":[["vendor:acme","vendor:Big Co"],"size:\\-1"])", "2"},
        {R"("tagFilters":["sale","vendor=acme"])", "1"},
        {R"("filters":"(vendor:acme OR vendor:'Big Co') AND _tags:sale")", "1"},
        {R"("filters":" \"vendor\" : acme AND sale ")", "1"},
        {R"("filters":"vendor:acme OR vendor:'Big Co'","facetFilters":["vendor:acme"])", "13"},
        {R"("params":"query=dri&facetFilters=%5B%22vendor%3Aacme%22%5D&page=undefined")", "1"},
        {R"("params":{"filters":"sale"},"filters":"vendor:acme")", "1"},
        {R"("filters":"","tagFilters":"","facetFilters":[[]],"numericFilters":[])", "123"}}) {
    INFO(params);
    CHECK(api.Ids(params) == ids);
  }
}

TEST_CASE("An Algolia filter that tags cannot express is refused, as is a malformed parameter") {
  AlgoliaApi api;
  for (const char* filter : {"NOT (a:b)",
                             "NOT",
                             "-a:b",
                             "a:-b",
                             "NOT price > 5",
                             "price > 5 OR a:b",
                             "price:1 TO x",
                             "a:b<score=2>",
                             "a:1 OR NOT b:2",
                             "NOT a:1 OR NOT a:2",
                             "a:1 OR a:2 AND b:3",
                             "(a:1 AND a:2) OR a:3",
                             "objectID:1 OR a:1",
                             "a:",
                             "a:b c",
                             "a:b AND",
                             "(a:b",
                             "a:b)",
                             "()",
                             "a:'b"}) {
    INFO(filter);
    CHECK(api.Query(StrCat(R"("filters":")", filter, '"')).status == 400);
  }
  for (const char* params : {R"("facetFilters":[["a:-b","a:c"]])",
                             R"("facetFilters":["a"])",
                             R"("facetFilters":[[[1]]])",
                             R"("facetFilters":{})",
                             R"("tagFilters":["-"])",
                             R"("tagFilters":"a,b")",
                             R"("filters":["a:b"])",
                             R"("numericFilters":["a>b"])",
                             R"("aroundLatLng":"1,2")",
                             R"("aroundRadius":5)",
                             R"("aroundLatLng":"91,2","aroundRadius":5)",
                             R"("aroundLatLng":"1,2","aroundRadius":-1)",
                             R"("params":"aroundLatLngViaIP=true")",
                             R"("insideBoundingBox":[[1,2,3,4]])",
                             R"("type":"facet")",
                             R"("query":7)",
                             R"("page":-1)",
                             R"("hitsPerPage":1.5)",
                             R"("params":"query=%ff")",
                             R"("params":"highlightPreTag=%ff")",
                             R"("params":"%")",
                             R"("params":7)",
                             ","}) {
    INFO(params);
    CHECK(api.Query(params).status == 400);
  }
  CHECK(api.Ids(StrCat(R"("filters":")", std::string(50'000, '('), '"')) ==
        "400 filters: parentheses are nested too deeply");
  CHECK(api.Query(R"("filters":"a:b")", "queries").status == 400);
  CHECK(api.Batch({""}).status == 400);
}

TEST_CASE("Algolia's routes count words, and exclude them by objectID") {
  AlgoliaApi api;
  for (const char* word : {"drill", "drum", "dry"})
    api.Admin("PUT", StrCat("queries/words/", word));
  CHECK(Json(api.Query(R"("hitsPerPage":1,"facets":["*"],"optionalFilters":"a:b")",
                       "queries"))["nbHits"]
            .number() == 4);
  const std::string params =
      R"("query":"dr","hitsPerPage":1,"facetFilters":[["objectID:-drill press"],["objectID:-dry"]])";
  CHECK(JsonMember(api.Hit(params, "queries"), "objectID") == R"("drill")");
  CHECK(Json(api.Query(params, "queries"))["nbHits"].number() == 2);
}

TEST_CASE("Algolia's facets are counted by name or all together, within the key's tags") {
  AlgoliaApi api;
  const auto facets = [&](std::string_view params) {
    return std::string(
        JsonMember(api.Query(StrCat(R"("hitsPerPage":0,"facets":)", params)).body, "facets"));
  };
  CHECK(facets(R"("vendor")") == R"({"vendor":{"acme":2,"Big Co":1}})");
  CHECK(facets(R"(["*"],"maxValuesPerFacet":1)") == R"({"size":{"-1":1},"vendor":{"acme":2}})");
  CHECK(facets(R"(["_tags","size","size","absent",""])") ==
        R"({"_tags":{"sale":1},"size":{"-1":1}})");
  CHECK(facets(R"("a,b,c,d,e,f,g,h,i,j,k,l,m,n,o,p,size")") == R"({"size":{"-1":1}})");
  CHECK(api.Ids(R"("facets":7,"maxValuesPerFacet":"x")") == "123");
  api.key = api.acme_key;
  CHECK(facets(R"("*")") == R"({"vendor":{"acme":2}})");
}

TEST_CASE("Algolia's facet searches complete and highlight the values of the matching items") {
  AlgoliaApi api;
  api.AddProduct(R"({"id":"4","text":"Nail","tags":["vendor=<A> & B"]})");
  const auto hits = [&](std::string_view body) {
    return std::string(JsonMember(api.Post("shop/facets/vendor/query", body).body, "facetHits"));
  };
  CHECK(hits(R"({"params":"facetQuery=a&query=nai"})") ==
        R"([{"value":"<A> & B","highlighted":"&lt;<em>A</em>&gt; &amp; B","count":1}])");
  CHECK(hits(R"({"maxFacetHits":1})") == R"([{"value":"acme","highlighted":"acme","count":2}])");
  CHECK(hits(R"({"facetQuery":"ac","filters":"NOT vendor:acme"})") == "[]");
  CHECK(
      api.Post("*/queries", R"({"requests":[{"indexName":"shop","type":"facet","facet":"size"}]})")
          .body.starts_with(R"({"results":[{"facetHits":[{"value":"-1",)"));
  CHECK(api.Post("queries/facets/vendor/query", "{}").status == 400);
  CHECK(api.Post("other/facets/vendor/query", "{}").status == 403);
  api.key = api.acme_key;
  CHECK(hits(R"({"facetQuery":"b"})") == "[]");
}

TEST_CASE("Algolia's optional filters reorder by their scores, and are ignored by weight") {
  AlgoliaApi api;
  CHECK(api.Ids(R"("optionalFilters":["vendor:Big Co"])") == "123");
  api.Admin("PATCH", "shop", R"({"ranking":"relevance"})");
  for (const auto& [filters, ids] :
       {std::pair{R"("vendor:Big Co")", "213"},
        {R"(["_tags:-sale"])", "231"},
        {R"([["vendor:acme<score=500>","vendor:Big Co<score=499>"]])", "132"},
        {R"(["vendor:Big Co<score=0>","objectID:3","x",7])", "123"}})
    CHECK(api.Ids(StrCat(R"("optionalFilters":)", filters)) == ids);
}

TEST_CASE("Algolia's optional filters order items like the sums of their scores") {
  AlgoliaApi api;
  api.Admin("PATCH", "shop", R"({"ranking":"relevance"})");
  api.AddProduct(R"({"id":"4","text":"Nail","tags":["brand=a"]})");
  api.AddProduct(R"({"id":"5","text":"Nail","tags":["color=r","size=s","sale=y"]})");
  for (const auto& [score, ids] : {std::pair{100, "45"}, {4, "45"}, {2, "54"}}) {
    CHECK(api.Ids(StrCat(R"("query":"nail","optionalFilters":[["brand:a<score=)", score,
                         R"(>","color:r<score=1>","size:s<score=1>","sale:y<score=1>"]])")) == ids);
  }
}

TEST_CASE("Every object of an Algolia response has the members that its specification requires") {
  AlgoliaApi api;
  api.Admin("PATCH", "shop", R"({"ranking":"relevance"})");
  api.AddProduct(R"({"id":"4","text":"Store","weight":7,"location":{"lat":48,"lon":11}})");
  api.Admin("PUT", "shop/pins", R"({"pins":[{"query":"stoer","ids":["3"]}]})");
  const auto check = [](const JsonValue& object, std::initializer_list<const char*> names) {
    for (const char* name : names) {
      INFO(name);
      CHECK_FALSE(object[name].is_null());
    }
  };
  const JsonValue result = Json(api.Query(
      R"("query":"stoer","aroundLatLng":"48,11","getRankingInfo":true,"attributesToSnippet":["text:2"])"));
  check(result, {"hits", "query", "params", "processingTimeMS", "page", "nbHits", "nbPages",
                 "hitsPerPage"});
  REQUIRE(result["hits"].array().size() == 2);
  for (const JsonValue& hit : result["hits"].array()) {
    check(hit, {"objectID"});
    check(hit["_highlightResult"]["text"], {"value", "matchLevel", "matchedWords"});
    check(hit["_snippetResult"]["text"], {"value", "matchLevel"});
    check(hit["_rankingInfo"],
          {"nbTypos", "firstMatchedWord", "geoDistance", "nbExactWords", "userScore"});
  }
  CHECK(result["hits"].array()[1]["_rankingInfo"]["nbTypos"].number() == 1);
  CHECK(result["hits"].array()[1]["_rankingInfo"]["userScore"].number() == 7);
  const JsonValue values = Json(api.Post("shop/facets/vendor/query", "{}"));
  check(values, {"facetHits", "exhaustiveFacetsCount"});
  check(values["facetHits"].array().at(0), {"value", "highlighted", "count"});
}

TEST_CASE("Algolia's aroundLatLng favors near items, whose hits have a place and a distance") {
  AlgoliaApi api;
  api.AddProduct(
      R"({"id":"4","text":"Store","location":{"lat":50,"lon":8},"value":{"_geoloc":1}})");
  api.AddProduct(R"({"id":"5","text":"Store","location":{"lat":48.01,"lon":-11}})");
  const std::string near = R"("query":"sto","attributesToHighlight":[],"aroundLatLng":"48, -11",)";
  CHECK(api.Ids(near + R"("aroundRadius":2000)") == "5");
  api.Admin("PATCH", "shop", R"({"ranking":"relevance"})");
  CHECK(api.Ids(near + R"("aroundRadius":"all")") == "54");
  CHECK(api.Hit(near + R"("getRankingInfo":true,"attributesToRetrieve":["_geoloc"])") ==
        R"({"objectID":"5","_geoloc":{"lat":48.01,"lng":-11},"_rankingInfo":{"nbTypos":0,)"
        R"("firstMatchedWord":0,"nbExactWords":0,"userScore":0,"geoDistance":1112,)"
        R"("matchedGeoLocation":{"lat":48.01,"lng":-11,"distance":1112}}})");
  CHECK_THAT(api.Hit(R"("query":"sto")"), !Catch::Contains("lng"));
}

TEST_CASE("Each request of an Algolia batch is authorized and counted by itself") {
  AlgoliaApi api;
  CHECK(api.Batch({"shop", "other"}).body ==
        R"({"message":"this search key is for another collection","status":403})");
  api.visitors.Configure(3, {}, {});
  CHECK(api.Batch({"shop", "shop", "shop", "shop"}).status == 400);
  CHECK(api.Batch({"shop", "shop"}).status == 200);
  CHECK(api.Batch({"shop", "shop"}).status == 429);
  CHECK(api.Batch({"shop"}).status == 200);
  api.visitors.Configure(0, {}, {});
  for (const auto& [key, status] : {std::pair{"full", 200},
                                    {"reader", 200},
                                    {"team", 200},
                                    {"viewer", 403},
                                    {"", 401},
                                    {"wrong", 401},
                                    {"a.b.c", 401}}) {
    api.key = key;
    CHECK(api.Batch({"shop", "queries"}).status == status);
  }
  api.key = api.acme_key;
  CHECK(api.Ids(R"("filters":"vendor:acme OR vendor:'Big Co'")") == "13");
  CHECK(api.Batch({"queries"}).status == 403);
}

TEST_CASE("Only a valid search key lifts the origin check of Algolia's routes") {
  AlgoliaApi api;
  api.headers = api.foreign_page;
  CHECK(api.Query("").status == 200);
  api.key = "full";
  CHECK(api.Query("").status == 403);
  api.key = api.acme_key;
  api.token.Set("");
  CHECK(api.Query("").status == 403);
  api.headers.clear();
  CHECK(api.Ids("") == "13");
}

TEST_CASE("Algolia's API key counts only on its routes, and is not logged") {
  AlgoliaApi api;
  const Headers header = {{"X-Algolia-API-Key", "full"}};
  CHECK(api.Call("POST", "/1/indexes/shop/query", "{}", header).status == 200);
  CHECK(api.Call("GET", "/search?x-algolia-api-key=full", "", header).status == 401);
  CHECK(daemon::WithoutCredentials("X-Algolia-API-Key=full&a=b") ==
        "X-Algolia-API-Key=REDACTED&a=b");
}

TEST_CASE("A request with a search key has one budget for its batch, and tokens have none") {
  AlgoliaApi api;
  api.visitors.Configure(0, std::chrono::milliseconds(1), {});
  const auto add = [&](int first, int end) {
    for (int id = first; id < end; ++id)
      api.AddProduct(StrCat(R"({"id":"n)", id, R"(","text":"Dri)", std::string(1'000, 'l'), "\"}"));
  };
  add(0, 10);
  const std::vector<std::string> batch(16, "shop");
  for (const std::string& index : batch) CHECK(api.Batch({index}).status == 200);
  const net::Response refused = api.Batch(batch);
  CHECK(refused.status == 422);
  CHECK_THAT(refused.body, Catch::Contains("search_key_budget"));

  add(10, 100);
  const std::string search = "/api/v1/collections/shop/search?q=dri&key=" + api.key;
  CHECK(ProblemOf(api.Call("GET", search)) == "422 search_too_costly");
  api.Admin("GET", "shop/search?q=dri");
  CHECK_THAT(api.Call("GET", "/metrics", "", AsBearer("full")).body,
             Catch::Contains("trifecta_search_budget_exceeded_total 2\n"));
  api.visitors.Configure(0, {}, {});
  CHECK(api.Call("GET", search).status == 200);
}

TEST_CASE("No search route works for a client that has left") {
  FakeClient left(true);
  AlgoliaApi api;
  api.client_link = &left;
  CHECK(api.Batch({"shop", "queries"}).status == net::kStatusClientGone);
  for (const char* target : {"/search?q=a", "/api/v1/collections/shop/search?q=a"})
    CHECK(api.Call("GET", target, "", AsBearer("full")).status == net::kStatusClientGone);
}

TEST_CASE("Errors of every layer reach a page in Algolia's shape") {
  const TempDir folder;
  std::ofstream(folder.File("token")) << "full";
  std::ofstream(folder.File("secret")) << "secret";
  DaemonProcess node({"",
                      {"--token-file", folder.File("token"), "--search-key-file",
                       folder.File("secret"), "--search-key-rate", "1"}});
  REQUIRE(node.running());
  const std::string key = SignedKey(R"({"collection":"a"})");
  const auto post = [&](std::string_view route, std::string_view sent, std::string_view body) {
    RawAnswer answer =
        RawClient(node.port())
            .Ask("POST", StrCat("/1/indexes/", route, "?x-algolia-api-key=", sent),
                 StrCat("Origin: https://shop.example\r\nContent-Length: ", body.size(), "\r\n"),
                 body);
    CHECK(answer.headers["access-control-allow-origin"] == "*");
    CHECK(answer.body.starts_with(R"({"message":")"));
    CHECK(answer.body.ends_with(StrCat(R"(","status":)", answer.status, "}")));
    return answer.status;
  };
  CHECK(post("a/query", key, "{") == 400);
  CHECK(post("a/query", "a.b.c", "{}") == 401);
  CHECK(post("a/query", "full", "{}") == 403);
  CHECK(post("a/batch", key, "{}") == 403);
  CHECK(post("a/query", key, "{}") == 404);
  CHECK(post("a/query", key, std::string(1'048'577, ' ')) == 413);
  CHECK(post("*/queries", key, R"({"requests":[{"indexName":"a"},{"indexName":"a"}]})") == 400);
  int status = 404;  // until two searches fall into the same second
  for (int i = 0; i < 100 && status == 404; ++i) status = post("a/query", key, "{}");
  CHECK(status == 429);
  for (const char* path : {"/1/indexes/*/queries", "/api/v1/collections/a/click"}) {
    CHECK(RawClient(node.port()).Ask("OPTIONS", path).headers["access-control-allow-methods"] ==
          "POST");
  }
}

TEST_CASE("A server error tells its cause to a token, but not to a search key") {
  AlgoliaApi api;
  api.readiness.Set(daemon::Phase::kDraining, "node-7 is draining");
  const std::string search = "/api/v1/collections/shop/search?q=dri";
  CHECK_THAT(api.Call("GET", search, "", AsBearer("viewer")).body, Catch::Contains("node-7"));
  const net::Response refused = api.Call("GET", search, "", AsBearer(api.key));
  CHECK(ProblemOf(refused) == "503 unavailable");
  CHECK_THAT(refused.body, Catch::Contains(R"("retryable":true)") && !Catch::Contains("node-7"));
  CHECK_THAT(api.Ids(""), Catch::Contains("503 ") && !Catch::Contains("node-7"));
}

TEST_CASE("A node that is not ready makes Algolia's clients try another host") {
  AlgoliaApi api;
  api.readiness.Set(daemon::Phase::kDraining, "draining");
  CHECK(api.Ids("").starts_with("503 "));
}

}  // namespace

}  // namespace trifecta::test
