#include "cmd/backup/restored_settings.h"

#include <algorithm>
#include <string>
#include <utility>

#include "net/api/lasting_lists.h"
#include "storage/base/text.h"
#include "storage/json/json_source.h"
#include "storage/record/field_path.h"
#include "storage/record/fields_setting.h"

namespace trifecta::cmd {
namespace {

// Whether a node may have given it another text than its default, unasked.
bool IsImplied(const net::Setting& setting) {
  return !setting.for_new.empty() || &setting == &net::kTagStringsSetting;
}

bool HasPrivateDetails(const net::SettingValues& settings) {
  return net::kPrivateDetailsSetting.In(settings) == "true";
}

net::SettingValues DifferencesOf(const net::SettingValues& wanted,
                                 const net::CollectionInfo& present, RestoreMode mode) {
  const net::SettingValues& stored = present.settings;
  // A change of the fields may imply one of another setting. In an index, the node would take their
  // hidden paths for the owner's.
  const bool names_implied = net::kFieldsSetting.In(wanted) != present.fields();
  net::SettingValues changes;
  for (const net::Setting& setting : net::kSettings) {
    const bool is_given = wanted.contains(setting.name);
    const bool follows_fields =
        IsImplied(setting) ||
        (is_given && (&setting == &net::kIndexSetting || &setting == &net::kStaleItemsSetting));
    if (!setting.can_change() || &setting == &net::kWithheldSetting ||
        (setting.In(wanted) == setting.In(stored) && !(names_implied && follows_fields)) ||
        (is_given && &setting == &net::kQueryLogSetting) ||
        !(is_given || Replaces(mode) || IsImplied(setting)))
      continue;
    std::string text(setting.In(wanted));
    if (&setting == &net::kFieldsSetting && mode == RestoreMode::kReplacePolicy)
      text = NamingLastingLists(text, setting.In(stored));
    changes.emplace(setting.name, text);
  }
  return changes;
}

net::SettingValues WantedSettings(const BackupCollection& collection,
                                  const net::CollectionInfo& present, RestoreMode mode) {
  net::SettingValues wanted = collection.settings;
  if (mode != RestoreMode::kReplacePolicy && wanted.contains("fields"))
    wanted["fields"] = KeepingPolicy(wanted["fields"], present.fields());
  // The owner may have set the guard after the very accident that the restore undoes.
  const std::string_view max_loss = net::kMaxLossSetting.In(present.settings);
  if (mode != RestoreMode::kReplacePolicy && !max_loss.empty())
    wanted[std::string(net::kMaxLossSetting.name)] = max_loss;
  if (mode != RestoreMode::kReplacePolicy && HasPrivateDetails(present.settings))
    wanted[std::string(net::kPrivateDetailsSetting.name)] = "true";
  return wanted;
}

// A conflict leaves the backup's lists in the fields, so that the node refuses them and says why.
net::SettingValues PolicyToMerge(const BackupCollection& collection,
                                 const net::CollectionInfo& present) {
  net::SettingValues changes;
  const std::string_view own = net::kFieldsSetting.In(collection.settings);
  const Result<std::string> both = MergedFields(own, present.fields());
  std::string fields = both.ok() ? *both : std::string(present.fields());
  for (const std::string_view list : kLastingLists) {
    if (!both.ok() && !JsonMember(own, list).empty())
      fields = WithMember(fields, list, JsonMember(own, list));
  }
  if (fields != present.fields()) changes.emplace(net::kFieldsSetting.name, fields);
  // The present records keep what is discarded now, and an earlier restore may not have ended.
  if (collection.may_await_survey &&
      (JsonMember(fields, "discard") != JsonMember(present.fields(), "discard") ||
       present.settings.contains(net::kStaleItemsSetting.name) ||
       collection.settings.contains(net::kStaleItemsSetting.name)))
    changes.emplace(net::kStaleItemsSetting.name, "check");
  if (HasPrivateDetails(collection.settings) && !HasPrivateDetails(present.settings))
    changes.emplace(net::kPrivateDetailsSetting.name, "true");
  return changes;
}

}  // namespace

Result<std::string> MergedFields(std::string_view of_backup, std::string_view present) {
  if (!HasLastingLists(of_backup)) return std::string(present);
  // The lists need roles beside them.
  if (present.empty()) return WithMember(of_backup, "rederive", "");
  Result<std::string> both = net::WithLastingListsOf(present, of_backup);
  // A merge leaves the present items as they are, so their records keep what is discarded now.
  if (!both.ok() || JsonMember(*both, "discard") == JsonMember(present, "discard")) return both;
  return WithMember(*both, "rederive", "");
}

std::vector<std::string_view> SettingsNotMerged(const BackupCollection& collection,
                                                const net::CollectionInfo& present) {
  net::SettingValues after = PolicyToMerge(collection, present);
  after.insert(present.settings.begin(), present.settings.end());
  const net::SettingValues own = SettingsToCreate(collection).settings;
  std::vector<std::string_view> names;
  for (const net::Setting& setting : net::kSettings) {
    if (own.contains(setting.name) && &setting != &net::kWithheldSetting &&
        &setting != &net::kStaleItemsSetting && setting.In(own) != setting.In(after))
      names.push_back(setting.name);
  }
  return names;
}

net::CollectionInfo SettingsToCreate(const BackupCollection& collection) {
  net::CollectionInfo info = collection.info();
  info.settings.erase(std::string(net::kQueryLogSetting.name));
  if (info.has_items()) info.settings.emplace(net::kRankingSetting.name, "weight");
  if (const auto stale = info.settings.find(net::kStaleItemsSetting.name);
      stale != info.settings.end())
    stale->second = "keep";
  return info;
}

SettingsFor SettingsToRestore(BackupCollection collection, RestoreMode mode, bool items_follow) {
  if (items_follow) collection.settings = SettingsToCreate(collection).settings;
  return [collection = std::move(collection), mode](const net::CollectionInfo& present) {
    net::SettingValues changes =
        mode == RestoreMode::kMerge
            ? PolicyToMerge(collection, present)
            : DifferencesOf(WantedSettings(collection, present, mode), present, mode);
    // The backup's items may be as old as the present ones.
    const std::string withheld = UnitedWithheld(net::kWithheldSetting.In(collection.settings),
                                                net::kWithheldSetting.In(present.settings));
    if (!withheld.empty()) changes.emplace(net::kWithheldSetting.name, withheld);
    NoteFormerReads(net::kFieldsSetting.In(collection.settings), present, &changes);
    return changes;
  };
}

SettingsFor SettingsToMerge(BackupCollection collection) {
  return [all = SettingsToRestore(std::move(collection), RestoreMode::kMerge, true)](
             net::CollectionInfo present) {
    present.settings.erase(std::string(net::kWithheldSetting.name));
    net::SettingValues changes = all(present);
    if (const auto reads = changes.find(net::kWithheldSetting.name); reads != changes.end())
      reads->second = WithMember(reads->second, kEditsName, "true");
    return changes;
  };
}

std::string UsesOfHiddenPaths(std::string_view own, std::string_view both) {
  const Result<JsonValue> before = ParseJson(own), after = ParseJson(both);
  if (!before.ok() || !after.ok()) return "";
  std::vector<std::string> uses;
  for (const std::string_view role : {"search", "details", "tags", "weight", "order"}) {
    for (const std::string& name : NamesInSetting((*after)[role])) {
      const std::string path =
          name.substr(role == "tags" ? name.find('=') + 1 : role == "order" && name[0] == '-');
      if (path != kEveryPath && AnyOverlaps(NamesInSetting((*after)["hidden"]), path) &&
          !AnyOverlaps(NamesInSetting((*before)["hidden"]), path))
        uses.push_back(StrCat(role, " '", path, '\''));
    }
  }
  return uses.empty() ? ""
                      : StrCat(". Its fields have ", StrJoin(uses, ", "),
                               ", so the searches of keys depend on hidden paths; to end that, "
                               "change the fields");
}

bool ClearPolicy(net::Client* client, const BackupCollection& collection, RestoreMode mode) {
  if (mode != RestoreMode::kReplacePolicy || collection.settings.contains("fields")) return true;
  return ChangeSettings(client, collection.name, [](const net::CollectionInfo& present) {
    std::string fields(present.fields());
    if (!HasLastingLists(fields)) return net::SettingValues();
    for (const std::string_view list : kLastingLists) fields = WithMember(fields, list, "[]");
    return net::SettingValues{{"fields", fields}};
  });
}

bool RestoreSettings(net::Client* client, const BackupCollection& collection, RestoreMode mode) {
  return ChangeSettings(client, collection.name, [&](const net::CollectionInfo& present) {
    return DifferencesOf(WantedSettings(collection, present, mode), present, mode);
  });
}

bool RestoreRules(net::Client* client, const BackupCollection& collection, RestoreMode mode) {
  return std::ranges::all_of(net::kRuleLists, [&](const net::RuleList& list) {
    const net::RuleGroups& groups = collection.rules[list.index];
    if (groups.empty() && (!Replaces(mode) || !collection.has_items())) return true;
    if (mode != RestoreMode::kIntoEmpty) {
      const Result<net::RuleGroups> stored = client->Rules(collection.name, list);
      if (!stored.ok()) return false;
      if (mode == RestoreMode::kMerge ? !stored->empty() : *stored == groups) return true;
    }
    return client->ReplaceRules(collection.name, list, groups).ok();
  });
}

}  // namespace trifecta::cmd
