// Named collections as a whole: create, show, list, drop, and replace by generations.
#include <algorithm>
#include <array>
#include <cstdint>
#include <initializer_list>
#include <string>
#include <utility>

#include "daemon/api/collection_request.h"
#include "daemon/api/parameters.h"
#include "net/json.h"
#include "storage/base/text.h"

namespace trifecta::daemon {
namespace {

using net::JsonValue;
using net::JsonWriter;
using net::Request;
using net::Response;

// Longest first.
constexpr std::array<std::pair<char, uint32_t>, 4> kHalfLifeUnits = {
    {{'d', 86'400}, {'h', 3'600}, {'m', 60}, {'s', 1}}};

Status InvalidSettings(std::string_view cause) {
  return {StatusCode::kInvalidCollection, StrCat("invalid collection settings: ", cause)};
}

Result<uint32_t> ParseHalfLife(std::string_view text) {
  constexpr uint64_t kSecondsMax = uint64_t{3'650} * 86'400;
  for (const auto& [unit, seconds] : kHalfLifeUnits) {
    if (!text.ends_with(unit)) continue;
    const uint64_t count = ParseDecimal<uint32_t>(text.substr(0, text.size() - 1)).value_or(0);
    if (count > 0 && count * seconds <= kSecondsMax) return static_cast<uint32_t>(count * seconds);
  }
  return InvalidSettings(R"(half_life must be a duration from 1s to 3650d, such as "12h" or "7d")");
}

std::string HalfLifeText(uint32_t seconds) {
  const auto* unit = std::ranges::find_if(
      kHalfLifeUnits, [seconds](auto one) { return seconds % one.second == 0; });
  return StrCat(seconds / unit->second, unit->first);
}

Result<CollectionSettings> SettingsOf(const JsonValue& body) {
  CollectionSettings settings;
  const JsonValue& type = body["type"];
  if (type.string() == "items") {
    settings.type = CollectionType::kItems;
  } else if (!type.is_null() && type.string() != "words") {
    return InvalidSettings(R"(type must be "words" or "items")");
  }
  if (body["half_life"].is_null()) return settings;
  const Result<uint32_t> half_life = ParseHalfLife(body["half_life"].string());
  if (!half_life.ok()) return half_life.status();
  if (settings.type != CollectionType::kItems) {
    return InvalidSettings(R"(half_life requires "type":"items")");
  }
  settings.half_life_seconds = *half_life;
  return settings;
}

// Leaves the object open.
JsonWriter& BeginCollection(std::string_view name, const CollectionSettings& settings,
                            JsonWriter& json) {
  json.BeginObject().Key("name").String(name).Key("type").String(NameOf(settings.type));
  if (settings.half_life_seconds != 0) {
    json.Key("half_life").String(HalfLifeText(settings.half_life_seconds));
  }
  return json;
}

std::string GenerationBody(std::string_view name, Generation generation) {
  JsonWriter json;
  json.BeginObject().Key("name").String(name);
  json.Key("generation").String(replication::GenerationToken(name, generation));
  return json.EndObject().Take();
}

// The body, which is empty or an object with some of `members`. Nothing: `response` says why not.
std::optional<JsonValue> ReadObject(const Request& request,
                                    std::initializer_list<std::string_view> members,
                                    Response* response) {
  std::string room;
  const std::optional<std::string_view> text = SmallBodyOf(request, &room, response);
  if (!text) return std::nullopt;
  Result<JsonValue> body = net::ParseJson(text->empty() ? "{}" : *text);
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

// Responds with `body` once every node sees the drop or publish.
void RespondAfterLeases(const ApiContext& context, std::string body, Response& response) {
  response.later = [&context, body = std::move(body)](const net::ResponseCallback& respond) {
    context.coordinator->collections().AfterLeases([body, respond] {
      Response done;
      done.body = body;
      respond(std::move(done));
    });
  };
}

void CreateCollection(const ApiContext& context, const Request& request,
                      const CollectionRef& collection, const CallOptions& options,
                      Response& response) {
  const std::optional<JsonValue> body = ReadObject(request, {"type", "half_life"}, &response);
  if (!body) return;
  const Result<CollectionSettings> settings = SettingsOf(*body);
  if (Refuses(&response, settings.status(), CheckTakesWords(context))) return;
  const Result<bool> created =
      context.coordinator->collections().Create(collection.name, *settings, options);
  if (!created.ok()) {
    response = WriteProblem(created.status(), false);
    return;
  }
  JsonWriter json;
  BeginCollection(collection.name, *settings, json).Key("created").Bool(*created);
  response.body = json.EndObject().Take();
}

void ShowCollection(const ApiContext& context, const Request& /*request*/,
                    const CollectionRef& collection, const CallOptions& options,
                    Response& response) {
  const Result<std::string> body = context.coordinator->collections().Read(
      collection, Access::kInspect, options, [&](const Scope& scope) -> Result<std::string> {
        const Result<uint64_t> count = context.coordinator->Count(scope.lead, options);
        if (!count.ok()) return count.status();
        JsonWriter json;
        BeginCollection(scope.name, scope.settings, json).Key("count").Number(*count);
        return json.EndObject().Take();
      });
  if (!Refuses(&response, body.status())) response.body = *body;
}

void DropCollection(const ApiContext& context, const Request& /*request*/,
                    const CollectionRef& collection, const CallOptions& options,
                    Response& response) {
  if (Refuses(&response, CheckTakesWords(context))) return;
  const Result<bool> existed = context.coordinator->collections().Drop(collection.name, options);
  if (!existed.ok()) {
    response = WriteProblem(existed.status(), false);
    return;
  }
  JsonWriter json;
  json.BeginObject().Key("name").String(collection.name).Key("existed").Bool(*existed);
  RespondAfterLeases(context, json.EndObject().Take(), response);
}

void BeginGeneration(const ApiContext& context, const Request& /*request*/,
                     const CollectionRef& collection, const CallOptions& options,
                     Response& response) {
  const Result<Generation> generation =
      context.coordinator->collections().NewGeneration(collection.name, options);
  if (Refuses(&response, generation.status())) return;
  response.body = GenerationBody(collection.name, *generation);
}

void PublishGeneration(const ApiContext& context, const Request& request,
                       const CollectionRef& collection, const CallOptions& options,
                       Response& response) {
  const std::optional<JsonValue> body = ReadObject(request, {"generation", "expect"}, &response);
  if (!body) return;
  const Result<Generation> generation =
      replication::ParseGenerationToken(collection.name, (*body)["generation"].string());
  const JsonValue& expect = (*body)["expect"];
  const auto* const small = std::get_if<int64_t>(&expect.value_);
  const Status valid = expect.is_null() || (small != nullptr && *small >= 0)
                           ? Status::Ok()
                           : InvalidArgument("request body: expect must be a number of words");
  if (Refuses(&response, generation.status(), valid, CheckTakesWords(context))) return;
  const Status published = context.coordinator->collections().Publish(
      collection.name, *generation,
      expect.is_null() ? std::nullopt : std::optional(expect.number()), options);
  if (!published.ok()) {
    response = WriteProblem(published, false);
    return;
  }
  RespondAfterLeases(context, GenerationBody(collection.name, *generation), response);
}

template <auto handler>
void ForCollection(const ApiContext& context, const Request& request, Response& response) {
  const Result<CollectionRef> collection = CollectionOf(request);
  const Result<CallOptions> options = CallOptionsOf(request);
  if (Refuses(&response, collection.status(), options.status())) return;
  handler(context, request, *collection, *options, response);
}

void ListCollections(const ApiContext& context, const Request& request, Response& response) {
  const Result<std::string_view> prefix = PrefixParameter(request, "q");
  const Result<std::string_view> after = PrefixParameter(request, "after");
  const Result<uint64_t> limit = NumberParameter(request, "limit", 1, 1'000, 100);
  const Result<CallOptions> options = CallOptionsOf(request);
  if (Refuses(&response, prefix.status(), after.status(), limit.status(), options.status())) return;
  // One more than the limit shows whether there is a next page.
  const auto found = context.coordinator->collections().List(*prefix, *after, *limit + 1, *options);
  if (Refuses(&response, found.status())) return;
  const size_t shown = std::min<size_t>(*limit, found->size());
  JsonWriter json;
  json.BeginObject().Key("collections").BeginArray();
  for (size_t i = 0; i < shown; ++i) {
    BeginCollection((*found)[i].name, (*found)[i].record.settings, json).EndObject();
  }
  json.EndArray().Key("next");
  shown < found->size() ? json.String((*found)[shown - 1].name) : json.Null();
  response.body = json.EndObject().Take();
}

}  // namespace

std::vector<ApiRoute> CollectionRoutes() {
  constexpr std::string_view kOne = "/api/v1/collections/*";
  ApiRoute generations{
      "POST", "/api/v1/collections/*/generations", ForCollection<BeginGeneration>, {}};
  generations.needs_no_body = true;
  return {{"GET", "/api/v1/collections", ListCollections, {"q", "limit", "after", "consistency"}},
          {"PUT", kOne, ForCollection<CreateCollection>, {}},
          {"GET", kOne, ForCollection<ShowCollection>, {"generation", "consistency"}},
          {"DELETE", kOne, ForCollection<DropCollection>, {}},
          generations,
          {"POST", "/api/v1/collections/*/publish", ForCollection<PublishGeneration>, {}}};
}

}  // namespace trifecta::daemon
