#include "storage/base/weight.h"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <limits>

#include "storage/base/entry.h"
#include "storage/base/text.h"

namespace trifecta {
namespace {

// Longer texts are no numbers that somebody means; an error shows this much of them.
constexpr size_t kShownBytesMax = 40;

Status Refuse(std::string_view what, double number = 0) {
  const bool is_fraction = number > 0 && std::trunc(number) != number;
  return {StatusCode::kInvalidWeight,
          StrCat("weight ", what, " is not a whole number from 0 to ", kWeightMax,
                 is_fraction ? "; scale all weights, by 1000 say" : "")};
}

// Whether a decimal number that a double can hold is whole by its digits: the double has rounded
// 4503599627370496.5 and 0.99999999999999999999.
bool IsWhole(std::string_view number) {
  const std::string_view digits = number.substr(0, number.find_first_of("Ee"));
  const size_t last = digits.find_last_of("123456789");
  if (last == std::string_view::npos) return true;
  std::string_view power = number.substr(std::min(digits.size() + 1, number.size()));
  if (power.starts_with('+')) power.remove_prefix(1);
  int64_t exponent = 0;
  std::from_chars(power.data(), power.data() + power.size(), exponent);
  // The place of the last digit that counts: 0 for ones, -1 for tenths.
  const size_t point = std::min(digits.find('.'), digits.size());
  const int64_t place = static_cast<int64_t>(point) - static_cast<int64_t>(last) - (last < point);
  return exponent >= -place;
}

}  // namespace

Result<uint64_t> WeightOf(double number) {
  if (number >= 0 && number <= static_cast<double>(kWeightMax) && std::trunc(number) == number) {
    return static_cast<uint64_t>(number);
  }
  // Also what stands for a number that no double can hold (storage/json/json.cc).
  if (std::fabs(number) >= std::numeric_limits<double>::max()) {
    return Refuse("of more than 308 digits");
  }
  char digits[32];
  const auto end = std::to_chars(digits, digits + sizeof digits, number);
  return Refuse({digits, static_cast<size_t>(end.ptr - digits)}, number);
}

Result<uint64_t> ParseWeight(std::string_view text) {
  const char* const end = text.data() + text.size();
  uint64_t whole = 0;
  const auto integer = std::from_chars(text.data(), end, whole);
  if (integer.ec == std::errc() && integer.ptr == end && whole <= kWeightMax) return whole;
  double number = 0;
  const auto real = std::from_chars(text.data(), end, number);
  if (!text.empty() && real.ec == std::errc() && real.ptr == end && IsWhole(text)) {
    if (const Result<uint64_t> weight = WeightOf(number); weight.ok()) return weight;
  }
  return Refuse(StrCat("'", text.substr(0, kShownBytesMax), "'"), real.ptr == end ? number : 0);
}

}  // namespace trifecta
