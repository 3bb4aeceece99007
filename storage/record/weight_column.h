// Weights as reports and spreadsheets print them, with their digits in groups.
//
// "1 234", "1'234" and "1.234.567" can be read alone. "1.234" and "1,234" may be fractions, so the
// other cells of the column decide, once for each mark.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "storage/base/status.h"
#include "storage/record/amount_text.h"
#include "storage/record/finding.h"

namespace trifecta {

// Whether `text` is a number as a report prints it: "900", "1,234.5", "+250%", "<1", "$12", "1e6".
bool IsFigure(std::string_view text);

// The weight that is nearest to a decimal number; nothing if it is negative or too large.
std::optional<uint64_t> RoundedWeight(std::string_view number, double scale = 1);
inline constexpr std::string_view kRoundedWeightsNote = "weights with fractions are rounded";

// 7 for 7.0; any other text as it is.
std::string_view WithoutZeroFraction(std::string_view text);

// Whether the cell stands for no weight, as N/A and -1 do.
bool IsWeightPlaceholder(std::string_view cell);

// Enough cells for CheckMost.
inline constexpr size_t kJudgedWeights = 1000;

class WeightColumn {
 public:
  // What the file's format says about a point.
  enum class Point {
    kUnknown,
    kLikelyGroups,   // semicolons separate cells where the decimal mark is a comma
    kLikelyDecimal,  // in a workbook, only a number that is stored as text has groups
  };

  WeightColumn() = default;
  // Each weight is multiplied by `scale`, and then rounded unless that is 1.
  explicit WeightColumn(Point point, bool rounds = false, double scale = 1)
      : point_(point), rounds_(rounds || scale != 1), scale_(scale) {}

  // For a cell without its column. It rounds fractions.
  static Result<uint64_t> ParseAlone(std::string_view cell, char decimal_mark, double scale = 1);
  // The mark with which ParseAlone reads the observed cells like Parse.
  char DecimalMark();

  // Takes a cell as evidence. Call it for the cells of a sample before the first Parse.
  void Observe(std::string_view cell);
  // Fails with kInvalidWeight.
  Result<uint64_t> Parse(std::string_view cell);

  // Fails like the first of `cells` that is invalid, if most of them are.
  Status CheckMost(std::span<const std::string> cells) const;

  // The refusal of a column that fails CheckMost. If it has fractions, a scale would settle it.
  Finding Refusal(std::string sentence) const;

  // A sentence about the first weight that could have been read in two ways; once.
  std::optional<std::string> TakeNote();

 private:
  enum class Meaning { kUndecided, kGroups, kDecimal, kUnclear };

  Meaning& MeaningOf(char mark) { return meanings_[mark == ',' ? 1 : 0]; }
  Meaning Decide(char character);

  Point point_ = Point::kUnknown;
  bool rounds_ = false;  // fractions, instead of rejecting them
  double scale_ = 1;
  MarkCounts marks_;
  std::array<Meaning, 2> meanings_{};
  bool noted_ = false;
  std::optional<std::string> note_;
};

}  // namespace trifecta
