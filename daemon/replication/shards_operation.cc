#include "daemon/replication/shards_operation.h"

#include <utility>

namespace trifecta::replication {

void ShardsOperation::Start(ViewPtr, Millis, Actions* actions) {
  actions->calls.push_back({1, node_, ItemClass::kRead, EncodeShardsRequest(), deadline_});
}

void ShardsOperation::OnReply(uint32_t, const Result<std::string_view>& reply, Millis, Actions*) {
  if (answered_) return;
  answered_ = true;
  ReplyHead head;
  status_ = reply.ok() ? Decode(*reply, &head, &reply_) : reply.status();
  if (status_.ok() && head.refusal != Refusal::kNone) {
    status_ = {StatusCode::kUnavailable, std::move(head.text)};
  }
}

void ShardsOperation::OnTick(Millis now, Actions*) {
  if (answered_ || now < deadline_) return;
  answered_ = true;
  status_ = {StatusCode::kTimeout, "the node did not list its key prefixes in time"};
}

}  // namespace trifecta::replication
