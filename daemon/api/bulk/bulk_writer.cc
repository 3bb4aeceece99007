#include "daemon/api/bulk/bulk_writer.h"

#include <algorithm>
#include <cassert>
#include <memory>
#include <utility>

#include "daemon/api/bulk/carry_over.h"
#include "daemon/api/bulk/unchanged_entries.h"
#include "daemon/api/metrics.h"
#include "daemon/collections/block_list.h"
#include "net/limits.h"

namespace trifecta::daemon {
namespace {

// The number of mutations, or its equivalent in bytes if that is more.
size_t CostOfBatch(const MutationBatch& batch) {
  return std::max(batch.size(), batch.bytes() / (net::kBulkBatchBytes / net::kBulkBatchWords));
}

}  // namespace

BulkWriter::BulkWriter(const ApiContext& context, CollectionRef collection, const WriteCall& call,
                       const CallOptions& options)
    : coordinator_(context.coordinator),
      window_(context.bulk_window),
      pacer_(context.bulk_pacer.get()),
      clock_(context.clock),
      collection_(std::move(collection)),
      protocol_(context.coordinator->protocol()),
      access_(call.may_create() ? Access::kAddWords : Access::kChangeWords),
      options_(options),
      batch_time_(context.request_timeout) {}

Status BulkWriter::Begin() {
  Result<Scope> scope =
      coordinator_->collections().ResolveAndWait(collection_, Access::kInspect, QuorumOptions());
  if (scope.ok() && scope->exists) {
    TRIFECTA_RETURN_IF_ERROR(Collections::CheckUnsealed(scope->name, scope->record));
    collection_.type = scope->settings.type;
    scope_ = std::move(*scope);
    is_resolved_ = true;
  }
  const bool creates =
      access_ == Access::kAddWords && scope.status().code() == StatusCode::kCollectionNotFound;
  return creates ? Status::Ok() : scope.status();
}

std::optional<CollectionSettings> BulkWriter::settings() const {
  return is_resolved_ ? std::optional(scope_.settings) : std::nullopt;
}

void BulkWriter::RereadSettings() {
  if (!is_resolved_ || scope_.name.empty()) return;
  // After a failure, so does the next batch.
  const Result<Scope> current = coordinator_->collections().ResolveAndWait(
      {scope_.name, scope_.generation}, Access::kInspect, QuorumOptions());
  if (!current.ok() || !current->record.has_items()) return;
  scope_.record = current->record;
  scope_.schema = current->schema;
}

CallOptions BulkWriter::QuorumOptions() const {
  CallOptions options = options_.ForPart(batch_time_);
  options.consistency = Consistency::kQuorum;  // a write never goes by a stale record
  return options;
}

bool BulkWriter::IsFull(size_t words_max) const {
  // However short it is, a merge rewrites a whole record, and a batch has one deadline.
  constexpr size_t kMergesMax = 500;
  if (next_lines_.size() >= kMergesMax && IsMerge(next_.all().back().kind)) return true;
  return CostOfBatch(next_) >= words_max;
}

bool BulkWriter::Takes(std::string_view id) const {
  return next_.empty() || !options_.stops_at_rejection ||
         coordinator_->MayFollow(next_.all().back(), scope_.KeyOf(id));
}

void BulkWriter::Add(uint64_t line, std::string_view id, const ItemObject& record,
                     const CheckedWrite& write) {
  if (next_.empty()) {
    next_revision_ = scope_.schema->mapping.revision;
    protocol_ = coordinator_->protocol();
  }
  if (record.patch) next_lines_.push_back(line);
  // A batch of this size is part of a load. Growing step by step would touch twice the memory.
  if (next_.size() == 256) next_.Reserve(net::kBulkBatchWords, net::kBulkBatchBytes);
  next_.set_client(options_.client);
  CompileWrite(id, record, write, assumed_ ? *assumed_ : scope_, protocol_, clock_, &next_);
}

Status BulkWriter::AddDeletion(std::string_view id, size_t words_max) {
  static const ItemObject kNothing;
  if (IsFull(words_max) || !Takes(id)) TRIFECTA_RETURN_IF_ERROR(Submit(0));
  Add(0, id, kNothing, {MutationKind::kDelete});
  return Status::Ok();
}

Status BulkWriter::Resolve(const CallOptions& options) {
  if (is_resolved_) return Status::Ok();
  Result<Scope> scope = coordinator_->collections().ResolveAndWait(collection_, access_, options);
  if (!scope.ok()) return scope.status();
  scope_ = std::move(*scope);
  is_resolved_ = true;
  next_ = MutationBatch(scope_.lead, next_.all());
  return Status::Ok();
}

void BulkWriter::AssumeSettings(const net::SettingValues& settings) {
  assert(dry_run_ != nullptr);
  if (!is_resolved_) return;
  CatalogRecord record = scope_.record;
  record.ChangeForGeneration(settings, record.last_revision() + 1);
  assumed_.emplace(scope_).SetRecord(record);
}

Status BulkWriter::AdoptSettings(const net::SettingValues& settings) {
  assert(dry_run_ == nullptr);
  TRIFECTA_RETURN_IF_ERROR(Resolve(QuorumOptions()));
  if (scope_.schema->has_fields()) return Status::Ok();
  Collections& collections = coordinator_->collections();
  const auto values_for = [&](const CatalogRecord& record) {
    return record.mapping().fields.empty() ? net::WithImpliedSettings(settings, record.Shown())
                                           : net::SettingValues();
  };
  TRIFECTA_RETURN_IF_ERROR(collections.ChangeBy(scope_.name, values_for, QuorumOptions()).status());
  collections.AwaitLeases();
  RereadSettings();
  return Status::Ok();
}

Result<size_t> BulkWriter::Prepare() {
  if (next_.empty() || dry_run_ != nullptr) return 0;
  const CallOptions options = options_.ForPart(batch_time_);
  TRIFECTA_RETURN_IF_ERROR(Resolve(options));
  if (!may_meet_blocks_) return 0;
  const bool changes_items = scope_.settings.type == CollectionType::kItems;
  return BlockList(coordinator_, scope_.lead, options).KeepBlocks(changes_items, &next_);
}

size_t BulkWriter::Hold(uint64_t last_line) {
  assert(is_resolved_ && next_lines_.empty());
  const size_t bytes = next_.bytes() + next_.size() * sizeof(Mutation);
  held_.push_back({std::exchange(next_, {}), next_revision_, last_line});
  return bytes;
}

Status BulkWriter::Submit(uint64_t last_line) {
  if (held_.empty()) return SubmitNext(last_line);
  Hold(last_line);
  for (HeldBatch& held : std::exchange(held_, {})) {
    next_ = std::move(held.batch);
    next_revision_ = held.revision;
    TRIFECTA_RETURN_IF_ERROR(SubmitNext(held.last_line));
  }
  return Status::Ok();
}

Status BulkWriter::SubmitNext(uint64_t last_line) {
  TRIFECTA_RETURN_IF_ERROR(failure_);
  const Result<size_t> skipped = Prepare();  // while the previous batch is being stored
  TRIFECTA_RETURN_IF_ERROR(Wait());
  if (is_stopped_) return Status::Ok();
  if (!skipped.ok()) return failure_ = skipped.status().WithNothingDone();
  // A slow body may have held back these lines for any time.
  if (!next_.empty() && scope_.record.has_items()) {
    RereadSettings();
    if (scope_.schema->mapping.revision != next_revision_)
      next_ = WithCurrentFields(next_.all(), scope_);
  }
  if (carries_over_ && !next_.empty()) {
    // The record of a temporary generation has its future fields.
    const CallOptions options = options_.ForPart(batch_time_);
    const Result<Scope> published =
        scope_.generation == scope_.record.generation || !scope_.record.exists
            ? scope_
            : coordinator_->collections().ResolveAndWait({scope_.name}, Access::kInspect, options);
    const RecordRules& fields = given_fields_ ? *given_fields_ : *scope_.schema->rules;
    const Status read = published.ok()
                            ? CarryOver(coordinator_, scope_, fields, *published, is_sync_,
                                        clock_->ReachedMilliseconds(), options, &next_)
                            : published.status();
    if (!read.ok()) return failure_ = read.WithNothingDone();
  }
  unchanged_ = carries_over_ && dry_run_ == nullptr
                   ? RemoveUnchangedEntries(coordinator_, options_.ForPart(batch_time_), &next_)
                   : 0;
  std::swap(storing_, next_);
  next_.Clear();
  storing_lines_ = std::exchange(next_lines_, {});
  Store(*skipped, last_line);
  return Status::Ok();
}

BulkWriter::Totals BulkWriter::Count(std::span<const MutationResult> results, uint64_t skipped,
                                     uint64_t last_line) const {
  Totals totals{.words = skipped + unchanged_,
                .existed = unchanged_,
                .blocked = skipped,
                .through_line = last_line};
  size_t patches = 0;
  for (size_t i = 0; i < results.size(); ++i) {
    const MutationResult& result = results[i];
    if (storing_.all()[i].kind == MutationKind::kDerive) continue;
    const uint64_t line = storing_.all()[i].patch ? storing_lines_[patches++] : 0;
    if (result.is_rejected()) {
      totals.rejected.push_back({line, result.Rejection()});
      if (options_.stops_at_rejection) totals.through_line = line;
      continue;
    }
    const MutationKind kind = storing_.all()[i].kind;
    const bool met_block = result.state.blocked && !ChangesBlock(kind);
    ++totals.words;
    totals.existed += result.existed ? 1 : 0;
    totals.blocked += met_block ? 1 : 0;
    totals.missing += !MayCreate(kind) && !result.existed && !met_block ? 1 : 0;
    totals.deleted += kind == MutationKind::kDelete && result.existed ? 1 : 0;
  }
  // A blocked word is not added, so it counts as existing.
  (access_ == Access::kAddWords ? totals.existed : totals.missing) += totals.blocked;
  return totals;
}

void BulkWriter::AddTotalsTo(Metrics* metrics) const {
  metrics->CountWords(WordResult::kAdded, totals_.words - totals_.existed - totals_.missing);
  metrics->CountWords(WordResult::kExisting, totals_.existed - totals_.deleted);
  metrics->CountWords(WordResult::kDeleted, totals_.deleted);
  metrics->CountWords(WordResult::kMissing, totals_.missing);
}

void BulkWriter::Store(uint64_t skipped, uint64_t last_line) {
  // Shared, because set_value may still be running when Wait returns.
  const auto outcome = std::make_shared<std::promise<Result<Totals>>>();
  outcome_ = outcome->get_future();
  // Released when the batch is stored, not in Wait, which a slow client can delay.
  struct Admission {
    std::unique_ptr<BulkPacer::Turn> turn;
    BulkWindow::Slot slot;
  };
  const auto admission = std::make_shared<Admission>();
  const auto report = [this, outcome, admission, skipped, last_line](
                          const Status& status, std::span<const MutationResult> written) {
    *admission = {};
    outcome->set_value(status.ok() ? Result<Totals>(Count(written, skipped, last_line)) : status);
  };
  if (storing_.empty()) return report(Status::Ok(), {});
  if (dry_run_ != nullptr) {
    const auto tried = dry_run_->Try(is_resolved_ ? coordinator_ : nullptr, storing_.all(),
                                     clock_->WallMilliseconds(), options_.ForPart(batch_time_));
    return tried.ok() ? report(Status::Ok(), *tried) : report(tried.status().WithNothingDone(), {});
  }
  const size_t cost = CostOfBatch(storing_);
  admission->turn = pacer_->AwaitTurn(cost, options_.ForPart(batch_time_).deadline);
  admission->slot = window_->Enter(cost, options_.deadline);
  if (admission->slot == nullptr) return report(options_.CheckTime(options_.deadline), {});
  // A client that ends its output behind a long body must not count as gone.
  if (options_.client != nullptr) options_.client->ResolveDoubt();
  const CallOptions options = options_.ForPart(batch_time_);
  if (std::ranges::none_of(storing_.all(), replication::ChangesBlock, &Mutation::kind)) {
    if (std::ranges::any_of(storing_.all(), &Mutation::spares_block)) {
      const auto prepared = BlockList(coordinator_, scope_.lead, options).Prepare(storing_.all());
      if (!prepared.ok()) return report(prepared.status(), {});
    }
    return coordinator_->WriteIn(scope_, storing_.all(), options, report);
  }
  std::vector<MutationResult> written;
  const Status status = coordinator_->collections().WriteWithBlocks(
      collection_, scope_, storing_.all(), options, &written);
  report(status, written);
}

Status BulkWriter::Wait() {
  if (!outcome_.valid()) return failure_;
  const Result<Totals> stored = outcome_.get();
  if (!stored.ok()) return failure_ = stored.status();
  rejected_.insert(rejected_.end(), stored->rejected.begin(), stored->rejected.end());
  totals_ = {totals_.words + stored->words,     totals_.existed + stored->existed,
             totals_.blocked + stored->blocked, stored->through_line,
             totals_.missing + stored->missing, totals_.deleted + stored->deleted};
  is_stopped_ = options_.stops_at_rejection && !stored->rejected.empty();
  if (!is_resolved_) return Status::Ok();
  return failure_ = AfterPartStored(coordinator_->collections().Confirm(&scope_, QuorumOptions()));
}

}  // namespace trifecta::daemon
