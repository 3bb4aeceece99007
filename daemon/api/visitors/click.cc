// POST /api/v1/collections/NAME/click: the one write that a search key allows.
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "daemon/api/collection_request.h"
#include "daemon/api/entry_write.h"
#include "daemon/api/parameters.h"
#include "daemon/api/visitors/visitor_limits.h"
#include "storage/base/item.h"
#include "storage/base/tags.h"
#include "storage/base/text.h"
#include "storage/json/json.h"

namespace trifecta::daemon {
namespace {

Result<std::string> ClickedId(std::string_view body) {
  const Result<JsonValue> json = ParseJson(body);
  if (!json.ok()) return json.status();
  const auto& id = (*json)["id"].value_;
  if (const auto* const number = std::get_if<int64_t>(&id)) return StrCat(*number);
  if (const auto* const number = std::get_if<uint64_t>(&id)) return StrCat(*number);
  const auto* const text = std::get_if<std::string>(&id);
  if (text == nullptr) return InvalidArgument(R"(expected the id of an item, as in {"id":"42"})");
  TRIFECTA_RETURN_IF_ERROR(ValidateItemId(*text));
  return *text;
}

void AddClick(const ApiContext& context, const Scope& scope,
              const std::shared_ptr<MutationBatch>& batch, uint64_t click,
              const CallOptions& options, const net::ResponseCallback& respond) {
  auto done = [&context, batch, click, respond](const Status& status,
                                                std::span<const MutationResult> written) {
    if (!status.ok()) {
      if (status.nothing_done() || status.code() == StatusCode::kDiskFull)
        context.visitors->ForgetClick(click);
      return respond(WriteProblem(status, true));
    }
    if (!written[0].existed) {
      return respond(EntryNotFound(CollectionType::kItems, TextOf(batch->all()[0].key)));
    }
    net::Response counted;
    counted.status = 204;
    respond(std::move(counted));
  };
  context.coordinator->WriteIn(scope, batch->all(), options, std::move(done));
}

void Click(const ApiContext& context, const net::Request& request, net::Response& response) {
  if (!context.visitors->AdmitClickRequest(request, &response)) return;
  std::string room;
  const std::optional<std::string_view> body = SmallBodyOf(request, &room, &response);
  if (!body) return;
  const Result<std::string> id = ClickedId(*body);
  Result<CollectionRef> collection = CollectionOf(request);
  if (Refuses(&response, collection.status(), id.status().WithContext("request body"),
              CheckTakesWords(context)))
    return;

  collection->type = CollectionType::kItems;
  const CallOptions options = CallOptionsOf(request, Consistency::kQuorum);
  const Result<Scope> scope =
      context.coordinator->collections().ResolveAndWait(*collection, Access::kChangeWords, options);
  if (scope.ok() ? scope->record.Get(net::SettingNamed("clicks")) != "true"
                 : scope.status().code() == StatusCode::kWrongCollectionType) {
    response = net::ProblemResponse(403, "clicks_disabled",
                                    StrCat("this collection does not count clicks; for one of "
                                           "items, run: trifecta collection set ",
                                           collection->name, " clicks true"));
    return;
  }
  if (Refuses(&response, scope.status())) return;

  const Result<Lookup> found = context.coordinator->Find(scope->KeyOf(*id), options);
  if (Refuses(&response, found.status())) return;
  if (!found->live() ||
      !PassesTagFilter(ItemView(*id, found->value.bytes()).tags(), request.grant->tags)) {
    response = EntryNotFound(CollectionType::kItems, *id);  // the same whatever the cause
    return;
  }
  const uint64_t click = context.visitors->ClickOf(request, collection->name, *id);
  if (!context.visitors->AdmitClick(click, &response)) return;
  const auto batch = std::make_shared<MutationBatch>();
  CompileWrite(*id, {}, {MutationKind::kIncrementExisting}, *scope, context.coordinator->protocol(),
               context.clock, batch.get());
  response.later = [&context, scope = *scope, batch, click,
                    options](const net::ResponseCallback& respond) {
    AddClick(context, scope, batch, click, options, respond);
  };
}

}  // namespace

std::vector<ApiRoute> ClickRoutes() {
  return OnCollection({{"POST", "/api/v1/collections/*/click", Click, {"key"}}});
}

}  // namespace trifecta::daemon
