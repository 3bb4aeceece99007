#include "daemon/api/entry_pages.h"

#include <algorithm>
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

Result<storage::Page> EntryPager::Next(bool values, const CallOptions& options, uint64_t limit) {
  storage::SearchPlan plan{.prefix = scope_.KeyOf(filter_.prefix),
                           .after = {after_.empty() ? "" : scope_.KeyOf(after_)},
                           .limit = std::min<uint64_t>(kEntriesPerPage, limit),
                           .values = values,
                           .bytes_max = kPageBytesMax};
  if (!filter_.is_only_prefix()) {
    if (scope_.settings.type != CollectionType::kItems) {
      return Status(StatusCode::kWrongCollectionType,
                    "tag: this collection has words, and words have no tags");
    }
    std::vector<storage::Clause> filters = filter_.clauses;
    storage::AppendTagClauses(filter_.tags, &filters);
    auto listing = storage::ItemQuery::Listing(filter_.prefix, std::move(filters));
    if (!listing.ok()) return listing.status();
    plan.prefix = scope_.lead;
    plan.query = storage::TermQuery{std::move(*listing)};
    plan.values = true;
    TRIFECTA_RETURN_IF_ERROR(coordinator_->collections().AwaitNewRoles(scope_, plan, options));
  }
  Result<SearchResult> found = coordinator_->SearchAndWait(std::move(plan), options);
  if (!found.ok()) return found.status();
  has_ended_ = !found->plan.HasMoreAfter(found->page);
  if (!has_ended_) after_ = TextOf(found->page.word(found->page.size() - 1));
  return std::move(found->page);
}

Result<uint64_t> CountEntries(Coordinator* coordinator, const Scope& scope,
                              const EntryFilter& filter, const CallOptions& options) {
  if (filter.is_only_prefix()) return coordinator->Count(scope.KeyOf(filter.prefix), options);
  uint64_t count = 0;
  for (EntryPager pager(coordinator, scope, filter); !pager.has_ended();) {
    const Result<storage::Page> page = pager.Next(false, options);
    if (!page.ok()) return page.status();
    count += page->size();
  }
  return count;
}

}  // namespace trifecta::daemon
