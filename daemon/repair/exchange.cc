#include "daemon/repair/exchange.h"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "daemon/repair/entry_comparison.h"
#include "storage/base/text.h"

namespace trifecta::replication {
namespace {

// Calls under way at a time: they hide the round trip from each other, and four background requests
// do not fill the peer's lane.
constexpr size_t kCallsAtOnce = 4;
// How long one call may take: it is milliseconds of work, but the peer may be busy.
constexpr Millis kExchangeCallPatience = 10'000;
// A call that got no answer is sent again after a moment, doubled each time, so often; then the
// exchange ends.
constexpr unsigned kAttempts = 5;
constexpr Millis kRetryPause = 50;

// Nodes that are read have everything, whatever the step of a move is.
std::span<const NodeNumber> Comparable(const net::Partition& partition, bool moving) {
  if (partition.step != net::MoveStep::kNone && !moving) return {};
  return net::OwnersFor(partition).read;
}

}  // namespace

std::vector<NodeNumber> PeersOf(const ClusterView& view, bool live, bool moving) {
  std::set<NodeNumber> peers;
  for (const net::Partition& partition : view.ring->partitions) {
    const std::span<const NodeNumber> nodes = Comparable(partition, moving);
    if (net::Contains(nodes, view.self)) peers.insert(nodes.begin(), nodes.end());
  }
  peers.erase(view.self);
  std::vector<NodeNumber> found(peers.begin(), peers.end());
  if (live) std::erase_if(found, [&](NodeNumber node) { return !view.IsLive(node); });
  return found;
}

void Exchange::Start(ViewPtr view, Millis now, Actions* actions) {
  view_ = std::move(view);
  started_ = now;
  divergence_->Begin();
  ChooseFences();
  if (fences_.empty()) {
    // The peer may share only partitions outside the prefix.
    result_.whole = result_.settled = !options_.prefix.empty();
    return End(Status::Ok());
  }
  DigestRequest request;
  request.fences = fences_;
  Job job;
  job.kind = JobKind::kDigests;
  job.request = Encode(request);
  Send(std::move(job), now, actions);
}

void Exchange::ChooseFences() {
  const net::Ring& ring = *view_->ring;
  std::vector<uint32_t> partitions = ring.Within(RangeOfPrefix(options_.prefix));
  const auto first =
      std::find(partitions.begin(), partitions.end(), ring.PartitionOf(divergence_->first()));
  if (first != partitions.end()) std::rotate(partitions.begin(), first, partitions.end());
  for (const uint32_t index : partitions) {
    const net::Partition& partition = view_->partition(index);
    const std::span<const NodeNumber> nodes = Comparable(partition, options_.moving);
    if (net::Contains(nodes, view_->self) && net::Contains(nodes, peer_)) {
      fences_.push_back({index, partition.changed});
    }
  }
}

// Jobs --------------------------------------------------------------------------------------------

void Exchange::Send(Job job, Millis now, Actions* actions) {
  std::string request = job.request;
  if (options_.though_lost) request[1] = static_cast<char>(request[1] | kThoughLost);
  calls_.Send(peer_, std::move(request), std::move(job), now + kExchangeCallPatience, actions);
}

void Exchange::Pump(Millis now, Actions* actions) {
  while (!done_ && calls_.size() + retries_.size() < kCallsAtOnce && BeginRepair(now, actions)) {
  }
  if (!done_ && calls_.empty() && retries_.empty()) End(now, actions);
}

bool Exchange::WithinBudget() const {
  return fetched_ + result_.pushed + push_.size() < options_.budget.entries &&
         scanned_ < options_.budget.scanned && copied_bytes_ < options_.budget.bytes;
}

bool Exchange::BeginRepair(Millis now, Actions* actions) {
  if (to_repair_.empty() || begun_ >= options_.budget.partitions || !WithinBudget()) return false;
  ++begun_;
  Differing next = std::move(to_repair_.front());
  to_repair_.pop_front();
  std::string low = divergence_->PutOffAt(next.range);
  GoOnRepairing(
      std::make_shared<RangeRepair>(*parts_.store, next.fence, std::move(next.range),
                                    MissingRule{view_->ring->horizon, options_.older_copy},
                                    next.own, next.theirs, std::move(low)),
      now, actions);
  return true;
}

void Exchange::GoOnRepairing(std::shared_ptr<RangeRepair> repair, Millis now, Actions* actions) {
  if (!WithinBudget()) return PutOff(*repair);
  const size_t scanned = repair->scanned();
  Result<std::optional<std::string>> request = repair->NextRequest();
  scanned_ += repair->scanned() - scanned;
  if (!request.ok()) {
    ++left_out_;
    return;
  }
  if (!request->has_value()) {
    divergence_->Repaired(repair->range());
    ++result_.repaired;
    return;
  }
  Job job;
  job.kind = JobKind::kRepair;
  job.request = std::move(**request);
  job.repair = std::move(repair);
  Send(std::move(job), now, actions);
}

void Exchange::PutOff(const RangeRepair& repair) {
  if (put_off_++ == 0) divergence_->SetFirst(repair.range().low);
  divergence_->PutOff(repair.range(), repair.position());
}

// Replies -----------------------------------------------------------------------------------------

void Exchange::OnReply(uint32_t id, const Result<std::string_view>& reply, Millis now,
                       Actions* actions) {
  auto call = calls_.Take(id);
  if (!call || done_) return;
  Job job = std::move(call->task);
  if (!reply.ok()) return TryAgain(std::move(job), reply.status().message(), now, actions);
  switch (job.kind) {
    case JobKind::kDigests:
      OnDigests(std::move(job), *reply, now, actions);
      break;
    case JobKind::kRepair:
      OnRepair(std::move(job), *reply, now, actions);
      break;
    case JobKind::kPush:
      OnPushed(std::move(job), *reply, now, actions);
      break;
  }
  Pump(now, actions);
}

void Exchange::TryAgain(Job job, std::string_view why, Millis now, Actions* actions) {
  if (++job.attempts >= kAttempts) {
    return End({StatusCode::kUnavailable, StrCat("node ", peer_, ": ", why)});
  }
  const Millis at = now + (kRetryPause << (job.attempts - 1));
  retries_.push_back({at, std::move(job)});
  Pump(now, actions);
}

void Exchange::OnRefusal(Job job, const ReplyHead& head, Millis now, Actions* actions) {
  result_.peer_lost |= head.refusal == Refusal::kLost;
  switch (head.refusal) {
    case Refusal::kLost:
    case Refusal::kBehind:
    case Refusal::kUnavailable:
      return TryAgain(std::move(job), head.text, now, actions);
    case Refusal::kDiskFull:
    case Refusal::kDamaged:
    case Refusal::kFailed:
      // This partition or these entries have to wait; others need not.
      if (job.kind == JobKind::kDigests) break;
      ++left_out_;
      return;
    case Refusal::kStale:
      actions->pull_from = peer_;
      actions->pull_epoch = head.epoch;
      break;
    default:
      break;
  }
  End({StatusCode::kUnavailable, StrCat("node ", peer_, ": ", head.text)});
}

void Exchange::OnTick(Millis now, Actions* actions) {
  if (done_) return;
  for (auto& call : calls_.TakeOverdue(now)) {
    TryAgain(std::move(call.task), "no response in time", now, actions);
    if (done_) return;
  }
  for (size_t left = retries_.size(); left > 0; --left) {
    Retry retry = std::move(retries_.front());
    retries_.pop_front();
    if (retry.at <= now) {
      Send(std::move(retry.job), now, actions);
    } else {
      retries_.push_back(std::move(retry));
    }
  }
}

Millis Exchange::next_due() const {
  Millis due = calls_.next_due();
  for (const Retry& retry : retries_) due = std::min(due, retry.at);
  return due;
}

void Exchange::OnDigests(Job job, std::string_view bytes, Millis now, Actions* actions) {
  ReplyHead head;
  DigestReply reply;
  if (const Status status = Decode(bytes, &head, &reply); !status.ok()) return End(status);
  if (head.refusal != Refusal::kNone) return OnRefusal(std::move(job), head, now, actions);
  if (reply.digests.size() != fences_.size()) {
    return End({StatusCode::kDataDamaged, "the digests do not match the requested partitions"});
  }
  if (parts_.promises != nullptr) {
    if (const Status status = parts_.promises->Recall(head.promised); !status.ok())
      return End(status);
  }
  result_.partitions = fences_.size();
  for (size_t i = 0; i < fences_.size(); ++i) {
    const WordRange range = view_->ring->RangeOf(fences_[i].partition);
    const std::optional<Digest> own = parts_.digests->Of(range);
    if (!own) {
      ++left_out_;  // it is being counted
    } else if (*own == reply.digests[i]) {
      divergence_->Equal(range);
    } else {
      ++result_.differing;
      const bool ripe = divergence_->Differs(range, *own, reply.digests[i]);
      if (ripe || options_.at_once) {
        to_repair_.push_back({fences_[i], range, *own, reply.digests[i]});
      } else {
        ++unripe_;
      }
    }
  }
}

void Exchange::OnRepair(Job job, std::string_view bytes, Millis now, Actions* actions) {
  ReplyHead head;
  const size_t fetched = job.repair->fetched();
  const Status status = job.repair->OnReply(bytes, &head, &pull_, &push_);
  if (head.refusal != Refusal::kNone) return OnRefusal(std::move(job), head, now, actions);
  fetched_ += job.repair->fetched() - fetched;
  if (parts_.dead != nullptr) {
    parts_.dead->RemoveFrom(&pull_);
    parts_.dead->RemoveFrom(&push_);
  }
  const auto is_full = [this](const storage::Page& page) {
    return page.size() >= kRepairBatchEntries || page.bytes() > parts_.store->PageBytes();
  };
  if (const Status written = is_full(pull_) ? WritePulled() : Status::Ok(); !written.ok())
    return End(written);
  if (is_full(push_) || options_.though_lost) SendPushes(now, actions);
  if (status.ok()) {
    GoOnRepairing(std::move(job.repair), now, actions);
  } else {
    ++left_out_;
  }
}

void Exchange::OnPushed(Job job, std::string_view bytes, Millis now, Actions* actions) {
  ReplyHead head;
  WriteReply reply;
  if (const Status status = Decode(bytes, &head, &reply); !status.ok()) return End(status);
  if (head.refusal != Refusal::kNone) return OnRefusal(std::move(job), head, now, actions);
  result_.pushed += job.pushed;
}

// Writing -----------------------------------------------------------------------------------------

Status Exchange::WritePulled() {
  copied_bytes_ += pull_.bytes();
  const Status status = WriteInBatches(parts_.store, pull_);
  if (status.ok()) result_.pulled += pull_.size();
  pull_.Clear();
  return status;
}

void Exchange::SendPushes(Millis now, Actions* actions) {
  if (options_.though_lost) push_.Clear();
  copied_bytes_ += push_.bytes();
  const std::vector<Entry> entries = EntriesOf(push_);
  for (std::span<const Entry> rest = entries; !rest.empty();) {
    const std::span<const Entry> batch = FirstBatchOf(rest);
    rest = rest.subspan(batch.size());
    Job job;
    job.kind = JobKind::kPush;
    job.pushed = batch.size();
    job.request = Encode(FencedWrite(*view_->ring, {batch.begin(), batch.end()}));
    Send(std::move(job), now, actions);
  }
  push_.Clear();
}

void Exchange::End(Millis now, Actions* actions) {
  if (const Status written = WritePulled(); !written.ok()) return End(written);
  SendPushes(now, actions);
  if (!calls_.empty()) return;
  if (put_off_ == 0) divergence_->SetFirst(to_repair_.empty() ? "" : to_repair_.front().range.low);
  put_off_ += to_repair_.size();
  result_.whole = put_off_ == 0 && left_out_ == 0;
  result_.settled = result_.whole && unripe_ == 0;
  End(Status::Ok());
}

void Exchange::End(Status status) {
  if (const Status written = WritePulled(); status.ok()) status = written;
  // While partitions move, some are not compared.
  divergence_->End(status.ok() && left_out_ == 0 && !view_->ring->change);
  calls_.DropAll();
  retries_.clear();
  ended_with_ = std::move(status);
  done_ = true;
}

}  // namespace trifecta::replication
