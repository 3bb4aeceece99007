// Finds out which release wrote a data directory. Reads only.
#pragma once

#include <optional>
#include <string>

#include "storage/base/file_system.h"
#include "storage/base/status.h"
#include "storage/tablet/manifest.h"

namespace trifecta::upgrade {

// The manifest in force, if it has format 1a. Nothing otherwise, also where it is missing,
// unreadable or corrupt: the store reports those cases.
std::optional<storage::Manifest> FindManifest1a(FileSystem* file_system,
                                                const std::string& directory);

// kExcluded, with the file and the remedy, if an intact file has a later format version than this
// release reads. Must precede every other use of the directory: the store would treat such a base
// file as corrupt and replace it from other replicas.
Status RefuseNewerFormats(const std::string& directory);

}  // namespace trifecta::upgrade
