#include "cmd/load/load_fields.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "cmd/load/plan_notes.h"
#include "cmd/load/role_flags.h"
#include "storage/base/origin.h"
#include "storage/base/text.h"
#include "storage/json/json_source.h"
#include "storage/record/derive.h"
#include "storage/record/fields_history.h"
#include "storage/record/fields_setting.h"
#include "storage/record/veil.h"

namespace trifecta::cmd {

namespace {

Result<std::string> CheckedFields(const std::string& setting) {
  const Result<JsonValue> json = ParseJson(setting);
  return json.ok() ? net::kFieldsSetting.Parse(*json) : json.status();
}

}  // namespace

LoadFields::LoadFields(Context* context, const LoadOptions& options, Note note)
    : context_(*context),
      options_(options),
      note_(std::move(note)),
      stored_(options.target.collection ? options.target.collection->fields() : "") {}

std::string LoadFields::SettingOver(std::string_view stored) const {
  std::string setting = roles_.empty() ? std::string(stored) : roles_;
  if (options_.fields.has_policy()) {
    Fields policy = options_.fields;
    policy.AdoptPolicyOf(FieldsOfSetting(stored));
    const std::string lists = SettingOfFields(policy);
    for (const std::string_view name : {"search", "hidden", "discard"})
      setting = WithMember(setting, name, JsonMember(lists, name));
  }
  return setting;
}

std::optional<Error> LoadFields::Choose(const Inputs& inputs) {
  const bool has_policy = options_.fields.has_policy();
  unsearched_ = inputs.unsearched();
  offered_ = inputs.offered();
  if (options_.target.history.is_first || (has_policy && stored_.empty()))
    roles_ = inputs.setting();
  const Result<std::string> text =
      roles_.empty() && !has_policy ? stored_ : CheckedFields(SettingOver(stored_));
  if (text.ok()) {
    if (*text != stored_) chosen_ = *text;
  } else if (has_policy) {
    return Error{kExitUsage, "usage",
                 "the collection cannot take these fields: " + Escaped(text.status().message()),
                 "Nothing was sent. Name other columns."};
  } else if (!options_.dry_run) {
    note_("the collection cannot remember these columns, so repeat the flags in later loads: " +
          Escaped(text.status().message()));
  }
  // Items in the form of the API name their own parts.
  if (setting().empty() || !text.ok() || (roles_.empty() && !options_.fields.has_column_flags()))
    return std::nullopt;
  for (const std::string& chosen : inputs.all_chosen()) {
    if (auto refused = RefuseNewRoles(FieldsOfSetting(chosen), true, FieldsOfSetting(setting()),
                                      context_.settings().collection, options_))
      return refused;
  }
  return std::nullopt;
}

std::shared_ptr<const RecordRules> LoadFields::InForce() const {
  if (setting().empty()) return nullptr;
  const LoadTarget& target = options_.target;
  return Mapping{.fields = setting(),
                 .splits_tags = target.splits_tags,
                 .search_gives_aliases = target.search_gives_aliases,
                 .gives_leaves = target.gives_leaves}
      .Parse();
}

bool LoadFields::KeepsStaleItems() const {
  const std::optional<net::CollectionInfo>& collection = options_.target.collection;
  return collection && options_.target.keeps_records &&
         (collection->settings.contains(net::kWithheldSetting.name) ||
          collection->settings.contains(net::kStaleItemsSetting.name)) &&
         !Derives(*collection, &context_.client());
}

bool LoadFields::Create() {
  net::CollectionInfo collection{context_.settings().collection,
                                 {{"type", "items"}, {"ranking", "relevance"}}};
  if (!chosen_.empty()) collection.settings["fields"] = chosen_;
  net::Client& client = context_.client();
  while (!client.CreateCollection(collection).ok()) {
    // A concurrent load may have stored other fields.
    if (client.problem().http_status != 409 || options_.fields.has_policy() ||
        collection.settings.erase("fields") == 0)
      return false;
  }
  return true;
}

SettingsFor LoadFields::Changes() const {
  if (chosen_.empty() || !options_.target.collection || options_.dry_run) return nullptr;
  return [this](const net::CollectionInfo& present) {
    const std::string wanted = SettingOver(present.fields().empty() ? stored_ : present.fields());
    const Result<std::string> setting = CheckedFields(wanted);
    // The fields have changed meanwhile, and conflict with the flags. The node says how.
    if (!setting.ok()) return net::SettingValues{{"fields", wanted}};
    const std::string policy = options_.fields.clears_exact
                                   ? WithMember(present.fields(), "exact", "")
                                   : std::string(present.fields());
    return net::SettingValues{{"fields", KeepingPolicy(*setting, policy)}};
  };
}

SettingsFor LoadFields::ChangesWithReads() const {
  if (stored_.empty()) return Changes();
  return [this, changes = Changes()](const net::CollectionInfo& present) {
    net::SettingValues values = changes ? changes(present) : net::SettingValues();
    NoteFormerReads(setting(), present, &values);
    return values;
  };
}

RenewBasis LoadFields::BasisRenewal() const {
  const std::shared_ptr<const RecordRules> fields = InForce();
  if (!fields || (options_.target.keeps_records && !fields->discards_all()) ||
      options_.op == net::BulkOp::kDelete || options_.dry_run || options_.atomic)
    return nullptr;
  return [this](net::Client* client) {
    net::Scope& scope = client->mutable_scope();
    const Result<net::CollectionInfo> shown = client->ShowCollection(scope.collection, true);
    // A count needs every partition, and the load may not.
    if (!shown.ok()) return;
    FieldsHistory history("");
    history.NoteChange(setting(), 1, shown->fields(), 2);
    history.NoteRoles(setting(), shown->fields(), false, 2);
    const bool reads_less =
        !history.AllReads().empty() || history.LostBy(shown->fields()).revision != 0;
    scope.basis = reads_less ? "none" : shown->basis;  // which the node then refuses
  };
}

bool LoadFields::Store() {
  if (!Changes()) {
    if (options_.names_policy && options_.target.collection && !options_.dry_run)
      AwaitLeases(&context_.client(), options_.target.collection->name);
    return true;
  }
  const std::string& name = context_.settings().collection;
  if (!ChangeSettings(&context_.client(), name, ChangesWithReads())) return false;
  if (const auto changed = context_.client().FindCollection(name); changed.ok() && *changed) {
    if (std::string note = WithheldNote(**changed); !note.empty()) note_(std::move(note));
  }
  return true;
}

void LoadFields::DescribeVisible(const ItemObject& first) const {
  constexpr size_t kListedMax = 30;
  const RecordRules fields = *Mapping{chosen_, false, true}.Parse();
  const Veil veil({chosen_, false, true}, true);
  const Value body = EncodeItem(first.item);
  Item shown = veil.Cover(ItemView(first.item.id, body.bytes())).value_or(first.item);
  SetOrigin({}, "", &shown);
  shown.set_field(kDetailNamesField, "");
  note_("visitors see the first item as " +
        Escaped(ItemJson({shown, veil.hides_weights() ? std::nullopt : first.weight})));
  std::vector<std::string> labels;
  for (const std::string& name : fields.Columns()) {
    std::string label =
        ParseDecimal<size_t>(name) ? StrCat("column ", name) : StrCat('\'', Escaped(name), '\'');
    if (!AnyCovers(fields.hidden, name) && std::ranges::count(labels, label) == 0)
      labels.push_back(std::move(label));
  }
  note_(fields.whole_record
            ? StrCat("visitors can see every column", veil.hides_any() ? " that is not hidden" : "")
            : "visitors can see only " + ListAtMost(labels, kListedMax));
}

void LoadFields::Describe(std::string_view item) const {
  if (!options_.target.history.creates || chosen_.empty()) return;
  Result<ItemObject> first = ParseItemObject(item, {}, true);
  if (first.ok() && first->item.text.empty() && !RecordOf(first->item).empty() &&
      !DeriveLine(*Mapping{chosen_, false, true}.Parse(), IgnoreNote, Leniency::kOptional, &*first)
           .ok())
    return;
  // The API's own items show all that they have.
  if (!first.ok() || (RecordOf(first->item).empty() && !options_.fields.has_policy())) return;
  // A person has seen the table of the roles.
  if (options_.prints_json) DescribeVisible(*first);
  if (!Mapping{chosen_, false, true}.Parse()->has_records()) return;
  std::string note = "each item keeps its whole record, so the fields can change later";
  if (!unsearched_.empty()) {
    StrAppend(&note, "; to search '", Escaped(unsearched_),
              "' or another column without the file (visitors do not see it, but can guess it), "
              "run:",
              CommandToAdd("search", {&unsearched_, 1}));
  }
  note_(std::move(note));
  if (offered_.empty()) return;
  note_(StrCat("to show visitors '", Escaped(StrJoin(offered_, "' and '")),
               "', and let them sort and filter by ", offered_.size() == 1 ? "it" : "both",
               ", run:", CommandToAdd(kNumbersMember.name, offered_)));
}

std::string LoadFields::CommandToAdd(std::string_view role,
                                     std::span<const std::string> columns) const {
  std::string command = "\n  trifecta collection fields " + context_.settings().collection;
  for (const std::string& column : columns)
    StrAppend(&command, " --add ", ShellWord(StrCat(role, '=', column)));
  return command + options_.cluster_options;
}

}  // namespace trifecta::cmd
