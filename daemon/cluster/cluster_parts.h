// What the daemon gives a node's part in its cluster to work with.
#pragma once

#include <chrono>
#include <functional>
#include <string>

#include "daemon/cluster/access_token.h"
#include "daemon/config/config.h"
#include "daemon/coordinator/hybrid_clock.h"
#include "daemon/topology/cluster_time.h"
#include "net/node.h"
#include "net/protocol_version.h"
#include "net/tls/tls_context.h"
#include "storage/base/logger.h"
#include "storage/base/memory_pool.h"
#include "storage/store.h"

namespace trifecta::daemon {

// All of it outlives the cluster.
struct ClusterParts {
  const Config* config = nullptr;
  std::string address;  // HOST:PORT at which others reach this node
  net::NodeId self;
  net::ProtocolVersion protocol = net::kProtocolVersion;  // of this node
  storage::Store* store = nullptr;
  HybridClock* clock = nullptr;
  replication::ClusterTime* time = nullptr;
  MemoryPool* memory = nullptr;  // may be null
  const AccessToken* token = nullptr;
  const net::TlsContextHolder* tls = nullptr;  // null: plain HTTP
  Logger* logger = NullLogger();
  std::chrono::steady_clock::time_point started;
  size_t peer_connections_max = 0;  // to other nodes

  // Called by threads of the cluster; must not block.
  std::function<void()> on_ready;                        // once
  std::function<void(const Status& status)> on_failure;  // this node cannot go on
  std::function<void()> on_drain;                        // it is to take no more requests
  // This node has handed over all that it had, and is not a member any more.
  std::function<void()> on_left;
  // This node is alone and gives way to another cluster, which has a node at `contact`: its
  // files are to be discarded (daemon/cluster/node_files.h), and the node to start anew.
  std::function<void(const net::Address& contact)> on_yield;
};

}  // namespace trifecta::daemon
