// Writes of records: in batches, one by one, and by filter.
#include <algorithm>
#include <chrono>
#include <thread>
#include <utility>
#include <vector>

#include "daemon/algolia/batch_writer.h"
#include "daemon/algolia/filters.h"
#include "daemon/algolia/handlers.h"
#include "daemon/algolia/plan.h"
#include "daemon/algolia/replicas.h"
#include "daemon/api/bulk/bulk_writer.h"
#include "daemon/api/entry_pages.h"
#include "net/api/algolia_key.h"
#include "storage/base/text.h"
#include "storage/base/utc_time.h"

namespace trifecta::daemon::algolia {
namespace {

Result<std::string> WriteOne(IndexCall& call, std::string_view action) {
  BatchWriter batch(&call);
  const Result<WriteTarget> target = batch.Open(call.index.name);
  if (!target.ok()) return target.status();
  const bool deletes = call.request.method == "DELETE", has_id = call.request.segments.size() > 1;
  const Result<std::string_view> body = deletes ? std::string_view("{}") : call.Body(kListBytesMax);
  if (!body.ok()) return body.status();
  Result<RecordWrite> write =
      ParseWrite(action, *body, *target->fields, has_id ? call.request.segments[1] : std::string());
  if (!write.ok()) return write.status();
  std::vector writes = {std::move(*write)};
  TRIFECTA_RETURN_IF_ERROR(batch.Write(&writes));
  JsonWriter json = call.BeginTask();
  if (!deletes) json.Key(kRecordIdName).String(writes[0].record.item.id);
  if (!has_id)
    json.Key("createdAt").String(FormatUtcTime(call.context.clock->WallMilliseconds() / 1000));
  batch.AppendNotes(&json);
  return json.EndObject().Take();
}

// A stale item has the tags of former settings.
Result<Scope> AwaitDerivation(const IndexCall& call) {
  constexpr std::chrono::milliseconds kPause{100};
  constexpr std::chrono::seconds kPatience{25};  // clients wait for 30
  for (const auto end = std::chrono::steady_clock::now() + kPatience;;) {
    Result<Scope> scope = call.Read(call.index);
    const Result<bool> is_stale = scope.ok() ? call.HasStaleItems(*scope) : scope.status();
    if (!is_stale.ok()) return is_stale.status();
    if (!*is_stale) return scope;
    TRIFECTA_RETURN_IF_ERROR(call.CheckGoesOn());
    if (std::chrono::steady_clock::now() > end) {
      return Status(
          StatusCode::kUnavailable,
          "the records are still taking on new settings; nothing was deleted; retry later");
    }
    std::this_thread::sleep_for(kPause);
  }
}

Status DeleteMatches(const IndexCall& call, const Scope& scope, const EntryFilter& filter,
                     BulkWriter* writer) {
  TRIFECTA_RETURN_IF_ERROR(writer->Begin());
  for (EntryPager pager(call.context.coordinator, scope, filter); !pager.has_ended();) {
    TRIFECTA_RETURN_IF_ERROR(call.CheckGoesOn());
    const Result<storage::Page> page = pager.Next(true, call.Part().ForDeletion());
    if (!page.ok()) return page.status();
    for (size_t i = 0; i < page->size(); ++i)
      writer->Add(0, TextOf(page->word(i)), {}, {MutationKind::kDelete});
    TRIFECTA_RETURN_IF_ERROR(writer->Submit(0));
  }
  return writer->Wait();
}

}  // namespace

Result<std::string> WriteBatch(IndexCall& call) {
  BatchWriter batch(&call);
  const bool is_mixed = call.index.name.empty();
  if (!is_mixed) TRIFECTA_RETURN_IF_ERROR(batch.Open(call.index.name).status());
  const Result<std::string_view> body = call.Body(kBatchWriteBytesMax);
  if (!body.ok()) return body.status();
  Result<std::vector<RecordWrite>> writes = ParseWrites(*body, [&](std::string_view index) {
    return batch.Open(is_mixed ? index : call.index.name);
  });
  call.ReleaseBody();
  if (!writes.ok()) return writes.status();
  TRIFECTA_RETURN_IF_ERROR(batch.Write(&*writes));
  JsonWriter json;
  json.BeginObject().Key("taskID");
  if (is_mixed) {
    json.BeginObject();
    for (const std::string_view index : batch.indexes())
      json.Key(index).Number(uint64_t{kFinishedTask});
    json.EndObject();
  } else {
    json.Number(uint64_t{kFinishedTask});
  }
  json.Key("objectIDs").BeginArray();
  for (const RecordWrite& write : *writes) json.String(write.record.item.id);
  batch.AppendNotes(&json.EndArray());
  return json.EndObject().Take();
}

Result<std::string> AddRecord(IndexCall& call) { return WriteOne(call, "addObject"); }

Result<std::string> ReplaceRecord(IndexCall& call) { return WriteOne(call, "updateObject"); }

Result<std::string> UpdateRecord(IndexCall& call) {
  const bool creates = call.Flag("createIfNotExists").value_or(true);
  return WriteOne(call, creates ? "partialUpdateObject" : "partialUpdateObjectNoCreate");
}

Result<std::string> DeleteRecord(IndexCall& call) { return WriteOne(call, "deleteObject"); }

Result<std::string> DeleteByFilter(IndexCall& call) {
  const Result<std::string_view> body = call.Body(net::kSearchBodyBytesMax);
  const auto queries = body.ok() ? ParseSingle(call.index.name, *body) : body.status();
  if (!queries.ok()) return queries.status();
  const Query& query = queries->front();
  for (const std::string& name : query.given) {
    if (std::ranges::count(net::kFilterParameters, name) == 0)
      return InvalidArgument(StrCat(Shown(name), " is not supported here; delete only by filters"));
  }
  if (query.search.clauses.empty() && query.comparisons.empty())
    return InvalidArgument("the filter is empty; to delete all, clear the index");
  const Result<std::optional<Scope>> found = call.FindWritable(call.index);
  if (!found.ok() || !*found) return found.ok() ? Result<std::string>(call.Task()) : found.status();
  const Result<Scope> scope = AwaitDerivation(call);
  if (!scope.ok()) return scope.status();
  TRIFECTA_RETURN_IF_ERROR(Collections::CheckIsNoReplica(*scope));
  Result<std::vector<storage::Clause>> clauses = FiltersOf(query, *scope, true);
  if (!clauses.ok()) return clauses.status();
  const EntryFilter filter{.prefix = {}, .tags = {}, .clauses = std::move(*clauses)};
  const ApiContext& context = call.context;
  BulkWriter writer(context, {scope->name, scope->generation}, {WriteCall::kDelete}, call.options);
  const Status deleted = DeleteMatches(call, *scope, filter, &writer);
  writer.AddTotalsTo(context.metrics);
  call.audit.Write(scope->name, StrCat("had a deletion by filter: ", writer.totals().deleted,
                                       " deleted", deleted.ok() ? "" : " (incomplete)"));
  TRIFECTA_RETURN_IF_ERROR(deleted);
  return call.Task();
}

}  // namespace trifecta::daemon::algolia
