// Keeps a node out of quorums that was put back to an earlier time with its memory: a machine that
// is resumed from a snapshot, or after a copy of it has run. Such a node does not start, so it does
// not ask how far it was (daemon/topology/peer_marks.h), and its clock need not show a gap.
//
// Each request and each answer between nodes therefore says how far the sender knows that the
// receiver was. A node that reads more there than it has neither carries the request out nor uses
// the answer, until it has noted that its words are missing. A quorum needs a message between two
// nodes, so none counts the old words where the other node knows better.
//
// Any thread.
#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <string_view>

#include "net/node.h"
#include "storage/base/mutex.h"

namespace trifecta::net {

class MarkFence {
 public:
  // Why an item fails at the fence.
  static constexpr std::string_view kRefusal =
      "a node was rolled back to an earlier state and is missing writes that it acknowledged";

  // How far this node is. Call it before others are told. One thread calls this and Lift.
  void SetOwn(uint64_t mark) {
    if (mark > own_.load()) own_.store(mark);
  }
  // This node has noted that it is an older copy. It has to talk to the others to get its words.
  void Lift() { own_.store(UINT64_MAX); }
  // False: this node was further than it is, if another node knows `mark` of it.
  bool Admits(uint64_t mark) const { return mark <= own_.load(); }

  // How far the other nodes were.
  void SetOthers(std::map<NodeId, uint64_t> marks) {
    MutexLock lock(&mutex_);
    others_.swap(marks);
  }
  // 0: not known.
  uint64_t Of(const NodeId& node) const {
    MutexLock lock(&mutex_);
    const auto found = others_.find(node);
    return found == others_.end() ? 0 : found->second;
  }

 private:
  std::atomic<uint64_t> own_ = 0;
  mutable Mutex mutex_;
  std::map<NodeId, uint64_t> others_ TRIFECTA_GUARDED_BY(mutex_);
};

}  // namespace trifecta::net
