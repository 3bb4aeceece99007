// Composes the suggestions for a phrase from the results of a few searches, as
// docs/internals/items.md, "Suggestions", describes. It is pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/match/phrase.h"
#include "storage/query/blocked_terms.h"

namespace trifecta::daemon {

struct Suggestion {
  enum Kind : uint8_t { kWhole, kEnding, kSimilar };
  static constexpr std::string_view kKindNames[] = {"whole", "ending", "similar"};

  std::string text;
  Kind kind = kWhole;
  std::string folded{};
  uint64_t weight = 0;
};

class Composition {
 public:
  // For the heaviest items that begin with the text, or contain it, or for the most relevant ones.
  struct Search {
    Suggestion::Kind kind;
    std::string text;
    size_t limit;
  };
  struct Found {
    std::string_view text;
    uint64_t weight;
  };

  // `blocked` may be null, and must outlive this object.
  Composition(std::string query, size_t limit, uint64_t min_weight,
              const storage::BlockedTerms* blocked);

  // Nothing once the page is complete.
  std::optional<Search> Next() const;
  // Takes the distinct items that the next search has found, in their order.
  void Take(std::span<const Found> items);
  std::vector<Suggestion> Page() const;

 private:
  // The words of the query that precede the text of the next search.
  size_t HeadWords() const;
  void SkipMerePunctuation();

  const std::string query_;
  const storage::Phrase phrase_;
  const size_t limit_;
  const uint64_t min_weight_;
  const storage::BlockedTerms* const blocked_;
  std::optional<Suggestion::Kind> kind_ = Suggestion::kWhole;  // of the next search
  size_t tail_words_;                                          // of the next one for endings
  // With which a search is repeated, if blocked texts have filled its page.
  size_t wider_limit_ = 0;
  std::vector<Suggestion> completions_, similar_;
};

}  // namespace trifecta::daemon
