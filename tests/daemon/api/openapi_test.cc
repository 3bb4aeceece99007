// The OpenAPI document has what the routes have: each operation, each parameter, and nothing else.
#include "daemon/api/openapi.h"

#include <set>

#include "tests/daemon/api/api_fixture.h"

namespace trifecta::test {
namespace {

// "GET /api/v1/words/*"
std::string NameOf(std::string_view method, std::string_view path) {
  std::string name(method);
  for (char& c : name) c = static_cast<char>(c & ~0x20);
  return name + " " + daemon::RoutePatternOf(path);
}

// What "$ref" leads to.
const JsonValue& Referred(const JsonValue& document, const JsonValue& value) {
  std::string_view path = value["$ref"].string();
  if (path.empty()) return value;
  REQUIRE(path.starts_with("#/components/"));
  REQUIRE(std::ranges::count(path, '/') == 3);  // generators follow none into a component
  path.remove_prefix(2);
  const JsonValue* found = &document;
  while (!path.empty()) {
    const std::string_view name = path.substr(0, path.find('/'));
    found = &(*found)[name];
    INFO(value["$ref"].string());
    REQUIRE_FALSE(found->is_null());
    path.remove_prefix(std::min(path.size(), name.size() + 1));
  }
  return *found;
}

void CheckReferences(const JsonValue& document, const JsonValue& value) {
  Referred(document, value);
  if (value["nullable"].boolean()) {  // it extends only the type beside it
    CHECK_FALSE(value["type"].is_null());
    CHECK(value["allOf"].is_null());
  }
  for (const auto& [name, member] : value.object()) CheckReferences(document, member);
  for (const JsonValue& item : value.array()) CheckReferences(document, item);
}

}  // namespace

TEST_CASE("The document has the operations and parameters that the routes have") {
  Api api;
  const net::Response response = api.Call("GET", "/openapi.json");
  CHECK(response.status == 200);
  const JsonValue document = Json(response);
  CHECK(document["openapi"].string() == "3.0.3");
  CHECK(document["info"]["version"].string() == "1.2.3");

  std::map<std::string, std::set<std::string>> described, served;
  std::set<std::string> ids;
  for (const auto& [path, operations] : document["paths"].object()) {
    for (const auto& [method, operation] : operations.object()) {
      auto& names = described[NameOf(method, path)];
      for (const JsonValue& reference : operation["parameters"].array()) {
        const JsonValue& parameter = Referred(document, reference);
        if (parameter["in"].string() == "query") names.emplace(parameter["name"].string());
      }
      CHECK(ids.emplace(operation["operationId"].string()).second);
      CHECK_FALSE(operation["summary"].string().empty());
    }
  }
  const JsonValue& paths = document["paths"];
  for (const char* type : {"text/plain", "application/x-ndjson"}) {
    const auto has = [type](const JsonValue& body) { return !body["content"][type].is_null(); };
    CHECK(has(paths["/api/v1/export"]["get"]["responses"]["200"]));
    CHECK(has(paths["/api/v1/bulk"]["post"]["requestBody"]));
  }
  for (const daemon::ApiRoute& route : daemon::PublicRoutes()) {
    auto& names = served[NameOf(route.method, route.pattern)];
    names.insert(route.parameters.begin(), route.parameters.end());
    if (route.gated) {
      names.insert(std::begin(daemon::kGatedParameters), std::end(daemon::kGatedParameters));
    }
  }
  CHECK(described == served);
  CheckReferences(document, document);
}

TEST_CASE("Every parameter that is described is one of a route") {
  const JsonValue document = *ParseJson(daemon::OpenApiDocument(daemon::PublicRoutes(), "1"));
  std::set<std::string_view> known(std::begin(daemon::kGatedParameters),
                                   std::end(daemon::kGatedParameters));
  for (const daemon::ApiRoute& route : daemon::PublicRoutes()) {
    known.insert(route.parameters.begin(), route.parameters.end());
  }
  for (const auto& [name, parameter] : document["components"]["parameters"].object()) {
    INFO(name);
    CHECK(known.contains(parameter["name"].string()));
  }
}

TEST_CASE("A parameter or body is marked as required if the route fails without it") {
  Api api;
  const JsonValue& paths = OpenApi()["paths"];
  for (const auto& [method, path, name] : {std::tuple{"GET", "/api/v1/words", "word"},
                                           {"PUT", "/api/v1/words", "word"},
                                           {"GET", "/search/nodes", "q"}}) {
    CHECK(ProblemOf(api.Call(method, path)) == "400 bad_request");
    const JsonValue& parameter = paths[path][LowerCase(method)]["parameters"].array().at(0);
    CHECK(parameter["name"].string() == name);
    CHECK(parameter["required"].boolean());
  }
  for (const auto& [path, operations] : paths.object()) {
    INFO(path);
    const bool needs_body = path.find("/items") != std::string::npos ||
                            path.ends_with("/synonyms") || path.ends_with("/pins") ||
                            path.ends_with("/blocked-terms") ||
                            (path.starts_with("/1/") && !operations["put"].is_null());
    CHECK(operations["put"]["requestBody"]["required"].boolean() == needs_body);
    if (operations["post"].is_null() || path.ends_with("/generations")) continue;
    const bool lists_or_clears =
        path.ends_with("/browse") || path.ends_with("/clear") || path.ends_with("/search");
    const bool works_without = lists_or_clears || path.ends_with("/keys") ||
                               path.ends_with("/resume-expiry") || path.ends_with("/preview");
    CHECK(operations["post"]["requestBody"]["required"].boolean() != works_without);
  }
}

TEST_CASE("Each variable of a path is a required parameter of its operations") {
  CHECK(daemon::RoutePatternOf("/a/{name}/b/{word}") == "/a/*/b/*");
  for (const auto& [path, operations] : OpenApi()["paths"].object()) {
    for (const auto& [method, operation] : operations.object()) {
      INFO(method << " " << path);
      std::ptrdiff_t declared = 0;
      for (const JsonValue& parameter : operation["parameters"].array()) {
        if (parameter["in"].string() != "path") continue;
        CHECK(parameter["required"].boolean());
        CHECK(path.find(StrCat("{", parameter["name"].string(), "}")) != std::string::npos);
        ++declared;
      }
      CHECK(declared == std::ranges::count(path, '{'));
    }
  }
}

TEST_CASE("If-None-Match is described for single adds, If-Match for settings, and 412 for both") {
  std::set<std::string> conditional, comparing;
  for (const auto& [path, operations] : OpenApi()["paths"].object()) {
    for (const auto& [method, operation] : operations.object()) {
      const auto has = [&parameters = operation["parameters"]](std::string_view header) {
        return std::ranges::any_of(parameters.array(), [header](const JsonValue& parameter) {
          return parameter["name"].string() == header;
        });
      };
      CHECK((has("If-None-Match") || has("If-Match")) != operation["responses"]["412"].is_null());
      if (has("If-None-Match")) conditional.insert(NameOf(method, path));
      if (has("If-Match")) comparing.insert(NameOf(method, path));
    }
  }
  CHECK(comparing ==
        std::set<std::string>{"PATCH /api/v1/collections/*", "POST /api/v1/collections/*/publish"});
  CHECK(conditional == std::set<std::string>{
                           "POST /api/v1/words", "PUT /api/v1/words", "PUT /api/v1/words/*",
                           "POST /api/v1/collections/*/words", "PUT /api/v1/collections/*/words",
                           "PUT /api/v1/collections/*/words/*", "POST /api/v1/collections/*/items",
                           "PUT /api/v1/collections/*/items", "PUT /api/v1/collections/*/items/*"});
}

TEST_CASE("The schemas accept any JSON as a value, and describe the bodies of collection routes") {
  const auto violations = [](const char* method, const std::string& route, std::string_view body) {
    const JsonValue& operation = OpenApi()["paths"]["/api/v1/collections/{name}" + route][method];
    return SchemaViolations(operation["requestBody"]["content"]["application/json"]["schema"],
                            *ParseJson(body), "body");
  };
  for (const std::string_view value : {"null", "1.5", R"("text")", "[1,{}]", R"({"id":null})"}) {
    CHECK(violations("post", "/words", StrCat(R"({"word":"a","value":)", value, "}")).empty());
  }
  CHECK(violations("put", "/words/{word}", R"({"blocked":true})").empty());
  CHECK(violations("put", "", R"({"type":"items","half_life":"7d"})").empty());
  CHECK(violations("post", "/items", R"({"id":1,"text":"a","tags":["b"],"value":{}})").empty());
  CHECK(violations("put", "/items/{id}", R"({"tags":"b"})") == "body.tags has the wrong type\n");
  CHECK(violations("put", "", R"({"type":"rows"})") == "body.type is not in its enum\n");
  CHECK(violations("post", "/publish", R"({"generation":"g","expect":3})").empty());
  CHECK(violations("post", "/publish", "{}") == "body lacks generation\n");
  CHECK(violations("post", "/bulk", R"([{"id":1,"text":"a"},{"sku":"b"}])").empty());
  CHECK(violations("post", "/bulk", "[1]") == "body[] has the wrong type\n");
  CHECK(violations("patch", "", R"({"clicks":null,"ranking":null,"fields":null})").empty());
  for (const ItemMember& member : kItemMembers)
    CHECK(violations("patch", "/items", StrCat("{\"", member.name, "\":null}")).empty());
  CHECK(violations("patch", "/items", R"({"text":null})") == "body.text is null\n");
}

TEST_CASE("The document has the media type of merge patches, and 429 where keys are limited") {
  const JsonValue& paths = OpenApi()["paths"];
  const JsonValue& patch = paths["/api/v1/collections/{name}/items/{id}"]["patch"];
  CHECK(patch["requestBody"]["content"].object().contains("application/merge-patch+json"));
  CHECK(paths["/search"]["get"]["responses"].object().contains("429"));
  for (const char* path : {"/api/v1/collections/{name}/click", "/1/indexes/*/queries"})
    CHECK(paths[path]["post"]["responses"].object().contains("429"));
}

TEST_CASE("The schema of a cluster change describes the body that its route takes") {
  const auto violations = [](const std::string& change, std::string_view body) {
    const JsonValue& operation = OpenApi()["paths"]["/api/v1/cluster/" + change]["post"];
    return SchemaViolations(operation["requestBody"]["content"]["application/json"]["schema"],
                            *ParseJson(body), change);
  };
  for (const std::string change : {"decommission", "remove", "replace"}) {
    CHECK(violations(change, R"({"node":"db1","dry_run":true})").empty());
    CHECK(violations(change, "{}") == change + " lacks node\n");
  }
  CHECK(violations("drain", "{}").empty());
  CHECK(violations("repair", R"({"prefix":"tri","dry_run":true})").empty());
  CHECK(violations("repair", R"({"node":"db1"})") == "repair.node is not described\n");
  CHECK(violations("recover", R"({"lost":["a"],"dry_run":false})").empty());
}

}  // namespace trifecta::test
