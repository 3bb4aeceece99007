#include "storage/base/check.h"

#include <cstdio>
#include <cstdlib>

#include "storage/base/last_words.h"

namespace trifecta {

void BrokenRule(const char* file, int line, const char* rule) {
  char text[512];
  const int length =
      std::snprintf(text, sizeof text, "%s:%d: assertion failed: %s\n", file, line, rule);
  if (length > 0) {
    const auto bytes = static_cast<size_t>(length);
    WriteLastWords({text, bytes < sizeof text ? bytes : sizeof text - 1});
  }
  std::abort();
}

}  // namespace trifecta
