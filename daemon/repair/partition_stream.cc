#include "daemon/repair/partition_stream.h"

#include <algorithm>
#include <utility>

#include "daemon/repair/entry_comparison.h"
#include "daemon/replication/range_reader.h"
#include "daemon/replication/read_cover.h"
#include "storage/base/text.h"

namespace trifecta::replication {
namespace {

// Entries of one page: so few are read, sent and written in a fraction of a millisecond, and a
// search that comes meanwhile hardly waits.
constexpr uint32_t kStreamPageEntries = 512;
// Where owners are busy, the stream rests so many times as long as the page took, but never for
// longer than this: 3,400 words a second and stream move however busy a machine is.
constexpr Millis kRestFactor = 24;
constexpr Millis kRestMax = 150;
// How long one call may take: a page is read in a millisecond, but the owner may be busy.
constexpr Millis kStreamCallPatience = 5'000;
// A node whose ring document is older is asked again this often; then it counts as
// failed.
constexpr unsigned kBehindTimes = 40;
// A ring document that was to be fetched and has not come is asked for again.
constexpr Millis kPullAgain = 1'000;

}  // namespace

// From view to view -------------------------------------------------------------------------------

void PartitionStream::Start(ViewPtr view, Millis now, Actions* actions) {
  view_ = std::move(view);
  got_on_at_ = now;
  if (CheckSession()) BeginAgain(now, actions);
}

void PartitionStream::OnView(ViewPtr view, Millis now, Actions* actions) {
  if (done()) return;
  const net::Epoch fenced = moving().changed;
  view_ = std::move(view);
  if (!CheckSession()) return;
  const bool waited_for = pull_from_ != net::kNoNodeNumber && view_->ring->epoch >= pull_epoch_;
  if (waited_for) pull_from_ = net::kNoNodeNumber;
  if (waited_for || moving().changed != fenced) BeginAgain(now, actions);
}

bool PartitionStream::CheckSession() {
  const auto& operation = view_->ring->change;
  if (!operation || operation->session != session_) {
    End({StatusCode::kCancelled,
         StrCat("cannot stream partition ", partition_, ": the topology change has ended")});
    return false;
  }
  if (moving().step != net::MoveStep::kStreaming) {
    End({StatusCode::kCancelled, StrCat("cannot stream partition ", partition_,
                                        ": the ring no longer marks it for streaming")});
    return false;
  }
  return true;
}

void PartitionStream::BeginAgain(Millis now, Actions* actions) {
  calls_.DropAll();
  from_.clear();
  merge_.reset();
  phase_ = Phase::kWaiting;
  std::vector<NodeNumber> owners = view_->NearestFirst(moving().owners);
  size_t needed = view_->ReadsNeeded(moving().owners.size(), Consistency::kQuorum);
  // What this node has as an owner is what it need not read, unless it has lost some of that: it
  // may be the only owner that stays.
  if (std::erase(owners, view_->self) > 0) {
    const WordRange range = view_->ring->RangeOf(partition_);
    const bool lacks =
        std::ranges::any_of(parts_.store->Stats().lost_ranges,
                            [&range](const WordRange& lost) { return Overlap(lost, range); });
    needed = std::max<size_t>(1, lacks ? std::min(needed, owners.size()) : needed - 1);
  }
  sources_.Set(owners, needed);
  Pump(now, actions);
}

void PartitionStream::WaitForView(NodeNumber node, net::Epoch epoch, Millis now, Actions* actions) {
  calls_.DropAll();
  phase_ = Phase::kWaiting;
  pull_from_ = node;
  pull_epoch_ = epoch;
  actions->pull_from = node;
  actions->pull_epoch = epoch;
  due_ = now + kPullAgain;
}

void PartitionStream::End(Status status) {
  calls_.DropAll();
  due_ = kNever;
  result_ = std::move(status);
  phase_ = Phase::kEnded;
}

// Calls -------------------------------------------------------------------------------------------

void PartitionStream::Pump(Millis now, Actions* actions) {
  if (done()) return;
  due_ = got_on_at_ + parts_.patience;
  if (pull_from_ != net::kNoNodeNumber) {
    due_ = std::min(due_, now + kPullAgain);
    return;
  }
  if (phase_ == Phase::kWaiting) {
    if (!sources_.Choose(now)) {
      due_ = std::min(due_, sources_.next_due());
      return;
    }
    for (const NodeNumber node : sources_.chosen()) from_.push_back({node, false, false, {}});
    phase_ = Phase::kComparing;
  }
  Ask(now, actions);
}

bool PartitionStream::MaySend(NodeNumber node, Millis now) {
  if (now < rests_until_) {
    got_on_at_ = now;  // it is this node that waits
    due_ = std::min(due_, rests_until_);
    return false;
  }
  const auto behind = behind_.find(node);
  if (behind == behind_.end() || behind->second.until <= now) return true;
  due_ = std::min(due_, behind->second.until);
  return false;
}

// Asks each source of which something is wanted, and that was not asked yet.
void PartitionStream::Ask(Millis now, Actions* actions) {
  for (size_t i = 0; i < from_.size(); ++i) {
    Source& source = from_[i];
    const bool wants = phase_ == Phase::kComparing ? !source.compared : merge_->Wants(i);
    if (!wants || source.asked || !MaySend(source.node, now)) continue;
    source.asked = true;
    std::string request;
    if (phase_ == Phase::kComparing) {
      request = Encode(DigestRequest{{fence()}, ""});
    } else {
      ScanRequest scan;
      scan.fences = {fence()};
      scan.plan.after.key = merge_->After(i).empty() ? written_to_ : merge_->After(i);
      scan.plan.limit = kStreamPageEntries;
      request = Encode(scan);
      page_begun_ = now;
    }
    calls_.Send(source.node, std::move(request), i, now + kStreamCallPatience, actions);
  }
}

// Replies -----------------------------------------------------------------------------------------

void PartitionStream::OnReply(uint32_t id, const Result<std::string_view>& reply, Millis now,
                              Actions* actions) {
  const auto call = calls_.Take(id);
  if (!call || done()) return;
  if (!reply.ok()) return SourceFailed(call->node, reply.status().message(), now, actions);
  ReplyHead head;
  DigestReply digests;
  ScanReply page;
  const bool compares = phase_ == Phase::kComparing;
  Status status = compares ? Decode(*reply, &head, &digests) : Decode(*reply, &head, &page);
  if (status.ok() && parts_.promises != nullptr) status = parts_.promises->Inherit(head.promised);
  Source& source = from_[call->task];
  // A node that has not made its digests has its entries all the same.
  const bool without = compares && status.ok() &&
                       (head.refusal == Refusal::kUnavailable || head.refusal == Refusal::kLost);
  if (status.ok() && head.refusal != Refusal::kNone && !without) {
    return Refused(call->task, head, now, actions);
  }
  if (status.ok() && compares && !without && digests.digests.size() != 1) {
    status = {StatusCode::kDataDamaged, "the digests do not match the requested partitions"};
  }
  if (!status.ok()) return SourceFailed(call->node, status.message(), now, actions);
  sources_.Answered(call->node);
  behind_.erase(call->node);
  source.asked = false;
  if (compares) {
    source.compared = true;
    if (!without) source.digest = digests.digests.front();
    if (std::all_of(from_.begin(), from_.end(), [](const Source& one) { return one.compared; })) {
      got_on_at_ = now;
      OnCompared();
    }
  } else {
    status = OnPage(call->task, std::move(page), now);
    if (done()) return;
    if (!status.ok()) return SourceFailed(call->node, status.message(), now, actions);
  }
  Pump(now, actions);
}

void PartitionStream::Refused(size_t source, const ReplyHead& head, Millis now, Actions* actions) {
  const NodeNumber node = from_[source].node;
  if (head.refusal == Refusal::kStale) return WaitForView(node, head.epoch, now, actions);
  Behind& behind = behind_[node];
  if (head.refusal != Refusal::kBehind || ++behind.times > kBehindTimes) {
    behind_.erase(node);
    return SourceFailed(node, head.text, now, actions);
  }
  behind.until = now + kBehindPause;
  from_[source].asked = false;
  Pump(now, actions);
}

void PartitionStream::SourceFailed(NodeNumber node, std::string_view why, Millis now,
                                   Actions* actions) {
  last_failure_ = StrCat("node ", node, ": ", why);
  sources_.Failed(node, now);
  RefreshView(now, actions);
}

// A runner keeps using the view that it last gave to the stream, in which a source may have an old
// address. Asking for the current epoch makes it pass the view in force; OnView then begins again.
void PartitionStream::RefreshView(Millis now, Actions* actions) {
  WaitForView(view_->self, view_->ring->epoch, now, actions);
}

void PartitionStream::OnTick(Millis now, Actions* actions) {
  if (done()) return;
  if (now >= got_on_at_ + parts_.patience) {
    return End({StatusCode::kUnavailable,
                StrCat("partition ", partition_, " cannot be fetched: ",
                       last_failure_.empty() ? "its replicas do not respond" : last_failure_)});
  }
  const auto overdue = calls_.TakeOverdue(now);
  if (!overdue.empty()) {
    for (const auto& call : overdue) sources_.Failed(call.node, now);
    return SourceFailed(overdue.front().node, "no response in time", now, actions);
  }
  if (now < due_) return;
  if (pull_from_ != net::kNoNodeNumber) {
    return WaitForView(pull_from_, pull_epoch_, now, actions);
  }
  if (phase_ == Phase::kWaiting) return RefreshView(now, actions);
  Pump(now, actions);
}

Millis PartitionStream::next_due() const {
  return done() ? kNever : std::min(due_, calls_.next_due());
}

// Entries -----------------------------------------------------------------------------------------

void PartitionStream::OnCompared() {
  const std::optional<Digest> first = from_.front().digest;
  const bool agree = first && std::all_of(from_.begin(), from_.end(), [&first](const Source& one) {
                       return one.digest == first;
                     });
  const WordRange whole = view_->ring->RangeOf(partition_);
  if (agree && parts_.digests->Of(whole) == first) return End(Status::Ok());
  // By turns, so that all share the work.
  if (agree) from_ = {from_[partition_ % from_.size()]};
  merge_.emplace(PartOf(whole, written_to_, ""), from_.size());
  phase_ = Phase::kFetching;
}

Status PartitionStream::OnPage(size_t source, ScanReply reply, Millis now) {
  busy_ = reply.busy;
  TRIFECTA_RETURN_IF_ERROR(merge_->Add(source, std::move(reply)));
  for (size_t i = 0; i < merge_->sources(); ++i) {
    if (merge_->Wants(i)) return Status::Ok();
  }
  got_on_at_ = now;
  storage::Page merged;
  std::string upto;
  merge_->Take(&merged, &upto);
  const WordRange part = PartOf(view_->ring->RangeOf(partition_), written_to_, upto);
  Status written =
      CompareWithOwn(*parts_.store, part, {view_->ring->horizon}, merged, &pulled_, nullptr)
          .status();
  if (written.ok() && (merge_->done() || pulled_.size() >= kStreamPageEntries ||
                       pulled_.bytes() > parts_.store->PageBytes())) {
    written = WriteInBatches(parts_.store, pulled_);
    pulled_.Clear();
  }
  if (!written.ok() || merge_->done()) {
    End(written);
    return written;
  }
  written_to_ = std::move(upto);
  if (busy_) rests_until_ = now + std::min(kRestMax, kRestFactor * (now - page_begun_));
  return Status::Ok();
}

}  // namespace trifecta::replication
