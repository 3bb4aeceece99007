// A storage engine in process, filled with more URLs than a data set file holds.
#pragma once

#include <cstdint>

#include "tests/bench/common/host_urls.h"
#include "tests/bench/common/work_folder.h"
#include "tests/bench/engines/engine.h"

namespace trifecta::bench {

struct GrownFigures {
  double load_rate = 0;      // in random order, with a sync per batch
  double cpu_us = 0;         // per key, of the load and the compaction after it
  double peak_mib = 0;       // anonymous memory during the load
  double bytes_per_key = 0;  // after the compaction
  double hit_ns = 0, completion_us = 0;
};

// Runs in a process of its own. Exits if the engine fails or lacks a key.
GrownFigures MeasureGrownEngine(const NamedEngine& engine, const HostUrls& urls, uint64_t keys,
                                const WorkFolder& folder);

}  // namespace trifecta::bench
