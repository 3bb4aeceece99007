// Gives the versions of a node's writes: its hybrid logical clock with its number.
#pragma once

#include "storage/base/entry.h"
#include "storage/base/status.h"

namespace trifecta::replication {

// A failed write waits at most this many milliseconds for the time to pass its version.
inline constexpr uint64_t kVersionWaitMax = 10'000;

class Stamper {
 public:
  virtual ~Stamper() = default;
  // Greater than every version given or observed before, and never given again, also not after
  // kill -9.
  virtual Result<Version> Stamp() = 0;
  // From now on versions are greater than `version`, which another node gave.
  virtual void Observe(const Version& version) = 0;
  // By how many milliseconds `version` is ahead of the cluster time. Without a clock, every version
  // is long past.
  virtual int64_t AheadOfTime(const Version& /*version*/) { return INT32_MIN; }
  // Whether the time is still that of this machine's clock alone, which may be far ahead.
  virtual bool AwaitsPeerClock() const { return false; }
};

}  // namespace trifecta::replication
