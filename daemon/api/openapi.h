// The API as an OpenAPI document.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "daemon/api/routes.h"

namespace trifecta::daemon {

// What a route does. `body` and `answer` name schemas of the document, or media types; "" is none.
struct Operation {
  std::string_view method, path;  // {name} stands for a segment of the path
  std::string_view id;
  std::string_view summary;
  std::string_view body, answer;
  // The query parameter that the route requires, if any.
  std::string_view required_parameter = {};
  bool body_optional = false;
};

std::vector<Operation> AlgoliaIndexOperations();  // daemon/algolia/index_routes.cc

// Describes the routes; one that its tables do not know is left out.
std::string OpenApiDocument(const std::vector<ApiRoute>& routes, std::string_view version);

// The route pattern for a path of the document: "/api/v1/words/*" for "/api/v1/words/{word}".
std::string RoutePatternOf(std::string_view path);

}  // namespace trifecta::daemon
