// Entries in the responses of a later release, which may have further members. The parsers of
// entry_json.h refuse those, as they must in a user's file.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace trifecta {

struct KnownMembers {
  std::string json;           // the object without its unknown members, also those of "origin"
  std::string first_unknown;  // the name, in quotes
};

// Empty unless `text` is a JSON object with a member that a word or an item cannot have.
std::optional<KnownMembers> WithoutUnknownMembers(std::string_view text, bool is_item);

}  // namespace trifecta
