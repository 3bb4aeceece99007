#include "cmd/load/restored_settings.h"

#include <algorithm>
#include <string>

#include "net/fields_setting.h"

namespace trifecta::cmd {
namespace {

// Whether a node may have given it another text than its default, unasked.
bool IsImplied(const net::Setting& setting) {
  return !setting.for_new.empty() || &setting == &net::kTagStringsSetting;
}

net::SettingValues DifferencesOf(const net::SettingValues& wanted, const net::SettingValues& stored,
                                 RestoreMode mode) {
  net::SettingValues changes;
  for (const net::Setting& setting : net::kSettings) {
    const bool is_given = wanted.contains(setting.name);
    if (!setting.can_change() || setting.In(wanted) == setting.In(stored) ||
        (is_given && &setting == &net::kQueryLogSetting) ||
        !(is_given || mode == RestoreMode::kReplace || IsImplied(setting)))
      continue;
    std::string text(setting.In(wanted));
    if (&setting == &net::kFieldsSetting) text = net::NamingLastingLists(text, setting.In(stored));
    changes.emplace(setting.name, text);
  }
  return changes;
}

}  // namespace

net::CollectionInfo SettingsToCreate(const BackupCollection& collection) {
  net::CollectionInfo info = collection.info();
  info.settings.erase(std::string(net::kQueryLogSetting.name));
  if (net::Rederives(info.fields()))
    info.settings["fields"] = net::WithMember(info.fields(), "rederive", "");
  return info;
}

bool PrepareSettings(net::Client* client, const BackupCollection& collection) {
  if (!collection.has_items()) return true;
  const auto found = client->FindCollection(collection.name);
  if (!found.ok() || !*found) return found.ok();
  const std::string interim = net::NamingLastingLists(
      net::InterimFields((*found)->fields(), net::kFieldsSetting.In(collection.settings)),
      (*found)->fields());
  return interim.empty() || client->ChangeCollection(collection.name, {{"fields", interim}}).ok();
}

bool RestoreSettings(net::Client* client, const BackupCollection& collection, RestoreMode mode) {
  const auto found = client->FindCollection(collection.name);
  if (!found.ok() || !*found) return found.ok();
  net::SettingValues stored = (*found)->settings;
  // A change of the fields may imply one of another setting.
  for (int round = 0; round < 2; ++round) {
    const net::SettingValues changes = DifferencesOf(collection.settings, stored, mode);
    if (changes.empty()) break;
    const Result<net::CollectionInfo> changed = client->ChangeCollection(collection.name, changes);
    if (!changed.ok()) return false;
    stored = changed->settings;
  }
  return true;
}

bool RestoreRules(net::Client* client, const BackupCollection& collection, RestoreMode mode) {
  return std::ranges::all_of(net::kRuleLists, [&](const net::RuleList& list) {
    const net::RuleGroups& groups = collection.rules[list.index];
    if (groups.empty() && (mode != RestoreMode::kReplace || !collection.has_items())) return true;
    if (mode != RestoreMode::kIntoEmpty) {
      const Result<net::RuleGroups> stored = client->Rules(collection.name, list);
      if (!stored.ok()) return false;
      if (mode == RestoreMode::kMerge ? !stored->empty() : *stored == groups) return true;
    }
    return client->ReplaceRules(collection.name, list, groups).ok();
  });
}

}  // namespace trifecta::cmd
