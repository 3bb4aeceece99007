// What a search by relevance may find. Code that only passes a query on needs no more than this.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "storage/relevance/language.h"

namespace trifecta::storage {

// See storage/relevance/strength.h. DO NOT CHANGE the numbers, which plans carry.
enum class Strength : uint8_t { kFaint, kWeak, kClose };
constexpr std::string_view NameOf(Strength strength) {
  return strength == Strength::kFaint ? "faint" : strength == Strength::kWeak ? "weak" : "close";
}

// The options that the first page of a search can tighten: see SearchPlan::StrictnessAfter.
struct Strictness {
  Strength strength_min = Strength::kFaint;
  bool corrects_less = false;

  bool operator==(const Strictness&) const = default;
};

inline constexpr size_t kQuerySynonymsMax = 64;

// What the results and their order depend on, besides the text of the query and the item.
struct RelevanceOptions {
  // The terms from `first` up to `end` also match `text`.
  struct Synonym {
    size_t first, end;
    std::string text;
    unsigned cost = 0;  // up to kMissingCost, for a member that is half typed or mistyped
  };

  bool match_all = false;
  uint32_t half_life_seconds = 0;
  std::vector<Synonym> synonyms{};
  Language language{};
  bool puts_names_first = true;  // those that are the query; it follows from the clauses
  // Of a result. The tolerance `normal` begins with kWeak: see SearchPlan::StrictnessAfter.
  Strength strength_min = Strength::kFaint;
  // Two typos must give another spelling of the term (IsSpelling). Unless a term has digits or a
  // script without spaces, a partial match needs all its triples of letters, which Laufschuhe has
  // for "schuhe".
  bool corrects_less = false;
  // Under protocol 7, it keeps any two typos from six letters, and the close partial matches of a
  // single term.
  bool keeps_close_matches = false;

  Strictness strictness() const { return {strength_min, corrects_less}; }
  void set_strictness(const Strictness& strictness) {
    strength_min = strictness.strength_min;
    corrects_less = strictness.corrects_less;
  }
  bool is_wide() const { return strength_min == Strength::kFaint; }
};

// Which corrections a match may have.
struct Tolerance {
  unsigned typos;  // per term
  bool partial = typos > 0;
  bool extra_term = partial;
};

}  // namespace trifecta::storage
