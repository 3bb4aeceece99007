// The numbers of an item, by name, for ranges, sorting and statistics. The bytes of their field are
// in docs/internals/disk-format.md, "Numbers".
#pragma once

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <string>
#include <string_view>
#include <vector>

#include "storage/base/coding.h"
#include "storage/base/status.h"

namespace trifecta {

inline constexpr size_t kNumberNameBytesMax = 128;
// Of the encoded numbers of an item, including the internal ones. Each takes at least ten bytes.
inline constexpr size_t kItemNumberBytesMax = 32 << 10, kItemNumbersMax = kItemNumberBytesMax / 10;
// Of NamedNumber::inner.
inline constexpr size_t kNumberListBytesMax = 8192;
// From here on, neighboring integers become the same double.
inline constexpr double kInexactMagnitude = 0x1p53;
inline constexpr double kInfinity = std::numeric_limits<double>::infinity();

// The first byte of the name of an internal number (storage/record/internal_numbers.h). No valid
// name has one, and they sort first. DO NOT CHANGE.
inline constexpr char kGroupNumberMark = '\x01', kUndeclaredNumberMark = '\x02';
constexpr bool IsInternalNumber(std::string_view name) {
  return name.starts_with(kGroupNumberMark) || name.starts_with(kUndeclaredNumberMark);
}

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

// All values of one name. The default has none.
struct NamedNumber {
  // What a range makes of the values that protocol 6 has not stored.
  enum class Unknown : uint8_t { kMayMatch, kNoMatch };

  // Calls `visit(value)` in ascending order, until it returns false.
  void VisitValues(const auto& visit) const {
    if (span.empty() || !visit(span.least)) return;
    double value = span.least;
    for (Decoder from(inner); !from.empty();) {
      const double previous = value;
      const uint64_t step = from.Varint();
      value = step == 0 ? from.Fixed<double>() : value + static_cast<double>(step);
      if (!from.ok() || !(value > previous && value < span.greatest)) break;
      if (!visit(value)) return;
    }
    if (span.greatest > span.least) visit(span.greatest);
  }
  // Whether a value lies in the range. Its ends are as for NumberSpan::Overlaps.
  bool HasWithin(double low, double high, Unknown unknown) const {
    if (!span.Overlaps(low, high)) return false;
    if (span.least >= low || span.greatest <= high) return true;
    return has_only_ends ? unknown == Unknown::kMayMatch : HasInner(low, high);
  }
  bool HasInner(double low, double high) const;
  bool is_list() const { return span.least < span.greatest && !has_only_ends; }
  bool operator==(const NamedNumber&) const = default;

  std::string_view name{};
  NumberSpan span{};
  std::string_view inner{};    // the encoded values between the ends
  bool has_only_ends = false;  // of a list, as protocol 6 has stored it
};

// It is added to twice the length of the name. DO NOT CHANGE.
inline constexpr uint64_t kNumberListHead = 512;

// The next number of a field. It has no name if it is malformed.
inline NamedNumber TakeNumber(Decoder* from) {
  const uint64_t head = from->Varint();
  const bool is_list = head >= kNumberListHead;
  const std::string_view name = from->Bytes((is_list ? head - kNumberListHead : head) / 2);
  const auto least = from->Fixed<double>(),
             greatest = head % 2 == 1 ? from->Fixed<double>() : least;
  const std::string_view inner = is_list ? from->LengthPrefixed() : std::string_view();
  const bool is_valid = from->ok() && name.size() <= kNumberNameBytesMax && std::isfinite(least) &&
                        std::isfinite(greatest) && (is_list ? least < greatest : least <= greatest);
  if (!is_valid) return {};
  return {name, {least, greatest}, inner, least < greatest && !is_list};
}

// Calls `visit(number)` in the order of names. It stops at the first that is malformed, and
// returns the part of the field before that one.
std::string_view VisitNumbers(std::string_view field, const auto& visit) {
  std::string_view previous;
  for (Decoder from(field); !from.empty();) {
    const size_t rest = from.rest().size();
    const NamedNumber one = TakeNumber(&from);
    if (one.name <= previous) return field.substr(0, field.size() - rest);
    previous = one.name;
    visit(one);
  }
  return field;
}
std::vector<NamedNumber> NumbersIn(std::string_view field);
// Unlike VisitNumbers, it does not check the order of the names.
NamedNumber FindNumber(std::string_view field, std::string_view name);
// Joins the values of each name. The names are valid, and each has a value.
std::string EncodeNumbers(std::vector<NamedNumber> numbers);
// The field as release 0.6.0 has stored it, with only the ends of each list.
std::string WithoutInnerValues(std::string_view field);

// kInvalidArgument.
Status ValidateNumberName(std::string_view name);
// The shortest JSON that gives the finite number back, without an exponent at usual sizes.
std::string FormatNumber(double number);

}  // namespace trifecta
