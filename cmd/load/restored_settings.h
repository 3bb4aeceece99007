// Gives a collection the settings and rules that a backup has for it.
#pragma once

#include "cmd/backup/backup_format.h"
#include "net/client/client.h"

namespace trifecta::cmd {

enum class RestoreMode {
  kIntoEmpty,
  kMerge,    // an existing collection keeps its entries and settings
  kReplace,  // what the backup lacks returns to its default
};

// What to create it with. Items that are still to come must not count as derived.
net::CollectionInfo SettingsToCreate(const BackupCollection& collection);

// These return false after a failure of `client`, and are safe to repeat.

// For an existing collection, before the backup's items become visible: see net::InterimFields.
bool PrepareSettings(net::Client* client, const BackupCollection& collection);
// At the end. It leaves the query log to the caller, unless the mode removes it.
bool RestoreSettings(net::Client* client, const BackupCollection& collection, RestoreMode mode);
bool RestoreRules(net::Client* client, const BackupCollection& collection, RestoreMode mode);

}  // namespace trifecta::cmd
