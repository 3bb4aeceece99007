#include "net/api/collection_settings.h"

#include <set>

#include "storage/base/text.h"
#include "tests/support/catch.h"

namespace trifecta::net {
namespace {

Setting SettingOfType(Setting::Type type) {
  return {"x", 'x', type, "", Setting::kAll, "--x X", "", "{}"};
}

std::string ParsedSetting(const Setting& setting, const std::string& json) {
  const Result<std::string> text = setting.Parse(*ParseJson(json));
  return text.ok() ? *text : "refused";
}

TEST_CASE("every setting has a name and a letter of its own, and a valid example") {
  // Responses and backups have these members; the letters are of rules, logs and publish intents.
  std::set<std::string_view> names = {"name",     "count", "created",        "collection",
                                      "synonyms", "pins",  "raw_weights_at", "blocked_terms"};
  std::set<char> letters = {'s', 'n', 'b', 'g', 'p'};
  for (const Setting& setting : kSettings) {
    INFO(setting.name);
    CHECK(names.insert(setting.name).second);
    if (setting.can_change()) CHECK(letters.insert(setting.letter).second);
    if (setting.type == Setting::kBoolean) CHECK(setting.Choices().size() == 2);
    CHECK(setting.example != setting.default_text());
    CHECK(ParsedSetting(setting, setting.Json(setting.example)) == setting.example);
    CHECK(ParsedSetting(setting, "null") == setting.default_text());
    CHECK(CheckJson(setting.Schema()).ok());
  }
}

TEST_CASE("equal values of a setting have one text") {
  CHECK(ParsedSetting(kHalfLifeSetting, R"("48h")") == "2d");
  CHECK(ParsedSetting(SettingOfType(Setting::kObject),
                      R"({"b": [-1, 2.50, 3e0, null], "a": {"\u0063": true}})") ==
        R"({"a":{"c":true},"b":[-1,2.5,3.0,null]})");
}

TEST_CASE(
    "a setting refuses a value that is too long, too deep, of another type or against its rule") {
  Setting string = SettingOfType(Setting::kString);
  const std::string longest(kSettingBytesMax, '"');
  CHECK(ParsedSetting(string, string.Json(longest)) == longest);
  CHECK(ParsedSetting(string, string.Json(longest + 'x')) == "refused");
  CHECK(ParsedSetting(string, "{}") == "refused");
  string.check = [](std::string_view) { return InvalidArgument("never"); };
  CHECK(string.Parse(*ParseJson(R"("a")")).status().message().ends_with("x: never"));
  CHECK(ParsedSetting(string, R"("")").empty());

  const Setting object = SettingOfType(Setting::kObject);
  std::string deepest = "1";
  for (int i = 0; i < kSettingDepthMax; ++i) deepest = StrCat(R"({"a":)", deepest, '}');
  CHECK(ParsedSetting(object, deepest) == deepest);
  CHECK(ParsedSetting(object, StrCat(R"({"a":)", deepest, '}')) == "refused");
  CHECK(ParsedSetting(object, R"("{}")") == "refused");
  CHECK_FALSE(object.IsWellFormed(R"({},"clicks":true)"));
}

}  // namespace
}  // namespace trifecta::net
