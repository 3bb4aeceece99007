#include "tests/bench/common/collection_calls.h"

#include <atomic>
#include <cstdio>
#include <thread>
#include <vector>

#include "net/client/http_client.h"
#include "storage/base/text.h"
#include "tests/bench/common/die.h"

namespace trifecta::bench {
namespace {

class ApiConnection {
 public:
  ApiConnection(const LoadedCluster& cluster, size_t node)
      : cluster_(cluster), client_(cluster.Connect(node)) {}

  std::string Send(const ApiRequest& request) {
    net::HttpCall call = cluster_.NewCall(request.target);
    call.method = request.method;
    call.body = request.body;
    if (!request.body.empty()) call.headers.emplace_back("Content-Type", request.content_type);
    net::HttpReply reply = Must(client_.Send(call));
    // Nodes that share the CPUs during a load can miss each other's deadlines.
    constexpr int kRetriesMax = 3;
    for (int retries = 0; reply.status == 503 && retries < kRetriesMax; ++retries) {
      std::fprintf(stderr, "bench: retrying after %s\n", reply.body.c_str());
      reply = Must(client_.Send(call));
    }
    if (reply.status != 200) Die(StrCat(call.method, " ", call.target, " failed: ", reply.body));
    return std::move(reply.body);
  }

 private:
  const LoadedCluster& cluster_;
  net::HttpClient client_;
};

}  // namespace

std::string CollectionRoute(std::string_view name) { return StrCat("/api/v1/collections/", name); }

JsonValue Send(const LoadedCluster& cluster, const ApiRequest& request) {
  return Must(ParseJson(ApiConnection(cluster, 0).Send(request)));
}

void SendAll(const LoadedCluster& cluster, size_t count, size_t connections,
             const std::function<ApiRequest(size_t)>& request) {
  std::atomic<size_t> next = 0;
  std::vector<std::jthread> threads;
  for (size_t i = 0; i < connections; ++i) {
    threads.emplace_back([&, i] {
      ApiConnection connection(cluster, i % cluster.ports().size());
      for (size_t number = next++; number < count; number = next++) {
        connection.Send(request(number));
      }
    });
  }
}

void CheckCount(const LoadedCluster& cluster, const std::string& target, uint64_t count) {
  const uint64_t found = Send(cluster, {"GET", target})["count"].number();
  if (found != count) Die(StrCat(target, " counts ", found, " entries, not ", count));
}

}  // namespace trifecta::bench
