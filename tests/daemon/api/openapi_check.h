// Validates responses against /openapi.json. The API fixture applies it to every call, so a member
// that a route returns but the document omits fails the tests of that route.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <variant>

#include "daemon/api/openapi.h"
#include "storage/base/ascii.h"
#include "storage/base/text.h"
#include "storage/json/json.h"
#include "tests/support/catch.h"

namespace trifecta::test {

inline const JsonValue& OpenApi() {
  static const JsonValue document =
      *ParseJson(daemon::OpenApiDocument(daemon::PublicRoutes(), "1"));
  return document;
}

inline std::string_view SchemaTypeOf(const JsonValue& value) {
  if (std::holds_alternative<bool>(value.value_)) return "boolean";
  if (std::holds_alternative<double>(value.value_)) return "number";
  if (std::holds_alternative<std::string>(value.value_)) return "string";
  if (std::holds_alternative<JsonValue::Array>(value.value_)) return "array";
  if (std::holds_alternative<JsonValue::Object>(value.value_)) return "object";
  return "integer";
}

inline bool HasSchemaType(const JsonValue& value, std::string_view type) {
  const std::string_view own = SchemaTypeOf(value);
  return own == type || (own == "integer" && type == "number");
}

// One line per violation; "" if `value` conforms. Undescribed members are violations.
inline std::string SchemaViolations(const JsonValue& schema, const JsonValue& value,
                                    const std::string& path) {
  if (const std::string_view name = schema["$ref"].string(); !name.empty()) {
    return SchemaViolations(OpenApi()["components"]["schemas"][name.substr(name.rfind('/') + 1)],
                            value, path);
  }
  if (schema.is_null()) return StrCat(path, " is not described\n");
  if (schema.boolean()) return "";
  if (const auto& options = schema["anyOf"].array(); !options.empty()) {
    for (const JsonValue& option : options) {
      if (SchemaViolations(option, value, path).empty()) return "";
    }
    return StrCat(path, " has the wrong type\n");
  }
  if (const auto& options = schema["oneOf"].array(); !options.empty()) {
    const auto matches = [&](const JsonValue& option) {
      return SchemaViolations(option, value, path).empty();
    };
    return std::ranges::count_if(options, matches) == 1 ? ""
                                                        : StrCat(path, " has the wrong type\n");
  }
  if (schema["type"].is_null()) return "";  // any JSON
  if (value.is_null() && !schema["nullable"].boolean()) return StrCat(path, " is null\n");
  if (!value.is_null() && !HasSchemaType(value, schema["type"].string()))
    return StrCat(path, " has the wrong type\n");
  const auto& choices = schema["enum"].array();
  if (!choices.empty() && std::ranges::count(choices, value.string(), &JsonValue::string) == 0) {
    return StrCat(path, " is not in its enum\n");
  }
  if (value.is_null()) return "";
  std::string found;
  for (const JsonValue& name : schema["required"].array()) {
    if (!value.object().contains(name.string()))
      StrAppend(&found, path, " lacks ", name.string(), "\n");
  }
  for (const auto& [name, member] : value.object()) {
    const JsonValue& property = schema["properties"][name];
    found += SchemaViolations(property.is_null() ? schema["additionalProperties"] : property,
                              member, StrCat(path, ".", name));
  }
  for (const JsonValue& item : value.array()) {
    found += SchemaViolations(schema["items"], item, path + "[]");
  }
  return found;
}

inline void CheckAgainstOpenApi(const net::Route& route, const net::Response& response) {
  const std::string_view type = response.content_type.substr(0, response.content_type.find(';'));
  if (!type.ends_with("json") || response.stream) return;
  for (const auto& [path, operations] : OpenApi()["paths"].object()) {
    if (daemon::RoutePatternOf(path) != route.pattern) continue;
    const JsonValue& responses = operations[LowerCase(route.method)]["responses"];
    const std::string status = response.status < 400 ? std::to_string(response.status) : "default";
    if (response.status == 204) {
      CHECK(response.body.empty());
      CHECK_FALSE(responses[status].is_null());
      continue;
    }
    const Result<JsonValue> body = ParseJson(response.body);
    REQUIRE(body.ok());
    const std::string violations =
        SchemaViolations(responses[status]["content"][type]["schema"], *body, path);
    INFO(violations);
    CHECK(violations.empty());
  }
}

}  // namespace trifecta::test
