// The JSON bodies of the requests under /api/v1/cluster/. Each parser fails with kInvalidArgument.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "net/ring/ring_change.h"
#include "storage/base/status.h"

namespace trifecta::daemon {

struct AdminRequest {
  std::string node;               // an ID or address; empty if omitted
  std::string prefix;             // of a repair
  std::vector<std::string> lost;  // the node IDs of a recovery
  bool dry_run = false;
};
// Each accepts "dry_run" and one other member.
Result<AdminRequest> ParseNodeRequest(std::string_view body);     // "node"
Result<AdminRequest> ParseRepairRequest(std::string_view body);   // "prefix"
Result<AdminRequest> ParseRecoverRequest(std::string_view body);  // "lost"

struct SettingRequest {
  std::string key;
  std::string value;  // as given
  net::SettingChange change;
};
Result<SettingRequest> ParseSettingRequest(std::string_view body);

// An error in the request body.
Status BadBody(std::string_view text);

}  // namespace trifecta::daemon
