// The log's part of the offline check.
#pragma once

#include <functional>
#include <span>
#include <string>
#include <vector>

#include "storage/base/entry.h"
#include "storage/base/status.h"
#include "storage/check/check_report.h"
#include "storage/tablet/manifest.h"

namespace trifecta::storage {

// Reads the segments `names` (log files of the folder, sorted) as a start by this manifest does
// (storage/log/log_reader.h), but goes on behind each fault. `take` is called with the entries of
// each frame that no base file holds, valid during the call.
Status CheckLog(CheckReport* report, const std::vector<std::string>& names,
                const Manifest& manifest, const std::function<void(std::span<const Entry>)>& take);

}  // namespace trifecta::storage
