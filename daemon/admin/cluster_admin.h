// What operators have the members of the cluster do. The API speaks to it;
// daemon/cluster/member_change.h does it.
#pragma once

#include <chrono>
#include <vector>

#include "net/node.h"
#include "net/ring/ring_change.h"
#include "storage/base/status.h"

namespace trifecta::daemon {

// Any thread may call any method but the protocol thread. Each waits, until `deadline` at most.
class ClusterAdmin {
 public:
  virtual ~ClusterAdmin() = default;

  // Has `node` give up all that it has and leave, and waits until that has begun; asking again for
  // what has begun already is not an error. kAlreadyInUse while another change is under way,
  // kInvalidArgument or kNotFound where the ring does not allow it. kUnavailable and kTimeout: it
  // may still begin; ask again.
  virtual Status BeginLeave(const net::NodeId& node,
                            std::chrono::steady_clock::time_point deadline) = 0;

  // Changes a setting of the cluster, and waits until the members have agreed. The codes are those
  // of BeginLeave. Copies are made or dropped after that.
  virtual Status Set(const net::SettingChange& change,
                     std::chrono::steady_clock::time_point deadline) = 0;

  // Has the next node that joins take the place of `node`, which is down. The codes are those of
  // BeginLeave.
  virtual Status AwaitReplacement(const net::NodeId& node,
                                  std::chrono::steady_clock::time_point deadline) = 0;

  // Has all members but `lost`, which are gone for good, go on as another cluster, and waits until
  // that is in force here. kAlreadyInUse where one of `lost` is alive for one of the others; the
  // other codes are those of BeginLeave.
  virtual Status Recover(const std::vector<net::NodeId>& lost,
                         std::chrono::steady_clock::time_point deadline) = 0;

  // Has `node`, this one or another member that is up, take no more requests (daemon/drain.h). Ok
  // as soon as the drain has begun; kTimeout: the node has not said that it drains.
  virtual Status Drain(const net::NodeId& node, std::chrono::steady_clock::time_point deadline) = 0;
};

}  // namespace trifecta::daemon
