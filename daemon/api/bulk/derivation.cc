// GET /api/v1/collections/NAME/derivation: how far the stored items follow the collection's fields.
// GET /api/v1/collections/NAME/indexing: how far the indexes follow the stored items.
#include <algorithm>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "daemon/api/collection_request.h"
#include "daemon/api/parameters.h"
#include "daemon/api/publishing.h"
#include "daemon/collections/block_list.h"
#include "net/limits.h"
#include "storage/json/json.h"
#include "storage/record/rederive.h"

namespace trifecta::daemon {
namespace {

using Clauses = std::vector<storage::Clause>;

class DerivationReport {
 public:
  DerivationReport(Coordinator* coordinator, const Scope& scope, const CallOptions& options)
      : coordinator_(coordinator),
        scope_(scope),
        mapping_(scope.schema->mapping),
        options_(options) {}

  Result<std::string> Write() {
    using storage::Clause;
    const Clauses stale = replication::ClausesOfStaleItems(*scope_.schema->rules),
                  failed = {Clause::HasMark(kFailedMark)};
    // Items get no revision from fields that have no use for one.
    const Result<SearchResult> first = mapping_.revision == 0 ? SearchResult() : Find(stale, 1);
    if (!first.ok()) return first.status();
    const Result<SearchResult> failures = Find(failed, net::kBulkErrorsMax);
    if (!failures.ok()) return failures.status();
    // Blocks come second, so that an item cannot escape both reads by being blocked between them.
    const Result<uint64_t> blocks = CountStaleBlocks();
    if (!blocks.ok()) return blocks.status();
    json_.BeginObject().Key("done").Bool(first->page.empty() && *blocks == 0);
    TRIFECTA_RETURN_IF_ERROR(
        WriteCount("stale", stale, first->page.size(), first->page.empty(), *blocks));
    TRIFECTA_RETURN_IF_ERROR(WriteCount("failed", failed, failures->page.size(),
                                        failures->page.size() < net::kBulkErrorsMax));
    TRIFECTA_RETURN_IF_ERROR(WriteCount("no_record", {Clause::LacksMark(kRecordMark)}, 0, false));
    TRIFECTA_RETURN_IF_ERROR(WriteCount("cut", {Clause::HasMark(kCutMark)}, 0, false));
    WriteErrors(failures->page);
    return json_.EndObject().Take();
  }

 private:
  Result<SearchResult> Find(const Clauses& clauses, size_t limit) const {
    return coordinator_->SearchAndWait(
        storage::PlanOfMarkedItems(scope_.lead, clauses, false, limit), options_);
  }

  // Only those that a sweep would derive.
  Result<uint64_t> CountStaleBlocks() const {
    if (!mapping_.derives || mapping_.revision == 0) return uint64_t{0};
    return BlockList(coordinator_, scope_.lead, options_).CountStale(*scope_.schema->rules);
  }

  // During a sweep the replicas always differ, so one of them counts.
  Status WriteCount(std::string_view name, const Clauses& clauses, uint64_t found, bool is_all,
                    uint64_t blocks = 0) {
    if (!is_all) {
      storage::SearchPlan plan = storage::PlanOfMarkedItems(scope_.lead, clauses, false, 1);
      plan.count = std::make_shared<storage::CountRequest>(
          storage::CountRequest{.matches_max = storage::CountRequest::kManyMatches});
      CallOptions options = options_;
      options.consistency = Consistency::kOne;
      const Result<SearchResult> counted = coordinator_->SearchAndWait(std::move(plan), options);
      if (!counted.ok()) return counted.status();
      if (counted->page.counts() != nullptr) found = std::max(found, counted->page.counts()->total);
    }
    json_.Key(name).Number(found + blocks);
    return Status::Ok();
  }

  // An origin has only the names of the parts, so the causes are found again.
  void WriteErrors(const storage::Page& page) {
    json_.Key("errors").BeginArray();
    for (size_t i = 0, errors = 0; i < page.size(); ++i) {
      StoredItem stored{ItemView(TextOf(page.word(i)), page.state(i).value.bytes()).ToItem()};
      const std::vector<std::string> parts = Origin::Of(stored.item).failed;
      const std::vector<RecordFault> faults = Rederive(*scope_.schema->rules, &stored);
      for (const std::string& part : parts) {
        if (++errors > net::kBulkErrorsMax) break;
        json_.BeginObject().Key("id").String(stored.item.id).Key("member").String(part);
        const auto fault = std::ranges::find(faults, part, &RecordFault::part);
        if (fault != faults.end()) json_.Key("detail").String(fault->cause.message());
        json_.EndObject();
      }
    }
    json_.EndArray();
  }

  Coordinator* const coordinator_;
  const Scope& scope_;
  const Mapping mapping_;
  const CallOptions options_;
  JsonWriter json_;
};

void ShowDerivation(const ApiContext& context, const net::Request& request,
                    net::Response& response) {
  Result<CollectionRef> collection = CollectionOf(request);
  if (Refuses(&response, collection.status())) return;
  collection->type = CollectionType::kItems;
  const CallOptions options = CallOptionsOf(request, Consistency::kQuorum);
  const Result<std::string> body = context.coordinator->collections().Read(
      *collection, Access::kReadWords, options, [&](const Scope& scope) {
        return DerivationReport(context.coordinator, scope, options).Write();
      });
  if (!Refuses(&response, body.status())) response.body = *body;
}

void ShowIndexing(const ApiContext& context, const net::Request& request, net::Response& response) {
  const Result<CollectionRef> collection = CollectionOf(request);
  if (Refuses(&response, collection.status())) return;
  const Result<Scope> scope = context.coordinator->collections().ResolveAndWait(
      *collection, Access::kInspect, CallOptionsOf(request, Consistency::kQuorum));
  if (Refuses(&response, scope.status())) return;
  const int64_t lag_ms = IndexLag(context, request.deadline).count();
  response.body = JsonWriter().BeginObject().Key("lag_ms").Number(lag_ms).EndObject().Take();
}

}  // namespace

std::vector<ApiRoute> DerivationRoutes() {
  return OnCollection({{"GET", "/api/v1/collections/*/derivation", ShowDerivation, {}},
                       {"GET", "/api/v1/collections/*/indexing", ShowIndexing, {}}});
}

}  // namespace trifecta::daemon
