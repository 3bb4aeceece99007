// Chooses the styles of a load's numbers, and the columns that are worth making numbers.
#pragma once

#include <string>
#include <vector>

#include "storage/import/field_choice.h"

namespace trifecta {

// Gives each number the style of its column. A first load puts it among the fields. For a later
// one, the collection's styles stay, and a style that differs is one of the `file_styles`.
void ChooseNumberStyles(const RecordSample& sample, const LoadHistory& history,
                        FieldChoice* choice);
// A merge is derived by the collection's styles alone, so there is a doubt if they misread it.
void CheckMergedNumbers(const RecordSample& sample, const Fields& stored, FieldChoice* choice);
// For a sample of stored records: adds the styles that `fields` lack, and notes on them.
void AddNumberStyles(const RecordSample& sample, Fields* fields, std::vector<Finding>* notes);

// The private columns with the price and with the date that visitors would sort by, if any.
std::vector<std::string> OfferedNumbers(const RecordSample& sample, const Fields& fields,
                                        bool with_date = true);

}  // namespace trifecta
