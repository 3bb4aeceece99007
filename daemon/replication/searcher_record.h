// How other nodes have recently done as the searchers of a SetSearch.
#pragma once

#include <algorithm>
#include <map>
#include <vector>

#include "daemon/replication/round_trips.h"
#include "storage/base/mutex.h"

namespace trifecta::replication {

// A searcher is never late before this time, since some searches take far longer than most.
inline constexpr Millis kSearcherPatience = 60;

// Thread-safe.
class SearcherRecord {
 public:
  void NoteReply(NodeNumber node, Millis time) {
    const MutexLock lock(&mutex_);
    round_trips_[node].Note(time);
  }
  Millis PatienceFor(NodeNumber node) {
    const MutexLock lock(&mutex_);
    return std::max(kSearcherPatience, round_trips_[node].patience());
  }

  // The node was late, or has failed.
  void Avoid(NodeNumber node, Millis now) {
    constexpr Millis kAvoidTime = 200;
    const MutexLock lock(&mutex_);
    avoided_until_[node] = now + kAvoidTime;
  }
  std::vector<NodeNumber> Avoided(Millis now) {
    std::vector<NodeNumber> nodes;
    const MutexLock lock(&mutex_);
    for (const auto& [node, until] : avoided_until_) {
      if (now < until) nodes.push_back(node);
    }
    return nodes;
  }

 private:
  Mutex mutex_;
  std::map<NodeNumber, RoundTrips> round_trips_ TRIFECTA_GUARDED_BY(mutex_);
  std::map<NodeNumber, Millis> avoided_until_ TRIFECTA_GUARDED_BY(mutex_);
};

}  // namespace trifecta::replication
