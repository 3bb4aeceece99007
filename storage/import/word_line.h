// A line of a list as a word and the number beside it.
#pragma once

#include <string_view>
#include <utility>

#include "storage/import/import_plan.h"

namespace trifecta {

// A number whose value is whole, as a count is: "120", "120.0" or "1e+06".
bool IsCount(std::string_view text);

// The word and the number. Either may be empty.
std::pair<std::string_view, std::string_view> SplitWordLine(std::string_view line,
                                                            const WordLines& shape);

// Whether the line is a comment, or opens or closes a block of Markdown.
bool IsComment(std::string_view line, const WordLines& shape);

}  // namespace trifecta
