#include "storage/search/item_query.h"

#include <algorithm>
#include <utility>

#include "storage/base/hash.h"
#include "storage/base/repeats.h"
#include "storage/base/tags.h"
#include "storage/base/text.h"

namespace trifecta::storage {
namespace {

Status CheckTagFilters(std::span<const TagFilter> filters) {
  size_t tags = 0;
  for (const TagFilter& filter : filters) {
    tags += filter.size();
    for (const std::string& tag : filter) {
      if (const Status valid = ValidateTag(tag); !valid.ok())
        return InvalidArgument(valid.message());
    }
  }
  if (tags > kQueryTagsMax) {
    return InvalidArgument(
        StrCat("the query has ", tags, " tags, and the limit is ", kQueryTagsMax));
  }
  return Status::Ok();
}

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

void AppendTagFilters(std::span<const std::string> tags, std::vector<TagFilter>* filters) {
  const auto first = std::ssize(*filters);
  for (const std::string& tag : tags) {
    const auto filter = std::find_if(
        filters->begin() + first, filters->end(),
        [&](const TagFilter& other) { return NameOfTag(other.front()) == NameOfTag(tag); });
    (filter == filters->end() ? filters->emplace_back() : *filter).push_back(tag);
  }
}

Result<std::shared_ptr<const ItemQuery>> ItemQuery::Parse(
    std::string_view text, std::vector<TagFilter> filters,
    std::optional<RelevanceOptions> relevance) {
  TRIFECTA_RETURN_IF_ERROR(CheckTagFilters(filters));
  auto query = std::make_shared<ItemQuery>();
  query->text_ = text;
  if (relevance) {
    query->relevance_.emplace(query->text_, std::move(*relevance));
  } else {
    query->terms_ = TermsOfQuery(text);
    query->originals_ = OriginalsOf(query->terms_);
  }
  query->filters_ = std::move(filters);
  return std::shared_ptr<const ItemQuery>(std::move(query));
}

Result<std::shared_ptr<const ItemQuery>> ItemQuery::Listing(std::string_view prefix,
                                                            std::vector<TagFilter> filters) {
  TRIFECTA_RETURN_IF_ERROR(CheckTagFilters(filters));
  auto query = std::make_shared<ItemQuery>();
  query->is_listing_ = true;
  query->text_ = prefix;
  query->filters_ = std::move(filters);
  return std::shared_ptr<const ItemQuery>(std::move(query));
}

unsigned ItemQuery::typos_max() const {
  unsigned most = 0;
  for (const QueryTerm& term : terms_) most = std::max(most, term.typos_max);
  return most;
}

}  // namespace trifecta::storage
