// Chooses the styles of a load's numbers, and the columns that are worth making numbers.
#pragma once

#include <string>
#include <vector>

#include "storage/import/field_choice.h"

namespace trifecta {

// What a user can say of a column. The first two name the decimal mark, and with "mixed", amounts
// count whatever their units.
inline constexpr std::string_view kStyleWords[] = {"point", "comma",     "dmy",      "mdy",
                                                   "mixed", "lat-first", "lon-first"};

// Gives each number, the weight and the location the style of its column, or the choice a doubt. A
// first load puts it among the fields. For a later one, the collection's styles stay, and a style
// that differs is one of the `file_styles`.
void ChooseNumberStyles(const RecordSample& sample, const LoadHistory& history,
                        FieldChoice* choice);
// A merge is derived by the collection's styles alone, so there is a doubt if they misread it.
void CheckMergedNumbers(const RecordSample& sample, const Fields& stored, FieldChoice* choice);
// For a sample of stored records: adds the styles that `fields` lack, and the ambiguities.
void AddNumberStyles(const RecordSample& sample, Fields* fields, std::vector<Finding>* notes);

// The private columns with the price and with the date that visitors would sort by, if any.
std::vector<std::string> OfferedNumbers(const RecordSample& sample, const Fields& fields,
                                        bool with_date = true);

}  // namespace trifecta
