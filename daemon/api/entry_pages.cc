#include "daemon/api/entry_pages.h"

#include <utility>

#include "storage/base/key.h"

namespace trifecta::daemon {

Result<EntryFilter> EntryFilter::Of(const net::Request& request) {
  const Result<std::string_view> prefix = PrefixParameter(request, "q");
  if (!prefix.ok()) return prefix.status();
  EntryFilter filter{std::string(*prefix), {}};
  for (const auto& [name, value] : request.query) {
    if (name == "tag") filter.tags.push_back(value);
  }
  return filter;
}

Result<storage::Page> ReadEntryPage(Coordinator* coordinator, const Scope& scope,
                                    const EntryFilter& filter, std::string_view after, bool values,
                                    const CallOptions& options) {
  storage::SearchPlan plan{.prefix = scope.KeyOf(filter.prefix),
                           .after = {after.empty() ? "" : scope.KeyOf(after)},
                           .limit = kPageWords,
                           .values = values};
  if (!filter.tags.empty()) {
    if (scope.settings.type != CollectionType::kItems) {
      return Status(StatusCode::kWrongCollectionType,
                    "tag: this collection has words, and words have no tags");
    }
    std::vector<storage::TagFilter> filters;
    storage::AppendTagFilters(filter.tags, &filters);
    auto listing = storage::ItemQuery::Listing(filter.prefix, std::move(filters));
    if (!listing.ok()) return listing.status();
    plan.prefix = scope.lead;
    plan.query = storage::TermQuery{std::move(*listing)};
    plan.values = true;
  }
  Result<SearchResult> found = coordinator->SearchAndWait(std::move(plan), options);
  if (!found.ok()) return found.status();
  return std::move(found->page);
}

Result<uint64_t> CountEntries(Coordinator* coordinator, const Scope& scope,
                              const EntryFilter& filter, const CallOptions& options) {
  if (filter.tags.empty()) return coordinator->Count(scope.KeyOf(filter.prefix), options);
  std::string after;
  for (uint64_t count = 0;; count += kPageWords) {
    const auto page = ReadEntryPage(coordinator, scope, filter, after, false, options);
    if (!page.ok()) return page.status();
    if (page->size() < kPageWords) return count + page->size();
    after = TextOf(page->word(kPageWords - 1));
  }
}

}  // namespace trifecta::daemon
