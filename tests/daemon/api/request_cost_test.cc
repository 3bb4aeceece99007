// What requests are charged, in memory and in work. tests/bench/search_budget.py has the CPU time.
#include <string>
#include <vector>

#include "daemon/algolia/highlighter.h"
#include "daemon/api/search/search_response.h"
#include "daemon/api/search/visibility.h"
#include "tests/daemon/api/index_fixture.h"

namespace trifecta::test {
namespace {

std::string CopiesOfText(std::string_view text, size_t count) {
  std::string all;
  while (count-- > 0) all += text;
  return all;
}

// With further items, whose text is "x".
struct CostlyShop : ShopApi {
  CostlyShop(size_t items, std::string_view value, size_t own_tags = 0) {
    context.memory = &pool;
    std::string lines;
    for (size_t i = 0; i < items; ++i) {
      StrAppend(&lines, R"({"id":"x)", i, R"(","text":"x","value":{"body":)", value,
                R"(},"tags":["large")");
      for (size_t tag = 0; tag < own_tags; ++tag) StrAppend(&lines, ",\"t", tag, '=', i, '"');
      lines += "]}\n";
    }
    Headers headers = AsBearer("full");
    headers.emplace_back("content-type", "application/x-ndjson");
    REQUIRE(Json(Call("POST", "/api/v1/collections/shop/bulk", lines, headers))["added"].number() ==
            items);
  }

  net::Response Query(std::string_view params) {
    return Call("POST", "/1/indexes/shop/query", StrCat("{", params, "}"), AsBearer(key));
  }
  // The request works alone, and is refused while another holds all memory. Small ones go on.
  void CheckIsCharged(const auto& request) {
    CHECK(request().status == 200);
    CHECK(pool.stats().bytes == 0);
    MemoryClaim other(&pool);
    REQUIRE(other.Grow(size_t{1} << 30));
    const net::Response refused = request();
    CHECK(refused.status == 503);
    CHECK(HeaderOf(refused, "Retry-After") == "1");
    CHECK(Query(R"("query":"dri","facets":["*"])").status == 200);
    AddProduct(R"({"id":"4","text":"Nail"})");
  }
  int StatusWithin(std::chrono::milliseconds budget, std::string_view params) {
    visitors.Configure(0, budget, {});
    return Query(params).status;
  }

  MemoryPool pool{size_t{1} << 20};
};

TEST_CASE("Large responses of both search routes are charged to the node's memory") {
  CostlyShop api(40, StrCat('"', std::string(15'000, 'y'), '"'));
  api.CheckIsCharged([&] { return api.Query(R"("query":"x","hitsPerPage":100)"); });
  api.CheckIsCharged([&] {
    return api.Call("GET", "/api/v1/collections/shop/search?q=x&limit=100", "", AsBearer(api.key));
  });
}

TEST_CASE("A long page is charged to the node's memory before it is searched") {
  CostlyShop api(1, "0");
  api.CheckIsCharged(
      [&] { return api.Call("GET", "/search?limit=100000&after=0:a", "", AsBearer("full")); });
}

TEST_CASE("The tags of highlights are charged to the node's memory, even for one hit") {
  CostlyShop api(1, StrCat('"', CopiesOfText("x ", 5'000), '"'));
  api.CheckIsCharged([&] {
    return api.Query(StrCat(R"("query":"x","highlightPreTag":")", std::string(128, 'y'), '"'));
  });
}

TEST_CASE("The body of a batch of writes is charged to the node's memory") {
  CostlyShop api(1, "0");
  api.Admin("PUT", "records",
            R"({"type":"items","fields":{"id":"objectID","text":"name","value":"*"}})");
  const std::string write =
      StrCat(R"({"action":"addObject","body":{"objectID":1,"name":"x","body":")",
             std::string(15'000, 'y'), "\"}}");
  const std::string body = StrCat(R"({"requests":[)", CopiesOfText(write + ",", 20), write, "]}");
  api.CheckIsCharged(
      [&] { return api.Call("POST", "/1/indexes/records/batch", body, AsBearer("full")); });
}

TEST_CASE("Highlights are charged to a key's budget by their strings, not only by their text") {
  const std::string_view params = R"("query":"x")";
  const std::chrono::milliseconds budget(7);
  CHECK(
      CostlyShop(10, StrCat('"', CopiesOfText("yyy ", 3'500), '"')).StatusWithin(budget, params) ==
      200);
  CHECK(CostlyShop(10, StrCat('[', CopiesOfText(R"("y",)", 3'500), "0]"))
            .StatusWithin(budget, params) == 422);
}

TEST_CASE("The facets of a page are charged to a key's budget") {
  CostlyShop api(90, "0", 60);
  const std::string_view page = R"("query":"x","hitsPerPage":100,"attributesToRetrieve":[])";
  CHECK(api.StatusWithin(std::chrono::milliseconds(2), page) == 200);
  CHECK(api.StatusWithin(std::chrono::milliseconds(2), StrCat(page, R"(,"facets":["*"])")) == 422);
}

// An index whose records have the name "x", for a key with a budget.
struct CostlyIndex : IndexApi {
  CostlyIndex(size_t count, std::string_view further, std::string_view settings = "") {
    Set(StrCat(R"("searchableAttributes":["name"])", settings), "large");
    std::vector<std::string> records;
    for (size_t i = 0; i < count; ++i)
      records.push_back(StrCat(R"({"objectID":")", 1'000 + i, R"(","name":"x",)", further, '}'));
    Save(records, "large");
    credential = SignedKey(R"({"collection":["large"]})");
  }
  int StatusWithin(int budget_ms, std::string_view params) {
    visitors.Configure(0, std::chrono::milliseconds(budget_ms), {});
    return Send("POST", "large/query", StrCat("{", params, "}")).status;
  }
};

const std::string kLongMember = StrCat(R"("body":")", std::string(10'000, 'y'), '"');

TEST_CASE("Hidden paths are charged to a key's budget, but only for the hits that are sent") {
  CostlyIndex api(100, kLongMember, R"(,"unretrievableAttributes":["body"])");
  CHECK(api.StatusWithin(4, R"("query":"x","hitsPerPage":100)") == 422);
  REQUIRE(api.StatusWithin(4, R"("query":"x","hitsPerPage":1,"page":99)") == 200);
  const JsonValue last = api.Query(R"("query":"x","hitsPerPage":1,"page":99)", "large");
  CHECK(api.IdsOf(last) == "1099");
  CHECK(last["hits"].array()[0]["body"].is_null());
  const auto native = [&api](int limit) {
    return api.Call("GET", StrCat("/api/v1/collections/large/search?q=x&limit=", limit), "",
                    AsBearer(api.credential));
  };
  CHECK(native(100).status == 422);
  CHECK(native(20).status == 200);
}

TEST_CASE("The members that a projection passes over are charged to a key's budget") {
  CostlyIndex api(20, StrCat(R"("parts":[)", CopiesOfText(R"({"a":1,"b":2},)", 700), "{}]"));
  const auto naming = [](std::string_view path) {
    return StrCat(R"("attributesToRetrieve":[")", path, R"("],"attributesToHighlight":[")", path,
                  R"("],"attributesToSnippet":[")", path, R"("])");
  };
  CHECK(api.StatusWithin(5, naming("none")) == 200);
  CHECK(api.StatusWithin(5, naming("parts.none")) == 422);
}

TEST_CASE("The values that distinct looks for are charged to a key's budget") {
  CostlyIndex api(100, kLongMember + R"(,"kind":1)", R"(,"attributeForDistinct":"kind")");
  CHECK(api.StatusWithin(4, R"("query":"x","hitsPerPage":1,"page":99)") == 200);
  CHECK(api.StatusWithin(4, R"("query":"x","hitsPerPage":1,"page":1,"distinct":1)") == 422);
  CHECK(api.StatusWithin(20, R"("query":"x","hitsPerPage":1,"page":1,"distinct":1)") == 200);
}

TEST_CASE("A long query is charged to a key's budget, even if nothing has its terms") {
  CostlyIndex api(1, R"("kind":1)");
  CHECK(api.StatusWithin(1, R"("query":"q q q")") == 200);
  CHECK(api.StatusWithin(1, StrCat(R"("query":")", CopiesOfText("q ", 500), '"')) == 422);
}

TEST_CASE("A total that the budget has stopped is at least the results up to the page's end") {
  daemon::SearchResult result;
  result.plan.count = std::make_shared<storage::CountRequest>();
  for (const char* word : {"a", "b", "c"}) result.page.Add({word, WordState::Added({}, 1)});
  const auto counts = std::make_shared<storage::MatchCounts>();
  counts->total = GENERATE(0, 7);
  counts->Limit(storage::MatchCounts::kNothing);
  result.page.set_counts(counts);
  const auto visible = daemon::Visibility(*replication::Schema::None(), {}).Redact(result, 1, 3);
  REQUIRE(visible.ok());
  daemon::SearchRequest request;
  request.format.offset = 1;
  request.format.limit = 3;
  std::string body;
  REQUIRE(daemon::WriteSearchResult(request, *visible, nullptr, &body).ok());
  CHECK(body == StrCat(R"({"results":["b","c"],"total":)", counts->total == 0 ? 3 : 7,
                       R"(,"exhaustive":false})"));
}

TEST_CASE("A highlighter matches no further strings once its budget is used up") {
  daemon::SearchResult result;
  result.plan.deadline.budget = std::make_shared<storage::WorkBudget>(1);
  const auto visible = daemon::Visibility(*replication::Schema::None(), {}).Redact(result, 0, 0);
  REQUIRE(visible.ok());
  daemon::ResponseMeter meter(*visible);
  const daemon::algolia::Query query;
  const storage::TermQuery terms{*storage::ItemQuery::Parse("x")};
  daemon::algolia::Highlighter highlighter(query, terms, &meter);
  std::string json;
  highlighter.Append(CopiesOfText("x ", 5'000), daemon::algolia::Attributes::kWhole, &json);
  // Append would take these steps along with those of its own string.
  highlighter.Mark("x");
  highlighter.Append("x", daemon::algolia::Attributes::kWhole, &json);
  CHECK(highlighter.TakeSteps() > 0);
  CHECK(json == "{}{}");
}

TEST_CASE_METHOD(IndexApi, "By default, only searched and retrieved attributes are highlighted") {
  Set(R"("searchableAttributes":["name","maker.city"])");
  Save({R"({"objectID":"1","name":"Lamp","color":"red","email":"a@example.com",)"
        R"("maker":{"city":"Bonn","phone":"1"}})"});
  const auto highlighted = [this](std::string_view params) {
    const JsonValue result = Query(StrCat(R"("query":"lamp")", params));
    const JsonValue& all = result["hits"].array().at(0)["_highlightResult"];
    std::vector<std::string> names;
    for (const auto& [name, value] : all.object()) names.push_back(name);
    for (const auto& [name, value] : all["maker"].object()) names.push_back("maker." + name);
    return StrJoin(names, " ");
  };
  const std::string every = "color email maker name objectID maker.city maker.phone";
  CHECK(highlighted("") == every);
  CHECK(highlighted(R"(,"attributesToRetrieve":["name"])") == "maker name maker.city");
  CHECK(highlighted(R"(,"attributesToRetrieve":[])") == "maker name maker.city");
  CHECK(highlighted(R"(,"attributesToRetrieve":["color"])") == "color maker name maker.city");
  CHECK(highlighted(R"(,"attributesToRetrieve":["*","-email","-maker"])") ==
        "color maker name objectID maker.city");
  CHECK(highlighted(R"(,"attributesToRetrieve":["name"],"attributesToHighlight":["*"])") == every);
  Set(R"("attributesToRetrieve":["name"])");
  CHECK(highlighted("") == "maker name maker.city");
  Set(R"("attributesToHighlight":["email"])");
  CHECK(highlighted("") == "email");
}

}  // namespace
}  // namespace trifecta::test
