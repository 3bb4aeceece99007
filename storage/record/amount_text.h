// Amounts as people write them: "1.299,00 €", "$4.99", "12'500", "1500 JPY".
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace trifecta {

inline constexpr size_t kGroupDigits = 3;

constexpr bool IsDecimalDigit(char c) { return c >= '0' && c <= '9'; }
constexpr bool IsDigits(std::string_view text) {
  return !text.empty() && std::ranges::all_of(text, IsDecimalDigit);
}

// Replaces the marks that can only separate groups of digits with a space.
std::string WithPlainSpaces(std::string_view text);

// Digits with well-placed marks, or without any.
struct MarkedNumber {
  // Nothing if `text` has anything else.
  static std::optional<MarkedNumber> Of(std::string_view text);

  // Whether its only mark may be either, as in 1.299.
  bool is_ambiguous() const { return group_mark != 0 && group_mark == decimal_mark; }
  void Settle(bool is_decimal) { (is_decimal ? group_mark : decimal_mark) = 0; }
  // With a point and without groups. It must not be ambiguous.
  std::string Plain() const;

  std::string text;
  char group_mark = 0, decimal_mark = 0;
};

struct WrittenAmount {
  // Nothing unless `text` is one number, perhaps with a sign, a currency, and words around it.
  static std::optional<WrittenAmount> Of(std::string_view text);

  // Whether the currency is written with three decimals.
  bool has_mills() const;

  MarkedNumber number;
  bool is_negative = false;
  std::string_view currency{};  // static
  // The further text, with # in place of the rest, as in "from#" or "#incl. tax". Mostly empty.
  std::string pattern{};
  int exponent = 0;  // the amount is the number times ten to this power, as in £1.2m
};

// How the numbers of a column use the point and the comma.
struct MarkCounts {
  struct Mark {
    uint64_t groups = 0, decimals = 0, either = 0;
    // Of those that may be either.
    bool always_zeros = true, may_be_unit_prices = true;  // as 12.000 and 3.499 are
  };

  void Observe(const MarkedNumber& number);
  const Mark& operator[](char mark) const { return mark == ',' ? comma : point; }

  Mark point, comma;
  uint64_t integers = 0, long_integers = 0;  // without any mark; with more than three digits
};

}  // namespace trifecta
