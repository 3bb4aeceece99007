// One request to one node, as an operation. It fetches the node's ring if that is refused as stale.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "daemon/replication/message_fields.h"
#include "daemon/replication/timed_operation.h"
#include "net/request_trace.h"

namespace trifecta::replication {

// As OperationRunner::RunAsync.
using StartOperation =
    std::function<void(const std::shared_ptr<Operation>& operation, std::function<void()> answered,
                       net::RequestTrace* trace)>;

// Its status is kTimeout if the node was silent. A refusal is kUnavailable.
class SingleCall : public TimedOperation {
 public:
  // `timeout_message` is a literal.
  SingleCall(NodeNumber to, ItemClass item_class, std::string request, Millis deadline,
             const char* timeout_message = "no response in time")
      : TimedOperation(deadline),
        to_(to),
        item_class_(item_class),
        timeout_message_(timeout_message),
        bytes_(std::move(request)) {}

  Refusal refusal() const { return head_.refusal; }
  // If the status is ok.
  std::string_view reply() const { return bytes_; }

  void Start(ViewPtr, Millis, Actions* actions) override {
    actions->calls.push_back({1, to_, item_class_, std::exchange(bytes_, {}), end()});
  }
  void OnReply(uint32_t, const Result<std::string_view>& reply, Millis, Actions* actions) override {
    if (done()) return;
    const Status status = reply.ok() ? ReadReplyHead(*reply, &head_).status() : reply.status();
    if (!status.ok()) return Finish(status);
    bytes_ = *reply;
    Finish(head_.refusal == Refusal::kNone ? status : Status(StatusCode::kUnavailable, head_.text));
    if (head_.refusal != Refusal::kStale) return;
    actions->pull_from = to_;
    actions->pull_epoch = head_.epoch;
  }
  void OnTick(Millis now, Actions*) override {
    if (now >= end()) Finish({StatusCode::kTimeout, timeout_message_});
  }

 private:
  const NodeNumber to_;
  const ItemClass item_class_;
  const char* const timeout_message_;
  std::string bytes_;  // the request, and then the reply
  ReplyHead head_;
};

}  // namespace trifecta::replication
