// Every row of the table of item members, and tagged fields that no row has.
#include <fstream>
#include <iterator>
#include <string>
#include <vector>

#include "net/protocol_version.h"
#include "storage/base/remembered.h"
#include "storage/record/item_patch.h"
#include "storage/record/rederive.h"
#include "tests/support/catch.h"
#include "tests/support/member_samples.h"

namespace trifecta {
namespace {

ItemMember UnlistedMember(size_t number, ItemMember::Type type) {
  ItemMember member = kValueMember;
  member.number = number;
  member.type = type;
  return member;
}

Item ItemWithUnknownFields() {
  Item item{"7", "lamp", {"light"}, {"sale"}, R"({"a":1})"};
  item.Set(UnlistedMember(200, ItemMember::kString), {std::string("\xff\0\1\2", 4)});
  item.Set(UnlistedMember(100, ItemMember::kString), {"replaced"});
  item.Set(UnlistedMember(101, ItemMember::kStrings), {"x", "y"});
  item.Set(UnlistedMember(100, ItemMember::kString), {"abc"});
  return item;
}

Item AfterPatch(const Item& item, std::string_view patch) {
  const Result<Item> patched =
      ApplyItemPatch({item.id, EncodeItem(item).bytes()}, *ParseItemPatch(patch, item.id)->patch);
  INFO(patched.status().ToString());
  REQUIRE(patched.ok());
  return *patched;
}

TEST_CASE("Every item member is stored, and a patch keeps, replaces or removes it") {
  for (const ItemMember& member : kItemMembers) {
    CAPTURE(member.name);
    const auto json = [&member](std::string_view text) {
      return StrCat(R"({"id":"7","text":"a","weight":0,)", test::MemberJson(member, text), "}");
    };
    const Result<ItemObject> object = ParseItemObject(json("old"));
    REQUIRE(object.ok());
    const Item& item = object->item;
    const Value body = EncodeItem(item);
    CHECK(body.bytes()[0] == (member.is_tagged() ? kTaggedBodyMark : kItemBodyMark));
    std::string stored = "{";
    AppendItemMembers(&stored, {"7", body.bytes()}, 0);
    CHECK(stored + "}" == json("old"));
    CHECK(AfterPatch(item, R"({"text":"a"})") == item);
    CHECK(ItemJson({AfterPatch(item, json("new")), 0}) == json("new"));
    CHECK(AfterPatch(item, StrCat("{\"", member.name, "\":null}")) == Item{"7", "a"});
  }
}

TEST_CASE("Every item member needs a text, and is refused by name if it is too long") {
  for (const ItemMember& member : kItemMembers) {
    CAPTURE(member.name);
    if (member == kExpiresMember) continue;  // an increment may have it alone
    CHECK_FALSE(ParseItemObject(StrCat(R"({"id":7,)", test::MemberJson(member, "b"), "}")).ok());
    if (member == kLocationMember) continue;  // has a fixed size
    const std::string text(member.string_bytes_max + 1, 'b');
    const bool is_name = member == kNumbersMember;
    const std::string json = StrCat(
        R"({"id":7,"text":"a",)",
        is_name ? StrCat(R"("numbers":{")", text, R"(":1})") : test::MemberJson(member, text), "}");
    CHECK(ParseItemObject(json).status().message().starts_with(
        StrCat(is_name ? R"("numbers": the name of )" : "", member.one)));
    CHECK(ParseItemPatch(json).status().ToString() == ParseItemObject(json).status().ToString());
  }
}

TEST_CASE("An item has a tagged body only beyond the limits of release 0.3.0") {
  Item item{"7", "a", {}, std::vector(16, std::string(64, 't')), std::string(4096, '1')};
  CHECK(EncodeItem(item).bytes()[0] == kItemBodyMark);
  SECTION("more tags") { item.tags.assign(17, "t"); }
  SECTION("longer tags") { item.tags[0] += 't'; }
  SECTION("a longer value") { item.value += '1'; }
  CHECK(EncodeItem(item).bytes()[0] == kTaggedBodyMark);
  CHECK(ItemView("7", EncodeItem(item).bytes()).ToItem() == item);
}

TEST_CASE("A body with tagged fields has the golden bytes, and they are read") {
  std::ifstream file(TRIFECTA_SOURCE "/tests/golden/item-body-3", std::ios::binary);
  const std::string golden(std::istreambuf_iterator<char>(file), {});
  CHECK(EncodeItem(ItemWithUnknownFields(), 60).bytes() == golden);
  const Item item = ItemView("7", golden).ToItem();
  CHECK(item == ItemWithUnknownFields());
  CHECK(item.Get(UnlistedMember(101, ItemMember::kStrings)) == std::vector<std::string>{"x", "y"});
  CHECK(item.Get(UnlistedMember(102, ItemMember::kString)).empty());
  CHECK(HalfLifeOf(golden) == 60);
  CHECK(TextLengthOf("7", golden) == 4);
}

TEST_CASE("A body with a record has the golden bytes, and they are read") {
  const auto object = ParseItemObject(
      R"({"id":"7","text":"Drill","record":{"name":"Drill","cost":"4"},)"
      R"("origin":{"row":true,"weight":90,"edited":["text","-a=b"],"failed":["tags"]}})");
  REQUIRE(object.ok());
  const char* const path = TRIFECTA_SOURCE "/tests/golden/item-body-3-record";
  std::ifstream file(path, std::ios::binary);
  const std::string golden(std::istreambuf_iterator<char>(file), {});
  CHECK(EncodeItem(object->item).bytes() == golden);
  const ItemView item("7", golden);
  CHECK(RecordOf(item) == R"({"name":"Drill","cost":"4"})");
  CHECK(Origin::Of(item) == Origin{0, Origin::kRow, 90, {"text", "-a=b"}, {"tags"}});
}

TEST_CASE("A body with the sources of its edits has the golden bytes, and they are read") {
  const std::string members =
      R"("id":"7","text":"Drill","tags":["c=4"],"record":{"name":"Drill","cost":"4"},)"
      R"("origin":{"edited":["+c=4"],"sources":["tags=c=cost"]})";
  const auto object = ParseItemObject('{' + members + '}');
  REQUIRE(object.ok());
  std::ifstream file(TRIFECTA_SOURCE "/tests/golden/item-body-3-sources", std::ios::binary);
  const std::string golden(std::istreambuf_iterator<char>(file), {});
  CHECK(EncodeItem(object->item).bytes() == golden);
  std::string written;
  AppendItemMembers(&written, {"7", golden}, std::nullopt);
  AppendRecordMembers(&written, {"7", golden});
  CHECK(written == members);
}

TEST_CASE("A body with named details has the golden bytes, and they are read") {
  const std::string members =
      R"("id":"7","text":"Dune","details":"Herbert epic saga 4","named_details":)"
      R"({"author":"Herbert","genres":["epic","saga"],"cost":"4"},)"
      R"("origin":{"cut":true,"private_details":["cost"]})";
  const auto object = ParseItemObject('{' + members + '}');
  REQUIRE(object.ok());
  std::ifstream file(TRIFECTA_SOURCE "/tests/golden/item-body-3-details", std::ios::binary);
  const std::string golden(std::istreambuf_iterator<char>(file), {});
  CHECK(EncodeItem(object->item).bytes() == golden);
  std::string written;
  AppendItemMembers(&written, {"7", golden}, std::nullopt);
  AppendRecordMembers(&written, {"7", golden});
  CHECK(written == members);
}

TEST_CASE("The members of an item may follow an origin that has a list") {
  const auto object = ParseItemObject(
      R"({"origin":{"edited":["=a"]},"record":{},"named_details":{"a":"b"},"text":"Dune"})");
  REQUIRE(object.ok());
  CHECK(object->item.text == "Dune");
  CHECK(CopyOfDetails(object->item) == std::vector<Detail>{{"a", "b"}});
}

TEST_CASE("A body with a location has the golden bytes, and they are read") {
  std::ifstream file(TRIFECTA_SOURCE "/tests/golden/item-body-3-location", std::ios::binary);
  const std::string golden(std::istreambuf_iterator<char>(file), {});
  const auto object = ParseItemObject(
      R"({"id":7,"text":"Sydney","location": { "lon": 1.5120732e2 , "lat": -33.86785 } })");
  REQUIRE(object.ok());
  CHECK(EncodeItem(object->item).bytes() == golden);
  CHECK(ItemView("7", golden).location() == Location{-338'678'500, 1'512'073'200});
}

TEST_CASE("An item or patch with an invalid location is refused by name") {
  for (const char* location :
       {"{}", "[1,2]", R"("1,2")", "5", R"({"lat":1})", R"({"lat":1,"lng":2})",
        R"({"lat":1,"lat":2})", R"({"lat":1,"lon":2,"alt":3})", R"({"lat":"1","lon":2})",
        R"({"lat":null,"lon":2})", R"({"lat":90.1,"lon":2})", R"({"lat":1,"lon":-181})"}) {
    const std::string json = StrCat(R"({"id":7,"text":"a","location":)", location, "}");
    CAPTURE(json);
    CHECK(ParseItemObject(json).status().message().starts_with(R"("location")"));
    CHECK(ParseItemPatch(json).status().code() == StatusCode::kInvalidItem);
  }
}

TEST_CASE("The location of a record is read in the forms that other programs write") {
  const auto fields = RecordRules::Of(FieldsOfSetting(R"({"text":"name","location":"at"})"));
  const auto read = [&](const char* json) {
    const auto record = ReadWholeRecord({StrCat(R"({"name":"a","at":)", json, "}")}, fields, true);
    return record.ok() ? StrJoin(record->item.Get(kLocationMember), "") : "invalid";
  };
  for (const char* json :
       {R"("-33.5,70.25")", R"(" -33.5 , 70.25")", R"("-33,5;70,25")", R"("-33,5, 70,25")",
        R"("\u221233,5 70,25")", R"("33.5° S, 70.25° E")", "\"(-33.5, 70.25)\"",
        "\"SRID=4326;POINT (70.25 -33.5)\"", "[-33.5, 70.25]",
        R"({"Latitude":"-33.5","Longitude":{"$numberDouble":"70.25"}})",
        R"([ {"lat":-33.5,"lng":70.25}, {"lat":1,"lng":2}])",
        R"({"type": "Point", "coordinates": [ 70.25, -33.5, 9 ]})"}) {
    CAPTURE(json);
    CHECK(read(json) == "-33.5,70.25");
  }
  for (const char* json : {"null", R"("")", R"("NULL")", "{}", "[ ]", R"({"lat":null,"lng":null})",
                           R"({"type":"LineString","coordinates":[[1,2],[3,4]]})"}) {
    CAPTURE(json);
    CHECK(read(json).empty());
  }
  for (const char* json : {"48.1", "true", R"("New York")", R"("1,2,3")", R"("91,0")", R"("inf,0")",
                           R"("70 E, 33 S")", "[1]", "[[1],[2]]", R"({"lat":1})", R"({"x":1})"}) {
    CAPTURE(json);
    CHECK(read(json) == "invalid");
  }
}

TEST_CASE("Fields hold all of their setting, and nothing else") {
  const std::string setting =
      R"({"id":["a","b"],"text":["c","d"],"weight":"w","aliases":[],"tags":["t=e","f"],"value":"*",)"
      R"("separator":"|","exact":["t"],"split":["f"],"search":"*","hidden":["g"],"discard":["h"],)"
      R"("order":["-i"],"decimal":",","rederive":true})";
  const Fields fields = FieldsOfSetting(setting);
  CHECK(MembersOf(SettingOfFields(fields)).size() == MembersOf(setting).size());
  CHECK((FieldsOfSetting(SettingOfFields(fields)) == fields));
  CHECK(SettingOfFields(FieldsOfSetting(R"({"text":"a","exact":[]})")) ==
        R"({"text":"a","exact":[]})");
}

TEST_CASE("A partial record may move one coordinate, which is checked before the merge") {
  const auto fields = RecordRules::Of(
      FieldsOfSetting(R"({"id":"id","text":"name","location":["y","x"],"value":"*"})"));
  const Item stored = ReadWholeRecord({R"({"id":1,"name":"a","y":1,"x":2})"}, fields, true)->item;
  CHECK(ReadPartialRecord({R"({"id":1,"name":"b","y":3})"}, fields).ok());
  CHECK_FALSE(ReadPartialRecord({R"({"id":1,"y":91})"}, fields).ok());
  const auto merged = [&](std::string_view changes) {
    StoredItem item{stored};
    REQUIRE(MergeRecord({changes}, fields, &item).ok());
    return item.item;
  };
  CHECK(merged(R"({"y":3})").Get(kLocationMember).at(0) == "3,2");
  CHECK(merged(R"({"y":null,"x":null})").fields.empty());
}

TEST_CASE("Patches and blocks keep the unknown fields of a body") {
  const Item item = ItemWithUnknownFields();
  CHECK(AfterPatch(item, R"({"text":"b","aliases":null,"tags":[],"value":2})") ==
        Item{"7", "b", {}, {}, "2", item.fields});
  WordState block = WordState::Blocked({});
  block.value = Remember(WordState::Added({}, 1, EncodeItem(item)));
  CHECK(ItemView("7", RememberedBy(block).value.bytes()).ToItem() == item);
}

TEST_CASE("An item whose members do not fit one entry together is invalid") {
  Item item{"7", "a"};
  item.Set(UnlistedMember(100, ItemMember::kString), {std::string(kEntryValueBytesMax - 50, 'x')});
  CHECK(ValidateItem(item).ok());
  const std::string patch = StrCat(R"({"text":")", std::string(50, 'a'), "\"}");
  CHECK(ApplyItemPatch({"7", EncodeItem(item).bytes()}, *ParseItemPatch(patch, item.id)->patch)
            .status()
            .code() == StatusCode::kInvalidItem);
}

TEST_CASE("What a patch removes from a value does not count toward its limit") {
  const std::string patch =
      StrCat(R"({"value":{")", std::string(kItemValueBytesMax, 'k'), "\":null}}");
  CHECK(AfterPatch({"7", "a"}, patch).value == "{}");
}

}  // namespace
}  // namespace trifecta
