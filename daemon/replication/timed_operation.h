// An operation that ends at a given time, unless a subclass finishes earlier. By itself it is a
// pause.
#pragma once

#include <utility>

#include "daemon/replication/operation.h"

namespace trifecta::replication {

class TimedOperation : public Operation {
 public:
  explicit TimedOperation(Millis end) : end_(end) {}

  // kUnavailable if the time ran out.
  const Status& status() const { return status_; }

  void Start(ViewPtr, Millis, Actions*) override {}
  void OnReply(uint32_t, const Result<std::string_view>&, Millis, Actions*) override {}
  void OnTick(Millis now, Actions*) override {
    if (now >= end_) Finish({StatusCode::kUnavailable, "timed out waiting for other nodes"});
  }
  Millis next_due() const override { return done_ ? kNever : end_; }
  bool done() const final { return done_; }

 protected:
  Millis end() const { return end_; }
  // Only the first call counts.
  void Finish(Status status) {
    if (!std::exchange(done_, true)) status_ = std::move(status);
  }

 private:
  const Millis end_;
  Status status_{StatusCode::kCancelled, "no response"};
  bool done_ = false;
};

}  // namespace trifecta::replication
