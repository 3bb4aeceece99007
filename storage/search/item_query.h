// The parsed query of a search of items: its terms and its tag filters.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/base/item.h"
#include "storage/base/status.h"
#include "storage/match/pattern.h"
#include "storage/match/terms.h"
#include "storage/relevance/relevance_query.h"

namespace trifecta::storage {

// Each tag is a list to read, so this bounds the work of a search.
inline constexpr size_t kQueryTagsMax = 512;
// The highest tier in either ranking.
inline constexpr unsigned kQueryErrorsMax = TierOf(kCostMax);

// An item passes if it has one of these tags.
using TagFilter = std::vector<std::string>;
// Appends one filter per name among `tags`. The name of a tag ends at its first '='.
void AppendTagFilters(std::span<const std::string> tags, std::vector<TagFilter>* filters);

// Immutable and thread-safe.
class ItemQuery {
 public:
  // `text` is a valid prefix. kInvalidArgument if it exceeds the limits, or a tag is invalid.
  static Result<std::shared_ptr<const ItemQuery>> Parse(
      std::string_view text, std::vector<TagFilter> filters = {},
      std::optional<RelevanceOptions> relevance = {});
  // Matches the items whose ids begin with `prefix`, which becomes text(), and orders them by id.
  static Result<std::shared_ptr<const ItemQuery>> Listing(std::string_view prefix,
                                                          std::vector<TagFilter> filters);

  bool is_listing() const { return is_listing_; }
  const std::string& text() const { return text_; }
  // Null under Ranking::kWeight, which alone has terms().
  const RelevanceQuery* relevance() const { return relevance_ ? &*relevance_ : nullptr; }
  const std::vector<QueryTerm>& terms() const { return terms_; }
  // An earlier term that equals this one, or else the term itself.
  size_t OriginalOf(size_t term) const { return originals_[term]; }
  const std::vector<TagFilter>& filters() const { return filters_; }
  // Allowing more errors per term than this finds nothing more.
  unsigned typos_max() const;

 private:
  bool is_listing_ = false;
  std::string text_;
  std::vector<QueryTerm> terms_;
  std::vector<size_t> originals_;
  std::vector<TagFilter> filters_;
  std::optional<RelevanceQuery> relevance_;
};

}  // namespace trifecta::storage
