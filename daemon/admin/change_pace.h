// How far the change of owners under way has come, and how long it still takes, by what this node
// has seen of it. The ring document has no time in it: it names only what is still to move.
#pragma once

#include <optional>

#include "net/node.h"
#include "net/ring/ring.h"

namespace trifecta::daemon {

// Whether new owners still have to fetch what the partition holds.
bool IsToMove(const net::Partition& partition);

struct ChangeProgress {
  double done_ratio = 0;                 // of the bytes to move, since this node saw the change
  std::optional<net::Millis> left = {};  // nothing: too little has moved to tell
};

// Not for several threads at once.
class ChangePace {
 public:
  // Takes note of a ring document that came into force at `now`.
  void OnRing(const net::Ring& ring, net::Millis now);
  // Nothing where no change is under way in the ring that was noted last.
  std::optional<ChangeProgress> At(net::Millis now) const;

 private:
  net::Epoch session_ = 0;  // of the change, as RingChange has it; 0: none is under way
  net::Millis begun_ = 0;
  net::Millis moved_ = 0;  // when something had moved last
  uint64_t bytes_ = 0;     // that were to be moved then
  uint64_t left_ = 0;
};

}  // namespace trifecta::daemon
