#include "storage/record/order_weight.h"

#include <algorithm>
#include <cmath>

#include "storage/record/json_fields.h"
#include "storage/record/number_style.h"

namespace trifecta {
namespace {

constexpr int kOrderBits = 52, kOrderExponentBits = 6;

// A float that sorts like the number, above 0. It tells magnitudes apart from 2^-12 to 2^51.
uint64_t OrderKeyOf(double number, int bits) {
  constexpr int kBias = 13;
  const int fraction_bits = bits - 1 - kOrderExponentBits;
  const uint64_t zero = uint64_t{1} << (bits - 1);
  const double magnitude = std::min(std::abs(number), 0x1p51);
  const int exponent = magnitude < 0x1p-12 ? 1 : std::ilogb(magnitude) + kBias;
  // The leading bit of a normal number adds the 1 that its exponent lacks here.
  const uint64_t distance =
      std::min((static_cast<uint64_t>(exponent - 1) << fraction_bits) +
                   static_cast<uint64_t>(std::ldexp(magnitude, fraction_bits - exponent + kBias)),
               zero - 1);
  return number < 0 ? zero - distance : zero + distance;
}

}  // namespace

bool AgreeInOrderKeys(uint64_t a, uint64_t b, size_t keys, size_t count) {
  return (a ^ b) >> (keys - count) * (kOrderBits / keys) == 0;
}

uint64_t OrderWeight(const std::vector<MemberText>& record, const Fields& fields, bool is_row) {
  const int bits = kOrderBits / static_cast<int>(fields.order.size());
  uint64_t keys = 0;
  for (const std::string_view key : fields.order) {
    const bool descends = key.starts_with('-');
    const std::string_view path = key.substr(descends ? 1 : 0);
    const Result<std::string_view> member = FindMember(record, path);
    const std::optional<double> number =
        NumberOfJson(member.ok() && !member->starts_with('[') ? *member : "", fields.styles[path],
                     is_row ? fields.decimal : '.')
            .value;
    keys = keys << bits | (number ? OrderKeyOf(descends ? *number : -*number, bits) : 0);
  }
  return (uint64_t{1} << kOrderBits) + keys;
}

}  // namespace trifecta
