// What the cells of a column tell of how it writes numbers and dates.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "storage/record/amount_text.h"
#include "storage/record/number_style.h"

namespace trifecta {

class NumberEvidence {
 public:
  // What is known apart from the cells.
  struct Context {
    char usual = '.';  // the decimal mark that goes with the file's separator
    bool is_workbook = false;
    bool names_money = false;
    bool has_numeric_dates = false;  // by its header and its first cells
    NumberStyle earlier{};           // the cells must show that it is wrong
  };

  // For a cell or a JSON string, which is not empty.
  void Observe(std::string_view cell);
  // For any valid JSON value.
  void ObserveJson(std::string_view json);

  // The default if no cell needs a style.
  NumberStyle Decide(const Context& context) const;
  // Whether nothing tells if the mark in 1.299 is a decimal one. Decide then gives the likelier.
  bool HasAmbiguousMark(const Context& context) const;
  bool HasAmbiguousDates(const NumberStyle& style) const {
    return has_dates() && unordered_ > 0 && !style.has_order();
  }
  // Two that no single number can compare, such as "$" and "€"; empty if there are none.
  std::string MixedUnits(const Context& context) const;
  // Among the cells whose mark may be either.
  char commoner_mark() const { return marks_.comma.either > marks_.point.either ? ',' : '.'; }
  // An upper bound on the observed cells that give a number.
  uint64_t CountReadable(const NumberStyle& style) const;
  // Whether the observed cells give the same numbers in both styles.
  bool ReadsAlike(const NumberStyle& a, const NumberStyle& b, char usual) const;

  // Whether most cells give such a number.
  bool HasAmounts() const;
  bool HasReadableDates() const;
  // Whether most cells are nothing but an amount with a currency.
  bool HasPrices() const { return has_currency() && bare_amounts_ * 2 > cells_ + words_; }
  bool has_currency() const { return currencies_ * 2 > cells_; }

 private:
  // 0 unless some cell can be read in only one way.
  char EvidentDecimal(char usual) const;
  NumberStyle::Decimal DecideDecimal(const Context& context) const;
  NumberStyle::Dates DecideDates(const Context& context) const;
  // The one that most cells have. May be null.
  const std::pair<const std::string, uint64_t>* SharedPattern() const;
  bool has_dates() const { return dates_ > 0 && (dates_ + years_) * 2 > cells_; }

  uint64_t cells_ = 0, words_ = 0;  // that have a digit, and the others
  uint64_t bare_amounts_ = 0, currencies_ = 0, years_ = 0, durations_ = 0, booleans_ = 0;
  uint64_t dates_ = 0, day_first_ = 0, month_first_ = 0, unordered_ = 0;
  bool has_mills_ = false;  // a currency has thousandths
  // The first two that differ, of the symbols and of the codes.
  std::array<std::string_view, 2> symbols_{}, codes_{};
  MarkCounts marks_;
  std::map<std::string, uint64_t, std::less<>> patterns_;
};

}  // namespace trifecta
