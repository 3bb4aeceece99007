#include "daemon/replication/partition_comparison.h"

namespace trifecta::replication {

const storage::Page* PartitionComparison::ChangesSince(size_t history) const {
  if (!compared()) return nullptr;
  const std::optional<storage::Page>& changes = reply_.changes[history];
  return changes ? &*changes : nullptr;
}

void PartitionComparison::Start(ViewPtr, Millis, Actions* actions) {
  actions->calls.push_back({1, with_, ItemClass::kRead, Encode(request_), deadline_});
}

void PartitionComparison::OnReply(uint32_t, const Result<std::string_view>& reply, Millis,
                                  Actions*) {
  if (std::exchange(answered_, true) || !reply.ok()) return;
  ReplyHead head;
  if (!Decode(*reply, &head, &reply_).ok()) reply_.changes.clear();
}

void PartitionComparison::OnTick(Millis now, Actions*) {
  if (now >= deadline_) answered_ = true;
}

}  // namespace trifecta::replication
