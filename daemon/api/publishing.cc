#include "daemon/api/publishing.h"

#include <algorithm>
#include <thread>

#include "daemon/admin/cluster_snapshot.h"
#include "daemon/api/audit_log.h"
#include "daemon/catalog/unpublished.h"
#include "daemon/collections/block_list.h"
#include "daemon/coordinator/coordinator.h"
#include "storage/base/text.h"

namespace trifecta::daemon {
namespace {

// Returns once the nodes have indexed what was stored before the call, or the time is over.
Status AwaitIndexes(const ApiContext& context, const PublishRequest& publish,
                    const CallOptions& options) {
  using std::chrono::steady_clock;
  // Algolia's clients wait 30 s for a move.
  constexpr steady_clock::duration kPatience = std::chrono::seconds(20);
  constexpr steady_clock::duration kPauseMin = std::chrono::milliseconds(20);
  // A wait holds a worker, so only few may wait at a time. Searches need the other workers.
  const BulkWindow::Slot slot = context.index_window->Enter(1, steady_clock::now());
  if (slot == nullptr) return Status::Ok();
  const auto began = steady_clock::now();
  const auto end = began + std::min(kPatience, (options.deadline - began) / 2);
  for (auto now = began; now < end && IndexLag(context, end) > now - began;
       now = steady_clock::now()) {
    TRIFECTA_RETURN_IF_ERROR(publish.check_goes_on());
    // Each report involves every node, so the pauses grow with the wait.
    std::this_thread::sleep_until(std::min(end, now + std::max(kPauseMin, (now - began) / 10)));
  }
  return Status::Ok();
}

// Returns the present number of entries.
Result<uint64_t> CheckLossOfPublish(Coordinator* coordinator, const PublishRequest& publish,
                                    const CatalogRecord& record, const CallOptions& options) {
  const std::string present = LeadOfWords(publish.name, record.generation),
                    next = LeadOfWords(publish.name, publish.generation);
  const Result<uint64_t> before = coordinator->Count(present, options);
  const Result<uint64_t> loaded = before.ok() ? coordinator->Count(next, options) : before;
  const auto met =
      loaded.ok() ? BlockList(coordinator, next, options).CountStatesOf(present) : loaded.status();
  if (!met.ok()) return met.status().WithNothingDone();
  const Status allowed =
      net::CheckLoss(net::Loss::OfReplacement(publish.name, record.Get(net::kMaxLossSetting),
                                              *before, *loaded - std::min(*loaded, met->live)));
  if (allowed.ok()) return before;
  return Status(
      allowed.code(),
      StrCat(allowed.message(),
             "; nothing was published; to accept the loss, add force=true, or set max_loss to 1"));
}

}  // namespace

std::chrono::milliseconds IndexLag(const ApiContext& context,
                                   std::chrono::steady_clock::time_point deadline) {
  deadline = std::min(deadline, std::chrono::steady_clock::now() + std::chrono::seconds(1));
  uint64_t lag_ms = 0;
  for (const NodeSnapshot& node : context.members->Snapshot(deadline).nodes)
    lag_ms = std::max(lag_ms, node.status ? node.status->index_lag_ms : 0);
  return std::chrono::milliseconds(lag_ms);
}

Result<std::optional<uint64_t>> PreparePublish(const ApiContext& context,
                                               const PublishRequest& publish,
                                               const CallOptions& options) {
  // Searches are fast enough without an index of so few items.
  constexpr uint64_t kFewItems = 64;
  const auto part = [&] { return options.ForPart(context.request_timeout); };
  Collections& collections = context.coordinator->collections();
  const Result<CatalogRecord> record = collections.ReadRecord(publish.name, part());
  if (!record.ok()) return record.status();
  // The publish is a repetition, or will be refused.
  if (record->generation >= publish.generation ||
      replication::Unpublished::Of(*record).abandoned.contains(publish.generation))
    return std::optional<uint64_t>();
  if (record->has_items() &&
      TryCount(context, publish.name, publish.generation, part()).value_or(UINT64_MAX) > kFewItems)
    TRIFECTA_RETURN_IF_ERROR(AwaitIndexes(context, publish, options));
  if (!record->exists) return std::optional<uint64_t>(0);
  if (publish.is_forced || !net::LimitsLoss(record->Get(net::kMaxLossSetting)))
    return TryCount(context, publish.name, record->generation, part());
  const Result<uint64_t> before = CheckLossOfPublish(context.coordinator, publish, *record, part());
  if (!before.ok()) return before.status();
  return std::optional(*before);
}

}  // namespace trifecta::daemon
