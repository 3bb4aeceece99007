// The types of the bodies in the OpenAPI document.
#pragma once

#include <string_view>

#include "storage/json/json.h"

namespace trifecta::daemon {

// `type` is a JSON Schema type, the name of a schema, or a schema as JSON. The suffix "[]" makes it
// an array, and "?" makes a type or an array nullable.
void WriteSchemaType(JsonWriter* json, std::string_view type);
// The member "schemas" of the components.
void WriteSchemas(JsonWriter* json);

}  // namespace trifecta::daemon
