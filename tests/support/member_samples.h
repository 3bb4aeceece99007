// Contents for any row of the table of item members, so that tests can loop over the table.
#pragma once

#include <string>
#include <string_view>

#include "storage/base/crc32c.h"
#include "storage/base/item_members.h"
#include "storage/base/location.h"
#include "storage/base/text.h"
#include "storage/base/utc_time.h"

namespace trifecta::test {

// `text`, or a distant time, a location or the number x that stands for it.
inline std::string MemberText(const ItemMember& member, std::string_view text) {
  if (member.type == ItemMember::kNumbers) return StrCat("x=", Crc32c(text));
  if (member.type == ItemMember::kLocation)
    return "-33.5," + FormatDegrees(static_cast<int32_t>(Crc32c(text) / 4));
  if (member.type != ItemMember::kTime) return std::string(text);
  return FormatUtcTime(kUtcSecondsMax - Crc32c(text));
}

// The member with one string, as in "tags":["red"]. `text` needs no escapes.
inline std::string MemberJson(const ItemMember& member, std::string_view text) {
  if (member.type == ItemMember::kLocation) {
    std::string pair = MemberText(member, text);
    return StrCat('"', member.name, R"(":{"lat":)", pair.insert(pair.find(',') + 1, R"("lon":)"),
                  '}');
  }
  if (member.type == ItemMember::kNumbers)
    return StrCat('"', member.name, R"(":{"x":)", Crc32c(text), '}');
  const bool is_list = member.type == ItemMember::kStrings;
  return StrCat('"', member.name, is_list ? "\":[\"" : "\":\"", MemberText(member, text),
                is_list ? "\"]" : "\"");
}

}  // namespace trifecta::test
