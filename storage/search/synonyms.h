// The synonyms of a collection: groups of members that match one another under Ranking::kRelevance.
#pragma once

#include <cstddef>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/base/status.h"
#include "storage/relevance/relevance_query.h"

namespace trifecta::storage {

inline constexpr size_t kSynonymBytesMax = 64 << 10;  // of all members
inline constexpr size_t kSynonymMembersMax = 16, kSynonymWordsMax = 4;

// Immutable and thread-safe.
class Synonyms {
 public:
  using Groups = std::vector<std::vector<std::string>>;

  // kTooLarge beyond kSynonymBytesMax, and kInvalidCollection for any other fault.
  static Result<std::shared_ptr<const Synonyms>> Compile(Groups groups);

  // As they were given.
  const Groups& groups() const { return groups_; }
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

  Groups groups_;
  std::vector<Member> members_;  // by key
};

}  // namespace trifecta::storage
