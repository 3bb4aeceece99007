#include "tests/bench/common/loaded_cluster.h"

#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <sstream>
#include <utility>

#include "tests/bench/common/die.h"
#include "tests/bench/common/measure.h"
#include "tests/bench/common/table.h"
#include "tests/bench/common/tool_load.h"
#include "tests/support/await.h"
#include "tests/support/canned_server.h"

namespace trifecta::bench {

LoadedCluster::LoadedCluster(const ClusterOptions& options, const WorkFolder& work)
    : options_(options) {
  while (daemons_.size() < options.nodes) AddNode(work);
}

LoadedCluster::LoadedCluster(const std::string& program, size_t nodes, const std::string& file,
                             const WorkFolder& work, const std::string& name)
    : LoadedCluster({program, nodes, name}, work) {
  const Timer timer;
  LoadByTool(daemons_.at(0)->address(), file, program);
  load_seconds_ = timer.Seconds();
  WaitUntilIdle();
}

void LoadedCluster::AddNode(const WorkFolder& work, const std::vector<std::string>& flags) {
  const std::string number = std::to_string(daemons_.size());
  test::DaemonProcessOptions node{.data_dir = work.Fresh(options_.name + "-" + number),
                                  .flags = options_.flags,
                                  .program = program()};
  if (!daemons_.empty()) node.seeds = daemons_[0]->address();
  const auto address = [](uint16_t port) { return "127.0.0.1:" + std::to_string(port); };
  const uint16_t port = test::ClosedPort();  // the node keeps it when it restarts
  node.flags.insert(node.flags.end(), {"--zone", "z" + number, "--listen", address(port)});
  node.flags.insert(node.flags.end(), flags.begin(), flags.end());
  if (options_.proxied) {
    proxies_.push_back(std::make_unique<test::TcpProxy>("127.0.0.1", "127.0.0.1", port));
    node.flags.insert(node.flags.end(), {"--advertise", address(proxies_.back()->port())});
  }
  auto& daemon = *daemons_.emplace_back(std::make_unique<test::DaemonProcess>(node));
  if (!daemon.running()) Die("cannot start " + program() + ": " + daemon.Wait().error);
  ports_.push_back(daemon.port());
}

net::HttpClient LoadedCluster::Connect(size_t i) const {
  return {{"127.0.0.1", ports_.at(i), tls() != nullptr},
          {.connect_timeout = test::kPatience, .tls = tls()}};
}

net::HttpCall LoadedCluster::NewCall(const std::string& target) const {
  net::HttpCall call;
  call.target = target;
  call.timeout = std::chrono::minutes(1);
  if (!token().empty()) call.headers.emplace_back("Authorization", "Bearer " + token());
  return call;
}

ClusterMetrics LoadedCluster::ReadMetrics() const {
  ClusterMetrics metrics;
  for (size_t i = 0; i < ports_.size(); ++i) {
    const net::HttpReply response = Must(Connect(i).Send(NewCall("/metrics")));
    if (response.status != 200) {
      Die("cannot read /metrics on port " + std::to_string(ports_[i]) + ": " + response.body);
    }
    std::istringstream lines(response.body);
    for (std::string line; std::getline(lines, line);) {
      const std::string name = line.substr(0, line.find_first_of(" {"));
      const double value = std::strtod(line.c_str() + (line.rfind(' ') + 1), nullptr);
      if (name == "process_cpu_seconds_total") {
        metrics.cpu_seconds += value;
        metrics.node_cpu_seconds.push_back(value);
      }
      if (name == "trifecta_peer_requests_total") metrics.peer_requests += value;
      if (name == "trifecta_peer_received_bytes_total") metrics.peer_bytes += value;
      if (name == "trifecta_wal_syncs_total") metrics.log_syncs += value;
      if (name == "trifecta_index_merge_pending") metrics.pending_merges += value;
      if (name == "trifecta_merge_backlog_bytes") metrics.pending_merges += value > 0 ? 1 : 0;
      if (name == "trifecta_mirror_partitions_behind") metrics.pending_merges += value;
      if (name == "trifecta_tablet_layers_max") metrics.layers_max += value;
      if (name == "trifecta_search_cache_hits_total") metrics.cache_hits += value;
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
  const auto merged = [&] {
    if (window.Seconds() < kWindowSeconds) return false;
    window = Timer();
    return ReadMetrics().pending_merges == 0;
  };
  if (ReadMetrics().pending_merges > 0 && !test::Await(merged, std::chrono::minutes(30))) {
    Die("files are still being merged after 30 minutes");
  }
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

void LoadedCluster::Start(size_t i) {
  node(i).Start();
  if (!node(i).running()) Die("cannot restart a node: " + node(i).Wait().error);
}

double LoadedCluster::Restart() {
  WaitUntilIdle();
  double bytes = 0;
  for (size_t i = 0; i < daemons_.size(); ++i) {
    if (const auto exit = node(i).Stop(); exit.status != 0) Die("a node failed: " + exit.error);
    bytes += static_cast<double>(SizeOfFolder(node(i).data_dir()).bytes);
    Start(i);
  }
  WaitUntilIdle();
  return bytes / static_cast<double>(daemons_.size());
}

double LoadedCluster::FileBytes(std::string_view prefix) const {
  double bytes = 0;
  for (const auto& daemon : daemons_) {
    for (const auto& file : std::filesystem::directory_iterator(daemon->data_dir())) {
      if (!file.path().filename().string().starts_with(prefix)) continue;
      std::error_code removed;
      const uintmax_t size = file.file_size(removed);
      if (!removed) bytes += static_cast<double>(size);
    }
  }
  return bytes / static_cast<double>(daemons_.size());
}

double LoadedCluster::MemoryBytes() const {
  double bytes = 0;
  for (const auto& daemon : daemons_) {
    bytes += static_cast<double>(AnonymousBytes(daemon->process().pid()));
  }
  return bytes / static_cast<double>(daemons_.size());
}

}  // namespace trifecta::bench
