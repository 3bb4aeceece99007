// Asks a replica what it holds beyond another one, whose recent digests are given.
#pragma once

#include <string_view>
#include <utility>
#include <vector>

#include "daemon/replication/messages.h"
#include "daemon/replication/operation.h"

namespace trifecta::replication {

class PartitionComparison : public Operation {
 public:
  // `histories` is not empty. It is answered at `deadline` at the latest.
  PartitionComparison(NodeNumber with, std::vector<DigestHistory> histories, Millis deadline)
      : with_(with), request_{std::move(histories)}, deadline_(deadline) {}

  // Once answered: the replica has replied.
  bool compared() const { return reply_.changes.size() == request_.histories.size(); }
  // Once answered: the entries that it may hold beyond the history of this index. Null: unknown.
  const storage::Page* ChangesSince(size_t history) const;

  void Start(ViewPtr view, Millis now, Actions* actions) override;
  void OnReply(uint32_t id, const Result<std::string_view>& reply, Millis now,
               Actions* actions) override;
  void OnView(ViewPtr, Millis, Actions*) override {}
  void OnTick(Millis now, Actions* actions) override;
  Millis next_due() const override { return answered_ ? kNever : deadline_; }
  bool answered() const override { return answered_; }
  bool done() const override { return answered_; }

 private:
  const NodeNumber with_;
  const ChangesRequest request_;
  const Millis deadline_;
  ChangesReply reply_;
  bool answered_ = false;
};

}  // namespace trifecta::replication
