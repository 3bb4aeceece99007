#include "storage/record/item_patch.h"

#include <algorithm>
#include <forward_list>
#include <memory>
#include <utility>

#include "storage/base/origin.h"
#include "storage/base/text.h"
#include "storage/base/word.h"
#include "storage/json/json_source.h"
#include "storage/record/entry_member.h"
#include "storage/record/fields_setting.h"
#include "storage/record/numbers_json.h"

namespace trifecta {
namespace {

Status CheckPatchNames(dom::object object, std::string_view text) {
  static constexpr auto kNames = ItemNamesAnd("add_tags", "remove_tags");
  size_t index = 0;
  const auto quoted = [&] { return MembersOf(text)[index].quoted_name; };
  for (auto given = object.begin(); given != object.end(); ++given, ++index) {
    if (std::ranges::count(kNames, given.key()) == 0) {
      return InvalidArgument(StrCat("unknown member ", quoted(), ": a patch has ",
                                    StrJoin(kNames, ", "), "; put other data in \"value\""));
    }
    for (auto later = given; ++later != object.end();) {
      if (later.key() != given.key()) continue;
      return InvalidArgument(StrCat("the member ", quoted(), " is given twice"));
    }
  }
  return Status::Ok();
}

// New contents go to the item of `record`.
Status ReadChange(const EntryMember& given, ItemObject* record, ItemPatch* patch) {
  const ItemMember* const member =
      given.name == "ttl" ? &kExpiresMember : FindItemMember(given.name);
  if (member != nullptr) patch->names[*member] = true;
  if (given.value.is_null()) {
    if (given.name == "weight") record->weight = 0;
    return Status::Ok();
  }
  if (given.name == "add_tags" || given.name == "remove_tags") {
    std::vector<std::string>& tags =
        given.name == "add_tags" ? patch->add_tags : patch->remove_tags;
    TRIFECTA_RETURN_IF_ERROR(given.ReadStrings(&tags));
    for (const std::string& tag : tags) TRIFECTA_RETURN_IF_ERROR(ValidateTag(tag));
    return Status::Ok();
  }
  if (member == &kNumbersMember)
    (void)ParseNumbers(WithoutJsonSpace(given.source()), &patch->number_changes.emplace());
  if (member == nullptr || member->type != ItemMember::kJson) return given.Read(record);
  const std::string json = CompactJson(given.source());
  record->item.Set(*member, {json});
  // What it removes does not count toward the limit.
  return json.size() <= member->bytes_max ? Status::Ok()
                                          : CheckJsonSize(*member, MergePatch({}, json));
}

Status ReadDetailChanges(dom::object root, ItemPatch* patch, Item* parts) {
  if (root[kNamedDetailsName].error() != simdjson::SUCCESS) return Status::Ok();
  Result<std::vector<Detail>> details = ParseNamedDetails(root);
  if (!details.ok()) return details.status();
  const bool has_joined = std::exchange(patch->names[kDetailsMember], true);
  TakeNamedDetails(root, *details, parts);
  if (!root[kNamedDetailsName].is_object() ||
      (has_joined && parts->field(kDetailNamesField).empty()))
    return Status::Ok();
  if (has_joined) details->emplace_back();  // which also replaces the details without a name
  patch->detail_changes = std::move(*details);
  return Status::Ok();
}

std::string PatchedNumbers(std::string_view stored, const ItemPatch& patch) {
  std::vector<NamedNumber> numbers = NumbersIn(patch.parts.field(kNumbersMember.number));
  VisitNumbers(stored, [&](const NamedNumber& one) {
    if (std::ranges::count(*patch.number_changes, one.name) == 0) numbers.push_back(one);
  });
  return EncodeNumbers(std::move(numbers));
}

void ChangeTags(const ItemPatch& patch, std::vector<std::string>* tags) {
  for (const std::string& tag : patch.remove_tags) std::erase(*tags, tag);
  for (const std::string& tag : patch.add_tags) {
    if (std::ranges::count(*tags, tag) == 0) tags->push_back(tag);
  }
}

}  // namespace

std::string MergePatch(std::string_view target, std::string_view patch) {
  if (!patch.starts_with('{')) return std::string(patch);
  std::vector<MemberText> members = MembersOf(target);
  std::forward_list<std::string> merged;  // owns the values that have changed
  for (const MemberText& change : MembersOf(patch)) {
    const auto is_changed = [&](const MemberText& one) { return one.name == change.name; };
    if (change.value == "null") {
      std::erase_if(members, is_changed);
      continue;
    }
    if (std::ranges::none_of(members, is_changed)) members.emplace_back(change).value = {};
    // Of repeated names, most readers use the last.
    std::string_view& value = std::find_if(members.rbegin(), members.rend(), is_changed)->value;
    value = merged.emplace_front(MergePatch(value, change.value));
  }
  std::string json = "{";
  json.reserve(target.size() + patch.size());
  for (const MemberText& member : members) {
    StrAppend(&json, json.size() > 1 ? "," : "", member.quoted_name, ':', member.value);
  }
  return std::move(json) + '}';
}

Result<ItemObject> ParseItemPatch(std::string_view text, std::string_view known_id) {
  if (text.size() > kPatchBytesMax) {
    return Status(StatusCode::kInvalidItem, StrCat("the patch has ", text.size(),
                                                   " bytes, and the limit is ", kPatchBytesMax));
  }
  const auto patch = std::make_shared<ItemPatch>();
  patch->text = text;
  ItemObject record{.item{}, .patch = patch};
  Item& item = record.item;
  bool names_sources = false;
  const auto read = [&](dom::element root) -> Status {
    if (!root.is_object()) return InvalidArgument(R"(not an object: expected {"value": {...}})");
    TRIFECTA_RETURN_IF_ERROR(CheckPatchNames(root, text));
    if (known_id.empty() && (root["id"].error() != simdjson::SUCCESS || root["id"].is_null())) {
      return {StatusCode::kInvalidItem, "the patch has no \"id\""};
    }
    const auto has = [&root](std::string_view name) {
      return root[name].error() == simdjson::SUCCESS;
    };
    names_sources = root["origin"]["sources"].error() == simdjson::SUCCESS;
    if (!root["record"].is_object() &&
        (has("record") || (has("origin") && !has(kNamedDetailsName) && !names_sources)))
      return {StatusCode::kInvalidItem,
              R"(in a patch, "record" must be an object, and "origin" needs it)"};
    size_t index = 0;
    for (const dom::key_value_pair given : dom::object(root)) {
      TRIFECTA_RETURN_IF_ERROR(
          ReadChange({given.key, given.value, text, index++}, &record, patch.get()));
    }
    TRIFECTA_RETURN_IF_ERROR(ReadDetailChanges(root, patch.get(), &item));
    TRIFECTA_RETURN_IF_ERROR(TakeKnownId(known_id, &item));
    patch->record = item.field(kRecordField);
    patch->is_row = Origin::Of(item).Has(Origin::kRow);
    patch->sources = Origin::Of(item).sources;
    SetOrigin({}, "", &item);
    return root["text"].is_null() ? MissingItemText() : ValidateItemParts(item);
  };
  TRIFECTA_RETURN_IF_ERROR(NameItemOfValue(WithDocument(text, std::cref(read)), known_id, item));
  if (!patch->add_tags.empty()) {
    Item certain = item;  // the parts that every patched item has
    ChangeTags(*patch, &certain.tags);
    TRIFECTA_RETURN_IF_ERROR(ValidateItemParts(certain));
  }
  patch->has_only_record = !patch->record.empty() && item.text.empty() && !record.weight &&
                           std::ranges::count(patch->names, true) == 0 && patch->add_tags.empty() &&
                           patch->remove_tags.empty();
  if (!names_sources && (patch->record.empty() || patch->has_only_record)) patch->sources.emplace();
  patch->ttl = record.ttl;
  patch->parts = std::exchange(item, {item.id, item.text});
  return record;
}

std::string WithSources(std::string_view patch, std::string_view sources) {
  const std::string_view origin = JsonMember(patch, "origin");
  return WithMember(patch, "origin",
                    WithMember(origin.empty() ? "{}" : origin, "sources", sources));
}

Result<ItemObject> ParseWordPatch(std::string_view text, std::string_view known) {
  Result<ItemObject> word = ParseWordRecord(text, known);
  if (!word.ok()) return word;
  if (word->increment || word->blocked)
    return InvalidArgument(R"(a patch of a word has "weight", "value", "expires" and "ttl")");
  TRIFECTA_RETURN_IF_ERROR(ValidateWord(word->item.id));
  const std::string parts =
      WordJson({"", {}, {}, word->item.value, {}, word->lifetime(), word->removed});
  const Result<ItemObject> item = ParseItemPatch(WithMember(parts, "word", ""), word->item.id);
  if (!item.ok()) return item;
  word->patch = item->patch;
  return word;
}

Result<Item> ApplyItemPatch(const ItemView& item, const ItemPatch& patch) {
  Item patched = item.ToItem();
  patched.set_field(kInternalNumbersField, "");
  if (!patch.parts.text.empty()) patched.text = patch.parts.text;
  for (const ItemMember& member : kItemMembers) {
    if (!patch.names[member]) continue;
    if (member == kDetailsMember) {
      patch.detail_changes ? MergeNamedDetails(*patch.detail_changes, &patched)
                           : patched.Copy(member, patch.parts);
      continue;
    }
    if (member == kNumbersMember && patch.number_changes) {
      patched.set_field(member.number, PatchedNumbers(item.numbers(), patch));
      continue;
    }
    std::vector<std::string> strings = patch.parts.Get(member);
    if (member.type == ItemMember::kJson && !strings.empty()) {
      std::string_view stored;
      item.ForEach(member, [&stored](std::string_view json) { stored = json; });
      strings[0] = MergePatch(stored, strings[0]);
      TRIFECTA_RETURN_IF_ERROR(CheckJsonSize(member, strings[0]));
    }
    patched.Set(member, std::move(strings));
  }
  ChangeTags(patch, &patched.tags);
  if (!RecordOf(item).empty()) NoteEdits(item.ToItem(), &patched);
  if (!item.field(kRecordField).empty() && RecordOf(patched).empty()) {
    return Status(
        StatusCode::kInvalidItem,
        StrCat("the item and its kept record would have more than ", kItemBodyBytesMax,
               " bytes together; write a smaller part, or list large members in \"discard\""));
  }
  TRIFECTA_RETURN_IF_ERROR(ValidateItem(patched));
  return patched;
}

}  // namespace trifecta
