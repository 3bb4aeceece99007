// The JSON of an item's numbers.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "storage/base/numbers.h"

namespace trifecta {

// The field of the member `numbers`, from its valid JSON. Null stands for no number. Appends all
// names to `names`, unless that is null. Fails with kInvalidItem.
Result<std::string> ParseNumbers(std::string_view json, std::vector<std::string>* names = nullptr);
// Appends the JSON of that field, as in {"price":9.5,"size":[38,44]}.
void AppendNumbers(std::string* to, std::string_view field);

}  // namespace trifecta
