#include "daemon/topology/cluster_search.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "daemon/topology/other_clusters.h"
#include "net/ring/stable_hash.h"
#include "storage/base/text.h"

namespace trifecta::replication {
namespace {

// Rounds after which an answer is asked for anew before it counts.
constexpr Millis kFreshRounds = 5;
// Rounds after which a name that does not exist is not waited for.
constexpr Millis kUnknownRounds = 10;
// Rounds for which two clusters have to be heard, both of them, before the search fails: one may
// just have gone, or be the other one before it was recovered.
constexpr Millis kDisputedRounds = 2 * kFreshRounds;
// Rounds after which members that nobody takes for alive are gone. One that is no seed says hello
// in every tenth (daemon/topology/other_clusters.h).
constexpr Millis kSilentRounds = 15;

// Rounds after which a name under which only one node responds is taken for that node's host name.
constexpr Millis kHostNameRounds = 60;

uint64_t HashOfGroup(const std::set<NodeId>& members) {
  std::string bytes;
  for (const NodeId& member : members) bytes += member.bytes();
  return members.empty() ? 0 : net::StableHash(bytes) | 1;
}

}  // namespace

ClusterSearch::ClusterSearch(const TopologyOptions* options)
    : options_(*options), seeds_(options->OtherSeeds()) {}

void ClusterSearch::Fail(std::string reason) {
  failed_ = true;
  reason_ = std::move(reason);
}

void ClusterSearch::OnHello(const NodeId& from, const TopologyMessage& hello, Millis now) {
  if (failed_) return;
  const bool is_reply = hello.kind == TopologyKind::kHelloReply;
  const std::string& name = options_.constants.cluster_name;
  if (from == options_.self) {
    // The question itself shows it already: the answer goes to the address that this node tells
    // others, which it may not reach itself.
    if (hello.process == options_.process) {
      if (!options_.resolved.contains(hello.asked)) answers_[hello.asked] = {from, 0, now};
    } else if (is_reply && std::tuple(hello.incarnation, hello.process) >
                               std::tuple(uint64_t{0}, options_.process)) {
      Fail(
          StrCat("seed ", hello.asked, " has the same ID as this node, ", from.ToString(),
                 ": one data directory is a copy of the other; start this node with an empty one"));
    }
    return;
  }
  if (is_reply && hello.cluster_name != name) {
    return Fail(StrCat("seed ", hello.asked, " belongs to cluster '", hello.cluster_name,
                       "', but this node is configured for '", name,
                       "'; correct `cluster` or `seeds`"));
  }
  if (hello.cluster_name != name) return;
  if (std::string conflict = VersionConflictWith(hello, options_); !conflict.empty()) {
    return Fail(std::move(conflict));
  }
  if (hello.standing > Standing::kGivenUp) return OnMember(from, hello, now);
  // A question tells as much of a seed as an answer where it comes from the address in the list.
  // Who asks for a cluster that it has found already may not count as being of none.
  // A node that was given up for lost is waited for, so that nobody founds a third cluster; but
  // nobody joins it, since its own cluster goes on elsewhere.
  const uint64_t group = hello.cluster.is_zero() ? hello.group : 0;
  const Address& seed = is_reply ? hello.asked : hello.address;
  const Answer heard = {from, group, now, hello.standing == Standing::kGivenUp};
  if (options_.resolved.contains(hello.address)) answers_[hello.address] = heard;
  // Whoever responds under a name that is not resolved yet may be one of several.
  const std::vector<Address> places = options_.SeedPlaces();
  if (std::ranges::count(places, seed) > 0 && !options_.resolved.contains(seed)) {
    answers_[seed] = heard;
  }
  // The same node under another name.
  for (auto& [address, answer] : answers_) {
    if (answer.from == from) answer.group = group;
  }
}

void ClusterSearch::OnMember(const NodeId& from, const TopologyMessage& hello, Millis now) {
  if (!cluster_.is_zero() && cluster_ != hello.cluster) {
    const bool is_heard = IsFresh(heard_at_, now);
    if (is_heard && std::min(standing_, hello.standing) >= Standing::kStuck) {
      if (!dispute_ || !IsFresh(dispute_->at, now)) dispute_ = {now, now};
      dispute_->at = now;
      reason_ = StrCat("the seeds belong to two clusters named '", options_.constants.cluster_name,
                       "', ", cluster_.ToString(), " and, at ", hello.address, ", ",
                       hello.cluster.ToString(), "; remove the seeds of one of them");
      if (now >= dispute_->since + kDisputedRounds * options_.interval) Fail(reason_);
      return;
    }
    // One of them is a node alone, which is about to give way.
    if (is_heard && Outranks(standing_, cluster_, hello.standing, hello.cluster)) return;
    Forget();
  }
  cluster_ = hello.cluster;
  standing_ = hello.standing;
  heard_at_ = now;
  contacts_[from] = hello.address;
}

void ClusterSearch::OnNobodyAlive(Millis now) {
  if (now > heard_at_ + kSilentRounds * options_.interval) Forget();
}

bool ClusterSearch::IsFresh(Millis at, Millis now) const {
  return now <= at + kFreshRounds * options_.interval;
}

void ClusterSearch::Forget() {
  contacts_.clear();
  cluster_ = {};
  standing_ = Standing::kNone;
  dispute_.reset();
}

void ClusterSearch::OnUnknownName(const Address& seed, Millis now) {
  Unknown& unknown = unknown_[seed];
  if (unknown.since == 0 || now > unknown.at + kFreshRounds * options_.interval)
    unknown.since = now;
  unknown.at = now;
}

bool ClusterSearch::IsUnknown(const Address& seed, Millis now) const {
  const auto found = unknown_.find(seed);
  return found != unknown_.end() && FreshAnswer(seed, now) == nullptr &&
         now <= found->second.at + kFreshRounds * options_.interval &&
         now >= found->second.since + kUnknownRounds * options_.interval;
}

const ClusterSearch::Answer* ClusterSearch::FreshAnswer(const Address& seed, Millis now) const {
  const auto found = answers_.find(seed);
  return found != answers_.end() && IsFresh(found->second.at, now) ? &found->second : nullptr;
}

std::vector<Address> ClusterSearch::RequiredFor(const Address& seed, Millis now) const {
  const auto name = options_.resolved.find(seed);
  if (name == options_.resolved.end() || name->second.empty()) {
    return IsUnknown(seed, now) ? std::vector<Address>() : std::vector{seed};
  }
  std::vector<Address> all, answered;
  std::set<NodeId> nodes;
  std::set<bool> families, incomplete_families;
  for (const SeedAddress& address : name->second) {
    all.push_back(address.place);
    families.insert(address.ipv6);
    if (const Answer* answer = FreshAnswer(address.place, now)) {
      answered.push_back(address.place);
      nodes.insert(answer->from);
    } else {
      incomplete_families.insert(address.ipv6);
    }
  }
  if (FreshAnswer(seed, now) != nullptr) {  // a node advertises the name
    answered.push_back(seed);
    return answered;
  }
  const bool is_one_host =
      nodes.size() == 1 && began_ && now >= *began_ + kHostNameRounds * options_.interval;
  return is_one_host || incomplete_families.size() < families.size() ? answered : all;
}

std::vector<Address> ClusterSearch::Required(Millis now) const {
  std::vector<Address> required;
  for (const Address& seed : seeds_) {
    const std::vector<Address> places = RequiredFor(seed, now);
    required.insert(required.end(), places.begin(), places.end());
  }
  return required;
}

std::set<NodeId> ClusterSearch::Members(Millis now) const {
  std::set<NodeId> members = {options_.self};
  for (const Address& seed : Required(now)) {
    const Answer* answer = FreshAnswer(seed, now);
    if (answer == nullptr) return {};
    if (answer->group != kSearchNodeGroup) members.insert(answer->from);
  }
  return members;
}

uint64_t ClusterSearch::Group(Millis now) const {
  return options_.is_search_node() ? kSearchNodeGroup : HashOfGroup(Members(now));
}

ClusterSearch::Verdict ClusterSearch::Judge(Millis now) {
  if (failed_) return Verdict::kFailed;
  if (dispute_ && IsFresh(dispute_->at, now)) return Verdict::kGoOn;
  if (!contacts_.empty()) return Verdict::kJoin;
  if (options_.is_search_node()) {
    reason_ = StrCat(
        "waiting for a seed that belongs to a cluster, because a search node never bootstraps one; "
        "check that a replica runs at ",
        StrJoin(options_.seeds, " or "), " and can reach this node at ", options_.address);
    return Verdict::kGoOn;
  }
  if (!began_) began_ = now;
  const std::vector<Address> required = Required(now);
  for (const Address& seed : required) {
    if (FreshAnswer(seed, now) != nullptr) continue;
    reason_ = StrCat("waiting for a response from seed ", seed,
                     ", which may already belong to a cluster; check that it is running and can "
                     "reach this node at ",
                     options_.address, "; remove it from `seeds` only if it is permanently lost");
    return Verdict::kGoOn;
  }
  const std::set<NodeId> members = Members(now);
  const uint64_t group = HashOfGroup(members);
  for (const Address& seed : required) {
    const Answer& answer = answers_.at(seed);
    if (answer.from == options_.self || answer.group == group || answer.group == kSearchNodeGroup)
      continue;
    if (answer.given_up) {
      reason_ = StrCat("seed ", seed, " was evicted by 'cluster recover'; ",
                       "add a member of the recovered cluster to `seeds`");
      return Verdict::kGoOn;
    }
    reason_ =
        StrCat("waiting for a seed to become a cluster member: ", seed,
               answer.group == 0 ? " is still waiting for its own seeds"
                                 : " has different seeds and will bootstrap a cluster with them");
    return Verdict::kGoOn;
  }
  if (*members.begin() == options_.self) return Verdict::kFound;
  for (const Address& seed : required) {
    if (answers_.at(seed).from != *members.begin()) continue;
    reason_ = StrCat("waiting for seed ", seed, " to bootstrap the cluster");
  }
  return Verdict::kGoOn;
}

}  // namespace trifecta::replication
