#include "storage/import/item_line.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "storage/base/item.h"
#include "storage/base/origin.h"
#include "storage/base/text.h"
#include "storage/json/json_source.h"
#include "storage/record/json_fields.h"
#include "storage/record/named_details.h"

namespace trifecta {
namespace {

bool NamesMember(std::string_view object, std::string_view name) {
  const auto is_quoted = [&](size_t at) { return object[at - 1] == '"'; };
  size_t at = object.find(name, 1);
  while (at < object.size() && !is_quoted(at)) at = object.find(name, at + 1);
  return (at < object.size() || object.find("\\u00") < object.size()) &&
         std::ranges::count(MembersOf(object), name, &MemberText::name) > 0;
}

bool NamesTaggedMember(std::string_view object) {
  return NamesMember(object, "ttl") || NamesMember(object, kNamedDetailsName) ||
         std::ranges::any_of(kTaggedMembers, [object](const ItemMember& member) {
           return NamesMember(object, member.name);
         });
}

bool IsDumpOf(const ItemObject& object, std::string_view value) {
  // No user's own record has this name, which came after loads had learned to read those.
  if (!object.item.field(kDetailNamesField).empty() && NamesMember(value, kNamedDetailsName))
    return true;
  return object.weight && !object.increment && object.ttl == 0 &&
         (object.item.field(kRecordField).empty() || NamesMember(value, "origin")) &&
         (!object.item.text.empty() || object.item.fields.empty()) && NamesMember(value, "id");
}

// The item, if a load reads `value` as the API does.
std::optional<ItemObject> ParseApiItem(std::string_view value) {
  Result<ItemObject> object = ParseItemObject(value);
  if (!object.ok()) return std::nullopt;
  if ((!object->item.fields.empty() || NamesTaggedMember(value)) && !IsDumpOf(*object, value))
    return std::nullopt;
  return std::move(*object);
}

// Finds the role of each member of one valid JSON object.
class ItemMembers {
 public:
  ItemMembers(std::string_view object, const RecordRules& fields,
              std::span<const std::string> named)
      : object_(object),
        fields_(fields),
        members_(MembersOf(object)),
        named_(named),
        is_dumped_(HasDumpedMembers(object)) {}

  Status Convert(const NoteSink& note, ItemObject* entry) {
    std::string_view name = fields_.word, parent;
    if (name.empty()) name = Exact("text").empty() && !Find("word").empty() ? "word" : "text";
    // Whether the object has the API's form, so that its members have the API's meanings.
    const bool is_native = fields_.word.empty() && (name == "text" || fields_.items);
    record_.text = {name, Find(name, &parent)};
    if (record_.text.content.find_first_of("tf") == 0) {
      return {StatusCode::kInvalidItem, StrCat('"', name, "\": not a string or a number")};
    }
    if (is_native || fields_.items) AddOwnMembers();
    TRIFECTA_RETURN_IF_ERROR(ApplyFields(members_, fields_, note, &record_));
    if (is_native && !fields_.items) {
      TRIFECTA_RETURN_IF_ERROR(CheckOwnArrays());
      NoteForeignMembers(note);
      if (!record_.weight && fields_.weight != kNoWeightField) {
        TRIFECTA_RETURN_IF_ERROR(ReadJsonWeight(Unnamed("weight").content, &record_.weight));
      }
    } else if (fields_.weight.empty()) {
      TRIFECTA_RETURN_IF_ERROR(ReadJsonWeight(
          parent.empty() ? Find("weight") : FindMember(parent, "weight"), &record_.weight));
    }
    TRIFECTA_RETURN_IF_ERROR(ConvertRecord(record_, fields_, note, entry));
    if (has_own_details_ && !entry->item.text.empty()) {
      if (const auto own = ParseApiItem(object_)) entry->item.Copy(kDetailsMember, own->item);
    }
    if (is_dumped_ && !entry->item.text.empty() && !Exact(kNumbersMember.name).empty() &&
        entry->item.field(kNumbersMember.number).empty()) {
      if (const auto own = ParseApiItem(object_)) entry->item.Copy(kNumbersMember, own->item);
    }
    if (is_native) TRIFECTA_RETURN_IF_ERROR(ReadOperation(entry));
    return repeated_;
  }

 private:
  std::string_view Find(std::string_view path, std::string_view* parent = nullptr) {
    const Result<std::string_view> member = FindMember(members_, path, parent);
    if (!member.ok()) repeated_ = member.status();
    return member.ok() ? *member : "";
  }

  std::string_view Exact(std::string_view name) {
    return std::ranges::count(members_, name, &MemberText::name) > 0 ? Find(name) : "";
  }

  // The member, unless a field gives it another role.
  RecordField Unnamed(std::string_view name) {
    const bool is_named =
        fields_.items ? !FindName(named_, name).empty() : std::ranges::count(named_, name) > 0;
    return {name, is_named ? "" : Exact(name)};
  }

  bool IsOwn(const ItemMember& member) const { return is_dumped_ || !member.is_tagged(); }

  void AddOwnMembers() {
    const std::string_view id = fields_.items ? Exact("id") : Unnamed("id").content;
    if (!id.empty()) record_.id = {"id", id};
    for (const ItemMember& member : kItemMembers) {
      // Named fields add to a list, and replace anything else.
      if (member.type != ItemMember::kStrings && !fields_.members[member].empty()) continue;
      if (!IsOwn(member) || fields_.only_named[member]) continue;
      if (member == kDetailsMember) {
        has_own_details_ = FindName(named_, member.name).empty();
      } else if (member != kNumbersMember) {
        record_.members[member].push_back(Unnamed(member.name));
      }
    }
  }

  Status CheckOwnArrays() {
    for (const ItemMember& member : kItemMembers) {
      if (member.type != ItemMember::kStrings || !IsOwn(member)) continue;
      const std::string_view name = member.name, content = Unnamed(name).content;
      if (content.empty() || content.starts_with('[')) continue;
      return {StatusCode::kInvalidItem,
              StrCat('"', name, "\" must be an array of strings, unless you add --items")};
    }
    return Status::Ok();
  }

  Status ReadOperation(ItemObject* entry) {
    if (const std::string_view blocked = Unnamed("blocked").content; !blocked.empty()) {
      if (blocked != "true" && blocked != "false") {
        return InvalidArgument("\"blocked\" is not true or false");
      }
      entry->blocked = blocked == "true";
    }
    return ReadJsonWeight(Unnamed("increment").content, &entry->increment);
  }

  void NoteForeignMembers(const NoteSink& note) const {
    constexpr std::string_view kOwn[] = {"id",        "text",    "weight",
                                         "increment", "blocked", kNamedDetailsName};
    for (const MemberText& member : members_) {
      if (std::ranges::count(named_, member.name) + std::ranges::count(kOwn, member.name) > 0)
        continue;
      if (const ItemMember* known = FindItemMember(member.name)) {
        if (!IsOwn(*known))
          note({StrCat('"', member.name, "\" is ignored without ", known->load_option.flag)});
        continue;
      }
      note(
          {StrCat('"', member.name,
                  R"(" is not a member of an item and is ignored; put it in "value" to keep it)")});
    }
  }

  const std::string_view object_;
  const RecordRules& fields_;
  const std::vector<MemberText> members_;
  const std::span<const std::string> named_;
  const bool is_dumped_;
  Record record_{.is_json = true, .is_item = true};
  bool has_own_details_ = false;  // which keep their names
  Status repeated_;               // a member that is read is given twice
};

}  // namespace

bool IsApiItem(std::string_view value) { return ParseApiItem(value).has_value(); }

bool IsDumpedItem(std::string_view value) {
  const Result<ItemObject> object = ParseItemObject(value);
  return object.ok() && IsDumpOf(*object, value);
}

std::optional<ItemObject> ParseDumpedRecord(std::string_view value) {
  if (value.find(R"("origin")") == std::string_view::npos &&
      value.find(kHiddenByName) == std::string_view::npos)
    return std::nullopt;
  std::optional<ItemObject> object = ParseApiItem(value);
  const bool has_origin =
      object && (!RecordOf(object->item).empty() || Origin::Of(object->item).flags != 0 ||
                 !object->hidden_by.empty());
  return has_origin ? std::move(object) : std::nullopt;
}

bool HasDumpedMembers(std::string_view value) {
  return NamesTaggedMember(value) && (ParseApiItem(value) || ParseLoadedWord(value).ok());
}

bool NamesLifetime(std::string_view value) {
  return NamesMember(value, kExpiresMember.name) || NamesMember(value, "ttl");
}

Result<WordObject> ParseLoadedWord(std::string_view value) {
  Result<WordObject> word = ParseWordObject(value);
  if (!word.ok()) return word;
  const bool is_own = word->lifetime.empty() || !word->value.empty() ||
                      (word->weight && !word->increment && word->lifetime.ttl == 0);
  if (is_own) return word;
  return InvalidArgument("an expiry is read only with --expires-field");
}

bool LooksLikeItem(std::string_view value) {
  if (ParseApiItem(value)) return true;
  const auto json = ParseJson(value);
  return json.ok() && std::holds_alternative<std::string>((*json)["text"].value_) &&
         (*json)["word"].is_null() && (*json)["results"].is_null();
}

Result<ItemLine> ParseItemLine(std::string_view value, const RecordRules& fields,
                               std::span<const std::string> named, const NoteSink& note) {
  if (fields.empty() && !fields.items && !fields.only_named[kExpiresMember]) {
    if (auto object = ParseApiItem(value)) return ItemLine{std::move(*object), true};
    Result<WordObject> word = ParseLoadedWord(value);
    if (word.ok()) return ItemLine{ItemOfWord(std::move(*word))};
  }
  TRIFECTA_RETURN_IF_ERROR(CheckJson(value));
  value = WithoutJsonSpace(value);
  ItemLine line;
  if (value.starts_with('"') && fields.id.empty()) {
    const Record record{.is_json = true, .is_item = true, .text{"text", value}};
    TRIFECTA_RETURN_IF_ERROR(ConvertRecord(record, fields, note, &line.object));
  } else {
    TRIFECTA_RETURN_IF_ERROR(ItemMembers(value, fields, named).Convert(note, &line.object));
  }
  return line;
}

}  // namespace trifecta
