#include "daemon/api/bulk/bulk_call.h"

#include "daemon/api/bulk/bulk_body.h"
#include "daemon/api/bulk/trial_fields.h"
#include "daemon/api/collection_request.h"
#include "daemon/api/parameters.h"
#include "storage/json/json_source.h"

namespace trifecta::daemon {
namespace {

Status ParseSync(const net::Request& request, BulkCall* call) {
  const Result<size_t> sync = ChoiceParameter(request, "sync", {"false", "true", "force"});
  const Result<size_t> force =
      sync.ok() ? ChoiceParameter(request, "force", {"false", "true"}) : sync;
  if (!force.ok()) return force.status();
  if (*sync == 0) return *force == 1 ? InvalidArgument("force requires sync") : Status::Ok();
  call->sync = {.is_forced = *sync == 2, .accepts_loss = *force == 1};
  return call->operation == WriteCall::kAdd ? Status::Ok()
                                            : InvalidArgument("sync requires op=add");
}

}  // namespace

Result<BulkCall> ParseBulkCall(const net::Request& request) {
  const Result<CollectionRef> collection = CollectionOf(request);
  if (!collection.ok()) return collection.status();
  const Result<size_t> operation =
      ChoiceParameter(request, "op", {"add", "delete", "increment", "update"});
  if (!operation.ok()) return operation.status();
  BulkCall call{{static_cast<WriteCall::Operation>(*operation)}, false, {}, *collection};
  TRIFECTA_RETURN_IF_ERROR(ParseFlagParameter(request, "existing", &call.existing));
  const Result<size_t> on_error = ChoiceParameter(request, "on_error", {"skip", "stop"});
  if (!on_error.ok()) return on_error.status();
  call.stop_on_error = *on_error == 1;
  TRIFECTA_RETURN_IF_ERROR(ParseFlagParameter(request, "raw_weights", &call.raw_weights));
  TRIFECTA_RETURN_IF_ERROR(ParseFlagParameter(request, "records", &call.records));
  TRIFECTA_RETURN_IF_ERROR(ParseFlagParameter(request, "whole", &call.is_whole));
  TRIFECTA_RETURN_IF_ERROR(ParseFlagParameter(request, "dry_run", &call.is_dry_run));
  const Result<CallOptions> options = CallOptionsOf(request);
  if (!options.ok()) return options.status();
  call.options = *options;
  if (call.is_dry_run && call.operation == WriteCall::kDelete)
    return InvalidArgument("dry_run cannot be combined with op=delete");
  const Result<size_t> on_repeat = ChoiceParameter(request, "on_repeat", {"reject", "last"});
  if (!on_repeat.ok()) return on_repeat.status();
  call.takes_last = *on_repeat == 1;
  const Result<BodyType> type = BodyTypeOf(request);
  if (!call.records && (request.Query("sheet") || request.Query("encoding")) &&
      !(type.ok() && *type == BodyType::kFile))
    return InvalidArgument("sheet and encoding require records=true or application/octet-stream");
  call.fields = WithoutJsonSpace(request.Query("fields").value_or(""));
  TRIFECTA_RETURN_IF_ERROR(CheckTrialFields(call.fields));
  if (!call.fields.empty() && !(call.records && (collection->generation || call.is_dry_run) &&
                                call.operation == WriteCall::kAdd))
    return InvalidArgument("fields requires records=true, op=add, and a generation or dry_run");
  TRIFECTA_RETURN_IF_ERROR(ParseSync(request, &call));
  call.existing =
      call.patches() ? call.records : call.existing && call.operation == WriteCall::kIncrement;
  // Whether a patch is valid shows only when it is applied.
  call.options.stops_at_rejection = call.stop_on_error && call.patches();
  return call;
}

}  // namespace trifecta::daemon
