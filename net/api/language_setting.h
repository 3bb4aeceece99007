// The values of the collection setting `language`.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "storage/base/status.h"

namespace trifecta::net {

// The codes of ISO 639-1.
std::vector<std::string> LanguageCodes();

// Fails for any other text, and names the code that was probably meant.
Status CheckLanguageSetting(std::string_view text);

}  // namespace trifecta::net
