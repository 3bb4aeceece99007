// The steps of a search, for every API: it resolves the collection, compiles and runs the plan,
// collects distinct items, logs the query, and redacts the result. An API adds only what it has
// parsed, and how it formats.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <utility>

#include "daemon/api/api.h"
#include "daemon/api/search/search_request.h"
#include "daemon/api/search/visible_result.h"
#include "daemon/api/visitors/query_log.h"

namespace trifecta::daemon {

// The bytes of the items in one response. One request may overdraw the pool, so it needs a bound of
// its own.
size_t ResultBytesMax(const ApiContext& context);

// It keeps itself alive while it runs. One thread at a time calls its methods.
class SearchCall : public std::enable_shared_from_this<SearchCall> {
 public:
  virtual ~SearchCall() = default;

  // Ends with one call of Respond, on any thread.
  void Run();

  // The result of the plan in a collection that has only this live item. It reads nothing.
  static Result<VisibleResult> SearchEntry(const SearchRequest& request, const Scope& scope,
                                           storage::SearchPlan plan, const Entry& entry);

 protected:
  // The entries of a result that the response has.
  struct Hits {
    size_t begin = 0, end = 0;
  };

  // `context` must outlive this object.
  SearchCall(const ApiContext& context, CollectionRef collection, const CallOptions& options,
             QueryNote note)
      : context_(context),
        collection_(std::move(collection)),
        options_(options),
        note_(std::move(note)) {}

  const ApiContext& context() const { return context_; }
  // For Compile, which must return the result: starts over in another collection.
  Status Redirect(CollectionRef collection);

 private:
  virtual SearchRequest& request() = 0;
  // It may be called again, with another scope.
  virtual Result<storage::SearchPlan> Compile(const Scope& scope) = 0;
  // The result is not redacted yet, so nothing of its entries may be kept.
  virtual Result<Hits> ChooseHits(const SearchResult& /*result*/) {
    return Hits{request().format.offset, request().format.limit};
  }
  // Whether to start over after this failure, because the next plan will ask for less.
  virtual bool FallsBack(const Status& /*status*/) { return false; }
  // The indexes of the page's matches in their final order; empty if that is the page's. For a
  // round of `distinct`, it may leave the last matches to the next round. Nothing: start over,
  // because the next plan will ask for more.
  virtual std::optional<std::vector<size_t>> OrderOf(const SearchResult& /*result*/) {
    return std::vector<size_t>();
  }
  // Otherwise a client can reach a deep page only by its offset.
  virtual bool HasCursors() const { return true; }
  virtual void Respond(const Result<VisibleResult>& result) = 0;

  void Finish(const Status& status, SearchResult&& result);

  const ApiContext& context_;
  CollectionRef collection_;
  CallOptions options_;
  QueryNote note_;
  // That the last plan was compiled for.
  replication::SchemaPtr schema_;
  Generation generation_ = 0;
  std::optional<DistinctPage> distinct_;
  bool is_redirected_ = false;
};

}  // namespace trifecta::daemon
