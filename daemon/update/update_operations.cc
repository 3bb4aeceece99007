#include "daemon/update/update_operations.h"

#include <algorithm>
#include <tuple>

#include "storage/base/text.h"

namespace trifecta::replication {
namespace {

void PullLaterRing(NodeNumber from, const ReplyHead& head, net::Epoch own, Actions* actions) {
  if (head.epoch <= own) return;
  actions->pull_from = from;
  actions->pull_epoch = head.epoch;
}

}  // namespace

BallotOperation::BallotOperation(ViewPtr view, BallotRequest request, Millis deadline)
    : TimedOperation(deadline), view_(std::move(view)), request_(std::move(request)) {}

void BallotOperation::Start(ViewPtr /*view*/, Millis /*now*/, Actions* actions) {
  const std::string request = Encode(request_);
  for (const NodeNumber node : net::PreferenceList(partition())) {
    if (!view_->IsLive(node)) continue;
    not_failed_.push_back(node);
    actions->calls.push_back({node, node, ItemClass::kRead, request, end()});
  }
  Judge("too many are down");
}

void BallotOperation::OnReply(uint32_t id, const Result<std::string_view>& reply, Millis /*now*/,
                              Actions* actions) {
  if (done()) return;
  const auto node = static_cast<NodeNumber>(id);
  ReplyHead head;
  Ballot promise;
  const Status status = reply.ok() ? Decode(*reply, &head, &promise) : reply.status();
  PullLaterRing(node, head, view_->ring->epoch, actions);
  if (status.ok() && head.refusal == Refusal::kNone) {
    granted_.push_back(node);
    highest_ = std::max(highest_, head.promised);
    if (std::tie(promise.number, promise.leader) > std::tie(latest_.number, latest_.leader)) {
      latest_ = promise;
    }
  } else {
    std::erase(not_failed_, node);
    // Starting over is quicker than waiting for a replica that may be paused.
    if (head.refusal == Refusal::kNotAdding) not_failed_.clear();
  }
  Judge(StrCat("node ", node, ": ", status.ok() ? head.text : status.message()));
}

bool BallotOperation::IsQuorum(const std::vector<NodeNumber>& nodes) const {
  const auto suffices = [&](std::span<const NodeNumber> list) {
    const auto count = static_cast<size_t>(
        std::ranges::count_if(list, [&](NodeNumber node) { return net::Contains(nodes, node); }));
    return list.empty() || count >= std::max(net::Majority(list.size()),
                                             view_->ReadsNeeded(list.size(), Consistency::kQuorum));
  };
  const net::OwnerSets owners = net::OwnersFor(partition());
  return suffices(owners.write) && suffices(owners.also_write);
}

void BallotOperation::Judge(std::string_view last_failure) {
  if (IsQuorum(granted_)) return Finish(Status::Ok());
  if (IsQuorum(not_failed_)) return;
  Finish({StatusCode::kUnavailable,
          StrCat("no quorum of replicas accepts updates (", last_failure, ")")});
}

void ForwardOperation::Start(ViewPtr view, Millis now, Actions* actions) {
  epoch_ = view->ring->epoch;
  if (const NodeView* const node = view->Find(leader_)) address_ = node->address;
  ping_at_ = now + kLeaderPingDelay;
  actions->calls.push_back({.to = leader_,
                            .item_class = ItemClass::kUpdate,
                            .request = std::move(request_),
                            .deadline = end(),
                            .once = true,
                            .vital = true});
}

void ForwardOperation::OnTick(Millis now, Actions* actions) {
  TimedOperation::OnTick(now, actions);
  if (done() || now < ping_at_) return;
  ping_at_ = kNever;
  actions->calls.push_back(
      {++pings_, leader_, ItemClass::kRead, EncodeStatusRequest(), now + kLeaderPatience});
}

void ForwardOperation::OnReply(uint32_t id, const Result<std::string_view>& reply, Millis now,
                               Actions* actions) {
  if (done()) return;
  if (id != 0 && reply.ok()) {
    ping_at_ = now + kLeaderPingDelay;
    return;
  }
  ReplyHead head;
  Status status = reply.ok() ? Decode(*reply, &head, &reply_) : reply.status();
  PullLaterRing(leader_, head, epoch_, actions);
  if (status.ok() && head.refusal != Refusal::kNone) {
    status = {StatusCode::kUnreachable, head.text};
  } else if (status.ok() && reply_.status.ok() &&
             (reply_.results.size() < count_min_ || reply_.results.size() > count_)) {
    status = {StatusCode::kDataDamaged, "the reply does not match the request"};
  }
  if (status.ok()) return Finish(status);
  const Status failure(StatusCode::kUnavailable,
                       StrCat("node ", address_, ", which applies the update: ", status.message()));
  const bool is_unsent = id == 0 && status.code() == StatusCode::kUnreachable;
  Finish(is_unsent ? failure.WithNothingDone() : failure);
}

}  // namespace trifecta::replication
