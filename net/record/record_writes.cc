#include "net/record/record_writes.h"

#include <algorithm>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "net/item_patch.h"
#include "net/record/json_fields.h"
#include "net/record/record_tags.h"
#include "storage/base/tags.h"
#include "storage/base/text.h"

namespace trifecta::net {
namespace {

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
  std::vector<std::string> tags = item.tags;
  std::erase_if(tags, [&](const std::string& tag) {
    return std::ranges::count(fields.tags(), NameOfTag(tag), NameOfTag) > 0;
  });
  if (tags.empty()) return tags;
  // A field may also give tags without a name.
  if (const Result<ItemObject> former = ReadWholeRecord(item.value, fields, true); former.ok()) {
    for (const std::string& tag : former->item.tags) std::erase(tags, tag);
  }
  return tags;
}

// One coordinate may come without the other, which the stored record has.
Result<ItemObject> ReadGivenMembers(std::string_view object, const Fields& fields,
                                    const NoteSink& note) {
  if (fields.members[kLocationMember].size() < 2)
    return ReadWholeRecord(object, fields, false, note);
  Fields rest = fields,
         located{.word = fields.word, .id = fields.id, .items = true, .patches = true};
  located.members[kLocationMember].swap(rest.members[kLocationMember]);
  const Result<ItemObject> checked = ReadWholeRecord(object, located, false);
  return checked.ok() ? ReadWholeRecord(object, rest, false, note) : checked.status();
}

}  // namespace

std::string_view WithoutFlagAdvice(std::string_view message) {
  const size_t flag = message.find(" --");
  return flag == std::string_view::npos ? message : message.substr(0, message.rfind("; ", flag));
}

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

Result<ItemObject> ReadPartialRecord(std::string_view object, const Fields& fields,
                                     const NoteSink& note) {
  Result<ItemObject> record = ReadGivenMembers(object, fields, note);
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

Result<Item> MergeRecord(Item stored, std::string_view members, Fields fields,
                         const NoteSink& note) {
  fields.weight = kNoWeightField;
  Result<ItemObject> merged =
      ReadWholeRecord(WithMembersReplaced(stored.value, members), fields, true, note);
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

Status CheckExactTagsStay(const Item& stored, const Item& patched, const Fields& fields) {
  for (const std::string& field : fields.tags()) {
    if (!fields.IsExact(field)) continue;
    const auto contents_in = [&](const Item& item) {
      std::set<std::string> contents;
      for (const std::string& tag : item.tags) {
        if (NameOfTag(tag) == NameOfTag(field)) contents.insert(tag);
      }
      const auto values = FindExactValues(MembersOf(fields.whole_record ? item.value : ""),
                                          FieldPath(kTagsMember, field));
      return std::pair(contents, values.ok() ? *values : values.status().message());
    };
    if (contents_in(stored) == contents_in(patched)) continue;
    return {
        StatusCode::kInvalidItem,
        StrCat("the tag \"", NameOfTag(field), "\" is exact, so a patch cannot change it; write ",
               "the record with another \"", FieldPath(kTagsMember, field), '"')};
  }
  return Status::Ok();
}

}  // namespace trifecta::net
