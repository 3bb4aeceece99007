// The tables that summarize the rounds of HTTP workloads.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "tests/bench/common/table.h"
#include "tests/bench/http_workloads.h"

namespace trifecta::bench {

using Rounds = std::vector<RoundResult>;

std::vector<double> Values(const Rounds& rounds, double RoundResult::*figure);

// The median rate, latency and cost of each workload.
class RateTable {
 public:
  void Add(const std::string& title, size_t nodes, const Rounds& rounds);
  void Print() const { table_.Print(); }

 private:
  Table table_{{"Workload", "Nodes", "Per second", "Range", "p50, ms", "p99, ms", "CPU, µs",
                "Peer requests"}};
};

// Ratios between workloads that alternated, computed within each round.
class RatioTable {
 public:
  // A rate must reach its target, and a latency must not exceed it.
  void Add(const std::string& title, size_t nodes, const Rounds& top, const Rounds& bottom,
           double target, double RoundResult::*figure = &RoundResult::rate);
  void Print() const { table_.Print(); }

 private:
  Table table_{{"Ratio", "Nodes", "Median", "Range", "Target", "Met"}};
};

}  // namespace trifecta::bench
