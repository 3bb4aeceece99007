// Files that are read whole: the configuration, a token, the node's identity.
#pragma once

#include <cstddef>
#include <string>

#include "storage/base/status.h"

namespace trifecta {

// The file's bytes. kNotFound, kPermissionDenied, kIoError; kTooLarge above `bytes_max`, so that a
// wrong path (a device, a log) costs no memory. The message names the path.
Result<std::string> ReadSmallFile(const std::string& path, size_t bytes_max);

// Writes `bytes` to a new file beside `path`, syncs it, renames it to `path` and syncs the folder:
// after a crash there is the old file or the new one, whole. Mode 0640.
Status WriteSmallFile(const std::string& path, const std::string& bytes);

// The same for a file that has to be written on a full disk, too: `path`.new then holds `room`
// bytes for the next version, as zeros, or as many as there are. That version is written into them,
// and the two files change places, so that no other writer can take the blocks in between. Only
// what a version does not need is free for some microseconds; all of it is for a moment where the
// file system cannot overwrite (copy on write) or exchange files. `bytes` do not begin with a zero.
Status WriteSmallFileAndKeepRoom(const std::string& path, const std::string& bytes, size_t room);

}  // namespace trifecta
