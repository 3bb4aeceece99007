// The member "named_details" of an item or a patch, such as {"author":"Tolkien","genres":["epic"]}.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/base/details.h"
#include "storage/json/json_document.h"

namespace trifecta {

inline constexpr std::string_view kNamedDetailsName = "named_details";
// In "origin", the names of those that searches do not show.
inline constexpr std::string_view kPrivateDetailsName = "private_details";

// Of the object `root`, whose origin has been checked. A name whose value is null or empty gives a
// detail without a text. Fails with kInvalidItem.
Result<std::vector<Detail>> ParseNamedDetails(dom::object root);

// Gives the item these details, unless the object has the member "details" and that differs.
void TakeNamedDetails(dom::object root, std::vector<Detail> details, Item* item);

// `changes` replace the item's details of their names.
void MergeNamedDetails(std::span<const Detail> changes, Item* item);

// Appends the member, after a comma. Those of one name are neighbors.
void AppendNamedDetails(std::string* to, std::span<const DetailView> details);

}  // namespace trifecta
