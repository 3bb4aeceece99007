// Fields that one request brings along, and that its collection does not have yet.
#pragma once

#include <string>
#include <string_view>

#include "daemon/collections/collections.h"

namespace trifecta::daemon {

// The parameter `fields`, which is empty or an object. It may leave any role open.
Status CheckTrialFields(std::string_view given);

// The setting `json` as the collection would store it. The collection need not exist.
Result<std::string> SettingIn(const Scope& scope, std::string_view json);

// Whether the collection would split the strings of tags under other fields.
bool WouldSplitTags(const Scope& scope);

}  // namespace trifecta::daemon
