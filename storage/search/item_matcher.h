// Whether an item matches a query, its sort key, and which parts of its text matched.
//
// An item matches if it passes every tag filter, and each term of the query begins one of the terms
// of its text or aliases. With relevance, RelevanceMatcher decides instead of the latter.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "storage/match/sort_key.h"
#include "storage/relevance/relevance_matcher.h"
#include "storage/search/item_query.h"
#include "storage/search/text_screen.h"

namespace trifecta::storage {

// A query with up to `typos` errors per term. One thread.
class ItemMatcher {
 public:
  // `query` outlives the matcher.
  ItemMatcher(const ItemQuery* query, unsigned typos);

  const ItemQuery& query() const { return *query_; }
  // The automata of a term for one error and for two, as far as those are allowed.
  std::span<const Pattern> PatternsOf(size_t term) const {
    return patterns_.empty() ? std::span<const Pattern>() : patterns_[term];
  }

  // Null without relevance. It describes the item that was last highlighted, until a Mark.
  const RelevanceMatcher* relevance() const { return relevance_ ? &*relevance_ : nullptr; }

  // Without relevance only. Nothing if the item does not match.
  std::optional<unsigned> ErrorsOf(const ItemView& item);
  // The place of an entry among the results. Without relevance, its tier is the number of errors.
  SortKey KeyOf(std::string_view key, uint64_t weight, std::string_view value);

  // The text, or the alias that matches best, cut into pieces of which every second one matched.
  // Only the first piece may be empty. Valid until the next call.
  std::span<const std::string_view> Highlight(const ItemView& item);
  // The same for the details of the item that was just highlighted; none if no term needs them.
  std::span<const std::string_view> HighlightDetails(const ItemView& item);

  // The same for any text of up to kItemValueBytesMax by itself, whichever terms it has. A text
  // without a match is one piece.
  std::span<const std::string_view> Mark(std::string_view text);
  // Whether the text of the last Mark has every term.
  bool marked_all_terms() const { return marked_all_terms_; }
  // From now on Mark allows only as many typos as this result needs: a hit that has "cat" gets no
  // mark on "car". Call it for each hit, since Mark is also far faster without typos.
  void MarkLike(const ItemView& hit);

 private:
  static constexpr unsigned kNoMatch = kQueryErrorsMax + 1;
  using Extent = std::pair<size_t, size_t>;

  bool PassesFilters(const ItemView& item) const;
  // Sets `extents_`, and returns the text that they are in.
  std::string_view Locate(const ItemView& item);
  // The errors with which a term of the query begins `word`, or kNoMatch.
  unsigned ErrorsIn(size_t term, std::string_view word) const;
  // How many bytes of a `word` that matches with these errors are highlighted.
  size_t MatchedBytes(size_t term, unsigned errors, std::string_view word) const;
  // Sets the extents of `text` that match. Returns the errors, with kNoMatch per missing term.
  unsigned FindMatches(std::string_view text, unsigned typos, std::vector<Extent>* extents);
  // Cuts the text at `extents_`.
  std::span<const std::string_view> Cut(std::string_view text);

  const ItemQuery* query_;
  unsigned marked_typos_;
  bool marked_all_terms_ = false;
  std::optional<TextScreen> screen_;            // from the first Mark on
  std::vector<std::vector<Pattern>> patterns_;  // by term; empty without typos
  std::optional<RelevanceMatcher> relevance_;
  std::vector<unsigned> least_;  // errors, by term
  ItemTerms terms_, located_terms_{ItemTerms::Sources::kKeep};
  std::vector<Extent> extents_, other_extents_;
  std::vector<std::string_view> pieces_;
};

}  // namespace trifecta::storage
