// One item: added, counted, blocked, deleted or read. Its id is in the body, the path or the query.
#include <optional>
#include <string>
#include <utility>

#include "daemon/admin/cluster_snapshot.h"
#include "daemon/api/collection_request.h"
#include "daemon/api/entry_write.h"
#include "daemon/api/item_response.h"
#include "daemon/api/parameters.h"
#include "storage/base/clock.h"
#include "storage/base/decay.h"
#include "storage/base/text.h"

namespace trifecta::daemon {
namespace {

using net::Request;
using net::Response;

Response ItemNotFound(std::string_view id, bool blocked = false) {
  return net::ProblemResponse(404, "item_not_found",
                              blocked ? StrCat("the item ", Shown(id), " is blocked")
                                      : StrCat("no item has the id ", Shown(id)),
                              blocked ? R"("blocked":true)" : "");
}

Response ItemWritten(const ApiContext& context, const SingleWrite& write, std::string_view id,
                     const Status& status, const Written& done) {
  const WriteKind kind = write.kind;
  if (!status.ok()) return WriteProblem(status, IsIncrement(kind) || kind == WriteKind::kInsert);
  Response response;
  net::JsonWriter json;
  json.BeginObject().Key("id").String(id);
  if (done.blocked) {
    response.body = json.Key("blocked").Bool(true).EndObject().Take();
    return response;
  }
  if (!done.existed && kind == WriteKind::kIncrementExisting) return ItemNotFound(id);
  if (done.existed && kind == WriteKind::kInsert) {
    return net::ResponseFor(
        {StatusCode::kAlreadyExists,
         StrCat("the item ", Shown(id), " exists or is blocked; nothing was changed")});
  }
  CountSingleWrite(context, kind, done);
  if (kind == WriteKind::kDelete) {
    if (!done.existed) return ItemNotFound(id);
    json.Key("deleted").Bool(true);
  } else {
    json.Key("created").Bool(!done.existed);
  }
  if (write.blocked) json.Key("blocked").Bool(false);
  if (IsIncrement(kind)) {
    json.Key("weight").Number(
        Decay(done.half_life).CountOf(done.weight, SystemClock()->WallMilliseconds()));
  }
  response.body = json.EndObject().Take();
  return response;
}

// What all item routes read from the URL.
struct ItemCall {
  CollectionRef collection;
  CallOptions options;
  std::string id;  // empty if the URL has none
};

Result<ItemCall> ParseItemCall(const Request& request) {
  Result<CollectionRef> collection = CollectionOf(request);
  if (!collection.ok()) return collection.status();
  collection->type = CollectionType::kItems;
  const Result<CallOptions> options = CallOptionsOf(request);
  if (!options.ok()) return options.status();
  const std::optional<std::string_view> id =
      request.segments.size() > 1 ? request.segments.back() : request.Query("id");
  if (id) {
    TRIFECTA_RETURN_IF_ERROR(ValidateItemId(*id));
  } else if (request.method != "POST") {
    return InvalidArgument("the id is missing: use /items/ID or /items?id=ID");
  }
  return ItemCall{std::move(*collection), *options, std::string(id.value_or(""))};
}

void AddItem(const ApiContext& context, const Request& request, ItemCall&& call,
             Response& response) {
  std::string room;
  const std::optional<std::string_view> body = SmallBodyOf(request, &room, &response);
  if (!body) return;
  Result<net::ItemObject> given = net::ParseItemObject(*body, call.id);
  if (Refuses(&response, given.status().WithContext("request body"))) return;
  Result<WriteKind> kind =
      KindOfAdd(request, {{}, given->weight, given->increment, {}, given->blocked});
  const bool has_text = !given->item.text.empty();
  const Status complete = has_text || given->increment || given->blocked
                              ? Status::Ok()
                              : net::MissingItemText().WithContext("request body");
  if (Refuses(&response, kind.status(), complete, CheckTakesWords(context),
              context.members->lexicon()->Check(given->item.text))) {
    return;
  }
  if (!has_text && given->increment) kind = WriteKind::kIncrementExisting;
  const uint64_t unweighted = *kind == WriteKind::kInsert ? 0 : kNoWeight;
  SingleWrite write{ItemWritten,    *kind,
                    call.options,   std::move(call.collection),
                    given->item.id, given->increment.value_or(given->weight.value_or(unweighted)),
                    given->blocked};
  if (has_text) write.item = std::move(given->item);
  RunSingleWrite(context, std::move(write), response);
}

void DeleteItem(const ApiContext& context, const Request& /*request*/, ItemCall&& call,
                Response& response) {
  if (Refuses(&response, CheckTakesWords(context))) return;
  RunSingleWrite(context,
                 {ItemWritten, WriteKind::kDelete, call.options, std::move(call.collection),
                  std::move(call.id)},
                 response);
}

void GetItem(const ApiContext& context, const Request& /*request*/, ItemCall&& call,
             Response& response) {
  const Result<Lookup> found = FindWord(context, call.collection, call.id, call.options);
  if (Refuses(&response, found.status())) return;
  if (!found->live()) {
    response = ItemNotFound(call.id, found->blocked);
    return;
  }
  response.body = "{";
  net::AppendItemMembers(&response.body, ItemView(call.id, found->value.bytes()),
                         CurrentWeight(*found, SystemClock()->WallMilliseconds()));
  response.body += '}';
}

template <auto handler>
void ForItem(const ApiContext& context, const Request& request, Response& response) {
  Result<ItemCall> call = ParseItemCall(request);
  if (!Refuses(&response, call.status())) handler(context, request, std::move(*call), response);
}

}  // namespace

std::vector<ApiRoute> ItemRoutes() {
  constexpr std::string_view kItems = "/api/v1/collections/*/items";
  constexpr std::string_view kItem = "/api/v1/collections/*/items/*";
  std::vector<ApiRoute> routes = {
      {"POST", kItems, ForItem<AddItem>, {"existing", "consistency", "generation"}},
      {"PUT", kItems, ForItem<AddItem>, {"id", "existing", "consistency", "generation"}},
      {"PUT", kItem, ForItem<AddItem>, {"existing", "consistency", "generation"}},
      {"DELETE", kItems, ForItem<DeleteItem>, {"id", "consistency", "generation"}},
      {"DELETE", kItem, ForItem<DeleteItem>, {"consistency", "generation"}}};
  for (ApiRoute& write : routes) {
    write.is_quick = IsShortWrite;
    write.inserts = write.method != "DELETE";
  }
  routes.push_back({"GET", kItems, ForItem<GetItem>, {"id", "consistency", "generation"}});
  routes.push_back({"GET", kItem, ForItem<GetItem>, {"consistency", "generation"}});
  return routes;
}

}  // namespace trifecta::daemon
