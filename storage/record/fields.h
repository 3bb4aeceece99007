// The setting `fields`: which columns of tables, or members of JSON objects, have which roles.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/base/item_members.h"
#include "storage/record/field_path.h"
#include "storage/record/number_style.h"

namespace trifecta {

// The weight field that leaves a table's weights out, unless a column has this name.
inline constexpr std::string_view kNoWeightField = "none";

// In the record of a row, the member "Price.variants" lists the further cells of the column Price
// in the rows of a product's variants. The roles that take lists read it too.
inline constexpr std::string_view kVariantsSuffix = ".variants";
constexpr bool ReadsVariants(const ItemMember& member) {
  return member == kNumbersMember || member == kDetailsMember || member == kTagsMember ||
         member == kAliasesMember;
}

// Each field is a name, or the number of a column from 1. Before the choice of a load is complete,
// usual names decide what is empty.
struct Fields {
  std::string word{}, weight{}, id{};  // `word` is the first part of the text
  // A tag may also be NAME=FIELD. In a load of items, =FIELD holds whole tags.
  PerMember<std::vector<std::string>> members{};
  PerMember<bool> only_named{};  // the field with the usual name is not read
  std::string list_separator{};
  std::vector<std::string> joined{};  // follow `word` in the text, each after a space
  bool whole_record = false;          // is the value

  std::vector<std::string> exact{};  // the names of tags that are taken byte for byte
  bool clears_exact = false;         // the setting has an empty list of those
  std::vector<std::string> split{};  // the paths of tags whose JSON strings are array literals

  std::vector<std::string> id_parts{};  // follow `id` in the id, each after a bar
  std::vector<std::string> search{}, hidden{}, discard{};  // paths, see storage/record/field_path.h
  std::vector<std::string> order{};  // paths, each after a minus if it descends
  char decimal = '.';                // the mark in the weights of rows
  NumberStyles styles{};
  bool rederives = false;        // only that member of the setting
  bool numbers_repeats = false;  // see storage/import/repeated_ids.h
  // For these two, see storage/record/internal_numbers.h.
  bool all_numbers = false;  // "*" is among the numbers of the setting, but not of `members`
  std::string group{};       // a path

  bool operator==(const Fields&) const = default;
  bool discards_all() const { return discard.size() == 1 && discard[0] == kEveryPath; }
  std::span<const std::string> discarded_paths() const {
    return std::span(discard).first(discards_all() ? 0 : discard.size());
  }
  const std::vector<std::string>& tags() const { return members[kTagsMember]; }
  // Takes a tag, or one of tags(). The leaves below an exact tag, such as terms.topic, are exact.
  bool IsExact(std::string_view tag) const;
  const std::vector<std::string>& values() const { return members[kValueMember]; }
  // Whether the value has all of this path, unless it is hidden.
  bool ValueShows(std::string_view path) const { return whole_record || AnyCovers(values(), path); }
  // Whether `search` reads the path, and no role shows it.
  bool OnlySearches(std::string_view path) const;
  bool has_internal_numbers() const { return all_numbers || !group.empty(); }
  bool has_weight() const { return !weight.empty() && weight != kNoWeightField; }
  bool has_word_members() const { return !values().empty() || !members[kExpiresMember].empty(); }
  bool has_item_parts() const;
  // Whether a field is named, or a usual one is left out.
  bool has_column_flags() const;
  // The same, apart from the id, the text and exact tags.
  bool has_optional_flags() const;
  // Whether these flags replace the member's stored fields. Exact tags only add to them.
  bool Replaces(const ItemMember& member) const;
  // Whether no field is named.
  bool empty() const {
    return word.empty() && weight.empty() && !has_word_members() && !has_item_parts();
  }
  bool has_policy() const { return reads_any_member() || !hidden.empty() || !discard.empty(); }
  // Whether an item depends on more of its record than the roles name.
  bool reads_any_member() const { return !search.empty() || !order.empty(); }
  // Takes over what the collection does with records, whichever columns an input has.
  void AdoptPolicyOf(const Fields& stored);
  // Those that are not numbers.
  std::vector<std::string> Names() const;
  // The same with the numbers of columns.
  std::vector<std::string> Columns() const;
  // Adds the id and the members that have usual names. `names` is in the order of the input.
  Fields WithUsualItemParts(std::span<const std::string> names) const;
};

// From the setting `fields` (storage/record/fields_setting.h), which has been checked, and back.
// The result names all that is read, so nothing is left to usual names. The weight "none" and an
// empty list record that the user left the usual column out.
Fields FieldsOfSetting(std::string_view json);
std::string SettingOfFields(const Fields& fields);

// Whether the tag's name is `name`, a dot and more.
bool IsLeafTag(std::string_view tag, std::string_view name);

// One of `Fields::members` without the NAME= of a tag.
inline std::string_view FieldPath(const ItemMember& member, std::string_view field) {
  return member == kTagsMember ? field.substr(field.find('=') + 1) : field;
}

}  // namespace trifecta
