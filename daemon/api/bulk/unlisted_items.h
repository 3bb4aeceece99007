// The second half of a bulk request with `sync`: finds the entries that its body lacked, and
// deletes them unless a guard objects.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "daemon/api/bulk/bulk_writer.h"
#include "daemon/api/bulk/key_hashes.h"
#include "daemon/api/routes.h"

namespace trifecta::daemon {

struct SyncOptions {
  bool is_forced = false;     // deletes despite rejected lines, and beyond the default max_loss
  bool accepts_loss = false;  // of any number of items, whatever max_loss says
};

// An object serves one request. Two ids with the same hash can only make it spare an item. It also
// spares the items that were written after the request began.
class UnlistedItems {
 public:
  // `context` and `request` must outlive this object.
  UnlistedItems(const ApiContext& context, const net::Request& request, const CallOptions& options,
                const SyncOptions& sync)
      : context_(context),
        options_(options),
        sync_(sync),
        began_(context.coordinator->Stamp()),
        listed_(request) {}

  // Notes an id of the body. Fails if the node has no memory for it.
  Status List(std::string_view id) { return listed_.Add(id); }
  // Call it after the last call of List.
  void EndList(bool has_rejected_lines);
  // Whether the loss of too many items refuses this request.
  bool IsGuarded(const Scope& scope) const;
  // Counts the unlisted items, and fails if they are too many. Call it after EndList. `added` is
  // set if a part of the body is stored, which has added so many items.
  Status Count(const Scope& scope, std::optional<uint64_t> added);
  // Deletes them unless lines were rejected. Call it once the body is stored.
  Status Delete(const CollectionRef& collection, const Scope& scope);

  uint64_t unlisted() const { return unlisted_; }
  uint64_t deleted() const { return deleted_; }

 private:
  // Calls `visit(id, is_unlisted)` for each item, until that returns a failure.
  Status Visit(const Scope& scope, const auto& visit) const;

  const ApiContext& context_;
  const CallOptions options_;
  const SyncOptions sync_;
  const Result<Version> began_;
  KeyHashes listed_;
  bool may_delete_ = false;
  uint64_t unlisted_ = 0, deleted_ = 0;
};

}  // namespace trifecta::daemon
