#include "cmd/cli/command.h"
#include "cmd/lifetime_options.h"
#include "cmd/words.h"
#include "storage/base/nfc.h"
#include "storage/base/text.h"
#include "storage/base/weight.h"
#include "storage/json/json_source.h"
#include "storage/record/item_patch.h"
#include "storage/record/named_details.h"

namespace trifecta::cmd {
namespace {

// Adds null for each NAME= to the JSON `numbers`, which may be empty.
std::string WithRemovedNumbers(const Arguments& arguments, std::string_view numbers) {
  JsonWriter json;
  json.BeginObject();
  for (const MemberText& one : MembersOf(numbers)) json.Key(one.name).Raw(one.value);
  for (const std::string& given : arguments.Values(kNumbersMember.option.key())) {
    if (given.ends_with('=')) json.Key(given.substr(0, given.size() - 1)).Null();
  }
  return json.EndObject().Take();
}

Result<std::string> PatchOfArguments(const Context& context) {
  const Arguments& arguments = context.arguments();
  TRIFECTA_RETURN_IF_ERROR(CheckValueOptions(arguments));
  JsonWriter json;
  json.BeginObject();
  if (arguments.Has("text")) json.Key("text").String(arguments.Value("text"));
  if (arguments.Has("weight")) {
    const Result<uint64_t> weight = ParseWeight(arguments.Value("weight"));
    if (!weight.ok()) return weight.status().WithContext("option --weight");
    json.Key("weight").Number(*weight);
  }
  const Result<Lifetime> lifetime = LifetimeOf(arguments);
  if (!lifetime.ok()) return lifetime.status();
  if (lifetime->ttl != 0) json.Key("ttl").Number(lifetime->ttl);
  if (arguments.Value("ttl") == "never") json.Key("ttl").Null();
  if (arguments.Has("no-value")) json.Key("value").Null();
  if (arguments.Has("value")) {
    const Result<std::string> value = ValueOfArguments(context);
    if (!value.ok()) return value.status().WithContext("option --value");
    json.Key("value").Raw(*value);
  }
  for (const ItemMember& member : kItemMembers) {
    if (!arguments.Has(member.option.key())) continue;
    ItemObject part;
    TRIFECTA_RETURN_IF_ERROR(ReadMemberOption(arguments, member, &part.item));
    std::string content(JsonMember(ItemJson(part), member.name));
    if (member == kNumbersMember) content = WithRemovedNumbers(arguments, content);
    json.Key(member.name).Raw(content.empty() ? "null" : content);
  }
  if (arguments.Has("detail")) {
    const Result<std::vector<Detail>> details = DetailsOfArguments(arguments);
    if (!details.ok()) return details.status();
    std::vector<std::string_view> names;
    json.Key(kNamedDetailsName).BeginObject();
    for (const Detail& first : *details) {
      if (std::ranges::count(names, first.name) > 0) continue;
      json.Key(names.emplace_back(first.name)).BeginArray();
      for (const Detail& one : *details) {
        if (one.name == first.name) json.String(one.text);
      }
      json.EndArray();
    }
    json.EndObject();
  }
  std::vector<std::string> added = arguments.Values("add-tag"), removed;
  for (const std::string& tag : arguments.Values("remove-tag")) {
    removed.push_back(tag);
    // As `load` stores it.
    if (const std::string composed = InNfc(tag); composed != tag && ValidateTag(composed).ok())
      removed.push_back(composed);
  }
  for (const auto& [member, tags] :
       {std::pair("add_tags", &added), std::pair("remove_tags", &removed)}) {
    if (!tags->empty()) json.Key(member).Strings(*tags);
  }
  std::string patch = json.EndObject().Take();
  if (patch != "{}") return patch;
  return InvalidArgument(
      "nothing to update; give --text, --weight, --details, --detail, --ttl, --expires, "
      "--value, --value-json, --no-value, "
      "--add-tag or --remove-tag");
}

}  // namespace

int RunUpdate(Context& context) {
  Output& out = context.out();
  const std::string& id = context.arguments().positional[0];
  const Result<std::string> patch = PatchOfArguments(context);
  if (!patch.ok()) return context.FailUsage(patch.status());
  if (const Status valid = ParseItemPatch(*patch, id).status(); !valid.ok()) {
    return out.Fail(
        {kExitRefused, "invalid_item", StrCat(Quoted(id), ": ", Escaped(valid.message())), ""});
  }
  const bool fits_word = ParseWordPatch(*patch, id).ok();
  if (!fits_word && context.settings().collection.empty()) {
    return context.FailUsage(
        InvalidArgument("the default collection holds words, which have only a weight, a value of "
                        "up to 4 KiB and an expiry; to change an item, add -C NAME"));
  }
  const Result<bool> items = fits_word ? context.HoldsItems() : true;
  if (!items.ok()) return context.FailCall();
  const auto item = context.client().Update(id, *patch, *items);
  if (!item.ok()) return context.FailCall();
  if (out.json()) {
    JsonWriter missing;
    missing.BeginObject()
        .Key(*items ? "id" : "word")
        .String(id)
        .Key("found")
        .Bool(false)
        .EndObject();
    out.Data(item->value_or(missing.Take()) + "\n");
  } else {
    out.Note(item->has_value() ? "1 updated" : StrCat(Quoted(id), " was not found, or is blocked"));
  }
  return item->has_value() ? kExitDone : kExitNo;
}

}  // namespace trifecta::cmd
