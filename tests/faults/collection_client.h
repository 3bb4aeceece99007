// The HTTP client and the common interface of the workloads that use named collections.
#pragma once

#include <chrono>
#include <cstddef>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "net/client/http_client.h"
#include "storage/base/random.h"
#include "storage/json/json.h"
#include "tests/faults/fault_cluster.h"

namespace trifecta::faults {

// Broken guarantees. Thread-safe, unlike the assertions of the test framework.
class Violations {
 public:
  void Add(const std::string& text);
  // The first few, one per line; empty if there are none.
  std::string Text() const;

 private:
  mutable std::mutex mutex_;  // guards the rest
  size_t count_ = 0;
  std::string text_;
};

struct CollectionRequest {
  std::string method;
  std::string target;  // a path, or what follows "/api/v1/collections/"
  std::string body = {};
  bool if_absent = false;
  std::chrono::seconds extra_time{0};  // for a request that the node's timeout does not limit
};

struct CollectionResponse {
  int status = 0;  // 0: there was none
  // Without a response, the node may still execute the request at any later time.
  bool in_flight = false;
  JsonValue json;
  std::string body;
  std::string description;  // the request, the node and the response

  bool ok() const { return status == 200; }
  // The cluster could not serve the request, which a fault excuses.
  bool failed() const { return status == 0 || status == 429 || status > 500; }
  // A failed write of one word that the node did not refuse outright.
  bool unknown() const { return in_flight || json["outcome"].string() == "unknown"; }
  bool Is(std::string_view code) const { return json["code"].string() == code; }
};

// One thread at a time. The cluster outlives it.
class CollectionClient {
 public:
  CollectionClient(const FaultCluster* cluster, uint64_t seed);

  Random& random() { return random_; }
  // Sends to a random node that the test has not killed, stopped or paused.
  CollectionResponse Send(const CollectionRequest& request);
  CollectionResponse Send(size_t node, const CollectionRequest& request);
  // Repeats a read until it is served, or for kPatience.
  CollectionResponse Read(size_t node, const std::string& target);

 private:
  const FaultCluster* const cluster_;
  Random random_;
  std::vector<std::unique_ptr<net::HttpClient>> connections_;
};

// Clients that know which responses are correct, and report the others as violations.
class CollectionWorkload {
 public:
  virtual ~CollectionWorkload() = default;

  virtual size_t threads() const = 0;
  // Sends a few requests. Each thread calls it repeatedly with its own number.
  virtual void Step(size_t thread, CollectionClient* client) = 0;
  // Called repeatedly once the threads have stopped and the cluster is healthy, until it returns
  // true: nothing is left half done, and every kind of write has been acknowledged.
  virtual bool Finish(CollectionClient* client) = 0;
  // Reads the final state through one node.
  virtual void Verify(size_t node, CollectionClient* client) = 0;
  // What was acknowledged.
  virtual std::string Summary() const = 0;
};

}  // namespace trifecta::faults
