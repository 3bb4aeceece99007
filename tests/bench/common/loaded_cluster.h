// One or more real daemons on this machine that hold a data set.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "net/client/http_client.h"
#include "tests/bench/common/work_folder.h"
#include "tests/support/daemon_process.h"
#include "tests/support/tcp_proxy.h"

namespace trifecta::bench {

// Metrics, summed over the nodes.
struct ClusterMetrics {
  double cpu_seconds = 0;
  double peer_requests = 0;
  double peer_bytes = 0;  // received
  double log_syncs = 0;
  double memtable_entries = 0;
  double pending_merges = 0;  // and mirrors that are behind
  double layers_max = 0;
  double cache_hits = 0;
  std::vector<double> node_cpu_seconds;
};

struct ClusterOptions {
  std::string program;
  size_t nodes = 1;
  std::string name;                     // node N uses the directory NAME-N
  std::vector<std::string> flags = {};  // of every node
  std::string token = {};               // that the flags make the nodes require
  net::TlsContextPtr tls = nullptr;     // of clients, if the flags turn TLS on
  bool proxied = false;                 // nodes reach each other through proxies
};

class LoadedCluster {
 public:
  // Starts empty nodes, each in its own zone.
  LoadedCluster(const ClusterOptions& options, const WorkFolder& work);
  // Also loads `file` with the CLI. Returns when the background work after the load has finished.
  LoadedCluster(const std::string& program, size_t nodes, const std::string& file,
                const WorkFolder& work, const std::string& name);
  // Uses nodes that are already running and loaded.
  explicit LoadedCluster(std::vector<uint16_t> ports) : ports_(std::move(ports)) {}

  const std::vector<uint16_t>& ports() const { return ports_; }
  const std::string& token() const { return options_.token; }
  const net::TlsContextPtr& tls() const { return options_.tls; }
  const std::string& program() const { return options_.program; }
  test::DaemonProcess& node(size_t i) { return *daemons_.at(i); }
  double load_seconds() const { return load_seconds_; }
  net::HttpClient Connect(size_t i) const;
  // A request with the token.
  net::HttpCall NewCall(const std::string& target) const;
  ClusterMetrics ReadMetrics() const;
  // The ports, process IDs and memtable size, as one line.
  std::string Describe() const;
  // Waits until the nodes use almost no CPU, for 30 s at most.
  void WaitUntilIdle() const;

  // Starts an empty node that joins the others.
  void AddNode(const WorkFolder& work, const std::vector<std::string>& flags = {});
  // Delays the requests of other nodes to this one, and its responses. The cluster must be proxied.
  void SetRoundTrip(size_t i, std::chrono::milliseconds time) { proxies_.at(i)->Delay(time / 2); }
  // Starts a node that was stopped or killed.
  void Start(size_t i);
  // Restarts the nodes one by one, which moves all entries into base files. Returns the mean size
  // of a data directory while its node was stopped.
  double Restart();
  // Means over the nodes, in bytes.
  double FileBytes(std::string_view prefix) const;  // of the files whose names begin so
  double BaseFileBytes() const { return FileBytes("base-"); }
  double MemoryBytes() const;

 private:
  std::vector<std::unique_ptr<test::TcpProxy>> proxies_;
  std::vector<std::unique_ptr<test::DaemonProcess>> daemons_;
  std::vector<uint16_t> ports_;
  ClusterOptions options_;
  double load_seconds_ = 0;
};

}  // namespace trifecta::bench
