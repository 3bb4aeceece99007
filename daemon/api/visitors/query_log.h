// Counts searches by their kind of result, and writes visitors' queries to the collections' logs
// (docs/search/query-log.md). A search only leaves a note in memory. A thread of its own writes, so
// a slow or missing log costs a search nothing.
#pragma once

#include <array>
#include <atomic>
#include <span>

#include "daemon/api/api.h"
#include "daemon/api/search/search_request.h"
#include "daemon/api/visitors/query_debouncer.h"
#include "daemon/coordinator/alarm.h"

namespace trifecta::daemon {

// What QueryLog needs to know of a search.
struct QueryNote {
  bool is_counted = false;  // it is the first page of a query
  bool may_be_logged = false;
  VisitorQuery query{};

  // For the first page of a search that is no completion of tags.
  static QueryNote Of(const ApiContext& context, const net::Request& request,
                      const SearchRequest& search);
  // Once the collection is resolved.
  void SetScope(const SearchRequest& search, const Scope& scope);
};

// Thread-safe, but Start, Stop and Flush take one caller at a time.
class QueryLog {
 public:
  // Both outlive it. `clock` times the pauses.
  QueryLog(const ApiContext* context, trifecta::Clock* clock)
      : context_(*context), clock_(*clock) {}

  // Between the two, Flush is called in the background. The context must have its coordinator.
  void Start();
  void Stop();

  // For a search that has succeeded.
  void Observe(QueryNote note, const SearchResult& result);
  // Writes the queries whose pause has passed. Blocks. What fails is counted and not repeated.
  void Flush();

  QueryStats stats() const;

 private:
  void ScheduleFlush() TRIFECTA_REQUIRES(mutex_);
  void Write(std::span<const SettledQuery> queries);

  const ApiContext& context_;
  trifecta::Clock& clock_;
  std::array<std::atomic<uint64_t>, net::kResultTags.size()> results_{};
  std::atomic<uint64_t> written_ = 0, without_log_ = 0, failed_ = 0;
  std::atomic<bool> is_stopping_ = false;
  mutable Mutex mutex_;
  QueryDebouncer debouncer_ TRIFECTA_GUARDED_BY(mutex_);
  bool is_started_ TRIFECTA_GUARDED_BY(mutex_) = false;
  bool is_scheduled_ TRIFECTA_GUARDED_BY(mutex_) = false;
  Alarm alarm_{[this] { Flush(); }};  // last, so that its thread exits first
};

}  // namespace trifecta::daemon
