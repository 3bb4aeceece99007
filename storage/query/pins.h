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
#include "storage/query/rules.h"
#include "storage/relevance/query_word.h"

namespace trifecta::storage {

inline constexpr size_t kPinIdsMax = 10;

// Immutable and thread-safe.
class Pins : public Rules {
 public:
  // Each group is a query and its ids. kTooLarge beyond kRuleBytesMax, and kInvalidCollection for
  // any other fault.
  static Result<std::shared_ptr<const Pins>> Compile(Groups groups);

  struct Found {
    std::span<const std::string> ids{};  // none if no pin applies
    bool is_beginning = false;
  };
  // The pin of the query, or else of its singulars or plurals, or else the first that it begins.
  Found For(std::string_view query) const;

 private:
  struct Pin {
    uint64_t head;    // the WordHead of the key
    std::string key;  // the letters of its query
    size_t group;
  };

  std::span<const Pin> Beginning(std::string_view prefix) const;
  // Those whose key is `key` and then some form of each word. The first forms that have any count.
  std::span<const Pin> WithForms(const std::string& key, std::span<const QueryWord> words) const;

  std::vector<Pin> pins_;  // by key, then by group
};

}  // namespace trifecta::storage
