// Measures the CPU time that a server process spends on given searches.
#pragma once

#include <sys/types.h>

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <span>
#include <string>
#include <vector>

#include "net/client/http_client.h"
#include "tests/bench/items/item_client.h"

namespace trifecta::bench {

struct MeteredSearch {
  net::HttpReply reply;
  double cpu_us = 0;
};

// One thread at a time.
class MeteredServer {
 public:
  MeteredServer(uint16_t port, pid_t pid, SearchApi api);

  // Sends one search to the idle server. The response may have any status.
  MeteredSearch Search(const std::string& query);
  // These exit if a search fails. They add the clicks that are due.
  std::vector<MeteredSearch> SearchOneByOne(std::span<const std::string> queries);
  // Returns the mean CPU time in microseconds, including clicks and background work.
  double SearchConcurrently(std::span<const std::string> queries);
  // The same for whole request targets.
  double GetConcurrently(std::span<const std::string> targets);
  // Measures nothing. Exits if the request fails.
  JsonValue Get(const std::string& target);

  // Increments `at_once` random items, and from then on `per_second` for each second that is spent
  // on searches. `items` must outlive the object.
  void StartClicks(const Items& items, size_t at_once, double per_second);
  // The rate that was achieved.
  double ClicksPerSecond() const;

 private:
  using Client = net::HttpClient;

  void OnAllConnections(size_t count, const std::function<void(Client&, size_t)>& request);
  void Click(Client& client, size_t number) const;
  void ClickIfDue(Client& client, const Timer& slice);
  double CpuSecondsWhenIdle() const;

  const pid_t pid_;
  const SearchApi api_;
  std::deque<Client> clients_;
  const Items* clicked_items_ = nullptr;
  size_t first_clicks_ = 0;
  std::atomic<size_t> paced_clicks_ = 0;
  double clicks_per_second_ = 0, searching_seconds_ = 0;
};

}  // namespace trifecta::bench
