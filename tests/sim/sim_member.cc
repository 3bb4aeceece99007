#include "tests/sim/sim_member.h"

#include <utility>

#include "net/membership/incarnation.h"
#include "net/ring/ring_register.h"

namespace trifecta::sim {
namespace {

// To write and sync a small file.
constexpr Millis kMemberPersistMax = 20;
// After a full disk.
constexpr Millis kPersistAgain = 1'000;

}  // namespace

SimMember::SimMember(Parts parts, replication::TopologyOptions options)
    : parts_(std::move(parts)),
      topology_(std::move(options), parts_.network->random()->Next(), &outbox_) {}

Status SimMember::Start(const storage::StoreStats& stored) {
  const auto read = [this](std::string_view name) { return parts_.disk->Read(std::string(name)); };
  const replication::SavedState saved{
      read(net::kIncarnationFileName), read(net::RingRegister::kFileName),
      read(replication::PeerMarks::kFileName), stored.words > 0, stored.log_frames};
  TRIFECTA_RETURN_IF_ERROR(topology_.Start(saved, parts_.clock->WallMilliseconds(), now()));
  Pump();
  return Status::Ok();
}

void SimMember::Receive(const SimMessage& message) {
  topology_.Receive(message.kind, parts_.id_of(message.from), message.bytes, now());
  Pump();
}

void SimMember::PullFrom(NodeIndex node, net::Epoch epoch) {
  topology_.PullFrom(parts_.id_of(node), epoch, now());
  Pump();
}

void SimMember::RingInUse(net::Epoch epoch) {
  topology_.RingInUse(epoch, now());
  Pump();
}

void SimMember::StreamDone(net::Epoch session, std::span<const uint32_t> partitions) {
  topology_.StreamDone(session, partitions, now());
  Pump();
}

void SimMember::SetLoads(std::vector<replication::PartitionLoad> loads, uint64_t equal_at,
                         net::Epoch epoch) {
  topology_.SetLoads(std::move(loads), equal_at, epoch, now());
  Pump();
}

Status SimMember::BeginLeave(const net::NodeId& node) {
  Status status = topology_.Propose(replication::LeaveRequest{node}, now());
  Pump();
  return status;
}

uint64_t SimMember::DiskMark() {
  topology_.SetLogFrames(parts_.log_frames(), now());
  Pump();
  return topology_.Mark();
}

void SimMember::Pump() {
  for (const replication::TopologyEvent& event : topology_.TakeEvents()) parts_.take(event);
  net::Outbox outbox = std::exchange(outbox_, {});
  for (net::OutgoingMessage& message : outbox.messages) Send(std::move(message));
  for (const net::PersistRequest& request : outbox.persists) Persist(request);
  ScheduleWake();
}

// A machine that is up, but not the process, refuses the connection.
void SimMember::Send(net::OutgoingMessage message) {
  const auto target = parts_.network->Listener(message.address);
  const bool refused =
      target && !parts_.network->running(*target) && !parts_.network->is_cut(parts_.node, *target);
  if (refused) {
    parts_.network->After(parts_.node, 1, [this, address = message.address] {
      topology_.OnRefused(address, now());
      Pump();
    });
  }
  parts_.network->Send(parts_.node, message.address, message.kind, std::move(message.bytes));
}

void SimMember::Persist(const net::PersistRequest& request) {
  const Millis delay = 1 + parts_.network->random()->Below(kMemberPersistMax);
  parts_.network->After(parts_.node, delay, [this, request] {
    // A later one of the same name may have been faster.
    uint64_t& newest = persisted_[request.name];
    if (newest < request.token) {
      const Status status = parts_.disk->Replace(request.name, request.bytes);
      if (!parts_.survived()) return;
      if (!status.ok()) {
        parts_.network->After(parts_.node, kPersistAgain, [this, request] { Persist(request); });
        return;
      }
      newest = request.token;
    }
    topology_.OnPersisted(request.name, request.token, now());
    Pump();
  });
}

void SimMember::ScheduleWake() {
  const Millis due = topology_.next_due();
  if (due >= wake_at_) return;
  wake_at_ = due;
  parts_.network->After(parts_.node, due > now() ? due - now() : 0, [this, due] {
    if (wake_at_ == due) Wake();
  });
}

void SimMember::Wake() {
  wake_at_ = replication::kNever;
  topology_.SetClock(parts_.clock->WallMilliseconds(), now());
  topology_.SetLogFrames(parts_.log_frames(), now());
  topology_.Tick(now());
  Pump();
}

}  // namespace trifecta::sim
