// Real daemons on this machine's loopback that become one cluster.
#pragma once

#include <chrono>
#include <memory>
#include <string>
#include <string_view>

#include "tests/support/await.h"
#include "tests/support/daemon_process.h"
#include "tests/support/process.h"
#include "tests/support/raw_client.h"

namespace trifecta::test {

// A node that gossips quickly, and joins the cluster of `seeds`, which are addresses; empty: it
// founds one. The flags in `options` override those set here.
inline std::unique_ptr<DaemonProcess> StartNode(const std::string& zone,
                                                const std::string& seeds = "",
                                                DaemonProcessOptions options = {}) {
  options.flags.insert(options.flags.begin(), {"--gossip-interval", "100ms", "--partitions", "16"});
  if (!zone.empty()) options.flags.insert(options.flags.begin(), {"--zone", zone});
  options.seeds = seeds;
  return std::make_unique<DaemonProcess>(std::move(options));
}

inline std::string Get(DaemonProcess& node, const std::string& target) {
  return RawClient(node.port()).Get(target).body;
}

inline bool Has(const std::string& text, std::string_view part) {
  return text.find(part) != std::string::npos;
}

// What /api/v1/cluster contains if the cluster, not just a node, has this protocol version.
inline std::string UsesProtocol(unsigned version) {
  return "\"protocol_version\":" + std::to_string(version) + ",\"ring_epoch\"";
}

// Asks until the answer has `part` in it.
inline bool GetUntil(DaemonProcess& node, const std::string& target, std::string_view part) {
  return Await([&] { return Has(Get(node, target), part); }, kPatience);
}

}  // namespace trifecta::test
