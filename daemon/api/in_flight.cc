#include "daemon/api/in_flight.h"

#include <utility>

namespace trifecta::daemon {

std::vector<net::Route> InFlight::Count(std::vector<net::Route> routes) {
  for (net::Route& route : routes) {
    if (route.lane != net::Lane::kClient && route.lane != net::Lane::kStream) continue;
    route.handler = [this, handler = std::move(route.handler)](const net::Request& request,
                                                               net::Response& response) {
      std::shared_ptr<const void> mark = TakeMark();
      handler(request, response);
      if (response.stream || response.later) response.held = std::move(mark);
    };
  }
  return routes;
}

std::shared_ptr<const void> InFlight::TakeMark() {
  {
    MutexLock lock(&mutex_);
    ++count_;
  }
  return {this, [this](const void*) {
            MutexLock lock(&mutex_);
            if (--count_ == 0) none_.NotifyAll();
          }};
}

bool InFlight::WaitForNone(std::chrono::milliseconds most) {
  MutexLock lock(&mutex_);
  const auto end = std::chrono::steady_clock::now() + most;
  while (count_ > 0 && none_.WaitUntil(&mutex_, end)) {
  }
  return count_ == 0;
}

}  // namespace trifecta::daemon
