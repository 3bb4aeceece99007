// Asks every live member what it knows of itself: for cluster-status. Nodes that do not answer
// until the deadline are left out.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <string_view>

#include "daemon/replication/messages.h"
#include "daemon/replication/timed_operation.h"

namespace trifecta::replication {

class StatusOperation : public TimedOperation {
 public:
  // See EncodeStatusRequest.
  explicit StatusOperation(Millis deadline, bool resumes_expiry = false)
      : TimedOperation(deadline), request_(EncodeStatusRequest(resumes_expiry)) {}

  void Start(ViewPtr view, Millis now, Actions* actions) override;
  void OnReply(uint32_t id, const Result<std::string_view>& reply, Millis now,
               Actions* actions) override;

  // By node; final once answered.
  const std::map<NodeNumber, StatusReply>& replies() const { return replies_; }

 private:
  const std::string request_;
  size_t waiting_ = 0;
  std::map<NodeNumber, StatusReply> replies_;
};

}  // namespace trifecta::replication
