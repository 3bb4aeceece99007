// Puts the changes of a catalog record in one order.
//
// The entries of a record merge, so they cannot refuse a change that was made from an older state.
// Each change is therefore first decided in one further entry, by an update. That entry's weight is
// 2n - 1 while it holds change n, and 2n once a quorum has the change in the record. Whoever finds
// a change there stores it before it proposes the next, so a node may fail at any step.
#include <cassert>
#include <utility>

#include "daemon/collections/change_observer.h"
#include "daemon/collections/collections.h"
#include "storage/base/text.h"

namespace trifecta::daemon {

std::string Collections::DecisionKey(std::string_view name) {
  return StrCat(kOptionsPrefix, name, "/h");
}

Generation Collections::NextRevision(const CatalogRecord& record) const {
  return replication::NextGeneration(record.last_revision(), runtime_->WallMilliseconds(),
                                     runtime_->RandomBits());
}

Result<Lookup> Collections::Advance(const std::string& name, uint64_t step, Value value,
                                    CallOptions options) {
  options.consistency = Consistency::kQuorum;
  options.returns_bodies = true;
  const std::string key = DecisionKey(name);
  const Mutation advance{MutationKind::kAdvance, key, step, std::move(value)};
  std::vector<MutationResult> written;
  TRIFECTA_RETURN_IF_ERROR(coordinator_->WriteAndWait({&advance, 1}, options, &written));
  assert(written.size() == 1 && written[0].state.weight >= step);
  return std::move(written[0].state);
}

void Collections::Report(const std::string& name, const CatalogRecord& before,
                         const CatalogRecord& after, const Status& written,
                         const CallOptions& options) {
  if (options.observer != nullptr) options.observer->OnChange(name, before, after, written.ok());
}

Result<CatalogRecord> Collections::Commit(const std::string& name, const CallOptions& options,
                                          const Edit& edit) {
  // What is decided is stored even if the client leaves.
  CallOptions decided = options;
  decided.client = nullptr;
  const auto store = [&](const CatalogRecord& record, uint64_t step) {
    TRIFECTA_RETURN_IF_ERROR(catalog_.Write({name, record}, decided));
    if (step % 2 == 1) (void)Advance(name, step + 1, {}, decided);
    return Status::Ok();
  };
  Result<Lookup> last = Advance(name, 0, {}, options);
  if (!last.ok()) return last.status().WithNothingDone();
  while (true) {
    // It is read after the decision, so it has all earlier changes.
    Result<CatalogRecord> record = ReadRecord(name, options);
    if (!record.ok()) return record;
    if (!last->value.empty()) {
      const Result<CatalogRecord> pending = replication::DecodeChange(last->value.bytes());
      if (!pending.ok()) return pending;
      record = MergedRecord(*record, *pending);
    }
    if (!last->value.empty() || !record->on_quorum)
      TRIFECTA_RETURN_IF_ERROR(store(*record, last->weight));
    record->on_quorum = true;
    CatalogRecord next = *record;
    TRIFECTA_RETURN_IF_ERROR(edit(&next));
    if (next == *record) return next;
    assert(MergedRecord(next, *record) == next);
    const uint64_t step = (last->weight + 1) | 1;
    const Value change = EncodeChange(*record, next);
    last = Advance(name, step, change, options);
    if (!last.ok()) return last.status();
    if (last->weight != step || last->value != change) continue;
    const Status stored = store(next, step);
    Report(name, *record, next, stored, options);
    if (!stored.ok()) return AfterPartStored(stored);
    if (next.mapping().revision != record->mapping().revision ||
        next.mapping().derives != record->mapping().derives ||
        next.generation != record->generation)
      ++mapping_changes_;
    return next;
  }
}

}  // namespace trifecta::daemon
