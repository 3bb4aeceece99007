// The setting `fields`, and the routes that write a user's own records by it.
#include <atomic>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/algolia/write_request.h"
#include "tests/daemon/api/shop_fixture.h"

namespace trifecta::test {
namespace {

struct RecordsApi : Api {
  RecordsApi() {
    REQUIRE(Send("PUT", "r", StrCat(R"({"type":"items","fields":)", kFields, '}')).status == 200);
  }

  net::Response Send(std::string_view method, std::string_view target, std::string_view body = {},
                     const char* type = "application/json") {
    return Call(method, StrCat("/api/v1/collections/", target), body, {{"content-type", type}});
  }
  net::Response Get(std::string_view id) { return Send("GET", StrCat("r/items/", id)); }
  uint64_t Count() { return Json(Send("GET", "r"))["count"].number(); }

  static std::string Op(std::string_view action, std::string_view body) {
    return StrCat(R"({"action":")", action, R"(","body":)", body, '}');
  }
  static std::string Add(std::string_view body) { return Op("addObject", body); }
  static std::string Merge(std::string_view body) { return Op("partialUpdateObject", body); }
  net::Response Batch(const std::vector<std::string>& operations, std::string_view index = "R") {
    return Call("POST", StrCat("/1/indexes/", index, "/batch?x-algolia-agent=a"),
                StrCat(R"({"requests":[)", StrJoin(operations, ","), "]}"));
  }
  void Write(const std::vector<std::string>& operations) {
    const net::Response response = Batch(operations);
    INFO(response.body);
    REQUIRE(response.status == 200);
  }

  static constexpr std::string_view kFields =
      R"({"id":"objectID","text":"name","weight":"sales",)"
      R"("tags":["brand","=labels"],"details":"sku","value":"*"})";
  static constexpr std::string_view kDrill =
      R"({"objectID":"1","name":"Drill","sales":7,"brand":"Acme","sku":"D-1","size":{"w":1.50}})";
  const std::string drill_item =
      StrCat(R"({"id":"1","text":"Drill","weight":7,"tags":["brand=Acme"],"value":)", kDrill,
             R"(,"details":"D-1","named_details":{"sku":"D-1"}})");
};

TEST_CASE_METHOD(RecordsApi, "fields are shown, changed and removed like any setting") {
  CHECK(Json(Send("GET", "r"))["fields"]["weight"].string() == "sales");
  CHECK(Send("PUT", "r", R"({"type":"items"})").status == 200);
  CHECK(Send("PUT", "r", R"({"type":"items","fields":{"text":"a"}})").status == 409);
  CHECK(Send("PUT", "words", R"({"fields":{"text":"a"}})").status == 422);
  for (const char* bad : {"7", R"({"id":"a"})", R"({"text":"a","title":"b"})", R"({"text":[1]})"}) {
    const net::Response refused = Send("PATCH", "r", StrCat(R"({"fields":)", bad, '}'));
    CHECK(ProblemOf(refused) == "422 invalid_collection");
    CHECK(refused.body.find("fields") != std::string::npos);
  }
  Send("PATCH", "r", R"({"fields":{"id":"n","text":["first","name.last"]}})");
  Send("POST", "r/bulk?records=true", R"([{"n":1,"first":"Ada","name":{"last":"Lovelace"}}])");
  CHECK(Get("1").body == R"({"id":"1","text":"Ada Lovelace","weight":0})");
  Send("PATCH", "r", R"({"records":false})");
  CHECK(Send("POST", "r/bulk?records=true&op=update", "[]").status == 400);
  Send("PATCH", "r", R"({"records":true})");
  CHECK(Batch({Add(kDrill)}).status == 400);
  CHECK(Send("PATCH", "r", R"({"fields":null})").body ==
        R"({"name":"r","type":"items","ranking":"relevance","records":true,"tolerance":"normal"})");
  CHECK(Send("POST", "r/bulk?records=true", "[]").status == 400);
}

TEST_CASE_METHOD(RecordsApi, "a batch stores, keeps, checks and removes the location of a record") {
  CHECK(Send("PATCH", "r", R"({"fields":{"text":"a","location":["x","y","z"]}})").status == 422);
  Send("PATCH", "r",
       R"({"fields":{"id":"objectID","text":"name","location":"_geoloc","value":"*"}})");
  Write({Add(R"({"objectID":"1","name":"a","_geoloc":{"lat":1.5,"lng":-2}})"),
         Merge(R"({"objectID":"1","name":"b"})")});
  CHECK(Get("1").body.ends_with(R"("location":{"lat":1.5,"lon":-2}})"));
  CHECK(Batch({Add(kDrill), Merge(R"({"objectID":"1","_geoloc":{"lat":1}})")}).status == 400);
  CHECK(Json(Get("1"))["text"].string() == "b");
  Write({Merge(R"({"objectID":"1","_geoloc":null})")});
  CHECK(Json(Get("1"))["location"].is_null());
}

TEST_CASE_METHOD(RecordsApi, "bulk records create no collection, and await the floor") {
  CHECK(Send("POST", "absent/bulk?records=true", StrCat('[', kDrill, ']')).status == 404);
  CHECK(Send("GET", "absent").status == 404);
  UseProtocol(net::kProtocolFloor - 1);
  CHECK(Send("POST", "r/bulk?records=true", StrCat('[', kDrill, ']')).status == 503);
  CHECK(Send("PATCH", "r", R"({"fields":{"text":"a"}})").status == 503);
}

TEST_CASE_METHOD(RecordsApi, "bulk adds, merges, increments and deletes records") {
  const bool is_array = GENERATE(false, true);
  const auto bulk = [&](std::string_view op, std::string_view first) {
    const std::string target = StrCat("r/bulk?records=true&op=", op);
    constexpr std::string_view kBare = R"({"objectID":2})";
    return Json(is_array
                    ? Send("POST", target, StrCat('[', first, ',', kBare, ']'))
                    : Send("POST", target, StrCat(first, '\n', kBare), "application/x-ndjson"));
  };
  CHECK(bulk("add", kDrill)["errors"].array().at(0)["detail"].string() == R"(no text in "name")");
  CHECK(Get("1").body == drill_item);
  CHECK(bulk("update", R"({"objectID":1,"name":"Saw"})")["missing"].number() == 1);
  CHECK(bulk("increment", R"({"objectID":1,"sales":3})")["missing"].number() == 1);
  CHECK(Get("1").body.starts_with(R"({"id":"1","text":"Saw","weight":10,"tags":["brand=Acme"])"));
  CHECK(bulk("delete", kDrill)["deleted"].number() == 1);
  CHECK(Send("POST", "r/bulk?records=true", kDrill, "text/plain").status == 415);
  CHECK(Count() == 0);
  const std::string wordy =
      StrCat(R"({"objectID":1,"name":"a","sku":")", std::string(9000, 'x'), "\"}");
  CHECK(bulk("add", wordy)["notes"].array().size() == 1);
}

TEST_CASE_METHOD(RecordsApi, "a bulk array is read in any pieces, and a bad element is named") {
  // Each piece costs a look at the settings, so a million of them take minutes under a sanitizer.
  const unsigned piece_bytes = GENERATE(1U, 13U, 100'000U);
  const std::string bad =
      piece_bytes == 1 ? "null" : StrCat('"', std::string(net::kBulkLineBytesMax, 'x'), '"');
  const std::string array = StrCat(kByteOrderMark, " [\n", R"({"id":"1","text":"a\"],{\\"} , 7,)",
                                   bad, R"(,{"text":"b","tags":["c","d"]} ] )");
  PiecewiseBody body(array, piece_bytes);
  const JsonValue counters = Json(CallWith("POST", "/api/v1/collections/r/bulk", &body,
                                           {{"content-type", "application/json"}}));
  CHECK(counters["added"].number() == 2);
  CHECK(counters["errors"].array().at(1)["line"].number() == 3);
  CHECK(Json(Get("1"))["text"].string() == R"(a"],{\)");
}

TEST_CASE_METHOD(RecordsApi, "a bulk array that is cut off or malformed is never acknowledged") {
  for (const char* rest : {"", ",", ",]", "}", "] x", "][]", " {}]", ",{]]", ",\"]"}) {
    INFO(rest);
    CHECK(Send("POST", "r/bulk", StrCat(R"([{"text":"a"})", rest)).status == 400);
  }
  CHECK(Send("POST", "r/bulk", R"({"text":"a"})").status == 415);
  CHECK(Send("POST", "r/bulk", "[ ]").status == 200);
  CHECK(Count() == 0);
}

TEST_CASE_METHOD(RecordsApi, "JSON objects with the default type of fetch are not stored as text") {
  const char* const of_fetch = "text/plain;charset=UTF-8";
  for (const std::string& body :
       {std::string(R"({"id":"1","text":"Lamp"})"), std::string(kDrill),
        StrCat("[\n  ", kDrill, "\n]"), std::string("{\n \"text\": \"a\"\n}"),
        StrCat('[', StrJoin(std::vector(2'000, kDrill), ","), ']')}) {
    CHECK(Send("POST", "new/bulk", body, of_fetch).status == 415);
  }
  CHECK(Send("GET", "new").status == 404);
  CHECK(Json(Send("POST", "new/bulk", "word,weight\na,1\n{b}", of_fetch))["added"].number() == 3);
  CHECK(Json(Send("POST", "new/bulk", kDrill, "text/plain; charset=utf-8"))["added"].number() == 1);
}

TEST_CASE_METHOD(RecordsApi, "the write that creates a collection of items names its ranking") {
  for (const std::string_view ranking : {"relevance", ""}) {
    CHECK(Json(Send("POST", "a/items", R"({"text":"a"})"))["ranking"].string() == ranking);
    CHECK(Json(Send("POST", "b/bulk", R"([{"text":"a"}])"))["ranking"].string() == ranking);
  }
  CHECK(Send("POST", "c/bulk", R"([{"word":"a"}])").body ==
        R"({"lines":1,"added":1,"existing":0,"rejected":0,"errors":[]})");
}

TEST_CASE_METHOD(RecordsApi, "Algolia's batch stores whole records, and keeps an omitted weight") {
  CHECK(Batch({Add(kDrill), Op("deleteObject", R"({"objectID":2})")}).body ==
        R"({"taskID":1,"objectIDs":["1","2"]})");
  CHECK(Call("GET", "/1/indexes/R/task/1").body == R"({"status":"published"})");
  CHECK(Get("1").body == drill_item);
  Write({Op("updateObject", R"({ "objectID": "1", "name": "Saw" })")});
  CHECK(Get("1").body ==
        R"({"id":"1","text":"Saw","weight":7,"value":{"objectID":"1","name":"Saw"}})");
}

TEST_CASE_METHOD(RecordsApi,
                 "a partial update derives the item anew, and keeps what is not mapped") {
  Write({Add(kDrill), Merge(R"({"objectID":"1","labels":["old"]})")});
  Send("PATCH", "r/items/1", R"({"aliases":["borer"],"add_tags":["sale"],"weight":9})");
  Write({Merge(R"({"objectID":"1","brand":"Big","sku":null,"size":{"h":2},"labels":["new"]})")});
  CHECK(Get("1").body ==
        R"({"id":"1","text":"Drill","weight":9,"aliases":["borer"],)"
        R"("tags":["brand=Big","new","sale"],"value":{"objectID":"1","name":"Drill","sales":7,)"
        R"("brand":"Big","sku":null,"size":{"h":2},"labels":["new"]}})");
  Write({Merge(R"({"objectID":"1","sales":7})")});
  CHECK(Json(Get("1"))["weight"].number() == 7);
  Write({Merge(R"({"objectID":"1","sales":null})")});
  CHECK(Json(Get("1"))["weight"].number() == 0);
}

TEST_CASE_METHOD(RecordsApi, "a partial update creates an item with its collection's half-life") {
  Send("PUT", "h", StrCat(R"({"type":"items","half_life":"7d","fields":)", kFields, '}'));
  REQUIRE(Batch({Merge(kDrill)}, "h").status == 200);
  CHECK(Send("GET", "h/items/1").body == drill_item);
}

TEST_CASE_METHOD(RecordsApi,
                 "the operations of a batch on one id keep their order, and obey blocks") {
  context.batch_words = GENERATE(1U, 10'000U);
  const std::string remove = Op("deleteObject", kDrill);
  Write({Add(kDrill), remove});
  Write({Op("partialUpdateObjectNoCreate", kDrill)});
  CHECK(Count() == 0);
  Write({Add(kDrill), remove, Merge(R"({"objectID":1,"name":"a"})"),
         Merge(R"({"objectID":1,"b":2})")});
  CHECK(Get("1").body ==
        R"({"id":"1","text":"a","weight":0,"value":{"objectID":1,"name":"a","b":2}})");
  Write({remove, Add(kDrill)});
  Send("PUT", "r/items/1", R"({"blocked":true})");
  Write({remove, Add(R"({"objectID":1,"name":"b"})"), Merge(R"({"objectID":1,"c":3})")});
  CHECK(Count() == 0);
  Send("PUT", "r/items/1", R"({"blocked":false})");
  CHECK(Get("1").body ==
        R"({"id":"1","text":"b","weight":0,"value":{"objectID":1,"name":"b","c":3}})");
}

TEST_CASE_METHOD(RecordsApi, "a batch with one bad operation writes nothing, and names it") {
  Write({Add(kDrill)});
  context.batch_words = 1;
  const auto padded = [](size_t bytes) {
    return StrCat(R"({"objectID":1,"name":"a","b":")", std::string(bytes, 'x'), "\"}");
  };
  for (const std::string& bad :
       {Op("updateObject", R"({"name":"a"})"), Add(R"({"objectID":"","name":"a"})"),
        Add(R"({"objectID":3})"), Add("[]"), Add("{a}"),
        Add(R"({"objectID":3,"name":"a","sales":"x"})"), Add(padded(kItemValueBytesMax)),
        Add(padded(2'000'000)), Op("clear", "{}"),
        Merge(R"({"objectID":1,"stock":{"_operation":"Increment","value":1}})"),
        Merge(R"({"objectID":1,"name":null})"), Merge(R"({"objectID":3,"brand":"a"})"),
        Merge(padded(kItemValueBytesMax - 40))}) {
    const net::Response refused = Batch({Add(R"({"objectID":2,"name":"b"})"), bad});
    INFO(refused.body);
    CHECK(refused.status == 400);
    CHECK(Json(refused)["message"].string().starts_with("requests[1]"));
  }
  for (const char* body : {"", "[]", "{}", R"({"requests":{}})", R"({"requests":[],a})"})
    CHECK(Call("POST", "/1/indexes/r/batch", body).status == 400);
  CHECK(Count() == 1);
  CHECK(Get("1").body == drill_item);
}

TEST_CASE_METHOD(RecordsApi, "a batch has up to 10000 operations and 16 MiB") {
  std::vector operations(daemon::algolia::kBatchWritesMax, Op("deleteObject", R"({"objectID":1})"));
  Write(operations);
  operations.push_back(Add(kDrill));
  CHECK(Batch(operations).status == 400);
  CHECK(Batch({std::string(daemon::algolia::kBatchWriteBytesMax, ' ')}).status == 413);
}

struct TenantApi : RecordsApi {
  net::Response Map(std::string_view setting) {
    return Send("PATCH", "r",
                StrCat(R"({"fields":{"id":"objectID","text":"name","value":"*",)", setting, "}}"));
  }
  static std::string RecordWith(std::string_view members) {
    return StrCat(R"({"objectID":"1","name":"a",)", members, '}');
  }
  std::string Tags() { return StrJoin(NamesInSetting(Json(Get("1"))["tags"]), "|"); }
  // A whole record and a partial one must agree.
  std::string TagsOf(std::string_view record_members) {
    std::vector<std::string> results;
    for (const auto write : {Add, Merge}) {
      Send("DELETE", "r/items/1");
      results.push_back(Batch({write(RecordWith(record_members))}).status == 400 ? "rejected"
                                                                                 : Tags());
    }
    CHECK(results[0] == results[1]);
    return results[0];
  }
  net::Response Csv(std::string_view query, std::string_view table) {
    return Send("POST", StrCat("r/bulk", query), table, "text/csv");
  }
};

TEST_CASE_METHOD(TenantApi, "a JSON string is one tag, and a whole tag cannot have a mapped name") {
  Map(R"("tags":["team","=tags","labels"],"split":["labels"])");
  CHECK(TagsOf(R"("team":"{red,blue}")") == "team={red,blue}");
  CHECK(TagsOf(R"("team":"[\"red\"]")") == R"(team=["red"])");
  CHECK(TagsOf(R"("team":"[0:1]={red}")") == "team=[0:1]={red}");
  CHECK(TagsOf(R"("team":["red\n","\tred","a \n b"])") == "team=red |team= red|team=a b");
  CHECK(TagsOf(R"("team":"blue","tags":["team=red","size=9","team"])") == "team=blue|size=9|team");
  CHECK(TagsOf(R"("tags":"team=red")").empty());
  CHECK(TagsOf(R"("labels":"{a,b}")") == "labels=a|labels=b");
}

TEST_CASE_METHOD(TenantApi, "an exact tag is its member byte for byte, or the record is rejected") {
  Map(R"("tags":["team","owner=o.team","=tags"],"separator":",","exact":["team","owner"])");
  for (const char* team : {"blue, red", " red", "{red}", "\u212aate", "cafe\u0301"})
    CHECK(TagsOf(StrCat(R"("team":")", team, '"')) == StrCat("team=", team));
  CHECK(TagsOf(R"("team":["a",7,null,"a"])") == "team=a|team=7");
  CHECK(TagsOf(R"("team":null,"tags":["team=red"])").empty());
  CHECK(TagsOf(R"("o":{"team":"blue"})") == "owner=blue");
  CHECK(TagsOf(R"("o.team":"red")") == "owner=red");
  CHECK(TagsOf(R"("o":[{"team":"a"},{"team":["b"]}])") == "owner=a|owner=b");
  CHECK(TagsOf(R"("team":{"$ne":"red"})") == "rejected");
  CHECK(TagsOf(R"("team":[["red"],{"name":"red"}])") == "rejected");
  const std::string longest = StrCat(R"("team":")", std::string(kTagBytesMax, 'x'), '"');
  for (const char* bad :
       {R"("team":"red\n")", R"("team":{"a=b":"red"})", R"("Team":"red")",
        R"("o":{"team":"blue"},"o.team":"red")", R"("team":"a","team":"b")", longest.c_str()}) {
    INFO(bad);
    CHECK(TagsOf(bad) == "rejected");
  }
}

TEST_CASE_METHOD(TenantApi, "exact tags stay until a change names them") {
  CHECK(ProblemOf(Map(R"("tags":"team","exact":["teem"])")) == "422 invalid_collection");
  CHECK(ProblemOf(Map(R"("tags":"team","split":["teem"])")) == "422 invalid_collection");
  REQUIRE(Map(R"("tags":"team=t","exact":["team"])").status == 200);
  const std::string kept = Map(R"("tags":"brand")").body;
  CHECK(kept.find(R"("exact":["team"],"id":"objectID","tags":["brand","team=t"])") < kept.size());
  CHECK(Send("PUT", "r",
             R"({"type":"items","fields":{"id":"objectID","text":"name",)"
             R"("value":"*","tags":"brand"}})")
            .status == 200);
  CHECK_FALSE(Json(Map(R"("tags":"team","exact":[])"))["fields"].object().contains("exact"));
}

TEST_CASE_METHOD(TenantApi, "the fields of release 0.4.0 keep splitting all but exact tags") {
  Send("PATCH", "r", R"({"fields":null})");
  SetAsRelease5("r",
                {{"fields", R"({"id":"objectID","tags":["team","l"],"text":"name","value":"*"})"}});
  CHECK(TagsOf(R"("team":"{red}","l":"a\n")") == "team=red|l=a");
  Map(R"("tags":["team","l"],"exact":"team")");
  CHECK(TagsOf(R"("team":"{red}","l":"{a}")") == "team={red}|l=a");
  Send("PATCH", "r", R"({"tag_strings":"whole"})");
  CHECK(TagsOf(R"("l":"{a}")") == "l={a}");
}

TEST_CASE_METHOD(TenantApi, "a patch cannot change an exact tag, nor its member of the record") {
  Map(R"("tags":["team"],"exact":["team"])");
  REQUIRE(TagsOf(R"("team":"red")") == "team=red");
  for (const char* patch :
       {R"("tags":["team=blue"],"ttl":1000})", R"("tags":null})", R"("add_tags":["team=blue"]})",
        R"("remove_tags":["team=red"]})", R"("value":{"team":"blue"}})"}) {
    INFO(patch);
    CHECK(Send("PATCH", "r/items/1", StrCat('{', patch)).status == 422);
    const std::string lines = StrCat(R"([{"id":"1",)", patch, ']');
    CHECK(Json(Send("POST", "r/bulk?op=update", lines))["rejected"].number() == 1);
  }
  CHECK(Send("PATCH", "r/items/1", R"({"tags":["new","team=red"],"value":{"a":1}})").status == 200);
  Write({Merge(R"({"objectID":"1","team":"blue"})")});
  CHECK(Tags() == "team=blue|new");
}

TEST_CASE_METHOD(TenantApi, "each field gets a tag before any gets a second, and a loss is told") {
  Map(R"("tags":["labels","team"],"location":"_geoloc")");
  std::vector<std::string> labels(kItemTagsMax, "0");
  const auto crowded = [&] {
    return StrCat(R"("team":"red","labels":[)", StrJoin(labels, ","), ']');
  };
  CHECK(TagsOf(crowded()) == "labels=0|team=red");
  CHECK(*context.incomplete_records == 0);
  for (size_t i = 0; i < labels.size(); ++i) labels[i] = StrCat(i);
  CHECK(TagsOf(crowded()).starts_with("labels=0|team=red|labels=1|"));
  for (const std::string& lossy :
       {crowded(), std::string(R"("team":{"name":"red"})"),
        std::string(R"("_geoloc":[{"lat":1,"lng":1},{"lat":2,"lng":2}])")}) {
    const uint64_t before = *context.incomplete_records;
    TagsOf(lossy);
    CHECK(*context.incomplete_records == before + 2);
    const std::string lines = StrCat('[', RecordWith(lossy), ']');
    CHECK(Json(Send("POST", "r/bulk?records=true&op=update", lines))["notes"].array().size() == 1);
  }
}

TEST_CASE_METHOD(TenantApi, "an expiry is any Unix time or ISO 8601 calendar date") {
  Map(R"("expires":"end")");
  const auto expiry_of = [this](std::string_view json) {
    if (Batch({Add(RecordWith(StrCat(R"("end":)", json)))}).status != 200) return std::string();
    return std::string(Json(Get("1"))["expires"].string());
  };
  for (const char* json : {R"("2099-01-01T10:00Z")", R"("2099-01-01T12:00+02:00")",
                           R"("2099-01-01 10")", R"("20990101T0500-05")", R"("20990101T095959,5Z")",
                           "4070944799.5", "4.0709448e9", "4070944799999.5", R"("4070944800")"}) {
    INFO(json);
    CHECK(expiry_of(json) == "2099-01-01T10:00:00Z");
  }
  for (const char* json : {"20990101", "3600.5", "1e300", R"("nan")", R"("2099-01-01T")",
                           R"("2099-01-01T1Z")", R"("2099-01-01T10.5Z")", R"("2099-02-30")"}) {
    INFO(json);
    CHECK(expiry_of(json).empty());
  }
}

TEST_CASE_METHOD(TenantApi, "plain lines replace no item's text by its id") {
  Write({Add(RecordWith(R"("stock":1)"))});
  const std::string before = Get("1").body;
  for (const char* type : {"text/plain", "application/x-www-form-urlencoded"})
    CHECK(Send("POST", "r/bulk", "new\t3\n1\t7\n", type).status == 400);
  CHECK(Get("1").body == before);
  CHECK(Count() == 1);
  for (int i = 0; i < 2; ++i) CHECK(Send("POST", "r/bulk", "new\t3\n", "text/plain").status == 200);
}

TEST_CASE_METHOD(TenantApi, "a table follows the fields, and is refused without their id or text") {
  const char* const query = GENERATE("", "?records=true");
  Send("PATCH", "r", R"({"fields":{"id":"sku","text":"name","tags":"team","exact":"team"}})");
  CHECK(Json(Csv(query, "sku,name,team\n1,Drill,red\n2,,red\n"))["rejected"].number() == 1);
  CHECK(Json(Csv(query, "name,team,sku\n\"Drill, 2\", red,1\n"))["existing"].number() == 1);
  for (const char* table :
       {"sku,stock\n1,4\n", "sku\n1\n", "article,name\n1,Drill\n", "a,b\nc,d\n"}) {
    const net::Response refused = Csv(query, table);
    CHECK(refused.status == 400);
    CHECK(refused.body.find("--update") != std::string::npos);
  }
  CHECK(Get("1").body == R"({"id":"1","text":"Drill, 2","weight":0,"tags":["team= red"]})");
  CHECK(Count() == 1);
  CHECK(Json(Csv("?records=true&op=delete", "sku\n1\n"))["deleted"].number() == 1);
}

TEST_CASE("partial updates are stored 500 at a time") {
  std::atomic<int> writes = 0;
  RecordsApi api;
  api.store.BeforeWrite([&writes] { ++writes; });
  api.Write(std::vector(501, RecordsApi::Merge(R"({"objectID":1,"name":"a"})")));
  CHECK(writes == 2);
}

TEST_CASE("Algolia's batch needs a token that may write") {
  ShopApi api;
  api.Admin("PATCH", "shop", StrCat(R"({"fields":)", RecordsApi::kFields, '}'));
  const auto status = [&](const std::string& key) {
    return api
        .Call("POST", "/1/indexes/Shop/batch", R"({"requests":[],"createIfNotExists":true})",
              {{"x-algolia-api-key", key}})
        .status;
  };
  CHECK(status("") == 401);
  CHECK(status(api.key) == 403);
  CHECK(status("reader") == 403);
  CHECK(status("viewer") == 403);
  CHECK(status("team") == 200);
  CHECK(status("full") == 200);
}

}  // namespace
}  // namespace trifecta::test
