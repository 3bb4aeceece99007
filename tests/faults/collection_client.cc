#include "tests/faults/collection_client.h"

#include "storage/base/text.h"

namespace trifecta::faults {

void Violations::Add(const std::string& text) {
  constexpr size_t kShown = 10;
  const std::lock_guard lock(mutex_);
  if (++count_ <= kShown) text_ += text + "\n";
}

std::string Violations::Text() const {
  const std::lock_guard lock(mutex_);
  return count_ == 0 ? "" : StrCat(count_, " violations in collections:\n", text_);
}

CollectionClient::CollectionClient(const FaultCluster* cluster, uint64_t seed)
    : cluster_(cluster), random_(seed) {
  for (size_t node = 0; node < kNodesMax; ++node) {
    connections_.push_back(
        std::make_unique<net::HttpClient>(cluster->endpoint(node), net::HttpClientOptions()));
  }
}

CollectionResponse CollectionClient::Send(const CollectionRequest& request) {
  std::vector<size_t> serving;
  for (size_t node = 0; node < cluster_->size(); ++node) {
    if (cluster_->disturbances(node) % 2 == 0) serving.push_back(node);
  }
  if (serving.empty()) return {};
  return Send(serving[random_.Below(serving.size())], request);
}

CollectionResponse CollectionClient::Send(size_t node, const CollectionRequest& request) {
  // Covers the wait of a drop or publish for the leases, and a busy machine.
  constexpr std::chrono::seconds kAfterDeadline{8};
  constexpr size_t kDescribedBytes = 400;
  net::HttpCall call;
  call.method = request.method;
  call.target = (request.target.starts_with('/') ? "" : "/api/v1/collections/") + request.target;
  call.body = request.body;
  call.timeout = cluster_->options().request_timeout + kAfterDeadline + request.extra_time;
  call.once = request.method != "GET";
  const bool lines = request.target.find("/bulk") != std::string::npos ||
                     request.target.find("/export") != std::string::npos;
  call.headers.emplace_back(request.body.empty() ? "Accept" : "Content-Type",
                            lines ? "application/x-ndjson" : "application/json");
  if (const std::string& token = cluster_->options().token;
      !token.empty() && request.target.find("key=") == std::string::npos)
    call.headers.emplace_back("Authorization", "Bearer " + token);
  if (request.if_absent) call.headers.emplace_back("If-None-Match", "*");

  CollectionResponse response;
  if (auto reply = connections_[node]->Send(call); reply.ok()) {
    response.status = reply->status;
    response.body = std::move(reply->body);
    if (auto json = ParseJson(response.body); json.ok()) response.json = std::move(*json);
  } else {
    response.in_flight = connections_[node]->may_have_arrived();
    response.body = reply.status().message();
  }
  response.description = StrCat(request.method, " ", request.target, " ",
                                request.body.substr(0, kDescribedBytes), " at node ", node, ": ",
                                response.status, " ", response.body.substr(0, kDescribedBytes));
  return response;
}

CollectionResponse CollectionClient::Read(size_t node, const std::string& target) {
  CollectionResponse response;
  Await([&] { return !(response = Send(node, {"GET", target})).failed(); });
  return response;
}

}  // namespace trifecta::faults
