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

// No key rounds a whole number below this.
inline constexpr double kExactOrderKeyEnd = 1024;
// Whether two such weights of `keys` keys are equal in the first `count` of them.
bool AgreeInOrderKeys(uint64_t a, uint64_t b, size_t keys, size_t count);

}  // namespace trifecta
