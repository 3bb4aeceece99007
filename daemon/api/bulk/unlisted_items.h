// The second half of a bulk request with `sync`: finds and deletes the items that its body lacked.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "daemon/api/bulk/bulk_writer.h"
#include "daemon/api/routes.h"

namespace trifecta::daemon {

// An object serves one request. It keeps eight bytes for each id, so two ids with the same hash can
// only make it spare an item. It also spares the items that were written after the request began.
class UnlistedItems {
 public:
  // `context` and `request` must outlive this object.
  UnlistedItems(const ApiContext& context, const net::Request& request, const CallOptions& options)
      : context_(context),
        request_(request),
        options_(options),
        began_ms_(context.clock->WallMilliseconds()) {}

  // Notes an id of the body. Fails if the node has no memory for it.
  Status List(std::string_view id);
  // Returns the number of distinct ids, after the last call of List.
  uint64_t EndList();
  // Counts the unlisted items and all items, after EndList.
  Status Count(const Scope& scope);
  // Deletes the unlisted items, after Count.
  Status Delete(const CollectionRef& collection, const Scope& scope);

  uint64_t unlisted() const { return unlisted_; }
  uint64_t stored() const { return stored_; }
  uint64_t deleted() const { return deleted_; }

 private:
  // Calls `visit(id, is_unlisted)` for each item, until that returns a failure.
  Status Visit(const Scope& scope, const auto& visit) const;

  const ApiContext& context_;
  const net::Request& request_;
  const CallOptions options_;
  const uint64_t began_ms_;
  std::vector<uint64_t> listed_;  // hashes; EndList sorts them
  uint64_t unlisted_ = 0, stored_ = 0, deleted_ = 0;
};

}  // namespace trifecta::daemon
