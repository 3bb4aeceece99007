// Shows that a check can fail, by running a scenario with a deliberate flaw.
#pragma once

#include <cstdint>
#include <functional>

#include "tests/sim/simulation.h"
#include "tests/support/catch.h"

namespace trifecta::sim {

// Within `seeds` seeds `rule` is broken with the flaws that `spoil` adds, and never without them.
inline void MustBreak(Rule rule, const Scenario& scenario, const std::function<void(Flaws*)>& spoil,
                      uint64_t seeds = 300) {
  Scenario spoilt = scenario;
  spoil(&spoilt.cluster.flaws);
  uint64_t seed = 1;
  while (seed <= seeds && !Has(Simulate(seed, spoilt).violations, rule)) ++seed;
  INFO(RuleName(rule) << ": not within " << seeds << " seeds");
  REQUIRE(seed <= seeds);
  const Verdict verdict = Simulate(seed, scenario);
  INFO("seed " << seed << ", without the flaw\n" << ToText(verdict.violations));
  CHECK_FALSE(Has(verdict.violations, rule));
}

}  // namespace trifecta::sim
