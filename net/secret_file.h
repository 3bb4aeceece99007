// Files of secrets, one per line: access tokens, and the secrets that sign search keys.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "storage/base/status.h"

namespace trifecta::net {

// The non-empty lines, trimmed. kInvalidArgument unless there is at least one and each has up to
// 4,096 visible ASCII characters. Errors call a line a `noun`.
Result<std::vector<std::string>> ReadSecretLines(const std::string& path, std::string_view noun);

}  // namespace trifecta::net
