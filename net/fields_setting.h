// The form of the setting `fields`, which says how a user's own record becomes an item:
//
//   {"id":"objectID","text":["first","last"],"tags":["brand","country=cc"],"value":"*"}
//
// net/table/fields.h has its meaning.
#pragma once

#include <string_view>

#include "storage/base/status.h"

namespace trifecta::net {

// `json` is a valid object. Fails with kInvalidArgument, and names the member.
Status CheckFieldsSetting(std::string_view json);

}  // namespace trifecta::net
