// The table of Algolia's routes other than searches, and the handlers for whole indexes.
#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/algolia/handlers.h"
#include "daemon/algolia/replicas.h"
#include "daemon/algolia/write_request.h"
#include "daemon/api/collection_request.h"
#include "daemon/api/credential.h"
#include "daemon/api/openapi.h"
#include "daemon/api/parameters.h"
#include "net/api/algolia_name.h"
#include "storage/base/ascii.h"
#include "storage/base/text.h"
#include "storage/base/utc_time.h"

namespace trifecta::daemon {
namespace algolia {
namespace {

Result<std::string> ClearIndex(IndexCall& call) {
  const Result<std::optional<Scope>> found = call.FindForChange(call.index);
  if (!found.ok()) return found.status();
  TRIFECTA_RETURN_IF_ERROR(*found ? Collections::CheckIsNoReplica(**found)
                                  : call.Establish(call.index).status());
  const auto generation = call.collections().NewGeneration(call.index.collection, call.Part());
  if (!generation.ok()) return generation.status();
  TRIFECTA_RETURN_IF_ERROR(
      call.collections().Publish(call.index.collection, *generation, 0, call.Part()));
  call.awaits_leases = true;
  return call.Task();
}

Result<std::string> DeleteIndex(IndexCall& call) {
  const Result<std::optional<Scope>> found = call.FindForChange(call.index);
  if (!found.ok()) return found.status();
  if (*found) {
    // They go first, since a retry could not find them without the index.
    TRIFECTA_RETURN_IF_ERROR(DropReplicas(call, (*found)->schema->index, {}));
    TRIFECTA_RETURN_IF_ERROR(call.collections().Drop(call.index.collection, call.Part()).status());
  }
  call.awaits_leases = true;  // even if an earlier attempt has dropped it
  return call.Task();
}

Status AppendIndex(const IndexCall& call, const replication::NamedRecord& one, JsonWriter* json) {
  const CatalogRecord& record = one.record;
  const auto count =
      call.context.coordinator->Count(LeadOfWords(one.name, record.generation), call.Part());
  if (!count.ok()) return count.status();
  Generation last = record.generation;
  for (const auto& option : record.options) last = std::max(last, option.revision);
  // A new collection gets this setting.
  const Generation first = record.Get(replication::OptionOf(net::kRecordsSetting)).revision;
  const auto time_of = [](Generation of) {
    return FormatUtcTime(replication::MillisecondsOf(of) / 1000);
  };
  const net::IndexSetting index = IndexSettingOf(record);
  const std::string& name = index.name;
  // A backup may have been restored under another name.
  const Result<std::string> named = net::CollectionOfIndex(name);
  json->BeginObject().Key("name").String(named.ok() && *named == one.name ? name : one.name);
  json->Key("entries").Number(*count);
  json->Key("createdAt").String(time_of(first)).Key("updatedAt").String(time_of(last));
  for (const char* unknown : {"dataSize", "fileSize", "lastBuildTimeS", "numberOfPendingTasks"})
    json->Key(unknown).Number(uint64_t{0});
  if (!index.primary.empty()) json->Key("primary").String(index.primary);
  if (!index.Replicas().empty()) json->Key("replicas").Strings(index.Replicas());
  json->Key("pendingTask").Bool(false).EndObject();
  return Status::Ok();
}

Result<std::string> ListIndexes(IndexCall& call) {
  const auto page = NumberParameter(call.request, "page", 0, kPageEntriesMax, 0);
  const auto size =
      page.ok() ? NumberParameter(call.request, "hitsPerPage", 1, 1'000, 1'000) : page;
  const auto all = size.ok() ? ListGranted(call.collections(), *call.request.grant, "", "",
                                           kPageEntriesMax, call.Part())
                             : size.status();
  if (!all.ok()) return all.status();
  JsonWriter json;
  json.BeginObject().Key("items").BeginArray();
  for (size_t i = *page * *size; i < std::min(all->size(), (*page + 1) * *size); ++i)
    TRIFECTA_RETURN_IF_ERROR(AppendIndex(call, (*all)[i], &json));
  json.EndArray().Key("nbPages").Number(std::max<uint64_t>(1, (all->size() + *size - 1) / *size));
  return json.EndObject().Take();
}

Result<std::string> ShowTask(IndexCall& call) {
  const bool may_be_pending = call.request.segments[1] == StrCat(uint64_t{kSettingsTask});
  auto scope = may_be_pending ? call.Find(call.index) : std::optional<Scope>();
  if (const auto primary = scope.ok() && *scope ? PrimaryOf((*scope)->schema->index) : std::nullopt)
    scope = call.Find(*primary);
  if (!scope.ok()) return scope.status();
  const Result<bool> is_pending = *scope ? call.HasStaleItems(**scope) : false;
  if (!is_pending.ok()) return is_pending.status();
  return std::string(*is_pending ? R"({"status":"notPublished"})" : R"({"status":"published"})");
}

Result<std::string> SearchRules(IndexCall& call) {
  TRIFECTA_RETURN_IF_ERROR(call.Find(call.index).status());
  return std::string(R"({"hits":[],"nbHits":0,"page":0,"nbPages":1})");
}

Result<std::string> GetRule(IndexCall& call) {
  TRIFECTA_RETURN_IF_ERROR(call.Read(call.index).status());
  return Status(StatusCode::kNotFound, "ObjectID does not exist: an index has no rules");
}

// An index has none.
Result<std::string> DeleteRules(IndexCall& call) {
  TRIFECTA_RETURN_IF_ERROR(call.Find(call.index).status());
  return call.Task();
}

Result<std::string> RefuseRules(IndexCall& /*call*/) {
  return InvalidArgument("rules are not supported; pins put records first for a query");
}

Result<std::string> RefuseSynonym(IndexCall& /*call*/) {
  return InvalidArgument(
      "single synonyms are not supported; search them, and save a list of them, with "
      "replaceExistingSynonyms to delete");
}

// WordPress checks its key before it has an index, so an absent one counts too.
Result<std::string> ShowOwnSearchKey(const IndexCall& call, const std::string& key) {
  bool has_index = false;
  for (const net::Grant::Rule& rule : call.request.grant->rules) {
    if (has_index || rule.name.empty()) continue;
    const Result<Scope> scope =
        call.collections().ResolveAndWait({rule.name}, Access::kInspect, call.Part());
    if (!scope.ok() && scope.status().code() != StatusCode::kCollectionNotFound)
      return scope.status();
    has_index = !scope.ok() || !scope->record.Get(net::kIndexSetting).empty();
  }
  const auto keys = call.context.token->search_keys();
  if (!has_index || keys == nullptr) return NotAnIndexForKeys();
  JsonWriter json;
  json.BeginObject().Key("value").String(key).Key("acl").Raw(R"(["search"])");
  json.Key("validity")
      .Number(keys->SecondsLeft(key, call.context.clock->WallMilliseconds() / 1000));
  return json.Key("createdAt").Number(uint64_t{0}).EndObject().Take();
}

Result<std::string> ShowOwnKey(IndexCall& call) {
  const net::Request& request = call.request;
  const std::string& key = request.segments[0];
  const auto sends_it = [&key](const auto& one) {
    return EqualsIgnoringCase(one.first, kAlgoliaKeyName) && one.second == key;
  };
  if (std::ranges::none_of(request.headers, sends_it) &&
      std::ranges::none_of(request.query, sends_it) &&
      BearerOf(request.Header("authorization")) != key)
    return Status(StatusCode::kPermissionDenied, "a token can read only its own rights");
  const net::Grant& grant = *request.grant;
  if (grant.is_search_key) return ShowOwnSearchKey(call, key);
  const bool writes =
      grant.everywhere == net::Permission::kWrite ||
      std::ranges::count(grant.rules, net::Permission::kWrite, &net::Grant::Rule::permission) > 0;
  JsonWriter json;
  json.BeginObject().Key("value").String(key).Key("acl");
  json.Raw(StrCat(R"(["search","browse","listIndexes","settings")",
                  writes ? R"(,"addObject","deleteObject","deleteIndex","editSettings"])" : "]"));
  return json.Key("createdAt").Number(uint64_t{0}).EndObject().Take();
}

template <IndexCall::Handler handler>
void Serve(const ApiContext& context, const net::Request& request, net::Response& response) {
  IndexCall(context, request, &response).Serve(handler);
}

struct IndexRoute {
  // kEach: the handler checks every index that the request names, or needs none.
  enum Right { kRead, kWrite, kEach };
  // kLong is a kList without a deadline, and kBatch is also read as it arrives.
  enum Size { kSmall, kList, kLong, kBatch };

  Right right;
  Size size;
  ApiHandler handler;
  Operation operation;
  bool takes_keys = false;
};

using enum IndexRoute::Right;
using enum IndexRoute::Size;

// Routes with the same path are adjacent.
// clang-format off
constexpr IndexRoute kIndexRoutes[] = {
    {kEach, kLong, Serve<ListIndexes>,
     {"GET", "/1/indexes", "algoliaList", "List the indexes", "", "Object"}},
    {kWrite, kList, Serve<AddRecord>,
     {"POST", "/1/indexes/{name}", "algoliaAdd", "Add a record", "Object", "Object"}},
    {kWrite, kSmall, Serve<DeleteIndex>,
     {"DELETE", "/1/indexes/{name}", "algoliaDrop", "Delete an index", "", "Object"}},
    {kRead, kSmall, Serve<GetRecord>,
     {"GET", "/1/indexes/{name}/{id}", "algoliaGet", "Get a record", "", "Object"}, true},
    {kWrite, kList, Serve<ReplaceRecord>,
     {"PUT", "/1/indexes/{name}/{id}", "algoliaPut", "Replace a record", "Object", "Object"}},
    {kWrite, kSmall, Serve<DeleteRecord>,
     {"DELETE", "/1/indexes/{name}/{id}", "algoliaDelete", "Delete a record", "", "Object"}},
    {kWrite, kList, Serve<UpdateRecord>,
     {"POST", "/1/indexes/{name}/{id}/partial", "algoliaUpdate", "Change members of a record",
      "Object", "Object"}},
    {kEach, kList, Serve<GetRecords>,
     {"POST", "/1/indexes/*/objects", "algoliaGetMany", "Get records", "Object", "Object"}},
    {kEach, kBatch, Serve<WriteBatch>,
     {"POST", "/1/indexes/{name}/batch", "algoliaWrite", "Write records to an index, or with * to several",
      "AlgoliaWrites", "AlgoliaWritten"}},
    {kRead, kList, Serve<Browse>,
     {"POST", "/1/indexes/{name}/browse", "algoliaBrowse", "List records by id", "Object", "Object", {}, true}},
    {kWrite, kLong, Serve<DeleteByFilter>,
     {"POST", "/1/indexes/{name}/deleteByQuery", "algoliaDeleteBy", "Delete records by filter",
      "Object", "Object"}},
    {kWrite, kSmall, Serve<ClearIndex>,
     {"POST", "/1/indexes/{name}/clear", "algoliaClear", "Delete all records", "", "Object"}},
    {kRead, kLong, Serve<CopyOrMove>,  // which checks the rights to write
     {"POST", "/1/indexes/{name}/operation", "algoliaCopy", "Copy or move an index", "Object", "Object"}},
    {kRead, kSmall, Serve<GetSettings>,
     {"GET", "/1/indexes/{name}/settings", "algoliaGetSettings", "Get the settings", "", "Object"}},
    {kWrite, kSmall, Serve<ChangeSettings>,
     {"PUT", "/1/indexes/{name}/settings", "algoliaSetSettings", "Change settings", "Object", "Object"}},
    {kWrite, kList, Serve<SaveSynonyms>,
     {"POST", "/1/indexes/{name}/synonyms/batch", "algoliaSaveSynonyms", "Save synonyms", "Object[]",
      "Object"}},
    {kRead, kSmall, Serve<SearchSynonyms>,
     {"POST", "/1/indexes/{name}/synonyms/search", "algoliaSynonyms", "List synonyms", "Object",
      "Object", {}, true}},
    {kRead, kSmall, Serve<RefuseSynonym>,
     {"GET", "/1/indexes/{name}/synonyms/{id}", "algoliaGetSynonym", "Refuse one synonym", "", "Object"}},
    {kWrite, kSmall, Serve<RefuseSynonym>,
     {"PUT", "/1/indexes/{name}/synonyms/{id}", "algoliaPutSynonym", "Refuse one synonym", "Object", "Object"}},
    {kWrite, kSmall, Serve<RefuseSynonym>,
     {"DELETE", "/1/indexes/{name}/synonyms/{id}", "algoliaDeleteSynonym", "Refuse one synonym", "", "Object"}},
    {kWrite, kSmall, Serve<ClearSynonyms>,
     {"POST", "/1/indexes/{name}/synonyms/clear", "algoliaClearSynonyms", "Delete all synonyms", "", "Object"}},
    {kRead, kSmall, Serve<SearchRules>,
     {"POST", "/1/indexes/{name}/rules/search", "algoliaRules", "List no rules", "Object", "Object", {}, true}},
    {kWrite, kList, Serve<RefuseRules>,
     {"POST", "/1/indexes/{name}/rules/batch", "algoliaSaveRules", "Refuse rules", "Object[]", "Object"}},
    {kWrite, kSmall, Serve<RefuseRules>,
     {"PUT", "/1/indexes/{name}/rules/{id}", "algoliaSaveRule", "Refuse a rule", "Object", "Object"}},
    {kRead, kSmall, Serve<GetRule>,
     {"GET", "/1/indexes/{name}/rules/{id}", "algoliaGetRule", "Find no rule", "", "Object"}},
    {kWrite, kSmall, Serve<DeleteRules>,
     {"DELETE", "/1/indexes/{name}/rules/{id}", "algoliaDeleteRule", "Delete no rule", "", "Object"}},
    {kWrite, kSmall, Serve<DeleteRules>,
     {"POST", "/1/indexes/{name}/rules/clear", "algoliaClearRules", "Delete no rules", "", "Object"}},
    {kRead, kSmall, Serve<ShowTask>,
     {"GET", "/1/indexes/{name}/task/{id}", "algoliaTask", "Tell whether a write is searchable", "",
      "AlgoliaTask"}},
    {kEach, kSmall, Serve<ShowOwnKey>,
     {"GET", "/1/keys/{key}", "algoliaKey", "Get the rights of the request's own key", "", "Object"}, true},
};
// clang-format on

std::optional<net::Response> OversizedBatchProblem(const net::HttpHead& head) {
  if (head.content_length.value_or(0) <= kBatchWriteBytesMax) return std::nullopt;
  return net::ProblemResponse(
      413, "too_large",
      StrCat("a batch has at most ", kBatchWriteBytesMax, " bytes, so send smaller ones"));
}

ApiRoute RouteOf(const IndexRoute& row, std::string_view pattern) {
  ApiRoute route{row.operation.method, pattern, row.handler, {}};
  route.resource = row.right == kEach ? Resource::kCollections : Resource::kCollection;
  route.right = row.right == kWrite ? net::Permission::kWrite : net::Permission::kRead;
  route.ignores = [](std::string_view) { return true; };
  if (row.takes_keys) route.parameters = {kAlgoliaKeyName};
  route.needs_no_body = row.size != kBatch;
  if (row.size == kList || row.size == kLong) route.body_bytes_max = kListBytesMax;
  if (row.size >= kLong) route.lane = net::Lane::kStream;
  if (row.size == kBatch) {
    route.parameters = {"consistency"};
    route.streams_body = true;
    route.problem_of = OversizedBatchProblem;
  }
  return route;
}

}  // namespace
}  // namespace algolia

std::vector<Operation> AlgoliaIndexOperations() {
  std::vector<Operation> operations;
  for (const auto& row : algolia::kIndexRoutes) operations.push_back(row.operation);
  return operations;
}

std::vector<ApiRoute> AlgoliaIndexRoutes() {
  static const std::vector<std::string> kPatterns = [] {
    std::vector<std::string> patterns;
    for (const auto& row : algolia::kIndexRoutes)
      patterns.push_back(RoutePatternOf(row.operation.path));
    return patterns;
  }();
  std::vector<ApiRoute> routes;
  for (const auto& row : algolia::kIndexRoutes)
    routes.push_back(RouteOf(row, kPatterns[routes.size()]));
  return routes;
}

}  // namespace trifecta::daemon
