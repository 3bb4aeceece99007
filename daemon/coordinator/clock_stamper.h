// Stamps versions by the node's hybrid logical clock.
#pragma once

#include "daemon/coordinator/hybrid_clock.h"
#include "daemon/replication/stamper.h"
#include "daemon/topology/cluster_time.h"
#include "net/node.h"
#include "storage/base/logger.h"
#include "storage/base/text.h"

namespace trifecta::daemon {

// Any thread may call any method.
class ClockStamper : public replication::Stamper {
 public:
  // `number` is the node's. The pointers outlive the stamper. `time`, which `clock` reads, may be
  // null.
  ClockStamper(HybridClock* clock, net::NodeNumber number, Logger* logger,
               const replication::ClusterTime* time = nullptr)
      : clock_(clock), number_(number), logger_(logger), time_(time) {}

  Result<Version> Stamp() override {
    const Result<uint64_t> time = clock_->Now();
    if (!time.ok()) return time.status();
    return Version{*time, number_};
  }

  void Observe(const Version& version) override {
    if (clock_->Observe(version.time)) return;
    logger_->Warning(StrCat("ignoring a version from node ", version.node, ": its timestamp, ",
                            version.time, ", is out of range"));
  }

  int64_t AheadOfTime(const Version& version) override { return clock_->AheadOfWall(version.time); }
  bool AwaitsPeerClock() const override { return time_ != nullptr && time_->awaits_peer(); }

 private:
  HybridClock* const clock_;
  const net::NodeNumber number_;
  Logger* const logger_;
  const replication::ClusterTime* const time_;
};

}  // namespace trifecta::daemon
