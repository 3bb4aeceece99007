// The details of an item: its searched strings other than the text and the aliases, each with the
// name of its column.
//
// The member `details` has them joined by spaces. The field kDetailNamesField says where each one
// ends, and what it is called (docs/internals/disk-format.md, "Names of details"). Without that
// field, the member is one detail without a name.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/base/item.h"

namespace trifecta {

// A longer detail is prose.
inline constexpr size_t kShortDetailBytesMax = 64;
inline constexpr size_t kDetailNamesBytesMax = 4096;  // of the field
// The details get this much room, however large the other members and the record are.
inline constexpr size_t kAssuredDetailsBytes = 2048;

template <typename String>
struct BasicDetail {
  String name, text;        // only the name may be empty
  bool is_private = false;  // no search shows it; this holds for all details of a name

  bool is_prose() const { return text.size() > kShortDetailBytesMax; }
  bool operator==(const BasicDetail&) const = default;
};
using Detail = BasicDetail<std::string>;
// Its text is a part of the member.
using DetailView = BasicDetail<std::string_view>;

// Replaces `details` by those of the two fields. If `names` does not fit `joined`, that is one
// private detail.
void ReadDetails(std::string_view joined, std::string_view names, std::vector<DetailView>* details);

// Of an Item or an ItemView.
std::vector<DetailView> DetailsOf(const auto& item) {
  std::vector<DetailView> details;
  ReadDetails(item.field(kDetailsMember.number), item.field(kDetailNamesField), &details);
  return details;
}
std::vector<Detail> CopyOfDetails(const Item& item);

// The names of the private ones, each once.
std::vector<std::string_view> PrivateNamesOf(std::span<const DetailView> details);

// The details of one name become neighbors, at the place of the first. Empty ones are left out,
// but their places and their privacy count.
void SetDetails(std::vector<Detail> details, Item* item);
// At most what a detail adds to the field of names.
constexpr size_t NameBytesOf(std::string_view name, bool is_first_of_name) {
  return 3 + (is_first_of_name ? 2 + name.size() : 0);
}

}  // namespace trifecta
