// GET /openapi.json: the API as an OpenAPI document, for tools that make clients of it. Paths,
// methods and parameters come from the routes themselves; the tables here say what they mean. A
// test fails where a table lacks a route or a parameter, or has one that is not there.
#include "daemon/api/openapi.h"

#include <algorithm>

#include "net/json.h"
#include "storage/base/text.h"

namespace trifecta::daemon {
namespace {

using net::JsonWriter;

// What a route does. `body` and `answer` name schemas of Schemas(), or media types; "" is none.
struct Operation {
  std::string_view method, path;  // {name} stands for a segment of the path
  std::string_view id;
  std::string_view summary;
  std::string_view body, answer;
  // The query parameter that the route requires, if any.
  std::string_view required_parameter = {};
  bool body_optional = false;
};

constexpr std::string_view kText = "text/plain", kHtml = "text/html",
                           kList = "text/plain application/x-ndjson";

constexpr Operation kOperations[] = {
    {"POST", "/api/v1/words", "addWord", "Add a word, or increment its weight", "Word", "Added"},
    {"DELETE", "/api/v1/words", "deleteWord", "Delete the word in the query or the body", "Word",
     "Deleted", "", true},
    {"PUT", "/api/v1/words", "putWord", "Add the word in the query", "Weight", "Added", "word",
     true},
    {"GET", "/api/v1/words", "getWord", "Look up a word and its weight", "", "Found", "word"},
    {"PUT", "/api/v1/words/{word}", "putWordByPath", "Add the word in the path", "Weight", "Added",
     "", true},
    {"GET", "/api/v1/words/{word}", "getWordByPath", "Look up a word and its weight", "", "Found"},
    {"DELETE", "/api/v1/words/{word}", "deleteWordByPath", "Delete the word in the path", "",
     "Deleted"},
    {"GET", "/search", "searchForPages", "Search by prefix, ignoring unknown parameters", "",
     "Results"},
    {"GET", "/api/v1/search", "search", "Search by prefix, ranked by weight", "", "Results"},
    {"GET", "/api/v1/count", "count", "Count the words with a prefix", "", "Count"},
    {"POST", "/api/v1/bulk", "bulk", "Add, delete or increment many words", kList, "Counters"},
    {"GET", "/api/v1/export", "export", "Stream all words with a prefix, in byte order", "", kList},
    {"GET", "/api/v1/cluster", "cluster", "Get the status of the cluster", "", "Cluster"},
    {"GET", "/api/v1/ring", "ring", "List the partitions and their replicas", "", "Ring"},
    {"GET", "/nodes", "nodes", "List the nodes of the cluster", "", "Nodes"},
    {"GET", "/nodes/{id}/ranges", "ranges", "List the key prefixes that a node stores", "",
     "Ranges"},
    {"GET", "/search/nodes", "owners", "List the replicas of a word or prefix", "", "Owners", "q"},
    {"POST", "/api/v1/cluster/decommission", "decommission",
     "Move a live node's data to the others and remove the node", "Node", "LeavePlan"},
    {"POST", "/api/v1/cluster/remove", "remove", "Remove a node that is permanently down", "Node",
     "LeavePlan"},
    {"POST", "/api/v1/cluster/replace", "replace",
     "Replace a dead node with the next node that joins", "Node", "Replacement"},
    {"POST", "/api/v1/cluster/recover", "recover", "Recover from the permanent loss of a majority",
     "RecoverRequest", "RecoverPlan"},
    {"POST", "/api/v1/cluster/set", "set", "Change a cluster setting", "Setting", "SettingResult"},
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
    {"GET", "/", "statusPage", "Get the status page", "", kHtml},
};

struct Parameter {
  std::string_view name, schema, description;
};

constexpr std::string_view kString = R"({"type":"string"})";
constexpr std::string_view kFlag = R"({"type":"boolean","default":false})";
constexpr std::string_view kWeight =
    R"({"type":"integer","format":"int64","minimum":0,"maximum":9007199254740991})";

constexpr Parameter kParameters[] = {
    {"word", kString, "The word. DELETE also accepts it in the body."},
    {"weight", kWeight, "The weight that ranks the word, such as how often it is searched for."},
    {"increment", kWeight, "Amount to add to the weight. Prefer POST: proxies may repeat a PUT."},
    {"existing", kFlag, "Increment only words that are already stored."},
    {"consistency", R"({"type":"string","enum":["one","quorum","all"],"default":"quorum"})",
     "How many replicas must respond."},
    {"timeout", R"({"type":"string","example":"200ms"})", "Time limit for the request."},
    {"timing", kFlag, "Report where the time was spent in a Server-Timing header."},
    {"q", kString, "The prefix. An empty prefix matches all words."},
    {"limit", R"({"type":"integer","minimum":1,"maximum":1000,"default":10})",
     "Maximum number of results."},
    {"after", kString,
     "Continue after the previous page's \"next\", or after a word in byte order."},
    {"order", R"({"type":"string","enum":["weight","asc","desc"],"default":"weight"})",
     "Rank by weight, or sort in ascending or descending byte order."},
    {"weights", kFlag, "Include the weights in the response."},
    {"fold", kFlag, "Ignore case and accents."},
    {"typos", R"({"type":"string","enum":["0","1","2","auto"],"default":"0"})",
     "Maximum number of typos in the prefix."},
    {"key", R"({"type":"string"})", "A search key, instead of the Authorization header."},
    {"partial", kFlag, "Skip unavailable partitions instead of failing."},
    {"op", R"({"type":"string","enum":["add","delete","increment"],"default":"add"})",
     "The operation to apply to each word."},
    {"on_error", R"({"type":"string","enum":["skip","stop"],"default":"skip"})",
     "Whether to skip an invalid line or to stop at it."},
};

// A property of an object. `type` is a JSON Schema type, the name of a schema, or a schema as JSON;
// the suffix "[]" makes it an array, and "?" nullable.
struct Property {
  std::string_view name, type;
  bool required = true;
};

struct ObjectSchema {
  std::string_view name;
  std::vector<Property> properties;
};

std::vector<ObjectSchema> Schemas() {
  // clang-format off
  return {
    {"Word", {{"word", "string"}, {"weight", "integer", false}, {"increment", "integer", false}}},
    {"Weight", {{"weight", "integer", false}, {"increment", "integer", false}}},
    {"Added", {{"message", "string"}, {"word", "string"}, {"created", "boolean"},
               {"weight", "integer", false}}},
    {"Deleted", {{"message", "string"}, {"word", "string"}, {"deleted", "boolean"}}},
    {"Found", {{"word", "string"}, {"weight", "integer"}}},
    {"Results", {{"results", "string[]"}, {"weights", "integer[]", false},
                 {"next", "string?", false}, {"complete", "boolean", false},
                 {"missing", "string[]", false}}},
    {"Count", {{"prefix", "string"}, {"count", "integer"}}},
    {"Counters", {{"lines", "integer"}, {"added", "integer", false}, {"existing", "integer", false},
                  {"deleted", "integer", false}, {"missing", "integer", false},
                  {"rejected", "integer"}, {"errors", "LineError[]"}}},
    {"LineError", {{"line", "integer"}, {"code", "string"}, {"detail", "string"}}},

    {"Cluster", {{"cluster", "string"}, {"id", "string"},
                 {"health", R"({"type":"string","enum":["healthy","degraded"]})"},
                 {"can_read", "boolean"}, {"can_write", "boolean"}, {"verdict", "string"},
                 {"next_step", "string?"}, {"may_fail", "FaultTolerance"},
                 {"replication_factor", "integer"}, {"copies", "integer"},
                 {"read_quorum", "integer"}, {"write_quorum", "integer"},
                 {"protocol_version", "integer"}, {"ring_epoch", "integer"},
                 {"partitions", "integer"}, {"k_factor", "integer"}, {"tombstone_grace", "string"},
                 {"lexicon", "string"}, {"words", "integer?"}, {"operation", "Operation?"},
                 {"notes", "string[]"}, {"nodes", "Member[]"},
                 {"hints_pending",
                  R"({"type":"object","additionalProperties":{"type":"integer"}})"}}},
    {"FaultTolerance", {{"nodes", "integer"}, {"zones", "string[]"}, {"detail", "string"}}},
    {"Operation", {{"kind", "string"}, {"node", "string"}, {"address", "string"},
                   {"partitions_left", "integer"}, {"detail", "string"}, {"done_ratio", "number"},
                   {"seconds_left", "integer?"}}},
    {"Member", {{"id", "string"}, {"address", "string"}, {"zone", "string"}, {"state", "string"},
                {"self", "boolean"}, {"version", "string"}, {"protocol_version", "integer?"},
                {"words", "integer"}, {"bytes", "integer"}, {"owns_ratio", "number"},
                {"requests_per_second", "integer"}, {"shards", "integer"}, {"hints", "integer"},
                {"heartbeat_age_ms", "integer?"}, {"clock_offset_ms", "integer?"},
                {"uptime_seconds", "integer"}, {"ring_epoch", "integer"}}},
    {"Ring", {{"ring_epoch", "integer"}, {"partitions", "Partition[]"}}},
    {"Partition", {{"partition", "integer"}, {"begin", "string"}, {"bytes", "integer"},
                   {"owners", "string[]"}, {"moving_to", "string[]", false},
                   {"step", "string", false}}},
    {"Nodes", {{"nodes", "NodeSummary[]"}}},
    {"NodeSummary", {{"id", "string"}, {"host", "string"}, {"zone", "string"},
                     {"status", "NodeStatus"}, {"version", "string"}, {"words", "integer"}}},
    {"NodeStatus", {{"healthy", "boolean"}, {"message", "string"}}},
    {"Ranges", {{"ranges", "string[]"}}},
    {"Owners", {{"node", "string[]"}}},

    {"Node", {{"node", "string"}, {"dry_run", "boolean", false}}},
    {"NodeAddress", {{"id", "string"}, {"address", "string"}}},
    {"LeavePlan", {{"operation", "string"}, {"node", "NodeAddress"}, {"dry_run", "boolean"},
                   {"ring_epoch", "integer"}, {"partitions", "integer"}, {"moves", "Move[]"},
                   {"copies_before", "integer"}, {"copies_after", "integer"},
                   {"notes", "string[]"}}},
    {"Move", {{"to", "string"}, {"partitions", "integer"}}},
    {"Replacement", {{"operation", "string"}, {"node", "NodeAddress"}, {"dry_run", "boolean"}}},
    {"RecoverRequest", {{"lost", "string[]", false}, {"dry_run", "boolean", false}}},
    {"RecoverPlan", {{"operation", "string"}, {"dry_run", "boolean"}, {"id", "string"},
                     {"nodes", "NodeAddress[]"}, {"lost", "NodeAddress[]"},
                     {"partitions", "integer"}, {"partitions_lost", "integer"},
                     {"partitions_incomplete", "integer"}}},
    {"Setting", {{"key", "string"},
                 {"value", R"({"oneOf":[{"type":"integer"},{"type":"string"}]})"}}},
    {"SettingResult", {{"operation", "string"}, {"key", "string"}, {"value", "string"},
                       {"notes", "string[]"}}},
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
                 {"rejected", "integer", false}, {"errors", "LineError[]", false},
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
  } else if (nullable) {  // OpenAPI 3.0 ignores the siblings of a $ref
    json->Key("type").String("object").Key("allOf").BeginArray();
    WriteType(json, type);
    json->EndArray();
  } else {
    json->Key("$ref").String(StrCat("#/components/schemas/", type));
  }
  json->EndObject();
}

void WriteSchemas(JsonWriter* json) {
  json->Key("schemas").BeginObject();
  json->Key("Object").Raw(R"({"type":"object","additionalProperties":true})");
  json->Key("Live").Raw(kString);
  for (const auto& [name, properties] : Schemas()) {
    json->Key(name).BeginObject().Key("type").String("object");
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

// "/api/v1/words/{word}" as the pattern of a route: "/api/v1/words/*".
std::string PatternOf(std::string_view path) {
  const size_t open = path.find('{'), close = path.find('}');
  if (open == std::string_view::npos) return std::string(path);
  return StrCat(path.substr(0, open), "*", path.substr(close + 1));
}

// `what`: the name of a schema, or media types with a blank between them.
void WriteContent(JsonWriter* json, std::string_view what) {
  json->Key("content").BeginObject();
  if (what.find('/') == std::string_view::npos) {
    WriteType(&json->Key("application/json").BeginObject().Key("schema"), what);
    json->EndObject();
    what = {};
  }
  while (!what.empty()) {
    const size_t end = std::min(what.find(' '), what.size());
    json->Key(what.substr(0, end))
        .BeginObject()
        .Key("schema")
        .Raw(R"({"type":"string"})")
        .EndObject();
    what.remove_prefix(std::min(end + 1, what.size()));
  }
  json->EndObject();
}

void WriteOperation(JsonWriter* json, const Operation& operation, const ApiRoute& route) {
  json->BeginObject().Key("operationId").String(operation.id);
  json->Key("summary").String(operation.summary).Key("parameters").BeginArray();
  if (const size_t open = operation.path.find('{'); open != std::string_view::npos) {
    const size_t close = operation.path.find('}');
    json->BeginObject().Key("name").String(operation.path.substr(open + 1, close - open - 1));
    json->Key("in").String("path").Key("required").Bool(true).Key("schema").Raw(kString);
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
    json->BeginObject().Key("$ref").String(StrCat("#/components/parameters/", name)).EndObject();
  }
  json->EndArray();
  if (!operation.body.empty()) {
    json->Key("requestBody").BeginObject().Key("required").Bool(!operation.body_optional);
    WriteContent(json, operation.body);
    json->EndObject();
  }
  json->Key("responses").BeginObject();
  const auto success = [&](std::string_view status, std::string_view description) {
    json->Key(status).BeginObject().Key("description").String(description);
    WriteContent(json, operation.answer);
    json->EndObject();
  };
  success("200", "Success");
  // A change of the cluster goes on after its answer.
  if (operation.method == "POST" && operation.path.starts_with("/api/v1/cluster/")) {
    success("202", "Accepted; the operation continues in the background");
  }
  json->Key("default")
      .BeginObject()
      .Key("description")
      .String("An error (RFC 9457 problem details)");
  json->Key("content").BeginObject().Key("application/problem+json").BeginObject();
  json->Key("schema").Raw(R"({"$ref":"#/components/schemas/Problem"})");
  json->EndObject().EndObject().EndObject().EndObject();
  // A token is needed only where the node was given one.
  json->Key("security").Raw(route.gated ? R"([{},{"token":[]}])" : "[]").EndObject();
}

void WriteParameters(JsonWriter* json) {
  json->Key("parameters").BeginObject();
  for (const Parameter& parameter : kParameters) {
    WriteParameter(&json->Key(parameter.name), parameter, false);
  }
  json->EndObject();
}

const Operation* FindOperation(const ApiRoute& route) {
  const auto found =
      std::find_if(std::begin(kOperations), std::end(kOperations), [&](const Operation& operation) {
        return operation.method == route.method && PatternOf(operation.path) == route.pattern;
      });
  return found == std::end(kOperations) ? nullptr : found;
}

void OpenApi(const ApiContext& context, const net::Request&, net::Response& response) {
  response.body = OpenApiDocument(PublicRoutes(), context.version);
}

}  // namespace

std::string OpenApiDocument(const std::vector<ApiRoute>& routes, std::string_view version) {
  JsonWriter json;
  json.BeginObject().Key("openapi").String("3.0.3").Key("info").BeginObject();
  json.Key("title").String("Trifecta").Key("version").String(version);
  json.Key("description")
      .String("A distributed autocomplete database. See trifecta-api(7) for the full reference.");
  // Relative to this document, so that it is right behind a proxy, too.
  json.EndObject().Key("servers").Raw(R"([{"url":"."}])").Key("paths").BeginObject();
  std::string_view path;
  for (const Operation& operation : kOperations) {
    const auto route = std::find_if(routes.begin(), routes.end(), [&](const ApiRoute& candidate) {
      return FindOperation(candidate) == &operation;
    });
    if (route == routes.end()) continue;
    if (operation.path != path) {
      if (!path.empty()) json.EndObject();
      json.Key(operation.path).BeginObject();
      path = operation.path;
    }
    std::string method(operation.method);
    for (char& c : method) c = static_cast<char>(c | 0x20);
    json.Key(method);
    WriteOperation(&json, operation, *route);
  }
  json.EndObject().EndObject().Key("components").BeginObject();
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
