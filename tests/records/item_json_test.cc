// Items as JSON objects.
#include <string>

#include "storage/base/text.h"
#include "storage/json/json_source.h"
#include "storage/record/entry_json.h"
#include "tests/support/catch.h"

namespace trifecta {
namespace {

// The object as a node would return it after storing it.
std::string ItemAsStored(std::string_view text, std::string_view known_id = {}) {
  const Result<ItemObject> object = ParseItemObject(text, known_id);
  INFO(object.status().ToString());
  REQUIRE(object.ok());
  const Value body = EncodeItem(object->item);
  std::string json = "{";
  AppendItemMembers(&json, ItemView(object->item.id, body.bytes()), object->weight.value_or(0));
  return json + "}";
}

StatusCode CodeOfItem(std::string_view text) { return ParseItemObject(text).status().code(); }

TEST_CASE("An item's members are read in any order, and written in one") {
  const std::string_view item =
      R"({"id":"a\"b","text":"Zürich \\ 東京","weight":12,"aliases":["x","y"],"tags":["k=v","t"],)"
      R"("value":{"text":[1.50,null]}})";
  CHECK(ItemAsStored(item) == item);
  CHECK(ItemAsStored(R"( {"value": { "text" : [1.50, null] }, "tags":["k=v","t"], "weight":1.2e1,
      "aliases":["x","","y"], "text":"Z\u00fcrich \\ 東京", "id":"a\"b"} )") == item);
}

TEST_CASE("Null members and empty lists of an item count as absent") {
  const std::string_view plain = R"({"id":"a","text":"a","weight":0})";
  CHECK(ItemAsStored(R"({"text":"a","aliases":[],"tags":[]})") == plain);
  CHECK(ItemAsStored(R"({"id":null,"text":"a","weight":null,"aliases":null,"tags":null,)"
                     R"("value":null,"increment":null,"blocked":null})") == plain);
  CHECK(ItemAsStored(R"({"id":null,"weight":null,"value":[2],"text":"a"})") ==
        R"({"id":"a","text":"a","weight":0,"value":[2]})");
}

TEST_CASE("An integer ID keeps its digits, and a known ID precedes the text") {
  for (const char* id : {"0", "2867714", "-7", "123456789012345678901234567890"}) {
    CHECK(ItemAsStored(StrCat(R"({"text":"1","id": )", id, " }")) ==
          StrCat(R"({"id":")", id, R"(","text":"1","weight":0})"));
  }
  for (const char* text : {R"({"text":"a"})", R"({"id":7,"text":"a"})"}) {
    CHECK(ItemAsStored(text, "7") == R"({"id":"7","text":"a","weight":0})");
  }
  CHECK(ParseItemObject(R"({"id":8,"text":"a"})", "7").status().code() ==
        StatusCode::kInvalidArgument);
}

TEST_CASE("An ID alone is enough to count or block an item") {
  const Result<ItemObject> click = ParseItemObject(R"({"id":7,"increment":2})");
  REQUIRE(click.ok());
  CHECK(click->item.id == "7");
  CHECK(click->item.text.empty());
  CHECK(click->increment == 2);
  CHECK_FALSE(click->weight.has_value());
  CHECK(ParseItemObject(R"({"blocked":false})", "7")->blocked == false);
}

TEST_CASE("A malformed object and an invalid item fail with different codes") {
  for (const char* text :
       {"", "[]", R"("a")", R"({"text":"a")", R"({"text":"a"} 1)", R"({"text":"a","word":"a"})",
        R"({"text":"a","text":"a"})", R"({"text":"a","weight":"1"})", R"({"text":"a","blocked":1})",
        "{\"text\":\"\xff\"}"}) {
    INFO(text);
    CHECK(CodeOfItem(text) == StatusCode::kInvalidArgument);
  }
  for (const char* text :
       {"{}", R"({"text":""})", R"({"text":["a"]})", R"({"text":"\u0000"})",
        R"({"id":1,"tags":["a"]})", R"({"id":1.5,"text":"a"})", R"({"id":[1],"text":"a"})",
        R"({"id":"\n"})", R"({"text":"a","aliases":[null]})", R"({"text":"a","tags":"t"})"}) {
    INFO(text);
    CHECK(CodeOfItem(text) == StatusCode::kInvalidItem);
  }
  CHECK(CodeOfItem(R"({"text":"a","increment":0.5})") == StatusCode::kInvalidWeight);
  CHECK(CodeOfItem(StrCat(R"({"text":"a","value":")", std::string(kItemValueBytesMax - 1, 'v'),
                          "\"}")) == StatusCode::kInvalidValue);
}

}  // namespace
TEST_CASE("A stored item is written as the JSON that it was read from") {
  const std::string json =
      R"({"id":"7","text":"a","weight":0,"aliases":["b"],"tags":["t"],"value":1.50,"blocked":true})";
  const Value body = EncodeItem(ParseItemObject(json)->item);
  CHECK(ItemJson({ItemView("7", body.bytes()).ToItem(), 0, {}, true}) == json);
  CHECK(ItemJson({{"", "a"}, {}, 2}) == R"({"text":"a","increment":2})");
}

TEST_CASE("JSON source text is split only outside strings and nested values") {
  const std::string_view json = R"({"a:\"":"},\\","b":[1,{"c":2}]})";
  REQUIRE(JsonParts(json).size() == 2);
  CHECK(JsonParts(json)[0] == R"("},\\")");
  CHECK(JsonMemberAt(json, 1) == R"([1,{"c":2}])");
  CHECK(JsonMember(json, "c").empty());
  for (const char* none : {"", "[]", "[", "[1,", "[1,\"\\"}) CHECK(JsonParts(none).empty());
}

}  // namespace trifecta
