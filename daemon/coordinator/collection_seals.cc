// Seals, which keep a move from dropping an acknowledged write with its source. See
// docs/internals/collections.md.
#include <utility>

#include "daemon/coordinator/collections.h"
#include "storage/base/text.h"

namespace trifecta::daemon {

Status Collections::OutcomeOfWrite(std::string_view name, Generation origin,
                                   const CatalogRecord& latest) {
  if (!latest.WasSealed(origin)) return Status::Ok();
  return {
      StatusCode::kUnavailable,
      StrCat("collection '", name, "' was being moved during this write, which the destination ",
             "may lack; stop the source's writers before a move")};
}

Status Collections::CheckUnsealed(std::string_view name, const CatalogRecord& record) {
  if (!record.is_sealed()) return Status::Ok();
  return Status(StatusCode::kConflict,
                StrCat("collection '", name, "' is being moved, and takes no writes; if the move ",
                       "has failed, repeat it or drop the collection"))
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

Status Collections::Seal(const std::string& name, CatalogRecord record,
                         const CallOptions& options) {
  Set(&record, Option::kSeal, uint8_t{1});
  return catalog_.Write({name, record}, options);
}

void Collections::AwaitLeases() {
  runtime_->Wait([this](CatalogRuntime::Task wake) { AfterLeases(std::move(wake)); });
}

}  // namespace trifecta::daemon
