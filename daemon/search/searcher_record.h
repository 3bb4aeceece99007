// How other nodes have recently done as the searchers of a SetSearch.
#pragma once

#include <algorithm>
#include <map>
#include <vector>

#include "daemon/search/round_trips.h"
#include "daemon/search/set_cover.h"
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

  // CoverBySets, without the avoided nodes if that is possible.
  std::vector<SearchShare> Cover(const ViewPtr& view, const std::vector<uint32_t>& partitions,
                                 Millis now) {
    std::vector<NodeNumber> avoided;
    const MutexLock lock(&mutex_);
    for (const auto& [node, until] : avoided_until_) {
      if (now < until) avoided.push_back(node);
    }
    if (view != last_.view || partitions != last_.partitions || avoided != last_.avoided) {
      last_ = {view, partitions, avoided, CoverBySets(*view, partitions, avoided)};
      if (last_.shares.empty()) last_.shares = CoverBySets(*view, partitions, {});
    }
    return last_.shares;
  }

 private:
  // All searches of a collection of items have the same one.
  struct LastCover {
    ViewPtr view;
    std::vector<uint32_t> partitions;
    std::vector<NodeNumber> avoided;
    std::vector<SearchShare> shares;
  };

  Mutex mutex_;
  LastCover last_ TRIFECTA_GUARDED_BY(mutex_);
  std::map<NodeNumber, RoundTrips> round_trips_ TRIFECTA_GUARDED_BY(mutex_);
  std::map<NodeNumber, Millis> avoided_until_ TRIFECTA_GUARDED_BY(mutex_);
};

}  // namespace trifecta::replication
