#include "daemon/search/merged_scan.h"

#include <algorithm>
#include <utility>

namespace trifecta::replication {
namespace {

using storage::Order;
using storage::Page;

}  // namespace

MergedScan::MergedScan(ScanSpec spec, ReadContext* context, QuorumScanSink* sink)
    : QuorumScan(std::move(spec), context, sink),
      ascending_(spec_.plan.order() == Order::kAscending),
      position_(spec_.plan.after.key) {}

void MergedScan::Begin(Millis now, Actions* actions) {
  BeginCover();
  cursors_.assign(cover_.sources().size(), {});
  // A replica tells all from the first to the last of its partitions.
  const std::vector<uint32_t> all = context_->view().ring->Within(RangeOfPrefix(spec_.plan.prefix));
  filters_ = spec_.partitions.size() < all.size();
  Go(now, actions);
}

bool MergedScan::OnReply(uint32_t call, const Result<std::string_view>& reply, Millis now,
                         Actions* actions) {
  const size_t source = running_ ? cover_.Find(call) : ReadCover::kNone;
  if (source == ReadCover::kNone) return false;
  Cursor& cursor = cursors_[source];
  bool accepted = context_->Accept(reply, &cover_, source, now, actions, &cursor.reply);
  if (accepted && !IsAsAsked(cursor)) {
    accepted =
        context_->Refused("the page contains words that were not requested", &cover_, source);
  }
  if (accepted) {
    cursor.next = 0;
    // An answer that comes late begins with words that are merged already.
    const Page& page = cursor.reply.page;
    while (!position_.empty() && cursor.next < page.size() &&
           !Beyond(page.word(cursor.next), position_)) {
      ++cursor.next;
    }
    if (IsUsedUp(cursor)) cover_.UsedUp(source);
  }
  if (!context_->awaits_view()) Go(now, actions);
  return true;
}

void MergedScan::Go(Millis now, Actions* actions) {
  if (!running_) return;

  if (GiveUpLost()) filters_ = true;  // words of the partitions given up may come

  bool merged = false;
  while (running_ && Merge()) merged = true;
  if (merged) ++rounds_;
  if (!running_) return;

  ScanRequest request{{}, spec_.plan.After({position_}, EntriesToAsk(sink_->wanted(), rounds_))};
  request.plan.values = false;  // entries in byte order are always complete
  for (const size_t source : cover_.Choose()) {
    request.fences = cover_.FencesOf(source);
    cursors_[source].after = position_;
    context_->Ask(&cover_, source, Encode(request), now, actions);
  }
}

// Merging ----------------------------------------------------------------------------------------

// Whether the words of a page are in order, and where they should be. A defective replica could
// else lead an export in circles, or past words of others.
bool MergedScan::IsAsAsked(const Cursor& cursor) const {
  std::string_view before = cursor.after;
  for (size_t i = 0; i < cursor.reply.page.size(); ++i) {
    const std::string_view word = cursor.reply.page.word(i);
    if (!word.starts_with(spec_.plan.prefix) || (!before.empty() && !Beyond(word, before)))
      return false;
    before = word;
  }
  return true;
}

bool MergedScan::Beyond(std::string_view a, std::string_view b) const {
  return ascending_ ? a > b : a < b;
}

// Gives the sink all words up to the farthest place that R owners of every partition have scanned
// to. False when there is no such place beyond the last one, or the scan has ended.
bool MergedScan::Merge() {
  // The sources that have answered, farthest scanned first.
  std::vector<size_t> order;
  for (size_t i = 0; i < cursors_.size(); ++i) {
    if (cover_.source(i).state == SourceState::kAnswered) order.push_back(i);
  }
  std::stable_sort(order.begin(), order.end(), [&](size_t a, size_t b) {
    const ScanReply& left = cursors_[a].reply;
    const ScanReply& right = cursors_[b].reply;
    if (left.end || right.end) return left.end && !right.end;
    return Beyond(left.page.word(left.page.size() - 1), right.page.word(right.page.size() - 1));
  });

  // The first `covering` of them cover all partitions, so the last of these is the bound. None is
  // needed where every partition was given up.
  const size_t covering = cover_.Covering(order);
  if (covering == ReadCover::kNone) return false;
  std::string bound;
  const ScanReply* last = covering == 0 ? nullptr : &cursors_[order[covering - 1]].reply;
  const bool to_end = last == nullptr || last->end;
  if (!to_end) bound = last->page.word(last->page.size() - 1);
  if (last != nullptr) {
    while (TakeNext(order, to_end ? nullptr : &bound)) {
    }
  }
  if (to_end) running_ = false;
  if (!running_) return false;
  position_ = std::move(bound);
  for (const size_t source : order) {
    if (IsUsedUp(cursors_[source])) cover_.UsedUp(source);
  }
  return true;
}

bool MergedScan::TakeNext(std::span<const size_t> sources, const std::string* bound) {
  std::string_view word;
  heads_.clear();
  for (const size_t source : sources) {
    const Cursor& cursor = cursors_[source];
    if (cursor.next == cursor.reply.page.size()) continue;
    const std::string_view head = cursor.reply.page.word(cursor.next);
    if (!heads_.empty()) {
      const int order = head.compare(word);
      if (order != 0 && (order < 0) != ascending_) continue;
      if (order != 0) heads_.clear();
    }
    word = head;
    heads_.push_back(source);
  }
  if (heads_.empty() || (bound != nullptr && Beyond(word, *bound))) return false;
  Entry merged(word, WordState());
  for (const size_t source : heads_) {
    Cursor& cursor = cursors_[source];
    merged = {word, Merged(merged, cursor.reply.page.entry(cursor.next++))};
  }
  if (filters_) {
    // Words of partitions that are given up, or not asked for, come along with others.
    const size_t index = PartitionIndex(word);
    if (index == ReadCover::kNone || cover_.IsGivenUp(index)) return true;
  }
  if (stale_words_ < spec_.repairs_max) NoteStale(sources, merged);
  if (!sink_->Take(merged)) running_ = false;
  return running_;
}

size_t MergedScan::PartitionIndex(std::string_view word) {
  if (last_index_ != ReadCover::kNone && last_range_.Contains(word)) return last_index_;
  const net::Ring& ring = *context_->view().ring;
  const uint32_t partition = ring.PartitionOf(word);
  last_range_ = ring.RangeOf(partition);
  return last_index_ = cover_.IndexOf(partition);
}

// Called when the cursors are past `word` already.
void MergedScan::NoteStale(std::span<const size_t> sources, const Entry& merged) {
  const std::string_view word = merged.word;
  const auto has_all = [&](size_t source) {
    if (std::find(heads_.begin(), heads_.end(), source) == heads_.end()) return false;
    const Cursor& cursor = cursors_[source];
    return !Adds(merged, cursor.reply.page.entry(cursor.next - 1));
  };
  bool noted = false;
  for (const size_t source : sources) {
    const ScanReply& reply = cursors_[source].reply;
    const bool scanned = reply.end || !Beyond(word, reply.page.word(reply.page.size() - 1));
    if (has_all(source) || !scanned) continue;
    const size_t index = PartitionIndex(word);
    if (index == ReadCover::kNone || !cover_.AnswersFor(source, index)) continue;
    stale_.push_back({cover_.source(source).node, std::string(word), merged});
    noted = true;
  }
  if (noted) ++stale_words_;
}

}  // namespace trifecta::replication
