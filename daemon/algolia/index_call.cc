#include "daemon/algolia/index_call.h"

#include <algorithm>
#include <utility>

#include "daemon/algolia/plan.h"
#include "daemon/algolia/response.h"
#include "daemon/algolia/write_request.h"
#include "daemon/api/authorization.h"
#include "daemon/api/collection_request.h"
#include "daemon/api/parameters.h"
#include "daemon/api/readiness.h"
#include "net/api/algolia_name.h"
#include "storage/base/ascii.h"
#include "storage/base/expiry.h"
#include "storage/base/text.h"
#include "storage/base/utc_time.h"

namespace trifecta::daemon::algolia {
namespace {

net::SettingValues SettingsOfNewIndex(const Index& index) {
  net::IndexSetting setting{index.name};
  return {
      {"ranking", "relevance"},
      {"fields", net::RenewedFields(net::kIndexFields, net::IndexSetting{index.name}, &setting)},
      {"tag_strings", "whole"},
      {"records", "true"},
      {"algolia", *net::kIndexSetting.Parse(setting.Json())},
      {std::string(net::kKeyReachSetting.name), StrCat(net::kKeyReachMax)}};
}

Status CheckTakesRecords(const Index& index, const Scope& scope) {
  TRIFECTA_RETURN_IF_ERROR(net::CheckIndexSpelling(index.name, scope.schema->index.name));
  const RecordRules* const fields = scope.schema->rules.get();
  if (fields->whole_record && fields->id_parts.empty() &&
      EqualsIgnoringCase(fields->id, kRecordIdName))
    return Status::Ok();
  return InvalidArgument(
      StrCat("the collection '", index.collection,
             "' does not keep whole records by objectID; use a new index, or a collection of items "
             "with a setting such as ",
             R"("fields":{"id":"objectID","text":"name","value":"*"})"));
}

}  // namespace

void IndexCall::Serve(Handler handler) {
  const Result<CallOptions> given = CallOptionsOf(request);
  if (Refuses(&response_, given.status())) return;
  options = *given;
  options.observer = &audit;
  if (request.path.starts_with("/1/indexes/") && request.segments.front() != "*") {
    Result<std::string> collection = net::CollectionOfIndex(request.segments.front());
    if (Refuses(&response_, collection.status())) return;
    index = {request.segments.front(), std::move(*collection)};
  }
  Result<std::string> body = handler(*this);
  if (!body.ok()) {
    if (response_.status < 400) response_ = ProblemOf(body.status(), ChangesState(request.method));
  } else if (awaits_leases) {
    RespondAfterLeases(context, std::move(*body), response_);
  } else {
    response_.body = std::move(*body);
  }
}

CallOptions IndexCall::Part(std::optional<Consistency> consistency) const {
  CallOptions part = options.ForPart(context.request_timeout);
  part.consistency = consistency.value_or(options.consistency);
  return part;
}

Status IndexCall::CheckGoesOn() const {
  TRIFECTA_RETURN_IF_ERROR(context.readiness->Check());
  if (seal != nullptr) TRIFECTA_RETURN_IF_ERROR(collections().KeepSeal(seal, Part()));
  return options.CheckWanted();
}

Result<std::string_view> IndexCall::Body(size_t bytes_max) {
  const auto body = SmallBodyOf(request, &body_room_, &response_, bytes_max);
  return body ? Result<std::string_view>(*body) : InvalidArgument("unreadable body");
}

Result<JsonValue> IndexCall::Json(size_t bytes_max) {
  const Result<std::string_view> body = Body(bytes_max);
  if (!body.ok()) return body.status();
  Result<JsonValue> json = ParseJson(body->empty() ? "{}" : *body);
  return json.ok() ? std::move(json) : json.status().WithContext("request body");
}

std::optional<bool> IndexCall::Flag(std::string_view name) const {
  const std::string value = LowerCase(request.Query(name).value_or(""));
  if (value == "true" || value == "1") return true;
  return value == "false" || value == "0" ? std::optional(false) : std::nullopt;
}

JsonWriter IndexCall::BeginTask(TaskId id) const {
  JsonWriter json;
  json.BeginObject().Key("taskID").Number(uint64_t{id});
  json.Key(request.method == "DELETE" ? "deletedAt" : "updatedAt");
  json.String(FormatUtcTime(context.clock->WallMilliseconds() / 1000));
  return json;
}

Result<Index> IndexCall::Authorize(std::string_view name, net::Permission needed) {
  Result<std::string> collection = net::CollectionOfIndex(name);
  if (!collection.ok()) return collection.status();
  if (!AuthorizeCollection(*request.grant, *collection, needed, &response_))
    return Status(StatusCode::kPermissionDenied, "refused");
  return Index{std::string(name), std::move(*collection)};
}

Result<Scope> IndexCall::Read(const Index& which) const {
  if (which.collection.empty()) return InvalidArgument("this route needs the name of one index");
  return collections().ResolveAndWait({which.collection, {}, CollectionType::kItems},
                                      Access::kReadWords, Part());
}

Result<std::optional<Scope>> IndexCall::Find(const Index& which) const {
  Result<Scope> scope = Read(which);
  if (scope.ok()) return std::optional(std::move(*scope));
  if (scope.status().code() == StatusCode::kCollectionNotFound) return std::optional<Scope>();
  return scope.status();
}

Result<std::optional<Scope>> IndexCall::FindForChange(const Index& which) const {
  TRIFECTA_RETURN_IF_ERROR(CheckTakesWords(context));
  Result<std::optional<Scope>> scope = Find(which);
  if (scope.ok() && *scope)
    TRIFECTA_RETURN_IF_ERROR(net::CheckIndexSpelling(which.name, (*scope)->schema->index.name));
  return scope;
}

Result<std::optional<Scope>> IndexCall::FindWritable(const Index& which) const {
  Result<std::optional<Scope>> scope = FindForChange(which);
  if (!scope.ok() || !*scope) return scope;
  if (!(*scope)->schema->has_fields() && !(*scope)->record.is_log()) {
    // Its owner may have created it for its language, say. Count first: a write through another
    // node gives it fields before it gives it items.
    const Result<uint64_t> count = context.coordinator->Count((*scope)->lead, Part());
    const Result<CatalogRecord> latest =
        count.ok() ? collections().ReadRecord(which.collection, Part()) : count.status();
    if (!latest.ok()) return latest.status();
    if (!latest->mapping().fields.empty()) {
      // This also ends the lease on the former record.
      TRIFECTA_RETURN_IF_ERROR(collections().Establish(which.collection, {}, Part()).status());
      (*scope)->SetRecord(*latest);
    } else if (*count == 0) {
      return std::optional<Scope>();
    }
  }
  TRIFECTA_RETURN_IF_ERROR(CheckTakesRecords(which, **scope));
  return scope;
}

Result<CatalogRecord> IndexCall::Establish(const Index& which) const {
  const Result<std::optional<Scope>> found = FindWritable(which);
  if (!found.ok()) return found.status();
  Result<CatalogRecord> record =
      *found ? collections().ReadRecord(which.collection, Part())
             : collections().Establish(which.collection, SettingsOfNewIndex(which), Part());
  if (!record.ok()) return record;
  Scope established;
  established.SetRecord(*record);
  TRIFECTA_RETURN_IF_ERROR(CheckTakesRecords(which, established));
  return record;
}

Result<CatalogRecord> IndexCall::Preview(const Index& which) const {
  const Result<std::optional<Scope>> found = FindWritable(which);
  if (!found.ok()) return found.status();
  Result<CatalogRecord> record = collections().ReadRecord(which.collection, Part());
  const net::ProtocolVersion protocol = collections().protocol();
  if (record.ok() && !*found) record->Establish(SettingsOfNewIndex(which), 0, protocol);
  return record;
}

Result<BulkWindow::Slot> IndexCall::AwaitTurn() const {
  BulkWindow::Slot turn = context.settings_window->Enter(1, Part().deadline);
  if (turn == nullptr) return options.CheckTime(options.deadline);
  return turn;
}

Result<bool> IndexCall::HasStaleItems(const Scope& scope) const {
  if (!scope.schema->mapping.derives || scope.schema->mapping.revision == 0) return false;
  const Result<SearchResult> first = context.coordinator->SearchAndWait(
      replication::PlanOfStaleItems(scope.lead, *scope.schema->rules), Part());
  return first.ok() ? Result<bool>(!first->page.empty()) : first.status();
}

Status IndexCall::VisitStates(
    std::span<const std::string_view> keys,
    const std::function<Status(size_t i, const Lookup& state)>& visit) const {
  return context.coordinator->VisitStates(keys, Part(), [&](size_t i, Lookup& state) {
    ExpireIfDue(keys[i], context.clock->ReachedMilliseconds(), &state);
    return visit(i, state);
  });
}

}  // namespace trifecta::daemon::algolia
