// The synonyms of a collection: groups of members that match one another under Ranking::kRelevance.
#pragma once

#include <cstddef>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/base/status.h"
#include "storage/query/rules.h"
#include "storage/relevance/letter_set.h"
#include "storage/relevance/relevance_options.h"

namespace trifecta::storage {

inline constexpr size_t kSynonymMembersMax = 16, kSynonymWordsMax = 4;

// Immutable and thread-safe.
class Synonyms : public Rules {
 public:
  // kTooLarge beyond kRuleBytesMax, and kInvalidCollection for any other fault.
  static Result<std::shared_ptr<const Synonyms>> Compile(Groups groups);

  // The first kQuerySynonymsMax that apply to a query, those without a cost first.
  std::vector<RelevanceOptions::Synonym> For(std::string_view query) const;

 private:
  class Lookup;
  struct Member {
    std::string key;  // its words, run together
    LetterSet letters;
    size_t group, place;
  };

  std::span<const Member> Beginning(std::string_view prefix) const;

  std::vector<Member> members_;  // by key
};

}  // namespace trifecta::storage
