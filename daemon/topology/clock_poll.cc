#include "daemon/topology/clock_poll.h"

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "storage/base/text.h"

namespace trifecta::replication {
namespace {

constexpr size_t kTimekeepersMax = 5;
// A timekeeper gets about this many polls per interval, however large the cluster is.
constexpr size_t kClockPollsPerInterval = 20;

}  // namespace

void ClockPoll::OnRing(net::RingPtr ring, Millis now) {
  const net::Member* const own = ring->Find(options_.self);
  if (options_.time == nullptr || own == nullptr) return;
  self_ = own->number;
  const net::RingPtr before = std::exchange(ring_, std::move(ring));
  if (!before) first_ends_ = now + options_.interval;
  if (!before || before->members.size() != ring_->members.size()) Begin(now);
}

bool ClockPoll::awaits_first(Millis now) const {
  return now < first_ends_ && !silent_.empty() && options_.time->trust() != TimeTrust::kAgreed;
}

void ClockPoll::Tick(Millis now) {
  if (!ring_) return;
  const OffsetRange machine = options_.time->ReadMachine();
  if (machine.least > machine_.most + kClusterTimeError ||
      machine.most < machine_.least - kClusterTimeError) {
    due_ = now;
  }
  if (now < due_) return;
  greeted_.clear();
  Begin(now);
}

std::vector<const net::Member*> ClockPoll::Timekeepers() const {
  std::vector<const net::Member*> members;
  for (const net::Member& member : ring_->members) {
    if (member.is_replica()) members.push_back(&member);
  }
  std::stable_partition(members.begin(), members.end(), [this](const net::Member* member) {
    return directory_.IsLive(member->id);
  });
  // An even number of clocks has no single median.
  members.resize(
      std::min(members.size(), members.size() < kTimekeepersMax ? kClocksMin : kTimekeepersMax));
  return members;
}

void ClockPoll::Begin(Millis now) {
  ClusterTime& time = *options_.time;
  const std::vector<const net::Member*> timekeepers = Timekeepers();
  began_ = time.BootMilliseconds();
  machine_ = time.ReadMachine();
  polled_ = timekeepers.size();
  silent_.clear();
  votes_.clear();
  for (const net::Member* const member : timekeepers) Ask(*member);
  CountVotes();
  const size_t intervals =
      time.trust() == TimeTrust::kAgreed ? 2 + gossip_.live_count() / kClockPollsPerInterval : 1;
  due_ = now + intervals * options_.interval;
}

void ClockPoll::CountVotes() {
  const bool was_held = options_.time->hold_left() != 0;
  if (const int64_t seconds = options_.time->Follow(votes_, polled_, self_) / 1'000; seconds != 0) {
    outbox_->Log(LogLevel::kWarning,
                 StrCat("this node's cluster time stepped ", seconds > 0 ? "forward" : "back",
                        " by ", std::abs(seconds), " s"));
  }
  if (!was_held && options_.time->hold_left() != 0)
    outbox_->Log(LogLevel::kWarning, StrCat("expiry is suspended for a day", kHoldAdvice));
}

void ClockPoll::Ask(const net::Member& member) {
  if (member.number == self_) return votes_.push_back({self_, machine_});
  TopologyMessage question;
  question.kind = TopologyKind::kClock;
  question.cluster = ring_->cluster_id;
  question.poll = options_.process + began_;
  SendTopologyMessage(question, member.id, "", outbox_);
  silent_.push_back(member.number);
}

void ClockPoll::Receive(const NodeId& from, const TopologyMessage& message, Millis now) {
  const net::Member* const member = ring_ ? ring_->Find(from) : nullptr;
  if (member == nullptr || message.cluster != ring_->cluster_id) return;
  ClusterTime& time = *options_.time;
  if (message.kind == TopologyKind::kClock) {
    TopologyMessage reply = message;
    reply.kind = TopologyKind::kClockReply;
    reply.wall_clock = time.machine().WallMilliseconds();
    reply.cluster_time = time.WallMilliseconds();
    reply.trust = time.trust();
    SendTopologyMessage(reply, from, "", outbox_);
    // A timekeeper has just started or joined, and its clock may decide.
    if (net::Contains(silent_, member->number) && greeted_.insert(member->number).second) {
      Begin(now);
    }
    return;
  }
  if (message.poll != options_.process + began_ || std::erase(silent_, member->number) == 0) return;
  const uint64_t ended = time.BootMilliseconds();
  votes_.push_back({member->number, OffsetRange::Of(message.wall_clock, began_, ended),
                    OffsetRange::Of(message.cluster_time, began_, ended), message.trust});
  CountVotes();
}

}  // namespace trifecta::replication
