// GET /openapi.json: the API as an OpenAPI document, for tools that make clients of it. Paths,
// methods and parameters come from the routes themselves; the tables here say what they mean. A
// test fails where a table lacks a route or a parameter, or has one that is not there.
#include "daemon/api/openapi.h"

#include <algorithm>

#include "daemon/api/authorization.h"
#include "daemon/api/credential.h"
#include "daemon/api/search/search_request.h"
#include "net/api/collection_settings.h"
#include "net/api/search_parameters.h"
#include "storage/base/ascii.h"
#include "storage/base/item_members.h"
#include "storage/base/text.h"
#include "storage/json/json.h"

namespace trifecta::daemon {
namespace {

constexpr std::string_view kText = "text/plain", kHtml = "text/html",
                           kList = "text/plain application/x-ndjson";

constexpr std::string_view kApiPath = "/api/v1", kCollectionPath = "/api/v1/collections/{name}",
                           kItemsPath = "/api/v1/collections/{name}/items",
                           kItemPath = "/api/v1/collections/{name}/items/{id}";

// Operations with the same path must be adjacent. One that also has a route under kCollectionPath
// is described there too.
constexpr Operation kOperations[] = {
    {"POST", "/api/v1/words", "addWord", "Add or block a word, or increment its weight", "Word",
     "Added"},
    {"DELETE", "/api/v1/words", "deleteWord", "Delete the word in the query or the body", "Word",
     "Deleted", "", true},
    {"PUT", "/api/v1/words", "putWord", "Add the word in the query", "Weight", "Added", "word",
     true},
    {"GET", "/api/v1/words", "getWord", "Look up a word's weight and value", "", "Found", "word"},
    {"PUT", "/api/v1/words/{word}", "putWordByPath", "Add the word in the path", "Weight", "Added",
     "", true},
    {"GET", "/api/v1/words/{word}", "getWordByPath", "Look up a word's weight and value", "",
     "Found"},
    {"DELETE", "/api/v1/words/{word}", "deleteWordByPath", "Delete the word in the path", "",
     "Deleted"},
    {"GET", "/search", "searchForPages", "Search by prefix, ignoring unknown parameters", "",
     "Results"},
    {"GET", "/api/v1/search", "search", "Search words by prefix, or items by any term", "",
     "Results"},
    {"GET", "/api/v1/count", "count", "Count the entries with a prefix, or items by tag", "",
     "Count"},
    {"POST", "/api/v1/bulk", "bulk", "Add, delete or increment many words or items",
     "text/plain application/x-ndjson text/csv application/octet-stream BulkElement[]", "Counters"},
    {"GET", "/api/v1/export", "export",
     "Stream the entries with a prefix, or items by tag, in byte order", "", kList},
    {"GET", "/api/v1/collections", "listCollections", "List the collections by name", "",
     "Collections"},
    {"PUT", kCollectionPath, "createCollection", "Create an empty collection", "CollectionSettings",
     "CollectionCreated", "", true},
    {"GET", kCollectionPath, "getCollection", "Get the settings and size of a collection", "",
     "Collection"},
    {"DELETE", kCollectionPath, "dropCollection", "Drop a collection", "", "CollectionDropped"},
    {"PATCH", kCollectionPath, "changeCollection", "Change settings of a collection",
     "CollectionChange", "CollectionSummary"},
    {"PUT", "/api/v1/collections/{name}/synonyms", "replaceSynonyms",
     "Replace the synonyms of a collection of items", "Synonyms", "Synonyms"},
    {"GET", "/api/v1/collections/{name}/synonyms", "getSynonyms",
     "Get the synonyms of a collection of items", "", "Synonyms"},
    {"PUT", "/api/v1/collections/{name}/pins", "replacePins",
     "Replace the pins of a collection of items", "Pins", "Pins"},
    {"GET", "/api/v1/collections/{name}/pins", "getPins", "Get the pins of a collection of items",
     "", "Pins"},
    {"GET", "/api/v1/collections/{name}/tags", "completeTag",
     "Complete the values of a tag, commonest first", "", "Tags", "name"},
    {"POST", "/api/v1/collections/{name}/preview", "preview",
     "Show what fields make of a file, or of the stored records",
     "text/csv application/x-ndjson application/octet-stream Object[]", "Preview", "", true},
    {"GET", "/api/v1/collections/{name}/derivation", "getDerivation",
     "Tell how far the stored items follow the collection's fields", "", "Derivation"},
    {"GET", "/api/v1/collections/{name}/indexing", "getIndexing",
     "Tell how far the nodes' indexes lag behind their writes", "", "Indexing"},
    {"POST", "/api/v1/collections/{name}/generations", "createGeneration",
     "Start a hidden replacement for the contents of a collection", "CollectionChange",
     "Generation", "", true},
    {"DELETE", "/api/v1/collections/{name}/generations/{generation}", "abandonGeneration",
     "Abandon a generation that is not published", "", "Generation"},
    {"POST", "/api/v1/collections/{name}/publish", "publishGeneration",
     "Switch a collection to a generation in one step", "PublishRequest", "Published"},
    {"POST", kItemsPath, "addItem", "Add or block an item, or increment its weight", "ItemWrite",
     "ItemWritten"},
    {"PUT", kItemsPath, "putItem", "Add the item with the ID in the query", "ItemWrite",
     "ItemWritten", "id"},
    {"PATCH", kItemsPath, "updateItem", "Change parts of an item", "ItemPatch", "Item", "id"},
    {"GET", kItemsPath, "getItem", "Look up an item", "", "Item", "id"},
    {"DELETE", kItemsPath, "deleteItem", "Delete an item", "", "ItemDeleted", "id"},
    {"PUT", kItemPath, "putItemByPath", "Add the item with the ID in the path", "ItemWrite",
     "ItemWritten"},
    {"PATCH", kItemPath, "updateItemByPath", "Change parts of an item", "ItemPatch", "Item"},
    {"GET", kItemPath, "getItemByPath", "Look up an item", "", "Item"},
    {"DELETE", kItemPath, "deleteItemByPath", "Delete an item", "", "ItemDeleted"},
    {"POST", "/api/v1/collections/{name}/click", "click", "Report that a visitor chose an item",
     "Click", ""},
    {"POST",
     "/api/v1/collections/{name}/keys",
     "createKey",
     "Sign a search key for a collection",
     "KeyRequest",
     "Key",
     {},
     true},
    {"POST", "/1/indexes/*/queries", "algoliaSearch", "Run up to 16 searches in Algolia's format",
     "AlgoliaBatch", "AlgoliaResults"},
    {"POST", "/1/indexes/{name}/query", "algoliaSearchIndex", "Run one search in Algolia's format",
     "AlgoliaQuery", "AlgoliaResult"},
    {"POST", "/1/indexes/{name}/facets/{facet}/query", "algoliaSearchFacet",
     "Complete the values of a tag in Algolia's format", "AlgoliaQuery", "AlgoliaFacetHits"},
    {"GET", "/api/v1/cluster", "cluster", "Get the status of the cluster", "", "Cluster"},
    {"GET", "/api/v1/ring", "ring", "List the partitions and their replicas", "", "Ring"},
    {"GET", "/nodes", "nodes", "List the nodes of the cluster", "", "Nodes"},
    {"GET", "/nodes/{id}/ranges", "ranges", "List the key prefixes that a node stores", "",
     "Ranges"},
    {"GET", "/search/nodes", "owners", "List the replicas of a word or prefix", "", "Owners", "q"},
    {"GET", "/api/v1/collections/{name}/nodes", "ownersInCollection",
     "List the replicas of a word, ID or prefix", "", "Owners", "q"},
    {"POST", "/api/v1/cluster/decommission", "decommission",
     "Move a live node's data to the others and remove the node", "Node", "LeavePlan"},
    {"POST", "/api/v1/cluster/remove", "remove", "Remove a node that is permanently down", "Node",
     "LeavePlan"},
    {"POST", "/api/v1/cluster/replace", "replace",
     "Replace a dead node with the next node that joins", "Node", "Replacement"},
    {"POST", "/api/v1/cluster/recover", "recover", "Recover from the permanent loss of a majority",
     "RecoverRequest", "RecoverPlan"},
    {"POST", "/api/v1/cluster/set", "set", "Change a cluster setting", "Setting", "SettingResult"},
    {"POST", "/api/v1/cluster/resume-expiry", "resumeExpiry",
     "Resume expiry after a large step of the time", "", "Resumption"},
    {"POST", "/api/v1/cluster/repair", "repair", "Synchronize this node with the other replicas",
     "RepairRequest", "Repair"},
    {"GET", "/api/v1/cluster/repair", "lastRepair", "Get the state of the current or last repair",
     "", "Repair"},
    {"POST", "/api/v1/cluster/drain", "drain", "Drain a node before shutdown", "DrainRequest",
     "Drain"},
    {"GET", "/live", "live", "Liveness probe", "", "Live"},
    {"GET", "/ready", "ready", "Readiness probe; 503 lists the reasons", "", "Ready"},
    {"GET", "/metrics", "metrics", "Get Prometheus metrics", "", kText},
    {"GET", "/version", "version", "Get the version of the node", "", "Version"},
    {"GET", "/openapi.json", "openapi", "Get this document", "", "Object"},
    {"GET", "/trifecta-search.js", "searchComponent", "Get the <trifecta-search> web component", "",
     "text/javascript"},
    {"GET", "/trifecta-search.d.ts", "searchComponentTypes",
     "Get the TypeScript declarations of <trifecta-search>", "", kText},
    {"GET", "/console.md", "consoleManual", "The manual of the console", "", kText},
    {"GET", "/", "statusPage", "Get the status page", "", kHtml},
};

constexpr std::string_view kStringOrInteger = R"({"oneOf":[{"type":"integer"},{"type":"string"}]})";
constexpr std::string_view kWeight =
    R"({"type":"integer","format":"int64","minimum":0,"maximum":9007199254740991})";

constexpr std::string_view kAlgoliaTasks =
    R"({"oneOf":[{"type":"integer"},{"$ref":"#/components/schemas/Object"}]})";
constexpr std::string_view kAlgoliaResults =
    R"({"type":"array","items":{"oneOf":[{"$ref":"#/components/schemas/AlgoliaResult"},)"
    R"({"$ref":"#/components/schemas/AlgoliaFacetHits"}]}})";
constexpr std::string_view kFacetCounts =
    R"({"type":"object","additionalProperties":)"
    R"({"type":"object","additionalProperties":{"type":"integer"}}})";

constexpr Parameter kParameters[] = {
    {"name", kString, "The name of a tag, such as brand."},
    {"word", kString, "The word. DELETE also accepts it in the body."},
    {"id", kString, "The ID of the item."},
    {"weight", kWeight, "The weight that ranks the word, such as how often it is searched for."},
    {"increment", kWeight, "Amount to add to the weight. Prefer POST: proxies may repeat a PUT."},
    {"existing", kFlag, "Increment only words that are already stored."},
    {"consistency", R"({"type":"string","enum":["one","quorum","all"],"default":"quorum"})",
     "How many replicas must respond."},
    {"timeout", R"({"type":"string","example":"200ms"})", "Time limit for the request."},
    {"timing", kFlag, "Report where the time was spent in a Server-Timing header."},
    {"q", kString, "The prefix, or the terms of a search of items. If empty, everything matches."},
    {"tag", R"({"type":"array","maxItems":32,"items":{"type":"string"}})",
     "Only items with this tag, such as country=US: OR within a name, AND between names."},
    {"blocked", kFlag, "List the blocked words instead of the stored ones."},
    {"raw_weights", kFlag, "With a half-life, weights are in their stored form, which is exact."},
    {"records", kFlag,
     "In a write, the objects or rows are your own records, which the setting fields maps to "
     "items. A read adds each item's record and origin."},
    {"fields", kString,
     "JSON in place of the setting fields. A preview guesses what it leaves open."},
    {"sheet", kString, "The name or number of a workbook's sheet."},
    {"sync", R"({"type":"string","enum":["false","true","force"]})",
     "Also delete the items that the body lacks."},
    {"force", kFlag, "Let the collection shrink by more than its max_loss."},
    {"roles", kString, "A JSON list of the roles that columns gain or lose."},
    {"replace", kFlag, "The file is to take the place of all items."},
    {"truncated", kFlag, "The body is only the beginning of the file."},
    {"encoding", kString, "The encoding of a file, such as WINDOWS-1250."},
    {"generation", kString, "The generation of the collection to use instead of the current one."},
    {"former", kFlag, "Add the paths that earlier fields have read, by role."},
    {"temporary", kFlag,
     "A later replacement may abandon the generation. The body has the settings of its publish."},
    {"key", R"({"type":"string"})", "A search key, instead of the Authorization header."},
    {kAlgoliaKeyName, kString, "A search key or a token. A header of this name also works."},
    {"op", R"({"type":"string","enum":["add","delete","increment","update"],"default":"add"})",
     "The operation to apply to each word."},
    {"on_error", R"({"type":"string","enum":["skip","stop"],"default":"skip"})",
     "Whether to skip an invalid line or to stop at it."},
};

// These take the place of their namesakes above in the list of collections.
constexpr Parameter kListParameters[] = {
    {"q", kString, "The prefix of the names."},
    {"limit", R"({"type":"integer","minimum":1,"maximum":1000,"default":100})",
     "Maximum number of collections."},
    {"after", kString, "Continue after this name, the previous page's \"next\"."},
};

constexpr std::string_view kNumberStats =
    R"({"type":"object","additionalProperties":)"
    R"({"type":"object","additionalProperties":{"type":"number"}}})";
constexpr std::string_view kCollectionName =
    R"({"type":"string","pattern":"^[a-z0-9][a-z0-9_.-]{0,47}$"})";
constexpr std::string_view kIfNoneMatch =
    R"({"name":"If-None-Match","in":"header","schema":{"type":"string","enum":["*"]},)"
    R"("description":"Add the word or item only if it is neither stored nor blocked."})";
constexpr std::string_view kIfMatch =
    R"({"name":"If-Match","in":"header","schema":{"type":"string"},"description":)"
    R"("Proceed only if the settings still have the ETag that getCollection returned."})";

// A property of an object. `type` is a JSON Schema type, the name of a schema, or a schema as JSON;
// the suffix "[]" makes it an array, and "?" makes a type or an array nullable.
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

// Null restores the default.
std::string NullableSchema(const net::Setting& setting) {
  std::string schema = setting.Schema().insert(1, R"("nullable":true,)");
  if (const size_t choices = schema.find(R"("enum")"); choices != std::string::npos)
    schema.insert(schema.find(']', choices), ",null");
  return schema;
}

// The settings in a response, after its other properties.
std::vector<Property> WithSettings(std::vector<Property> properties) {
  for (const net::Setting& setting : net::kSettings) {
    properties.emplace_back(setting.name, setting.Schema(), &setting == &net::kTypeSetting);
  }
  properties.emplace_back("is_query_log", "boolean", false);
  properties.emplace_back("sealed", "boolean", false);
  properties.emplace_back("moving_to", "string", false);
  properties.emplace_back("withheld_details", "string[]", false);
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
              {"expires", "string", false}, {"ttl", "integer", false}}},
    {"Weight", {{"weight", "integer", false}, {"increment", "integer", false},
                {"value", "Value", false}, {"blocked", "boolean", false},
              {"expires", "string", false}, {"ttl", "integer", false}}},
    {"Added", {{"message", "string"}, {"word", "string"}, {"created", "boolean", false},
               {"weight", "integer", false}, {"blocked", "boolean", false}}},
    {"Deleted", {{"message", "string"}, {"word", "string"}, {"deleted", "boolean"}}},
    {"Found", {{"word", "string"}, {"weight", "integer"}, {"value", "Value", false},
               {"expires", "string", false}}},
    {"Results", {{"results", "string[]"}, {"items", "MatchedItem[]", false},
                 {"weights", "integer[]", false}, {"tiers", "integer[]", false},
                 {"values", "Value[]", false}, {"next", "string?", false},
                 {"complete", "boolean", false}, {"missing", "string[]", false},
                 {"facets", kFacetCounts, false}, {"total", "integer", false},
                 {"stats", kNumberStats, false}, {"value_name", "string", false},
                 {"exhaustive", "boolean", false}}},
    {"Tags", {{"tags", "TagCount[]"}, {"exhaustive", "boolean", false}}},
    {"TagCount", {{"value", "string"}, {"count", "integer"}}},
    {"Count", {{"prefix", "string"}, {"count", "integer"}}},
    {"Counters", {{"lines", "integer"}, {"added", "integer", false}, {"existing", "integer", false},
                  {"deleted", "integer", false}, {"missing", "integer", false},
                  {"unlisted", "integer", false},
                  {"blocked", "integer", false}, {"rejected", "integer"},
                  {"errors", "LineError[]"}, {"ignored_columns", "string[]", false},
                  {"notes", "string[]", false}, {"ranking", "string", false}}},
    {"LineError", {{"line", "integer"}, {"code", "string"}, {"detail", "string"}}},

    {"ItemWrite", ItemProperties(
        {{"id", kStringOrInteger, false}, {"text", "string", false}, {"weight", "integer", false}},
        {{"ttl", "integer", false}, {"increment", "integer", false},
         {"blocked", "boolean", false}, record, origin, named})},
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
    {"Preview", {{"fields", "Object"}, {"columns", "Column[]"}, {"items", "ShownItem[]"},
                 {"rejected", "integer"}, {"errors", "LineError[]"}, {"notes", "string[]"},
                 {"doubt", "string?"}, {"findings", "Finding[]", false},
                 {"value_name", "string", false}, {"sheet", "string", false},
                 {"sheets", "string[]", false}}},
    {"Finding", {{"kind", "string"}, {"detail", "string"}, {"refuses", "boolean", false},
                 {"role", "string", false}, {"column", "string", false},
                 {"value", "string", false}}},
    {"Column", {{"name", "string"}, {"filled", "integer"}, {"examples", "string[]"},
                {"roles", "string[]", false}, {"granted", "string[]", false},
                {"fixed", "Object", false}, {"exposure", "string", false}}},
    {"ShownItem", shown_item},
    {"ItemWritten", {{"id", "string"}, {"created", "boolean", false}, {"weight", "integer", false},
                     {"blocked", "boolean", false}, {"ranking", "string", false}}},
    {"ItemDeleted", {{"id", "string"}, {"deleted", "boolean"}}},
    {"Location", {{"lat", R"({"type":"number","format":"double","minimum":-90,"maximum":90})"},
                  {"lon", R"({"type":"number","format":"double","minimum":-180,"maximum":180})"}},
     true},
    {"Item", stored_item},
    {"MatchedItem", matched_item},
    {"MatchedField", {{"name", "string", false}, {"matched", "string[]"}}},
    {"Explanation", {{"cost", "integer"}, {"exact_cost", "number", false},
                     {"strength", "string", false},
                     {"exact_name", "boolean"}, {"exact_code", "boolean", false},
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
    {"CollectionCreated", WithSettings({{"name", "string"}, {"created", "boolean"}})},
    {"Collection", WithSettings({{"name", "string"}, {"count", "integer"}, {"former", "Object", false}})},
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
                 {"rejected", "integer", false}, {"errors", "LineError[]", false},
                 // True for a lookup of a blocked word; a counter for a bulk request.
                 {"blocked", R"({"oneOf":[{"type":"boolean"},{"type":"integer"}]})", false},
                 {"change_under_way", "boolean", false}, {"reasons", "string[]", false},
                 {"drained", "boolean", false}}},
  };
  // clang-format on
}

void WriteType(JsonWriter* json, std::string_view type) {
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
    WriteType(json, type.substr(0, type.size() - 2));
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
      R"({"description":"Any JSON: up to 4 KiB for a word, 16 KiB for an item. Null means none."})");
  json->Key("BulkElement").BeginObject().Key("anyOf").BeginArray();
  for (const char* name : {"ItemWrite", "ItemPatch", "Word", "Object"}) WriteType(json, name);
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
    for (const Property& property : properties) WriteType(&json->Key(property.name), property.type);
    json->EndObject().EndObject();
  }
  json->EndObject();
}

void WriteParameter(JsonWriter* json, const Parameter& parameter, bool required) {
  json->BeginObject().Key("name").String(parameter.name).Key("in").String("query");
  if (required) json->Key("required").Bool(true);
  json->Key("description").String(parameter.description);
  json->Key("schema").Raw(parameter.schema).EndObject();
}

// The names in braces: "name" and "word" for "/api/v1/collections/{name}/words/{word}".
std::vector<std::string_view> VariablesOf(std::string_view path) {
  std::vector<std::string_view> names;
  for (size_t open = path.find('{'); open != std::string_view::npos;
       open = path.find('{', open + 1)) {
    names.push_back(path.substr(open + 1, path.find('}', open) - open - 1));
  }
  return names;
}

// `what`: media types of texts and at most one type as of a Property, with a blank between them.
void WriteContent(JsonWriter* json, std::string_view what, bool is_merge_patch = false) {
  const auto write = [json](std::string_view media_type, std::string_view type) {
    WriteType(&json->Key(media_type).BeginObject().Key("schema"), type);
    json->EndObject();
  };
  json->Key("content").BeginObject();
  while (!what.empty()) {
    const std::string_view one = what.substr(0, what.find(' '));
    one.find('/') == std::string_view::npos ? write("application/json", one) : write(one, "string");
    if (is_merge_patch) write("application/merge-patch+json", one);
    what.remove_prefix(std::min(one.size() + 1, what.size()));
  }
  json->EndObject();
}

void WriteParametersOf(JsonWriter* json, const Operation& operation, const ApiRoute& route) {
  json->Key("parameters").BeginArray();
  for (const std::string_view name : VariablesOf(operation.path)) {
    json->BeginObject().Key("name").String(name).Key("in").String("path");
    json->Key("required")
        .Bool(true)
        .Key("schema")
        .Raw(name == "name" && operation.path.starts_with(kApiPath) ? kCollectionName : kString);
    json->EndObject();
  }
  std::vector<std::string_view> parameters = route.parameters;
  if (route.gated) {
    parameters.insert(parameters.end(), std::begin(kGatedParameters), std::end(kGatedParameters));
  }
  for (const Parameter& parameter : kParameters) {
    if (parameter.name == operation.required_parameter) WriteParameter(json, parameter, true);
  }
  for (const std::string_view name : parameters) {
    if (name == operation.required_parameter) continue;
    const auto* own = std::ranges::find(kListParameters, name, &Parameter::name);
    if (operation.id == "listCollections" && own != std::end(kListParameters)) {
      WriteParameter(json, *own, false);
    } else {
      json->BeginObject().Key("$ref").String(StrCat("#/components/parameters/", name)).EndObject();
    }
  }
  if (route.inserts) json->Raw(kIfNoneMatch);
  if (route.compares_settings) json->Raw(kIfMatch);
  json->EndArray();
}

void WriteProblemResponse(JsonWriter* json, std::string_view status, std::string_view description) {
  json->Key(status).BeginObject().Key("description").String(description);
  json->Key("content").BeginObject().Key("application/problem+json").BeginObject();
  json->Key("schema").Raw(R"({"$ref":"#/components/schemas/Problem"})");
  json->EndObject().EndObject().EndObject();
}

void WriteOperation(JsonWriter* json, const Operation& operation, const ApiRoute& route) {
  json->BeginObject().Key("operationId").String(operation.id);
  json->Key("summary").String(operation.summary);
  WriteParametersOf(json, operation, route);
  if (!operation.body.empty()) {
    json->Key("requestBody").BeginObject().Key("required").Bool(!operation.body_optional);
    WriteContent(json, operation.body, operation.body == "ItemPatch");
    json->EndObject();
  }
  json->Key("responses").BeginObject();
  const auto success = [&](std::string_view status, std::string_view description) {
    json->Key(status).BeginObject().Key("description").String(description);
    if (!operation.answer.empty()) WriteContent(json, operation.answer);
    json->EndObject();
  };
  success(operation.answer.empty() ? "204" : "200", "Success");
  // A change of the cluster goes on after its answer.
  if (operation.method == "POST" && operation.path.starts_with("/api/v1/cluster/")) {
    success("202", "Accepted; the operation continues in the background");
  }
  if (route.inserts) {
    WriteProblemResponse(json, "412",
                         "already_exists: If-None-Match was sent, and the word or item exists");
  }
  if (route.compares_settings)
    WriteProblemResponse(json, "412", "precondition_failed: a setting has changed since the ETag");
  if (operation.path.starts_with(kCollectionPath)) {
    WriteProblemResponse(
        json, "4XX",
        "A rejected request, such as collection_not_found (404), conflict, wrong_collection_type, "
        "stale_generation or too_much_loss (409), invalid_collection, invalid_generation or "
        "invalid_item (422)");
  }
  const auto failure = [&](std::string_view status, std::string_view description) {
    if (!operation.path.starts_with(kAlgoliaPath))
      return WriteProblemResponse(json, status, description);
    WriteContent(&json->Key(status).BeginObject().Key("description").String(description),
                 "AlgoliaError");
    json->EndObject();
  };
  if (TakesKeys(route)) failure("429", "Too many requests from this address; see Retry-After");
  failure("default", "An error");
  json->EndObject();
  // A token is needed only where the node was given one.
  json->Key("security").Raw(route.gated ? R"([{},{"token":[]}])" : "[]").EndObject();
}

void WriteParameters(JsonWriter* json) {
  json->Key("parameters").BeginObject();
  for (const Parameter& parameter : kParameters) {
    WriteParameter(&json->Key(parameter.name), parameter, false);
  }
  for (const SearchParameter& parameter : SearchParameterTable())
    WriteParameter(&json->Key(parameter.name), parameter, false);
  for (const net::ContextParameter& one : net::kContextParameters) {
    const std::string list =
        StrCat(R"({"type":"array","maxItems":)", one.most, R"(,"items":)", kString, '}');
    const std::string_view usual = one.most > 1 ? list : one.placeholder.empty() ? kFlag : kString;
    WriteParameter(&json->Key(one.name),
                   {one.name, one.schema.empty() ? usual : one.schema, one.description}, false);
  }
  json->EndObject();
}

// Writes the members of "paths". An operation without a route is left out.
class PathWriter {
 public:
  PathWriter(JsonWriter* json, const std::vector<ApiRoute>& routes)
      : json_(json), routes_(routes) {}

  void Add(const Operation& operation) {
    const std::string pattern = RoutePatternOf(operation.path);
    const auto route = std::ranges::find_if(routes_, [&](const ApiRoute& candidate) {
      return candidate.method == operation.method && candidate.pattern == pattern;
    });
    if (route == routes_.end()) return;
    if (operation.path != open_path_) {
      Close();
      json_->Key(operation.path).BeginObject();
      open_path_ = operation.path;
    }
    WriteOperation(&json_->Key(LowerCase(operation.method)), operation, *route);
  }

  void Close() {
    if (!open_path_.empty()) json_->EndObject();
    open_path_.clear();
  }

 private:
  JsonWriter* json_;
  const std::vector<ApiRoute>& routes_;
  std::string open_path_;
};

void OpenApi(const ApiContext& context, const net::Request&, net::Response& response) {
  response.body = OpenApiDocument(PublicRoutes(), context.version);
}

}  // namespace

std::string RoutePatternOf(std::string_view path) {
  std::string pattern(path);
  for (const std::string_view name : VariablesOf(path)) {
    pattern.replace(pattern.find('{'), name.size() + 2, "*");
  }
  return pattern;
}

std::string OpenApiDocument(const std::vector<ApiRoute>& routes, std::string_view version) {
  JsonWriter json;
  json.BeginObject().Key("openapi").String("3.0.3").Key("info").BeginObject();
  json.Key("title").String("Trifecta").Key("version").String(version);
  json.Key("description")
      .String("A distributed autocomplete database. See trifecta-api(7) for the full reference.");
  // Relative to this document, so that it is right behind a proxy, too.
  json.EndObject().Key("servers").Raw(R"([{"url":"."}])").Key("paths").BeginObject();
  PathWriter paths(&json, routes);
  for (const Operation& operation : kOperations) paths.Add(operation);
  for (const Operation& operation : AlgoliaIndexOperations()) paths.Add(operation);
  for (Operation operation : kOperations) {
    if (!operation.path.starts_with(kApiPath)) continue;
    const std::string path = StrCat(kCollectionPath, operation.path.substr(kApiPath.size()));
    const std::string id = StrCat(operation.id, "InCollection");
    operation.path = path;
    operation.id = id;
    paths.Add(operation);
  }
  paths.Close();
  json.EndObject().Key("components").BeginObject();
  WriteParameters(&json);
  WriteSchemas(&json);
  json.Key("securitySchemes").Raw(R"({"token":{"type":"http","scheme":"bearer"}})");
  return json.EndObject().EndObject().Take();
}

std::vector<ApiRoute> OpenApiRoutes() {
  ApiRoute route{"GET", "/openapi.json", OpenApi, {}, net::Lane::kHealth};
  route.gated = false;
  return {route};
}

}  // namespace trifecta::daemon
