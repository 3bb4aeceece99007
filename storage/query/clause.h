// The clauses of a query say what matters about an item besides its text. Each rejects the item or
// lifts its score. This file alone defines the results; storage/scan/clause_rows.h saves work.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "storage/base/item.h"
#include "storage/base/position.h"
#include "storage/query/item_mask.h"
#include "storage/relevance/lift.h"

namespace trifecta::storage {

// Of tags and ids together, and of ranges. They leave room for the spellings of a request's
// filters, and for those of its key.
inline constexpr size_t kQueryTagsMax = 4'096, kQueryRangesMax = 4'096;

// Both ends are included, and finite. It has no values if `low` is above `high`.
struct NumberRange {
  std::string name;
  double low = std::numeric_limits<double>::lowest(), high = std::numeric_limits<double>::max();

  bool Admits(const NamedNumber& values, NamedNumber::Unknown unknown) const {
    return low <= high && values.HasWithin(low, high, unknown);
  }
  bool operator==(const NumberRange&) const = default;
};

// Whether one of the ranges admits the values. They ascend, are disjoint, and none is empty.
bool AnyAdmits(std::span<const NumberRange> ranges, const NamedNumber& values,
               NamedNumber::Unknown unknown);

struct Clause {
  // In the encoding of a plan. DO NOT CHANGE.
  enum Kind : uint8_t {
    kAnyTag,
    kNoTag,
    kNoId,
    kBoost,
    kNear,
    kWithin,
    kAnyMark,
    kNoMark,
    kNoTagInAnyCase,
    kAnyRange,
    kMask,
    // For these two, an item has only the values that are stored: see NamedNumber::Unknown.
    kAnyValue,  // it has one in a range, or else one of the tags
    kNoValue,
    kAnyId,  // no index serves it: see storage/collect/selected_items.h
    // The item's text has the one string as a phrase (storage/match/phrase.h), or begins with it.
    kInnerPhrase,
    kBeginning
  };

  static Clause AnyTag(std::vector<std::string> tags) { return {kAnyTag, std::move(tags)}; }
  static Clause NoTag(std::vector<std::string> tags) { return {kNoTag, std::move(tags)}; }
  static Clause NoId(std::vector<std::string> ids) { return {kNoId, std::move(ids)}; }
  static Clause Boost(std::string tag, double factor) { return {kBoost, {std::move(tag)}, factor}; }
  // These two are for marks (storage/base/origin.h).
  static Clause HasMark(std::string_view mark) { return {kAnyMark, {std::string(mark)}}; }
  static Clause LacksMark(std::string_view mark) { return {kNoMark, {std::string(mark)}}; }
  static Clause AnyRange(std::vector<NumberRange> ranges) {
    return {.kind = kAnyRange, .ranges = std::move(ranges)};
  }
  static Clause Mask(std::shared_ptr<const ItemMask> mask) {
    return {.kind = kMask, .mask = std::move(mask)};
  }
  static Clause Near(Location center) { return {.kind = kNear, .center = center}; }
  static Clause Within(Location center, uint32_t meters) {
    return {.kind = kWithin, .center = center, .meters = meters};
  }

  // Such a clause needs relevance.
  bool lifts() const { return kind == kBoost || kind == kNear; }
  bool has_ids() const { return kind == kNoId || kind == kAnyId; }
  bool has_phrase() const { return kind == kInnerPhrase || kind == kBeginning; }
  bool has_marks() const { return kind == kAnyMark || kind == kNoMark; }
  // Whether an item must have one of its tags or marks, and whether it must have none.
  bool requires_any() const { return kind == kAnyTag || kind == kAnyMark; }
  bool excludes_all() const { return kind == kNoTag || kind == kNoMark; }
  bool has_ranges() const { return kind == kAnyRange || kind == kAnyValue || kind == kNoValue; }
  NamedNumber::Unknown unknown_values() const {
    return kind == kAnyRange ? NamedNumber::Unknown::kMayMatch : NamedNumber::Unknown::kNoMatch;
  }
  // With has_ranges: the tags that count like a value in a range.
  std::span<const std::string> alternative_tags() const {
    return std::span(strings).first(kind == kAnyValue ? strings.size() : 0);
  }
  bool has_center() const { return kind == kNear || kind == kWithin; }
  // Calls `visit(ranges)` for those of each name, until it returns true, and returns whether it
  // has. In a clause of Clauses, they are as AnyAdmits needs them.
  bool VisitRangesByName(const auto& visit) const {
    for (auto first = ranges.begin(), end = first; first != ranges.end(); first = end) {
      end = std::ranges::upper_bound(first, ranges.end(), first->name, {}, &NumberRange::name);
      if (visit(std::span<const NumberRange>(first, end))) return true;
    }
    return false;
  }
  bool operator==(const Clause&) const = default;

  Kind kind;
  std::vector<std::string> strings{};
  double factor = 1;
  Location center{};  // the same in all clauses of a query
  uint32_t meters = 0;
  std::vector<NumberRange> ranges{};
  std::shared_ptr<const ItemMask> mask{};  // only ItemMatcher applies it
};

// kNoTagInAnyCase excludes the tags that have the name of one of its own, and a value for which
// this gives the same letters. `text` is valid UTF-8.
std::u32string WithoutCase(std::string_view text);

// Appends one kAnyTag per name among `tags`. The name of a tag ends at its first '='.
void AppendTagClauses(std::span<const std::string> tags, std::vector<Clause>* clauses);

// Valid clauses, prepared to judge items. Immutable.
class Clauses {
 public:
  struct Boost {
    std::string tag;
    double factor;
    uint32_t rivals = 0;  // the boosts of its name, as in BoostOf
  };

  // kInvalidArgument if they exceed a limit, or a tag or id is invalid.
  static Result<Clauses> Of(std::vector<Clause> list);

  // The strings of each are sorted.
  const std::vector<Clause>& list() const { return list_; }
  bool lifts() const { return is_near_ || !boosts_.empty(); }
  // Whether their message needs no kinds.
  bool only_require_tags() const;
  // The fewest ids among which all items that pass are; null if no clause selects ids.
  const std::vector<std::string>* selected_ids() const {
    return selecting_ < list_.size() ? &list_[selecting_].strings : nullptr;
  }
  // These two may be null.
  const ItemMask* mask() const { return mask_; }
  const Clause* phrase() const { return phrase_; }

  // Nothing if the item is rejected.
  std::optional<Lift> Judge(const ItemView& item) const;
  // The work of that, in the steps of Deadline.
  size_t StepsToJudge(const ItemView& item) const;
  // From the center, if both it and the item's location exist.
  std::optional<uint64_t> MetersTo(const ItemView& item) const;

  // The parts of Judge, for those who read an index instead of the item.

  bool Excludes(std::string_view id) const;
  bool AdmitsMarks(const std::vector<std::string>& marks) const;
  // The greatest factor first.
  std::span<const Boost> boosts() const { return boosts_; }
  // Lift::boost, given a bit for each of boosts() whose tag the item has. The greatest factor of
  // each name counts.
  uint64_t BoostOf(uint32_t tagged) const;
  const Position& center() const { return center_; }
  bool is_near() const { return is_near_; }
  // A SquaredChord.
  const std::optional<uint64_t>& radius() const { return radius_; }
  // Lift::nearness; nothing outside the radius.
  std::optional<uint64_t> NearnessAt(const Position& position) const {
    const uint64_t chord = SquaredChord(center_, position);
    if (radius_ && (!position.is_set() || chord > *radius_)) return std::nullopt;
    return is_near_ && position.is_set() ? NearnessOf(chord) : 0;
  }

 private:
  Status Add(Clause* clause);
  bool HasCaselessTag(const ItemView& item) const;
  bool HasPhrase(std::string_view text) const;

  std::vector<Clause> list_;
  std::vector<Boost> boosts_;
  size_t strings_ = 0, ranges_ = 0, number_names_ = 0;
  // Of all kNoTagInAnyCase, sorted: the names, and the letters of the rest.
  std::vector<std::pair<std::string, std::u32string>> caseless_;
  const ItemMask* mask_ = nullptr;  // of one of `list_`
  const Clause* phrase_ = nullptr;  // one of `list_`
  std::string folded_phrase_;
  size_t selecting_ = SIZE_MAX;  // the place of selected_ids()
  Position center_;
  bool is_near_ = false;
  std::optional<uint64_t> radius_;
};

}  // namespace trifecta::storage
