// Named collections as a whole: create, show, configure, list, drop, and replace by generations.
#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "daemon/api/audit_log.h"
#include "daemon/api/collection_request.h"
#include "daemon/api/parameters.h"
#include "daemon/api/publishing.h"
#include "net/api/collection_settings.h"
#include "net/api/rule_list.h"
#include "storage/base/ascii.h"
#include "storage/base/text.h"
#include "storage/base/word.h"
#include "storage/json/json.h"

namespace trifecta::daemon {
namespace {

using net::Request;
using net::Response;
using Names = std::vector<std::string_view>;

// Leaves the object open.
JsonWriter& BeginCollection(std::string_view name, const CatalogRecord& record, JsonWriter& json) {
  net::WriteSettings(record.Shown(), json.BeginObject().Key("name").String(name));
  if (record.is_log()) json.Key("is_query_log").Bool(true);
  if (record.is_sealed()) json.Key("sealed").Bool(true);
  if (!record.moving_to().empty()) json.Key("moving_to").String(record.moving_to());
  return json;
}

// For a request that has set the fields.
void WriteNotes(const net::SettingValues& given, const CatalogRecord& record, JsonWriter& json) {
  if (record.Get(net::kRankingSetting) != "weight" ||
      FieldsOfSetting(net::kFieldsSetting.In(given)).members[kDetailsMember].empty())
    return;
  json.Key("notes").BeginArray();
  json.String(R"(this collection ranks by weight, which searches no details; to search them, set )"
              R"("ranking":"relevance")");
  json.EndArray();
}

std::string GenerationBody(std::string_view name, Generation generation,
                           std::optional<uint64_t> replaced = std::nullopt) {
  JsonWriter json;
  json.BeginObject().Key("name").String(name);
  json.Key("generation").String(replication::GenerationToken(name, generation));
  if (replaced) json.Key("replaced").Number(*replaced);
  return json.EndObject().Take();
}

// The body, which is empty or an object with some of `members`. Nothing: `response` says why not.
std::optional<JsonValue> ReadObject(const Request& request, const Names& members,
                                    Response* response,
                                    size_t bytes_max = net::kBufferedBodyBytes) {
  std::string room;
  const std::optional<std::string_view> text = SmallBodyOf(request, &room, response, bytes_max);
  if (!text) return std::nullopt;
  Result<JsonValue> body = ParseJson(text->empty() ? "{}" : *text);
  Status status = body.status();
  if (body.ok() && !std::holds_alternative<JsonValue::Object>(body->value_)) {
    status = InvalidArgument("not an object");
  } else if (body.ok()) {
    for (const auto& [name, value] : body->object()) {
      if (std::ranges::find(members, name) != members.end()) continue;
      status = InvalidArgument(
          StrCat("unknown member ", Shown(name), ": expected ", StrJoin(members, " or ")));
    }
  }
  if (Refuses(response, status.WithContext("request body"))) return std::nullopt;
  return std::move(*body);
}

Names WithSettingNames(Names names = {}) {
  for (const net::Setting& setting : net::kSettings) names.push_back(setting.name);
  return names;
}

// The settings in a result of ReadObject; see net::ParseSettings.
std::optional<net::SettingValues> SettingsIn(const std::optional<JsonValue>& body,
                                             const Request& request, bool is_new,
                                             Response* response) {
  if (!body) return std::nullopt;
  Result<net::SettingValues> values = net::ParseSettings(*body, is_new);
  if (Refuses(response, values.status())) return std::nullopt;
  if (const std::string_view log = net::kQueryLogSetting.In(*values);
      !log.empty() && request.grant->For(log) < net::Permission::kWrite) {
    *response = net::ProblemResponse(403,
                                     request.grant->For(log) == net::Permission::kRead
                                         ? "read_only_token"
                                         : "token_out_of_scope",
                                     StrCat("query_log: this token cannot write to the collection ",
                                            Shown(log), "; see scoped_token_file"));
    return std::nullopt;
  }
  return std::move(*values);
}

std::optional<net::SettingValues> ReadSettings(const Request& request, bool is_new,
                                               Response* response) {
  return SettingsIn(ReadObject(request, WithSettingNames(), response), request, is_new, response);
}

// Like Refuses, for a write whose outcome may be unknown.
bool ReportsFailedWrite(Response* response, const Status& status) {
  if (!status.ok()) *response = WriteProblem(status, false);
  return !status.ok();
}

// It is stored with a publish, so it must be short. An empty header matches nothing.
std::string IfMatchOf(const Request& request) {
  constexpr size_t kBytesMax = 512;
  std::vector<std::string_view> lines;
  for (const auto& [name, value] : request.headers) {
    if (EqualsIgnoringCase(name, "if-match")) lines.push_back(value);
  }
  const std::string all = StrJoin(lines, ",");
  return lines.empty() || (!all.empty() && all.size() <= kBytesMax && IsValidUtf8(all)) ? all : "-";
}

void CreateCollection(const ApiContext& context, const Request& request,
                      const CollectionRef& collection, const CallOptions& options,
                      Response& response) {
  const auto values = ReadSettings(request, true, &response);
  if (!values || Refuses(&response, CheckTakesWords(context))) return;
  const auto created = context.coordinator->collections().Create(
      collection.name, replication::FixedSettings(*values), *values, options);
  if (ReportsFailedWrite(&response, created.status())) return;
  JsonWriter json;
  BeginCollection(collection.name, created->record, json).Key("created").Bool(created->created);
  WriteNotes(*values, created->record, json);
  response.body = json.EndObject().Take();
}

void ChangeCollection(const ApiContext& context, const Request& request,
                      const CollectionRef& collection, const CallOptions& options,
                      Response& response) {
  const auto values = ReadSettings(request, false, &response);
  if (!values || Refuses(&response, CheckTakesWords(context))) return;
  const auto record = context.coordinator->collections().Change(
      collection.name, {*values, IfMatchOf(request)}, options);
  if (ReportsFailedWrite(&response, record.status())) return;
  JsonWriter json;
  BeginCollection(collection.name, *record, json);
  WriteNotes(*values, *record, json);
  RespondAfterLeases(context, json.EndObject().Take(), response);
}

template <const net::RuleList& list>
void ReplaceRules(const ApiContext& context, const Request& request,
                  const CollectionRef& collection, const CallOptions& options, Response& response) {
  const std::optional<JsonValue> body =
      ReadObject(request, list == net::kSynonymList ? Names{list.name, "ids"} : Names{list.name},
                 &response, net::kRulesJsonBytesMax);
  if (!body) return;
  const Result<net::RuleGroups> groups = list.Parse(*body);
  const auto rules = groups.ok() ? replication::CompileRules(list, *groups) : groups.status();
  if (Refuses(&response, rules.status(), CheckTakesWords(context))) return;
  const Status replaced =
      context.coordinator->collections().ReplaceRules(collection.name, list, **rules, options);
  if (ReportsFailedWrite(&response, replaced)) return;
  RespondAfterLeases(context, list.Json(*groups), response);
}

template <const net::RuleList& list>
void ShowRules(const ApiContext& context, const Request& /*request*/,
               const CollectionRef& collection, const CallOptions& options, Response& response) {
  const auto rules = context.coordinator->collections().ReadRules(collection.name, list, options);
  if (Refuses(&response, rules.status())) return;
  response.body = list.Json(*rules ? (*rules)->groups() : net::RuleGroups());
}

void ShowCollection(const ApiContext& context, const Request& request,
                    const CollectionRef& collection, const CallOptions& options,
                    Response& response) {
  const Result<size_t> former = ChoiceParameter(request, "former", {"false", "true"});
  if (Refuses(&response, former.status())) return;
  std::string tag;
  const Result<std::string> body = context.coordinator->collections().Read(
      collection, Access::kInspect, options, [&](const Scope& scope) -> Result<std::string> {
        const Result<uint64_t> count = context.coordinator->Count(scope.lead, options);
        if (!count.ok()) return count.status();
        tag = scope.record.SettingsTag();
        JsonWriter json;
        BeginCollection(scope.name, scope.record, json).Key("count").Number(*count);
        const std::string reads =
            *former == 0 ? "" : FieldsHistory(scope.record.provenance().history).AllReads();
        if (!reads.empty()) json.Key("former").Raw(reads);
        if (*former == 1) json.Key("basis").String(BasisOf(scope));
        return json.EndObject().Take();
      });
  if (Refuses(&response, body.status())) return;
  response.body = *body;
  response.headers.emplace_back("ETag", std::move(tag));
}

void DropCollection(const ApiContext& context, const Request& /*request*/,
                    const CollectionRef& collection, const CallOptions& options,
                    Response& response) {
  if (Refuses(&response, CheckTakesWords(context))) return;
  const Result<bool> existed = context.coordinator->collections().Drop(collection.name, options);
  if (ReportsFailedWrite(&response, existed.status())) return;
  JsonWriter json;
  json.BeginObject().Key("name").String(collection.name).Key("existed").Bool(*existed);
  RespondAfterLeases(context, json.EndObject().Take(), response);
}

void BeginGeneration(const ApiContext& context, const Request& request,
                     const CollectionRef& collection, const CallOptions& options,
                     Response& response) {
  Collections& collections = context.coordinator->collections();
  const Result<size_t> temporary = ChoiceParameter(request, "temporary", {"false", "true"});
  if (Refuses(&response, temporary.status())) return;
  std::optional<net::SettingValues> values;
  if (*temporary == 1) {
    values = ReadSettings(request, false, &response);
    if (!values || Refuses(&response, CheckTakesWords(context))) return;
  }
  const auto begun = values ? collections.BeginReplacement(collection.name, *values, options)
                            : collections.BeginGeneration(collection.name, options);
  if (!values && Refuses(&response, begun.status())) return;
  if (ReportsFailedWrite(&response, begun.status())) return;
  if (begun->awaits_leases) {
    RespondAfterLeases(context, GenerationBody(collection.name, begun->generation), response);
  } else {
    response.body = GenerationBody(collection.name, begun->generation);
  }
}

void AbandonGeneration(const ApiContext& context, const Request& request,
                       const CollectionRef& collection, const CallOptions& options,
                       Response& response) {
  const Result<Generation> generation =
      replication::ParseGenerationToken(collection.name, request.segments.at(1));
  if (Refuses(&response, generation.status(), CheckTakesWords(context))) return;
  const Status abandoned =
      context.coordinator->collections().Abandon(collection.name, *generation, options);
  if (ReportsFailedWrite(&response, abandoned)) return;
  response.body = GenerationBody(collection.name, *generation);
}

// By the query, or by this member of the body.
Result<bool> IsForced(const Request& request, const JsonValue& member) {
  if (!member.is_null() && !std::holds_alternative<bool>(member.value_))
    return InvalidArgument("request body: force must be true or false");
  const Result<size_t> force = ChoiceParameter(request, "force", {"false", "true"});
  if (!force.ok()) return force.status();
  return *force == 1 || member.boolean();
}

void PublishGeneration(const ApiContext& context, const Request& request,
                       const CollectionRef& collection, const CallOptions& options,
                       Response& response) {
  const std::optional<JsonValue> body =
      ReadObject(request, WithSettingNames({"generation", "expect", "force"}), &response);
  const auto values = SettingsIn(body, request, false, &response);
  if (!values) return;
  const Result<Generation> generation =
      replication::ParseGenerationToken(collection.name, (*body)["generation"].string());
  const JsonValue& expect = (*body)["expect"];
  const auto* const small = std::get_if<int64_t>(&expect.value_);
  const Status valid = expect.is_null() || (small != nullptr && *small >= 0)
                           ? Status::Ok()
                           : InvalidArgument("request body: expect must be a number of words");
  const Result<bool> force = IsForced(request, (*body)["force"]);
  if (Refuses(&response, generation.status(), valid, force.status(), CheckTakesWords(context)))
    return;
  const auto replaced = PreparePublish(
      context, {collection.name, *generation, *force, [&] { return options.CheckWanted(); }},
      options);
  const Status published =
      replaced.ok() ? context.coordinator->collections().Publish(
                          collection.name, *generation,
                          expect.is_null() ? std::nullopt : std::optional(expect.number()), options,
                          {*values, IfMatchOf(request)})
                    : replaced.status();
  if (ReportsFailedWrite(&response, published)) return;
  RespondAfterLeases(context, GenerationBody(collection.name, *generation, *replaced), response);
}

template <auto handler>
void ForCollection(const ApiContext& context, const Request& request, Response& response) {
  const Result<CollectionRef> collection = CollectionOf(request);
  Result<CallOptions> options = CallOptionsOf(request);
  if (Refuses(&response, collection.status(), options.status())) return;
  const AuditLog audit(context, request);
  options->observer = &audit;
  handler(context, request, *collection, *options, response);
}

void ListCollections(const ApiContext& context, const Request& request, Response& response) {
  const Result<std::string_view> prefix = PrefixParameter(request, "q");
  const Result<std::string_view> after = PrefixParameter(request, "after");
  const Result<uint64_t> limit = NumberParameter(request, "limit", 1, 1'000, 100);
  const Result<CallOptions> options = CallOptionsOf(request);
  if (Refuses(&response, prefix.status(), after.status(), limit.status(), options.status())) return;
  // One more than the limit shows whether there is a next page.
  const auto found = ListGranted(context.coordinator->collections(), *request.grant, *prefix,
                                 *after, *limit + 1, *options);
  if (Refuses(&response, found.status())) return;
  const size_t shown = std::min<size_t>(*limit, found->size());
  JsonWriter json;
  json.BeginObject().Key("collections").BeginArray();
  for (size_t i = 0; i < shown; ++i) {
    BeginCollection((*found)[i].name, (*found)[i].record, json).EndObject();
  }
  json.EndArray().Key("next");
  shown < found->size() ? json.String((*found)[shown - 1].name) : json.Null();
  response.body = json.EndObject().Take();
}

}  // namespace

std::vector<ApiRoute> CollectionRoutes() {
  constexpr std::string_view kOne = "/api/v1/collections/*";
  ApiRoute generations{
      "POST", "/api/v1/collections/*/generations", ForCollection<BeginGeneration>, {"temporary"}};
  generations.needs_no_body = true;
  ApiRoute change{"PATCH", kOne, ForCollection<ChangeCollection>, {}};
  ApiRoute publish{
      "POST", "/api/v1/collections/*/publish", ForCollection<PublishGeneration>, {"force"}};
  change.compares_settings = publish.compares_settings = true;
  ApiRoute synonyms{
      "PUT", "/api/v1/collections/*/synonyms", ForCollection<ReplaceRules<net::kSynonymList>>, {}};
  ApiRoute pins{
      "PUT", "/api/v1/collections/*/pins", ForCollection<ReplaceRules<net::kPinList>>, {}};
  ApiRoute terms{"PUT",
                 "/api/v1/collections/*/blocked-terms",
                 ForCollection<ReplaceRules<net::kBlockedTermList>>,
                 {}};
  synonyms.body_bytes_max = pins.body_bytes_max = terms.body_bytes_max = net::kRulesJsonBytesMax;
  ApiRoute list{
      "GET", "/api/v1/collections", ListCollections, {"q", "limit", "after", "consistency"}};
  list.resource = Resource::kCollections;
  std::vector<ApiRoute> routes = OnCollection(
      {{"PUT", kOne, ForCollection<CreateCollection>, {}},
       {"GET", kOne, ForCollection<ShowCollection>, {"generation", "consistency", "former"}},
       {"DELETE", kOne, ForCollection<DropCollection>, {}},
       change,
       synonyms,
       {"GET", synonyms.pattern, ForCollection<ShowRules<net::kSynonymList>>, {"consistency"}},
       pins,
       {"GET", pins.pattern, ForCollection<ShowRules<net::kPinList>>, {"consistency"}},
       terms,
       {"GET", terms.pattern, ForCollection<ShowRules<net::kBlockedTermList>>, {"consistency"}},
       generations,
       {"DELETE", "/api/v1/collections/*/generations/*", ForCollection<AbandonGeneration>, {}},
       publish});
  routes.push_back(list);
  return routes;
}

}  // namespace trifecta::daemon
