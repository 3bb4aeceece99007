// Whether an input has the id and the text that a collection's stored fields name. This file also
// defines the functions of field_choice.h that ask only that.
#pragma once

#include <string_view>

#include "storage/import/field_choice.h"

namespace trifecta {

// A stored number stands only for a column without a name.
bool HasStoredColumn(const RecordSample& sample, std::string_view field);
bool HasStoredText(const RecordSample& sample, const Fields& stored);
bool HasStoredId(const RecordSample& sample, const Fields& stored);
// Whether it has both, or `given` names others.
bool FitsStoredFields(const RecordSample& sample, const RecordRules& given, const Fields& stored);

// Guessing the missing column would rename or duplicate the stored items.
FieldChoice RefuseUnfit(const RecordSample& sample, const RecordRules& given,
                        const LoadHistory& history);

// The first column with a role that a table lacks, and that no flag replaces. A write would erase
// that part of each item. Empty if there is none.
Finding FindAbsentRole(const RecordSample& sample, const RecordRules& given, const Fields& stored);

}  // namespace trifecta
