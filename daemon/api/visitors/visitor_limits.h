// The rate limits per client address: on searches with keys, and on clicks. Each node counts alone.
// It also holds the setting and the counter of search_budget.h.
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "daemon/api/visitors/window_counter.h"
#include "net/client_address.h"
#include "net/http/http.h"
#include "storage/base/clock.h"
#include "storage/base/logger.h"
#include "storage/base/mutex.h"

namespace trifecta::daemon {

// Thread-safe. A method that returns false has set the response.
class VisitorLimits {
 public:
  static constexpr size_t kClickRequestsPerMinute = 60;
  static constexpr size_t kEntriesMax = 65'536;  // per table, at 72 bytes each

  explicit VisitorLimits(Clock* clock, Logger* logger = NullLogger(),
                         size_t entries_max = kEntriesMax);

  // `search_budget` bounds the work of one request with a search key. A rate or a budget of 0 means
  // no limit.
  void Configure(unsigned search_key_rate, std::chrono::milliseconds search_budget,
                 std::vector<net::IpNetwork> trusted_proxies);

  std::chrono::milliseconds search_budget() const { return search_budget_; }
  void CountCostlyRequest() { ++costly_requests_; }
  uint64_t costly_requests() const { return costly_requests_; }

  // Counts all of the searches or none. Tokens are not limited, nor are new clients while the table
  // is full: a flood must not stop all searches.
  bool AdmitSearches(const net::Request& request, size_t count, net::Response* response);
  bool AdmitClickRequest(const net::Request& request, net::Response* response);

  // Who sent the request, as far as trusted proxies tell.
  net::ClientId AddressOf(const net::Request& request);

  // Identifies the clicks of the request's client on one item.
  uint64_t ClickOf(const net::Request& request, std::string_view collection, std::string_view id);
  // Whether the click is to be added. A repeat gets 204.
  bool AdmitClick(uint64_t click, net::Response* response);
  // Lets the client repeat a click that was certainly not stored.
  void ForgetClick(uint64_t click);

  // Clicks that were not counted: repeats, and those that got 429.
  uint64_t repeated_clicks() const { return repeated_clicks_; }
  uint64_t limited_clicks() const { return limited_clicks_; }

 private:
  // Warns, at most once an hour, of a trusted proxy that names no client.
  net::ClientId ClientOf(const net::Request& request) TRIFECTA_REQUIRES(mutex_);

  Clock* const clock_;
  Logger* const logger_;
  std::atomic<uint64_t> repeated_clicks_ = 0, limited_clicks_ = 0, costly_requests_ = 0;
  std::atomic<std::chrono::milliseconds> search_budget_{std::chrono::milliseconds(0)};
  std::atomic<unsigned> search_key_rate_ = 0;
  Mutex mutex_;
  std::chrono::steady_clock::time_point next_warning_ TRIFECTA_GUARDED_BY(mutex_);
  std::vector<net::IpNetwork> trusted_proxies_ TRIFECTA_GUARDED_BY(mutex_);
  WindowCounter searches_ TRIFECTA_GUARDED_BY(mutex_);
  WindowCounter click_requests_ TRIFECTA_GUARDED_BY(mutex_);
  WindowCounter clicks_ TRIFECTA_GUARDED_BY(mutex_);
};

}  // namespace trifecta::daemon
