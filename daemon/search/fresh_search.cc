#include "daemon/search/fresh_search.h"

#include <algorithm>
#include <atomic>
#include <memory>
#include <utility>
#include <vector>

#include "daemon/replication/messages.h"
#include "net/send_burst.h"

namespace trifecta::replication {
namespace {

// Requests of one batch that have the same fences, and so wait together.
struct WrappedSearches {
  struct Wrapped {
    std::string_view* request;
    std::string_view search;
    Moment since;
  };

  std::vector<PartitionFence> fences;
  bool takes_lease;
  std::vector<Wrapped> searches{};
};

std::vector<WrappedSearches> FindWrapped(const CatchUp& catch_up,
                                         std::span<std::string_view> requests) {
  std::vector<WrappedSearches> groups;
  for (std::string_view& request : requests) {
    FreshSearchRequest fresh;
    if (!IsFreshSearch(request) || !Decode(request, &fresh).ok()) continue;
    if (groups.empty() || groups.back().fences != fresh.fences ||
        groups.back().takes_lease != fresh.takes_lease)
      groups.push_back({std::move(fresh.fences), fresh.takes_lease});
    groups.back().searches.push_back({&request, fresh.search, catch_up.Since(fresh.staleness)});
  }
  return groups;
}

}  // namespace

bool IsFreshSearch(std::string_view request) {
  const Result<RequestKind> kind = KindOf(request);
  return kind.ok() && *kind == RequestKind::kFreshSearch;
}

void UnwrapSearches(CatchUp* catch_up, const ViewPtr& view, std::span<std::string_view> requests,
                    Millis until, std::function<void()> done) {
  const auto left = std::make_shared<std::atomic<size_t>>(1);
  const auto leave = [left, done = std::move(done)] {
    if (--*left == 0) done();
  };
  const net::SendBurst burst;
  for (WrappedSearches& group : FindWrapped(*catch_up, requests)) {
    std::vector<uint32_t> partitions;
    partitions.reserve(group.fences.size());
    for (const auto& [partition, changed] : group.fences) {
      if (partition < view->ring->partitions.size() &&
          view->partition(partition).changed == changed)
        partitions.push_back(partition);
    }
    if (partitions.size() < group.fences.size()) continue;
    const Moment since =
        std::ranges::max(group.searches, {}, &WrappedSearches::Wrapped::since).since;
    // Returns whether all are fresh enough.
    auto unwrap = [=, group = std::move(group)] {
      const Moment fresh = catch_up->StandingOf(view, partitions, group.takes_lease).fresh;
      for (const WrappedSearches::Wrapped& one : group.searches) {
        if (fresh >= one.since) *one.request = one.search;
      }
      return fresh >= since;
    };
    if (unwrap()) continue;
    ++*left;
    catch_up->Await(view, {std::move(partitions), since, until,
                           [unwrap = std::move(unwrap), leave](const Result<bool>&) {
                             unwrap();
                             leave();
                           }});
  }
  leave();
}

}  // namespace trifecta::replication
