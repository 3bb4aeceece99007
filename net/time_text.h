// Timeouts as they appear in error messages.
#pragma once

#include <chrono>
#include <string>

#include "storage/base/text.h"

namespace trifecta::net {

// "5 s", "500 ms"
inline std::string TimeText(std::chrono::milliseconds time) {
  const auto ms = time.count();
  return ms % 1000 == 0 ? StrCat(ms / 1000, " s") : StrCat(ms, " ms");
}

}  // namespace trifecta::net
