// From the body of a request of Algolia's clients to searches. Errors are kInvalidArgument.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/api/search_request.h"
#include "storage/base/status.h"

namespace trifecta::daemon::algolia {

inline constexpr size_t kBatchQueriesMax = 16;

struct Query {
  std::string index;     // not empty, but not validated
  SearchRequest search;  // for all pages up to the requested one
  size_t page = 0;
  size_t hits_per_page = 20;
  std::string pre_tag = "<em>", post_tag = "</em>";
};

// {"requests":[{"indexName":"products","query":"dril"}]}
Result<std::vector<Query>> ParseBatch(std::string_view body);
// {"query":"dril"}, as a batch of one.
Result<std::vector<Query>> ParseSingle(std::string_view index, std::string_view body);

}  // namespace trifecta::daemon::algolia
