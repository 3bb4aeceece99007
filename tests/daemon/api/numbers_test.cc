// Ranges, sorting and statistics, on our own route and on Algolia's.
#include <string>
#include <vector>

#include "net/url.h"
#include "storage/base/text.h"
#include "tests/daemon/api/index_fixture.h"

namespace trifecta::test {
namespace {

struct NumbersApi : IndexApi {
  NumbersApi() {
    Set(R"*("attributesForFaceting":["brand","rating","filterOnly(stock)"],"searchableAttributes":["name"],)*"
        R"*("numericAttributesForFiltering":["price","equalOnly(size)","added","cost"],)*"
        R"*("unretrievableAttributes":["cost"])*");
    Save(
        {R"({"objectID":"a","name":"rain boot","brand":"x","rating":4,"stock":1,"price":12,"size":[38,44],"added":"2020-01-02","cost":777})",
         R"({"objectID":"b","name":"snow boot","brand":"x","rating":5,"stock":0,"price":49.5,"size":40,"added":"2021-03-04","cost":333})",
         R"({"objectID":"c","name":"work boot","brand":"y","rating":4,"price":"ask"})",
         R"({"objectID":"d","name":"sail boat","brand":"y","rating":1,"price":-3,"added":"2021-03-04"})"});
  }

  net::Response Search(std::string_view query) {
    return Call("GET", StrCat("/api/v1/collections/team-a/search?", query), {},
                AsBearer(credential));
  }
  // The ids, or "400 its detail".
  std::string Found(std::string_view query) {
    const net::Response response = Search(query);
    const JsonValue json = Json(response);
    if (response.status != 200) return StrCat(response.status, ' ', json["detail"].string());
    std::string ids;
    for (const JsonValue& item : json["items"].array()) ids += item["id"].string();
    return ids;
  }
  std::string Filtered(std::string_view filters) {
    return Ids(StrCat(R"("filters":")", filters, '"'));
  }
  std::string RefusalOfFilters(std::string_view filters) {
    return Refusal("POST", "Team-A/query", StrCat(R"({"filters":")", filters, R"("})"));
  }
  void UseKey(std::string_view claims = "") {
    credential = SignedKey(StrCat(R"({"collection":["team-a"])", claims, '}'));
  }
};

TEST_CASE_METHOD(NumbersApi, "a range includes its ends, and passes an item with a value in it") {
  const std::string ranking = GENERATE("ranking=weight&q=bo&", "ranking=relevance&q=bo&", "q=&");
  CHECK(Found(ranking + "range=price=12..49.5") == "ab");
  CHECK(Found(ranking + "range=price=..12") == "ad");
  CHECK(Found(ranking + "range=size=41..42").empty());
  CHECK(Found(ranking + "range=size=41..44") == "a");
  CHECK(Found(ranking + "range=added=2021-01-01..") == "bd");
  CHECK(Found(ranking + "range=size=42..39").empty());
  CHECK(Found(ranking + "range=") == "abcd");
}

TEST_CASE_METHOD(NumbersApi, "ranges of one name are alternatives, and all names must pass") {
  CHECK(Found("range=price=..0&range=price=40..") == "bd");
  CHECK(Found("range=price=..0&range=rating=2..&range=price=40..") == "b");
}

TEST_CASE_METHOD(NumbersApi,
                 "a sort returns the counted matches, and those without the number last") {
  CHECK(Found("q=boot&sort=price") == "abc");
  CHECK(Found("q=boot&sort=-price") == "bac");
  CHECK(Found("sort=size") == "abcd");
  CHECK(Found("sort=-size") == "abcd");
  CHECK(Found("sort=-added,price") == "dbac");
  CHECK(Json(Search("q=boot&sort=price&limit=1"))["total"].number() == 3);
}

TEST_CASE_METHOD(NumbersApi, "a sort ignores pins, and a range applies to them") {
  Admin("PUT", "team-a/pins", R"({"pins":[{"query":"boot","ids":["d"]}]})");
  CHECK(Found("q=boot&sort=price") == "abc");
  CHECK(Found("q=boot&range=price=..20") == "da");
  CHECK(Found("q=boot&range=price=0..20") == "a");
}

TEST_CASE_METHOD(NumbersApi,
                 "sorted pages join up, even if a better match is written between them") {
  const std::string query =
      StrCat("sort=-price&limit=1&", GENERATE("q=bootz", "q=bootz&ranking=weight"));
  std::string ids, after;
  for (int page = 0; page < 3; ++page) {
    const JsonValue result = Json(Search(StrCat(query, "&after=", net::PercentEncode(after))));
    for (const JsonValue& item : result["items"].array()) ids += item["id"].string();
    after = result["next"].string();
    Save({R"({"objectID":"z","name":"bootz","price":99})"});
  }
  CHECK(ids == "bac");
  CHECK(after.empty());
}

TEST_CASE_METHOD(NumbersApi, "a sort keeps the first item of each distinct value") {
  CHECK(Found("sort=-price&distinct_tag=brand") == "bd");
}

TEST_CASE_METHOD(NumbersApi,
                 "statistics cover all counted matches, and omit a number that none has") {
  CHECK_THAT(Search("q=boot&limit=1&stats=price&stats=size&stats=brand").body,
             Catch::Contains(
                 R"("stats":{"price":{"min":12,"max":49.5,"sum":61.5,"count":2},)"
                 R"("size":{"min":38,"max":44,"sum":78,"count":2}},"total":3,"exhaustive":true)"));
}

TEST_CASE_METHOD(NumbersApi,
                 "a malformed or unlisted number gets 400 with the name of its parameter") {
  for (const char* query :
       {"range=price", "range=price=5", "range=price=..", "range==1..2", "range=price=a..",
        "range=price=1...2", "range=price=nan..", "range=weight=1..2", "sort=,", "sort=price,",
        "sort=price,size,added,cost", "sort=name", "sort=price&near=1,2", "sort=price&boost=a:2",
        "stats=name"}) {
    const std::string name(query, std::string_view(query).find('='));
    CHECK_THAT(Found(query), Says("400", name.c_str()));
  }
  CHECK_THAT(Found("sort=price&after=0:0:0:1:a"), Says("400", "after"));
  CHECK_THAT(Found("sort=price,size&after=s0:0:0:9:12:a"), Says("400", "after"));
  CHECK_THAT(Native("queries/search?sort=price"), Catch::Contains("has words"));
}

TEST_CASE_METHOD(NumbersApi, "a collection without fields takes any name") {
  AddProduct(R"({"id":"9","text":"Axe","numbers":{"length":70}})");
  CHECK_THAT(
      Native("shop/search?range=length=50..&sort=other&limit=1"),
      Catch::Contains(R"("results":["Axe"])") && Catch::Contains(R"("numbers":{"length":70})"));
}

TEST_CASE_METHOD(NumbersApi, "only a token can use a hidden number, and no search shows it") {
  CHECK(Found("sort=cost&range=cost=300..") == "ba");
  CHECK_THAT(Search("q=boot").body, Catch::Contains("49.5") && !Catch::Contains("333"));
  UseKey();
  for (const char* query : {"range=cost=1..2", "sort=price,-cost", "stats=cost", "stats=COST.net"})
    CHECK_THAT(Found(query), Says("403", "hides"));
  CHECK_THAT(RefusalOfFilters("cost > 5"), Says("403", "cost"));
  CHECK_THAT(RefusalOfFilters("cost = 333"), Says("403", "cost"));
  CHECK_THAT(Search("sort=price&limit=2&explain=true&q=boot").body,
             !Catch::Contains("333") && !Catch::Contains("777"));
}

TEST_CASE_METHOD(NumbersApi, "statistics cover only the tags of a key") {
  UseKey(R"(,"tags":["brand=y"])");
  CHECK_THAT(Search("stats=price").body,
             Catch::Contains(R"({"min":-3,"max":-3,"sum":-3,"count":1})"));
}

TEST_CASE_METHOD(NumbersApi, "a secured key may sign a range of a hidden number") {
  credential = SecuredKeyOf("restrictIndices=Team-A&filters=cost%3C500");
  CHECK(Ids() == "b");
  CHECK_THAT(RefusalOfFilters("cost < 400"), Says("403", "cost"));
}

TEST_CASE_METHOD(NumbersApi, "Algolia's comparisons are ranges, but equality on a facet is a tag") {
  CHECK(Filtered("price < 12") == "d");
  CHECK(Filtered("price<=12") == "a d");
  CHECK(Filtered("price > 12") == "b");
  CHECK(Filtered("price >= -3 AND brand:y") == "d");
  CHECK(Filtered("price:-3 TO 12") == "a d");
  CHECK(Filtered("price = 12") == "a");
  CHECK(Filtered("price != 12") == "b d");
  CHECK(Filtered("stock != 0") == "a c d");
  CHECK(Filtered("rating = 1 OR price > 40") == "b d");
  CHECK(Ids(R"("numericFilters":["rating>=4",["price<13","size:40 TO 40"]])") == "a b");
  CHECK(Filtered("size=40") == "b");
}

TEST_CASE_METHOD(NumbersApi,
                 "a negated range, an unlisted name, and a range beside a tag get 400") {
  CHECK_THAT(RefusalOfFilters("NOT price > 1"), Says("400", "negated"));
  CHECK_THAT(RefusalOfFilters("NOT price:1 TO 2"), Says("400", "negated"));
  CHECK_THAT(RefusalOfFilters("weight > 1"), Says("400", "weight"));
  CHECK_THAT(RefusalOfFilters("price > 1 OR brand:x"), Says("400", "OR cannot join"));
  CHECK_THAT(RefusalOfFilters("price > cheap"), Says("400", "expected a number"));
}

struct ListsApi : IndexApi {
  ListsApi() {
    Set(R"*("numericAttributesForFiltering":["u","public","Unit Price"],)*"
        R"*("attributesForFaceting":["filterOnly(viewers)","price","status","size"])*");
  }
  std::string Filtered(std::string_view filters) {
    return Ids(StrCat(R"("filters":")", filters, '"'));
  }
  std::string Signed(std::string_view filters) {
    credential = SecuredKeyOf("restrictIndices=Team-A&filters=" + net::PercentEncode(filters));
    const std::string ids = Ids();
    credential = "full";
    return ids;
  }
  std::string LeftByDeletionOf(std::string_view filters) {
    Must("POST", "Team-A/deleteByQuery", StrCat(R"({"filters":")", filters, R"("})"));
    return Ids();
  }
};

TEST_CASE_METHOD(ListsApi, "a key and a deletion select a list only by one of its values") {
  Save({R"({"objectID":"a","u":[3,90],"viewers":[1,9]})", R"({"objectID":"b","u":[7]})",
        R"({"objectID":"c","u":[1,7,9],"viewers":[1,5,9]})"});
  CHECK(Filtered("u:5 TO 8") == "b c");
  CHECK(Signed("u=7") == "b c");
  CHECK(Signed("viewers=5 OR public=1") == "c");
  CHECK(LeftByDeletionOf("u=7") == "a");
}

TEST_CASE_METHOD(ListsApi, "a key trusts only the ends of a list that 0.6.0 has stored") {
  Admin("PUT", "other",
        R"({"type":"items","fields":{"id":"objectID","search":"*","value":"*","numbers":["u"]}})");
  const auto write = [this](std::string_view id) {
    Must("PUT", StrCat("other/", id), R"({"u":[1,5,9]})");
    return std::string(JsonMember(Native(StrCat("other/items/", id)), "numbers"));
  };
  Admin("POST", "other/items",
        R"({"id":"a","text":"a","value":{"objectID":"a"},"numbers":{"u":[1,9]},)"
        R"("origin":{"only_ends":["u"]}})");
  CHECK(write("b") == R"({"u":[1,5,9]})");
  CHECK(Ids(R"("filters":"u=7")", "other") == "a");
  credential = SecuredKeyOf("restrictIndices=other&filters=u%3D7%20OR%20u%3D5");
  CHECK(Ids("", "other") == "b");
}

TEST_CASE_METHOD(ListsApi, "integers from 2^53 on are never taken for their neighbors") {
  Save({R"({"objectID":"a","u":1152921504606846999,"viewers":1152921504606846999})"});
  for (const char* filters :
       {"u=1152921504606846977", "u:1152921504606846977 TO 1152921504606846977"})
    CHECK_THAT(Refusal("POST", "Team-A/query", StrCat(R"({"filters":")", filters, R"("})")),
               Says("400", "2^53"));
  CHECK(Signed("u>=1152921504606846977 AND u<=1152921504606846977").empty());
  CHECK(Signed("u<=9223372036854775807") == "a");
  CHECK(Filtered("viewers=1152921504606846977").empty());
  CHECK(Filtered("viewers=1152921504606846999") == "a");
}

TEST_CASE_METHOD(ListsApi, "equality on a facet compares values, unless it would widen a key") {
  Save({R"({"objectID":"a","name":"a","price":"10.00"})", R"({"objectID":"b","price":10})",
        R"({"objectID":"c","price":11})"});
  CHECK(Filtered("price=10") == "a b");
  CHECK(Filtered("price!=10") == "c");
  CHECK(Filtered("NOT price=10") == "c");
  CHECK(Signed("price=10") == "b");
  CHECK(Signed("price!=10") == "c");
  CHECK(LeftByDeletionOf("price!=10") == "a b");
}

TEST_CASE_METHOD(ListsApi, "a deletion by a negation spares the value in any letter case") {
  Save({R"({"objectID":"a","status":"Live"})", R"({"objectID":"b","status":"draft"})"});
  CHECK(LeftByDeletionOf("NOT status:live") == "a");
}

TEST_CASE_METHOD(ListsApi, "the leaves of a facet are numbers, and a name ends at its operator") {
  Save({R"({"objectID":"a","size":{"w":3},"Unit Price":1})",
        R"({"objectID":"b","size":[{"w":1}],"Unit Price":2})"});
  CHECK(Filtered("size.w>=2") == "a");
  CHECK(JsonMember(Must("POST", "Team-A/query", R"({"facets":["size.w"]})"), "facets_stats") ==
        R"({"size.w":{"min":1,"max":3,"sum":4,"avg":2}})");
  CHECK(Ids(R"("numericFilters":["Unit Price>=2"])") == "b");
}

TEST_CASE_METHOD(IndexApi, "more than 32 boolean facets fail no write") {
  std::string facets = R"("f")", record = R"({"objectID":"a","f":true)";
  for (size_t i = 10; i < 42; ++i) {
    StrAppend(&facets, R"(,"f)", i, '"');
    StrAppend(&record, R"(,"f)", i, R"(":true)");
  }
  Set(StrCat(R"("attributesForFaceting":[)", facets, ']'));
  Save({record + '}'});
  CHECK(Ids(R"("filters":"f=1 AND f41=1")") == "a");
}

TEST_CASE_METHOD(NumbersApi, "a range's end keeps its zone, even if the plus is not escaped") {
  const char* const plus = GENERATE("%2B", "+");
  CHECK(Found(StrCat("range=added=..2020-01-02T00:30:00", plus, "01:00")).empty());
  CHECK(Found(StrCat("range=added=..2020-01-02T01:30:00", plus, "01:00")) == "a");
}

TEST_CASE_METHOD(NumbersApi, "a range's end with an unreadable time or day is refused") {
  CHECK_THAT(Found("range=added=..2020-01-01T23:30:00+CST"), Says("400", "no date"));
  CHECK_THAT(Found("range=added=..2020-02-30T00:30:00"), Says("400", "no date"));
}

TEST_CASE_METHOD(NumbersApi, "browse and deleteBy take ranges") {
  CHECK(IdsOf(*ParseJson(Must("POST", "Team-A/browse", R"({"filters":"price > 0"})"))) == "a b");
  Must("POST", "Team-A/deleteByQuery", R"({"numericFilters":["price<20"]})");
  CHECK(Ids() == "b c");
}

TEST_CASE_METHOD(NumbersApi,
                 "facets get statistics, but for a key not those that are only for filters") {
  const auto stats = [this] {
    return std::string(JsonMember(
        Must("POST", "Team-A/query", R"({"query":"boot","hitsPerPage":0,"facets":["*"]})"),
        "facets_stats"));
  };
  CHECK_THAT(stats(), Catch::Contains(R"("stock":{"min":0,"max":1,"sum":1,"avg":0.5})"));
  UseKey();
  CHECK(stats() == R"({"rating":{"min":4,"max":5,"sum":13,"avg":4.333333333333333}})");
  CHECK_THAT(Must("POST", "Team-A/query", R"({"facets":["brand","cost"]})"),
             !Catch::Contains("facets_stats"));
}

TEST_CASE_METHOD(NumbersApi, "the day or the month at the end of a range counts in full") {
  Save({R"({"objectID":"e","name":"gala","added":"2022-03-31T18:30:00Z"})"});
  CHECK(Found("range=added=2022-03-31..2022-03-31") == "e");
  CHECK(Found("range=added=2022-03..2022-03") == "e");
  CHECK(Found("range=added=2022-01..2022-03-30").empty());
}

TEST_CASE_METHOD(NumbersApi, "the cursor of one sort is refused under another") {
  const std::string next(Json(Search("sort=price&limit=1"))["next"].string());
  CHECK_THAT(Found("sort=-price&after=" + net::PercentEncode(next)), Says("400", "another sort"));
}

}  // namespace
}  // namespace trifecta::test
