// Runs each attempt of a search by the first of these routes that applies:
//
//   1. This node holds all partitions. It catches up, unless it is fresh enough, and searches
//   alone.
//   2. The plan is ranked. One replica of each partition does the same, and their pages are merged.
//   3. A quorum of each partition is read, and the entries are merged by version.
//
// The last is for Consistency::kAll, and for partitions that are behind. A late peer is no reason
// to take it. The first two also bring the counts of a plan. After the last, one replica of each
// partition counts what it has. The first also reads the pinned items, which take a lookup after
// the others.
//
// The page of a counted search ends with its set (storage::CountedSet). If filters have narrowed it
// and its matches need a correction, a second search tells whether its scope has better ones.
#pragma once

#include <array>
#include <atomic>
#include <functional>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "daemon/collections/requests.h"
#include "daemon/coordinator/search_groups.h"
#include "daemon/coordinator/search_route.h"
#include "daemon/search/catch_up.h"
#include "daemon/search/partition_cache.h"
#include "daemon/search/searcher_record.h"
#include "daemon/search/set_search.h"

namespace trifecta::daemon {

// Thread-safe. It has no thread or clock of its own, so the simulator runs it too.
class SearchRouter {
 public:
  // All of it outlives the searches.
  struct Parts {
    replication::CatchUp* catch_up = nullptr;
    std::function<replication::ViewPtr()> view;
    replication::StartOperation start;
    std::function<void(std::function<void()>)> post;  // to a thread that may search
    SearchGroups* groups = nullptr;                   // null: each search starts at once
    // Runs the result's plan if this node is the only replica of everything. May be empty.
    std::function<std::optional<Status>(const CallOptions&, SearchResult*)> search_alone{};
    Clock* cluster_time = SystemClock();  // by which pinned items expire
  };
  explicit SearchRouter(Parts parts) : parts_(std::move(parts)), catch_up_(*parts_.catch_up) {}

  // See Coordinator::Search. The plan has its deadline.
  void Search(storage::SearchPlan plan, const CallOptions& options, OnFound done);
  // Successful searches since startup.
  SearchCounts counts() const;

 private:
  struct Pending;
  using PendingPtr = std::shared_ptr<Pending>;
  using Step = void (SearchRouter::*)(const PendingPtr&);

  PendingPtr NewSearch(storage::SearchPlan plan, const CallOptions& options, OnFound done);
  void Begin(const PendingPtr& search);
  void Attempt(const PendingPtr& search);
  // True if the attempt has its page. Otherwise the search has ended, or continues elsewhere.
  bool Route(const PendingPtr& search);
  replication::CatchUp::Standing StandingOf(const Pending& search,
                                            std::span<const uint32_t> partitions);
  bool SearchLocally(Pending* search, const replication::CatchUp::Standing& standing);
  void AwaitRound(const PendingPtr& search);

  void SearchSets(const PendingPtr& search);
  std::shared_ptr<replication::SetSearch> NewSetSearch(
      const Pending& search, storage::SearchPlan plan,
      std::vector<replication::SearchShare> shares);
  // False if this node is not fresh enough, or cannot be read.
  bool SearchOwnShare(Pending* search);
  void AskSearchers(const PendingPtr& search);
  void OnSetsSearched(const PendingPtr& search);
  void ConcludeSets(const PendingPtr& search);

  void Merge(const PendingPtr& search);

  // For a final page that has come without its counts.
  void Count(const PendingPtr& search);
  // Begins the search again after a pause, or finishes it, if no replica is fresh enough to count.
  void AwaitCounter(const PendingPtr& search);
  // Counts the matches page by page, as a quorum has them. It is far costlier than a replica's
  // count.
  void CountByMerge(const PendingPtr& search);
  void CountMergedPage(const PendingPtr& search);
  void ConcludeCount(const PendingPtr& search);

  // Empties the result if the scope of its set has a better match.
  void SearchScope(const PendingPtr& search);
  // Completes a sorted page that a searcher has cut.
  void ContinueSort(const PendingPtr& search);

  // For a store that is fresh enough. A failure leaves them to FetchPinned.
  void ReadPinned(Pending* search) const;
  void FetchPinned(const PendingPtr& search);

  // When the search stops waiting for a round or a searcher.
  replication::Millis PatienceOf(const Pending& search) const;
  void OnSilence(const PendingPtr& search, const Status& status);
  // Finishes a search that another node has replied to.
  void OnSettled(const PendingPtr& search);
  void Finish(const PendingPtr& search);
  void Succeed(const PendingPtr& search);
  void Fail(const PendingPtr& search, const Status& status);

  void JoinGroup(const PendingPtr& search, Step step);
  void LeaveGroup(Pending* search) const;
  // Continues with a step that may take long. Replies arrive on the transport's thread, which
  // serves all peers and must not be delayed.
  void Resume(const PendingPtr& search, Step step);
  // Takes a step on a thread that cannot handle its exceptions.
  void Run(const PendingPtr& search, Step step);

  const Parts parts_;
  replication::CatchUp& catch_up_;
  replication::PartitionCache partition_cache_;
  replication::SearcherRecord searchers_;
  std::array<std::atomic<uint64_t>, kSearchRouteNames.size()> counts_{};
};

}  // namespace trifecta::daemon
