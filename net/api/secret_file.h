// Files of secrets, one per line: access tokens, and the secrets that sign search keys.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "storage/base/status.h"

namespace trifecta::net {

inline constexpr size_t kSecretBytesMax = 4096;  // fits into a request's head (net/limits.h)

// Whether `text` has at most that many characters, all of them visible ASCII.
bool HasFormOfSecret(std::string_view text);

// All lines of a file in UTF-8 or UTF-16, trimmed. Only ASCII characters keep their meaning.
std::vector<std::string> AsciiLines(std::string_view bytes);

// The non-empty lines, trimmed. kInvalidArgument unless there is at least one and each has up to
// 4,096 visible ASCII characters. Errors call a line a `noun`.
Result<std::vector<std::string>> ReadSecretLines(const std::string& path, std::string_view noun);

}  // namespace trifecta::net
