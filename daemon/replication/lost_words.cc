#include "daemon/replication/lost_words.h"

#include <algorithm>
#include <string>
#include <utility>

#include "storage/base/key.h"
#include "storage/base/text.h"

namespace trifecta::replication {
namespace {

LostRanges ListOf(std::vector<WordRange> ranges) {
  if (ranges.empty()) return nullptr;
  return std::make_shared<const std::vector<WordRange>>(std::move(ranges));
}

}  // namespace

void LostWords::Set(std::vector<WordRange> ranges) {
  LostRanges fresh = ListOf(std::move(ranges));
  const MutexLock lock(&mutex_);
  ranges_ = std::move(fresh);
  ++changes_;
}

void LostWords::Replace(const LostRanges& before, std::vector<WordRange> ranges) {
  LostRanges fresh = ListOf(std::move(ranges));
  const MutexLock lock(&mutex_);
  if (ranges_ == before) ranges_ = std::move(fresh);
}

LostRanges LostWords::ranges() const {
  const MutexLock lock(&mutex_);
  return ranges_;
}

WordRange RangeOfScan(const ScanRequest& request, const ScanReply& reply) {
  WordRange range = RangeOfPrefix(request.plan.prefix);
  if (request.plan.is_ranked() || !request.plan.delimiter.empty()) return range;
  const bool ends_early = !reply.end && !reply.page.empty();
  const std::string_view last = ends_early ? reply.page.word(reply.page.size() - 1) : "";
  if (request.plan.order() == storage::Order::kAscending) {
    if (!request.plan.after.key.empty())
      range.low = std::max(range.low, Behind(request.plan.after.key));
    if (ends_early) range.end = Behind(last);
  } else {
    range = Intersection(range, {"", request.plan.after.key});
    if (ends_early) range.low = last;
  }
  return range;
}

Status CheckNotLost(const LostRanges& lost, const WordRange& range) {
  if (lost == nullptr || IsEmpty(range)) return Status::Ok();
  for (const WordRange& one : *lost) {
    if (!Overlap(one, range)) continue;
    // The message reaches clients, so it must not quote a word of another collection.
    const bool is_own = LeadOf(one.low) == LeadOf(range.low);
    const std::string where = is_own ? StrCat(" starting at '", TextOf(one.low), "'") : "";
    const std::string why = HoldsAllWords(*lost)
                                ? "this node has a stale data directory"
                                : StrCat("this node has lost words", where,
                                         " because of a corrupt file or a stale data directory");
    return {StatusCode::kUnavailable,
            why + ", and is fetching the missing words from other replicas"};
  }
  return Status::Ok();
}

}  // namespace trifecta::replication
