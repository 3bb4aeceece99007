// Gives a collection the settings and rules that a backup has for it.
#pragma once

#include "cmd/backup/backup_format.h"
#include "cmd/load/settings_change.h"
#include "net/client/client.h"

namespace trifecta::cmd {

enum class RestoreMode {
  kIntoEmpty,
  kMerge,  // an existing collection keeps its entries and settings, but gains the backup's policy:
           // `hidden`, `discard`, `exact` and `private_details`
  kReplace,  // what the backup lacks returns to its default, but for that policy and `max_loss`
  kReplacePolicy,  // those too are the backup's alone
};
constexpr bool Replaces(RestoreMode mode) { return mode >= RestoreMode::kReplace; }

// What to create it with. A survey of stale items must wait for those that are still to come.
net::CollectionInfo SettingsToCreate(const BackupCollection& collection);

// The changes that give an existing collection the backup's settings. They leave the query log to
// the caller, unless the mode removes it. While `items_follow`, no survey begins. For a merge,
// they only add the backup's policy, and tell what its items may hold.
SettingsFor SettingsToRestore(BackupCollection collection, RestoreMode mode, bool items_follow);
// That of a merge, but `withheld` spares the present items.
SettingsFor SettingsToMerge(BackupCollection collection);

// The setting `fields` after a merge. Fails if a present role conflicts with a list of the backup.
Result<std::string> MergedFields(std::string_view of_backup, std::string_view present);
// The names of the backup's settings that the collection still lacks after a merge.
std::vector<std::string_view> SettingsNotMerged(const BackupCollection& collection,
                                                const net::CollectionInfo& present);

// The end of a warning about the roles of the fields `own` through which searches depend on a path
// that only the fields `both` hide. Empty if there is none.
std::string UsesOfHiddenPaths(std::string_view own, std::string_view both);

// These return false after a failure of `client`, and are safe to repeat.

// Before a replacement: if the backup is to remove all fields, clears the lists that would refuse
// that.
bool ClearPolicy(net::Client* client, const BackupCollection& collection, RestoreMode mode);
// At the end, for a collection that was not replaced.
bool RestoreSettings(net::Client* client, const BackupCollection& collection, RestoreMode mode);
bool RestoreRules(net::Client* client, const BackupCollection& collection, RestoreMode mode);

}  // namespace trifecta::cmd
