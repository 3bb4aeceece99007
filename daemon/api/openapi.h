// The API as an OpenAPI document.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "daemon/api/routes.h"

namespace trifecta::daemon {

// Describes the routes; one that its tables do not know is left out.
std::string OpenApiDocument(const std::vector<ApiRoute>& routes, std::string_view version);

// The route pattern for a path of the document: "/api/v1/words/*" for "/api/v1/words/{word}".
std::string RoutePatternOf(std::string_view path);

}  // namespace trifecta::daemon
