#include "daemon/replication/status_operation.h"

#include <utility>

namespace trifecta::replication {

void StatusOperation::Start(ViewPtr view, Millis, Actions* actions) {
  for (const NodeView& node : view->nodes) {
    if (!node.live) continue;
    actions->calls.push_back({node.number, node.number, ItemClass::kRead, request_, end()});
    ++waiting_;
  }
  if (waiting_ == 0) Finish(Status::Ok());
}

void StatusOperation::OnReply(uint32_t id, const Result<std::string_view>& reply, Millis,
                              Actions*) {
  if (done()) return;
  if (--waiting_ == 0) Finish(Status::Ok());
  if (!reply.ok()) return;
  ReplyHead head;
  StatusReply status;
  if (!Decode(*reply, &head, &status).ok() || head.refusal != Refusal::kNone) return;
  replies_[static_cast<NodeNumber>(id)] = std::move(status);
}

}  // namespace trifecta::replication
