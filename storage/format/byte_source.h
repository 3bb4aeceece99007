// Bytes that arrive in pieces, from a file, a request or a conversion.
#pragma once

#include <functional>
#include <string_view>
#include <utility>

#include "storage/base/status.h"

namespace trifecta {

// Returns the next bytes, which stay valid until the next call; none at the end.
using ByteSource = std::function<Result<std::string_view>()>;

// Returns `first`, which must outlive the source, and then the bytes of `rest`, if there is one.
inline ByteSource SourceOf(std::string_view first, ByteSource rest = nullptr) {
  return [first, rest = std::move(rest)]() mutable -> Result<std::string_view> {
    if (first.empty() && rest) return rest();
    return std::exchange(first, {});
  };
}

}  // namespace trifecta
