#include "daemon/search/set_search.h"

#include <algorithm>
#include <string>
#include <utility>

#include "daemon/replication/peer_budget.h"
#include "daemon/replication/round_messages.h"
#include "daemon/replication/set_server.h"
#include "storage/base/text.h"

namespace trifecta::replication {

SetSearch::SetSearch(ViewPtr view, storage::SearchPlan plan, std::vector<SearchShare> shares,
                     const Options& options)
    : view_(std::move(view)),
      options_(options),
      request_{.plan = std::move(plan)},
      shares_(std::move(shares)),
      covered_(view_->ring->partitions.size()) {
  for (const SearchShare& share : shares_) partitions_ += share.partitions.size();
  open_ = partitions_;
  pages_.reserve(shares_.size());
  if (shares_.front().searcher != view_->self) return;
  own_share_ = std::move(shares_.front().partitions);
  shares_.erase(shares_.begin());
}

void SetSearch::Follow(const SetSearch& earlier) {
  if (earlier.view_->ring->epoch != view_->ring->epoch) return;
  for (const Asked& asked : earlier.asked_) {
    if (asked.has_replied) caught_up_.push_back(asked.share);
  }
}

const SearchRequest& SetSearch::RequestFor(std::span<const uint32_t> partitions) {
  request_.budget = BudgetForPeer(request_.plan);
  request_.merged = partitions.size() < partitions_;
  request_.fences.resize(partitions.size());
  for (size_t i = 0; i < partitions.size(); ++i)
    request_.fences[i] = {partitions[i], view_->partition(partitions[i]).changed};
  return request_;
}

Status SetSearch::SearchLocally(const storage::Store& store) {
  std::vector<storage::SortKey> rivals(candidates_.size());
  std::ranges::transform(candidates_, rivals.begin(), &Candidate::rank);
  SearchReply reply;
  TRIFECTA_RETURN_IF_ERROR(
      SearchPartitions(*view_->ring, store, RequestFor(own_share_), &reply, rivals));
  TRIFECTA_RETURN_IF_ERROR(ChargeForPeer(request_.plan, reply.spent, reply.page));
  Take(std::exchange(own_share_, {}), std::move(reply));
  return Status::Ok();
}

void SetSearch::Start(ViewPtr, Millis now, Actions* actions) {
  Ask(std::move(shares_), now, actions);
}

void SetSearch::Ask(std::vector<SearchShare> shares, Millis now, Actions* actions) {
  for (SearchShare& share : shares) {
    const NodeNumber node = share.searcher;
    std::string request = Encode(RequestFor(share.partitions));
    if (options_.staleness) {
      const bool has_caught_up = std::ranges::count(caught_up_, share) > 0;
      request = Encode(FreshSearchRequest{has_caught_up ? kAnyStaleness : *options_.staleness,
                                          request, options_.takes_lease});
    }
    const Millis left = options_.until - std::min(options_.until, now);
    asked_.push_back(
        {std::move(share), now, now + std::min(options_.record->PatienceFor(node), left / 2)});
    actions->calls.push_back({static_cast<uint32_t>(asked_.size()), node,
                              options_.staleness ? ItemClass::kSearch : ItemClass::kRead,
                              std::move(request), options_.deadline});
  }
}

void SetSearch::Replace(size_t asked, Millis now, Actions* actions) {
  options_.record->Avoid(asked_[asked].share.searcher, now);
  if (std::exchange(asked_[asked].late_at, kNever) == kNever) return;
  std::vector<NodeNumber> excluded = {view_->self};
  for (const Asked& one : asked_) {
    if (one.late_at == kNever && !one.has_replied) excluded.push_back(one.share.searcher);
  }
  std::vector<uint32_t> open = asked_[asked].share.partitions;
  std::erase_if(open, [this](uint32_t partition) { return covered_[partition] != 0; });
  Ask(CoverBySets(*view_, std::move(open), excluded), now, actions);
}

void SetSearch::OnReply(uint32_t id, const Result<std::string_view>& reply, Millis now,
                        Actions* actions) {
  if (answered_) return;
  if (reply.status().code() == StatusCode::kTimeout) return OnTick(options_.until, actions);
  Asked& asked = asked_[id - 1];
  asked.is_awaited = false;
  ReplyHead head;
  SearchReply found;
  const bool has_page =
      reply.ok() && Decode(*reply, &head, &found).ok() && head.refusal == Refusal::kNone;
  if (has_page) failure_ = ChargeForPeer(request_.plan, found.spent, found.page);
  if (!reply.ok()) {
    Replace(id - 1, now, actions);
  } else if (!failure_.ok()) {
    answered_ = true;
  } else if (has_page && Take(asked.share.partitions, std::move(found))) {
    options_.record->NoteReply(asked.share.searcher, now - asked.sent_at);
    asked.late_at = kNever;
    asked.has_replied = true;
  } else if (head.refusal == Refusal::kOverBudget) {
    failure_ = ExhaustBudget(request_.plan);
    answered_ = true;
  } else {
    // Whatever keeps it from catching up, such as a bulk load, mostly keeps the others too.
    options_.record->Avoid(asked.share.searcher, now);
    if (head.text == kReadTimedOut) failure_ = storage::Deadline::Exceeded();
    is_lagging_full_ = head.refusal == Refusal::kDiskFull;
    if (failure_.ok() && (head.refusal == Refusal::kUnavailable || is_lagging_full_) &&
        head.epoch == view_->ring->epoch)
      lagging_ = asked.share.searcher;
    answered_ = true;
  }
  answered_ = answered_ || is_covered() || std::ranges::none_of(asked_, &Asked::is_awaited);
}

void SetSearch::OnTick(Millis now, Actions* actions) {
  if (answered_) return;
  if (now < options_.until) {
    for (size_t i = asked_.size(); i-- > 0;) {
      if (now >= asked_[i].late_at) Replace(i, now, actions);
    }
    return;
  }
  std::vector<std::string> silent;
  for (const Asked& asked : asked_) {
    if (asked.is_awaited) silent.push_back(view_->NameOf(asked.share.searcher));
  }
  failure_ = {StatusCode::kUnavailable,
              StrCat("no read quorum: too few replicas can be read (no response in time from node ",
                     StrJoin(silent, ", "), ")", view_->CutOffAdvice())};
  answered_ = true;
}

Millis SetSearch::next_due() const {
  if (answered_) return kNever;
  Millis due = options_.until;
  for (const Asked& asked : asked_) due = std::min(due, asked.late_at);
  return due;
}

bool SetSearch::Take(std::span<const uint32_t> partitions, SearchReply reply) {
  is_whole_ = partitions.size() == partitions_;
  if (reply.page.size() > request_.plan.limit ||
      reply.ranks.size() != (is_whole_ ? 0 : reply.page.size()))
    return false;
  if (is_whole_ && !std::exchange(reply.bound, {}).empty()) {
    if (reply.page.empty()) return false;
    reply.page.set_cut(true);
  }
  size_t known = 0;
  for (const uint32_t partition : partitions) known += covered_[partition];
  open_ -= partitions.size() - known;
  // Counts cannot be divided, so those of a late searcher and its stand-ins may leave a gap.
  if (const storage::MatchCounts* counts = reply.page.counts(); counts != nullptr && is_whole_) {
    counts_ = *counts;
    sorted_ends_.clear();
    counted_ = partitions_;
  } else if (counts != nullptr && known == 0) {
    counts_.Add(*counts);
    if (counts->sorted.is_cut())
      sorted_ends_.emplace_back(counts->sorted.word(counts->sorted.size() - 1));
    counted_ += partitions.size();
  }
  candidates_.reserve(2 * reply.ranks.size());
  for (size_t i = 0; i < reply.ranks.size(); ++i) {
    reply.ranks[i].key = reply.page.word(i);
    if (known == 0 || covered_[view_->PartitionOfWord(reply.page.word(i))] == 0)
      candidates_.push_back({reply.ranks[i], pages_.size(), i});
  }
  for (const uint32_t partition : partitions) covered_[partition] = 1;
  std::ranges::sort(candidates_, [](const Candidate& a, const Candidate& b) {
    return ComesFirst(a.rank, b.rank);
  });
  storage::Cursor& bound = request_.bound;
  if (!reply.bound.empty() && (bound.empty() || reply.bound.Precedes(bound.view())))
    bound = std::move(reply.bound);
  pages_.push_back(std::move(reply.page));
  return true;
}

std::shared_ptr<const storage::MatchCounts> SetSearch::TakeCounts() {
  if (request_.plan.count == nullptr || counted_ < partitions_) return nullptr;
  counts_.Trim(request_.plan.count->values_max);
  storage::Page& sorted = counts_.sorted;
  const bool is_cut = sorted.is_cut();
  if (!sorted.empty()) request_.plan.count->sort.Select(&sorted);
  sorted.set_cut(is_cut);
  // Nothing is known beyond the place at which the first searcher has stopped.
  for (size_t i = 0; i < sorted.size(); ++i) {
    if (std::ranges::count(sorted_ends_, sorted.word(i)) == 0) continue;
    sorted.Resize(i + 1);
    sorted.set_cut(true);
  }
  if (const auto& grouping = request_.plan.count->grouping; grouping && counts_.groups)
    counts_.groups->Unite(*grouping);
  return std::make_shared<storage::MatchCounts>(std::move(counts_));
}

bool SetSearch::TakePage(storage::Page* page) {
  if (open_ > 0) return false;
  if (is_whole_) {
    *page = std::move(pages_.back());
    return !page->is_cut() || page->bytes() > request_.plan.bytes_max;
  }
  const storage::Cursor& bound = request_.bound;
  page->Clear();
  page->set_counts(TakeCounts());
  for (const Candidate& one : candidates_) {
    if (page->size() == request_.plan.limit || (!bound.empty() && bound.Precedes(one.rank))) break;
    page->AddFrom(pages_[one.page], one.index);
  }
  page->CutAfter(request_.plan.bytes_max);
  // A searcher's page may have been cut, or filled by stale entries of partitions that others
  // searched.
  return bound.empty() || request_.plan.HasMoreAfter(*page);
}

}  // namespace trifecta::replication
