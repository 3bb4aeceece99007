// The group of an item: that of its text, of its least tag of a name, or of a member of its value.
#pragma once

#include <cstdint>
#include <string>

#include "storage/base/grouping.h"

namespace trifecta {

Grouping GroupingBy(Grouping::Source source, std::string name = {}, uint32_t per_group = 1);

}  // namespace trifecta
