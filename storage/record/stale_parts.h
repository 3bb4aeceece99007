// A dump or a backup may be older than the fields. Its items then have parts that would give a
// search key what the present fields keep from it.
#pragma once

#include "storage/base/item.h"
#include "storage/record/fields.h"

namespace trifecta {

// `current` is what `fields` have made of the item's record. Removes from `item` the parts that
// `current` lacks, if they are exact tags or merely repeat a hidden member of that record. Such a
// text becomes that of `current`.
void DropStaleParts(const Fields& fields, const Item& current, Item* item);

}  // namespace trifecta
