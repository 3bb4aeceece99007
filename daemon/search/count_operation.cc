#include "daemon/search/count_operation.h"

#include <algorithm>
#include <utility>

#include "storage/base/key.h"
#include "storage/base/limits.h"

namespace trifecta::replication {
namespace {

bool SameEntries(const Digest& a, const Digest& b) {
  return a.entries == b.entries && a.sum == b.sum;
}

}  // namespace

bool CountOperation::Scan::Take(const Entry& entry) {
  if (!entry.tombstone) ++live_;
  return true;
}

size_t CountOperation::Scan::wanted() const { return kPageEntriesMax; }

CountOperation::CountOperation(std::string_view prefix, Consistency consistency, Millis deadline)
    : ReadOperation({consistency, deadline}), prefix_(prefix) {}

void CountOperation::Begin(Millis now, Actions* actions) {
  count_ = 0;
  compared_ = refused_ = false;
  to_scan_.clear();
  scans_.clear();
  std::vector<uint32_t> partitions = view().ring->Within(RangeOfSearch(prefix_));
  std::sort(partitions.begin(), partitions.end());
  cover_.Begin(view(), partitions, context().options().consistency);
  digests_.assign(cover_.sources().size(), {});
  quorums_.clear();
  for (size_t i = 0; i < partitions.size(); ++i) quorums_.push_back(cover_.needed(i));
  const std::vector<size_t> lacking = cover_.Uncoverable();
  if (!lacking.empty()) return Answer(context().TooFew(cover_, lacking.front()));
  Go(now, actions);
}

// Digests ----------------------------------------------------------------------------------------

void CountOperation::Go(Millis now, Actions* actions) {
  // A node without digests still has its entries: reading those is better than to wait for a node
  // that is late.
  for (bool again = true; again;) {
    for (const size_t index : cover_.Uncoverable(!refused_)) {
      to_scan_.push_back(cover_.partitions()[index]);
      cover_.GiveUp(index);
    }
    again = cover_.IsAnswered();
    if (again && Compare()) return Proceed(now, actions);
  }
  for (const size_t source : cover_.Choose()) {
    context().Ask(&cover_, source,
                  Encode(DigestRequest{cover_.FencesOf(source), prefix_, prefix_.empty()}), now,
                  actions);
  }
}

void CountOperation::TakeReply(uint32_t id, const Result<std::string_view>& reply, Millis now,
                               Actions* actions) {
  if (compared_) {
    for (const std::unique_ptr<Scan>& scan : scans_) {
      if (scan->OnReply(id, reply, now, actions)) break;
    }
    if (!context().awaits_view()) Proceed(now, actions);
    return;
  }
  const size_t source = cover_.Find(id);
  if (source == ReadCover::kNone) return;
  DigestReply& digests = digests_[source];
  const bool accepted = context().Accept(reply, &cover_, source, now, actions, &digests);
  if (!accepted && reply.ok()) refused_ = true;
  if (accepted && digests.digests.size() != cover_.source(source).at.size()) cover_.Lost(source);
  if (!context().awaits_view()) Go(now, actions);
}

void CountOperation::Tick(Millis now, Actions* actions) {
  if (!compared_) {
    if (cover_.OnTick(now)) Go(now, actions);
    return;
  }
  for (const std::unique_ptr<Scan>& scan : scans_) scan->OnTick(now, actions);
  Proceed(now, actions);
}

Millis CountOperation::due() const {
  if (!compared_) return cover_.next_due();
  Millis due = kNever;
  for (const std::unique_ptr<Scan>& scan : scans_) due = std::min(due, scan->next_due());
  return due;
}

const Digest* CountOperation::Common(size_t index) const {
  std::vector<const Digest*> digests;
  for (size_t i = 0; i < cover_.sources().size(); ++i) {
    if (cover_.source(i).state != SourceState::kAnswered || !cover_.AnswersFor(i, index)) continue;
    const std::vector<uint32_t>& at = cover_.source(i).at;
    const auto place = std::lower_bound(at.begin(), at.end(), index) - at.begin();
    digests.push_back(&digests_[i].digests[static_cast<size_t>(place)]);
  }
  for (const Digest* digest : digests) {
    const auto same = std::count_if(digests.begin(), digests.end(), [&](const Digest* other) {
      return SameEntries(*digest, *other);
    });
    if (static_cast<size_t>(same) >= quorums_[index]) return digest;
  }
  return nullptr;
}

bool CountOperation::Compare() {
  uint64_t count = 0;
  std::vector<uint32_t> differ;
  bool more = false;
  for (size_t index = 0; index < cover_.partitions().size(); ++index) {
    if (cover_.IsGivenUp(index)) continue;
    if (const Digest* common = Common(index)) {
      count += common->live;
    } else if (cover_.AskMore(index)) {
      // An owner that comes back lacks much, and to read all entries instead may take seconds. The
      // two others mostly agree.
      more = true;
    } else {
      differ.push_back(cover_.partitions()[index]);
    }
  }
  refused_ = refused_ || more;
  if (more) return false;
  compared_ = true;
  count_ = count;
  to_scan_.insert(to_scan_.end(), differ.begin(), differ.end());
  return true;
}

// Entries ----------------------------------------------------------------------------------------

void CountOperation::Proceed(Millis now, Actions* actions) {
  for (;;) {
    for (const std::unique_ptr<Scan>& scan : scans_) {
      if (scan->running()) continue;
      if (!scan->status().ok()) return Answer(scan->status());
      count_ += scan->live();
    }
    std::erase_if(scans_, [](const std::unique_ptr<Scan>& scan) { return !scan->running(); });
    if (to_scan_.empty() || scans_.size() >= kCountScansAtOnce) break;
    ScanSpec spec;
    spec.plan = InOwnKeySpace({.prefix = prefix_});
    spec.partitions = {to_scan_.back()};
    to_scan_.pop_back();
    scans_.push_back(std::make_unique<Scan>(std::move(spec), &context()));
    scans_.back()->Begin(now, actions);
  }
  if (scans_.empty()) Answer(Status::Ok());
}

}  // namespace trifecta::replication
