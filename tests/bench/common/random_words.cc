#include "tests/bench/common/random_words.h"

#include <string_view>

namespace trifecta::bench {
namespace {

constexpr std::string_view kDigits =
    "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";

}  // namespace

uint64_t Scatter(uint64_t number) {
  number += 0x9E3779B97F4A7C15;
  number = (number ^ (number >> 30)) * 0xBF58476D1CE4E5B9;
  number = (number ^ (number >> 27)) * 0x94D049BB133111EB;
  return number ^ (number >> 31);
}

void RandomCode(uint64_t number, std::string* word) {
  word->clear();
  uint64_t bits = Scatter(number);
  for (int i = 0; i < 11; ++i, bits /= 62) word->push_back(kDigits[bits % 62]);  // 62^11 > 2^64
}

}  // namespace trifecta::bench
