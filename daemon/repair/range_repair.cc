#include "daemon/repair/range_repair.h"

#include <algorithm>
#include <utility>

#include "daemon/replication/range_reader.h"

namespace trifecta::replication {
namespace {

// Entries asked for beyond what the peer said it has: some may have been added.
constexpr uint64_t kMoreEntries = 16;

}  // namespace

RangeRepair::RangeRepair(const storage::Store& store, PartitionFence fence, WordRange range,
                         const MissingRule& rule, const Digest& own, const Digest& theirs,
                         std::string low)
    : store_(store), fence_(fence), range_(std::move(range)), rule_(rule), low_(std::move(low)) {
  if (own.entries > kLeafEntriesMax || !low_.empty()) return;
  // All of it is one range, and it is known to differ.
  runs_.push_back({"", "", std::max(own.entries, theirs.entries), theirs.entries});
  all_ = true;
}

const std::string& RangeRepair::position() const {
  return runs_.empty() ? low_ : runs_.front().low;
}

Result<std::optional<std::string>> RangeRepair::NextRequest() {
  if (!runs_.empty()) return std::optional(AskForEntries());
  if (all_) return std::optional<std::string>();
  if (const Status status = CutIntoRanges(); !status.ok()) return status;
  return std::optional(AskForDigests());
}

Status RangeRepair::OnReply(std::string_view bytes, ReplyHead* head, storage::Page* pull,
                            storage::Page* push) {
  if (!runs_.empty()) {
    ScanReply reply;
    TRIFECTA_RETURN_IF_ERROR(Decode(bytes, head, &reply));
    return head->refusal == Refusal::kNone ? OnEntries(reply, pull, push) : Status::Ok();
  }
  RangesReply reply;
  TRIFECTA_RETURN_IF_ERROR(Decode(bytes, head, &reply));
  return head->refusal == Refusal::kNone ? OnDigests(reply) : Status::Ok();
}

Status RangeRepair::CutIntoRanges() {
  ends_.clear();
  own_.clear();
  storage::Page page;
  std::string low = low_;
  bool end = false;
  for (size_t bytes = 0;
       !end && own_.size() < kRangesMax && bytes / store_.PageBytes() < kRangesPagesMax;
       bytes += page.bytes()) {
    TRIFECTA_RETURN_IF_ERROR(
        ReadRange(store_, PartOf(range_, low, ""), kLeafEntriesMax, &page, &end));
    own_.emplace_back();
    for (size_t i = 0; i < page.size(); ++i) {
      AddEntry(page.entry(i), rule_.horizon, &own_.back());
    }
    if (!end) low = page.word(page.size() - 1);
    ends_.push_back(end ? std::string() : low);
    scanned_ += page.size();
  }
  return Status::Ok();
}

std::string RangeRepair::AskForDigests() {
  RangesRequest request;
  request.fence = fence_;
  request.low = low_;
  request.ends = ends_;
  return Encode(request);
}

Status RangeRepair::OnDigests(const RangesReply& reply) {
  if (reply.digests.size() > own_.size()) {
    return {StatusCode::kDataDamaged, "received more range digests than requested"};
  }
  for (size_t i = 0; i < reply.digests.size(); ++i) {
    const bool cut = reply.cut && i + 1 == reply.digests.size();
    if (cut || reply.digests[i] != own_[i]) AddRun(i, reply.digests[i], cut);
  }
  low_ = ends_[reply.digests.size() - 1];
  all_ = low_.empty();
  return Status::Ok();
}

void RangeRepair::AddRun(size_t range, const Digest& theirs, bool cut) {
  const std::string& low = range == 0 ? low_ : ends_[range - 1];
  const uint64_t entries = std::max(theirs.entries, own_[range].entries);
  const bool joins = !runs_.empty() && runs_.back().high == low && !cut &&
                     runs_.back().entries + entries <= kRepairBatchEntries;
  if (!joins) runs_.push_back({low, "", 0, 0});
  Run& run = runs_.back();
  run.high = ends_[range];
  run.entries += entries;
  run.theirs += theirs.entries;
}

std::string RangeRepair::AskForEntries() {
  const Run& run = runs_.front();
  ScanRequest request;
  request.fences = {fence_};
  request.plan.after.key = run.low;
  request.plan.limit = std::min<uint64_t>(run.theirs + kMoreEntries, kRepairBatchEntries);
  return Encode(request);
}

Status RangeRepair::OnEntries(const ScanReply& reply, storage::Page* pull, storage::Page* push) {
  Run& run = runs_.front();
  storage::Page theirs;
  bool beyond = reply.end;
  std::string_view before = run.low;
  for (size_t i = 0; i < reply.page.size(); ++i) {
    const std::string_view word = reply.page.word(i);
    if (word <= before || !range_.Contains(word)) {
      return {StatusCode::kDataDamaged,
              "received a page that is out of order or from another partition"};
    }
    before = word;
    beyond = beyond || !IsUpTo(word, run.high);
    if (IsUpTo(word, run.high)) theirs.Add(reply.page.entry(i));
  }
  fetched_ += theirs.size();
  peer_is_busy_ = reply.busy;
  std::string upto = beyond ? run.high : std::string(before);
  const Result<std::string> stop =
      CompareWithOwn(store_, PartOf(range_, run.low, upto), rule_, theirs, pull, push);
  if (!stop.ok()) return stop.status();
  if (!stop->empty()) upto = *stop;
  if (upto == run.high) {
    runs_.pop_front();
    return Status::Ok();
  }
  run.low = upto;
  // A peer that has more than it said may have many more.
  run.theirs = run.theirs >= theirs.size() ? run.theirs - theirs.size() : 2 * theirs.size();
  return Status::Ok();
}

}  // namespace trifecta::replication
