// The pins of a collection: items that lead the results of a query under Ranking::kRelevance.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/base/status.h"
#include "storage/search/rules.h"

namespace trifecta::storage {

inline constexpr size_t kPinIdsMax = 10;

// Immutable and thread-safe.
class Pins : public Rules {
 public:
  // Each group is a query and its ids. kTooLarge beyond kRuleBytesMax, and kInvalidCollection for
  // any other fault.
  static Result<std::shared_ptr<const Pins>> Compile(Groups groups);

  // The ids of the first pin that applies, if any.
  std::span<const std::string> For(std::string_view query) const;

 private:
  struct Pin {
    uint64_t head;    // the WordHead of the key
    std::string key;  // its query, folded
    size_t group;
  };

  std::vector<Pin> pins_;  // by key
};

}  // namespace trifecta::storage
