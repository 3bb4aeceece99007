// What operators ask of a node's repairs. The API speaks to it; daemon/cluster/repair.h does them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "storage/base/status.h"

namespace trifecta::daemon {

struct RepairState {
  uint64_t run = 0;  // counts the repairs of this process; 0: none has begun
  bool running = false;
  std::string prefix;     // of the words that are compared
  size_t peers = 0;       // nodes to compare with
  size_t peers_done = 0;  // of them
  uint64_t fetched = 0;   // entries that this node lacked
  uint64_t sent = 0;      // entries that others lacked
  // Once the repair has ended: all owners have everything that this node has, but for writes since.
  bool whole = false;
  // Which nodes were not compared, and why: a sentence each.
  std::vector<std::string> failures;
};

// Any thread may call any method.
class RepairControl {
 public:
  virtual ~RepairControl() = default;

  // Begins a repair; where one of the same prefix runs, gives the state of that one. kAlreadyInUse
  // while one of another prefix runs, or members change; kUnavailable before the digests are made.
  // A dry run says with how many nodes this one would be compared, and begins nothing.
  virtual Result<RepairState> Begin(const std::string& prefix, bool dry_run) = 0;
  // The state of the repair that runs, or of the last one.
  virtual RepairState State() const = 0;
};

}  // namespace trifecta::daemon
