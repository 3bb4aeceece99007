// The parsed query of a search of items: its terms and its clauses.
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
#include "storage/query/clause.h"
#include "storage/relevance/relevance_options.h"

namespace trifecta::storage {

class RelevanceQuery;

// The highest tier in either ranking.
inline constexpr unsigned kQueryErrorsMax = TierOf(kCostMax);

// Immutable and thread-safe.
class ItemQuery {
 public:
  // `text` is a valid prefix. kInvalidArgument if it exceeds the limits, or a clause is invalid.
  static Result<std::shared_ptr<const ItemQuery>> Parse(
      std::string_view text, std::vector<Clause> clauses = {},
      std::optional<RelevanceOptions> relevance = {});
  // Matches the items whose ids begin with `prefix`, which becomes text(), and orders them by id.
  static Result<std::shared_ptr<const ItemQuery>> Listing(std::string_view prefix,
                                                          std::vector<Clause> clauses);

  // The same query with another strictness.
  std::shared_ptr<const ItemQuery> With(const Strictness& strictness) const;

  bool is_listing() const { return is_listing_; }
  const std::string& text() const { return text_; }
  // Null under Ranking::kWeight, which alone has terms().
  const RelevanceQuery* relevance() const { return relevance_.get(); }
  // Of that.
  size_t relevance_terms() const;
  const RelevanceOptions& relevance_options() const;
  const std::vector<QueryTerm>& terms() const { return terms_; }
  // An earlier term that equals this one, or else the term itself.
  size_t OriginalOf(size_t term) const { return originals_[term]; }
  const Clauses& clauses() const { return clauses_; }
  // Allowing more errors per term than this finds nothing more.
  unsigned typos_max() const;

 private:
  Status SetClauses(std::vector<Clause> list, bool has_relevance);

  bool is_listing_ = false;
  std::string text_;
  std::vector<QueryTerm> terms_;
  std::vector<size_t> originals_;
  Clauses clauses_;
  std::shared_ptr<const RelevanceQuery> relevance_;
};

}  // namespace trifecta::storage
