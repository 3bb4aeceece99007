// What a cell is, judged by its characters alone.
#pragma once

#include <string_view>

namespace trifecta {

// A code that people type, such as AB-1042, 1219-150 or MMM. A date, a fraction and a hash are
// none.
bool IsPartCode(std::string_view cell);

// Several of those, as in "C-1,C-2".
bool IsListOfCodes(std::string_view cell);

// A long number as a spreadsheet saves it, without its last digits: 4.03601E+12.
bool IsRoundedNumber(std::string_view cell);

// The cell in lower case, if it says that its record is not published, as "Draft" does. Otherwise
// empty. The result is static.
std::string_view UnpublishedStateOf(std::string_view column, std::string_view cell);

}  // namespace trifecta
