// Seals, which keep a move from dropping an acknowledged write with its source. See
// docs/internals/collections.md.
#include <cassert>
#include <utility>

#include "daemon/collections/collections.h"
#include "storage/base/text.h"

namespace trifecta::daemon {
namespace {

Status CheckSealHolds(const HeldSeal& seal, const CatalogRecord& record) {
  if (record.origin == seal.origin && record.is_sealed() &&
      record.Get(Option::kSeal).text.bytes() == seal.text)
    return Status::Ok();
  return {StatusCode::kConflict,
          StrCat("the move of collection '", seal.name, "' was aborted or overtaken; repeat it")};
}

}  // namespace

Status Collections::OutcomeOfWrite(std::string_view name, Generation origin,
                                   const CatalogRecord& latest) {
  if (!latest.WasSealed(origin)) return Status::Ok();
  return {
      StatusCode::kUnavailable,
      StrCat("collection '", name, "' was being moved during this write, which the destination ",
             "may lack; send the write to the destination, and stop the source's writers before a "
             "move")};
}

Status Collections::CheckUnsealed(std::string_view name, const CatalogRecord& record) {
  if (!record.is_sealed()) return Status::Ok();
  return Status(StatusCode::kConflict,
                StrCat("collection '", name, "' is being moved, and takes no writes; write to ",
                       record.moving_to().empty() ? "its destination"
                                                  : StrCat('\'', record.moving_to(), '\''),
                       " after the move. If the move has failed, repeat it or drop the collection"))
      .WithNothingDone();
}

Status Collections::CheckIsNoReplica(const Scope& scope) {
  const std::string& primary = scope.schema->index.primary;
  if (primary.empty()) return Status::Ok();
  return InvalidArgument(StrCat("the index '", scope.name,
                                "' is a replica, and has no records of its own; "
                                "use its primary '",
                                primary, '\''))
      .WithNothingDone();
}

OnWritten Collections::UnlessSealed(const Scope& scope, const CallOptions& options,
                                    OnWritten done) {
  if (!scope.record.has_items()) return done;
  return [this, name = scope.name, origin = scope.record.origin, options, done = std::move(done)](
             const Status& status, std::span<const MutationResult> written) {
    if (!status.ok()) return done(status, written);
    if (const std::optional<LeasedRecord> leased = catalog_.Leased(name))
      return done(OutcomeOfWrite(name, origin, leased->record), written);
    auto report = [name, origin, done, results = std::vector(written.begin(), written.end())](
                      const Result<LeasedRecord>& latest) {
      done(latest.ok() ? OutcomeOfWrite(name, origin, latest->record)
                       : AfterPartStored(latest.status()),
           results);
    };
    // This thread must not read the store.
    runtime_->Post([this, name, options, report = std::move(report)] {
      catalog_.Get(name, std::nullopt, options, report);
    });
  };
}

Status Collections::ConfirmUnsealed(const std::string& name, const CatalogRecord& record,
                                    const CallOptions& options) {
  if (!record.has_items()) return Status::Ok();
  if (const std::optional<LeasedRecord> leased = catalog_.Leased(name))
    return OutcomeOfWrite(name, record.origin, leased->record);
  const Result<CatalogRecord> latest = catalog_.Read(name, options);
  return latest.ok() ? OutcomeOfWrite(name, record.origin, *latest)
                     : AfterPartStored(latest.status());
}

Result<HeldSeal> Collections::Seal(const std::string& name, Generation origin,
                                   std::string_view destination, const CallOptions& options) {
  const Result<CatalogRecord> sealed = Commit(name, options, [&](CatalogRecord* record) {
    if (!record->exists || record->origin != origin) return StaleGeneration(name);
    const Generation revision = NextRevision(*record);
    // Attempts at one move share their seal.
    const std::string text = record->is_sealed() && record->moving_to() == destination
                                 ? std::string(record->Get(Option::kSeal).text.bytes())
                                 : StrCat(EncodeGeneration(revision), destination);
    const OptionState& seal = record->Get(Option::kSeal);
    const bool is_fresh = replication::MillisecondsOf(revision) <
                          replication::MillisecondsOf(seal.revision) + kSealRenewal;
    if (!record->is_sealed() || seal.text.bytes() != text || !is_fresh)
      record->SetAt(Option::kSeal, 1, text, revision);
    return Status::Ok();
  });
  if (!sealed.ok()) return sealed.status();
  assert(sealed->is_sealed());
  return HeldSeal{name, origin, std::string(sealed->Get(Option::kSeal).text.bytes()),
                  runtime_->LeaseNow()};
}

Status Collections::KeepSeal(HeldSeal* seal, const CallOptions& options) {
  if (runtime_->LeaseNow() < seal->renewed_at + kSealRenewal) return Status::Ok();
  seal->renewed_at = runtime_->LeaseNow();
  const auto renew = [&](CatalogRecord* record) {
    TRIFECTA_RETURN_IF_ERROR(CheckSealHolds(*seal, *record));
    record->SetAt(Option::kSeal, 1, seal->text, NextRevision(*record));
    return Status::Ok();
  };
  return Commit(seal->name, options, renew).status();
}

Status Collections::Unseal(const HeldSeal& seal, const CallOptions& options) {
  const auto lift = [&](CatalogRecord* record) {
    if (CheckSealHolds(seal, *record).ok())
      record->SetAt(Option::kSeal, 0, "", NextRevision(*record));
    return Status::Ok();
  };
  return Commit(seal.name, options, lift).status();
}

Status Collections::Retire(const HeldSeal& seal, const CallOptions& options) {
  std::optional<CatalogRecord> former;
  const auto drop = [&](CatalogRecord* record) {
    if (record->origin != seal.origin) return Status::Ok();
    TRIFECTA_RETURN_IF_ERROR(CheckSealHolds(seal, *record));
    former = std::exchange(*record, Dropped(*record));
    record->options = former->options;
    for (size_t i = 0; i <= static_cast<size_t>(Option::kHistory); ++i) {
      if (OptionState& state = record->options[i]; !state.text.empty())
        state = {state.origin, state.revision + 1, state.value};
    }
    // Writes that are still on their way must learn of the seal.
    assert(record->WasSealed(seal.origin));
    return Status::Ok();
  };
  TRIFECTA_RETURN_IF_ERROR(Commit(seal.name, options, drop).status());
  if (former) DeleteRules(seal.name, *former, options);
  return Status::Ok();
}

void Collections::AwaitLeases() {
  runtime_->Wait([this](CatalogRuntime::Task wake) { AfterLeases(std::move(wake)); });
}

}  // namespace trifecta::daemon
