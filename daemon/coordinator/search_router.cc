#include "daemon/coordinator/search_router.h"

#include <algorithm>
#include <cassert>
#include <exception>
#include <optional>
#include <utility>

#include "daemon/collections/local_read.h"
#include "daemon/coordinator/merged_count.h"
#include "daemon/coordinator/operation_runner.h"
#include "daemon/replication/set_server.h"
#include "daemon/replication/states_operation.h"
#include "daemon/replication/timed_operation.h"
#include "daemon/search/quorum_scan.h"
#include "daemon/search/search_operation.h"
#include "daemon/search/set_search.h"
#include "net/send_burst.h"
#include "storage/base/key.h"
#include "storage/collect/item_count.h"
#include "storage/match/deadline.h"
#include "storage/query/pins.h"
#include "storage/query/ranker.h"

namespace trifecta::daemon {
namespace {

// Puts the partitions of a plan in byte order into its direction, and cuts them before the first
// that is not read at this node. The page mostly ends earlier. Returns whether it removed any.
bool KeepLeadingReplicas(const replication::ClusterView& view, const storage::SearchPlan& plan,
                         std::vector<uint32_t>* partitions) {
  if (plan.order() == storage::Order::kDescending) std::ranges::reverse(*partitions);
  const auto foreign = std::ranges::find_if(*partitions, [&](uint32_t partition) {
    return !net::Contains(net::OwnersFor(view.partition(partition)).read, view.self);
  });
  if (foreign == partitions->begin() || foreign == partitions->end()) return false;
  partitions->erase(foreign, partitions->end());
  return true;
}

// Replaces the page by the sorted one among its counts.
Status TakeSortedPage(const storage::SearchPlan& plan, storage::Page* page) {
  assert(plan.pins == nullptr);
  if (!page->counts()->is_total_exact()) {
    return {StatusCode::kUnavailable,
            "cannot sort: a replica is unavailable, or too far behind to count all matches; retry "
            "later, or search without a sort"};
  }
  const auto counts = std::make_shared<storage::MatchCounts>(*page->counts());
  *page = std::move(counts->sorted);
  page->set_counts(counts);
  return storage::GradePage(plan, page->size(), page);
}

// Replaces each word by its child.
void CutToChildren(const storage::SearchPlan& plan, storage::Page* page) {
  const storage::Query query = plan.WordQuery();
  const storage::Page words = std::exchange(*page, {});
  for (size_t i = 0; i < words.size(); ++i)
    page->Add({query.ChildOf(words.word(i)), words.state(i)});
}

void AddDivergent(std::span<const replication::StaleOwner> stale, Repairs repairs,
                  storage::Page* page) {
  for (const replication::StaleOwner& one : stale) {
    const bool is_wanted =
        repairs == Repairs::kAll || (repairs != Repairs::kNone && one.state.tombstone);
    if (is_wanted && (page->empty() || page->word(page->size() - 1) != one.word))
      page->Add({one.word, one.state});
  }
}

// The class of the counted matches; 0 if there are none. The page is graded.
unsigned CountedClassOf(const SearchResult& result) {
  const storage::Page& page = result.page;
  const storage::MatchCounts* const counts = page.counts();
  if ((page.empty() || !result.plan.after.empty()) && counts != nullptr && counts->total > 0)
    return counts->cost;
  const auto& terms = std::get<storage::TermQuery>(result.plan.query);
  return page.empty() ? 0 : terms.ClassOf(storage::SortKey::Of(page.grading(0), {}));
}

// Whether the best match of the scope keeps the matches of `narrowed` out of the set.
bool HasBetterMatch(const SearchResult& scope, const SearchResult& narrowed) {
  const auto typos_of = [](const SearchResult& one) {
    return std::get<storage::TermQuery>(one.plan.query).typos.allowed;
  };
  return !scope.page.empty() &&
         (typos_of(scope) < typos_of(narrowed) || scope.plan.set->cost < narrowed.plan.set->cost);
}

}  // namespace

// A search in progress. One step at a time uses it.
struct SearchRouter::Pending {
  // Moves on to the next attempt, if there is one.
  bool Relax() {
    (void)storage::GradePage(result.plan, 1, &result.page);  // the others may never be needed
    std::optional<storage::SearchPlan> next = result.plan.Relaxed(result.page);
    if (next) result.plan = std::move(*next);
    return next.has_value();
  }
  // Whether the client has asked for a count or a sort, which a quorum can give if no replica can.
  bool NeedsCount() const { return plan.set || !plan.count->sort.empty(); }
  // Whether the request has used up its budget, or its client has left.
  bool MustStop(Clock& clock) const {
    return plan.deadline.budget != nullptr && !plan.deadline.budget->AllowsMore(clock.Monotonic());
  }

  storage::SearchPlan plan;  // the first attempt; the current one is that of the result
  CallOptions options;
  OnFound done;
  SearchResult result;
  SearchRoute route = SearchRoute::kLocal;
  Freshness freshness;
  // If the timeout is too short for any peer to be late: from when on it is to blame for a failure.
  replication::Millis hurried_at = replication::kNever;
  replication::Millis halfway = 0;  // to the deadline
  bool may_be_local = true;
  bool is_step = false;                  // of another search
  int recounts_left = 6;                 // enough for the rings of a partition's move
  std::vector<net::NodeNumber> lagging;  // replicas that are too stale to count
  bool is_lagging_full = false;          // the disk of one of those
  std::optional<MergedCount> merged;
  replication::Millis pause = 25;  // the next one while all replicas are
  Status failure;                  // of the other routes, if a mirror is the last resort
  std::vector<Lookup> pinned;      // empty, or one for each key of the plan's pins

  // Of the current attempt.
  replication::ViewPtr view;
  std::vector<uint32_t> partitions;
  bool has_more_partitions = false;  // see KeepLeadingReplicas
  SearchGroups::GroupPtr group;      // while it waits for other nodes
  std::shared_ptr<replication::SetSearch> sets;
  // The searchers and this node's own round run concurrently, and the last takes the next step.
  std::atomic<int> awaited = 0;
  Status round;
};

void SearchRouter::Search(storage::SearchPlan plan, const CallOptions& options, OnFound done) {
  Begin(NewSearch(std::move(plan), options, std::move(done)));
}

SearchRouter::PendingPtr SearchRouter::NewSearch(storage::SearchPlan plan,
                                                 const CallOptions& options, OnFound done) {
  const auto search = std::make_shared<Pending>();
  search->plan = std::move(plan);
  search->freshness = Freshness::Of(catch_up_, options);
  search->result.fresh_since = search->freshness.since;
  const replication::Millis now = catch_up_.Now(), deadline = options.DeadlineMillis();
  if (deadline < now + replication::kHedgeDefault)
    search->hurried_at = replication::EndOfPatience(now, deadline);
  search->halfway = now + (deadline - std::min(deadline, now)) / 2;
  search->options = options;
  search->done = std::move(done);
  replication::ReserveFor(search->plan, &search->result.page);
  return search;
}

void SearchRouter::Begin(const PendingPtr& search) {
  search->may_be_local = search->options.may_use_mirror || !catch_up_.is_mirror();
  search->result.plan = search->plan;
  Attempt(search);
}

SearchCounts SearchRouter::counts() const {
  SearchCounts counts{};
  std::copy(counts_.begin(), counts_.end(), counts.begin());
  return counts;
}

void SearchRouter::Attempt(const PendingPtr& search) {
  do {
    if (search->MustStop(catch_up_.clock())) return Fail(search, storage::Deadline::Exceeded());
    if (!Route(search)) return;
  } while (search->Relax());
  Finish(search);
}

bool SearchRouter::Route(const PendingPtr& search) {
  const CallOptions& options = search->options;
  const storage::SearchPlan& plan = search->result.plan;
  const std::optional<Status> alone =
      parts_.search_alone ? parts_.search_alone(options, &search->result) : std::nullopt;
  const Status status = alone ? *alone : options.CheckTime(catch_up_.clock().Monotonic());
  if (alone && status.ok()) ReadPinned(search.get());
  if (!status.ok()) Fail(search, status);
  if (alone || !status.ok()) return status.ok();
  if (options.consistency == Consistency::kAll || options.repairs != Repairs::kNone) {
    Merge(search);
    return false;
  }
  search->view = parts_.view();
  search->partitions = partition_cache_.Of(search->view->ring, plan);
  search->has_more_partitions = !plan.is_ranked() && plan.delimiter.empty() &&
                                KeepLeadingReplicas(*search->view, plan, &search->partitions);
  const auto standing = search->may_be_local ? StandingOf(*search, search->partitions)
                                             : replication::CatchUp::Standing();
  if (standing.is_cut_off && HasLastResort(catch_up_, options))
    search->freshness = Freshness::LastResort();
  if (search->freshness.IsMetBy(standing)) {
    if (search->freshness.is_last_resort() && options.trace != nullptr)
      options.trace->staleness = std::chrono::milliseconds(catch_up_.StalenessOf(standing.fresh));
    if (SearchLocally(search.get(), standing)) return true;
  } else if (standing.is_held && options.consistency == Consistency::kQuorum) {
    JoinGroup(search, &SearchRouter::AwaitRound);
    return false;
  }
  search->failure.ok() ? SearchSets(search) : Fail(search, search->failure);
  return false;
}

// This node alone --------------------------------------------------------------------------------

replication::CatchUp::Standing SearchRouter::StandingOf(const Pending& search,
                                                        std::span<const uint32_t> partitions) {
  return catch_up_.StandingOf(search.view, partitions, search.freshness.takes_lease);
}

bool SearchRouter::SearchLocally(Pending* search, const replication::CatchUp::Standing& standing) {
  const storage::SearchPlan& plan = search->result.plan;
  storage::Page& page = search->result.page;
  const StoreTimer timer(search->options);
  const Status status = plan.is_ranked()
                            ? catch_up_.store().Search(plan, &page)
                            : catch_up_.store().Search(replication::InOwnKeySpace(plan), &page);
  if (status.code() == StatusCode::kTimeout) search->failure = status;
  ReadPinned(search);
  if (!status.ok() || !catch_up_.StillHolds(standing)) {
    search->pinned.clear();
    return false;
  }
  replication::DropOtherKeySpaces(plan.prefix, &page);
  return !search->has_more_partitions ||
         (plan.HasMoreAfter(page) &&
          std::ranges::count(search->partitions,
                             search->view->PartitionOfWord(page.word(page.size() - 1))) > 0);
}

void SearchRouter::AwaitRound(const PendingPtr& search) {
  search->route = std::max(search->route, SearchRoute::kDigest);
  const replication::ViewPtr view = search->view;
  const replication::Moment since = search->freshness.since;
  const replication::Millis until = PatienceOf(*search);
  const net::SendBurst burst;
  // Attempts with more typos read more partitions, and should need no round of their own.
  const auto* const words = std::get_if<storage::PrefixQuery>(&search->plan.query);
  if (words != nullptr && words->typos.automatic) {
    catch_up_.Await(view, {view->ring->Within(RangeOfSearch(LeadOf(search->plan.prefix))), since,
                           until, [](const Result<bool>&) {}});
  }
  const auto done = [this, search](const Result<bool>& caught_up) {
    if (!caught_up.ok()) return OnSilence(search, caught_up.status());
    search->may_be_local = *caught_up;
    Resume(search, &SearchRouter::Attempt);
  };
  catch_up_.Await(view, {std::move(search->partitions), since, until, done, search->options.trace});
}

// One replica of each set ------------------------------------------------------------------------

void SearchRouter::SearchSets(const PendingPtr& search) {
  // A child may span the partitions of several searchers.
  if (!search->result.plan.is_ranked() || !search->plan.delimiter.empty()) return Merge(search);
  std::vector<replication::SearchShare> shares =
      searchers_.Cover(search->view, search->partitions, catch_up_.Now());
  if (shares.empty() || shares.back().searcher == search->view->self) return Merge(search);
  auto sets = NewSetSearch(*search, search->result.plan, std::move(shares));
  if (search->sets != nullptr) sets->Follow(*search->sets);
  search->sets = std::move(sets);
  if (!SearchOwnShare(search.get()) && search->sets->own_share().empty()) return Merge(search);
  if (search->MustStop(catch_up_.clock())) return Fail(search, storage::Deadline::Exceeded());
  JoinGroup(search, &SearchRouter::AskSearchers);
}

std::shared_ptr<replication::SetSearch> SearchRouter::NewSetSearch(
    const Pending& search, storage::SearchPlan plan, std::vector<replication::SearchShare> shares) {
  replication::SetSearch::Options options{
      {}, PatienceOf(search), search.options.DeadlineMillis(), &searchers_};
  if (search.options.consistency != Consistency::kOne)
    options.staleness = catch_up_.StalenessOf(search.freshness.since);
  options.takes_lease =
      search.freshness.takes_lease && search.view->ring->protocol >= net::kReadLeaseProtocol;
  return std::make_shared<replication::SetSearch>(search.view, std::move(plan), std::move(shares),
                                                  options);
}

bool SearchRouter::SearchOwnShare(Pending* search) {
  if (search->sets->own_share().empty()) return true;
  const auto standing = StandingOf(*search, search->sets->own_share());
  const StoreTimer timer(search->options);
  return search->freshness.IsMetBy(standing) &&
         search->sets->SearchLocally(catch_up_.store()).ok() && catch_up_.StillHolds(standing);
}

void SearchRouter::AskSearchers(const PendingPtr& search) {
  search->route = SearchRoute::kSets;
  // A copy, since another thread may begin the next attempt before this returns.
  const std::shared_ptr<replication::SetSearch> sets = search->sets;
  search->awaited = 1;
  if (!sets->own_share().empty()) {
    ++search->awaited;
    const auto done = [this, search](const Result<bool>& caught_up) {
      search->round = caught_up.status();
      OnSetsSearched(search);
    };
    catch_up_.Await(search->view,
                    {sets->own_share(), search->freshness.since, PatienceOf(*search), done});
  }
  parts_.start(
      sets, [this, search] { OnSetsSearched(search); }, search->options.trace);
}

void SearchRouter::OnSetsSearched(const PendingPtr& search) {
  if (--search->awaited > 0) return;
  const replication::SetSearch& sets = *search->sets;
  const Status status = search->round.ok() ? OutcomeOf(sets) : std::exchange(search->round, {});
  if (!status.ok()) return OnSilence(search, status);
  if (!sets.is_covered()) return Resume(search, &SearchRouter::Merge);
  const auto& count = search->plan.count;
  const bool is_quick = sets.own_share().empty() && (count == nullptr || count->is_mere_total());
  is_quick ? ConcludeSets(search) : Resume(search, &SearchRouter::ConcludeSets);
}

void SearchRouter::ConcludeSets(const PendingPtr& search) {
  if (!SearchOwnShare(search.get()) || !search->sets->TakePage(&search->result.page))
    return Resume(search, &SearchRouter::Merge);
  search->Relax() ? Resume(search, &SearchRouter::Attempt) : OnSettled(search);
}

// A quorum of each partition ---------------------------------------------------------------------

void SearchRouter::Merge(const PendingPtr& search) {
  const CallOptions& options = search->options;
  if (catch_up_.Now() >= options.DeadlineMillis() || search->MustStop(catch_up_.clock()))
    return Fail(search, storage::Deadline::Exceeded());
  search->route = SearchRoute::kMerge;
  const auto merge = std::make_shared<replication::SearchOperation>(
      search->result.plan, options.partial, options.consistency, options.DeadlineMillis());
  if (options.repairs != Repairs::kNone) merge->LeaveRepairs();
  // The runner keeps the operation alive until it has called this.
  const auto merged = [this, search, merge = merge.get()] {
    if (const Status status = OutcomeOf(*merge); !status.ok()) return Fail(search, status);
    AddDivergent(merge->stale(), search->options.repairs, &search->result.divergent);
    search->result.page = merge->page();
    search->result.missing = merge->missing();
    search->Relax() ? Resume(search, &SearchRouter::Merge) : OnSettled(search);
  };
  parts_.start(merge, merged, options.trace);
}

// Counts -----------------------------------------------------------------------------------------

void SearchRouter::Count(const PendingPtr& search) {
  SearchResult& result = search->result;
  // What the page shows remains as a lower bound if the replicas tell no more.
  const bool is_first = result.plan.after.empty();
  const auto known = std::make_shared<storage::MatchCounts>(
      is_first ? storage::CountPage(result.plan, result.page) : storage::MatchCounts());
  if (!is_first || !result.missing.empty()) known->Limit(storage::MatchCounts::kNothing);
  result.page.set_counts(known);
  if (known->is_total_exact() || !result.missing.empty()) return Finish(search);

  storage::SearchPlan plan = result.plan.After({}, result.plan.limit);
  auto count = std::make_shared<storage::CountRequest>(*plan.count);
  if (known->cost != storage::MatchCounts::kNoMatch) count->cost = known->cost;
  plan.count = std::move(count);
  search->view = parts_.view();
  search->sets = nullptr;
  const std::vector<uint32_t> partitions = partition_cache_.Of(search->view->ring, plan);
  std::vector<replication::SearchShare> shares =
      search->lagging.empty() ? searchers_.Cover(search->view, partitions, catch_up_.Now())
                              : CoverBySets(*search->view, partitions, search->lagging);
  // Stale counts would be no lower bounds.
  if (shares.empty()) return search->lagging.empty() ? ConcludeCount(search) : AwaitCounter(search);
  if (shares.front().searcher == search->view->self &&
      !search->freshness.IsMetBy(StandingOf(*search, shares.front().partitions))) {
    search->lagging.push_back(search->view->self);
    search->is_lagging_full |= catch_up_.store().IsDiskFull();
    return Count(search);
  }
  search->sets = NewSetSearch(*search, std::move(plan), std::move(shares));
  if (!SearchOwnShare(search.get())) search->sets = nullptr;
  if (search->sets == nullptr || search->sets->is_covered()) return ConcludeCount(search);
  parts_.start(
      search->sets, [this, search] { Resume(search, &SearchRouter::ConcludeCount); },
      search->options.trace);
}

// During a load, each replica may for a moment lack a batch that another one has.
void SearchRouter::AwaitCounter(const PendingPtr& search) {
  constexpr replication::Millis kPauseMax = 200, kPauseOfSortMax = 1'600;
  const storage::CountRequest& count = *search->plan.count;
  const replication::Millis now = catch_up_.Now(), pause = search->pause;
  if (search->is_lagging_full) return CountByMerge(search);
  if (count.is_mere_total() || pause > (count.sort.empty() ? kPauseMax : kPauseOfSortMax) ||
      now + 2 * pause >= search->options.DeadlineMillis())
    return search->NeedsCount() ? CountByMerge(search) : Finish(search);
  search->pause *= 2;
  search->lagging.clear();
  search->pinned.clear();
  search->result.page.Clear();
  parts_.start(
      std::make_shared<replication::TimedOperation>(now + pause),
      [this, search] { Resume(search, &SearchRouter::Begin); }, nullptr);
}

void SearchRouter::CountByMerge(const PendingPtr& search) {
  if (!search->merged)
    search->merged.emplace(search->result.plan, search->result.page.counts()->cost);
  const CallOptions& options = search->options;
  const auto merge = std::make_shared<replication::SearchOperation>(
      search->merged->next(), false, options.consistency, options.DeadlineMillis());
  // The runner keeps the operation alive until it has called this.
  const auto merged = [this, search, merge = merge.get()] {
    if (const Status status = OutcomeOf(*merge); !status.ok()) {
      return search->plan.count->sort.empty() ? Resume(search, &SearchRouter::Finish)
                                              : Fail(search, status);
    }
    search->merged->page() = merge->page();
    Resume(search, &SearchRouter::CountMergedPage);
  };
  parts_.start(merge, merged, options.trace);
}

void SearchRouter::CountMergedPage(const PendingPtr& search) {
  if (search->MustStop(catch_up_.clock())) return Fail(search, storage::Deadline::Exceeded());
  // A count that is only a part of the response leaves time for that. It takes only one page if the
  // replicas will soon count again.
  const bool is_late = catch_up_.Now() >= search->halfway || !search->is_lagging_full;
  const Result<bool> has_more = search->merged->CountPage(is_late);
  if (!has_more.ok()) return Fail(search, has_more.status());
  if (*has_more) return CountByMerge(search);
  search->result.page.set_counts(std::exchange(search->merged, {})->Take());
  Finish(search);
}

void SearchRouter::ConcludeCount(const PendingPtr& search) {
  if (search->MustStop(catch_up_.clock())) return Fail(search, storage::Deadline::Exceeded());
  storage::Page& page = search->result.page;
  auto counts = search->sets == nullptr ? nullptr : search->sets->TakeCounts();
  if (counts == nullptr && search->sets != nullptr &&
      search->sets->lagging() != net::kNoNodeNumber) {
    search->lagging.push_back(search->sets->lagging());
    search->is_lagging_full |= search->sets->is_lagging_full();
    return Count(search);
  }
  // Mostly the ring has just changed. A merge follows such changes, and so prepares another count.
  if (counts == nullptr && !search->plan.count->is_mere_total() &&
      (search->sets == nullptr || search->sets->status().ok()) && search->recounts_left-- > 0)
    return Merge(search);
  // A completion has no other result than its counts.
  const bool is_completion = search->plan.count->value_text.has_value();
  if (counts == nullptr && is_completion) {
    return Fail(search, {StatusCode::kUnavailable,
                         "cannot count tags: a replica is unavailable or being rebuilt; retry "
                         "later, or on another node"});
  }
  if (counts == nullptr && search->NeedsCount()) return CountByMerge(search);
  if (counts != nullptr &&
      (is_completion || !search->plan.count->sort.empty() || counts->total >= page.counts()->total))
    page.set_counts(std::move(counts));
  Finish(search);
}

void SearchRouter::SearchScope(const PendingPtr& search) {
  const auto conclude = [this, search](const Status& status, SearchResult&& scope) {
    if (!status.ok()) return search->done(status, {});
    SearchResult& result = search->result;
    if (HasBetterMatch(scope, result)) {
      result.plan.set->cost = 0;
      result.page.Clear();
      result.page.set_counts(std::make_shared<storage::MatchCounts>());
    }
    OnSettled(search);
  };
  const PendingPtr scope = NewSearch(search->plan.ForScope(), search->options, conclude);
  scope->is_step = true;
  Begin(scope);
}

void SearchRouter::ContinueSort(const PendingPtr& search) {
  const storage::Page& page = search->result.page;
  const Entry last = page.entry(page.size() - 1);
  storage::SearchPlan plan = search->result.plan;
  const auto count = std::make_shared<storage::CountRequest>(*plan.count);
  count->cost = page.counts()->cost;
  count->sort.after = count->sort.PlaceOf(TextOf(last.word), last.weight, last.value.bytes());
  count->sort.limit -= page.size();
  plan.count = count;
  plan.bytes_max -= page.bytes();
  const auto append = [this, search](const Status& status, SearchResult&& rest) {
    if (!status.ok()) return search->done(status, {});
    storage::Page& all = search->result.page;
    for (size_t i = 0; i < rest.page.size(); ++i) all.AddFrom(rest.page, i);
    all.set_cut(rest.page.is_cut());
    Succeed(search);
  };
  const PendingPtr next = NewSearch(std::move(plan), search->options, append);
  next->is_step = true;
  Begin(next);
}

// Pins -------------------------------------------------------------------------------------------

void SearchRouter::ReadPinned(Pending* search) const {
  if (search->plan.pins == nullptr || !search->pinned.empty()) return;
  const storage::Page& page = search->result.page;
  search->pinned.reserve(search->plan.pins->keys.size());
  for (const std::string& key : search->plan.pins->keys) {
    const size_t place = storage::PlaceInPage(page, key);
    Result<Lookup> state =
        place < page.size() ? Lookup(page.state(place)) : catch_up_.store().Get(key);
    if (!state.ok()) return search->pinned.clear();
    search->pinned.push_back(std::move(*state));
  }
}

void SearchRouter::FetchPinned(const PendingPtr& search) {
  static_assert(storage::kPinIdsMax * kEntryValueBytesMax <= replication::kStatesValueBytesMax);
  const std::vector<std::string>& keys = search->plan.pins->keys;
  const auto read = std::make_shared<replication::StatesOperation>(
      std::vector<std::string_view>(keys.begin(), keys.end()),
      search->result.missing.empty() ? search->options.DeadlineMillis() : PatienceOf(*search),
      search->options.consistency);
  // The runner keeps the operation alive until it has called this.
  const auto fetched = [this, search, read = read.get()] {
    const Status status = OutcomeOf(*read);
    if (!status.ok() && search->result.missing.empty()) return Fail(search, status);
    if (status.ok()) search->pinned = read->states();
    search->pinned.resize(search->plan.pins->keys.size());
    Resume(search, &SearchRouter::Finish);
  };
  parts_.start(read, fetched, search->options.trace);
}

// All routes -------------------------------------------------------------------------------------

// Only a merge can skip partitions, so a partial search leaves it most of the time.
replication::Millis SearchRouter::PatienceOf(const Pending& search) const {
  const replication::Millis now = catch_up_.Now();
  const replication::Millis until =
      replication::EndOfPatience(now, search.options.DeadlineMillis());
  return search.options.partial ? now + (until - now) / 4 : until;
}

void SearchRouter::OnSilence(const PendingPtr& search, const Status& status) {
  search->options.partial ? Resume(search, &SearchRouter::Merge) : Fail(search, status);
}

void SearchRouter::OnSettled(const PendingPtr& search) {
  LeaveGroup(search.get());
  // Highlighting a page of long items can take seconds.
  constexpr size_t kSmallPageBytes = 16 << 10;
  const storage::Page& page = search->result.page;
  size_t bytes =
      page.counts() == nullptr || page.counts()->sorted.empty() ? 0 : page.counts()->bytes();
  for (size_t i = 0; i < page.size(); ++i) bytes += page.state(i).value.size();
  bytes <= kSmallPageBytes ? Finish(search) : Resume(search, &SearchRouter::Finish);
}

void SearchRouter::Finish(const PendingPtr& search) {
  if (auto corrected = search->plan.Corrected(search->result.page)) {
    search->plan = std::move(*corrected);
    search->result.plan = search->plan;
    search->result.missing.clear();
    return Resume(search, &SearchRouter::Attempt);
  }
  storage::Page& page = search->result.page;
  if (const Status graded = storage::GradePage(search->result.plan, page.size(), &page);
      !graded.ok())
    return Fail(search, graded);
  if (search->plan.count != nullptr && page.counts() == nullptr)
    return Resume(search, &SearchRouter::Count);
  if (std::optional<storage::CountedSet>& set = search->result.plan.set) {
    if (!set->cost) {
      set->cost = CountedClassOf(search->result);
      if (*set->cost > 0 && set->scope != nullptr)
        return Resume(search, &SearchRouter::SearchScope);
    }
    page.Resize(storage::EndOfCounted(search->result.plan, page, 0, *set->cost));
  }
  if (search->plan.count != nullptr && !search->plan.count->sort.empty()) {
    if (const Status sorted = TakeSortedPage(search->result.plan, &page); !sorted.ok())
      return Fail(search, sorted);
    page.set_cut(page.is_cut() && page.size() < search->plan.count->sort.limit);
    if (page.is_cut() && page.bytes() <= search->plan.bytes_max)
      return Resume(search, &SearchRouter::ContinueSort);
  }
  if (const auto& pins = search->plan.pins; pins != nullptr && pins->AppliesTo(page)) {
    if (search->pinned.empty()) return FetchPinned(search);
    const uint64_t now = parts_.cluster_time->WallMilliseconds();
    for (size_t i = 0; i < pins->keys.size(); ++i)
      ExpireIfDue(pins->keys[i], now, &search->pinned[i]);
    search->result.pinning = storage::ApplyPins(search->result.plan, search->pinned, &page);
  }
  Succeed(search);
}

void SearchRouter::Succeed(const PendingPtr& search) {
  if (!search->plan.delimiter.empty()) CutToChildren(search->result.plan, &search->result.page);
  if (!search->is_step)
    counts_[static_cast<size_t>(search->route)].fetch_add(1, std::memory_order_relaxed);
  search->done(Status::Ok(), std::move(search->result));
}

void SearchRouter::Fail(const PendingPtr& search, const Status& status) {
  LeaveGroup(search.get());
  if (status.code() == StatusCode::kUnavailable && catch_up_.Now() >= search->hurried_at)
    return search->done(storage::Deadline::Exceeded(), {});
  if (!search->failure.ok() || status.code() != StatusCode::kUnavailable ||
      !HasLastResort(catch_up_, search->options))
    return search->done(status, {});
  search->failure = status;
  search->freshness = Freshness::LastResort();
  search->route = SearchRoute::kLocal;
  Resume(search, &SearchRouter::Attempt);
}

void SearchRouter::JoinGroup(const PendingPtr& search, Step step) {
  if (parts_.groups == nullptr) return Run(search, step);
  parts_.groups->Join([this, search, step](SearchGroups::GroupPtr group) {
    search->group = std::move(group);
    Run(search, step);
  });
}

void SearchRouter::LeaveGroup(Pending* search) const {
  if (search->group != nullptr) parts_.groups->Leave(std::exchange(search->group, nullptr));
}

void SearchRouter::Resume(const PendingPtr& search, Step step) {
  parts_.post([this, search, step] {
    LeaveGroup(search.get());
    Run(search, step);
  });
}

void SearchRouter::Run(const PendingPtr& search, Step step) {
  try {
    (this->*step)(search);
  } catch (const std::exception& exception) {
    Fail(search, {StatusCode::kInternal, exception.what()});
  }
}

}  // namespace trifecta::daemon
