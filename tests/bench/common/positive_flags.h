// Flags that take positive numbers. Any other value ends the benchmark.
#pragma once

#include <charconv>
#include <string>
#include <vector>

#include "tests/bench/common/die.h"
#include "tests/bench/common/flags.h"

namespace trifecta::bench {

template <typename T>
T ParsePositive(const std::string& flag, const std::string& text) {
  T value{};
  const char* end = text.data() + text.size();
  if (std::from_chars(text.data(), end, value).ptr != end || !(value > 0)) {
    Die("invalid --" + flag + ": '" + text + "' is not a positive number in range");
  }
  return value;
}

template <typename T>
T Positive(const Flags& flags, const std::string& flag, const std::string& otherwise) {
  return ParsePositive<T>(flag, flags.Text(flag, otherwise));
}

template <typename T>
std::vector<T> Positives(const Flags& flags, const std::string& flag,
                         const std::string& otherwise) {
  std::vector<T> values;
  for (const std::string& text : flags.List(flag, otherwise)) {
    values.push_back(ParsePositive<T>(flag, text));
  }
  if (values.empty()) Die("invalid --" + flag + ": the list is empty");
  return values;
}

}  // namespace trifecta::bench
