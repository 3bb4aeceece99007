#include "daemon/search/catch_up.h"

#include <algorithm>
#include <array>
#include <bit>
#include <chrono>
#include <string>
#include <utility>

#include "net/send_burst.h"
#include "storage/base/limits.h"
#include "storage/base/text.h"

namespace trifecta::replication {
namespace {

// For a page of a journal, and for storing one.
constexpr Millis kPagePatience = 10'000;

// A round trip to a peer in the same region is shorter.
constexpr Millis kNearTime = 16;

Millis RoundPeriodOf(const CatchUp::Parts& parts) {
  if (parts.max_staleness == 0) return parts.mirrored.empty() ? 0 : kRoundPeriod;
  return std::clamp<Millis>(parts.max_staleness / 4, 1, kRoundPeriod);
}

Status DecodePull(std::string_view bytes, const net::Ring& ring, Pull* pull) {
  ReplyHead head;
  TRIFECTA_RETURN_IF_ERROR(Decode(bytes, &head, &pull->reply));
  size_t entries = 0;
  for (const PartitionChanges& changes : pull->reply.changes) {
    entries += changes.entries.size();
    bool fits = changes.index < pull->partitions.size() && entries <= kWriteEntriesMax;
    for (size_t i = 0; fits && i < changes.entries.size(); ++i)
      fits = ring.PartitionOf(changes.entries.word(i)) == pull->partitions[changes.index];
    if (!fits)
      return {StatusCode::kDataDamaged, "the changes do not match the requested partitions"};
  }
  return Status::Ok();
}

}  // namespace

struct CatchUp::Flight : Pull {
  ViewPtr view;
  uint64_t era = 0;
  Millis sent_at = 0;
  bool is_page = false;  // nobody waits for it
  net::RequestTrace trace;
};

Millis CatchUp::Peer::late_at() const {
  return unanswered.empty() ? kNever : unanswered.begin()->second + round_trips.patience();
}

// A near peer gets one pull at a time, so that each serves many searches. Pulls that serve none
// hold up no search.
Millis CatchUp::Peer::send_at(Moment oldest) const {
  constexpr size_t kPullsMax = 4;  // as many as there are connections
  if (unanswered.empty()) return 0;
  if (unanswered.size() >= kPullsMax) return kNever;
  if (oldest != kNever && oldest > unanswered.rbegin()->first) return 0;
  const Millis spacing = round_trips.shortest() / kPullsMax;
  return unanswered.rbegin()->second + (spacing > 0 ? spacing : round_trips.patience());
}

unsigned CatchUp::Peer::distance() const {
  return static_cast<unsigned>(std::bit_width(round_trips.shortest() / kNearTime));
}

CatchUp::CatchUp(Parts parts)
    : parts_(std::move(parts)),
      period_(RoundPeriodOf(parts_)),
      holdings_(parts_.digests, parts_.mirrored),
      emptied_(Since(0)) {}

template <typename Change>
void CatchUp::Update(const Change& change) {
  MutexLock lock(&mutex_);
  now_ = Now();
  if (view_ != nullptr) Refresh(view_);
  change();
  const Millis planned = tick_at_;
  if (view_ != nullptr) Plan();
  const Millis tick_at = tick_at_;
  std::vector<Task> tasks = std::exchange(tasks_, {});
  lock.Unlock();
  if (tick_at < planned) parts_.wake_at(tick_at);
  for (; !tasks.empty(); tasks.pop_back()) tasks.back()();
}

// Time and freshness -----------------------------------------------------------------------------

Millis CatchUp::Now() const {
  return parts_.clock->Monotonic().time_since_epoch() / std::chrono::milliseconds(1);
}

Moment CatchUp::Since(Millis staleness) const {
  const Millis now = parts_.clock->BootMilliseconds();
  if (staleness > now) return 1;
  return staleness == 0 ? std::max(last_sent_ + 1, MomentAt(now)) : MomentAt(now - staleness + 1);
}

Millis CatchUp::StalenessOf(Moment since) const {
  constexpr Millis kDriftShare = 512;  // NTP slews a clock by a quarter of that at most
  const Millis now = parts_.clock->BootMilliseconds();
  const Millis age = now - std::min(now, BootTimeOf(since) + 1);
  return age - age / kDriftShare;
}

void CatchUp::OnView(const ViewPtr& view) {
  Update([&] {
    mutex_.AssertHeld();
    Refresh(view);
    if (view->ring->epoch == view_->ring->epoch) SetView(view);
  });
}

void CatchUp::Tick() {
  Update([this] {
    mutex_.AssertHeld();
    tick_at_ = kNever;
  });
}

void CatchUp::SetView(const ViewPtr& view) {
  view_ = view;
  std::erase_if(peers_, [&](const auto& peer) { return view->Find(peer.first) == nullptr; });
  const NodeView* const own = view->Find(view->self);
  for (const NodeView& node : view->nodes) {
    Peer& peer = peers_[node.number];
    peer.is_live = node.live;
    peer.is_in_zone = own != nullptr && own->zone == node.zone;
    peer.retry_at = 0;
  }
}

void CatchUp::Refresh(const ViewPtr& view) {
  const bool is_later = view_ == nullptr || view->ring->epoch > view_->ring->epoch;
  const uint64_t changes = parts_.lost->changes();
  if (!is_later && changes == lost_changes_ && (!has_lost_ || parts_.lost->ranges() != nullptr))
    return;
  if (is_later) SetView(view);
  has_lost_ = parts_.lost->ranges() != nullptr;
  if (std::exchange(lost_changes_, changes) != changes) Reset(std::array{WordRange()});
  Reset(dropping_);
}

void CatchUp::Reset(std::span<const WordRange> unusable) {
  const WordRange all;
  if (holdings_.Reset(*view_, has_lost_ ? std::span(&all, 1) : unusable)) {
    ++drops_;
    emptied_ = Since(0);
  }
  ++era_;
  // Their partitions may have other numbers now. The tick that they have asked for is still to
  // come.
  for (Waiter& waiter : std::exchange(waiters_, {})) Release(&waiter, true);
  background_.clear();
  background_at_ = 0;
}

CatchUp::Standing CatchUp::StandingOf(const ViewPtr& view, std::span<const uint32_t> partitions,
                                      bool takes_lease) {
  MutexLock lock(&mutex_);
  Refresh(view);
  if (view->ring->epoch != view_->ring->epoch) return {};
  if (!takes_lease || !is_leasing_) return Assess(partitions);
  const Standing standing = Assess(partitions, Since(kReadLeaseTime));
  const Millis now = parts_.clock->BootMilliseconds();
  if (now < renew_at_ || !standing.is_held) return standing;
  // One round for all partitions costs little more than one for these.
  renew_at_ = now + kReadLeaseTime / 2;
  background_since_ = Since(0);
  background_ = view_->ring->order;
  lock.Unlock();
  net::SendBurst::Defer([this] { Update([] {}); });
  return standing;
}

Millis CatchUp::StopLeasing() {
  const MutexLock lock(&mutex_);
  is_leasing_ = false;
  renew_at_ = 0;
  return grants_end_ - std::min(grants_end_, parts_.clock->BootMilliseconds());
}

CatchUp::Standing CatchUp::StandingOf(std::string_view key) {
  const MutexLock lock(&mutex_);
  if (view_ == nullptr) return {};
  Refresh(view_);
  return Assess(std::array{view_->PartitionOfWord(key)});
}

CatchUp::Standing CatchUp::Assess(std::span<const uint32_t> partitions, Moment leased_since) {
  Standing standing{true, false, kNever, drops_ + lost_changes_};
  for (const uint32_t partition : partitions) {
    const Holding& holding = holdings_[partition];
    if (holding.life == 0) return {};
    standing.is_behind |= holding.is_behind;
    if (holding.needed > 0 && holding.leased < leased_since)
      standing.fresh = std::min(standing.fresh, holding.fresh);
  }
  if (standing.fresh == kNever) standing.fresh = Since(0);
  // Replicas that still respond can search in place of a mirror that is behind.
  standing.is_cut_off =
      is_mirror() && standing.fresh != 0 &&
      std::max(standing.fresh, standing.is_behind ? last_answered_ : 0) < Since(kCutOffTime);
  return standing;
}

// Planning ---------------------------------------------------------------------------------------

void CatchUp::Await(const ViewPtr& view, Waiter waiter) {
  MutexLock lock(&mutex_);
  Refresh(view);
  if (view->ring->epoch == view_->ring->epoch) {
    waiters_.push_back(std::move(waiter));
  } else {
    Release(&waiter, true);
  }
  if (std::exchange(is_plan_deferred_, true)) return;
  lock.Unlock();
  net::SendBurst::Defer([this] { Update([] {}); });
}

void CatchUp::Plan() {
  is_plan_deferred_ = false;
  PlanWaiters();
  Moment oldest = kNever;
  for (const Waiter& waiter : waiters_) oldest = std::min(oldest, waiter.since);
  PlanBackground();
  if (std::exchange(may_page_, false)) PlanPages();
  for (auto& [node, peer] : peers_) {
    if (!peer.wanted.empty() && now_ >= peer.send_at(oldest))
      Send(node, std::exchange(peer.wanted, {}), false);
    if (!peer.wanted.empty()) WakeAt(peer.send_at(oldest));
    if (peer.is_chosen) WakeAt(peer.late_at());
    peer.wanted.clear();
    peer.is_chosen = false;
  }
}

// Latest first, since what serves that one serves the earlier ones. Most want the same partitions.
void CatchUp::PlanWaiters() {
  pursued_.assign(holdings_.size(), 0);
  Standing standing;
  Moment pursued = 0;
  for (size_t i = waiters_.size(); i-- > 0;) {
    Waiter& waiter = waiters_[i];
    if (i + 1 == waiters_.size() || waiter.partitions != waiters_[i + 1].partitions) {
      standing = Assess(waiter.partitions);
      pursued = 0;
    }
    if (!standing.is_held || standing.fresh >= waiter.since) {
      Release(&waiter, standing.is_held);
    } else if (waiter.since <= pursued && now_ < waiter.until) {
      WakeAt(waiter.until);
    } else if (std::optional<Result<bool>> outcome = Serve(waiter)) {
      Release(&waiter, std::move(*outcome));
    } else {
      pursued = waiter.since;
    }
  }
  std::erase_if(waiters_, [](const Waiter& waiter) { return waiter.done == nullptr; });
}

void CatchUp::PlanBackground() {
  if (period_ != 0 && now_ >= background_at_) {
    background_at_ = now_ + period_;
    // It spares those that searches keep fresh.
    background_since_ = std::max(background_since_, Since(period_ / 2));
    background_ = view_->ring->order;
    may_page_ = is_mirror();
  }
  WakeAt(background_at_);
  std::erase_if(background_, [this](uint32_t partition) {
    mutex_.AssertHeld();
    const Holding& holding = holdings_[partition];
    if (holding.life == 0 || holding.IsFresh(background_since_)) return true;
    const bool can_reach = CanReach(partition, background_since_);
    // Even without a quorum, this keeps the cursors within the journals.
    if (can_reach || holding.stores == 0) ChoosePeers(partition, background_since_);
    return false;
  });
  if (was_complete_ || !is_mirror()) return;
  was_complete_ = true;
  for (uint32_t i = 0; i < holdings_.size(); ++i)
    was_complete_ &= !holdings_[i].is_held || holdings_[i].fresh != 0;
}

void CatchUp::PlanPages() {
  std::map<NodeNumber, std::vector<uint32_t>> wanted;
  for (uint32_t partition = 0; partition < holdings_.size(); ++partition) {
    size_t followed = 0;
    for (const Link& link : holdings_[partition].links) {
      const Peer& peer = peers_[link.node];
      if (!link.is_paging || now_ < link.retry_at || !peer.is_usable(now_)) continue;
      if (++followed <= holdings_[partition].needed && !peer.is_paging)
        wanted[link.node].push_back(partition);
    }
  }
  for (auto& [node, partitions] : wanted) Send(node, std::move(partitions), true);
}

std::optional<Result<bool>> CatchUp::Serve(const Waiter& waiter) {
  for (const uint32_t partition : waiter.partitions) {
    if (holdings_[partition].IsFresh(waiter.since)) continue;
    if (pursued_[partition] < waiter.since && !CanReach(partition, waiter.since))
      return Result<bool>(false);
    if (now_ >= waiter.until) return Result<bool>(Silence(partition, waiter.since));
  }
  for (const uint32_t partition : waiter.partitions) {
    if (pursued_[partition] >= waiter.since || holdings_[partition].IsFresh(waiter.since)) continue;
    pursued_[partition] = waiter.since;
    ChoosePeers(partition, waiter.since);
  }
  WakeAt(waiter.until);
  return std::nullopt;
}

Status CatchUp::Silence(uint32_t partition, Moment since) {
  std::vector<std::string> silent;
  for (const Link& link : holdings_[partition].links) {
    if (link.seen < since) silent.push_back(view_->NameOf(link.node));
  }
  const size_t replicas = net::OwnersFor(view_->partition(partition)).read.size();
  return view_->NoReadQuorum(partition, view_->ReadsNeeded(replicas, Consistency::kQuorum),
                             StrCat("no response in time from node ", StrJoin(silent, ", ")));
}

void CatchUp::Release(Waiter* waiter, Result<bool> outcome) {
  for (const auto& [number, peer] : peers_) {
    if (waiter->trace == nullptr || now_ < peer.late_at()) continue;
    const std::chrono::milliseconds waited(now_ - peer.unanswered.begin()->second);
    if (const NodeView* const node = view_->Find(number))
      waiter->trace->Add({node->address, waited, "no response yet"});
  }
  tasks_.emplace_back([done = std::exchange(waiter->done, nullptr), outcome = std::move(outcome)] {
    done(outcome);
  });
}

bool CatchUp::CanReach(uint32_t partition, Moment since) {
  Holding& holding = holdings_[partition];
  if (holding.stores > 0) {
    if (now_ >= holding.stored_at + kStorePatience) return false;
    WakeAt(holding.stored_at + kStorePatience);
  }
  size_t prompt = 0, late = 0, lagging = 0;
  for (const Link& link : holding.links) {
    const Peer& peer = peers_[link.node];
    if (link.seen >= since) {
      ++prompt;
    } else if (!link.lags(now_) && peer.is_usable(now_)) {
      ++(now_ < peer.late_at() ? prompt : late);
    } else if (link.lags(now_) || (peer.is_live && peer.has_refused)) {
      ++lagging;
    }
  }
  if (prompt >= holding.needed) return true;
  // Late peers are waited for, unless another route could do without them.
  if (prompt + lagging < holding.needed) return prompt + late >= holding.needed;
  holding.is_behind = true;
  return false;
}

void CatchUp::ChoosePeers(uint32_t partition, Moment since) {
  const Holding& holding = holdings_[partition];
  size_t count = std::ranges::count_if(holding.links,
                                       [since](const Link& link) { return link.seen >= since; });
  ranks_.clear();
  for (size_t i = 0; i < holding.links.size(); ++i) {
    const Link& link = holding.links[i];
    const Peer& peer = peers_[link.node];
    if (link.seen >= since || link.lags(now_) || !peer.is_usable(now_)) continue;
    ranks_.emplace_back(now_ >= peer.late_at(), peer.distance(), link.asked < since,
                        !peer.is_chosen, !peer.is_in_zone, i);
  }
  std::ranges::sort(ranks_);
  for (const Rank& rank : ranks_) {
    const Link& link = holding.links[std::get<5>(rank)];
    Peer& peer = peers_[link.node];
    const bool is_chosen = count < holding.needed;
    if (now_ < peer.late_at()) ++count;
    peer.is_chosen |= is_chosen;
    // An occasional probe measures the distance of the others.
    if (link.asked < since && (is_chosen || now_ >= peer.probe_at))
      peer.wanted.push_back(partition);
  }
}

void CatchUp::WakeAt(Millis time) {
  if (time > now_) tick_at_ = std::min(tick_at_, time);
}

// Pulls ------------------------------------------------------------------------------------------

void CatchUp::Send(NodeNumber to, std::vector<uint32_t> partitions, bool is_page) {
  constexpr Millis kProbePeriod = 5'000;
  const auto flight = std::make_shared<Flight>();
  flight->from = to;
  flight->sent = last_sent_ = Since(0);
  flight->partitions = std::move(partitions);
  flight->view = view_;
  flight->era = era_;
  flight->sent_at = now_;
  flight->is_page = is_page;
  Peer& peer = peers_[to];
  if (is_page) {
    peer.is_paging = true;
  } else {
    peer.unanswered.emplace(flight->sent, now_);
    peer.probe_at = now_ + kProbePeriod;
    if (!waiters_.empty() && waiters_.back().trace != nullptr)
      flight->trace.id = waiters_.back().trace->id;
  }
  RoundRequest request = holdings_.Ask(flight.get());
  if (AsksForLease(peer, flight->partitions)) {
    request.holder = view_->self;
    grants_end_ = BootTimeOf(flight->sent) + kNearTime + kReadGrantTime;
  }
  const auto call = std::make_shared<SingleCall>(
      to, is_page ? ItemClass::kBackground : ItemClass::kRound, Encode(request),
      now_ + (is_page ? kPagePatience : kOwnerPatience));
  tasks_.emplace_back([this, flight, call] {
    parts_.start(
        call, [this, flight, call] { OnReply(flight, *call); }, &flight->trace);
  });
}

// Writes wait for a holder, so one that is far away or cannot take them promptly does not ask.
bool CatchUp::AsksForLease(const Peer& peer, std::span<const uint32_t> partitions) {
  const auto gains = [this](uint32_t partition) {
    mutex_.AssertHeld();
    return holdings_[partition].may_lease && !holdings_[partition].is_behind;
  };
  return BootTimeOf(last_sent_) < renew_at_ && !peer.round_trips.empty() && peer.distance() == 0 &&
         std::ranges::any_of(partitions, gains) && !parts_.store->IsDiskFull();
}

void CatchUp::OnReply(const FlightPtr& flight, const SingleCall& call) {
  const Status status = call.status().ok()
                            ? DecodePull(call.reply(), *flight->view->ring, flight.get())
                            : call.status();
  Update([&] {
    mutex_.AssertHeld();
    NoteAnswer(*flight, status, call.refusal());
    if (flight->era != era_) return Land(*flight);
    if (!status.ok()) {
      holdings_.OnFailure(*flight);
      return Land(*flight);
    }
    holdings_.OnReply(flight.get(), now_);
    if (flight->reply.changes.empty()) return Land(*flight);
    tasks_.emplace_back([this, flight] { parts_.post([this, flight] { Store(flight); }); });
  });
}

void CatchUp::NoteAnswer(const Flight& flight, const Status& status, Refusal refusal) {
  constexpr Millis kFailurePause = 50;
  Peer& peer = peers_[flight.from];
  const bool is_silent = status.code() == StatusCode::kTimeout;
  if (!status.ok() && flight.era == era_ && (!is_silent || flight.is_page)) {
    peer.retry_at = now_ + kFailurePause;
    peer.has_refused = refusal != Refusal::kNone;
  }
  if (status.ok()) last_answered_ = std::max(last_answered_, flight.sent);
  if (flight.is_page) return;
  peer.unanswered.erase(flight.sent);
  if (status.ok()) peer.round_trips.Note(now_ - flight.sent_at);
  for (const Waiter& waiter : waiters_) {
    if (waiter.trace == nullptr || waiter.since > flight.sent) continue;
    for (const net::TracedCall& traced : flight.trace.calls) waiter.trace->Add(traced);
  }
}

void CatchUp::Store(const FlightPtr& flight) {
  WriteRequest write;
  for (const PartitionChanges& changes : flight->reply.changes) {
    const uint32_t partition = flight->partitions[changes.index];
    write.fences.push_back({partition, flight->view->partition(partition).changed});
    for (size_t i = 0; i < changes.entries.size(); ++i) {
      // Most have arrived meanwhile, from their writer or from another replica.
      const Result<Lookup> own = parts_.store->Get(changes.entries.word(i));
      if (!own.ok() || !own->known || Adds(changes.entries.state(i), *own))
        write.entries.push_back(changes.entries.entry(i));
    }
  }
  if (write.entries.empty() || flight->era != era_) return OnStored(flight, write.entries.empty());
  if (is_mirror()) return OnStored(flight, parts_.store->Write(write.entries, {}).ok());
  // As read repair does: the replica checks the fences, and remembers for the write that is still
  // on its way what it held before.
  const auto call = std::make_shared<SingleCall>(flight->view->self, ItemClass::kWrite,
                                                 Encode(write), Now() + kPagePatience);
  parts_.start(
      call, [this, flight, call] { OnStored(flight, call->status().ok()); }, nullptr);
}

void CatchUp::OnStored(const FlightPtr& flight, bool succeeded) {
  Update([&] {
    mutex_.AssertHeld();
    if (flight->era == era_) holdings_.OnStored(*flight, succeeded, now_);
    Land(*flight);
  });
}

void CatchUp::Land(const Flight& flight) {
  if (flight.is_page) peers_[flight.from].is_paging = false;
  may_page_ |= flight.is_page || std::ranges::count(flight.reply.changes, PartitionChanges::kPage,
                                                    &PartitionChanges::kind) > 0;
}

// Mirrors ----------------------------------------------------------------------------------------

std::optional<CatchUp::Repair> CatchUp::BeginRepair() {
  const Millis now = Now();
  const MutexLock lock(&mutex_);
  // In turns, so that a partition under a long load starves no other.
  for (uint32_t tried = 0; tried < holdings_.size(); ++tried) {
    const uint32_t partition = ++repair_turn_ % holdings_.size();
    Holding& holding = holdings_[partition];
    if (holding.is_in_repair || (!holding.is_behind && now < holding.audit_at)) continue;
    const Link* best = nullptr;
    for (const Link& link : holding.links) {
      const Peer& peer = peers_[link.node];
      if (!peer.is_usable(now) || link.target.has_value() != holding.is_behind) continue;
      if (best == nullptr || peer.distance() < peers_[best->node].distance()) best = &link;
    }
    if (best == nullptr) continue;
    holding.is_in_repair = true;
    return Repair{view_->ring, partition, holding.life, best->node, best->target};
  }
  return std::nullopt;
}

Holding* CatchUp::HoldingOf(const Repair& repair) {
  Holding& holding =
      holdings_[view_->PartitionOfWord(repair.ring->partitions[repair.partition].begin)];
  return holding.life == repair.life ? &holding : nullptr;
}

bool CatchUp::IsCurrent(const Repair& repair) {
  const MutexLock lock(&mutex_);
  return HoldingOf(repair) != nullptr;
}

void CatchUp::EndRepair(const Repair& repair, bool succeeded) {
  constexpr Millis kAuditPeriod = 60'000;  // a busy partition may never be seen equal
  Update([&] {
    mutex_.AssertHeld();
    if (HoldingOf(repair) == nullptr) return;
    Holding& holding = *HoldingOf(repair);
    holding.is_in_repair = false;
    if (!repair.target) {
      holding.audit_at = now_ + (succeeded ? kAuditPeriod : kAuditDelay);
      return;
    }
    for (Link& link : holding.links) {
      if (succeeded || link.node == repair.from) link.target.reset();
      if (!succeeded) continue;
      link.retry_at = 0;
      if (link.node == repair.from) link = {.node = link.node, .cursor = repair.target->sum};
    }
  });
}

Status CatchUp::Drop(const std::vector<WordRange>& ranges, const std::function<Status()>& purge) {
  bool has_begun = false;
  Update([&] {
    mutex_.AssertHeld();
    has_begun = dropping_.empty();
    if (has_begun) Reset(dropping_ = ranges);
  });
  if (!has_begun) return {StatusCode::kUnavailable, "another purge is in progress"};
  Status status = purge();
  Update([this] {
    mutex_.AssertHeld();
    dropping_.clear();
    Reset({});
  });
  return status;
}

std::vector<WordRange> CatchUp::ForeignRanges() {
  std::vector<WordRange> ranges;
  const MutexLock lock(&mutex_);
  for (uint32_t place = 0; place < holdings_.size(); ++place) {
    const uint32_t partition = view_->ring->order[place];
    if (!holdings_[partition].is_held) AddRange(&ranges, view_->ring->RangeOf(partition));
  }
  return ranges;
}

MirrorStats CatchUp::mirror_stats() const {
  constexpr Millis kCutOffAge = 5'000;
  MirrorStats stats;
  if (!is_mirror()) return stats;
  const MutexLock lock(&mutex_);
  const Millis now = parts_.clock->BootMilliseconds();
  stats.was_complete = was_complete_;
  for (uint32_t partition = 0; partition < holdings_.size(); ++partition) {
    const Holding& holding = holdings_[partition];
    if (!holding.is_held) continue;
    const Millis age = now - BootTimeOf(holding.fresh != 0 ? holding.fresh : emptied_);
    ++stats.partitions;
    if (holding.is_behind || holding.fresh == 0 || age >= kCutOffAge) ++stats.behind;
    stats.age_ms = std::max(stats.age_ms, age);
  }
  return stats;
}

}  // namespace trifecta::replication
