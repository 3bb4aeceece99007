// The numbers that the fields of a record give its item.
#pragma once

#include "storage/record/record.h"

namespace trifecta {

// Sets the numbers of the entry's item, and its `unread_numbers` and `restyled_numbers`. A field
// without a number is no fault: Algolia's facets are numbers wherever they can be.
void SetRecordNumbers(const Record& record, const RecordRules& fields, const NoteSink& note,
                      ItemObject* entry);

}  // namespace trifecta
