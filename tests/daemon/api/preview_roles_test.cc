// What a preview says of each column and of the file, and how it changes roles.
#include <set>
#include <string>

#include "net/url.h"
#include "storage/record/column_roles.h"
#include "storage/record/fields_setting.h"
#include "tests/daemon/api/kept_fixture.h"
#include "tests/support/entry_sets.h"

namespace trifecta::test {
namespace {

constexpr std::string_view kMarkedRecord =
    R"([{"sku":"101001","name":"102002","brand":"103003","cost":"104004","a=b":"105005",)"
    R"("maker":{"town":"106006","mail":"107007"}}])";

struct RolesApi : KeptApi {
  // `fields` leaves nothing to guess.
  net::Response Preview(std::string fields, std::string_view roles = "[]",
                        std::string_view file = kMarkedRecord) {
    for (const char* list :
         {"aliases", "details", "tags", "value", "location", "hidden", "discard"}) {
      if (JsonMember(fields, list).empty()) fields = WithMember(fields, list, "[]");
    }
    if (JsonMember(fields, "weight").empty()) fields = WithMember(fields, "weight", R"("none")");
    return Post(StrCat(file.empty() ? "team-a" : "new", "/preview?fields=",
                       net::PercentEncode(fields), "&roles=", net::PercentEncode(roles)),
                file);
  }
  static std::string Change(std::string_view role, std::string_view column, bool grants) {
    return StrCat(R"([{"role":")", role, R"(","column":")", column, R"(","granted":)",
                  grants ? "true" : "false", "}]");
  }
  static JsonValue ColumnOf(const net::Response& preview, std::string_view name) {
    const JsonValue json = Json(preview);
    for (const JsonValue& column : json["columns"].array()) {
      if (column["name"].string() == name) return column;
    }
    return {};
  }
  static bool Has(const net::Response& preview, std::string_view role, std::string_view column) {
    const std::vector<std::string> granted = NamesInSetting(ColumnOf(preview, column)["granted"]);
    return std::ranges::count(granted, role) > 0;
  }
};

TEST_CASE_METHOD(RolesApi,
                 "through any changes of roles, visitors see the columns that are said to be "
                 "shown, and no change reveals another") {
  const std::pair<std::string_view, std::string_view> marks[] = {
      {"sku", "101001"}, {"name", "102002"},       {"brand", "103003"},      {"cost", "104004"},
      {"a=b", "105005"}, {"maker.town", "106006"}, {"maker.mail", "107007"}, {"maker", ""}};
  Twister random(Catch::rngSeed());
  net::Response preview = Preview(GENERATE(
      R"({"id":"sku","text":"name","details":["sku","brand"]})", R"({"id":"name","text":"name"})",
      R"({"id":"sku","text":"name","value":"*","hidden":["cost"],"search":"*"})",
      R"({"id":"sku","text":"name","discard":["cost"],"tags":["made=maker.town"]})"));
  for (int step = 0; step < 120; ++step) {
    const std::string_view column = marks[Below(&random, std::size(marks))].first;
    const std::string_view role = kGrantableRoles[Below(&random, std::size(kGrantableRoles))];
    const bool grants = !Has(preview, role, column);
    const std::string fields = Part(preview, "fields");
    CAPTURE(fields, role, column, grants);
    const net::Response changed = Preview(fields, Change(role, column, grants));
    CAPTURE(changed.body);
    REQUIRE(changed.status == (ColumnOf(preview, column)["fixed"][role].is_null() ? 200 : 400));
    if (changed.status != 200) continue;
    REQUIRE(Json(changed)["items"].array().size() == 1);
    // Without another id, the title is the id.
    if (role != "id" || !Has(changed, "text", column)) CHECK(Has(changed, role, column) == grants);
    for (const auto& [other, mark] : std::span(marks).first(7)) {
      CAPTURE(other);
      const bool is_seen = Part(changed, "items").find(mark) != std::string::npos;
      CHECK(Has(changed, "value", other) == is_seen);
      if (is_seen && !other.starts_with(column)) CHECK(Has(preview, "value", other));
    }
    preview = changed;
  }
}

TEST_CASE_METHOD(RolesApi, "a preview says what visitors can learn of each column") {
  const net::Response preview = Preview(
      R"({"id":"name","text":"name","value":["maker.town"],"search":["brand"],"discard":["cost"],)"
      R"("order":["-sku"],"tags":["ab=a=b"],"hidden":["a=b"]})");
  std::vector<std::string> exposures;
  for (const char* column : {"name", "maker", "brand", "a=b", "sku", "maker.mail", "cost"})
    exposures.emplace_back(ColumnOf(preview, column)["exposure"].string());
  CHECK(StrJoin(exposures, " ") ==
        "shown partly_shown searched filtered ordering private discarded");
}

TEST_CASE_METHOD(RolesApi, "exact tags, and the ids of stored items, cannot be changed") {
  const std::string fields =
      R"({"id":"sku","text":"name","tags":["team=cost","brand"],"exact":["team"]})";
  SetFields(fields);
  Post("team-a/bulk?records=true", kMarkedRecord);
  CHECK_THAT(Preview(fields, Change("tags", "cost", false), "").body,
             Catch::Contains("keys may rely"));
  CHECK_THAT(Preview(fields, Change("id", "brand", true), "").body,
             Catch::Contains("keep their ids"));
  CHECK_FALSE(Has(Preview(fields, Change("tags", "brand", false), ""), "tags", "brand"));
  CHECK(Part(Post("team-a/preview", ""), "fields").find("brand") != std::string::npos);
}

TEST_CASE_METHOD(RolesApi,
                 "a stored column that loses its last role is hidden, until it gets one") {
  const std::string fields = R"({"id":"sku","text":"name","tags":["brand"],"value":["cost"]})";
  SetFields(fields);
  Post("team-a/bulk?records=true", kMarkedRecord);
  const auto [role, column] =
      GENERATE(table<std::string, std::string>({{"tags", "brand"}, {"value", "cost"}}));
  const std::string revoked = Part(Preview(fields, Change(role, column, false), ""), "fields");
  CHECK(JsonMember(revoked, "hidden") == StrCat("[\"", column, "\"]"));
  CHECK(Has(Preview(revoked, Change(role, column, true), ""), "value", column));
}

TEST_CASE_METHOD(RolesApi,
                 "in a replacement, the columns keep their roles beside a renamed title") {
  SetFields(R"({"id":["name","year"],"text":"name","tags":["kind"],"numbers":["year"],)"
            R"("weight":"fans","hidden":["cost"]})");
  const std::string file =
      "title,year,kind,cost\nDune,1984,Saga,5\nDune,2021,Saga,7\nUp,2021,Tale,9\n";
  CHECK_THAT(Part(Post("team-a/preview", file), "doubt"), Catch::Contains("lacks"));
  const net::Response preview = Post("team-a/preview?replace=true", file);
  CAPTURE(preview.body);
  CHECK(Has(preview, "text", "title"));
  CHECK(Has(preview, "id", "year"));
  CHECK(Has(preview, "tags", "kind"));
  CHECK(Has(preview, "numbers", "year"));
  CHECK(ColumnOf(preview, "cost")["exposure"].string() == "private");
  CHECK_THAT(Part(preview, "notes"), Catch::Contains("lacks 'fans', so the stored weights stay"));
}

TEST_CASE_METHOD(RolesApi, "malformed changes of roles are refused by the parameter's name") {
  const std::string roles =
      GENERATE(as<std::string>(), "{}", "[", "[1]", R"([{"role":"tags","column":"brand"}])",
               Change("hidden", "cost", true), Change("tags", "absent", true));
  const net::Response response = Preview(R"({"id":"sku","text":"name"})", roles);
  CHECK(response.status == 400);
  CHECK(Json(response)["detail"].string().starts_with("roles"));
  CHECK(
      Post("new/preview?roles=" + net::PercentEncode(Change("tags", "brand", true)), kMarkedRecord)
          .status == 400);
}

TEST_CASE_METHOD(RolesApi,
                 "a finding has its kind and its remedy, and is gone once that is applied") {
  const std::string fields = R"({"id":"sku","text":"name","tags":["genre"]})",
                    file = "sku,name,genre\n1,Up,\"Drama, Comedy\"\n";
  CHECK(
      Part(Preview(fields, "[]", file), "findings") ==
      R"([{"kind":"unsplit_list","detail":"'genre' is not split","role":"separator","column":"genre","value":",","line":2}])");
  CHECK(Part(Preview(WithMember(fields, "separator", R"(",")"), "[]", file), "findings") == "[]");
  CHECK(Part(Preview(fields, Change("tags", "genre", false), file), "findings") == "[]");
}

TEST_CASE_METHOD(
    RolesApi, "a preview lists the sheets of a workbook, and names the likely encoding of a text") {
  const net::Response preview =
      Post("new/preview", *PosixFileSystem()->ReadAll(
                              TRIFECTA_SOURCE "/tests/fuzz/seeds/import_workbook_fuzz/workbook"));
  CHECK(Json(preview)["sheets"].array().at(0).string() == Json(preview)["sheet"].string());
  const net::Response russian = Post("new/preview",
                                     "sku,name\n1,\xcd\xe0\xf1\xf2\xee\xeb\xfc\xed\xe0\xff "
                                     "\xeb\xe0\xec\xef\xe0\n2,\xd2\xee\xf0\xf8\xe5\xf0\n");
  CHECK(russian.status == 400);
  CHECK(Json(russian)["encoding"].string() == "WINDOWS-1251");
}

TEST_CASE_METHOD(RolesApi,
                 "a search names the one column of the value on request, unless it is hidden") {
  const auto name = [this](const char* parameter) {
    return Part(AsVisitor("GET", StrCat("/api/v1/collections/team-a/search?q=", parameter)),
                "value_name");
  };
  SetFields(R"({"id":"sku","text":"name","value":["cost"]})");
  CHECK(name("&value_name=true") == R"("cost")");
  CHECK(name("").empty());
  SetFields(GENERATE(R"({"id":"sku","text":"name","value":["cost","brand"]})",
                     R"({"id":"sku","text":"name","value":"*"})",
                     R"({"id":"sku","text":"name","value":["cost"],"hidden":["cost"]})"));
  CHECK(name("&value_name=true").empty());
}

}  // namespace
}  // namespace trifecta::test
