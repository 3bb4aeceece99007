// A restore: reads a backup in one thread and sends its collections in concurrent batches.
//
// A named collection that needs several batches is stored in a hidden generation, and all of these
// are published together once the backup's checksum is verified. A smaller one is written directly,
// because a publish takes seconds. With --merge everything is written directly,
// and --replace always uses a generation for a collection that exists.
#pragma once

#include <optional>
#include <vector>

#include "cmd/backup/backup_format.h"
#include "cmd/backup/restored_settings.h"
#include "cmd/cli/command.h"
#include "cmd/load/load_job.h"

namespace trifecta::cmd {

// The collections in a backup, the default one with an empty name.
using BackupContents = std::vector<BackupCollection>;

// With `contents`, of a verified file, all target collections are checked before anything is sent;
// otherwise each is checked when it is reached. Reports the result and returns the exit status.
int RunRestoreJob(Context& context, const LoadOptions& options, RestoreMode mode,
                  const std::optional<BackupContents>& contents);

// The error for a backup that lacks the collection that -C selects.
Error NotInBackup(const Context& context);

}  // namespace trifecta::cmd
