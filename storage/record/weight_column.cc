#include "storage/record/weight_column.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "storage/base/text.h"
#include "storage/base/weight.h"
#include "storage/record/cell_list.h"

namespace trifecta {
namespace {

constexpr std::string_view kDigits = "0123456789";
constexpr size_t kGroupDigits = 3;
constexpr size_t kFigureBytesMax = 40;

bool IsDigits(std::string_view text) {
  return !text.empty() && std::ranges::all_of(text, [](char c) { return c >= '0' && c <= '9'; });
}

// Replaces the marks that can only separate groups with a space.
std::string WithPlainSpaces(std::string_view cell) {
  std::string text(cell);
  for (const std::string_view mark : {"'", "\u00a0", "\u2009", "\u2019", "\u202f"}) {
    for (size_t at = text.find(mark); at != std::string::npos; at = text.find(mark, at)) {
      text.replace(at, mark.size(), " ");
    }
  }
  return text;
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

struct MarkedNumber {
  std::string text;
  char group_mark = 0, decimal_mark = 0;  // equal if the number's only mark may be either

  bool is_ambiguous() const { return group_mark == decimal_mark; }

  // As ParseWeight takes it.
  std::string Plain() const {
    std::string plain;
    for (const char c : text) {
      if (c != group_mark) plain.push_back(c == decimal_mark ? '.' : c);
    }
    return plain;
  }
};

// Nothing unless `cell` consists of digits and well-placed marks.
std::optional<MarkedNumber> ParseMarks(std::string_view cell) {
  if (cell.size() > kFigureBytesMax) return std::nullopt;
  MarkedNumber number{WithPlainSpaces(cell)};
  const std::string_view text = number.text;
  const size_t first = text.find_first_not_of(kDigits), last = text.find_last_not_of(kDigits);
  if (first == std::string_view::npos) return std::nullopt;
  const bool may_be_decimal = text[last] == '.' || text[last] == ',';
  const bool may_group = std::string_view(" .,").find(text[first]) != std::string_view::npos;
  if (may_group && IsGrouped(text, text[first])) {
    number.group_mark = text[first];
    if (first == last && may_be_decimal) number.decimal_mark = text[first];
    return number;
  }
  if (!may_be_decimal || !IsDigits(text.substr(last + 1))) return std::nullopt;
  number.decimal_mark = text[last];
  if (first == last) return number;
  number.group_mark = text[first];
  const bool is_valid =
      may_group && !number.is_ambiguous() && IsGrouped(text.substr(0, last), text[first]);
  return is_valid ? std::optional(number) : std::nullopt;
}

}  // namespace

bool IsFigure(std::string_view text) {
  if (text.size() > kFigureBytesMax || text.find_first_of(kDigits) == std::string_view::npos) {
    return false;
  }
  if (text.ends_with("€")) text.remove_suffix(std::string_view("€").size());
  return ParseDecimal<double>(text) ||
         WithPlainSpaces(text).find_first_not_of("0123456789 .,+-%<>$") == std::string::npos;
}

std::optional<uint64_t> RoundedWeight(std::string_view number) {
  const double real = ParseDecimal<double>(number).value_or(-1);
  const Result<uint64_t> weight = WeightOf(real < 0 ? real : std::round(real));
  return weight.ok() ? std::optional(*weight) : std::nullopt;
}

std::string_view WithoutZeroFraction(std::string_view text) {
  const std::string_view whole = text.substr(0, text.size() - 2);
  return text.ends_with(".0") && IsDigits(whole) ? whole : text;
}

bool IsWeightPlaceholder(std::string_view cell) {
  return std::ranges::count(kPlaceholders, cell) > 0;
}

Result<uint64_t> WeightColumn::ParseAlone(std::string_view cell, char decimal_mark) {
  WeightColumn column(Point::kUnknown, true);
  for (const char mark : {'.', ','})
    column.MarkOf(mark).meaning = mark == decimal_mark ? Meaning::kDecimal : Meaning::kGroups;
  return column.Parse(cell);
}

char WeightColumn::DecimalMark() {
  if (MarkOf('.').either > 0) return Decide('.') == Meaning::kGroups ? ',' : '.';
  if (MarkOf(',').either > 0) return Decide(',') == Meaning::kDecimal ? ',' : '.';
  return point_ == Point::kLikelyGroups ? ',' : '.';
}

void WeightColumn::Observe(std::string_view cell) {
  if (IsDigits(cell)) {
    ++integers_;
    long_integers_ += cell.size() > kGroupDigits ? 1 : 0;
    return;
  }
  const std::optional<MarkedNumber> number = ParseMarks(cell);
  if (!number) return;
  if (number->is_ambiguous()) {
    ++MarkOf(number->group_mark).either;
    MarkOf(number->group_mark).always_zeros &= cell.ends_with("000");
    return;
  }
  if (number->group_mark == '.' || number->group_mark == ',') ++MarkOf(number->group_mark).groups;
  if (number->decimal_mark != 0) ++MarkOf(number->decimal_mark).decimals;
}

WeightColumn::Meaning WeightColumn::Decide(char character) {
  // Fractions that are printed with up to three digits have fewer in one case of ten.
  constexpr uint64_t kCellsPerStrayFraction = 20;
  const Mark& mark = MarkOf(character);
  if (mark.groups > mark.decimals) return Meaning::kGroups;
  if (mark.decimals * kCellsPerStrayFraction >= mark.either) {
    return integers_ == 0 || (rounds_ && mark.decimals > 1) ? Meaning::kDecimal : Meaning::kUnclear;
  }
  if (character == ',') return Meaning::kGroups;
  if (long_integers_ > 0 || point_ == Point::kLikelyDecimal) return Meaning::kUnclear;
  const bool is_fixed_point = integers_ == 0 && mark.always_zeros && point_ == Point::kUnknown;
  // If all cells are fractions of three digits after all, this keeps their order.
  return is_fixed_point ? Meaning::kDecimal : Meaning::kGroups;
}

Result<uint64_t> WeightColumn::Parse(std::string_view cell) {
  Observe(cell);
  std::optional<MarkedNumber> number = IsDigits(cell) ? std::nullopt : ParseMarks(cell);
  const auto parse = [this](std::string_view plain) -> Result<uint64_t> {
    Result<uint64_t> exact = ParseWeight(plain);
    const auto rounded = rounds_ && !exact.ok() ? RoundedWeight(plain) : std::nullopt;
    if (!rounded) return exact;
    if (!std::exchange(noted_, true)) note_ = kRoundedWeightsNote;
    return *rounded;
  };
  if (!number) return parse(cell);
  const bool is_ambiguous = number->is_ambiguous();
  if (is_ambiguous) {
    Meaning& meaning = MarkOf(number->group_mark).meaning;
    if (meaning == Meaning::kUndecided) meaning = Decide(number->group_mark);
    if (meaning == Meaning::kUnclear) {
      return Status(StatusCode::kInvalidWeight,
                    StrCat("weight '", cell,
                           "' may be a fraction or have a thousands separator; write all weights "
                           "as whole numbers without separators"));
    }
    (meaning == Meaning::kGroups ? number->decimal_mark : number->group_mark) = 0;
  }
  const Result<uint64_t> weight = parse(number->Plain());
  if (weight.ok() && is_ambiguous && !std::exchange(noted_, true)) {
    note_ = StrCat("weight '", cell, "' is read as ", *weight, ", and others like it likewise");
  }
  return weight;
}

Status WeightColumn::CheckMost(std::span<const std::string> cells) const {
  WeightColumn trial = *this;
  Status first;
  size_t invalid = 0;
  for (const std::string& cell : cells) {
    const Status status = trial.Parse(cell).status();
    if (!status.ok() && invalid++ == 0) first = status;
  }
  return invalid > 1 && invalid * 2 > cells.size() ? first : Status::Ok();
}

std::optional<std::string> WeightColumn::TakeNote() { return std::exchange(note_, std::nullopt); }

}  // namespace trifecta
