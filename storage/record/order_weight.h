// The weight that the member `order` of the fields gives a record. It only breaks ties.
#pragma once

#include <cstdint>
#include <vector>

#include "storage/json/json_source.h"
#include "storage/record/fields.h"

namespace trifecta {

// 2^52 plus a key for each path, so that no two weights differ by a factor of relevance. The fields
// have an order. DO NOT CHANGE the result: stored items compare with new ones.
uint64_t OrderWeight(const std::vector<MemberText>& record, const Fields& fields, bool is_row);

}  // namespace trifecta
