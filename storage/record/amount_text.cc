#include "storage/record/amount_text.h"

#include <algorithm>
#include <cassert>
#include <span>
#include <utility>

#include "storage/base/ascii.h"
#include "storage/base/text.h"

namespace trifecta {
namespace {

constexpr std::string_view kAmountDigits = "0123456789";
constexpr size_t kMarkedBytesMax = 40, kAmountBytesMax = 100;

// Of two that begin or end alike, the longer one comes first. Codes that are also English words,
// as ALL, CUP and TOP are, count only as the shared text of a column.
// clang-format off
constexpr std::string_view kCurrencies[] = {
    "US$", "CA$", "AU$", "NZ$", "HK$", "NT$", "MX$", "CN¥", "JP¥", "R$", "A$", "C$", "S$",
    "$", "€", "£", "¥", "￥", "₹", "₽", "₩", "₺", "₫", "₪", "₴", "₦", "₱", "₸", "฿", "円", "元", "원",
    "EURO", "Euros", "euros", "Euro", "euro", "zł", "Kč", "kr.", "kr", "Kr.", "Kr", "Ft", "lei", "лв.", "лв",
    "руб.", "руб", "грн", "Rp.", "Rp", "Rs.", "Rs", "RM", "TL", "Fr.", "đ", "S/", "FCFA", "Fcfa", "CFA", "XOF", "XAF", "Gs.", "Gs", "DZD", "Dhs", "DH",
    "USD", "EUR", "GBP", "JPY", "CNY", "RMB", "INR", "CHF", "CAD", "AUD", "NZD", "HKD", "SGD", "TWD",
    "KRW", "SEK", "NOK", "DKK", "ISK", "PLN", "CZK", "HUF", "RON", "BGN", "RSD", "RUB", "UAH", "KZT",
    "TRY", "ILS", "AED", "SAR", "QAR", "EGP", "MAD", "ZAR", "NGN", "KES", "BRL", "MXN", "ARS", "CLP",
    "COP", "PEN", "UYU", "IDR", "MYR", "THB", "VND", "PHP", "PKR", "BDT", "LKR",
    "KWD", "BHD", "OMR", "JOD", "TND"};
constexpr size_t kCurrenciesWithMills = 5;  // the last ones
// clang-format on
// They change the amount, so they are no text to ignore. They count only beside a currency, because
// 5 m may be a length. kScales has their powers of ten.
constexpr std::string_view kMultipliers[] = {
    "k",       "K",       "Tsd.", "Tsd",  "тыс.", "тыс",     "rb",     "ribu", "千",
    "万",      "萬",      "lakh", "Lakh", "m",    "M",       "mn",     "Mio.", "Mio",
    "million", "Million", "млн",  "jt",   "juta", "crore",   "Crore",  "Cr",   "億",
    "亿",      "B",       "bn",   "Mrd.", "Mrd",  "billion", "Billion"};
constexpr int kScales[] = {3, 3, 3, 3, 3, 3, 3, 3, 3, 4, 4, 5, 5, 6, 6, 6, 6,
                           6, 6, 6, 6, 6, 6, 7, 7, 7, 8, 8, 9, 9, 9, 9, 9, 9};
static_assert(std::size(kScales) == std::size(kMultipliers));

// A byte of a Latin or Cyrillic letter.
bool MayBeLetter(char c) {
  const auto byte = static_cast<uint8_t>(c);
  return (LowerCase(c) >= 'a' && LowerCase(c) <= 'z') || (byte >= 0xc3 && byte <= 0xd1);
}

// "1,234,567", or "12,34,567" as in India.
bool IsGrouped(std::string_view text, char mark) {
  size_t end = text.find(mark);
  if (end > kGroupDigits || !IsDigits(text.substr(0, end)) || text[0] == '0') return false;
  while (end != std::string_view::npos) {
    text.remove_prefix(end + 1);
    end = text.find(mark);
    const std::string_view group = text.substr(0, end);
    const bool is_short = end == kGroupDigits - 1 && mark == ',';
    if (!IsDigits(group) || (group.size() != kGroupDigits && !is_short)) return false;
  }
  return true;
}

// These two remove one of `words`, unless it is a part of a longer word, and return it.
std::string_view TakeFirstWord(std::span<const std::string_view> words, std::string_view* text) {
  for (const std::string_view word : words) {
    if (text->empty()) break;
    if (text->front() != word.front() || !text->starts_with(word)) continue;
    const std::string_view rest = text->substr(word.size());
    if (!rest.empty() && MayBeLetter(word[0]) && MayBeLetter(rest[0])) continue;
    *text = Trim(rest);
    return word;
  }
  return {};
}

std::string_view TakeLastWord(std::span<const std::string_view> words, std::string_view* text) {
  for (const std::string_view word : words) {
    if (text->empty()) break;
    if (text->back() != word.back() || !text->ends_with(word)) continue;
    const std::string_view rest = text->substr(0, text->size() - word.size());
    if (!rest.empty() && MayBeLetter(word[0]) && MayBeLetter(rest.back())) continue;
    *text = Trim(rest);
    return word;
  }
  return {};
}

// Leaves in `before` what is neither a currency nor the sign.
void ReadBeforeAmount(std::string_view* before, WrittenAmount* amount) {
  constexpr std::string_view kSigns[] = {"-", "\u2212", "\u2013", "+"};
  std::string_view sign = TakeLastWord(kSigns, before);
  *before = Trim(*before);
  for (int i = 0; i < 2; ++i) {  // as in "USD $5"
    const std::string_view found = TakeLastWord(kCurrencies, before);
    if (found.empty()) break;
    amount->currency = found;
  }
  if (!amount->currency.empty() && *before == "US") *before = {};
  if (!sign.empty() && !before->empty()) *before = "-";  // a hyphen, as in AB-100
  // The sign may precede a currency that is not listed, as in -R 35,50.
  if (const std::string_view symbol = before->substr(std::min<size_t>(before->size(), 1));
      sign.empty() && (std::ranges::count(kSigns, *before) > 0 ||
                       (symbol.size() == 1 && symbol[0] >= 'A' && symbol[0] <= 'Z')))
    sign = TakeFirstWord(kSigns, before);
  amount->is_negative = !sign.empty() && sign != "+";
}

void ReadAfterAmount(std::string_view* after, WrittenAmount* amount) {
  constexpr std::string_view kNoCents[] = {",--",     ".--",     ",-", ".-",
                                           ",\u2013", ".\u2013", "/-", ":-"};
  if (!TakeFirstWord(kNoCents, after).empty() && amount->number.is_ambiguous())
    amount->number.Settle(false);
  const std::string_view all = *after = Trim(*after);
  const std::string_view multiplier = TakeFirstWord(kMultipliers, after);
  for (int i = 0; i < 2; ++i) {
    const std::string_view found = TakeFirstWord(kCurrencies, after);
    if (found.empty()) break;
    amount->currency = found;
  }
  if (!multiplier.empty() && amount->currency.empty()) {
    *after = all;
  } else if (!multiplier.empty()) {
    amount->exponent = kScales[std::ranges::find(kMultipliers, multiplier) - kMultipliers];
  } else if (*after == "¢") {
    *amount = {std::move(amount->number), amount->is_negative, "$", "", -2};
    *after = {};
  }
}

// Otherwise, the number may be a part of a code, a date or a range.
bool AreMereWords(std::string_view before, std::string_view after, bool has_currency) {
  constexpr std::string_view kOpenings = "/(*%\"+";
  const auto has_currency_after = [after](std::string_view one) {
    return after.find(one) != std::string_view::npos;
  };
  if (before.ends_with('-') || before.ends_with('/') || before.ends_with('_')) return false;
  if (after.empty()) return true;
  if (static_cast<uint8_t>(after[0]) < 0x80 && !MayBeLetter(after[0]) &&
      kOpenings.find(after[0]) == std::string_view::npos)
    return false;
  if (std::ranges::any_of(after, IsDecimalDigit) &&
      (!has_currency || std::ranges::any_of(kCurrencies, has_currency_after) ||
       !(MayBeLetter(after[0]) || after[0] == '/' || after[0] == '(')))
    return false;
  const std::string_view multiplier = TakeFirstWord(kMultipliers, &after);
  return multiplier.empty() || (multiplier == "m" && !has_currency);
}

}  // namespace

std::string WithPlainSpaces(std::string_view text) {
  std::string plain(text);
  if (std::ranges::all_of(text, [](uint8_t byte) { return byte < 0x80 && byte != '\''; }))
    return plain;
  for (const std::string_view mark : {"'", "\u00a0", "\u2009", "\u2019", "\u202f"}) {
    for (size_t at = plain.find(mark); at != std::string::npos; at = plain.find(mark, at))
      plain.replace(at, mark.size(), " ");
  }
  return plain;
}

std::optional<MarkedNumber> MarkedNumber::Of(std::string_view text) {
  if (text.empty() || text.size() > kMarkedBytesMax) return std::nullopt;
  MarkedNumber number{WithPlainSpaces(text)};
  const std::string_view plain = number.text;
  const size_t first = plain.find_first_not_of(kAmountDigits),
               last = plain.find_last_not_of(kAmountDigits);
  if (first == std::string_view::npos) return number;
  const bool may_be_decimal = plain[last] == '.' || plain[last] == ',';
  const bool may_group = plain[first] == ' ' || plain[first] == '.' || plain[first] == ',';
  if (may_group && IsGrouped(plain, plain[first])) {
    number.group_mark = plain[first];
    if (first == last && may_be_decimal) number.decimal_mark = plain[first];
    return number;
  }
  if (!may_be_decimal || !IsDigits(plain.substr(last + 1))) return std::nullopt;
  number.decimal_mark = plain[last];
  if (first == last) return number;
  number.group_mark = plain[first];
  if (!may_group || number.is_ambiguous() || !IsGrouped(plain.substr(0, last), plain[first]))
    return std::nullopt;
  return number;
}

std::string MarkedNumber::Plain() const {
  assert(!is_ambiguous());
  std::string plain;
  for (const char c : text) {
    if (c != group_mark) plain.push_back(c == decimal_mark ? '.' : c);
  }
  return plain;
}

std::optional<WrittenAmount> WrittenAmount::Of(std::string_view text) {
  if (text.size() > kAmountBytesMax || std::ranges::none_of(text, IsDecimalDigit))
    return std::nullopt;
  std::string spaced = WithPlainSpaces(text);
  std::ranges::replace_if(
      spaced, [](char c) { return c >= '\t' && c <= '\r'; }, ' ');
  const std::string_view all = Trim(spaced);
  // As accountants write a loss.
  if (all.starts_with('(') && all.ends_with(')') && all[1] != '(') {
    std::optional<WrittenAmount> inner = Of(all.substr(1, all.size() - 2));
    if (inner && !inner->currency.empty() && !std::exchange(inner->is_negative, true)) return inner;
  }
  const auto is_mark = [all](size_t at) { return all[at] == '.' || all[at] == ','; };
  size_t begin = all.find_first_of(kAmountDigits), end = begin;
  while (end < all.size() &&
         (IsDecimalDigit(all[end]) || ((is_mark(end) || all[end] == ' ') && end + 1 < all.size() &&
                                       IsDecimalDigit(all[end + 1]))))
    ++end;
  // As in $.99, but not in Rs.499.
  if (begin > 0 && is_mark(begin - 1) && (begin == 1 || !MayBeLetter(all[begin - 2]))) --begin;
  assert(begin < end);
  std::optional<MarkedNumber> number = MarkedNumber::Of(all.substr(begin, end - begin));
  if (!number) return std::nullopt;
  WrittenAmount amount{std::move(*number)};
  std::string_view before = all.substr(0, begin), after = all.substr(end);
  ReadBeforeAmount(&before, &amount);
  ReadAfterAmount(&after, &amount);
  if (!AreMereWords(before, after, !amount.currency.empty())) return std::nullopt;
  if (!before.empty() || !after.empty()) amount.pattern = StrCat(before, '#', after);
  return amount;
}

bool WrittenAmount::has_mills() const {
  return std::ranges::count(std::span(kCurrencies).last(kCurrenciesWithMills), currency) > 0;
}

void MarkCounts::Observe(const MarkedNumber& number) {
  const std::string_view text = number.text;
  const auto of = [this](char mark) -> Mark& { return mark == ',' ? comma : point; };
  if (number.is_ambiguous()) {
    Mark& mark = of(number.group_mark);
    ++mark.either;
    mark.always_zeros &= text.ends_with("000");
    mark.may_be_unit_prices &= text.size() == kGroupDigits + 2 && !text.ends_with('0');
    return;
  }
  if (number.group_mark == '.' || number.group_mark == ',') ++of(number.group_mark).groups;
  if (number.decimal_mark != 0) {
    ++of(number.decimal_mark).decimals;
  } else if (number.group_mark == 0) {
    ++integers;
    long_integers += text.size() > kGroupDigits ? 1 : 0;
  }
}

}  // namespace trifecta
