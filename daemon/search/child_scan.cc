#include "daemon/search/child_scan.h"

#include <algorithm>
#include <cassert>
#include <utility>

#include "daemon/replication/peer_budget.h"
#include "daemon/search/ranked_scan.h"

namespace trifecta::replication {

ChildScan::ChildScan(ScanSpec spec, ReadContext* context, QuorumScanSink* sink)
    : QuorumScan(std::move(spec), context, sink),
      open_(PlaceOrder{spec_.plan.order() == storage::Order::kDescending}) {
  assert(!spec_.plan.delimiter.empty());
  settled_ = PlaceOf(spec_.plan.after.key, spec_.plan.after.score);
}

ChildScan::Place ChildScan::PlaceOf(std::string_view word, uint64_t weight) const {
  const std::string_view child = query_.ChildOf(word);
  return spec_.plan.is_ranked() ? Place::At(query_.KeyOf(child, weight))
                                : Place{std::string(child)};
}

void ChildScan::Begin(Millis now, Actions* actions) {
  BeginCover();
  lists_.assign(cover_.sources().size(), {spec_.plan.is_ranked() ? Place() : settled_});
  Go(now, actions);
}

bool ChildScan::OnReply(uint32_t call, const Result<std::string_view>& reply, Millis now,
                        Actions* actions) {
  if (!running_) return false;
  if (check_ == nullptr || !check_->OnReply(call, reply, now, actions)) {
    const size_t source = cover_.Find(call);
    if (source == ReadCover::kNone) return false;
    if (ScanReply list; AcceptCharged(source, reply, now, actions, &list)) TakeList(source, list);
  }
  if (!context_->awaits_view()) Go(now, actions);
  return true;
}

void ChildScan::OnTick(Millis now, Actions* actions) {
  if (!running_) return;
  cover_.OnTick(now);
  if (check_ != nullptr) check_->OnTick(now, actions);
  Go(now, actions);
}

Millis ChildScan::next_due() const {
  return std::min(QuorumScan::next_due(), running_ && check_ ? check_->next_due() : kNever);
}

void ChildScan::TakeList(size_t source, const ScanReply& reply) {
  List& list = lists_[source];
  const Place asked_after = list.last;
  list.has_ended = reply.end;
  for (size_t i = 0; i < reply.page.size(); ++i) {
    const Entry claim = reply.page.entry(i);
    if (query_.ClosenessOf(claim.word) == storage::Closeness::kNone) continue;
    list.last = PlaceOf(claim.word, claim.weight);
    const auto [at, is_new] = children_.try_emplace(list.last.key);
    Child& child = at->second;
    if (child.is_exact) continue;
    if (is_new || ComesFirst(storage::ByWeight(claim.weight, claim.word),
                             storage::ByWeight(child.weight, child.word))) {
      if (!is_new) open_.erase(PlaceOf(child.word, child.weight));
      child = {std::string(claim.word), claim.weight};
      open_.insert(list.last);
    }
    if (claim.word == child.word && claim.weight == child.weight) child.sources.insert(source);
  }
  if (!list.has_ended && (list.last.empty() || !Follows(asked_after, list.last)))
    context_->Refused("the page contains words that were not requested", &cover_, source);
}

void ChildScan::Go(Millis now, Actions* actions) {
  if (!running_) return;
  GiveUpLost();
  while (running_ && cover_.IsAnswered() && Settle(now, actions)) {
  }
  if (!running_ || cover_.IsAnswered()) return;
  const size_t limit = EntriesToAsk(sink_->wanted(), rounds_);
  for (const size_t source : cover_.Choose()) {
    const ScanRequest request{cover_.FencesOf(source), spec_.plan.After(lists_[source].last, limit),
                              BudgetForPeer(spec_.plan)};
    context_->Ask(&cover_, source, Encode(request), now, actions);
  }
}

bool ChildScan::Settle(Millis now, Actions* actions) {
  if (check_ != nullptr) {
    if (check_->running()) return false;
    EndCheck();
    return true;
  }
  // Nothing is known beyond the place at which a list has stopped.
  bool needs_more = false;
  for (size_t i = 0; i < lists_.size(); ++i) {
    if (cover_.source(i).state == SourceState::kAnswered && !lists_[i].has_ended &&
        (open_.empty() || Follows(lists_[i].last, *open_.begin()))) {
      cover_.UsedUp(i);
      needs_more = true;
    }
  }
  if (needs_more) {
    ++rounds_;
  } else if (open_.empty()) {
    running_ = false;
  } else if (Child& child = children_.find(open_.begin()->key)->second;
             !child.is_exact && !HasQuorum(child)) {
    BeginCheck(open_.begin()->key, now, actions);
  } else {
    child.is_exact = true;
    Place place = std::move(open_.extract(open_.begin()).value());
    if (!Follows(settled_, place)) return true;
    settled_ = std::move(place);
    running_ = sink_->Take({child.word, WordState::Weighing(child.weight)});
  }
  return true;
}

bool ChildScan::HasQuorum(const Child& child) const {
  const size_t index = cover_.IndexOf(context_->view().PartitionOfWord(child.word));
  if (index == ReadCover::kNone || cover_.IsGivenUp(index)) return false;
  const auto is_replica = [&](size_t source) { return cover_.AnswersFor(source, index); };
  return std::cmp_greater_equal(std::ranges::count_if(child.sources, is_replica),
                                cover_.needed(index));
}

void ChildScan::BeginCheck(const std::string& name, Millis now, Actions* actions) {
  ScanSpec spec{spec_.plan.ForBranch(name), {}, spec_.partial, spec_.repairs_max};
  // A search lists the word that equals its prefix first.
  const bool is_word = query_.BranchOf(name).empty();
  wanted_ = is_word ? 1 : spec.plan.limit;
  spec.partitions = is_word ? std::vector{context_->view().PartitionOfWord(name)}
                            : PartitionsToSearch(*context_->view().ring, spec.plan);
  std::erase_if(spec.partitions, [this](uint32_t partition) {
    const size_t index = cover_.IndexOf(partition);
    return index == ReadCover::kNone || cover_.IsGivenUp(index);
  });
  std::ranges::sort(spec.partitions);
  checking_ = name;
  checked_.Clear();
  QuorumScanSink* const sink = this;
  check_ = std::make_unique<RankedScan>(std::move(spec), context_, sink);
  check_->Begin(now, actions);
}

bool ChildScan::Take(const Entry& entry) {
  checked_.Add(entry);
  return checked_.size() < wanted_;
}

void ChildScan::EndCheck() {
  const std::unique_ptr<QuorumScan> check = std::move(check_);
  status_ = check->status();
  running_ = status_.ok();
  for (const uint32_t partition : check->missing()) cover_.GiveUp(cover_.IndexOf(partition));
  if (stale_.size() < spec_.repairs_max)
    stale_.insert(stale_.end(), check->stale().begin(), check->stale().end());
  Child& child = children_.find(checking_)->second;
  open_.erase(PlaceOf(child.word, child.weight));
  child.is_exact = true;
  if (checked_.empty()) return;
  const Entry heaviest = HeaviestOf(checked_);
  if (query_.ChildOf(heaviest.word) != checking_) return;
  child.word = heaviest.word;
  child.weight = heaviest.weight;
  open_.insert(PlaceOf(child.word, child.weight));
}

}  // namespace trifecta::replication
