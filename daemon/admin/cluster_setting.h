// The settings that belong to the cluster as a whole, by the names that they have in a node's
// configuration: what `trifecta cluster set` changes.
#pragma once

#include <string>
#include <string_view>

#include "daemon/config/config.h"
#include "net/ring/ring_change.h"
#include "storage/base/status.h"

namespace trifecta::daemon {

// kInvalidArgument with a sentence for a setting that is not there or cannot be changed, and for a
// value that none can have.
Result<net::SettingChange> ParseSetting(std::string_view key, std::string_view value);

// The cluster-wide settings in a node's configuration. The cluster id is left zero.
net::RingConstants RingConstantsOf(const Config& config);

// "10d"
std::string TombstoneGraceOf(const net::Ring& ring);

}  // namespace trifecta::daemon
