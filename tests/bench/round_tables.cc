#include "tests/bench/round_tables.h"

#include <algorithm>

namespace trifecta::bench {
namespace {

std::string Range(const std::vector<double>& values, int decimals) {
  const auto [low, high] = std::ranges::minmax(values);
  return Figure(low, decimals) + " to " + Figure(high, decimals);
}

}  // namespace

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
              Range(Values(rounds, &RoundResult::rate), 0), median(&RoundResult::p50_ms, 2),
              median(&RoundResult::p99_ms, 2), median(&RoundResult::cpu_us, 1),
              median(&RoundResult::peer_requests, 2)});
}

void RatioTable::Add(const std::string& title, size_t nodes, const Rounds& top,
                     const Rounds& bottom, double target, double RoundResult::*figure) {
  std::vector<double> ratios = Values(top, figure);
  for (size_t i = 0; i < ratios.size(); ++i) ratios[i] /= bottom.at(i).*figure;
  const double median = Median(ratios);
  const bool is_rate = figure == &RoundResult::rate;
  table_.Add({title, std::to_string(nodes), Figure(median, 2), Range(ratios, 2),
              (is_rate ? "≥ " : "≤ ") + Figure(target, 2),
              (is_rate ? median >= target : median <= target) ? "yes" : "NO"});
}

}  // namespace trifecta::bench
