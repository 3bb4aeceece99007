#include "tests/bench/common/loaded_cluster.h"

#include <cstdio>
#include <cstdlib>
#include <sstream>
#include <utility>

#include "tests/bench/common/die.h"
#include "tests/bench/common/measure.h"
#include "tests/bench/common/table.h"
#include "tests/bench/common/tool_load.h"
#include "tests/support/await.h"
#include "tests/support/raw_client.h"

namespace trifecta::bench {

LoadedCluster::LoadedCluster(const std::string& program, size_t nodes, const std::string& file,
                             const WorkFolder& work, const std::string& name) {
  for (size_t i = 0; i < nodes; ++i) {
    test::DaemonProcessOptions options;
    options.program = program;
    options.data_dir = work.Fresh(name + "-" + std::to_string(i));
    options.flags = {"--zone", "z" + std::to_string(i)};
    if (i > 0) options.flags.insert(options.flags.end(), {"--seeds", daemons_[0]->address()});
    auto& daemon = *daemons_.emplace_back(std::make_unique<test::DaemonProcess>(options));
    if (!daemon.running()) Die("cannot start " + program + ": " + daemon.Wait().error);
    ports_.push_back(daemon.port());
  }
  const Timer timer;
  LoadByTool(daemons_.at(0)->address(), file);
  load_seconds_ = timer.Seconds();
  WaitUntilIdle();
}

ClusterMetrics LoadedCluster::ReadMetrics() const {
  ClusterMetrics metrics;
  for (const uint16_t port : ports_) {
    const test::RawAnswer response = test::RawClient(port).Get("/metrics");
    if (response.status != 200) {
      Die("cannot read /metrics on port " + std::to_string(port) + ": " + response.body);
    }
    std::istringstream lines(response.body);
    for (std::string line; std::getline(lines, line);) {
      const std::string name = line.substr(0, line.find_first_of(" {"));
      const double value = std::strtod(line.c_str() + (line.rfind(' ') + 1), nullptr);
      if (name == "process_cpu_seconds_total") metrics.cpu_seconds += value;
      if (name == "trifecta_peer_requests_total") metrics.peer_requests += value;
      if (name == "trifecta_memtable_entries") metrics.memtable_entries += value;
    }
  }
  return metrics;
}

std::string LoadedCluster::Describe() const {
  std::string ports, pids;
  for (const uint16_t port : ports_) ports += (ports.empty() ? "" : ",") + std::to_string(port);
  for (const auto& daemon : daemons_) {
    pids += (pids.empty() ? "; pids " : ",") + std::to_string(daemon->process().pid());
  }
  return "ports " + ports + pids + "; " + Figure(ReadMetrics().memtable_entries) +
         " memtable entries";
}

void LoadedCluster::WaitUntilIdle() const {
  constexpr double kWindowSeconds = 0.25, kIdleShare = 0.15;
  Timer window;
  double cpu_seconds = ReadMetrics().cpu_seconds;
  const auto idle = [&] {
    if (window.Seconds() < kWindowSeconds) return false;
    const double before = std::exchange(cpu_seconds, ReadMetrics().cpu_seconds);
    return cpu_seconds - before < kIdleShare * std::exchange(window, Timer()).Seconds();
  };
  if (!test::Await(idle, test::kPatience)) {
    std::fputs("bench: the nodes are still busy after 30 s; measuring anyway\n", stderr);
  }
}

}  // namespace trifecta::bench
