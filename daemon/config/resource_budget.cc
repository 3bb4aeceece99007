#include "daemon/config/resource_budget.h"

#include <algorithm>
#include <bit>

#include "net/limits.h"

namespace trifecta::daemon {

ResourceBudget BudgetFor(const ResourceLimits& limits, unsigned machine_cpus) {
  constexpr uint64_t kMiB = uint64_t{1} << 20;
  const uint64_t mebibytes = limits.memory_bytes.value_or(UINT64_MAX) / kMiB;
  const unsigned cpus = std::max(1u, std::min(limits.cpus.value_or(machine_cpus), machine_cpus));
  // One for every `per` MiB of memory.
  const auto share = [mebibytes](uint64_t per, unsigned least, unsigned most) {
    return static_cast<unsigned>(std::clamp<uint64_t>(mebibytes / per, least, most));
  };
  const bool ample = mebibytes >= kAmpleMemoryBytes / kMiB;
  const uint64_t eighth = limits.memory_bytes.value_or(kAmpleMemoryBytes) / 8;

  ResourceBudget budget{};
  budget.memtable_size = share(16, 4, 128) * kMiB;
  budget.max_connections = std::min(share(1, 64, 2048) * 16, 20'000u);
  // A load holds two batches in several forms, and perhaps a zstd window.
  budget.max_streams = share(32, 4, 32);
  // Some requests keep their worker while they wait for a disk or a peer.
  budget.workers = std::min(share(8, 16, 64), 16 * limits.cpus.value_or(4));

  // A merge holds one tablet at about ten times its size on disk.
  budget.tablet_bytes = share(128, 1, 8) * kMiB;
  // A restart replays up to twelve segments into memory.
  budget.log_segment_bytes = std::bit_floor(share(128, 1, 16)) * kMiB;
  budget.cache_bytes = share(25, 5, 40) * kMiB;
  budget.row_cache_bytes_max = ample ? eighth : budget.cache_bytes;
  // Merging leaves most CPUs to requests; a stop, which has ten seconds, need not.
  budget.close_threads = std::min(cpus, share(512, 1, 4));
  budget.merge_threads = std::min(cpus >= 4 ? 2u : 1u, budget.close_threads);

  // Each replica works on the batches of every node's loads at once.
  budget.batch_words = net::kBulkBatchWords * share(256, 1, 8) / 8;
  budget.window_words = budget.batch_words * std::max(4u, cpus);
  // The lower bounds leave room for a few of the largest messages between nodes.
  budget.connection_buffer_bytes = share(8, 24, net::kLoopBytesMax / kMiB) * kMiB;
  // The sets of rows of an ordinary search grow with its collection, so this has no upper bound.
  budget.request_bytes = ample ? eighth : share(8, 16, 256) * kMiB;
  budget.handshakes = share(2, 64, net::kHandshakesMax);
  budget.peer_queue_bytes = share(32, 12, 32) * kMiB;
  budget.peer_held_bytes = share(8, 40, 256) * kMiB;
  budget.search_threads = std::max(4u, cpus);
  budget.cpus = cpus;

  // Each arena keeps its own free memory, and glibc allows eight per CPU of the machine.
  budget.heap_arenas = ample ? 0 : share(128, 1, 16);
  budget.heap_kept_bytes = share(32, 4, 64) * kMiB;
  return budget;
}

}  // namespace trifecta::daemon
