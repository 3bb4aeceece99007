// The source text of the parts of a JSON document. Values of entries must stay byte for byte as
// they were written, which parsing and printing them would not guarantee.
#pragma once

#include <string_view>
#include <vector>

namespace trifecta::net {

// The elements of an array, or the members of an object with their names. `json` is minified; it
// is not validated, and the result is empty unless its outermost bracket is closed.
std::vector<std::string_view> JsonParts(std::string_view json);

// The value of a member of `object`, or "" if it has none of that name.
std::string_view JsonMember(std::string_view object, std::string_view name);

}  // namespace trifecta::net
