// One item: added, counted, patched, blocked, deleted or read. Its id is in the body, the path or
// the query.
#include <optional>
#include <string>
#include <utility>

#include "daemon/admin/cluster_snapshot.h"
#include "daemon/api/collection_request.h"
#include "daemon/api/current_weight.h"
#include "daemon/api/entry_write.h"
#include "daemon/api/parameters.h"
#include "storage/base/clock.h"
#include "storage/base/decay.h"
#include "storage/base/text.h"
#include "storage/record/item_patch.h"

namespace trifecta::daemon {
namespace {

using net::Request;
using net::Response;

std::string ItemWritten(const SingleWrite& write, const MutationResult& done) {
  JsonWriter json;
  json.BeginObject().Key("id").String(write.record.item.id);
  if (done.state.blocked) return json.Key("blocked").Bool(true).EndObject().Take();
  if (write.checked.kind == MutationKind::kDelete)
    return json.Key("deleted").Bool(true).EndObject().Take();
  json.Key("created").Bool(!done.existed);
  if (write.record.blocked) json.Key("blocked").Bool(false);
  if (IsIncrement(write.checked.kind)) {
    json.Key("weight").Number(
        Decay(done.half_life).CountOf(done.state.weight, write.clock->WallMilliseconds()));
    if (const std::string_view value = JsonValueOf(done.state.value); !value.empty())
      json.Key("value").Raw(value);
  }
  if (!write.new_ranking.empty()) json.Key("ranking").String(write.new_ranking);
  if (!write.notes.empty()) json.Key("notes").Strings(write.notes);
  return json.EndObject().Take();
}

std::string StoredItemJson(std::string_view id, const WordState& state, trifecta::Clock* clock,
                           bool with_record = false) {
  std::string json = "{";
  const ItemView item(id, state.value.bytes());
  AppendItemMembers(&json, item, CurrentWeight(state, clock->WallMilliseconds()));
  if (with_record) {
    AppendRecordMembers(&json, item);
  } else if (!item.field(kDetailNamesField).empty()) {
    AppendSearchedOrigin(&json, item);  // a client may write the item back
  }
  return json + '}';
}

std::string ItemPatched(const SingleWrite& write, const MutationResult& done) {
  return StoredItemJson(write.record.item.id, done.state, write.clock);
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
  const Result<size_t> records = ChoiceParameter(request, "records", {"false", "true"});
  if (Refuses(&response, records.status())) return;
  std::string room;
  const std::optional<std::string_view> body =
      SmallBodyOf(request, &room, &response, net::kBulkLineBytesMax);
  if (!body) return;
  if (*records == 1) {
    if (Refuses(&response, CheckJson(*body).WithContext("request body"), CheckTakesWords(context)))
      return;
    SingleWrite write{ItemWritten, call.options, std::move(call.collection), {{call.id, {}}}};
    return RunRecordWrite(context, request, std::string(*body), std::move(write), response);
  }
  Result<ItemObject> given = ParseItemObject(*body, call.id);
  if (Refuses(&response, given.status().WithContext("request body"))) return;
  if (Refuses(&response, CheckTakesWords(context),
              context.members->lexicon()->Check(given->item.text))) {
    return;
  }
  RunSingleWrite(context, request,
                 {ItemWritten, call.options, std::move(call.collection), std::move(*given)},
                 response);
}

void PatchItem(const ApiContext& context, const Request& request, ItemCall&& call,
               Response& response) {
  std::string room;
  const std::optional<std::string_view> body =
      SmallBodyOf(request, &room, &response, net::kBulkLineBytesMax);
  if (!body) return;
  Result<ItemObject> patch = ParseItemPatch(*body, call.id);
  if (Refuses(&response, patch.status().WithContext("request body")) ||
      Refuses(&response, CheckTakesWords(context),
              context.members->lexicon()->Check(patch->item.text))) {
    return;
  }
  call.options.returns_bodies = true;
  RunSingleWrite(context, request,
                 {ItemPatched, call.options, std::move(call.collection), std::move(*patch)},
                 response);
}

void DeleteItem(const ApiContext& context, const Request& request, ItemCall&& call,
                Response& response) {
  if (Refuses(&response, CheckTakesWords(context))) return;
  RunSingleWrite(
      context, request,
      {ItemWritten, call.options, std::move(call.collection), {{std::move(call.id), {}}}},
      response);
}

void GetItem(const ApiContext& context, const Request& request, ItemCall&& call,
             Response& response) {
  const Result<size_t> records = ChoiceParameter(request, "records", {"false", "true"});
  if (Refuses(&response, records.status())) return;
  Result<Lookup> found =
      FindWord(context, call.collection, call.id, ForClientRead(request, call.options));
  if (Refuses(&response, found.status())) return;
  if (!found->live()) {
    response = EntryNotFound(CollectionType::kItems, call.id, found->blocked);
    return;
  }
  response.body = StoredItemJson(call.id, *found, context.clock, *records == 1);
}

template <auto handler>
void ForItem(const ApiContext& context, const Request& request, Response& response) {
  Result<ItemCall> call = ParseItemCall(request);
  if (!Refuses(&response, call.status())) handler(context, request, std::move(*call), response);
}

void DeleteItems(const ApiContext& context, const Request& request, Response& response) {
  (request.Query("prefix") ? DeletePrefix : ForItem<DeleteItem>)(context, request, response);
}

}  // namespace

std::vector<ApiRoute> ItemRoutes() {
  constexpr std::string_view kItems = "/api/v1/collections/*/items";
  constexpr std::string_view kItem = "/api/v1/collections/*/items/*";
  std::vector<ApiRoute> routes = {
      {"POST",
       kItems,
       ForItem<AddItem>,
       {"records", "existing", "values", "consistency", "generation"}},
      {"PUT",
       kItems,
       ForItem<AddItem>,
       {"id", "records", "existing", "values", "consistency", "generation"}},
      {"PUT",
       kItem,
       ForItem<AddItem>,
       {"records", "existing", "values", "consistency", "generation"}},
      {"PATCH", kItems, ForItem<PatchItem>, {"id", "consistency", "generation"}},
      {"PATCH", kItem, ForItem<PatchItem>, {"consistency", "generation"}},
      {"DELETE", kItems, DeleteItems, {"id", "prefix", "consistency", "generation"}},
      {"DELETE", kItem, ForItem<DeleteItem>, {"consistency", "generation"}}};
  for (ApiRoute& write : routes) {
    write.is_quick = IsShortWrite;
    if (write.handler == DeleteItems) write.is_long_with = "prefix";
    if (write.method != "DELETE") write.body_bytes_max = net::kBulkLineBytesMax;
    write.has_bulk_route = !write.pattern.ends_with('*');
    write.inserts = write.method == "POST" || write.method == "PUT";
  }
  routes.push_back(
      {"GET", kItems, ForItem<GetItem>, {"id", "records", "consistency", "generation"}});
  routes.push_back({"GET", kItem, ForItem<GetItem>, {"records", "consistency", "generation"}});
  return OnCollection(std::move(routes));
}

}  // namespace trifecta::daemon
