#include "daemon/api/openapi_schemas.h"

#include <algorithm>
#include <string>
#include <vector>

#include "daemon/api/parameters.h"
#include "net/api/collection_settings.h"
#include "storage/base/item_members.h"
#include "storage/base/text.h"
#include "storage/record/fields_setting.h"

namespace trifecta::daemon {
namespace {

constexpr std::string_view kFlagOrCount = R"({"oneOf":[{"type":"boolean"},{"type":"integer"}]})";
constexpr std::string_view kStringOrInteger = R"({"oneOf":[{"type":"integer"},{"type":"string"}]})";
constexpr std::string_view kAlgoliaTasks =
    R"({"oneOf":[{"type":"integer"},{"$ref":"#/components/schemas/Object"}]})";
constexpr std::string_view kAlgoliaResults =
    R"({"type":"array","items":{"oneOf":[{"$ref":"#/components/schemas/AlgoliaResult"},)"
    R"({"$ref":"#/components/schemas/AlgoliaFacetHits"}]}})";
constexpr std::string_view kFacetCounts =
    R"({"type":"object","additionalProperties":)"
    R"({"type":"object","additionalProperties":{"type":"integer"}}})";

constexpr std::string_view kNumberStats =
    R"({"type":"object","additionalProperties":)"
    R"({"type":"object","additionalProperties":{"type":"number"}}})";

// A property of an object. `type` is as for WriteSchemaType.
struct Property {
  std::string_view name;
  std::string type;
  bool required;

  Property(std::string_view its_name, std::string_view its_type, bool is_required = true)
      : name(its_name), type(its_type), required(is_required) {}
};

struct ObjectSchema {
  std::string_view name;
  std::vector<Property> properties;
  bool nullable = false;  // in OpenAPI 3.0, a reference cannot add that
};

// The members of items, between other properties.
std::vector<Property> ItemProperties(std::vector<Property> properties,
                                     const std::vector<Property>& after = {},
                                     bool nullable = false) {
  for (const ItemMember& member : kItemMembers) {
    std::string type =
        StrCat(member.type == ItemMember::kStrings ? "string[]" : "string", nullable ? "?" : "");
    if (member.type == ItemMember::kJson) type = "Value";
    if (member.type == ItemMember::kLocation) type = "Location";
    if (member.type == ItemMember::kNumbers)
      type = R"({"type":"object","nullable":true,"additionalProperties":true})";
    properties.push_back({member.name, type, false});
  }
  properties.insert(properties.end(), after.begin(), after.end());
  return properties;
}

// No other member is valid, so that a typed client catches a misspelled one.
std::string FieldsSchema() {
  constexpr std::string_view kNames =
      R"({"oneOf":[{"type":"string"},{"type":"array","items":{"type":"string"}}]})";
  constexpr std::string_view kStyles =
      R"({"type":"object","additionalProperties":{"type":"object","additionalProperties":false,)"
      R"("properties":{"decimal":{"type":"string","enum":[".",",","none"]},)"
      R"("date":{"type":"string","enum":["ymd","dmy","mdy","days"]},"pattern":{"type":"string"}}}})";
  JsonWriter json;
  json.BeginObject().Key("type").String("object").Key("additionalProperties").Bool(false);
  json.Key("properties").BeginObject();
  for (const FieldsMember& member : FieldsMembers()) {
    json.Key(member.name)
        .Raw(member.type == FieldsMember::kString  ? kString
             : member.type == FieldsMember::kNames ? kNames
             : member.type == FieldsMember::kFlag  ? R"({"type":"boolean"})"
                                                   : kStyles);
  }
  return json.EndObject().EndObject().Take();
}

std::string SchemaOf(const net::Setting& setting) {
  return &setting == &net::kFieldsSetting ? FieldsSchema() : setting.Schema();
}

// Null restores the default.
std::string NullableSchema(const net::Setting& setting) {
  std::string schema = SchemaOf(setting).insert(1, R"("nullable":true,)");
  if (const size_t choices = schema.find(R"("enum")");
      choices != std::string::npos && !setting.choices.empty())
    schema.insert(schema.find(']', choices), ",null");
  return schema;
}

// The settings in a response, after its other properties.
std::vector<Property> WithSettings(std::vector<Property> properties) {
  for (const net::Setting& setting : net::kSettings) {
    properties.emplace_back(setting.name, SchemaOf(setting), &setting == &net::kTypeSetting);
  }
  properties.emplace_back("is_query_log", "boolean", false);
  properties.emplace_back("sealed", "boolean", false);
  properties.emplace_back("moving_to", "string", false);
  properties.emplace_back("notes", "string[]", false);
  return properties;
}

// The settings in a request that creates or changes a collection.
std::vector<Property> RequestedSettings(bool is_new, std::vector<Property> properties = {}) {
  for (const net::Setting& setting : net::kSettings) {
    if (is_new || setting.can_change())
      properties.emplace_back(setting.name, NullableSchema(setting), false);
  }
  return properties;
}

std::vector<ObjectSchema> Schemas() {
  const auto item = ItemProperties({{"id", "string"}, {"text", "string"}, {"weight", "integer"}});
  std::vector<Property> matched_item = item, stored_item = item;
  matched_item[2].required = false;  // the weight may be hidden
  const Property record{"record", "Object", false}, origin{"origin", "Origin", false};
  const Property named{"named_details",
                       R"({"type":"object","nullable":true,"additionalProperties":true})", false};
  std::vector<Property> shown_item = matched_item;
  shown_item.push_back(named);
  stored_item.insert(stored_item.end(), {record, origin, named});
  matched_item.push_back({"distance", "integer", false});
  matched_item.push_back({"pinned", "boolean", false});
  matched_item.push_back({"matched", "string[]"});
  matched_item.push_back({"matched_details", "string[]", false});
  matched_item.push_back({"matched_fields", "MatchedField[]", false});
  matched_item.push_back({"missing", "string[]", false});
  matched_item.push_back({"explain", "Explanation", false});
  // clang-format off
  return {
    {"Word", {{"word", "string"}, {"weight", "integer", false}, {"increment", "integer", false},
              {"value", "Value", false}, {"blocked", "boolean", false},
              {"expires", "string?", false}, {"ttl", "integer?", false}}},
    {"Weight", {{"weight", "integer", false}, {"increment", "integer", false},
                {"value", "Value", false}, {"blocked", "boolean", false},
              {"expires", "string?", false}, {"ttl", "integer?", false}}},
    {"WordPatch", {{"word", "string", false}, {"weight", "integer", false},
                   {"value", "Value", false}, {"expires", "string?", false},
                   {"ttl", "integer?", false}}},
    {"Added", {{"message", "string"}, {"word", "string"}, {"created", "boolean", false},
               {"weight", "integer", false}, {"value", "Value", false},
               {"blocked", "boolean", false}}},
    {"Deleted", {{"message", "string", false}, {"word", "string", false},
                 {"deleted", kFlagOrCount, false}, {"blocked", "boolean", false}}},
    {"Found", {{"word", "string"}, {"weight", "integer"}, {"value", "Value", false},
               {"expires", "string", false}, {"rest", "string", false}}},
    {"Results", {{"results", "string[]"}, {"items", "MatchedItem[]", false},
                 {"weights", "integer[]", false}, {"tiers", "integer[]", false},
                 {"values", "Value[]", false}, {"next", "string?", false},
                 {"complete", "boolean", false}, {"missing", "string[]", false},
                 {"facets", kFacetCounts, false}, {"total", "integer", false},
                 {"stats", kNumberStats, false}, {"value_name", "string", false},
                 {"exhaustive", "boolean", false}, {"dates", "string[]", false},
                 {"reach", "integer", false}}},
    {"Tags", {{"tags", "TagCount[]"}, {"exhaustive", "boolean", false}}},
    {"Suggestions", {{"results", "string[]"}, {"kinds", "string[]"}}},
    {"TagCount", {{"value", "string"}, {"count", "integer"}}},
    {"Count", {{"prefix", "string"}, {"count", "integer"}}},
    {"Counters", {{"lines", "integer"}, {"added", "integer", false}, {"existing", "integer", false},
                  {"deleted", "integer", false}, {"missing", "integer", false},
                  {"unlisted", "integer", false}, {"changed", "integer", false},
                  {"examples", "string[]", false}, {"too_much_loss", "boolean", false},
                  {"blocked", "integer", false}, {"rejected", "integer"},
                  {"errors", "LineError[]"}, {"ignored_columns", "string[]", false},
                  {"notes", "string[]", false}, {"findings", "Finding[]", false},
                  {"ranking", "string", false}}},
    {"LineError", {{"line", "integer"}, {"code", "string"}, {"detail", "string"}}},

    {"ItemWrite", ItemProperties(
        {{"id", kStringOrInteger, false}, {"text", "string", false}, {"weight", "integer", false}},
        {{"ttl", "integer", false}, {"increment", "integer", false},
         {"blocked", "boolean", false}, record, origin, named, {"hidden_by", "Object", false}})},
    {"ItemPatch", ItemProperties(
        {{"id", kStringOrInteger, false}, {"text", "string", false}, {"weight", "integer?", false}},
        {{"ttl", "integer?", false}, {"add_tags", "string[]", false},
         {"remove_tags", "string[]", false}, record, origin, named}, true)},
    {"Origin", {{"value", "boolean", false}, {"row", "boolean", false},
                {"searched_text", "boolean", false}, {"searched_aliases", "boolean", false},
                {"searched_details", "boolean", false}, {"cut", "boolean", false},
                {"private_details", "string[]", false}, {"weight", "integer", false},
                {"edited", "string[]", false}, {"failed", "string[]", false},
                {"sources", "string[]", false}, {"only_ends", "string[]", false}}},
    {"Derivation", {{"done", "boolean"}, {"stale", "integer"}, {"failed", "integer"},
                    {"no_record", "integer"}, {"cut", "integer", false},
                    {"errors", "DerivationError[]"}}},
    {"Indexing", {{"lag_ms", "integer"}}},
    {"DerivationError", {{"id", "string"}, {"member", "string"}, {"detail", "string", false}}},
    {"Preview", {{"fields", FieldsSchema()}, {"columns", "Column[]"}, {"items", "ShownItem[]"},
                 {"rejected", "integer"}, {"errors", "LineError[]"}, {"notes", "string[]"},
                 {"doubt", "string?"}, {"findings", "Finding[]", false},
                 {"value_name", "string", false}, {"sheet", "string", false},
                 {"sheets", "string[]", false}, {"price_column", "string", false},
                 {"words", "boolean", false}}},
    {"Finding", {{"kind", "string"}, {"detail", "string"}, {"refuses", "boolean", false},
                 {"role", "string", false}, {"column", "string", false},
                 {"value", "string", false}, {"loses", "boolean", false},
                 {"line", "integer", false}, {"count", "integer", false}}},
    {"Column", {{"name", "string"}, {"filled", "integer"}, {"examples", "string[]"},
                {"roles", "string[]", false}, {"granted", "string[]", false},
                {"fixed", "Object", false}, {"exposure", "string", false}}},
    {"ShownItem", shown_item},
    {"ItemWritten", {{"id", "string"}, {"created", "boolean", false}, {"weight", "integer", false},
                     {"blocked", "boolean", false}, {"ranking", "string", false},
                     {"value", "Value", false}, {"notes", "string[]", false}}},
    {"ItemDeleted", {{"id", "string", false}, {"deleted", kFlagOrCount, false},
                     {"blocked", "boolean", false}}},
    {"Location", {{"lat", R"({"type":"number","format":"double","minimum":-90,"maximum":90})"},
                  {"lon", R"({"type":"number","format":"double","minimum":-180,"maximum":180})"}},
     true},
    {"Item", stored_item},
    {"MatchedItem", matched_item},
    {"MatchedField", {{"name", "string", false}, {"matched", "string[]"}}},
    {"Explanation", {{"cost", "integer"}, {"exact_cost", "number", false},
                     {"strength", "string", false},
                     {"exact_name", "boolean"},
                     {"terms", "TermMatch[]"},
                     {"factors",
                      R"({"type":"object","additionalProperties":{"type":"number"}})"}}},
    {"TermMatch", {{"term", "string"}, {"match", "string"}, {"text", "string", false},
                   {"in", "string", false}, {"field", "string", false},
                   {"cost", "integer"}, {"exact_cost", "number", false}}},

    {"Click", {{"id", kStringOrInteger}}},
    {"KeyRequest", {{"tags", "string[]", false}, {"ttl", "integer", false}}},
    {"Key", {{"key", "string"}}},
    {"AlgoliaBatch", {{"requests", "AlgoliaQuery[]"}}},
    {"AlgoliaQuery", {{"indexName", "string", false}, {"query", "string", false},
                      {"hitsPerPage", "integer", false}, {"page", "integer", false},
                      {"filters", "string", false}, {"facetFilters", "string[][]", false},
                      {"facets", "string[]", false}, {"maxValuesPerFacet", "integer", false},
                      {"facetQuery", "string", false}, {"maxFacetHits", "integer", false},
                      {"aroundLatLng", "string", false}, {"aroundRadius", "integer", false},
                      {"optionalFilters", "string[]", false}, {"getRankingInfo", "boolean", false},
                      {"analytics", "boolean", false}, {"userToken", "string", false},
                      {"visitor", "string", false}, {"distinct", "integer", false},
                      {"numericFilters", "string[]", false},
                      {"tagFilters", "string[][]", false}, {"highlightPreTag", "string", false},
                      {"offset", "integer", false}, {"length", "integer", false},
                      {"attributesToRetrieve", "string[]", false},
                      {"attributesToHighlight", "string[]", false},
                      {"attributesToSnippet", "string[]", false},
                      {"type", "string", false}, {"facet", "string", false},
                      {"snippetEllipsisText", "string", false},
                      {"highlightPostTag", "string", false}, {"params", "string", false}}},
    {"AlgoliaResults", {{"results", kAlgoliaResults}}},
    {"AlgoliaResult", {{"hits", "Object[]"}, {"nbHits", "integer"}, {"nbPages", "integer"},
                       {"page", "integer"}, {"hitsPerPage", "integer"},
                       {"offset", "integer", false}, {"length", "integer", false},
                       {"facets", kFacetCounts, false}, {"exhaustiveFacetsCount", "boolean", false},
                       {"facets_stats", kNumberStats, false},
                       {"exhaustiveNbHits", "boolean"}, {"processingTimeMS", "integer"},
                       {"index", "string"}, {"query", "string"}, {"params", "string"}}},
    {"AlgoliaFacetHits", {{"facetHits", "AlgoliaFacetHit[]"}, {"exhaustiveFacetsCount", "boolean"},
                          {"processingTimeMS", "integer"}}},
    {"AlgoliaFacetHit", {{"value", "string"}, {"highlighted", "string"}, {"count", "integer"}}},
    {"AlgoliaError", {{"message", "string"}, {"status", "integer"}}},
    {"AlgoliaWrites", {{"requests", "AlgoliaWrite[]"}}},
    {"AlgoliaWrite", {{"action", "string"}, {"body", "Object"}, {"indexName", "string", false}}},
    {"AlgoliaWritten", {{"taskID", kAlgoliaTasks}, {"objectIDs", "string[]"},
                        {"notes", "string[]", false}}},
    {"AlgoliaTask", {{"status", "string"}}},

    {"Collections", {{"collections", "CollectionSummary[]"}, {"next", "string?"}}},
    {"CollectionSummary", WithSettings({{"name", "string"}})},
    {"CollectionSettings", RequestedSettings(true)},
    {"CollectionChange", RequestedSettings(false)},
    {"Synonyms", {{"synonyms", "string[][]"}, {"ids", "string[]", false}}},
    {"Pin", {{"query", "string"}, {"ids", "string[]"}}},
    {"Pins", {{"pins", "Pin[]"}}},
    {"BlockedTerms", {{"blocked_terms", "string[]"}}},
    {"CollectionCreated", WithSettings({{"name", "string"}, {"created", "boolean"}})},
    {"Collection", WithSettings({{"name", "string"}, {"count", "integer"}, {"former", "Object", false}, {"basis", "string", false}})},
    {"CollectionDropped", {{"name", "string"}, {"existed", "boolean"}}},
    {"Generation", {{"name", "string"}, {"generation", "string"}}},
    {"Published", {{"name", "string"}, {"generation", "string"}, {"replaced", "integer", false}}},
    {"PublishRequest",
     RequestedSettings(false, {{"generation", "string"}, {"expect", "integer", false}, {"force", "boolean", false}})},

    {"Cluster", {{"cluster", "string"}, {"id", "string"},
                 {"health", R"({"type":"string","enum":["healthy","degraded"]})"},
                 {"can_read", "boolean"}, {"can_write", "boolean"}, {"verdict", "string"},
                 {"next_step", "string?"}, {"may_fail", "FaultTolerance"},
                 {"replication_factor", "integer"}, {"copies", "integer"},
                 {"read_quorum", "integer"}, {"write_quorum", "integer"},
                 {"protocol_version", "integer"}, {"ring_epoch", "integer"},
                 {"partitions", "integer"}, {"k_factor", "integer"}, {"tombstone_grace", "string"},
                 {"lexicon", "string"}, {"words", "integer?"}, {"operation", "Operation"},
                 {"notes", "string[]"}, {"nodes", "Member[]"},
                 {"hints_pending",
                  R"({"type":"object","additionalProperties":{"type":"integer"}})"}}},
    {"FaultTolerance", {{"nodes", "integer"}, {"zones", "string[]"}, {"detail", "string"}}},
    {"Operation", {{"kind", "string"}, {"node", "string"}, {"address", "string"},
                   {"partitions_left", "integer"}, {"detail", "string"}, {"done_ratio", "number"},
                   {"seconds_left", "integer?"}}, true},
    {"Member", {{"id", "string"}, {"address", "string"}, {"zone", "string"}, {"state", "string"},
                {"self", "boolean"}, {"version", "string"}, {"protocol_version", "integer?"},
                {"words", "integer"}, {"bytes", "integer"}, {"owns_ratio", "number"},
                {"requests_per_second", "integer"}, {"shards", "integer"}, {"hints", "integer"},
                {"heartbeat_age_ms", "integer?"}, {"clock_offset_ms", "integer?"},
                {"uptime_seconds", "integer"}, {"ring_epoch", "integer"}, {"role", "string"},
                {"catching_up", "boolean"}, {"mirror", "Mirror"}}},
    {"Mirror", {{"partitions", "integer"}, {"partitions_behind", "integer"}, {"age_ms", "integer"},
                {"patterns", "string[]"}}, true},
    {"Ring", {{"ring_epoch", "integer"}, {"partitions", "Partition[]"}}},
    {"Partition", {{"partition", "integer"}, {"begin", "string"}, {"bytes", "integer"},
                   {"owners", "string[]"}, {"moving_to", "string[]", false},
                   {"step", "string", false}, {"collection_begin", "string", false}}},
    {"Nodes", {{"nodes", "NodeSummary[]"}}},
    {"NodeSummary", {{"id", "string"}, {"host", "string"}, {"zone", "string"},
                     {"status", "NodeStatus"}, {"version", "string"}, {"words", "integer"},
                     {"role", "string", false}, {"mirror", "Mirror", false}}},
    {"NodeStatus", {{"healthy", "boolean"}, {"message", "string"}}},
    {"Ranges", {{"ranges", "string[]"}}},
    {"Owners", {{"node", "string[]"}}},

    {"Node", {{"node", "string"}, {"dry_run", "boolean", false}}},
    {"NodeAddress", {{"id", "string"}, {"address", "string"}}},
    {"LeavePlan", {{"operation", "string"}, {"node", "NodeAddress"}, {"dry_run", "boolean"},
                   {"ring_epoch", "integer"}, {"partitions", "integer"}, {"moves", "Move[]"},
                   {"copies_before", "integer"}, {"copies_after", "integer"},
                   {"done", "boolean", false},
                   {"notes", "string[]"}}},
    {"Move", {{"to", "string"}, {"partitions", "integer"}}},
    {"Replacement", {{"operation", "string"}, {"node", "NodeAddress"}, {"dry_run", "boolean"}}},
    {"RecoverRequest", {{"lost", "string[]", false}, {"dry_run", "boolean", false}}},
    {"RecoverPlan", {{"operation", "string"}, {"dry_run", "boolean"}, {"id", "string"},
                     {"nodes", "NodeAddress[]"}, {"lost", "NodeAddress[]"},
                     {"partitions", "integer"}, {"partitions_lost", "integer"},
                     {"partitions_incomplete", "integer"}}},
    {"Setting", {{"key", "string"}, {"value", kStringOrInteger}}},
    {"SettingResult", {{"operation", "string"}, {"key", "string"}, {"value", "string"},
                       {"notes", "string[]"}}},
    {"Resumption", {{"operation", "string"}, {"notes", "string[]"}}},
    {"RepairRequest", {{"prefix", "string", false}, {"dry_run", "boolean", false}}},
    {"Repair", {{"operation", "string"}, {"run", "integer"}, {"running", "boolean"},
                {"prefix", "string"}, {"peers", "integer"}, {"peers_done", "integer"},
                {"fetched", "integer"}, {"sent", "integer"}, {"whole", "boolean"},
                {"failures", "string[]"}}},
    {"DrainRequest", {{"node", "string", false}, {"dry_run", "boolean", false}}},
    {"Drain", {{"operation", "string"}, {"node", "NodeAddress"}, {"dry_run", "boolean"},
               {"notes", "string[]"}}},

    {"Ready", {{"status", "string"}}},
    {"Version", {{"version", "string"}}},
    {"Problem", {{"type", "string"}, {"title", "string"}, {"status", "integer"}, {"code", "string"},
                 {"detail", "string"}, {"retryable", "boolean"},
                 {"outcome", R"({"type":"string","enum":["unknown"]})", false},
                 {"durable_through_line", "integer", false}, {"lines", "integer", false},
                 {"added", "integer", false}, {"existing", "integer", false},
                 {"deleted", "integer", false}, {"missing", "integer", false},
                 {"unlisted", "integer", false}, {"encoding", "string", false},
                 {"sheet", "string", false}, {"sheets", "string[]", false},
                 {"words", "boolean", false}, {"findings", "Finding[]", false},
                 {"changed", "integer", false}, {"examples", "string[]", false},
                 {"rejected", "integer", false}, {"errors", "LineError[]", false},
                 // True for a lookup of a blocked word; a counter for a bulk request.
                 {"blocked", kFlagOrCount, false},
                 {"change_under_way", "boolean", false}, {"reasons", "string[]", false},
                 {"drained", "boolean", false}, {"exhaustive", "boolean", false}}},
  };
  // clang-format on
}

}  // namespace

void WriteSchemaType(JsonWriter* json, std::string_view type) {
  if (type.starts_with('{')) {
    json->Raw(type);
    return;
  }
  const bool nullable = type.ends_with('?');
  if (nullable) type.remove_suffix(1);
  json->BeginObject();
  if (nullable) json->Key("nullable").Bool(true);
  if (type.ends_with("[]")) {
    json->Key("type").String("array").Key("items");
    WriteSchemaType(json, type.substr(0, type.size() - 2));
  } else if (type.front() >= 'a') {
    json->Key("type").String(type);
    if (type == "integer") json->Key("format").String("int64");
  } else {
    json->Key("$ref").String(StrCat("#/components/schemas/", type));
  }
  json->EndObject();
}

void WriteSchemas(JsonWriter* json) {
  json->Key("schemas").BeginObject();
  json->Key("Object").Raw(R"({"type":"object","additionalProperties":true})");
  json->Key("Live").Raw(kString);
  json->Key("Value").Raw(
      R"({"description":"Any JSON: up to 4 KiB for a word, 100 KiB for an item. Null removes it."})");
  json->Key("BulkElement").BeginObject().Key("anyOf").BeginArray();
  for (const char* name : {"ItemWrite", "ItemPatch", "Word", "Object"}) WriteSchemaType(json, name);
  json->EndArray().EndObject();
  for (const auto& [name, properties, nullable] : Schemas()) {
    json->Key(name).BeginObject().Key("type").String("object");
    if (nullable) json->Key("nullable").Bool(true);
    if (std::ranges::any_of(properties, &Property::required)) {  // the list may not be empty
      json->Key("required").BeginArray();
      for (const Property& property : properties) {
        if (property.required) json->String(property.name);
      }
      json->EndArray();
    }
    json->Key("properties").BeginObject();
    for (const Property& property : properties)
      WriteSchemaType(&json->Key(property.name), property.type);
    json->EndObject().EndObject();
  }
  json->EndObject();
}

}  // namespace trifecta::daemon
