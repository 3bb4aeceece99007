// Contents for any row of the table of item members, so that tests can loop over the table.
#pragma once

#include <string>
#include <string_view>

#include "storage/base/item_members.h"
#include "storage/base/text.h"

namespace trifecta::test {

// The member with one string, as in "tags":["red"]. `text` needs no escapes.
inline std::string MemberJson(const ItemMember& member, std::string_view text) {
  const bool is_list = member.type == ItemMember::kStrings;
  return StrCat('"', member.name, is_list ? "\":[\"" : "\":\"", text, is_list ? "\"]" : "\"");
}

}  // namespace trifecta::test
