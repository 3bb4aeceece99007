#include "tests/bench/round_tables.h"

#include <algorithm>

namespace trifecta::bench {

std::vector<double> Values(const Rounds& rounds, double RoundResult::*figure) {
  std::vector<double> values;
  for (const RoundResult& round : rounds) values.push_back(round.*figure);
  return values;
}

void RateTable::Add(const std::string& title, size_t nodes, const Rounds& rounds) {
  const auto median = [&](double RoundResult::*figure, int decimals) {
    return Figure(Median(Values(rounds, figure)), decimals);
  };
  table_.Add({title, std::to_string(nodes), median(&RoundResult::rate, 0),
              RangeOf(Values(rounds, &RoundResult::rate), 0), median(&RoundResult::p50_ms, 2),
              median(&RoundResult::p99_ms, 2), median(&RoundResult::cpu_us, 1),
              median(&RoundResult::peer_requests, 2), median(&RoundResult::log_syncs, 2)});
}

std::vector<double> Ratios(const Rounds& top, const Rounds& bottom, double RoundResult::*figure) {
  std::vector<double> ratios = Values(top, figure);
  ratios.resize(std::min(top.size(), bottom.size()));
  for (size_t i = 0; i < ratios.size(); ++i) ratios[i] /= bottom.at(i).*figure;
  return ratios;
}

void Alternate(std::vector<Series*> all, size_t rounds, double seconds, bool warm_up) {
  if (warm_up) {
    for (Series* series : all) series->run(seconds);
  }
  for (size_t round = 0; round < rounds; ++round) {
    for (Series* series : all) series->rounds.push_back(series->run(seconds));
    std::ranges::reverse(all);
  }
}

}  // namespace trifecta::bench
