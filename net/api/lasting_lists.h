// The lists `exact`, `hidden` and `discard` of the setting `fields`, which outlast a replacement.
#pragma once

#include <string>
#include <string_view>

#include "storage/base/status.h"

namespace trifecta::net {

// The setting `text`, to which the paths in those lists of `other` are added. It fails with
// kInvalidCollection if one of its roles conflicts with them.
Result<std::string> WithLastingListsOf(std::string_view text, std::string_view other);

}  // namespace trifecta::net
