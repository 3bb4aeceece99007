// The file that `scoped_token_file` names: lines of the form TOKEN read|write PATTERN...
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "net/api/grant.h"
#include "storage/base/status.h"

namespace trifecta::daemon {

using ScopedTokens = std::map<std::string, net::Grant>;

// The lines of one token add up, and there may be none. An error names the line but quotes nothing,
// because any field may be a misplaced token.
Result<ScopedTokens> ParseScopedTokens(std::string_view bytes);

// An empty path gives no tokens.
Result<ScopedTokens> ReadScopedTokens(const std::string& path);

}  // namespace trifecta::daemon
