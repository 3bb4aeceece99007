#include "storage/query/item_query.h"

#include <algorithm>
#include <utility>

#include "storage/base/hash.h"
#include "storage/base/repeats.h"
#include "storage/base/text.h"
#include "storage/relevance/relevance_query.h"

namespace trifecta::storage {
namespace {

std::vector<size_t> OriginalsOf(std::span<const QueryTerm> terms) {
  std::vector<size_t> originals(terms.size());
  Repeats repeats;
  for (size_t i = 0; i < terms.size(); ++i) {
    originals[i] = repeats.OriginalOf(i, HashBytes(terms[i].text), [&](size_t earlier) {
      return terms[earlier].text == terms[i].text && terms[earlier].typos_max == terms[i].typos_max;
    });
  }
  return originals;
}

}  // namespace

Status ItemQuery::SetClauses(std::vector<Clause> list, bool has_relevance) {
  Result<Clauses> clauses = Clauses::Of(std::move(list));
  if (!clauses.ok()) return clauses.status();
  clauses_ = std::move(*clauses);
  if (has_relevance || !clauses_.lifts()) return Status::Ok();
  return InvalidArgument(
      StrCat(clauses_.boosts().empty() ? "near" : "boost",
             " needs relevance; add ranking=relevance, or set it for the collection"));
}

Result<std::shared_ptr<const ItemQuery>> ItemQuery::Parse(
    std::string_view text, std::vector<Clause> clauses, std::optional<RelevanceOptions> relevance) {
  auto query = std::make_shared<ItemQuery>();
  TRIFECTA_RETURN_IF_ERROR(query->SetClauses(std::move(clauses), relevance.has_value()));
  query->text_ = text;
  if (relevance) {
    relevance->puts_names_first = !query->clauses_.is_near();
    query->relevance_ = std::make_shared<RelevanceQuery>(query->text_, std::move(*relevance));
  } else {
    query->terms_ = TermsOfQuery(text);
    query->originals_ = OriginalsOf(query->terms_);
  }
  return std::shared_ptr<const ItemQuery>(std::move(query));
}

Result<std::shared_ptr<const ItemQuery>> ItemQuery::Listing(std::string_view prefix,
                                                            std::vector<Clause> clauses) {
  auto query = std::make_shared<ItemQuery>();
  TRIFECTA_RETURN_IF_ERROR(query->SetClauses(std::move(clauses), false));
  query->is_listing_ = true;
  query->text_ = prefix;
  return std::shared_ptr<const ItemQuery>(std::move(query));
}

std::shared_ptr<const ItemQuery> ItemQuery::With(const Strictness& strictness) const {
  RelevanceOptions options = relevance()->options();
  options.set_strictness(strictness);
  return *Parse(text_, clauses_.list(), std::move(options));
}

size_t ItemQuery::relevance_terms() const { return relevance_->terms().size(); }

const RelevanceOptions& ItemQuery::relevance_options() const { return relevance_->options(); }

unsigned ItemQuery::typos_max() const {
  unsigned most = 0;
  for (const QueryTerm& term : terms_) most = std::max(most, term.typos_max);
  return most;
}

}  // namespace trifecta::storage
