// Whether an item matches a query, its sort key, and which parts of its text matched.
//
// An item matches if no clause rejects it, and each term of the query begins one of the terms
// of its text or aliases. With relevance, RelevanceMatcher decides instead of the latter.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "storage/match/sort_key.h"
#include "storage/query/item_query.h"
#include "storage/query/text_screen.h"
#include "storage/relevance/explanation.h"

namespace trifecta::storage {

class RelevanceMatcher;

// A query with up to `typos` errors per term. One thread.
class ItemMatcher {
 public:
  // `query` outlives the matcher.
  ItemMatcher(const ItemQuery* query, unsigned typos);
  ItemMatcher(ItemMatcher&&) noexcept;
  ~ItemMatcher();

  const ItemQuery& query() const { return *query_; }
  // The automata of a term for one error and for two, as far as those are allowed.
  std::span<const Pattern> PatternsOf(size_t term) const {
    return patterns_.empty() ? std::span<const Pattern>() : patterns_[query_->OriginalOf(term)];
  }

  // The work done since the last call, in the steps of Deadline.
  size_t TakeSteps();

  // Without relevance only. Nothing if the item does not match.
  std::optional<unsigned> ErrorsOf(const ItemView& item);
  // The place of an entry among the results. Without relevance, its tier is the number of errors.
  SortKey KeyOf(std::string_view key, uint64_t weight, std::string_view value);
  // For the entry of the last KeyOf, which returned `key`. Appends its marks.
  Grading Describe(const SortKey& key, std::vector<MatchMark>* marks);
  // The item as KeyOf matches it, under the query's mask; nothing if that rejects it. Valid until
  // the next call of either.
  std::optional<ItemView> Masked(const ItemView& item);
  // With relevance only. It matches a result of Masked again.
  Explanation Explain(const ItemView& item);

  // The text, or the alias that matches best, cut into pieces of which every second one matched.
  // Only the first piece may be empty. Valid until the next call.
  std::span<const std::string_view> Highlight(const ItemView& item, const Grading& grading,
                                              std::span<const MatchMark> marks);
  // The same for the details as one string; none if no term needs them.
  std::span<const std::string_view> HighlightDetails(const ItemView& item,
                                                     std::span<const MatchMark> marks);
  // The same for each detail that has a mark, in their order.
  using DetailVisitor =
      std::function<void(std::string_view name, std::span<const std::string_view> pieces)>;
  void HighlightEachDetail(const ItemView& item, std::span<const MatchMark> marks,
                           const DetailVisitor& visit);
  // The terms that an item lacks, as they were typed. Valid until the next call.
  std::span<const std::string_view> Missing(std::span<const MatchMark> marks);

  // Highlights any text by itself, whichever terms it has. A text
  // without a match is one piece.
  std::span<const std::string_view> Mark(std::string_view text);
  // Whether the text of the last Mark has every term; of a long text, within 16 KiB.
  bool marked_all_terms() const { return marked_all_terms_; }
  // From now on Mark allows only the corrections that this result needs: a hit that has "cat" gets
  // no mark on "car". It treats any text but the hit's names as a detail. Call it for each hit,
  // since Mark is also far faster without typos. A word has no grading. The hit's bytes must
  // outlive those calls of Mark.
  void MarkLike(const ItemView& hit, const Grading* grading);

 private:
  // Sets the extents for Mark.
  void MarkPart(std::string_view text);
  static constexpr unsigned kNoMatch = kQueryErrorsMax + 1;
  using Extent = std::pair<size_t, size_t>;

  // These two are for an item that has passed the clauses.
  SortKey Rank(const ItemView& item, const Lift& lift, SortKey row);
  std::optional<unsigned> ErrorsOfTerms(const ItemView& item);
  void SetExtents(std::span<const MatchMark> marks, MatchMark::Kind kind);
  // Without relevance: sets `extents_`, and returns the text that they are in.
  std::string_view Locate(const ItemView& item);
  // The errors with which a term of the query begins `word`, or kNoMatch.
  unsigned ErrorsIn(size_t term, std::string_view word);
  // How many bytes of a `word` that matches with these errors are highlighted.
  size_t MatchedBytes(size_t term, unsigned errors, std::string_view word) const;
  // Sets the extents of `text` that match. Returns the errors, with kNoMatch per missing term.
  unsigned FindMatches(std::string_view text, unsigned typos, std::vector<Extent>* extents);
  // Cuts the text at `extents_`.
  std::span<const std::string_view> Cut(std::string_view text);

  const ItemQuery* query_;
  Tolerance marked_;
  std::vector<std::string_view> marked_names_;  // of the hit; empty: every text is a name
  bool marked_all_terms_ = false;
  std::optional<TextScreen> screen_;            // from the first Mark on
  std::vector<std::vector<Pattern>> patterns_;  // by term; empty without typos
  std::unique_ptr<RelevanceMatcher> relevance_;
  std::vector<unsigned> least_;  // errors, by term
  ItemTerms terms_, located_terms_{ItemTerms::Sources::kKeep};
  std::vector<Extent> extents_, other_extents_;
  std::vector<std::string_view> pieces_;
  std::vector<MatchMark> marks_;
  Value masked_;  // the body of the last item that was masked
  size_t steps_ = 0;
};

}  // namespace trifecta::storage
