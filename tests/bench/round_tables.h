// Alternating rounds of HTTP workloads, and their summary.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <vector>

#include "tests/bench/common/target_table.h"
#include "tests/bench/http_workloads.h"

namespace trifecta::bench {

using Rounds = std::vector<RoundResult>;

std::vector<double> Values(const Rounds& rounds, double RoundResult::*figure);
// Ratios between workloads that alternated, computed within each round.
std::vector<double> Ratios(const Rounds& top, const Rounds& bottom,
                           double RoundResult::*figure = &RoundResult::rate);

// A workload, which runs one round of the given number of seconds, and its results.
struct Series {
  std::string title;
  std::function<RoundResult(double)> run = nullptr;
  Rounds rounds = {};
};

// Runs the series in turn, reversing their order after each round.
void Alternate(std::vector<Series*> all, size_t rounds, double seconds, bool warm_up = true);

// The median rate, latency and cost of each workload.
class RateTable {
 public:
  void Add(const std::string& title, size_t nodes, const Rounds& rounds);
  void Print() const { table_.Print(); }

 private:
  Table table_{{"Workload", "Nodes", "Per second", "Range", "p50, ms", "p99, ms", "CPU, µs",
                "Peer requests", "Log syncs"}};
};

}  // namespace trifecta::bench
