// Every row of the table of item members, and tagged fields that no row has.
#include <fstream>
#include <iterator>
#include <string>
#include <vector>

#include "net/item_patch.h"
#include "net/protocol_version.h"
#include "storage/base/remembered.h"
#include "tests/support/catch.h"
#include "tests/support/member_samples.h"

namespace trifecta::net {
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
    const std::string text(member.string_bytes_max + 1, 'b');
    const std::string json = StrCat(R"({"id":7,"text":"a",)", test::MemberJson(member, text), "}");
    CHECK(ParseItemObject(json).status().message().starts_with(member.one));
    CHECK(ParseItemPatch(json).status().ToString() == ParseItemObject(json).status().ToString());
  }
}

TEST_CASE("An item and a patch need the protocol of their newest member") {
  for (const ItemMember& member : kItemMembers) {
    CAPTURE(member.name);
    CHECK(member.needs.protocol <= kProtocolVersion);
    Item item{"7", "a"};
    item.Set(member, {test::MemberText(member, std::string(member.needs_above_bytes + 1, '1'))});
    CHECK(ProtocolNeedOf(item).feature == member.needs.feature);
    const auto removal = ParseItemPatch(StrCat("{\"", member.name, "\":null}"), "7");
    CHECK(ProtocolNeedOf(*removal->patch).protocol ==
          std::max(member.needs.protocol, kUpdateProtocol));
  }
  CHECK(ProtocolNeedOf(Item{"7", "a", {}, {std::string(64, 't')}}).protocol == 1);
  CHECK(ProtocolNeedOf(Item{"7", "a", {}, {std::string(65, 't')}}).protocol == 3);
  CHECK(ProtocolNeedOf(ItemWithUnknownFields()).protocol == 4);
}

TEST_CASE("An item needs protocol 4 and a tagged body only beyond the limits of release 0.3.0") {
  Item item{"7", "a", {}, std::vector(16, std::string(64, 't')), std::string(4096, '1')};
  CHECK(ProtocolNeedOf(item).protocol == 1);
  CHECK(EncodeItem(item).bytes()[0] == kItemBodyMark);
  SECTION("more tags") { item.tags.assign(17, "t"); }
  SECTION("longer tags") { item.tags[0] += 't'; }
  SECTION("a longer value") { item.value += '1'; }
  CHECK(ProtocolNeedOf(item).protocol == 4);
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
}  // namespace trifecta::net
