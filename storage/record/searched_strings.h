// The member `search` of the setting `fields`: strings of a record by which its item is found.
#pragma once

#include <cstdint>
#include <vector>

#include "storage/base/details.h"
#include "storage/json/json_source.h"
#include "storage/record/record_rules.h"

namespace trifecta {

// Appends those strings to `details`, each with its path. An item without a text gets the first one
// that its value shows, or else its id. Returns the Origin::Flag of each part that it has changed.
uint8_t AddSearchedStrings(const std::vector<MemberText>& record, const RecordRules& fields,
                           Item* item, std::vector<Detail>* details);

}  // namespace trifecta
