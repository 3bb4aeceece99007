#include "storage/record/item_patch.h"

#include "tests/support/catch.h"

namespace trifecta {
namespace {

TEST_CASE("a merge patch replaces, adds and removes members, and keeps the spelling of the rest") {
  CHECK(MergePatch(R"({"a":1.50,"b":2})", R"({"b":null, "c" : [null] })") ==
        R"({"a":1.50,"c":[null]})");
  CHECK(MergePatch(R"({"a":{"b":1,"c":2}})", R"({"\u0061":{"b":3}})") == R"({"a":{"b":3,"c":2}})");
  CHECK(MergePatch("[1]", R"({"a":{"b":null}})") == R"({"a":{}})");
  CHECK(MergePatch(R"({"a":null})", "{ }") == R"({"a":null})");
  CHECK(MergePatch(R"({"a":1})", "7") == "7");
}

TEST_CASE("a patch that no item could take is rejected when it is parsed") {
  const std::string_view patch =
      GENERATE("", "[]", "{", R"({"text":null})", R"({"text":""})", R"({"id":"other"})",
               R"({"price":1})", R"({"increment":1})", R"({"weight":-1})", R"({"add_tags":"a"})",
               R"({"add_tags":[1]})", R"({"remove_tags":[""]})", R"({"value":1,"value":2})");
  CAPTURE(patch);
  CHECK_FALSE(ParseItemPatch(patch, "a").ok());
}

}  // namespace
}  // namespace trifecta
