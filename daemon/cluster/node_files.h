// The files of a node as a whole: how an empty node discards them to join another cluster, and what
// becomes of those that an earlier release has set aside (docs/internals/disk-format.md, "Joining
// another cluster"). Nobody has the store open meanwhile.
#pragma once

#include <string>
#include <string_view>

#include "storage/base/status.h"

namespace trifecta::daemon {

// Where releases up to 0.7.0 kept the data of a node while they merged it into a cluster.
inline constexpr std::string_view kFormerFolderName = "former";

// Removes a file, or a directory with its contents. It need not exist.
Status RemoveTree(const std::string& path);

// The next call of SettleNodeFiles removes the node's files.
Status DiscardNodeFiles(const std::string& data_dir);

// Call it at each start. It completes a discard, and undoes a merge unless the node has joined
// already. After a crash, the next call continues.
Status SettleNodeFiles(const std::string& data_dir);

// What to do about the data of a merge that could not be undone; empty if there is none.
std::string UnmergedDataAdvice(const std::string& data_dir);

}  // namespace trifecta::daemon
