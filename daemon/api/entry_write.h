// The write of one word or item: from a parsed request to the coordinator, and back.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "daemon/api/routes.h"
#include "net/entry_json.h"

namespace trifecta::daemon {

struct SingleWrite {
  // Makes the body of the response to a write that succeeded or met a block.
  std::string (*format)(const SingleWrite& write, const Written& done);
  WriteKind kind;
  CallOptions options;
  CollectionRef collection;
  net::ItemObject record;
};

// The weight (or increment, or kNoWeight) and the value that the coordinator gets for a record,
// single or in bulk. `half_life` is that of the collection.
uint64_t EncodedWeight(const net::ItemObject& record, WriteKind kind, uint32_t half_life);
inline Value EncodedValue(const net::ItemObject& record, uint32_t half_life) {
  if (!record.patch.empty()) return Value(record.patch);
  return record.item.text.empty() ? Value(record.item.value) : EncodeItem(record.item, half_life);
}

// The kind of write that the members and parameters of an add ask for.
Result<WriteKind> KindOfAdd(const net::Request& request, const net::ItemObject& given);

// Responds when the coordinator reports. Unless `blocked` is set, nothing here blocks, so the event
// loop may run it.
void RunSingleWrite(const ApiContext& context, SingleWrite&& pending, net::Response& response);

// ApiRoute::is_quick for these writes.
bool IsShortWrite(std::string_view body);

net::Response EntryNotFound(CollectionType type, std::string_view name, bool blocked = false);

}  // namespace trifecta::daemon
