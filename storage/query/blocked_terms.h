// The terms and phrases that no suggestion of a collection may contain.
#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "storage/base/status.h"
#include "storage/query/rules.h"

namespace trifecta::storage {

inline constexpr size_t kBlockedTermsMax = 10'000;
inline constexpr size_t kBlockedTermBytesMax = 240 << 10;  // of all

// Immutable and thread-safe.
class BlockedTerms : public Rules {
 public:
  // Each group is one term. kTooLarge beyond the limits, and kInvalidCollection for any other
  // fault.
  static Result<std::shared_ptr<const BlockedTerms>> Compile(Groups groups);

  // Whether the text has one of them as whole words, whatever its case, its accents and the
  // punctuation between its words. In scripts without spaces, each letter is a word.
  bool AreIn(std::string_view text) const;

 private:
  std::vector<std::string> keys_;  // sorted; each word is folded, and followed by a space
};

}  // namespace trifecta::storage
