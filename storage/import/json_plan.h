// How the values of a JSON file are read, once their layout is known.
#pragma once

#include <algorithm>
#include <span>
#include <string>
#include <vector>

#include "storage/import/detection.h"

namespace trifecta {

// `values` are the first ones of a file whose layout and name `plan` has.
ImportPlan PlanJsonValues(std::vector<std::string> values, const FileSample& sample,
                          ImportPlan plan);

// Gives the plan its shape if the values are records. False if they are not read so.
bool PlanRecords(std::span<const std::string> values, const FileSample& sample, ImportPlan* plan);

// Whether `predicate` holds for the first value, or for half of all.
bool HoldsForFirstOrMost(std::span<const std::string> values, const auto& predicate) {
  return predicate(values[0]) || std::ranges::count_if(values, predicate) * 2 >= std::ssize(values);
}

// Makes "JSON objects" "JSON items".
void NameAsItems(ImportPlan* plan);

}  // namespace trifecta
