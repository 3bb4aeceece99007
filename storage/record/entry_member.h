// One member of the JSON object of a word, an item or a patch, such as "weight":120. The parsers in
// entry_json.cc and item_patch.cc decide which names are allowed, and read each member with this.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/json/json_document.h"
#include "storage/json/json_source.h"
#include "storage/record/entry_json.h"
#include "storage/record/named_details.h"

namespace trifecta {

// The names of the parts of an item in the order of output, followed by "ttl", two more, those
// of its record, and that of its named details.
constexpr auto ItemNamesAnd(auto... others) {
  constexpr size_t kLast = 4 + sizeof...(others);
  std::array<std::string_view, 3 + std::size(kItemMembers) + kLast> names{"id", "text", "weight"};
  for (const ItemMember& member : kItemMembers) names[2 + member.number] = member.name;
  std::ranges::copy(
      std::array<std::string_view, kLast>{"ttl", others..., "record", "origin", kNamedDetailsName},
      names.end() - kLast);
  return names;
}

// The members that the object of an item, or of a word, may have.
std::span<const std::string_view> NamesOfEntry(bool is_item);

struct EntryMember {
  std::string_view name;
  dom::element value;
  std::string_view object;  // the source text of the whole object
  size_t index;             // in the object
  bool of_word = false;

  std::string_view source() const { return JsonMemberAt(object, index); }
  // Stores it in the place that its name has in the record. The caller reads named details, after
  // all other members.
  Status Read(ItemObject* record) const;
  Status ReadStrings(std::vector<std::string>* strings) const;
};

// Valid JSON without its insignificant white space; empty for null. Many programs escape
// all that is not ASCII, so JSON that exceeds an item's value also loses its needless escapes.
std::string CompactJson(std::string_view source);
// Fails with kInvalidValue.
Status CheckJsonSize(const ItemMember& member, std::string_view json);
// Adds the id, as far as it is known, to the failure of reading an item's value.
Status NameItemOfValue(const Status& read, std::string_view known_id, const Item& item);
// Gives the item the id that the request names, if any. Fails if the item has another.
Status TakeKnownId(std::string_view known_id, Item* item);

}  // namespace trifecta
