// HTML tags in a searched string. They are no words of its text.
#pragma once

#include <string>
#include <string_view>

namespace trifecta {

// Whether the text has an end tag, or one of <br>, <hr>, <img> and <p>. So "vector<int>" has none,
// and nor has "The <img> element", whose only tag is bare and stands like a word.
bool HasMarkup(std::string_view text);

// The text as a page shows it: "<p>Any <b>k</b>ind&nbsp;of</p>" becomes "Any kind of". Without
// markup, only its character references are decoded. Comments, scripts and styles count as tags.
std::string WithoutMarkup(std::string text);
// For a text that HasMarkup: a space for each byte of its tags, so that each word keeps its offset.
std::string WithBlankedMarkup(std::string_view text);

}  // namespace trifecta
