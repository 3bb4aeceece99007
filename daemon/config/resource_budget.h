// Divides a node's memory and CPUs among its parts. docs/internals/memory.md tabulates the result.
#pragma once

#include <cstddef>
#include <cstdint>

#include "daemon/config/cgroup.h"

namespace trifecta::daemon {

// With this much memory, every bound has its full size, except that the cache of rows and the pool
// of large requests go on growing.
inline constexpr uint64_t kAmpleMemoryBytes = uint64_t{2} << 30;
// With less than this, the smallest bounds may not fit.
inline constexpr uint64_t kLeastMemoryBytes = uint64_t{192} << 20;

struct ResourceBudget {
  // Defaults of the settings with these names.
  uint64_t memtable_size;
  unsigned max_connections, max_streams, workers;

  // As in storage::StoreOptions.
  uint64_t tablet_bytes, log_segment_bytes, cache_bytes, row_cache_bytes_max;
  unsigned merge_threads, close_threads;

  size_t batch_words;              // of a bulk load
  size_t window_words;             // in flight, of all bulk loads
  size_t connection_buffer_bytes;  // of all connections to this node
  size_t request_bytes;            // the MemoryPool of large requests and their responses
  size_t handshakes;               // concurrent ones of TLS
  size_t peer_queue_bytes;         // waiting for one peer, per class of traffic
  size_t peer_held_bytes;          // waiting or in flight, for all peers
  unsigned search_threads;
  unsigned cpus;  // that the node may use

  unsigned heap_arenas;    // 0: the C library decides
  size_t heap_kept_bytes;  // freed, but not returned to the system

  bool operator==(const ResourceBudget&) const = default;
};

ResourceBudget BudgetFor(const ResourceLimits& limits, unsigned machine_cpus);

}  // namespace trifecta::daemon
