// A table of ratios and their targets.
#pragma once

#include <string>

#include "tests/bench/common/table.h"

namespace trifecta::bench {

class TargetTable {
 public:
  void AtLeast(const std::string& title, double measured, double target) {
    Add(title, measured, "≥ ", target, measured >= target);
  }
  void AtMost(const std::string& title, double measured, double target) {
    Add(title, measured, "≤ ", target, measured <= target);
  }
  void Print() const {
    if (!empty_) table_.Print();
  }

 private:
  void Add(const std::string& title, double measured, const std::string& relation, double target,
           bool met) {
    table_.Add({title, Figure(measured, 2), relation + Figure(target, 2), met ? "yes" : "NO"});
    empty_ = false;
  }

  Table table_{{"Ratio", "Measured", "Target", "Met"}};
  bool empty_ = true;
};

}  // namespace trifecta::bench
