// Which columns of tables, or members of JSON objects, a load reads, and how.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/base/item_members.h"

namespace trifecta::net {

// The weight field that leaves a table's weights out, unless a column has this name.
inline constexpr std::string_view kNoWeightField = "none";

// The user's choice: names, or column numbers from 1. Usual names decide what is empty.
struct Fields {
  std::string word{}, weight{}, id{};
  // A tag may also be NAME=FIELD. With `items`, =FIELD holds whole tags.
  PerMember<std::vector<std::string>> members{};

  // `load --items`, which enables the rules that would change what other loads store.
  bool items = false;
  PerMember<bool> only_named{};  // the field with the usual name is not read
  std::string list_separator{};
  bool patches = false;  // `load --update`: a record needs no text, and has members of the value
  std::vector<std::string> joined{};  // follow `word` in the text, each after a space
  bool whole_record = false;          // is the value
  bool is_object_value = false;       // even one field of the value is a member of an object
  bool is_chosen = false;             // a role without a field has none, whatever the usual names
  bool skips_bad_locations = false;   // the user did not ask for them, so they reject no record

  std::vector<std::string> exact{};  // the names of tags that are taken byte for byte
  bool clears_exact = false;         // `load --exact-tag-field none`
  std::vector<std::string> split{};  // the paths of tags whose JSON strings are array literals
  bool splits_all = false;           // all are read like cells: the setting `tag_strings`
  // Further names that no whole tag may have, besides those of tags().
  std::vector<std::string> reserved{};

  const std::vector<std::string>& tags() const { return members[kTagsMember]; }
  // Takes a tag, or one of tags().
  bool IsExact(std::string_view tag) const;
  const std::vector<std::string>& values() const { return members[kValueMember]; }
  bool has_weight() const { return !weight.empty() && weight != kNoWeightField; }
  bool has_word_members() const { return !values().empty() || !members[kExpiresMember].empty(); }
  bool has_item_parts() const;
  // Whether a field is named, or a usual one is left out.
  bool has_column_flags() const;
  // The same, apart from the id, the text and exact tags.
  bool has_optional_flags() const;
  bool makes_items() const { return items || has_item_parts(); }
  // Whether no field is named.
  bool empty() const {
    return word.empty() && weight.empty() && !has_word_members() && !has_item_parts();
  }
  // Those that are not numbers.
  std::vector<std::string> Names() const;
  // Adds the id and the members that have usual names. `names` is in the order of the input.
  Fields WithUsualItemParts(std::span<const std::string> names) const;
};

// From the setting `fields` (net/fields_setting.h), which has been checked, and back. The result
// names all that is read, so nothing is left to usual names. The weight "none" and an empty list
// record that the user left the usual column out.
Fields FieldsOfSetting(std::string_view json, bool splits_all = false);
std::string SettingOfFields(const Fields& fields);

// One of `Fields::members` without the NAME= of a tag.
inline std::string_view FieldPath(const ItemMember& member, std::string_view field) {
  return member == kTagsMember ? field.substr(field.find('=') + 1) : field;
}

}  // namespace trifecta::net
