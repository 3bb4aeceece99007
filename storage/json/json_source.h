// The source text of the parts of a JSON document. Values of entries must stay byte for byte as
// they were written, which parsing and printing them would not guarantee.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace trifecta {

// Without the white space around it, and without a byte order mark.
std::string_view WithoutJsonSpace(std::string_view text);

// The elements of an array, or the values of an object's members. `json` is not validated, and the
// result is empty unless its outermost bracket is closed.
std::vector<std::string_view> JsonParts(std::string_view json);

struct MemberText {
  std::string name;
  std::string_view value, quoted_name;  // as they are written
};
// The members of the valid JSON `value`; none unless it is an object.
std::vector<MemberText> MembersOf(std::string_view value);

// The value of a member of `object`, or "" if it has none of that name.
std::string_view JsonMember(std::string_view object, std::string_view name);
// The value of the member at `index` of a valid object that has one.
std::string_view JsonMemberAt(std::string_view object, size_t index);
// The text of a JSON string. The view is of `quoted`, or of `room` if there are escapes.
std::string_view UnquoteJson(std::string_view quoted, std::string* room);

}  // namespace trifecta
