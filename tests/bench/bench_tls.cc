// What TLS costs: the same searches at a node with https:// and at one without, in turns.
#include <algorithm>
#include <cstdio>
#include <optional>
#include <thread>

#include "tests/bench/common/die.h"
#include "tests/bench/common/flags.h"
#include "tests/bench/common/load_generator.h"
#include "tests/bench/common/measure.h"
#include "tests/bench/common/own_core.h"
#include "tests/bench/common/searches.h"
#include "tests/bench/common/table.h"
#include "tests/bench/common/word_list.h"
#include "tests/bench/common/work_folder.h"
#include "tests/support/certificates.h"
#include "tests/support/daemon_process.h"

namespace trifecta::bench {
namespace {

constexpr char kUsage[] = R"(usage: bench_tls [FLAGS]

  --keys N     use at most N words (100,000)
  --rounds N   pairs of runs; the median of their ratios is reported (9)
  --seconds N  duration of each run (1)
  --dir DIR    a working directory (the data set cache)

tests/bench/README.md, "TLS", explains the setups.
)";

struct Node {
  explicit Node(const std::string& folder, std::vector<std::string> flags)
      : process(test::DaemonProcessOptions{folder, std::move(flags), {}}) {
    if (!process.running()) Die("the daemon did not start: " + process.Wait().error);
  }

  // Searches a second, and the node's processor time for each, in microseconds.
  struct Figures {
    double rate = 0;
    double node_us = 0;
  };
  Figures Measure(size_t connections, bool apart, double seconds,
                  const std::vector<std::string>& targets) {
    std::optional<OwnCore> core;
    if (apart) core.emplace(process.process().pid());
    LoadPlan load;
    load.port = process.port();
    load.connections = connections;
    load.seconds = seconds;
    load.tls = tls;
    load.server = process.process().pid();
    load.request = [&, next = size_t{0}](std::string* text) mutable {
      AppendGet(targets[next++ % targets.size()], text);
    };
    const LoadResult result = GenerateLoad(load);
    if (result.failures > 0) Die("a search failed: " + result.first_failure);
    return {result.rate(), result.server_seconds * 1e6 / static_cast<double>(result.answers)};
  }

  test::DaemonProcess process;
  net::TlsContextPtr tls;
};

void Fill(Node* node, const WordList& list, const std::string& scheme, const std::string& ca) {
  test::ProcessOptions load;
  load.command = {std::string(TRIFECTA_BIN) + "/trifecta", "--config", "/dev/null", "--node",
                  scheme + node->process.address(),        "load",     "-q"};
  if (!ca.empty()) load.command.insert(load.command.begin() + 1, {"--ca", ca});
  for (const std::string_view word : list.words()) load.input.append(word).push_back('\n');
  const test::ProcessResult loaded = test::Run(std::move(load), std::chrono::seconds(600));
  if (loaded.status != 0) Die("trifecta load failed: " + loaded.error);
}

void Main(const Flags& flags) {
  const WordList list(DataSetFile("words"), flags.Number("keys", 100'000));
  const size_t rounds = flags.Number("rounds", 9);
  const auto seconds = static_cast<double>(flags.Number("seconds", 1));
  const WorkFolder folder(flags.Text("dir", ""), "run-tls");
  const std::vector<std::string> targets = DrawSearches(list);

  const test::CertificateAuthority ca(folder.path(), "ca");
  const test::CertificateFiles own = ca.Issue("node");
  Node plain(folder.Fresh("plain"), {});
  Node secure(folder.Fresh("secure"),
              {"--tls-cert-file", own.certificate, "--tls-key-file", own.key});
  secure.tls = *net::TlsContext::ForClient(ca.file());
  Fill(&plain, list, "", "");
  Fill(&secure, list, "https://", ca.file());

  std::printf("\nsearches, 10 results, %zu words; medians of %zu pairs; %u cores\n", list.size(),
              rounds, std::thread::hardware_concurrency());
  Table table({"Searches/s", "HTTP", "HTTPS"});
  Table cost({"Cost of TLS", "HTTPS throughput / HTTP throughput", "Node CPU per HTTP search, µs",
              "Node CPU per HTTPS search, µs"});
  struct Setup {
    size_t connections;
    bool apart;
  };
  for (const auto& [connections, apart] : {Setup{64, false}, Setup{64, true}, Setup{1, false}}) {
    plain.Measure(connections, apart, seconds / 4, targets);
    secure.Measure(connections, apart, seconds / 4, targets);
    std::vector<double> rates[3], costs[2];  // http, https, and the one by the other
    for (size_t round = 0; round < rounds; ++round) {
      const Node::Figures without = plain.Measure(connections, apart, seconds, targets);
      const Node::Figures with = secure.Measure(connections, apart, seconds, targets);
      rates[0].push_back(without.rate);
      rates[1].push_back(with.rate);
      rates[2].push_back(with.rate / without.rate);
      costs[0].push_back(without.node_us);
      costs[1].push_back(with.node_us);
    }
    const std::string setup = std::to_string(connections) +
                              (connections == 1 ? " client, " : " clients, ") +
                              (apart ? "dedicated core" : "shared cores");
    table.Add({setup, Figure(Median(rates[0])), Figure(Median(rates[1]))});
    cost.Add({setup, Figure(Median(rates[2]), 2), Figure(Median(costs[0]), 1),
              Figure(Median(costs[1]), 1)});
  }
  table.Print();
  cost.Print();
}

}  // namespace

const Program kProgram{kUsage, Main};

}  // namespace trifecta::bench
