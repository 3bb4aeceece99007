// Loads links into a Trifecta node or into RocksDB, and looks them up.
#pragma once

#include <cstdint>

#include "tests/bench/common/work_folder.h"
#include "tests/bench/links/link_set.h"

namespace trifecta::bench {

// A negative figure was not measured.
struct LinkFigures {
  double rate = -1;
  double cpu_us = -1, written = -1, stored = -1;  // per link, once all merges have ended
  double memory_mib = -1;                         // anonymous, at its peak
  double ready_seconds = -1, stop_seconds = -1;   // after SIGKILL, and for SIGTERM
  double warm_us = -1;
  // Bytes read per lookup after the page cache was dropped: of the first 10,000, with the opening
  // of the store, and of the next 10,000.
  double first_cold = -1, next_cold = -1;
};

struct LinkRun {
  const LinkSet& links;
  const WorkFolder& work;
  uint64_t count, memtable_mib;
  uint64_t first = 0;  // the links before it are loaded already
};

// The load goes through the CLI and a real node. Lookups call the engine, as those of RocksDB do.
// Leaves the node stopped.
LinkFigures MeasureTrifecta(const LinkRun& run, LoadedCluster& cluster);
LinkFigures MeasureRocksDb(const LinkRun& run);

}  // namespace trifecta::bench
