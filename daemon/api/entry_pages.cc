#include "daemon/api/entry_pages.h"

#include <algorithm>
#include <utility>

#include "storage/base/key.h"

namespace trifecta::daemon {

namespace {

constexpr size_t kPageWords = 4096;  // some 40 KB of words

}  // namespace

size_t FirstPageSize(const Scope& scope) {
  return scope.settings.type == CollectionType::kItems ? kPageWords / 4 : kPageWords;
}

size_t PageSizeAfter(const storage::Page& page) {
  constexpr size_t kUsualBytesMax = size_t{16} << 20;
  size_t bytes = 1;
  for (size_t i = 0; i < page.size(); ++i) bytes += page.state(i).value.size();
  return std::min(kPageWords, kUsualBytesMax * page.size() / bytes);
}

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
                                    const EntryFilter& filter, std::string_view after, size_t size,
                                    bool values, const CallOptions& options) {
  storage::SearchPlan plan{.prefix = scope.KeyOf(filter.prefix),
                           .after = {after.empty() ? "" : scope.KeyOf(after)},
                           .limit = size,
                           .values = values};
  if (!filter.is_only_prefix()) {
    if (scope.settings.type != CollectionType::kItems) {
      return Status(StatusCode::kWrongCollectionType,
                    "tag: this collection has words, and words have no tags");
    }
    std::vector<storage::Clause> filters = filter.clauses;
    storage::AppendTagClauses(filter.tags, &filters);
    auto listing = storage::ItemQuery::Listing(filter.prefix, std::move(filters));
    if (!listing.ok()) return listing.status();
    TRIFECTA_RETURN_IF_ERROR(coordinator->CheckProtocol((*listing)->clauses().need()));
    plan.prefix = scope.lead;
    plan.query = storage::TermQuery{std::move(*listing)};
    plan.values = true;
  }
  Result<SearchResult> found = coordinator->SearchAndWait(std::move(plan), options);
  if (!found.ok()) return found.status();
  return std::move(found->page);
}

Result<storage::Page> EntryPager::Next(bool values, const CallOptions& options, uint64_t limit) {
  const size_t size = std::min<uint64_t>(size_, limit);
  auto page = ReadEntryPage(coordinator_, scope_, filter_, after_, size, values, options);
  if (!page.ok()) return page;
  has_ended_ = page->size() < size;
  if (has_ended_) return page;
  after_ = TextOf(page->word(size - 1));
  size_ = PageSizeAfter(*page);
  return page;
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
