// The write of one word or item: from a parsed request to the coordinator, and back.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "daemon/api/routes.h"
#include "net/json.h"
#include "storage/base/item.h"

namespace trifecta::daemon {

struct SingleWrite {
  // Makes the response. `name` is the word or id.
  using Respond = net::Response (*)(const ApiContext& context, const SingleWrite& write,
                                    std::string_view name, const Status& status,
                                    const Written& done);

  Respond respond;
  WriteKind kind;
  CallOptions options;
  CollectionRef collection;
  std::string key;  // the word or id, until the collection's lead is put before it
  uint64_t weight = kNoWeight;
  std::optional<bool> blocked{};
  Value value{};
  std::optional<Item> item{};  // becomes the value, once the collection's half-life is known
  std::string_view view{};
};

// The kind of write that the members and parameters of an add ask for.
Result<WriteKind> KindOfAdd(const net::Request& request, const net::WordObject& given);

// Responds when the coordinator reports. Unless `blocked` is set, nothing here blocks, so the event
// loop may run it.
void RunSingleWrite(const ApiContext& context, SingleWrite&& pending, net::Response& response);

// ApiRoute::is_quick for these writes.
bool IsShortWrite(std::string_view body);

// Counts a write that took place in the metrics.
void CountSingleWrite(const ApiContext& context, WriteKind kind, const Written& done);

}  // namespace trifecta::daemon
