#include "daemon/api/in_flight.h"

#include <utility>

namespace trifecta::daemon {

class InFlight::Mark {
 public:
  explicit Mark(InFlight* all) : all_(all) {}
  ~Mark() {
    MutexLock lock(&all_->mutex_);
    if (--all_->count_ == 0) all_->none_.NotifyAll();
  }
  Mark(const Mark&) = delete;
  Mark& operator=(const Mark&) = delete;

 private:
  InFlight* const all_;
};

namespace {

bool IsWaitedFor(net::Lane lane) {
  return lane == net::Lane::kClient || lane == net::Lane::kStream;
}

}  // namespace

std::vector<net::Route> InFlight::Count(std::vector<net::Route> routes) {
  for (net::Route& route : routes) {
    if (!IsWaitedFor(route.lane)) continue;
    route.handler = [this, handler = std::move(route.handler)](const net::Request& request,
                                                               net::Response& response) {
      std::shared_ptr<Mark> mark = TakeMark();
      handler(request, response);
      if (response.stream || response.later) response.held = std::move(mark);
    };
  }
  return routes;
}

std::shared_ptr<InFlight::Mark> InFlight::TakeMark() {
  MutexLock lock(&mutex_);
  std::shared_ptr<Mark> mark = last_.lock();
  if (mark != nullptr) return mark;
  last_ = mark = std::make_shared<Mark>(this);
  ++count_;
  return mark;
}

bool InFlight::WaitForNone(std::chrono::milliseconds most) {
  MutexLock lock(&mutex_);
  const auto end = std::chrono::steady_clock::now() + most;
  while (count_ > 0 && none_.WaitUntil(&mutex_, end)) {
  }
  return count_ == 0;
}

}  // namespace trifecta::daemon
