#include "daemon/repair/entry_write.h"

#include <algorithm>
#include <utility>

#include "storage/base/text.h"

namespace trifecta::replication {

void EntryWrite::Start(ViewPtr view, Millis now, Actions* actions) {
  std::map<uint32_t, std::vector<Entry>> by_partition;
  for (size_t i = 0; i < page_.size(); ++i) {
    const auto partition = view->PartitionOfWord(page_.word(i));
    by_partition[partition].push_back(page_.entry(i));
  }
  std::map<NodeNumber, WriteRequest> requests;
  std::map<NodeNumber, Partitions> asked;
  for (const auto& [index, entries] : by_partition) {
    const net::Partition& partition = view->partition(index);
    const WriteQuorum quorum(*view, partition, Consistency::kQuorum);
    for (const WriteQuorum::Owner& owner : quorum.owners()) {
      if (owner.state != WriteQuorum::State::kWaiting) continue;
      WriteRequest& request = requests[owner.node];
      request.fences.push_back({index, partition.changed});
      request.entries.insert(request.entries.end(), entries.begin(), entries.end());
      asked[owner.node].push_back(index);
    }
    quorums_.emplace(index, quorum);
  }
  last_failure_ = "too few replicas are up";
  for (const auto& [node, request] : requests) {
    calls_.Send(node, Encode(request), std::move(asked[node]), now + kEntryWritePatience, actions);
  }
  Judge();
}

void EntryWrite::OnReply(uint32_t id, const Result<std::string_view>& reply, Millis /*now*/,
                         Actions* actions) {
  const auto pending = calls_.Take(id);
  if (done_ || !pending) return;
  ReplyHead head;
  WriteReply outcomes;
  const Status status = reply.ok() ? Decode(*reply, &head, &outcomes) : reply.status();
  const bool stored = status.ok() && head.refusal == Refusal::kNone;
  if (!stored) {
    last_failure_ =
        StrCat("node ", pending->node, ": ", status.ok() ? head.text : status.message());
  }
  if (head.refusal == Refusal::kStale) {
    actions->pull_from = pending->node;
    actions->pull_epoch = head.epoch;
  }
  Note(pending->node, pending->task,
       stored ? WriteQuorum::State::kStored : WriteQuorum::State::kFailed);
  Judge();
}

void EntryWrite::OnTick(Millis now, Actions* /*actions*/) {
  if (done_) return;
  for (const auto& overdue : calls_.TakeOverdue(now)) {
    last_failure_ = StrCat("node ", overdue.node, " is too slow");
    Note(overdue.node, overdue.task, WriteQuorum::State::kFailed);
  }
  Judge();
}

void EntryWrite::Note(NodeNumber node, const Partitions& partitions, WriteQuorum::State state) {
  for (const uint32_t partition : partitions) quorums_.at(partition).Set(node, state);
}

void EntryWrite::Judge() {
  const auto is_reached = [](const auto& one) { return one.second.reached(); };
  const auto is_reachable = [](const auto& one) { return one.second.reachable(); };
  if (!std::all_of(quorums_.begin(), quorums_.end(), is_reachable)) {
    status_ = {StatusCode::kUnavailable, last_failure_};
  } else if (!std::all_of(quorums_.begin(), quorums_.end(), is_reached)) {
    return;
  }
  done_ = true;
  calls_.DropAll();
}

}  // namespace trifecta::replication
