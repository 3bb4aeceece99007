// Reads of records as they were written: by their ids, and all in the order of those.
#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "daemon/algolia/browse_cursor.h"
#include "daemon/algolia/filters.h"
#include "daemon/algolia/handlers.h"
#include "daemon/algolia/hit_writer.h"
#include "daemon/algolia/plan.h"
#include "daemon/algolia/projection.h"
#include "daemon/algolia/replicas.h"
#include "daemon/api/current_weight.h"
#include "daemon/api/entry_pages.h"
#include "daemon/api/search/search_budget.h"
#include "daemon/api/search/search_call.h"
#include "daemon/api/search/search_response.h"
#include "storage/base/origin.h"
#include "storage/base/text.h"
#include "storage/json/json_source.h"

namespace trifecta::daemon::algolia {
namespace {

// Charges the record to the request's memory, along with the copy that is sent.
Status AppendRecord(const IndexCall& call, const Entry& entry, const Attributes& retrieved,
                    std::string* json) {
  TRIFECTA_RETURN_IF_ERROR(call.request.Reserve(2 * entry.value.size()));
  const ItemView item(TextOf(entry.word), entry.value.bytes());
  const std::string_view record = RecordOf(item).empty() ? item.value() : RecordOf(item);
  Projection projection(&retrieved, nullptr, &json->append("{"));
  for (const MemberText& member : MembersOf(record)) {
    if (member.name != "objectID") projection.Append(member.quoted_name, member.value);
  }
  AppendJsonString(&json->append(R"("objectID":)"), item.id());
  json->push_back('}');
  return Status::Ok();
}

Result<Attributes> RetrievedOf(const JsonValue& list) {
  if (list.string().empty() && list.array().empty()) return Attributes(Attributes::kWhole);
  Result<Attributes> parsed = Attributes::Parse(list, Attributes::Kind::kWholeStrings);
  return parsed.ok() ? std::move(parsed) : parsed.status().WithContext("attributesToRetrieve");
}

struct WantedRecord {
  std::string id;
  Attributes retrieved;
  std::string json = "null";
};

Status ReadRecords(const IndexCall& call, const Index& index, std::span<WantedRecord* const> wanted,
                   size_t* bytes) {
  const auto read = [&](const Scope& scope) -> Result<bool> {
    TRIFECTA_RETURN_IF_ERROR(Collections::CheckIsNoReplica(scope));
    std::vector<std::string> keys;
    for (const WantedRecord* const one : wanted) keys.push_back(scope.KeyOf(one->id));
    TRIFECTA_RETURN_IF_ERROR(call.VisitStates(
        std::vector<std::string_view>(keys.begin(), keys.end()),
        [&](size_t i, const Lookup& state) {
          wanted[i]->json = state.live() ? "" : "null";
          if (!state.live()) return Status::Ok();
          Status appended =
              AppendRecord(call, {keys[i], state}, wanted[i]->retrieved, &wanted[i]->json);
          if (!appended.ok() || (*bytes += wanted[i]->json.size()) <= ResultBytesMax(call.context))
            return appended;
          return InvalidArgument(StrCat("the records have more than ",
                                        ResultBytesMax(call.context) >> 20,
                                        " MiB, which is this node's limit; ask for fewer"));
        }));
    return true;
  };
  if (index.collection.empty()) return call.Read(index).status();  // which says so
  return call.collections()
      .Read({index.collection, {}, CollectionType::kItems}, Access::kReadWords, call.Part(), read)
      .status();
}

// The record as a search with the request's key would show it; "null" if that would not.
Result<std::string> ReadAsHit(const IndexCall& call, const WantedRecord& wanted) {
  Result<std::vector<Query>> queries = ParseSingle(call.index.name, "{}");
  if (!queries.ok()) return queries.status();
  Query& query = queries->front();
  query.highlighted = Attributes(Attributes::kNone);
  query.given = {"attributesToHighlight", "attributesToSnippet", "distinct"};
  if (call.request.Query("attributesToRetrieve")) {
    query.retrieved = wanted.retrieved;
    query.given.emplace_back("attributesToRetrieve");
  }
  TRIFECTA_RETURN_IF_ERROR(AddKeyFilters(*call.request.grant, &query));
  query.search.budget = NewSearchBudget(call.context, call.request, 1);
  const auto read = [&](const Scope& scope) -> Result<std::string> {
    if (!scope.schema->is_index()) return NotAnIndexForKeys();
    TRIFECTA_RETURN_IF_ERROR(Collections::CheckIsNoReplica(scope));
    Result<storage::SearchPlan> plan = CompileQuery(&query, scope);
    if (!plan.ok()) return plan.status();
    const std::string key = scope.KeyOf(wanted.id);
    Lookup stored;
    const auto take = [&stored](size_t /*i*/, const Lookup& state) {
      stored = state;
      return Status::Ok();
    };
    TRIFECTA_RETURN_IF_ERROR(call.VisitStates(std::vector<std::string_view>{key}, take));
    if (!stored.live()) return std::string("null");
    const Result<VisibleResult> result =
        SearchCall::SearchEntry(query.search, scope, std::move(*plan), {key, stored});
    if (!result.ok()) return result.status();
    if (result->page().empty()) return std::string("null");
    std::string json;
    ResponseMeter meter(*result);
    const WordState& state = result->page().state(0);
    HitWriter(query, *result, std::get<storage::TermQuery>(result->plan().query), &meter, &json)
        .Append({wanted.id, state.value.bytes()},
                CurrentWeight(state, call.context.clock->WallMilliseconds()), nullptr, false);
    return json;
  };
  return call.collections().Read({call.index.collection, {}, CollectionType::kItems},
                                 Access::kReadWords, call.Part(), read);
}

Result<BrowseCursor> CursorOf(IndexCall& call) {
  const Result<std::string_view> body = call.Body(kListBytesMax);
  if (!body.ok()) return body.status();
  const Result<std::vector<Query>> given = ParseSingle(call.index.name, *body);
  if (!given.ok()) return given.status();
  const std::string_view cursor = call.request.Query("cursor").value_or(given->front().cursor);
  if (!cursor.empty()) return BrowseCursor::Decode(cursor);
  return BrowseCursor{{}, {}, std::string(*body)};
}

// The id of the last of the first `count` records that pass the filter.
Result<std::string> SkipRecords(const IndexCall& call, const Scope& scope,
                                const EntryFilter& filter, uint64_t count) {
  std::string last;
  for (EntryPager pager(call.context.coordinator, scope, filter);
       count > 0 && !pager.has_ended();) {
    TRIFECTA_RETURN_IF_ERROR(call.CheckGoesOn());
    const Result<storage::Page> page = pager.Next(false, call.Part(std::nullopt), count);
    if (!page.ok()) return page.status();
    if (!page->empty()) last = TextOf(page->word(page->size() - 1));
    count -= page->size();
  }
  return last;
}

}  // namespace

Result<std::string> GetRecord(IndexCall& call) {
  Result<Attributes> retrieved =
      RetrievedOf({std::string(call.request.Query("attributesToRetrieve").value_or(""))});
  if (!retrieved.ok()) return retrieved.status();
  WantedRecord wanted{call.request.segments[1], std::move(*retrieved)};
  TRIFECTA_RETURN_IF_ERROR(ValidateItemId(wanted.id));
  if (call.request.grant->is_search_key) {
    Result<std::string> hit = ReadAsHit(call, wanted);
    if (!hit.ok()) return hit;
    wanted.json = std::move(*hit);
  } else {
    size_t bytes = 0;
    TRIFECTA_RETURN_IF_ERROR(ReadRecords(call, call.index, std::vector{&wanted}, &bytes));
  }
  if (wanted.json == "null") return Status(StatusCode::kNotFound, "ObjectID does not exist");
  return std::move(wanted.json);
}

Result<std::string> GetRecords(IndexCall& call) {
  const Result<JsonValue> body = call.Json(kListBytesMax);
  if (!body.ok()) return body.status();
  const auto* const requests = std::get_if<JsonValue::Array>(&(*body)["requests"].value_);
  if (!call.index.name.empty() || requests == nullptr || requests->size() > kHitsMax) {
    return InvalidArgument(
        StrCat("expected /1/indexes/*/objects, with a list of up to ", kHitsMax, " requests"));
  }
  std::vector<WantedRecord> wanted;
  wanted.reserve(requests->size());
  std::map<std::string, std::vector<WantedRecord*>> by_collection;
  for (const JsonValue& one : *requests) {
    const Result<Index> index = call.Authorize(one["indexName"].string(), net::Permission::kRead);
    Result<Attributes> retrieved =
        index.ok() ? RetrievedOf(one["attributesToRetrieve"]) : index.status();
    const auto* const number = std::get_if<int64_t>(&one["objectID"].value_);
    std::string id = number != nullptr ? StrCat(*number) : std::string(one["objectID"].string());
    const Status valid = retrieved.ok() ? ValidateItemId(id) : retrieved.status();
    if (!valid.ok()) return valid.WithContext(StrCat("requests[", wanted.size(), "]"));
    wanted.push_back({std::move(id), std::move(*retrieved)});
    by_collection[index->collection].push_back(&wanted.back());
  }
  size_t bytes = 0;
  for (const auto& [collection, some] : by_collection)
    TRIFECTA_RETURN_IF_ERROR(ReadRecords(call, {collection, collection}, some, &bytes));
  JsonWriter json;
  json.BeginObject().Key("results").BeginArray();
  for (WantedRecord& one : wanted) json.Raw(std::exchange(one.json, {}));
  return json.EndArray().EndObject().Take();
}

Result<std::string> Browse(IndexCall& call) {
  Result<BrowseCursor> cursor = CursorOf(call);
  const auto queries = cursor.ok() ? ParseSingle(call.index.name, cursor->body) : cursor.status();
  if (!queries.ok()) return queries.status();
  const Query& query = queries->front();
  if (!query.text.empty() || query.center)
    return InvalidArgument("browsing by query or place is not supported; use filters, or search");
  Result<Scope> scope = call.Read(call.index);
  if (!scope.ok()) return scope.status();
  if (cursor->generation.value_or(scope->generation) != scope->generation)
    return InvalidArgument("cursor: the index has been replaced since; start again");
  TRIFECTA_RETURN_IF_ERROR(Collections::CheckIsNoReplica(*scope));
  const Result<std::vector<storage::Clause>> clauses = FiltersOf(query, *scope, false);
  if (!clauses.ok()) return clauses.status();
  const size_t size = query.length || std::ranges::count(query.given, "hitsPerPage") > 0
                          ? std::clamp<size_t>(query.hit_count(), 1, kHitsMax)
                          : kHitsMax;
  const EntryFilter filter{{}, {}, *clauses};
  const Result<std::string> after =
      cursor->generation
          ? cursor->after
          : SkipRecords(call, *scope, filter, query.offset.value_or(query.page * size));
  if (!after.ok()) return after.status();
  // Clients follow the cursor, so a page of large records may be shorter.
  constexpr size_t kBytesMax = size_t{32} << 20;
  std::string json = R"({"hits":[)", last;
  size_t count = 0;
  bool has_more = false;
  for (EntryPager pager(call.context.coordinator, *scope, filter, *after);
       !has_more && !pager.has_ended();) {
    const Result<storage::Page> page = pager.Next(true, call.Part(std::nullopt), size + 1 - count);
    if (!page.ok()) return page.status();
    for (size_t i = 0; i < page->size() && !(has_more = count == size || json.size() > kBytesMax);
         ++i) {
      TRIFECTA_RETURN_IF_ERROR(AppendRecord(call, page->entry(i), query.retrieved,
                                            &json.append(count++ > 0 ? "," : "")));
      last = TextOf(page->word(i));
    }
  }
  TRIFECTA_RETURN_IF_ERROR(call.collections().Confirm(&*scope, call.Part()));
  json += R"(],"processingTimeMS":0,"query":"","params":"")";
  if (has_more)
    StrAppend(&json, R"(,"cursor":")", BrowseCursor{scope->generation, last, cursor->body}.Encode(),
              '"');
  return std::move(json) + '}';
}

}  // namespace trifecta::daemon::algolia
