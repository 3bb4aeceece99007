#include "daemon/api/entry_write.h"

#include <memory>
#include <utility>

#include "daemon/api/metrics.h"
#include "daemon/api/parameters.h"
#include "storage/base/clock.h"
#include "storage/base/text.h"

namespace trifecta::daemon {
namespace {

Result<CheckedWrite> CheckSingleWrite(const net::Request& request, const SingleWrite& write) {
  WriteCall call{request.method == "DELETE" ? WriteCall::kDelete : WriteCall::kAdd};
  if (write.record.patch) call.operation = WriteCall::kPatch;
  if (call.operation == WriteCall::kAdd) {
    const Result<size_t> existing = ChoiceParameter(request, "existing", {"false", "true"});
    if (!existing.ok()) return existing.status();
    call.existing = *existing == 1;
    call.if_absent = !request.Header("if-none-match").empty();
  }
  const Result<CheckedWrite> checked = CheckWrite(write.record, call, write.collection.type);
  if (checked.status().code() != StatusCode::kInvalidItem) return checked;
  return checked.status().WithContext("request body");
}

Mutations CompileSingleWrite(SingleWrite* write, const Scope& scope) {
  write->batch.set_client(write->options.client);
  CompileWrite(write->record.item.id, write->record, write->checked, scope, write->clock,
               &write->batch);
  return write->batch.all();
}

net::Response RespondTo(const ApiContext& context, const SingleWrite& write, const Status& status,
                        std::span<const MutationResult> written) {
  const MutationKind kind = write.checked.kind;
  if (!status.ok()) return WriteProblem(status, IsIncrement(kind) || kind == MutationKind::kInsert);
  const MutationResult& done = written[write.batch.all()[0].kind == MutationKind::kDerive ? 1 : 0];
  if (kind == MutationKind::kPatch && !done.existed) {
    return EntryNotFound(CollectionType::kItems, write.record.item.id, done.state.blocked);
  }
  if (done.problem.bytes() == replication::kAwaitsUpgrade) {
    const Status behind =
        context.coordinator->CheckProtocol({net::kProtocolVersion, "items of this size"});
    return net::ResponseFor(
        {StatusCode::kUnavailable, (behind.ok() ? done.Rejection() : behind).message()});
  }
  if (done.is_rejected()) return net::ResponseFor(done.Rejection());
  if (!done.state.blocked || kind == MutationKind::kInsert) {
    const CollectionType type = write.collection.type;
    const std::string& name = write.record.item.id;
    if (!done.existed && kind == MutationKind::kIncrementExisting) return EntryNotFound(type, name);
    if (done.existed && kind == MutationKind::kInsert) {
      return net::ResponseFor({StatusCode::kAlreadyExists,
                               StrCat(type == CollectionType::kItems ? "the item " : "the word ",
                                      Shown(name), " exists or is blocked; nothing was changed")});
    }
    const bool deletes = kind == MutationKind::kDelete;
    const WordResult if_existed = deletes ? WordResult::kDeleted : WordResult::kExisting;
    const WordResult otherwise = deletes ? WordResult::kMissing : WordResult::kAdded;
    context.metrics->CountWords(done.existed ? if_existed : otherwise, 1);
    if (!done.existed && deletes) return EntryNotFound(type, name);
  }
  net::Response response;
  response.body = write.format(write, done);
  return response;
}

// It takes several steps, for which the worker waits.
net::Response SetBlocked(const ApiContext& context, SingleWrite* write) {
  const Result<Scope> scope = context.coordinator->collections().ResolveAndWait(
      write->collection, Access::kAddWords, write->options);
  if (!scope.ok()) return RespondTo(context, *write, scope.status(), {});
  std::vector<MutationResult> written;
  const Status status = context.coordinator->collections().WriteWithBlocks(
      write->collection, *scope, CompileSingleWrite(write, *scope), write->options, &written);
  return RespondTo(context, *write, status, written);
}

// A collection of items is looked up before it is created, so that the response can tell of it.
void ResolveForWrite(Collections* collections, const std::shared_ptr<SingleWrite>& write,
                     Collections::OnScope done) {
  const Access access = AccessFor(write->checked.kind);
  const CollectionRef& collection = write->collection;
  if (access != Access::kAddWords || collection.type != CollectionType::kItems ||
      collection.generation) {
    return collections->Resolve(collection, access, write->options, std::move(done));
  }
  auto create_if_absent = [collections, write, done = std::move(done)](Result<Scope> found) {
    if (found.status().code() != StatusCode::kCollectionNotFound) return done(std::move(found));
    collections->Resolve(write->collection, Access::kAddWords, write->options,
                         [write, done](Result<Scope> created) {
                           if (created.ok()) write->new_ranking = RankingSettingOf(*created);
                           done(std::move(created));
                         });
  };
  collections->Resolve(collection, Access::kChangeWords, write->options,
                       std::move(create_if_absent));
}

}  // namespace

void RunSingleWrite(const ApiContext& context, const net::Request& request, SingleWrite&& pending,
                    net::Response& response) {
  const Result<CheckedWrite> checked = CheckSingleWrite(request, pending);
  if (Refuses(&response, checked.status()) ||
      Refuses(&response, context.coordinator->CheckProtocol(checked->need)))
    return;
  pending.checked = *checked;
  pending.clock = context.clock;
  const auto write = std::make_shared<SingleWrite>(std::move(pending));
  if (!write->collection.name.empty() && MayCreate(checked->kind))
    write->options.observer = &write->audit.emplace(context, request);
  if (ChangesBlock(checked->kind)) {
    response = SetBlocked(context, write.get());
    return;
  }
  response.later = [&context, write](const net::ResponseCallback& respond) {
    auto store = [&context, write, respond](const Result<Scope>& scope) {
      if (!scope.ok()) return respond(RespondTo(context, *write, scope.status(), {}));
      auto report = [&context, write, respond](const Status& status,
                                               std::span<const MutationResult> done) {
        respond(RespondTo(context, *write, status, done));
      };
      context.coordinator->WriteIn(*scope, CompileSingleWrite(write.get(), *scope), write->options,
                                   std::move(report));
    };
    if (write->collection.name.empty()) return store(Scope());
    ResolveForWrite(&context.coordinator->collections(), write, std::move(store));
  };
}

// Whether the event loop can read the body of a write: it has no time for long ones, nor to
// decompress any. A word has 1,024 bytes at most. The write itself keeps nobody waiting, unless
// it has the member "blocked", whose name may also be written with escapes.
bool IsShortWrite(std::string_view body) {
  constexpr size_t kBytesMax = 2048;
  const auto has = [body](std::string_view text) { return body.find(text) != body.npos; };
  return body.empty() ||
         (body.size() <= kBytesMax && body.front() == '{' && !has("blocked") && !has("\\u006"));
}

net::Response EntryNotFound(CollectionType type, std::string_view name, bool blocked) {
  const std::string_view noun = type == CollectionType::kItems ? "item" : "word";
  const std::string detail =
      type == CollectionType::kItems && !blocked
          ? StrCat("no item has the id ", Shown(name))
          : StrCat("the ", noun, " ", Shown(name), blocked ? " is blocked" : " is not stored");
  return net::ProblemResponse(404, StrCat(noun, "_not_found"), detail,
                              blocked ? R"("blocked":true)" : "");
}

}  // namespace trifecta::daemon
