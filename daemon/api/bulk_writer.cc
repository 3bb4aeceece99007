#include "daemon/api/bulk_writer.h"

#include <algorithm>
#include <bit>
#include <memory>
#include <utility>

#include "daemon/coordinator/block_list.h"
#include "storage/base/hash.h"

namespace trifecta::daemon {

void BulkBatch::Prepend(std::string_view lead) {
  if (lead.empty()) return;
  std::string keys;
  keys.reserve(bytes_.size() + ends_.size() * lead.size());
  uint32_t begin = 0;
  for (uint32_t& end : ends_) {
    keys.append(lead).append(bytes_, begin, end - begin);
    begin = std::exchange(end, static_cast<uint32_t>(keys.size()));
  }
  bytes_ = std::move(keys);
}

void BulkBatch::Remove(const std::vector<bool>& removed) {
  const WordList list = List();
  BulkBatch kept;
  for (size_t i = 0; i < size(); ++i) {
    if (!removed[i]) kept.Add(list.words[i], list.weight(i), list.value(i));
  }
  kept.last_line = last_line;
  *this = std::move(kept);
}

void BulkBatch::LetLastLineWin() {
  if (weights_.empty() && values_.empty()) return;
  const WordList list = List();
  // A hash table with linear probing, which holds one more than the last line of each word.
  std::vector<uint32_t> last(std::bit_ceil(2 * size()));
  const auto slot_of = [&](size_t line) -> uint32_t& {
    size_t at = HashBytes(list.words[line]) & (last.size() - 1);
    while (last[at] != 0 && list.words[last[at] - 1] != list.words[line]) {
      at = (at + 1) & (last.size() - 1);
    }
    return last[at];
  };
  bool has_repeats = false;
  for (uint32_t i = 0; i < size(); ++i) {
    const uint32_t previous = std::exchange(slot_of(i), i + 1);
    if (previous == 0) continue;
    has_repeats = true;
    if (!weights_.empty() && weights_[i] == kNoWeight) weights_[i] = weights_[previous - 1];
  }
  for (size_t i = 0; i < size() && has_repeats; ++i) {
    const size_t winner = slot_of(i) - 1;
    if (!weights_.empty()) weights_[i] = weights_[winner];
    if (!values_.empty()) values_[i] = values_[winner];
  }
}

WordList BulkBatch::List() {
  words_.clear();
  uint32_t begin = 0;
  for (const uint32_t end : ends_) {
    words_.push_back(std::string_view(bytes_).substr(begin, end - begin));
    begin = end;
  }
  return {words_, weights_, values_};
}

BulkWriter::BulkWriter(Coordinator* coordinator, BulkWindow* window, CollectionRef collection,
                       WriteKind kind, const CallOptions& options,
                       std::chrono::milliseconds batch_time)
    : coordinator_(coordinator),
      window_(window),
      collection_(std::move(collection)),
      kind_(kind),
      options_(options),
      batch_time_(batch_time) {}

Status BulkWriter::Begin() {
  CallOptions options = options_.ForPart(batch_time_);
  options.consistency = Consistency::kQuorum;  // a write never goes by a stale record
  Result<Scope> scope =
      coordinator_->collections().ResolveAndWait(collection_, Access::kInspect, options);
  if (scope.ok() && scope->exists) {
    collection_.type = scope->settings.type;
    scope_ = std::move(*scope);
  }
  const bool creates = AccessFor(kind_) == Access::kAddWords &&
                       scope.status().code() == StatusCode::kCollectionNotFound;
  return creates ? Status::Ok() : scope.status();
}

std::optional<CollectionSettings> BulkWriter::settings() const {
  return scope_ ? std::optional(scope_->settings) : std::nullopt;
}

Result<uint64_t> BulkWriter::Prepare(BulkBatch* batch) {
  if (batch->empty()) return 0;
  const CallOptions options = options_.ForPart(batch_time_);
  if (batch->blocked || batch->has_values()) {
    TRIFECTA_RETURN_IF_ERROR(coordinator_->CheckHasCollections());
  }
  if (!scope_) {
    Result<Scope> scope =
        coordinator_->collections().ResolveAndWait(collection_, AccessFor(kind_), options);
    if (!scope.ok()) return scope.status();
    scope_ = std::move(*scope);
  }
  batch->Prepend(scope_->lead);
  if (kind_ == WriteKind::kAdd) batch->LetLastLineWin();
  // Increments and patches see blocks by themselves.
  if (batch->blocked || IsIncrement(kind_) || kind_ == WriteKind::kPatch) return 0;
  const auto blocked = BlockList(coordinator_, scope_->lead, options).Find(batch->List().words);
  if (!blocked.ok()) return blocked.status();
  if (!blocked->empty()) batch->Remove(*blocked);
  return static_cast<uint64_t>(std::ranges::count(*blocked, true));
}

Status BulkWriter::Submit(BulkBatch* batch) {
  TRIFECTA_RETURN_IF_ERROR(failure_);
  const Result<uint64_t> skipped = Prepare(batch);  // while the previous batch is being stored
  TRIFECTA_RETURN_IF_ERROR(Wait());
  if (!skipped.ok()) return failure_ = skipped.status().WithNothingDone();
  std::swap(storing_, *batch);
  batch->Clear();
  Store(*skipped);
  return Status::Ok();
}

void BulkWriter::Store(uint64_t skipped) {
  // Shared, because set_value may still be running when Wait returns.
  const auto outcome = std::make_shared<std::promise<Result<Totals>>>();
  outcome_ = outcome->get_future();
  // Released when the batch is stored, not in Wait, which a slow client can delay.
  const auto slot = std::make_shared<BulkWindow::Slot>();
  const auto report = [outcome, slot, skipped, kind = kind_, blocks = storing_.blocked.has_value(),
                       creates = storing_.creates, lines = storing_.lines](
                          const Status& status, std::span<const Written> written) {
    slot->reset();
    Totals totals{.words = skipped + written.size(), .blocked = skipped};
    for (const Written& one : written) {
      if (!one.problem.empty()) {
        totals.rejected.push_back(
            {lines[static_cast<size_t>(&one - written.data())], one.Rejection()});
        --totals.words;
        continue;
      }
      totals.existed += one.existed ? 1 : 0;
      totals.blocked += one.blocked && !blocks ? 1 : 0;
      totals.missing += !creates && !one.existed && !one.blocked ? 1 : 0;
    }
    // A blocked word is not added, so it counts as existing.
    if (AccessFor(kind) == Access::kAddWords) totals.existed += totals.blocked;
    outcome->set_value(status.ok() ? Result<Totals>(totals) : status);
  };
  if (storing_.empty() || !scope_) return report(Status::Ok(), {});
  *slot = window_->Enter(storing_.cost(), options_.deadline);
  if (*slot == nullptr) return report(options_.CheckTime(options_.deadline), {});
  const CallOptions options = options_.ForPart(batch_time_);
  const WriteKind kind = storing_.creates ? kind_ : WriteKind::kIncrementExisting;
  if (!storing_.blocked) return coordinator_->Write(kind, storing_.List(), options, report);
  std::vector<Written> written;
  const Status status = coordinator_->collections().SetBlocked(
      collection_, *scope_, *storing_.blocked, storing_.List(), options, &written);
  report(status, written);
}

Status BulkWriter::Wait() {
  if (!outcome_.valid()) return failure_;
  const Result<Totals> stored = outcome_.get();
  if (!stored.ok()) return failure_ = stored.status();
  rejected_.insert(rejected_.end(), stored->rejected.begin(), stored->rejected.end());
  totals_ = {totals_.words + stored->words, totals_.existed + stored->existed,
             totals_.blocked + stored->blocked, storing_.last_line,
             totals_.missing + stored->missing};
  if (!scope_) return Status::Ok();
  CallOptions options = options_.ForPart(batch_time_);
  options.consistency = Consistency::kQuorum;  // a write never goes by a stale record
  return failure_ = AfterPartStored(coordinator_->collections().Confirm(&*scope_, options));
}

}  // namespace trifecta::daemon
