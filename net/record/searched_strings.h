// The member `search` of the setting `fields`: strings of a record by which its item is found.
#pragma once

#include <cstdint>
#include <vector>

#include "net/json_source.h"
#include "net/record/fields.h"
#include "storage/base/item.h"

namespace trifecta::net {

// Adds those strings to what the named fields have given the item, which then has a text. A string
// that searches do not show anyway goes only to the details. Returns the Origin::Flag of each part
// that it has changed.
uint8_t AddSearchedStrings(const std::vector<MemberText>& record, const Fields& fields, Item* item);

}  // namespace trifecta::net
