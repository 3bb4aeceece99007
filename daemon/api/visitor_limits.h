// The rate limits per client address: on searches with keys, and on clicks. Each node counts alone.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "daemon/api/window_counter.h"
#include "net/client_address.h"
#include "net/http/http.h"
#include "storage/base/clock.h"
#include "storage/base/mutex.h"

namespace trifecta::daemon {

// Thread-safe. A method that returns false has set the response.
class VisitorLimits {
 public:
  static constexpr size_t kClickRequestsPerMinute = 60;
  static constexpr size_t kEntriesMax = 65'536;  // per table, at 72 bytes each

  explicit VisitorLimits(Clock* clock, size_t entries_max = kEntriesMax);

  // A rate of 0 means no limit.
  void Configure(unsigned search_key_rate, std::vector<net::IpNetwork> trusted_proxies);

  // Counts all of the searches or none. Tokens are not limited, nor are new clients while the table
  // is full: a flood must not stop all searches.
  bool AdmitSearches(const net::Request& request, size_t count, net::Response* response);
  bool AdmitClickRequest(const net::Request& request, net::Response* response);

  // Identifies the clicks of the request's client on one item.
  uint64_t ClickOf(const net::Request& request, std::string_view collection, std::string_view id);
  // Whether the click is to be added. A repeat gets 204.
  bool AdmitClick(uint64_t click, net::Response* response);
  // Lets the client repeat a click that was certainly not stored.
  void ForgetClick(uint64_t click);

 private:
  net::ClientId ClientOf(const net::Request& request) const TRIFECTA_REQUIRES(mutex_);

  Clock* const clock_;
  std::atomic<unsigned> search_key_rate_ = 0;
  Mutex mutex_;
  std::vector<net::IpNetwork> trusted_proxies_ TRIFECTA_GUARDED_BY(mutex_);
  WindowCounter searches_ TRIFECTA_GUARDED_BY(mutex_);
  WindowCounter click_requests_ TRIFECTA_GUARDED_BY(mutex_);
  WindowCounter clicks_ TRIFECTA_GUARDED_BY(mutex_);
};

}  // namespace trifecta::daemon
