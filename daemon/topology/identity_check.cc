#include "daemon/topology/identity_check.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "storage/base/text.h"

namespace trifecta::replication {
namespace {

// Rounds of questions after which silence counts as "nobody". In each round every node talks to one
// other at least, so that in five some member has heard the id if its process runs.
constexpr Millis kRounds = 5;

}  // namespace

IdentityCheck::IdentityCheck(const TopologyOptions* options, const std::vector<Address>& places,
                             Members members, bool moved, net::Outbox* outbox, Millis now)
    : options_(*options),
      outbox_(outbox),
      moved_(moved),
      began_(now),
      ends_(now + kRounds * options->interval),
      ask_due_(now),
      cluster_(members.cluster),
      silent_(std::move(members.ids)) {
  for (const Address& place : places) places_.emplace(place, false);
  places_.erase(options_.address);  // this process listens there
}

// Places that have answered are asked again, too: they may hear of the id meanwhile.
void IdentityCheck::Tick(Millis now) {
  ticked_ = now;
  if (now < ask_due_) return;
  ask_due_ = now + options_.interval;
  for (const auto& [place, answered] : places_) {
    SendTopologyMessage(HelloOf(options_, TopologyKind::kHello, place), NodeId(), place, outbox_);
  }
}

// The caller may have more to wait for than the end.
Millis IdentityCheck::next_due() const {
  return ends_ > ticked_ ? std::min(ask_due_, ends_) : ask_due_;
}

void IdentityCheck::OnRefused(const Address& place) {
  const auto found = places_.find(place);
  if (found == places_.end()) return;
  found->second = true;
  cleared_.insert(place);
}

void IdentityCheck::OnReply(const NodeId& from, const TopologyMessage& reply, uint64_t incarnation,
                            Millis now) {
  if (from == options_.self && reply.process != options_.process) {
    if (reply.stops) {
      ends_ = now + kRounds * options_.interval;  // it makes room for this process: wait for that
    } else if (std::tie(reply.incarnation, reply.process) >
               std::tie(incarnation, options_.process)) {
      found_ = reply.asked;
    }
    return;
  }
  if (const auto found = places_.find(reply.asked); found != places_.end()) {
    found->second = true;
    // A router may lead the question back here, and the members' messages to the other process.
    if (from != options_.self) cleared_.insert(reply.asked);
  }
  silent_.erase(from);
  if (reply.incarnation != 0 && reply.cluster == cluster_) silent_.clear();
  if (silent_.empty() && !moved_ && from != options_.self) {
    ends_ = std::min(ends_, began_ + options_.interval);
  }
  if (reply.elsewhere.empty() || reply.elsewhere == options_.address ||
      cleared_.contains(reply.elsewhere)) {
    return;
  }
  if (places_.emplace(reply.elsewhere, false).second) ask_due_ = now;
  // A round to spare: what a process has sent before it was killed may be read a little later.
  if (now - began_ > reply.heard_ago + options_.interval) found_ = reply.elsewhere;
}

IdentityCheck::Verdict IdentityCheck::Judge(Millis now) const {
  if (!found_.empty()) return Verdict::kCopy;
  const bool all_known =
      std::all_of(places_.begin(), places_.end(), [](const auto& place) { return place.second; });
  return (all_known && silent_.empty()) || now >= ends_ ? Verdict::kAlone : Verdict::kGoOn;
}

std::string IdentityCheck::reason() const {
  if (!found_.empty()) {
    return StrCat(
        "node ", options_.self.ToString(), " is already running at ", found_,
        ", and this process has the same ID: its data directory is a copy of that node's; to add "
        "this machine to the cluster, start it with an empty data directory");
  }
  std::string list;
  for (const auto& [place, answered] : places_) {
    if (!answered) list += StrCat(list.empty() ? "" : ", ", place);
  }
  if (list.empty()) list = "any active member";
  return StrCat(
      "checking with peers for a stale data directory or a duplicate node ID; no response yet "
      "from ",
      list);
}

}  // namespace trifecta::replication
