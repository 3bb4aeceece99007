#include "daemon/api/bulk/unlisted_items.h"

#include <algorithm>

#include "daemon/api/entry_pages.h"
#include "daemon/api/metrics.h"
#include "storage/base/key.h"
#include "storage/base/text.h"

namespace trifecta::daemon {

Status UnlistedItems::Visit(const Scope& scope, const auto& visit) const {
  if (!began_.ok()) return began_.status();
  for (EntryPager pager(context_.coordinator, scope); !pager.has_ended();) {
    const Result<storage::Page> page =
        pager.Next(true, options_.ForPart(context_.request_timeout).ForDeletion());
    if (!page.ok()) return page.status();
    for (size_t i = 0; i < page->size(); ++i) {
      const std::string_view id = TextOf(page->word(i));
      TRIFECTA_RETURN_IF_ERROR(
          visit(id, page->state(i).version < *began_ && !listed_.Contains(id)));
    }
  }
  return Status::Ok();
}

void UnlistedItems::EndList(bool has_rejected_lines) {
  listed_.Sort();
  // The item of a rejected line would seem to be unlisted.
  may_delete_ = !has_rejected_lines || sync_.is_forced;
}

bool UnlistedItems::IsGuarded(const Scope& scope) const {
  const std::string_view max_loss = scope.record.Get(net::kMaxLossSetting);
  return !sync_.accepts_loss && scope.generation == scope.record.generation &&
         (max_loss.empty() ? !sync_.is_forced : net::LimitsLoss(max_loss));
}

Status UnlistedItems::Count(const Scope& scope, std::optional<uint64_t> added) {
  uint64_t stored = 0;
  TRIFECTA_RETURN_IF_ERROR(Visit(scope, [&](std::string_view, bool is_unlisted) {
    ++stored;
    unlisted_ += is_unlisted ? 1 : 0;
    return Status::Ok();
  }));
  if (!may_delete_ || !IsGuarded(scope)) return Status::Ok();
  const uint64_t before = stored - std::min(added.value_or(0), stored - unlisted_);
  const Status allowed = net::CheckLoss(
      {scope.name, std::string(scope.record.Get(net::kMaxLossSetting)), before, unlisted_});
  if (allowed.ok()) return Status::Ok();
  return {allowed.code(),
          StrCat(allowed.message(), "; ",
                 added ? "rows were stored, but no item was deleted" : "nothing was changed",
                 "; to accept the loss, add force=true")};
}

Status UnlistedItems::Delete(const CollectionRef& collection, const Scope& scope) {
  if (unlisted_ == 0 || !may_delete_) return Status::Ok();
  const WriteCall call{WriteCall::kDelete};
  BulkWriter writer(context_, collection, call, options_);
  TRIFECTA_RETURN_IF_ERROR(writer.Begin());
  if (writer.scope().lead != scope.lead)
    return {StatusCode::kUnavailable,
            "the collection was replaced during the sync, so nothing was deleted"};
  Status status = Visit(scope, [&](std::string_view id, bool is_unlisted) {
    return is_unlisted ? writer.AddDeletion(id, context_.batch_words) : Status::Ok();
  });
  if (status.ok()) status = writer.Submit(0);
  const Status stored = writer.Wait();
  writer.AddTotalsTo(context_.metrics);
  deleted_ = writer.totals().existed;
  return status.ok() ? stored : status;
}

}  // namespace trifecta::daemon
