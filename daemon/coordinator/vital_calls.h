// The calls of one operation that no other node can answer (Call::vital), and when they are given
// up. A node that hangs leaves its connections open: without this such a call would wait until its
// deadline, and all that are queued behind its operation with it, though another node has long
// taken the dead one's place. Pure: views and time in.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "daemon/replication/operation.h"

namespace trifecta::daemon {

class VitalCalls {
 public:
  // A node that drains or stops is not live either, but still answers what it was asked.
  static constexpr net::Millis kPatience = 1'000;

  // Call OnView next: the node may be dead already.
  void Add(uint32_t id, net::NodeNumber to) { calls_.push_back({id, to}); }

  void OnView(const replication::ClusterView& view, net::Millis now) {
    for (Vital& call : calls_) {
      if (call.ended) continue;
      call.due = view.IsLive(call.to) ? replication::kNever : std::min(call.due, now + kPatience);
    }
  }

  // Any call has its reply, or is given up. False: it has had one, so this one is to be dropped.
  bool End(uint32_t id) {
    const auto call = std::ranges::find(calls_, id, &Vital::id);
    if (call == calls_.end()) return true;
    call->due = replication::kNever;
    return !std::exchange(call->ended, true);
  }

  // A call that is to be given up now.
  std::optional<uint32_t> Overdue(net::Millis now) const {
    const auto call =
        std::ranges::find_if(calls_, [now](const Vital& one) { return one.due <= now; });
    return call == calls_.end() ? std::nullopt : std::optional(call->id);
  }
  // When the next one is; kNever while the nodes are live.
  net::Millis next_due() const {
    return calls_.empty() ? replication::kNever : std::ranges::min(calls_, {}, &Vital::due).due;
  }

 private:
  struct Vital {
    uint32_t id = 0;
    net::NodeNumber to = net::kNoNodeNumber;
    net::Millis due = replication::kNever;
    bool ended = false;
  };
  std::vector<Vital> calls_;
};

}  // namespace trifecta::daemon
