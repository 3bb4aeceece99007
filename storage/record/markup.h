// HTML tags in a searched string. They are no words of its text.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace trifecta {

// Whether the text has an end tag, or one of <br>, <hr>, <img> and <p>. So "vector<int>" has none,
// and nor has "The <img> element", whose only tag is bare and stands like a word.
bool HasMarkup(std::string_view text);

// The text as a page shows it: "<p>Any <b>k</b>ind&nbsp;of</p>" becomes "Any kind of". Without
// markup, only its character references are decoded. Comments, scripts and styles count as tags.
std::string WithoutMarkup(std::string text);
// The same with a space for each tag. `offsets` receives where each byte of `shown`, and then its
// end, is in `text`. The bytes of a reference all have its beginning.
void DecodeWithOffsets(std::string_view text, std::string* shown, std::vector<size_t>* offsets);

}  // namespace trifecta
