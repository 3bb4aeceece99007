// Which members of a record a path covers.
#include "storage/record/field_path.h"

#include <string>
#include <vector>

#include "storage/base/text.h"
#include "storage/json/json.h"
#include "tests/support/catch.h"

namespace trifecta {
namespace {

using Paths = std::vector<std::string>;

TEST_CASE("A path covers itself and what is below it, in any letter case") {
  CHECK(PathCovers("Maker", "maker"));
  CHECK(PathCovers("größe", "GRÖßE.cm"));
  CHECK(PathCovers("*", "maker.email"));
  CHECK_FALSE(PathCovers("maker", "makers"));
  CHECK_FALSE(PathCovers("maker.email", "maker"));
  CHECK_FALSE(PathCovers("größe", "grüße"));
  CHECK(AnyOverlaps(Paths{"cost", "maker.email"}, "maker"));
  CHECK_FALSE(AnyOverlaps(Paths{"cost", "maker.email"}, "maker.e"));
}

TEST_CASE("Covered members are removed wherever they stand, and the rest keeps its bytes") {
  const Paths paths = {"cost", "costs.net", "maker.email", "größe"};
  const auto [json, rest] = GENERATE(table<std::string, std::string>({
      {R"({"cost":1,"a":1.50,"Cost":[2],"b":"\u00e4","COST":{}})", R"({"a":1.50,"b":"\u00e4"})"},
      {R"({"cost":1})", "{}"},
      {R"({"costs":{"net":1,"gross":2},"cos":3})", R"({"costs":{"gross":2},"cos":3})"},
      {R"({"maker.email":1,"maker.email.host":2,"maker.e":3})", R"({"maker.e":3})"},
      {R"({"maker":[{"email":1},7,[{"email":2,"a":3}],[]]})", R"({"maker":[{},7,[{"a":3}],[]]})"},
      {R"({"c\u006fst":1,"GRÖßE":2,"a\"":"}"})", R"({"a\"":"}"})"},
      {R"({"a":{"cost":1}})", R"({"a":{"cost":1}})"},
      {R"( { "cost" : 1 , "maker" : [ { } , 2 ] , "a" : [ 1 ] } )",
       R"({"maker":[{},2],"a":[ 1 ]})"},
      {R"([{"cost":1},"cost"])", R"([{},"cost"])"},
      {R"("cost")", R"("cost")"},
      {"", ""},
  }));
  CHECK(WithoutPaths(json, paths) == rest);
}

TEST_CASE("A value may lie below the top of its record") {
  const std::string json = R"({"email":1,"name":2})";
  CHECK(WithoutPaths(json, Paths{"maker.email"}, "Maker") == R"({"name":2})");
  CHECK(WithoutPaths(json, Paths{"maker.email"}, "seller") == json);
  CHECK(WithoutPaths(json, Paths{"maker"}, "maker.contact") == "{}");
  CHECK(WithoutPaths(json, Paths{"*"}) == "{}");
  CHECK(WithoutPaths(json, Paths{}) == json);
}

TEST_CASE("Arrays that are nested too deeply to be inspected are emptied") {
  const auto nested = [](size_t depth, std::string_view inner) {
    return StrCat(std::string(depth, '['), inner, std::string(depth, ']'));
  };
  CHECK(WithoutPaths(nested(32, R"({"a":1,"b":2})"), Paths{"a"}) == nested(32, R"({"b":2})"));
  CHECK(WithoutPaths(nested(5'000, R"({"a":1})"), Paths{"a"}) == nested(33, ""));
}

TEST_CASE("Text that is no JSON never grows when paths are removed") {
  const std::string json = R"({"a":[{"b\"":1,"c":[[2]]},3],"d" : {"e":"f"},"g":4})";
  for (size_t size = 0; size < json.size(); ++size) {
    for (const std::string& text : {json.substr(0, size), "{" + json.substr(size)})
      CHECK(WithoutPaths(text, Paths{"a.c", "d.e"}).size() <= text.size());
  }
}

}  // namespace
}  // namespace trifecta
