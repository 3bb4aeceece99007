// The table of item members. A member is an optional part of an item, such as its tags; the id, the
// text and the weight are not in the table. Whatever its type, the content of a member is a list of
// strings, which is empty if the item lacks it.
//
// A new row is all that bodies, JSON, patches, OpenAPI, the loader and the CLI need. For example:
//
//   {.number = 8, .name = "note", .type = ItemMember::kString, .one = "the note", .bytes_max = 100,
//    .option{"--note", "TEXT", "note on the item"},
//    .load_option{"--note-field", "COLUMN", "column or member with the note"}},
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <span>
#include <string_view>

#include "storage/base/limits.h"
#include "storage/base/numbers.h"

namespace trifecta {

inline constexpr size_t kItemAliasesMax = 16;
inline constexpr size_t kItemTextBytesMax = 2048;  // of the text and the aliases together
inline constexpr size_t kItemTagsMax = 1000;
inline constexpr size_t kTagBytesMax = 1024;
inline constexpr size_t kItemTagBytesMax = 32 << 10;  // of the tags together

struct ItemMember {
  // The string of a time is a result of FormatUtcTime, and is stored as a number. Likewise for
  // a location and Location::ToString. Each value of a number is NAME=VALUE, by FormatNumber.
  enum Type { kString, kStrings, kJson, kTime, kLocation, kNumbers };
  struct Option {
    std::string_view flag, argument, help;

    constexpr std::string_view key() const { return flag.substr(2); }
  };

  size_t number;          // of the row, from 1; it is stored, so rows are never moved or removed
  std::string_view name;  // in JSON
  Type type;
  std::string_view one;  // one of its strings in a message: an article and a noun
  size_t count_max = 1;
  size_t bytes_max;  // of all its strings together
  size_t string_bytes_max = bytes_max;
  Option option, load_option;  // of `trifecta add` and of `trifecta load`
  // The columns that `load --items` reads without a flag, best first. A new row has none, so that
  // existing files keep their meaning.
  std::array<std::string_view, 2> usual_columns{};

  // Whether a body has it in a tagged field. The first three members have fixed places.
  constexpr bool is_tagged() const { return number > 3; }
  constexpr std::string_view noun() const { return one.substr(one.find(' ') + 1); }
  constexpr bool operator==(const ItemMember& other) const { return number == other.number; }
};

// clang-format off
inline constexpr ItemMember kItemMembers[] = {
    {.number = 1, .name = "aliases", .type = ItemMember::kStrings, .one = "an alias",
     .count_max = kItemAliasesMax, .bytes_max = kItemTextBytesMax,
     .option{"--alias", "TEXT", "another text by which the item is found; may be repeated"},
     .load_option{"--alias-field", "COLUMN",
                  "column or member with aliases of an item; may be repeated"},
     .usual_columns{"aliases"}},
    {.number = 2, .name = "tags", .type = ItemMember::kStrings, .one = "a tag",
     .count_max = kItemTagsMax, .bytes_max = kItemTagBytesMax, .string_bytes_max = kTagBytesMax,
     .option{"--tag", "TAG", "NAME=VALUE by which searches can filter the item; may be repeated"},
     .load_option{"--tag-field", "[NAME=]COLUMN",
                  "column or member with a tag of an item; may be repeated"},
     .usual_columns{"tags", "_tags"}},
    {.number = 3, .name = "value", .type = ItemMember::kJson, .one = "the value",
     .bytes_max = kItemValueBytesMax,
     .option{"--value-json", "JSON", "store this JSON value with the words"},
     .load_option{"--value-field", "COLUMN",
                  "column or member with the value; repeat it for an object"}},
    {.number = 4, .name = "details", .type = ItemMember::kString, .one = "the details",
     .bytes_max = 8192,
     .option{"--details", "TEXT", "brand, SKU or keywords, which rank below the text"},
     .load_option{"--detail-field", "COLUMN",
                  "column or member with details of an item; may be repeated"}},
    {.number = 5, .name = "expires", .type = ItemMember::kTime, .one = "the expiry",
     .bytes_max = 20,
     .option{"--expires", "TIME", "delete the entry at this time, such as 2027-01-31T00:00:00Z"},
     .load_option{"--expires-field", "COLUMN",
                  "column or member with the time at which an entry is deleted"}},
    {.number = 6, .name = "location", .type = ItemMember::kLocation, .one = "the location",
     .bytes_max = 24,
     .option{"--location", "LAT,LON", "where the item is, in degrees, such as 48.14,11.58"},
     .load_option{"--location-field", "COLUMN",
                  "column or member with the location; twice for latitude and longitude"}},
    {.number = 7, .name = "numbers", .type = ItemMember::kNumbers, .one = "a number",
     .count_max = kItemNumbersMax, .bytes_max = kNumberNameBytesMax,
     .option{"--number", "NAME=VALUE", "a number or date for ranges and sorting; may be repeated"},
     .load_option{"--number-field", "COLUMN",
                  "column or member with a number or date of an item; may be repeated"}},
};
// clang-format on

// The members that have rules of their own.
inline constexpr const ItemMember& kAliasesMember = kItemMembers[0];
inline constexpr const ItemMember& kTagsMember = kItemMembers[1];
inline constexpr const ItemMember& kValueMember = kItemMembers[2];
inline constexpr const ItemMember& kDetailsMember = kItemMembers[3];
inline constexpr const ItemMember& kExpiresMember = kItemMembers[4];
inline constexpr const ItemMember& kLocationMember = kItemMembers[5];
inline constexpr const ItemMember& kNumbersMember = kItemMembers[6];
inline constexpr auto kTaggedMembers = std::span(kItemMembers).subspan<3>();
// The tagged field that belongs to the details: see storage/base/details.h. DO NOT CHANGE.
inline constexpr size_t kDetailNamesField = 66;
// The tagged field of storage/record/internal_numbers.h. Its first byte tells whether some have
// found no room, and the rest is like the field of numbers. DO NOT CHANGE.
inline constexpr size_t kInternalNumbersField = 67;
inline constexpr char kAllInternalNumbers = 0, kCutInternalNumbers = 1;

constexpr bool IsMemberOfWords(const ItemMember& member) {
  return member == kValueMember || member == kExpiresMember;
}

// The value of a word has a lower limit.
inline constexpr ItemMember kWordValueMember = [] {
  ItemMember member = kValueMember;
  member.bytes_max = member.string_bytes_max = kValueBytesMax;
  return member;
}();

static_assert(std::ranges::all_of(kItemMembers, [](const ItemMember& member) {
  return &member == &kItemMembers[member.number - 1];
}));

// Null if there is none of that name.
inline const ItemMember* FindItemMember(std::string_view name) {
  const ItemMember* const found = std::ranges::find(kItemMembers, name, &ItemMember::name);
  return found == std::end(kItemMembers) ? nullptr : found;
}

// One T for each member.
template <typename T>
struct PerMember : std::array<T, std::size(kItemMembers)> {
  T& operator[](const ItemMember& member) { return this->at(member.number - 1); }
  const T& operator[](const ItemMember& member) const { return this->at(member.number - 1); }
};

}  // namespace trifecta
