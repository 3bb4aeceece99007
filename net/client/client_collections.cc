// The calls that manage collections.
#include <chrono>

#include "net/client/client.h"
#include "storage/base/text.h"
#include "storage/json/json.h"
#include "storage/json/json_source.h"

namespace trifecta::net {
namespace {

// A change of a collection waits for all leases to expire, whatever the request timeout is.
constexpr std::chrono::seconds kLeaseAllowance{5};

CollectionInfo CollectionOfJson(const JsonValue& json) {
  return {std::string(json["name"].string()),
          SettingsOfJson(json),
          json["count"].number(),
          "",
          json["sealed"].boolean(),
          std::string(json["moving_to"].string()),
          !json["withheld_details"].is_null()};
}

// For a call that changes a collection.
HttpCall AsChange(HttpCall call, std::string_view etag = {}) {
  call.timeout += kLeaseAllowance;
  if (!etag.empty()) call.headers.emplace_back("If-Match", etag);
  return call;
}

std::string SettingsBody(const SettingValues& values) {
  return WriteSettings(values, JsonWriter().BeginObject()).EndObject().Take();
}

std::string CollectionPath(std::string_view name) { return StrCat(kCollectionsPath, "/", name); }

}  // namespace

bool CollectionInfo::has_private_records() const {
  return kRecordsSetting.In(settings) == "true" && !fields().empty() &&
         JsonMember(fields(), "value") != R"("*")" &&
         JsonMember(fields(), "discard").find(R"("*")") == std::string_view::npos;
}

Result<CollectionPage> Client::ListCollections(std::string_view prefix, std::string_view after,
                                               uint64_t limit) {
  HttpCall call = MakeCall("GET", kCollectionsPath, {{"q", prefix}, {"limit", StrCat(limit)}});
  if (!after.empty()) AddParameter(&call, "after", after);
  const Result<JsonValue> json = CallForJson(std::move(call), {});
  if (!json.ok()) return json.status();
  CollectionPage page{{}, std::string((*json)["next"].string())};
  for (const JsonValue& collection : (*json)["collections"].array()) {
    page.collections.push_back(CollectionOfJson(collection));
  }
  return page;
}

Result<CollectionInfo> Client::ShowCollection(std::string_view name, bool former) {
  HttpCall call = MakeCall("GET", CollectionPath(name), {});
  if (former) AddParameter(&call, "former", "true");
  const Result<HttpReply> reply = Call(std::move(call), {});
  if (!reply.ok()) return reply.status();
  const Result<JsonValue> json = ParseJson(reply->body);
  if (!json.ok()) return InvalidResponse(json.status());
  CollectionInfo collection = CollectionOfJson(*json);
  // A proxy that compresses the response makes its tag weak.
  const std::string_view etag = reply->Header("etag");
  collection.etag = etag.substr(etag.starts_with("W/") ? 2 : 0);
  collection.former = JsonMember(reply->body, "former");
  collection.basis = (*json)["basis"].string();
  return collection;
}

Result<std::optional<CollectionInfo>> Client::FindCollection(std::string_view name) {
  const Result<CollectionPage> page = ListCollections(name, "", 1);
  if (!page.ok()) return page.status();
  const bool found = !page->collections.empty() && page->collections[0].name == name;
  return found ? std::optional(page->collections[0]) : std::nullopt;
}

Result<bool> Client::CreateCollection(const CollectionInfo& collection) {
  const std::string body = SettingsBody(collection.settings);
  const Result<JsonValue> json =
      CallForJson(WithJson(MakeCall("PUT", CollectionPath(collection.name), {}), body), {});
  if (!json.ok()) return json.status();
  return (*json)["created"].boolean() || unsure_;
}

Result<CollectionInfo> Client::ChangeCollection(std::string_view name, const SettingValues& values,
                                                std::string_view etag) {
  const std::string body = SettingsBody(values);
  HttpCall call = AsChange(MakeCall("PATCH", CollectionPath(name), {}), etag);
  const Result<JsonValue> json = CallForJson(WithJson(std::move(call), body), {});
  if (!json.ok()) return json.status();
  return CollectionOfJson(*json);
}

Result<RuleGroups> Client::Rules(std::string_view name, const RuleList& list) {
  if (list.index >= kFloorVocabulary.rule_lists) {
    const Result<uint64_t> protocol = Protocol();
    if (!protocol.ok()) return protocol.status();
    if (*protocol <= kProtocolFloor) return RuleGroups();  // the node may lack the route
  }
  const Result<JsonValue> json =
      CallForJson(MakeCall("GET", StrCat(CollectionPath(name), '/', list.route), {}), {});
  if (!json.ok()) return json.status();
  Result<RuleGroups> groups = list.Parse(*json);
  if (groups.ok()) return groups;
  // A caller may write the list back, so it cannot skip what it does not know.
  return Outdated(StrCat("its ", list.name, " have a form that this CLI does not know"));
}

Status Client::ReplaceRules(std::string_view name, const RuleList& list, const RuleGroups& groups) {
  const std::string body = list.Json(groups);
  HttpCall call = AsChange(MakeCall("PUT", StrCat(CollectionPath(name), '/', list.route), {}));
  return Call(WithJson(std::move(call), body), {}).status();
}

Result<bool> Client::DropCollection(std::string_view name, std::chrono::milliseconds patience,
                                    std::function<void()> on_retry) {
  HttpCall call = AsChange(MakeCall("DELETE", CollectionPath(name), {}));
  const Result<JsonValue> json =
      CallForJson(std::move(call), {.patience = patience, .on_retry = std::move(on_retry)});
  if (!json.ok()) return json.status();
  return (*json)["existed"].boolean() || unsure_;
}

Result<Scope> Client::CreateGeneration(std::string_view name, const SettingValues* values) {
  HttpCall call = MakeCall("POST", CollectionPath(name) + "/generations", {});
  const std::string body = values == nullptr ? "" : SettingsBody(*values);
  if (values != nullptr) {
    // The node may wait for an earlier generation's writes, and then for leases.
    AddParameter(&call, "temporary", "true");
    call = WithJson(AsChange(AsChange(std::move(call))), body);
  }
  const Result<JsonValue> json = CallForJson(std::move(call), {});
  if (!json.ok()) return json.status();
  // Without a generation, the caller's writes would go to the live collection.
  const std::string_view generation = (*json)["generation"].string();
  if (generation.empty()) return InvalidResponse(InvalidArgument("no generation"));
  return Scope{std::string(name), std::string(generation)};
}

Status Client::Abandon(const Scope& scope) {
  const std::string path = CollectionPath(scope.collection) + "/generations/" + scope.generation;
  return Call(MakeCall("DELETE", path, {}), {}).status();
}

Result<std::optional<uint64_t>> Client::Publish(const Scope& scope, const SettingValues& values,
                                                std::string_view etag, bool force,
                                                std::chrono::milliseconds patience,
                                                std::function<void()> on_retry) {
  JsonWriter json;
  WriteSettings(values, json.BeginObject().Key("generation").String(scope.generation));
  const std::string body = json.EndObject().Take();
  HttpCall call =
      AsChange(MakeCall("POST", CollectionPath(scope.collection) + "/publish", {}), etag);
  if (force) AddParameter(&call, "force", "true");
  const Result<HttpReply> reply = Call(WithJson(std::move(call), body),
                                       {.patience = patience, .on_retry = std::move(on_retry)});
  if (!reply.ok()) return reply.status();
  return ParseDecimal<uint64_t>(JsonMember(reply->body, "replaced"));
}

Result<std::string> Client::Indexing(std::string_view name) {
  return Document(CollectionPath(name) + "/indexing");
}

Result<std::string> Client::Derivation(std::string_view name) {
  return Document(CollectionPath(name) + "/derivation");
}

Result<std::string> Client::Preview(std::string_view name, std::string_view fields) {
  return CallForBody(MakeCall("POST", CollectionPath(name) + "/preview", {{"fields", fields}}));
}

Result<std::string> Client::CreateKey(std::string_view name, const std::vector<std::string>& tags,
                                      uint64_t ttl) {
  JsonWriter request;
  request.BeginObject();
  if (!tags.empty()) request.Key("tags").Strings(tags);
  if (ttl != 0) request.Key("ttl").Number(ttl);
  const std::string body = request.EndObject().Take();
  const Result<JsonValue> json =
      CallForJson(WithJson(MakeCall("POST", CollectionPath(name) + "/keys", {}), body), {});
  if (!json.ok()) return json.status();
  const std::string_view key = (*json)["key"].string();
  if (key.empty()) return InvalidResponse(InvalidArgument("no key"));
  return std::string(key);
}

}  // namespace trifecta::net
