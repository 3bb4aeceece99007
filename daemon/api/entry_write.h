// The write of one word or item: from a parsed request to the coordinator, and back.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/api/audit_log.h"
#include "daemon/api/routes.h"
#include "daemon/api/write_call.h"
#include "storage/record/entry_json.h"

namespace trifecta::daemon {

struct SingleWrite {
  // Makes the body of the response to a write that succeeded or met a block.
  std::string (*format)(const SingleWrite& write, const MutationResult& done);
  CallOptions options;
  CollectionRef collection;
  ItemObject record;
  std::vector<std::string> notes{};  // on what an item lacks of its record
  CheckedWrite checked{};            // RunSingleWrite fills in these five
  trifecta::Clock* clock = nullptr;
  MutationBatch batch{};
  std::string new_ranking{};        // of the collection of items that this write has created
  std::optional<AuditLog> audit{};  // for the creation of a named collection
};

// Checks the write, and responds when the coordinator reports. Unless `blocked` is set, nothing
// here blocks, so the event loop may run it.
void RunSingleWrite(const ApiContext& context, const net::Request& request, SingleWrite&& pending,
                    net::Response& response);
// The same for the item that the collection's fields make of `record`, which is valid JSON. The
// write has at most the id.
void RunRecordWrite(const ApiContext& context, const net::Request& request, std::string record,
                    SingleWrite&& pending, net::Response& response);

// ApiRoute::is_quick for these writes.
bool IsShortWrite(std::string_view body);

net::Response EntryNotFound(CollectionType type, std::string_view name, bool blocked = false);

}  // namespace trifecta::daemon
