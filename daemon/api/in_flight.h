// The clients' requests that are being answered, counted, so that a stop can wait for them.
#pragma once

#include <chrono>
#include <cstddef>
#include <memory>
#include <vector>

#include "net/http/http.h"
#include "storage/base/mutex.h"

namespace trifecta::daemon {

// Any thread. Outlives the routes it counts.
class InFlight {
 public:
  // The routes, each counting its requests from the handler's start until the answer, streamed and
  // late ones included, has been given. Only clients' requests count: nobody waits for a probe, and
  // peers, which never stop asking, are told to ask others (Cluster::SayGoodbye).
  std::vector<net::Route> Count(std::vector<net::Route> routes);

  // Waits until no request is under way; false when there still is one after `most`.
  bool WaitForNone(std::chrono::milliseconds most);

 private:
  // Counts a request for as long as the result lives.
  std::shared_ptr<const void> TakeMark();

  Mutex mutex_;
  Condition none_;
  size_t count_ TRIFECTA_GUARDED_BY(mutex_) = 0;  // marks
};

}  // namespace trifecta::daemon
