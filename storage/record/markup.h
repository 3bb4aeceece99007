// HTML tags in a searched string. They are no words of its text.
#pragma once

#include <string>
#include <string_view>

namespace trifecta {

// Whether the text has an end tag, or one of <br>, <hr>, <img> and <p>. So "vector<int>" has none.
bool HasMarkup(std::string_view text);

// These two take a text that HasMarkup. Comments, scripts and styles count as tags.

// The text as a page shows it: "<p>Any <b>k</b>ind&nbsp;of</p>" becomes "Any kind of".
std::string WithoutMarkup(std::string_view text);
// The text with a space for each byte of its tags, so that each word keeps its offset.
std::string WithBlankedMarkup(std::string_view text);

}  // namespace trifecta
