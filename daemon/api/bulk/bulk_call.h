// The parameters of a bulk request.
#pragma once

#include <optional>
#include <string_view>

#include "daemon/api/bulk/unlisted_items.h"
#include "daemon/api/write_call.h"
#include "net/http/http.h"

namespace trifecta::daemon {

struct BulkCall : WriteCall {
  bool stop_on_error = false;
  CallOptions options;  // the deadline is that of the whole request
  CollectionRef collection;
  std::string_view fields{};  // in place of the collection's
  bool takes_last = false;    // see ImportOptions
  std::optional<SyncOptions> sync{};
  bool is_whole = false;  // the entries take nothing from those that they replace
  bool is_dry_run = false;

  bool patches() const { return operation == kPatch; }
};

// The result refers to `request`.
Result<BulkCall> ParseBulkCall(const net::Request& request);

}  // namespace trifecta::daemon
