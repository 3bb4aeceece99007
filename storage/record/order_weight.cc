#include "storage/record/order_weight.h"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <optional>
#include <string>

#include "storage/base/ascii.h"
#include "storage/base/text.h"
#include "storage/record/cell_list.h"
#include "storage/record/json_fields.h"
#include "storage/record/time_cell.h"

namespace trifecta {
namespace {

constexpr int kOrderBits = 52, kOrderExponentBits = 6;

// TimeOfCell knows no day before 1970.
std::optional<double> SecondsOfEarlyDate(std::string_view text) {
  using namespace std::chrono;
  if (text.size() < 10 || text[4] != '-' || text[7] != '-') return std::nullopt;
  const auto part = [text](size_t at, size_t digits) {
    return ParseDecimal<unsigned>(text.substr(at, digits)).value_or(0);
  };
  const year_month_day date{year(static_cast<int>(part(0, 4))), month(part(5, 2)), day(part(8, 2))};
  if (!date.ok()) return std::nullopt;
  return duration<double>(sys_days(date).time_since_epoch()).count();
}

std::optional<double> OrderedNumberOf(std::string_view json, char decimal) {
  auto texts = TextsOfJson(json.starts_with('[') ? "" : json);
  if (!texts.ok() || texts->empty()) return std::nullopt;
  std::string& text = texts->front();
  if (EqualsIgnoringCase(text, "true")) return 1;
  if (EqualsIgnoringCase(text, "false")) return 0;
  std::ranges::replace(text, decimal, '.');
  if (const auto number = ParseDecimal<double>(Trim(text)))
    return std::isfinite(*number) ? number : std::nullopt;
  if (const auto time = TimeOfCell(text, IgnoreNote)) return *time;
  return SecondsOfEarlyDate(text);
}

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

uint64_t OrderWeight(const std::vector<MemberText>& record, const Fields& fields, bool is_row) {
  const int bits = kOrderBits / static_cast<int>(fields.order.size());
  uint64_t keys = 0;
  for (const std::string_view key : fields.order) {
    const bool descends = key.starts_with('-');
    const Result<std::string_view> member = FindMember(record, key.substr(descends ? 1 : 0));
    const auto number = OrderedNumberOf(member.ok() ? *member : "", is_row ? fields.decimal : '.');
    keys = keys << bits | (number ? OrderKeyOf(descends ? *number : -*number, bits) : 0);
  }
  return (uint64_t{1} << kOrderBits) + keys;
}

}  // namespace trifecta
