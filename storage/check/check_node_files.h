// The offline check of what a node keeps beside its store: the files `node` and `clock`, and those
// of its part in a cluster, `incarnation`, `ring` and `marks` (docs/internals/wire-protocol.md).
// The daemon writes them.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "storage/base/status.h"
#include "storage/check/check_report.h"

namespace trifecta::storage {

// Whether `name` is that of one of these files (storage/base/file_names.h).
bool IsNodeFile(std::string_view name);
// Whether `name` is the temporary name under which one of these is written. A file left there is
// one whose writing was cut short.
bool IsUnfinishedNodeFile(std::string_view name);

// Checks those of these files that are among `names`.
Status CheckNodeFiles(CheckReport* report, std::span<const std::string> names);

}  // namespace trifecta::storage
