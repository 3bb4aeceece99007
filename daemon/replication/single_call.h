// One request to one node, as an operation. It fetches the node's ring if that is refused as stale.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "daemon/replication/message_fields.h"
#include "daemon/replication/operation.h"
#include "net/request_trace.h"

namespace trifecta::replication {

// As OperationRunner::RunAsync.
using StartOperation =
    std::function<void(const std::shared_ptr<Operation>& operation, std::function<void()> answered,
                       net::RequestTrace* trace)>;

class SingleCall : public Operation {
 public:
  SingleCall(NodeNumber to, ItemClass item_class, std::string request, Millis deadline)
      : to_(to), item_class_(item_class), deadline_(deadline), bytes_(std::move(request)) {}

  // kTimeout if the node was silent. A refusal is kUnavailable.
  const Status& status() const { return status_; }
  Refusal refusal() const { return head_.refusal; }
  // If the status is ok.
  std::string_view reply() const { return bytes_; }

  void Start(ViewPtr, Millis, Actions* actions) override {
    actions->calls.push_back({1, to_, item_class_, std::exchange(bytes_, {}), deadline_});
  }
  void OnReply(uint32_t, const Result<std::string_view>& reply, Millis, Actions* actions) override {
    if (std::exchange(answered_, true)) return;
    status_ = reply.ok() ? ReadReplyHead(*reply, &head_).status() : reply.status();
    if (!status_.ok()) return;
    bytes_ = *reply;
    if (head_.refusal != Refusal::kNone) status_ = {StatusCode::kUnavailable, head_.text};
    if (head_.refusal != Refusal::kStale) return;
    actions->pull_from = to_;
    actions->pull_epoch = head_.epoch;
  }
  void OnView(ViewPtr, Millis, Actions*) override {}
  void OnTick(Millis now, Actions* actions) override {
    if (now >= deadline_)
      OnReply(1, Status(StatusCode::kTimeout, "no response in time"), now, actions);
  }
  Millis next_due() const override { return answered_ ? kNever : deadline_; }
  bool answered() const override { return answered_; }
  bool done() const override { return answered_; }

 private:
  const NodeNumber to_;
  const ItemClass item_class_;
  const Millis deadline_;
  std::string bytes_;  // the request, and then the reply
  ReplyHead head_;
  Status status_{StatusCode::kCancelled, "no response"};
  bool answered_ = false;
};

}  // namespace trifecta::replication
