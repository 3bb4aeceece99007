#include "daemon/api/visitors/query_log.h"

#include <algorithm>
#include <exception>
#include <functional>
#include <system_error>
#include <utility>

#include "daemon/api/routes.h"
#include "daemon/api/visitors/visitor_limits.h"
#include "daemon/api/write_call.h"
#include "storage/base/text.h"
#include "storage/query/ranker.h"

namespace trifecta::daemon {
namespace {

net::ResultKind KindOfResult(const SearchResult& result) {
  using enum net::ResultKind;
  const storage::Page& page = result.page;
  if (page.empty()) return kNone;
  if (result.pinned() > 0 || !result.plan.is_ranked()) return kFull;
  if (const auto* const words = std::get_if<storage::PrefixQuery>(&result.plan.query)) {
    if (words->typos.allowed == 0) return kFull;
    if (words->typos.automatic) return kCorrected;
    constexpr auto kLastWithoutTypos = static_cast<unsigned>(storage::Closeness::kFolded);
    return storage::Ranker(&result.plan).KeyOf(page, 0).tier > kLastWithoutTypos ? kCorrected
                                                                                 : kFull;
  }
  const storage::Grading& best = page.grading(0);
  if (std::get<storage::TermQuery>(result.plan.query).parsed->relevance() == nullptr)
    return best.tier > 0 ? kCorrected : kFull;
  if (std::ranges::count(page.marks(0), storage::MatchMark::kMissing, &storage::MatchMark::kind) >
      0)
    return kPartial;
  return best.typos > 0 || best.is_partial ? kCorrected : kFull;
}

// An increment keeps the tags of an item that exists, so a patch follows. A miss that may be due to
// one visitor's filters must change neither its tags nor its expiry. Nothing touches a blocked
// item.
void CompileLogWrites(const SettledQuery& query, const Scope& log, trifecta::Clock* clock,
                      MutationBatch* batch) {
  using enum MutationKind;
  constexpr uint64_t kTtlSeconds = uint64_t{30} * 86'400;
  const auto write = [&](const ItemObject& object, MutationKind kind) {
    CompileWrite(query.text, object, {kind}, log, net::kProtocolFloor, clock, batch);
  };
  const std::string tag(net::kResultTags[static_cast<size_t>(query.result)]);
  ItemObject counted;
  counted.item = {query.text, query.text, {}, {tag}};
  counted.ttl = kTtlSeconds;
  if (query.is_filtered && query.result != net::ResultKind::kFull) {
    write(counted, kInsert);
    if (!query.is_repeat) write({}, kIncrementExisting);
    return;
  }
  if (!query.is_repeat) write(counted, kIncrement);
  write(
      *ParseItemPatch(StrCat(R"({"ttl":)", kTtlSeconds, R"(,"tags":[")", tag, "\"]}"), query.text),
      kPatch);
}

}  // namespace

QueryNote QueryNote::Of(const ApiContext& context, const net::Request& request,
                        const SearchRequest& search) {
  QueryNote note{!IsBlankQuery(search.text), search.may_be_logged};
  if (!note.may_be_logged) return note;
  note.query.is_limited = request.grant->is_search_key;
  note.query.arrived = request.arrived;
  // A visitor could give any name, unless the key has signed it.
  const std::string& visitor = note.query.is_limited ? request.grant->visitor : search.visitor;
  note.query.visitor =
      visitor.empty() ? context.visitors->AddressOf(request) : std::hash<std::string>()(visitor);
  return note;
}

void QueryNote::SetScope(const SearchRequest& search, const Scope& scope) {
  if (!may_be_logged || scope.record.is_log()) return;
  query.log = scope.record.Get(net::kQueryLogSetting);
  if (query.log.empty()) return;
  query.collection = std::hash<std::string>()(scope.name);
  query.text = search.text;
  query.is_filtered = !search.tags.empty() || search.viewer.has_tags() ||
                      !search.signed_clauses.empty() ||
                      !std::ranges::all_of(search.clauses, &storage::Clause::lifts);
}

void QueryLog::Start() {
  const MutexLock lock(&mutex_);
  is_started_ = true;
}

void QueryLog::Stop() {
  is_stopping_ = true;
  MutexLock lock(&mutex_);
  is_started_ = false;
  lock.Unlock();
  alarm_.Stop();
}

void QueryLog::Observe(QueryNote note, const SearchResult& result) {
  if (!result.missing.empty()) return;  // the best result is unknown
  if (note.is_counted) {
    note.query.result = KindOfResult(result);
    results_[static_cast<size_t>(note.query.result)].fetch_add(1, std::memory_order_relaxed);
  }
  if (note.query.log.empty()) return;
  const MutexLock lock(&mutex_);
  debouncer_.Note(std::move(note.query), clock_.Monotonic());
  ScheduleFlush();
}

void QueryLog::ScheduleFlush() {
  constexpr replication::Millis kPeriod = 500;
  if (!is_started_ || is_scheduled_ || debouncer_.size() == 0) return;
  try {
    alarm_.Start();  // a node without logs needs no thread for them
  } catch (const std::system_error&) {
    return;  // the next query tries again
  }
  is_scheduled_ = true;
  alarm_.Set(NowMillis() + kPeriod);
}

void QueryLog::Flush() {
  constexpr size_t kBatchQueries = 250;
  MutexLock lock(&mutex_);
  std::vector<SettledQuery> queries = debouncer_.Take(clock_.Monotonic());
  is_scheduled_ = false;
  ScheduleFlush();
  lock.Unlock();
  std::ranges::stable_sort(queries, {}, &SettledQuery::log);
  for (size_t i = 0; i < queries.size() && !is_stopping_; i += kBatchQueries)
    Write(std::span(queries).subspan(i, std::min(kBatchQueries, queries.size() - i)));
}

void QueryLog::Write(std::span<const SettledQuery> queries) try {
  constexpr std::chrono::seconds kTimeout{3};  // a shutdown waits for it
  const CallOptions options = CallOptions().ForPart(kTimeout);
  MutationBatch batch;
  size_t compiled = 0, without_log = 0;
  Result<Scope> log = Scope();
  for (size_t i = 0; i < queries.size(); ++i) {
    if (i == 0 || queries[i].log != queries[i - 1].log) {
      log = context_.coordinator->collections().ResolveAndWait(
          {queries[i].log, {}, CollectionType::kItems}, Access::kChangeWords, options);
    }
    const StatusCode code = log.status().code();
    // After a drop, the name may belong to a collection with another purpose.
    if (log.ok() && log->record.is_log()) {
      CompileLogWrites(queries[i], *log, context_.clock, &batch);
      ++compiled;
    } else if (log.ok() || code == StatusCode::kCollectionNotFound ||
               code == StatusCode::kWrongCollectionType) {
      ++without_log;
    }
  }
  std::vector<MutationResult> results;
  const bool is_written = compiled > 0 && CheckTakesWords(context_).ok() &&
                          context_.coordinator->WriteAndWait(batch.all(), options, &results).ok();
  const size_t written = is_written ? compiled : 0;
  written_ += written;
  without_log_ += without_log;
  failed_ += queries.size() - written - without_log;
} catch (const std::exception&) {
  failed_ += queries.size();
}

QueryStats QueryLog::stats() const {
  const MutexLock lock(&mutex_);
  QueryStats stats{.written = written_, .drops = debouncer_.drops()};
  std::copy(results_.begin(), results_.end(), stats.results.begin());
  stats.drops[static_cast<size_t>(QueryDrop::kNoLog)] += without_log_;
  stats.drops[static_cast<size_t>(QueryDrop::kFailed)] += failed_;
  return stats;
}

}  // namespace trifecta::daemon
