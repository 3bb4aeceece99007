// The form of the setting `fields`, which says how a user's own record becomes an item:
//
//   {"id":"objectID","text":["first","last"],"tags":["brand","country=cc"],"value":"*"}
//
// net/record/fields.h has its meaning.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "net/json.h"
#include "net/protocol_version.h"
#include "storage/base/status.h"

namespace trifecta::net {

// `json` is a valid object. Fails with kInvalidArgument, and names the member.
Status CheckFieldsSetting(std::string_view json);

// The names of a member, which may be one string or a list.
std::vector<std::string> NamesInSetting(const JsonValue& member);

// These two take a result of Setting::Parse, or "".
bool HasExactTags(std::string_view text);
ProtocolVersion ProtocolOfFields(std::string_view text);

// What the valid setting `given` becomes where it replaces `stored`, which may be null. Unless it
// names the exact tags, they stay, with their fields.
JsonValue ReplacedFields(const JsonValue& stored, JsonValue given);

}  // namespace trifecta::net
