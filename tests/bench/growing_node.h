// One daemon that `trifecta load` fills with URLs, measured at each size.
#pragma once

#include <cstdint>

#include "tests/bench/common/host_urls.h"
#include "tests/bench/common/work_folder.h"
#include "tests/support/daemon_process.h"

namespace trifecta::bench {

struct NodeFigures {
  double keys = 0;
  double load_rate = 0;      // of all keys so far
  double cpu_us = 0;         // per key so far: the daemon's, its shutdowns included, and the CLI's
  double peak_mib = 0;       // the daemon's anonymous memory during the last load
  double stop_seconds = 0;   // until everything was checkpointed
  double bytes_per_key = 0;  // of the directory after the stop
  double ready_ms = 0;       // from the start of the process
  double search_p50_ms = 0, search_p99_ms = 0;
};

class GrowingNode {
 public:
  // `seconds` is the duration of a search measurement.
  GrowingNode(const HostUrls& urls, const WorkFolder& folder, double seconds);

  // Loads up to so many keys, restarts the daemon and searches. Exits on any failure.
  NodeFigures Grow(uint64_t keys);

 private:
  void Load(uint64_t keys, NodeFigures* figures);
  double Stop();
  double Start();
  void Search(NodeFigures* figures);

  const HostUrls& urls_;
  const double seconds_;
  test::DaemonProcess daemon_;
  uint64_t loaded_ = 0;
  double load_seconds_ = 0, cpu_seconds_ = 0;
};

}  // namespace trifecta::bench
