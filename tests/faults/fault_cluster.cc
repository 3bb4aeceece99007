#include "tests/faults/fault_cluster.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <set>
#include <sstream>
#include <stdexcept>

#include "net/client/client.h"
#include "net/client/http_client.h"
#include "storage/base/text.h"
#include "storage/json/json.h"
#include "tests/support/catch.h"

namespace trifecta::faults {
namespace {

constexpr size_t kZones = 3;
// A failure shows this much of a node's log.
constexpr size_t kShownBytes = 6'000;
// A node that is paused or cut off does not answer; the next look comes soon enough.
constexpr std::chrono::seconds kStatusPatience{3};

std::string NewFolder(const FaultNetwork& network, const test::TempDir& own) {
  if (!network.isolated()) return own.path();
  static int number = 0;
  std::string folder = StrCat(network.folder(), "/", ++number);
  std::filesystem::create_directory(folder);
  return folder;
}

}  // namespace

FaultCluster::FaultCluster(FaultClusterOptions options)
    : options_(std::move(options)), own_folder_(std::make_unique<test::TempDir>()) {
  FaultNetwork& network = FaultNetwork::Get();
  if (network.can_cut()) network.Heal();
  folder_ = NewFolder(network, *own_folder_);
}

void FaultCluster::StartAll() {
  for (size_t node = 0; node < options_.nodes; ++node) Start(node);
  for (size_t node = 0; node < options_.nodes; ++node) {
    if (!AwaitReady(node)) throw std::runtime_error(StrCat("not ready: node ", node, Logs()));
  }
  if (const std::string why = AwaitWhole(); !why.empty()) throw std::runtime_error(why + Logs());
}

FaultCluster::~FaultCluster() {
  KillAll();
  std::error_code ignored;
  std::filesystem::remove_all(folder_, ignored);
}

net::Endpoint FaultCluster::endpoint(size_t node) const {
  return {FaultNetwork::Get().Host(node), kNodePort};
}

std::string FaultCluster::address(size_t node) const {
  const auto found = options_.advertised.find(node);
  return found == options_.advertised.end() ? FaultNetwork::Get().Address(node) : found->second;
}

std::string FaultCluster::data_folder(size_t node) const { return StrCat(folder_, "/", node); }

void FaultCluster::Start(size_t node, std::map<std::string, std::string> environment) {
  nodes_[node].environment = std::move(environment);
  Start(node);
}

void FaultCluster::Start(size_t node) {
  const FaultNetwork& network = FaultNetwork::Get();
  std::vector<std::string> flags = {"--allow-anonymous",
                                    "--listen",
                                    network.Address(node),
                                    "--zone",
                                    StrCat("zone", node % kZones),
                                    "--gossip-interval",
                                    StrCat(options_.gossip_interval.count(), "ms"),
                                    "--request-timeout",
                                    StrCat(options_.request_timeout.count(), "ms"),
                                    "--partitions",
                                    "32"};
  flags.insert(flags.end(), options_.flags.begin(), options_.flags.end());
  if (const auto own = options_.node_flags.find(node); own != options_.node_flags.end()) {
    flags.insert(flags.end(), own->second.begin(), own->second.end());
  }
  if (options_.advertised.contains(node)) flags.insert(flags.end(), {"--advertise", address(node)});
  Node& started = nodes_[node];
  started.earlier_log = Log(node);
  started.daemon = std::make_unique<test::DaemonProcess>(
      test::DaemonProcessOptions{.data_dir = data_folder(node),
                                 .flags = std::move(flags),
                                 .environment = started.environment,
                                 .waits = false,
                                 .seeds = StrCat(network.Address(0), ",", network.Address(1)),
                                 .wrapper = network.At(node, {})});
  started.started = true;
  Disturb(node, true);
}

bool FaultCluster::AwaitReady(size_t node, std::chrono::seconds patience) {
  return nodes_[node].daemon->AwaitReady(patience);
}

void FaultCluster::Disturb(size_t node, bool serves) {
  std::atomic<uint64_t>& count = nodes_[node].disturbances;
  if ((count % 2 == 0) != serves) ++count;
}

void FaultCluster::Kill(size_t node) {
  Disturb(node, false);
  nodes_[node].daemon->process().Kill();
}

int FaultCluster::Stop(size_t node) {
  Disturb(node, false);
  return StopAfterDrain(node);
}

int FaultCluster::StopAfterDrain(size_t node) {
  test::Process& process = nodes_[node].daemon->process();
  process.Signal(SIGTERM);
  const int status = process.Wait(std::chrono::seconds(kPatience)).status;
  Disturb(node, false);
  return status;
}

void FaultCluster::TakeOut(size_t asked, std::string_view how, size_t node) {
  Disturb(node, false);
  net::ClientOptions options;
  options.nodes = {endpoint(asked)};
  options.timeout = kStatusPatience;
  net::Client client(std::move(options));
  const auto begun = client.ChangeCluster(
      how, JsonWriter().BeginObject().Key("node").String(address(node)).EndObject().Take());
  if (!begun.ok()) FAIL(how << " of node " << node << ": " << begun.status().message() << Logs());
}

bool FaultCluster::Recover(size_t asked, const std::vector<size_t>& lost) {
  const bool recovered = Await([&] {
    JsonWriter body;
    body.BeginObject().Key("lost").BeginArray();
    const JsonValue status = Status(asked);
    for (const JsonValue& one : status["nodes"].array()) {
      const bool is_lost = std::any_of(lost.begin(), lost.end(), [&](size_t node) {
        return one["address"].string() == address(node);
      });
      if (is_lost) body.String(one["id"].string());
    }
    net::ClientOptions options;
    options.nodes = {endpoint(asked)};
    options.timeout = kStatusPatience;
    return net::Client(std::move(options))
        .ChangeCluster("recover", body.EndArray().EndObject().Take())
        .ok();
  });
  for (const size_t node : lost) nodes_[node].started = false;
  return recovered;
}

int FaultCluster::AwaitEnd(size_t node) {
  Disturb(node, false);
  nodes_[node].started = false;
  return nodes_[node].daemon->process().Wait(std::chrono::seconds(kPatience)).status;
}

void FaultCluster::Pause(size_t node) {
  Disturb(node, false);
  nodes_[node].daemon->process().Signal(SIGSTOP);
}

void FaultCluster::Resume(size_t node) {
  nodes_[node].daemon->process().Signal(SIGCONT);
  Disturb(node, true);
}

bool FaultCluster::Runs(size_t node) {
  return nodes_[node].daemon && !nodes_[node].daemon->process().Ended();
}

void FaultCluster::KillAll() {
  for (size_t node = 0; node < kNodesMax; ++node) {
    if (nodes_[node].daemon) Kill(node);
  }
}

std::string FaultCluster::Get(size_t node, const std::string& target) {
  net::HttpClient client(endpoint(node), {});
  net::HttpCall call;
  call.target = target;
  call.timeout = kStatusPatience;
  if (!options_.token.empty())
    call.headers.emplace_back("Authorization", "Bearer " + options_.token);
  const auto reply = client.Send(call);
  return reply.ok() && reply->status == 200 ? reply->body : "";
}

double FaultCluster::Metric(size_t node, std::string_view series) {
  const std::string metrics = Get(node, "/metrics"), start = StrCat("\n", series, " ");
  const size_t at = metrics.find(start);
  return at == std::string::npos ? -1 : std::stod(metrics.substr(at + start.size()));
}

JsonValue FaultCluster::Status(size_t node) {
  auto document = ParseJson(Get(node, "/api/v1/cluster"));
  return document.ok() ? std::move(*document) : JsonValue();
}

std::string FaultCluster::StateOf(size_t asked, size_t node) {
  const JsonValue status = Status(asked);
  for (const JsonValue& one : status["nodes"].array()) {
    if (one["address"].string() == address(node)) {
      return std::string(one["state"].string());
    }
  }
  return "";
}

bool FaultCluster::AwaitState(size_t asked, size_t node, std::string_view state,
                              std::chrono::seconds patience) {
  return Await([&] { return StateOf(asked, node) == state; }, patience);
}

std::string FaultCluster::MissingAt(size_t node, size_t members, uint64_t* epoch) {
  const JsonValue status = Status(node);
  const std::string name = StrCat("node ", node, ": ");
  if (status.is_null()) return name + "no answer";
  if (status["health"].string() != "healthy") {
    std::string text = name + std::string(status["health"].string());
    for (const auto& note : status["notes"].array()) text += StrCat("; ", note.string());
    return text;
  }
  const JsonValue::Array& nodes = status["nodes"].array();
  if (nodes.size() != members) return StrCat(name, nodes.size(), " nodes");
  uint64_t copies = 0;
  for (const JsonValue& one : nodes) {
    if (one["state"].string() != "up") return StrCat(name, one["address"].string(), " is not up");
    if (one["hints"].number() != 0) return StrCat(name, one["address"].string(), " has hints");
    if (*epoch == 0) *epoch = one["ring_epoch"].number();
    if (one["ring_epoch"].number() != *epoch) return name + "ring epochs differ";
    copies += one["words"].number();
  }
  const uint64_t of_each = std::min<uint64_t>(status["replication_factor"].number(), members);
  const uint64_t expected = status["words"].number() * of_each;
  if (status["copies"].number() != of_each) {
    return StrCat(name, status["copies"].number(), " copies");
  }
  if (has_collections_ || copies == expected) return "";  // see MissingBesideCollections
  return StrCat(name, copies, " copies of words, not ", expected);
}

// Dropped generations cannot be counted, and each node purges them at its own time. So the word
// count is exact only on nodes without a partition of named collections. Every node must also
// export the same words from its own replicas.
std::string FaultCluster::MissingBesideCollections() {
  std::string words;
  size_t asked = 0;
  for (size_t node = 0; node < kNodesMax; ++node) {
    if (!nodes_[node].started) continue;
    const std::string own = Get(node, "/api/v1/export?consistency=one");
    if (own.empty() || (!words.empty() && own != words))
      return StrCat("node ", node, ": other words");
    words = own;
    asked = node;
  }
  const auto ring = ParseJson(Get(asked, "/api/v1/ring"));
  if (!ring.ok()) return StrCat("node ", asked, ": no ring");
  const JsonValue::Array& partitions = (*ring)["partitions"].array();
  std::map<std::string_view, uint64_t> expected;
  std::set<std::string_view> with_collections;
  std::istringstream lines(words);
  std::string word;
  std::getline(lines, word);
  for (size_t i = 0; i < partitions.size(); ++i) {
    const bool last = i + 1 == partitions.size();
    uint64_t count = 0;
    for (; lines && (last || word < partitions[i + 1]["begin"].string()); ++count) {
      std::getline(lines, word);
    }
    for (const JsonValue& owner : partitions[i]["owners"].array()) {
      expected[owner.string()] += count;
      if (partitions[i]["begin"].string().empty()) with_collections.insert(owner.string());
    }
  }
  const JsonValue status = Status(asked);
  if (status.is_null()) return StrCat("node ", asked, ": no answer");
  for (const JsonValue& one : status["nodes"].array()) {
    const std::string_view address = one["address"].string();
    const uint64_t stored = one["words"].number(), owned = expected[address];
    if (with_collections.contains(address) ? stored < owned : stored != owned) {
      return StrCat(address, " has ", stored, " words, not ", owned);
    }
  }
  return "";
}

std::string FaultCluster::Missing() {
  size_t members = 0;
  for (const Node& node : nodes_) members += node.started;
  uint64_t epoch = 0;
  for (size_t node = 0; node < kNodesMax; ++node) {
    if (!nodes_[node].started) continue;
    if (std::string missing = MissingAt(node, members, &epoch); !missing.empty()) return missing;
  }
  return has_collections_ ? MissingBesideCollections() : "";
}

std::string FaultCluster::AwaitWhole(std::chrono::seconds patience) {
  std::string missing;
  Await([&] { return (missing = Missing()).empty(); }, patience);
  return missing;
}

bool FaultCluster::AnyTakenForDead() {
  for (size_t node = 0; node < kNodesMax; ++node) {
    if (Log(node).find("is down: it did not refute") != std::string::npos) return true;
  }
  return false;
}

std::string FaultCluster::Log(size_t node) {
  const Node& asked = nodes_[node];
  return asked.daemon ? asked.earlier_log + asked.daemon->process().Error() : "";
}

std::string FaultCluster::Logs() {
  const std::string folder =
      StrCat(std::filesystem::temp_directory_path().string(), "/trifecta-faults-", getpid());
  std::filesystem::create_directories(folder);
  std::string text = StrCat("\nlogs are in ", folder, "\n");
  for (size_t node = 0; node < kNodesMax; ++node) {
    if (!nodes_[node].started) continue;
    const std::string log = Log(node);
    std::ofstream(StrCat(folder, "/", node, ".log")) << log;
    text += StrCat("node ", node, " at ", FaultNetwork::Get().Address(node), ":\n",
                   log.substr(log.size() - std::min(log.size(), kShownBytes)), "\n");
  }
  return text;
}

}  // namespace trifecta::faults
