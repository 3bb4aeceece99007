// Requests that set up collections for a benchmark. Any response but 200 ends the benchmark.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "storage/json/json.h"
#include "tests/bench/common/loaded_cluster.h"

namespace trifecta::bench {

// "/api/v1/collections/NAME"
std::string CollectionRoute(std::string_view name);

struct ApiRequest {
  std::string method;
  std::string target;
  std::string body = {};
  std::string content_type = "application/json";
};

// Sends a request to the first node, and returns the response.
JsonValue Send(const LoadedCluster& cluster, const ApiRequest& request);

// Sends request(0) to request(count - 1) to all nodes in turn. `request` is called on one thread
// per connection.
void SendAll(const LoadedCluster& cluster, size_t count, size_t connections,
             const std::function<ApiRequest(size_t)>& request);

// Exits unless a GET of `target` reports this count.
void CheckCount(const LoadedCluster& cluster, const std::string& target, uint64_t count);

}  // namespace trifecta::bench
