// GET /openapi.json: the API as an OpenAPI document, for tools that make clients of it. Paths,
// methods and parameters come from the routes themselves; the tables here say what they mean. A
// test fails where a table lacks a route or a parameter, or has one that is not there.
#include "daemon/api/openapi.h"

#include <algorithm>

#include "daemon/api/authorization.h"
#include "daemon/api/credential.h"
#include "daemon/api/openapi_schemas.h"
#include "daemon/api/search/search_request.h"
#include "net/api/search_parameters.h"
#include "storage/base/ascii.h"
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
    {"DELETE", "/api/v1/words", "deleteWord",
     "Delete the word in the query or the body, or all with a prefix", "Word", "Deleted", "", true},
    {"PUT", "/api/v1/words", "putWord", "Add the word in the query", "Weight", "Added", "word",
     true},
    {"PATCH", "/api/v1/words", "updateWord", "Change parts of the word in the query or the body",
     "WordPatch", "Found"},
    {"GET", "/api/v1/words", "getWord", "Look up a word, or its longest stored prefix", "", "Found",
     "word"},
    {"PUT", "/api/v1/words/{word}", "putWordByPath", "Add the word in the path", "Weight", "Added",
     "", true},
    {"GET", "/api/v1/words/{word}", "getWordByPath", "Look up a word's weight and value", "",
     "Found"},
    {"PATCH", "/api/v1/words/{word}", "updateWordByPath", "Change parts of the word in the path",
     "WordPatch", "Found"},
    {"DELETE", "/api/v1/words/{word}", "deleteWordByPath", "Delete the word in the path", "",
     "Deleted"},
    {"GET", "/search", "searchForPages", "Search by prefix, from a web page", "", "Results"},
    {"GET", "/api/v1/search", "search", "Search words by prefix, or items by any term", "",
     "Results"},
    {"POST", "/api/v1/search", "searchByForm", "Search with the parameters in a form",
     "application/x-www-form-urlencoded", "Results", "", true},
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
    {"PUT", "/api/v1/collections/{name}/blocked-terms", "replaceBlockedTerms",
     "Replace the terms that no suggestion may contain", "BlockedTerms", "BlockedTerms"},
    {"GET", "/api/v1/collections/{name}/blocked-terms", "getBlockedTerms",
     "Get the terms that no suggestion may contain", "", "BlockedTerms"},
    {"GET", "/api/v1/collections/{name}/suggest", "suggest",
     "Complete a phrase from the texts of the items", "", "Suggestions"},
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
    {"DELETE", kItemsPath, "deleteItem", "Delete an item, or all whose IDs have a prefix", "",
     "ItemDeleted"},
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

constexpr std::string_view kWeight =
    R"({"type":"integer","format":"int64","minimum":0,"maximum":9007199254740991})";

constexpr Parameter kParameters[] = {
    {"name", kString, "The name of a tag, such as brand."},
    {"word", kString, "The word. DELETE also accepts it in the body."},
    {"id", kString, "The ID of the item."},
    {"prefix", kString, "Delete every word or ID that begins with this text, which is not empty."},
    {"longest", kFlag, "Look up the longest stored word that begins the given one."},
    {"weight", kWeight, "The weight that ranks the word, such as how often it is searched for."},
    {"increment", kWeight, "Amount to add to the weight. Prefer POST: proxies may repeat a PUT."},
    {"existing", kFlag, "Increment only words that are already stored."},
    {"consistency", R"({"type":"string","enum":["one","quorum","all"],"default":"quorum"})",
     "How many replicas must respond."},
    {"timeout", R"({"type":"string","example":"200ms"})", "Time limit for the request."},
    {"timing", kFlag, "Report where the time was spent in a Server-Timing header."},
    {"q", kString, "The prefix, or the terms of a search of items. If empty, everything matches."},
    {"tag", R"({"type":"array","maxItems":1000,"items":{"type":"string"}})",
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
     "Also delete the entries that the body lacks."},
    {"dry_run", kFlag, "Store nothing, and count what the body would add and change."},
    {"force", kFlag, "Accept the loss of more entries than max_loss, or its default, allows."},
    {"whole", kFlag, "The entries take no part from those that they replace, as in a restore."},
    {"roles", kString, "A JSON list of the roles that columns gain or lose."},
    {"replace", kFlag, "The file is to take the place of all items."},
    {"truncated", kFlag, "The body is only the beginning of the file."},
    {"encoding", kString, "The encoding of a file, such as WINDOWS-1250."},
    {"generation", kString, "The generation of the collection to use instead of the current one."},
    {"former", kFlag, "Add the paths that earlier fields have read, by role, and the basis."},
    {"basis", kString, "Store nothing unless the collection still has this basis."},
    {"temporary", kFlag,
     "A later replacement may abandon the generation. The body has the settings of its publish."},
    {"key", R"({"type":"string"})", "A search key, instead of the Authorization header."},
    {kAlgoliaKeyName, kString, "A search key or a token. A header of this name also works."},
    {"op", R"({"type":"string","enum":["add","delete","increment","update"],"default":"add"})",
     "The operation to apply to each word."},
    {"on_repeat", R"({"type":"string","enum":["reject","last"],"default":"reject"})",
     "What to do if a table or a file has a word with two weights, or an id with two texts."},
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

constexpr std::string_view kCollectionName =
    R"({"type":"string","pattern":"^[a-z0-9][a-z0-9_.-]{0,47}$"})";
constexpr std::string_view kIfNoneMatch =
    R"({"name":"If-None-Match","in":"header","schema":{"type":"string","enum":["*"]},)"
    R"("description":"Add the word or item only if it is neither stored nor blocked."})";
constexpr std::string_view kIfMatch =
    R"({"name":"If-Match","in":"header","schema":{"type":"string"},"description":)"
    R"("Proceed only if the settings still have the ETag that getCollection returned."})";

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
    WriteSchemaType(&json->Key(media_type).BeginObject().Key("schema"), type);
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

// The name of a search's parameter among the components. Other routes have an `id` of their own.
std::string_view ComponentOf(std::string_view name) { return name == net::kIdName ? "ids" : name; }

// Calls `visit(component, parameter)` for each parameter among the components.
void VisitParameters(const auto& visit) {
  for (const Parameter& parameter : kParameters) visit(parameter.name, parameter);
  for (const SearchParameter& parameter : SearchParameterTable()) visit(parameter.name, parameter);
  for (const net::ContextParameter& one : net::kContextParameters) {
    const std::string list =
        StrCat(R"({"type":"array","maxItems":)", one.most, R"(,"items":)", kString, '}');
    const std::string_view usual = one.most > 1 ? list : one.placeholder.empty() ? kFlag : kString;
    visit(ComponentOf(one.name),
          {one.name, one.schema.empty() ? usual : one.schema, one.description});
  }
}

// A form is an object of the route's parameters. It repeats their schemas, because generators of
// clients cannot follow a reference to a part of a parameter.
void WriteForm(JsonWriter* json, const Operation& operation, const ApiRoute& route) {
  json->Key("content").BeginObject().Key(operation.body).BeginObject().Key("schema").BeginObject();
  json->Key("type").String("object").Key("properties").BeginObject();
  for (const std::string_view name : route.parameters) {
    VisitParameters([json, name](std::string_view component, const Parameter& parameter) {
      if (component == ComponentOf(name)) json->Key(name).Raw(parameter.schema);
    });
  }
  json->EndObject().EndObject().EndObject().EndObject();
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
      const bool is_of_search = std::ranges::count(parameters, net::kOffsetName) > 0;
      json->BeginObject()
          .Key("$ref")
          .String(StrCat("#/components/parameters/", is_of_search ? ComponentOf(name) : name))
          .EndObject();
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
    route.takes_form
        ? WriteForm(json, operation, route)
        : WriteContent(json, operation.body,
                       operation.method == "PATCH" && operation.body.ends_with("Patch"));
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
  VisitParameters([json](std::string_view component, const Parameter& parameter) {
    WriteParameter(&json->Key(component), parameter, false);
  });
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
