// What requests are charged, in memory and in work. tests/bench/search_budget.py has the CPU time.
#include <string>

#include "tests/daemon/api/shop_fixture.h"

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

}  // namespace
}  // namespace trifecta::test
