// A search of items: what it asks for, whether an item matches, and which parts of its text did.
//
// An item matches if it passes every tag filter, and each term of the query begins one of the terms
// of its text or aliases. Results rank by the sum of the terms' errors, then as RankedWord says.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/base/item.h"
#include "storage/base/status.h"
#include "storage/match/pattern.h"
#include "storage/match/query.h"
#include "storage/match/terms.h"

namespace trifecta::storage {

// Each term and tag is a list to intersect, so these bound the work of a search.
inline constexpr size_t kQueryTermsMax = 8;
inline constexpr size_t kQueryTagsMax = 512;
inline constexpr unsigned kQueryErrorsMax = kQueryTermsMax * Pattern::kErrorsMax;

// An item passes if it has one of these tags.
using TagFilter = std::vector<std::string>;
// Appends one filter per name among `tags`. The name of a tag ends at its first '='.
void AppendTagFilters(std::span<const std::string> tags, std::vector<TagFilter>* filters);

// With SearchOptions::after and after_weight, the rank of the last result of the previous page.
struct ItemCursor {
  unsigned errors = 0;
  uint32_t length = 0;
};

// Immutable and thread-safe.
class ItemQuery {
 public:
  // `text` is a valid prefix. kInvalidArgument if it exceeds the limits, or a tag is invalid.
  static Result<std::shared_ptr<const ItemQuery>> Parse(std::string_view text,
                                                        std::vector<TagFilter> filters = {},
                                                        ItemCursor after = {});

  const std::string& text() const { return text_; }
  const std::vector<QueryTerm>& terms() const { return terms_; }
  const std::vector<TagFilter>& filters() const { return filters_; }
  const ItemCursor& after() const { return after_; }
  // Allowing more errors per term than this finds nothing more.
  unsigned typos_max() const;

  // The same query for another page.
  std::shared_ptr<const ItemQuery> After(ItemCursor after) const;

 private:
  std::string text_;
  std::vector<QueryTerm> terms_;
  std::vector<TagFilter> filters_;
  ItemCursor after_;
};

// The closeness of an item is its number of errors.
inline Closeness ClosenessOfErrors(unsigned errors) { return static_cast<Closeness>(errors); }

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

  // Nothing if the item does not match.
  std::optional<unsigned> ErrorsOf(const ItemView& item);
  // The rank of an entry among the results; its closeness is kNone if it does not match.
  RankedWord RankOf(std::string_view key, uint64_t weight, std::string_view value);

  // The text, or the alias that matches best, cut into pieces of which every second one matched.
  // Only the first piece may be empty. Valid until the next call.
  std::span<const std::string_view> Highlight(const ItemView& item);

 private:
  static constexpr unsigned kNoMatch = kQueryErrorsMax + 1;
  using Extent = std::pair<size_t, size_t>;

  // The errors with which a term of the query begins `word`, or kNoMatch.
  unsigned ErrorsIn(size_t term, std::string_view word) const;
  // How many bytes of a `word` that matches with these errors are highlighted.
  size_t MatchedBytes(size_t term, unsigned errors, std::string_view word) const;
  // Sets the extents of `text` that match. Returns the errors, with kNoMatch per missing term.
  unsigned FindMatches(std::string_view text, std::vector<Extent>* extents);

  const ItemQuery* query_;
  std::vector<std::vector<Pattern>> patterns_;  // by term; empty without typos
  ItemTerms terms_, located_terms_{ItemTerms::Sources::kKeep};
  std::vector<Extent> extents_, other_extents_;
  std::vector<std::string_view> pieces_;
};

}  // namespace trifecta::storage
