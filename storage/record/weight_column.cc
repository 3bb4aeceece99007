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
constexpr size_t kFigureBytesMax = 40;

}  // namespace

bool IsFigure(std::string_view text) {
  if (text.size() > kFigureBytesMax || text.find_first_of(kDigits) == std::string_view::npos) {
    return false;
  }
  if (text.ends_with("€")) text.remove_suffix(std::string_view("€").size());
  return ParseDecimal<double>(text) ||
         WithPlainSpaces(text).find_first_not_of("0123456789 .,+-%<>$") == std::string::npos;
}

std::optional<uint64_t> RoundedWeight(std::string_view number, double scale) {
  const double real = ParseDecimal<double>(number).value_or(-1) * scale;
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

Result<uint64_t> WeightColumn::ParseAlone(std::string_view cell, char decimal_mark, double scale) {
  WeightColumn column(Point::kUnknown, true, scale);
  for (const char mark : {'.', ','})
    column.MeaningOf(mark) = mark == decimal_mark ? Meaning::kDecimal : Meaning::kGroups;
  return column.Parse(cell);
}

char WeightColumn::DecimalMark() {
  if (marks_.point.either > 0) return Decide('.') == Meaning::kGroups ? ',' : '.';
  if (marks_.comma.either > 0) return Decide(',') == Meaning::kDecimal ? ',' : '.';
  return point_ == Point::kLikelyGroups ? ',' : '.';
}

void WeightColumn::Observe(std::string_view cell) {
  if (!IsDigits(cell)) {
    if (const std::optional<MarkedNumber> number = MarkedNumber::Of(cell)) marks_.Observe(*number);
    return;
  }
  // The usual cell is not copied.
  ++marks_.integers;
  marks_.long_integers += cell.size() > kGroupDigits ? 1 : 0;
}

WeightColumn::Meaning WeightColumn::Decide(char character) {
  // Fractions that are printed with up to three digits have fewer in one case of ten.
  constexpr uint64_t kCellsPerStrayFraction = 20;
  const MarkCounts::Mark& mark = marks_[character];
  if (mark.groups > mark.decimals) return Meaning::kGroups;
  if (scale_ != 1 && (character == '.' || mark.decimals > 0)) return Meaning::kDecimal;
  if (mark.decimals * kCellsPerStrayFraction >= mark.either) {
    return marks_.integers == 0 || (rounds_ && mark.decimals > 1) ? Meaning::kDecimal
                                                                  : Meaning::kUnclear;
  }
  if (character == ',') return Meaning::kGroups;
  if (marks_.long_integers > 0 || point_ == Point::kLikelyDecimal) return Meaning::kUnclear;
  const bool is_fixed_point =
      marks_.integers == 0 && mark.always_zeros && point_ == Point::kUnknown;
  // If all cells are fractions of three digits after all, this keeps their order.
  return is_fixed_point ? Meaning::kDecimal : Meaning::kGroups;
}

Result<uint64_t> WeightColumn::Parse(std::string_view cell) {
  Observe(cell);
  std::optional<MarkedNumber> number = IsDigits(cell) ? std::nullopt : MarkedNumber::Of(cell);
  const auto parse = [this](std::string_view plain) -> Result<uint64_t> {
    Result<uint64_t> exact = ParseWeight(plain);
    const auto rounded =
        scale_ != 1 || (rounds_ && !exact.ok()) ? RoundedWeight(plain, scale_) : std::nullopt;
    if (!rounded) return exact;
    if (scale_ == 1 && !std::exchange(noted_, true)) note_ = kRoundedWeightsNote;
    return *rounded;
  };
  if (!number) return parse(cell);
  const bool is_ambiguous = number->is_ambiguous();
  if (is_ambiguous) {
    Meaning& meaning = MeaningOf(number->group_mark);
    if (meaning == Meaning::kUndecided) meaning = Decide(number->group_mark);
    if (meaning == Meaning::kUnclear) {
      return Status(StatusCode::kInvalidWeight,
                    StrCat("weight '", cell,
                           "' may be a fraction or have a thousands separator; write all weights "
                           "as whole numbers without separators"));
    }
    number->Settle(meaning == Meaning::kDecimal);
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

Finding WeightColumn::Refusal(std::string sentence) const {
  if (scale_ == 1 && marks_.point.decimals + marks_.comma.decimals > 0 && !rounds_)
    return Finding::OfOption(std::move(sentence), "weight-scale", "1000");
  return {std::move(sentence), Finding::kAmbiguity, Finding::kInvalidWeights, "weight"};
}

std::optional<std::string> WeightColumn::TakeNote() { return std::exchange(note_, std::nullopt); }

}  // namespace trifecta
