// The offline check of what a node keeps beside its store: the files `node` and `clock`, and those
// of its part in a cluster, `incarnation`, `ring` and `marks` (docs/internals/wire-protocol.md).
// The daemon writes them.
#pragma once

#include <string_view>

#include "storage/base/status.h"
#include "storage/check/check_report.h"

namespace trifecta::storage {

// Whether `name` is that of one of these files (storage/base/file_names.h).
bool IsNodeFile(std::string_view name);
// Whether `name` is the temporary name under which one of these is written. A file left there is
// one whose writing was cut short.
bool IsUnfinishedNodeFile(std::string_view name);

// The node's identity: lines of text, the last one the checksum of those before it.
Status CheckNodeFile(CheckReport* report);
// The node's incarnation number: other lines of text, checksummed in the same way.
Status CheckIncarnationFile(CheckReport* report);
// The saved ring and the node's promises about it: bytes that end with their checksum.
Status CheckRingFile(CheckReport* report);
// How far the other members were on their disks: likewise.
Status CheckMarksFile(CheckReport* report);
// The clock's ceiling: two slots, of which power loss may have torn one.
Status CheckClockFile(CheckReport* report);

}  // namespace trifecta::storage
