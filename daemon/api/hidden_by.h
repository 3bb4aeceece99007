// The member "hidden_by" of exported items. It holds the settings by which their collection hides
// some of their parts, so that no other collection shows those.
#pragma once

#include <string>
#include <string_view>

#include "daemon/collections/collections.h"

namespace trifecta::daemon {

// A JSON object; empty if the collection hides nothing.
std::string HiddenByOf(const CatalogRecord& record);

// The settings that hide the same, for a collection without fields. Fails with kInvalidItem.
Result<net::SettingValues> SettingsOfHiddenBy(std::string_view hidden_by);

// kInvalidItem unless the collection hides all that such `settings` do. Pure.
Status CheckHidesAlike(const net::SettingValues& settings, const Scope& scope);

}  // namespace trifecta::daemon
