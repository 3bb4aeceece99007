#include "net/table/record_writes.h"

#include <algorithm>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "net/item_patch.h"
#include "net/table/json_fields.h"
#include "storage/base/text.h"

namespace trifecta::net {
namespace {

std::string_view WithoutFlagAdvice(std::string_view message) {
  const size_t flag = message.find(" --");
  return flag == std::string_view::npos ? message : message.substr(0, message.rfind("; ", flag));
}

// Unlike a merge patch, this replaces a nested object as a whole, and stores null.
std::string WithMembersReplaced(std::string_view object, std::string_view changes) {
  std::vector<MemberText> members;
  std::map<std::string, size_t> places;
  for (const std::string_view source : {object, changes}) {
    for (MemberText& member : MembersOf(source)) {
      const size_t place = places.try_emplace(member.name, members.size()).first->second;
      members.resize(places.size());
      members[place] = std::move(member);
    }
  }
  std::string json = "{";
  for (const MemberText& member : members) {
    StrAppend(&json, json.size() > 1 ? "," : "", member.quoted_name, ':', member.value);
  }
  return std::move(json) + '}';
}

// The tags that another kind of write has given the item.
std::vector<std::string> UnmappedTags(const Item& item, const Fields& fields) {
  const auto name_of = [](std::string_view tag) { return tag.substr(0, tag.find('=')); };
  std::vector<std::string> tags = item.tags;
  std::erase_if(tags, [&](const std::string& tag) {
    return std::ranges::count(fields.members[kTagsMember], name_of(tag), name_of) > 0;
  });
  if (tags.empty()) return tags;
  // A field may also give tags without a name.
  if (const Result<ItemObject> former = ReadWholeRecord(item.value, fields, true); former.ok()) {
    for (const std::string& tag : former->item.tags) std::erase(tags, tag);
  }
  return tags;
}

// One coordinate may come without the other, which the stored record has.
Result<ItemObject> ReadGivenMembers(std::string_view object, const Fields& fields) {
  if (fields.members[kLocationMember].empty()) return ReadWholeRecord(object, fields, false);
  Fields rest = fields,
         located{.word = fields.word, .id = fields.id, .items = true, .patches = true};
  located.members[kLocationMember].swap(rest.members[kLocationMember]);
  const Result<ItemObject> checked = ReadWholeRecord(object, located, false);
  return checked.ok() ? ReadWholeRecord(object, rest, false) : checked.status();
}

}  // namespace

Result<ItemObject> ReadWholeRecord(std::string_view object, const Fields& fields, bool needs_text,
                                   const NoteSink& note) {
  Result<ItemObject> record = ItemOfRecord(object, fields, [&note](std::string_view sentence) {
    if (note) note(WithoutFlagAdvice(sentence));
  });
  if (!record.ok()) {
    return Status(record.status().code(),
                  std::string(WithoutFlagAdvice(record.status().message())));
  }
  if (needs_text && record->item.text.empty())
    return Status(StatusCode::kInvalidItem, StrCat("no text in \"", fields.word, '"'));
  return record;
}

Result<ItemObject> ReadPartialRecord(std::string_view object, const Fields& fields) {
  Result<ItemObject> record = ReadGivenMembers(object, fields);
  if (!record.ok()) return record;
  Result<std::string> members = ParseValue(object, kValueMember);
  if (!members.ok()) return members.status();
  for (const MemberText& member : MembersOf(*members)) {
    if (member.name == fields.weight && member.value == "null") record->weight = 0;
  }
  const auto patch = std::make_shared<ItemPatch>();
  patch->text = std::move(*members);
  record->patch = patch;
  record->item = {record->item.id, record->item.text};
  return record;
}

Result<Item> MergeRecord(Item stored, std::string_view members, Fields fields) {
  fields.weight = kNoWeightField;
  Result<ItemObject> merged =
      ReadWholeRecord(WithMembersReplaced(stored.value, members), fields, true);
  if (!merged.ok()) return merged.status();
  Item& derived = merged->item;
  for (std::string& tag : UnmappedTags(stored, fields)) {
    if (std::ranges::count(derived.tags, tag) == 0) derived.tags.push_back(std::move(tag));
  }
  stored.text = derived.text;
  for (const ItemMember& member : kItemMembers) {
    if (member == kValueMember || !fields.members[member].empty())
      stored.Set(member, derived.Get(member));
  }
  TRIFECTA_RETURN_IF_ERROR(ValidateItem(stored));
  return stored;
}

}  // namespace trifecta::net
