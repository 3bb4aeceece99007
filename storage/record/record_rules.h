// All that decides what becomes of a record: the fields, the collection's other settings, and the
// mode of one load or write. Only the fields are stored.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "storage/record/fields.h"
#include "storage/record/mapping.h"

namespace trifecta {

// Which bad parts of a record leave the others usable.
enum class Leniency {
  kNone,
  kOptional,  // the weight, the details, the location, and tags that are not exact
  kAll,
};

struct RecordRules : Fields {
  // For items that have exactly these fields.
  static RecordRules Of(Fields fields) { return {std::move(fields), true, true}; }

  // The mode.
  bool items = false;      // `load --items`, whose rules would change what other loads store
  bool is_chosen = false;  // a role without a field has none, whatever the usual names
  bool patches = false;    // `load --update`: a record needs no text, and has members of the value
  bool merges = false;     // `load --update --records`: it has members of the stored record instead
  bool is_object_value = false;      // even one field of the value is a member of an object
  bool skips_bad_locations = false;  // the user did not ask for them, so they reject no record
  Leniency leniency = Leniency::kNone;
  // Those in which one file differs from `styles`.
  NumberStyles file_styles{};
  Renames renames{};
  // Columns, each with one of the words for a style in storage/import/number_choice.h.
  std::vector<std::pair<std::string, std::string>> stated_styles{};
  std::optional<double> weight_scale{};  // of words; that of items is in the style of their weight
  // Further names that no whole tag may have, besides those of tags().
  std::vector<std::string> reserved{};

  // Those of a Mapping.
  bool splits_all = false;     // the strings of all tags are read like cells
  bool keeps_records = false;  // see also discards_all()
  uint64_t revision = 0;       // that items get, see Origin
  // For a collection that ranks by weight, which searches no details.
  bool search_gives_aliases = false;
  // An object in an exact tag gives a tag for each member, as the facets of an index need.
  bool gives_leaves = true;
  bool derives = false;

  // Whether a new item keeps its record.
  bool has_records() const { return keeps_records && (whole_record || !discards_all()); }
  // Whether the path lies below a facet, and so is a number where a record has one there.
  bool HasLeafNumber(std::string_view path) const {
    const std::vector<std::string>& numbers = members[kNumbersMember];
    const auto is_above = [&](const auto& name) { return IsLeafTag(path, name) && IsExact(name); };
    return gives_leaves && std::ranges::any_of(numbers, is_above) && !AnyCovers(hidden, path) &&
           FindName(numbers, path).empty();
  }
  // Whether items have the number at the path under that very name.
  bool Declares(std::string_view path) const {
    return std::ranges::count(members[kNumbersMember], path) > 0 || HasLeafNumber(path);
  }
  double WeightScale() const { return weight_scale.value_or(styles[weight].scale); }
  bool makes_items() const { return items || has_item_parts(); }
};

}  // namespace trifecta
