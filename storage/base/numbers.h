// The numbers of an item, by name, for ranges, sorting and statistics. The bytes of their field are
// in docs/internals/disk-format.md, "Numbers".
#pragma once

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/base/coding.h"
#include "storage/base/status.h"

namespace trifecta {

inline constexpr size_t kItemNumbersMax = 32, kNumberNameBytesMax = 128;
inline constexpr double kInfinity = std::numeric_limits<double>::infinity();

// The least and the greatest of some finite values. The default has none.
struct NumberSpan {
  double least = kInfinity, greatest = -kInfinity;

  bool empty() const { return least > greatest; }
  void Add(const NumberSpan& other) {
    least = std::min(least, other.least);
    greatest = std::max(greatest, other.greatest);
  }
  // Both ends are finite, and `low` is not above `high`.
  bool Overlaps(double low, double high) const { return greatest >= low && least <= high; }
  bool operator==(const NumberSpan&) const = default;
};

// Of the items that have a number.
struct NumberStats {
  NumberSpan span{};
  double sum = 0;  // of their least values; it may have overflowed
  uint64_t count = 0;

  void Add(const NumberSpan& item) {
    if (!item.empty()) Add({item, item.least, 1});
  }
  void Add(const NumberStats& other) {
    span.Add(other.span);
    sum += other.sum;
    count += other.count;
  }
  double finite_sum() const {
    return std::isfinite(sum) ? sum : std::copysign(std::numeric_limits<double>::max(), sum);
  }
  bool operator==(const NumberStats&) const = default;
};

struct NamedNumber {
  std::string_view name;
  NumberSpan span;
};

// Calls `visit(number)` in the order of names. It stops at the first that is malformed.
void VisitNumbers(std::string_view field, const auto& visit) {
  std::string_view previous;
  for (Decoder from(field); !from.empty();) {
    const uint64_t head = from.Varint();
    const std::string_view name = from.Bytes(head / 2);
    const auto least = from.Fixed<double>(),
               greatest = head % 2 == 1 ? from.Fixed<double>() : least;
    if (!from.ok() || name <= previous || name.size() > kNumberNameBytesMax ||
        !std::isfinite(least) || !std::isfinite(greatest) || least > greatest)
      return;
    visit(NamedNumber{previous = name, {least, greatest}});
  }
}
std::vector<NamedNumber> NumbersIn(std::string_view field);
NumberSpan FindNumber(std::string_view field, std::string_view name);
// Joins the values of each name. The names are valid, and the spans are not empty.
std::string EncodeNumbers(std::vector<NamedNumber> numbers);

// kInvalidArgument.
Status ValidateNumberName(std::string_view name);
// The shortest JSON that gives the finite number back, without an exponent at usual sizes.
std::string FormatNumber(double number);

}  // namespace trifecta
