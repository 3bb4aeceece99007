// Only waits, so that logic without a thread or a clock can try something again later.
#pragma once

#include <cstdint>
#include <string_view>

#include "daemon/replication/operation.h"

namespace trifecta::replication {

class PauseOperation : public Operation {
 public:
  explicit PauseOperation(Millis until) : until_(until) {}

  void Start(ViewPtr, Millis now, Actions* actions) override { OnTick(now, actions); }
  void OnReply(uint32_t, const Result<std::string_view>&, Millis, Actions*) override {}
  void OnView(ViewPtr, Millis, Actions*) override {}
  void OnTick(Millis now, Actions*) override { has_ended_ |= now >= until_; }
  Millis next_due() const override { return has_ended_ ? kNever : until_; }
  bool answered() const override { return has_ended_; }
  bool done() const override { return has_ended_; }

 private:
  const Millis until_;
  bool has_ended_ = false;
};

}  // namespace trifecta::replication
