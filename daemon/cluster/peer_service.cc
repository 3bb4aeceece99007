#include "daemon/cluster/peer_service.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>

#include "daemon/replication/messages.h"
#include "daemon/replication/read_context.h"
#include "daemon/update/update_messages.h"

namespace trifecta::daemon {
namespace {

using replication::Millis;
using replication::Refusal;
using replication::Topology;

// How long a replica waits for the ring document that a coordinator has already: a round trip and a
// sync, with room; the coordinator tries again.
constexpr std::chrono::milliseconds kCatchUpTime{200};
// Messages that wait for the protocol thread while it waits for the disk, with what each takes
// beside its bytes; more are dropped, as the network might. Some ring documents fit, and what a
// thousand nodes send in a minute.
constexpr size_t kQueuedBytesMax = 64 << 20;
constexpr size_t kDeliveryOverhead = 256;
// Once the reads of a request have taken this much, the others are postponed. That bounds the
// response's memory on both nodes, and the time for which large searches hold a connection.
constexpr size_t kTurnBytes = 1 << 20;
constexpr std::chrono::milliseconds kTurnTime{50};

// When to stop a read for a peer. A coordinator stops waiting shortly before its deadline
// (ReadContext::Ask); a refusal that arrives before then tells a slow read from a silent node.
std::chrono::steady_clock::time_point StopTimeOf(const PeerCall& call,
                                                 std::chrono::steady_clock::time_point now) {
  constexpr std::chrono::nanoseconds kMarginMax =
      std::chrono::milliseconds(replication::kAnswerTime * 3 / 2);
  return call.deadline - std::min(kMarginMax, (call.deadline - now) / 3);
}

bool IsBehind(std::string_view reply) { return HasRefusal(reply, Refusal::kBehind); }

}  // namespace

net::NodeId PeerService::cluster() const {
  const replication::ViewPtr view = gate_->view();
  return view == nullptr ? net::NodeId() : view->ring->cluster_id;
}

void PeerService::Deliver(net::ItemKind kind, const net::NodeId& from, std::string_view bytes) {
  const size_t size = bytes.size() + kDeliveryOverhead;
  if (queued_bytes_.fetch_add(size) > kQueuedBytesMax) {
    queued_bytes_.fetch_sub(size);
    return;
  }
  protocol_->Post(
      [this, kind, from, size, message = std::string(bytes)](Topology* topology, Millis now) {
        queued_bytes_.fetch_sub(size);
        topology->Receive(kind, from, message, now);
      });
}

void PeerService::Answer(const net::NodeId& from, std::span<const PeerCall> calls,
                         std::vector<net::PeerAnswer>* answers) {
  // What is for the replica, and where its answers belong.
  std::vector<std::string_view> requests;
  std::vector<size_t> places;
  std::vector<std::chrono::steady_clock::time_point> deadlines;
  deadlines.reserve(calls.size());
  const auto began = std::chrono::steady_clock::now();
  size_t update_bytes = 0;
  // Looked at before each item: those before it may have taken its time, or all the room that the
  // answer has. 1,024 scans fit into 16 KB, and their pages take gigabytes.
  const auto admits = [&](size_t index, size_t reply_bytes) {
    net::PeerAnswer& answer = (*answers)[places[index]];
    const auto now = std::chrono::steady_clock::now();
    if (now >= calls[places[index]].deadline) {
      answer = {true, "the deadline passed before the request was processed"};
    } else if (reply_bytes > 0 && (reply_bytes >= kTurnBytes || now - began >= kTurnTime) &&
               !MayStore(requests[index])) {
      answer = {true, {}};
    } else if (update_bytes + reply_bytes >= net::kPeerAnswerBytesMax) {
      answer = {true, "the combined responses exceed the message size limit; retry"};
    }
    return !answer.refused;
  };
  for (size_t i = 0; i < calls.size(); ++i) {
    if (calls[i].kind != net::ItemKind::kReplica) {
      (*answers)[i] = {true, "unsupported request kind"};
      continue;
    }
    if (leader_ && replication::IsUpdateRequest(calls[i].bytes) && gate_->open()) {
      (*answers)[i].bytes =
          update_bytes < net::kPeerAnswerBytesMax
              ? leader_(calls[i].bytes, StopTimeOf(calls[i], began))
              : replication::EncodeRefusal({Refusal::kUnavailable, 0, "the response is full"});
      update_bytes += (*answers)[i].bytes.size();
      continue;
    }
    requests.push_back(calls[i].bytes);
    places.push_back(i);
    deadlines.push_back(StopTimeOf(calls[i], began));
  }
  if (!gate_->open()) {
    for (const size_t place : places) {
      (*answers)[place].bytes = replication::EncodeRefusal(
          {Refusal::kUnavailable, 0, "the node has not joined its cluster yet"});
    }
    return;
  }

  // Without a slot, every deadline has passed, and `admits` refuses the calls.
  std::optional<WriteSlots::Claim> slot;
  if (std::ranges::any_of(requests, MayStore)) {
    slot.emplace(&write_slots_, std::ranges::max(calls, {}, &PeerCall::deadline).deadline);
  }

  // All under one guard, so that their writes share a sync.
  std::vector<std::string> replies;
  net::Epoch epoch = 0;
  {
    const RingGate::Guard guard = gate_->Enter();
    epoch = guard.view()->ring->epoch;
    replica_(*guard.view(), requests, &replies, admits, deadlines);
  }

  // A coordinator may have a later ring than this node. The guard is gone meanwhile: it would hold
  // up what is waited for.
  if (std::any_of(replies.begin(), replies.end(), IsBehind) && CatchUp(from, epoch)) {
    std::vector<std::string_view> again;
    std::vector<size_t> at;  // in `requests`
    std::vector<std::chrono::steady_clock::time_point> deadlines_again;
    size_t reply_bytes = 0;
    for (size_t i = 0; i < replies.size(); ++i) {
      reply_bytes += replies[i].size();
      if (!IsBehind(replies[i])) continue;
      again.push_back(requests[i]);
      at.push_back(i);
      deadlines_again.push_back(deadlines[i]);
    }
    std::vector<std::string> later;
    const RingGate::Guard guard = gate_->Enter();
    replica_(
        *guard.view(), again, &later,
        [&](size_t i, size_t bytes) { return admits(at[i], reply_bytes + bytes); },
        deadlines_again);
    for (size_t i = 0; i < at.size(); ++i) replies[at[i]] = std::move(later[i]);
  }
  for (size_t i = 0; i < places.size(); ++i) {
    net::PeerAnswer& answer = (*answers)[places[i]];
    if (!answer.refused) answer.bytes = std::move(replies[i]);
  }
}

bool PeerService::CatchUp(const net::NodeId& from, net::Epoch epoch) {
  protocol_->Post(
      [from, epoch](Topology* topology, Millis now) { topology->PullFrom(from, epoch + 1, now); });
  return gate_->WaitForLater(epoch, std::chrono::steady_clock::now() + kCatchUpTime);
}

}  // namespace trifecta::daemon
