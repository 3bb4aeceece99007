#include "daemon/api/entry_write.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "daemon/api/metrics.h"
#include "daemon/api/parameters.h"
#include "storage/base/text.h"
#include "storage/record/json_fields.h"
#include "storage/record/member_merge.h"

namespace trifecta::daemon {
namespace {

Result<WriteCall> WriteCallOf(const net::Request& request, const SingleWrite& write) {
  WriteCall call{request.method == "DELETE" ? WriteCall::kDelete : WriteCall::kAdd};
  if (write.record.patch) call.operation = WriteCall::kPatch;
  if (call.operation == WriteCall::kAdd) {
    TRIFECTA_RETURN_IF_ERROR(ParseFlagParameter(request, "existing", &call.existing));
    call.if_absent = !request.Header("if-none-match").empty();
  }
  return call;
}

Result<CheckedWrite> CheckSingleWrite(const net::Request& request, const SingleWrite& write) {
  const Result<WriteCall> call = WriteCallOf(request, write);
  if (!call.ok()) return call.status();
  const Result<CheckedWrite> checked = CheckWrite(write.record, *call, write.collection.type);
  if (checked.status().code() != StatusCode::kInvalidItem) return checked;
  return checked.status().WithContext("request body");
}

Mutations CompileSingleWrite(const ApiContext& context, SingleWrite* write, const Scope& scope) {
  write->batch.set_client(write->options.client);
  CompileWrite(write->record.item.id, write->record, write->checked, scope,
               context.coordinator->protocol(), write->clock, &write->batch);
  return write->batch.all();
}

net::Response RespondTo(const ApiContext& context, const SingleWrite& write, const Status& status,
                        std::span<const MutationResult> written) {
  const MutationKind kind = write.checked.kind;
  if (!status.ok()) return WriteProblem(status, IsIncrement(kind) || kind == MutationKind::kInsert);
  const MutationResult& done = written[write.batch.all()[0].kind == MutationKind::kDerive ? 1 : 0];
  if (kind == MutationKind::kPatch && !done.existed) {
    return EntryNotFound(write.collection.type, write.record.item.id, done.state.blocked);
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
      write->collection, *scope, CompileSingleWrite(context, write, *scope), write->options,
      &written);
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

void Store(const ApiContext& context, const std::shared_ptr<SingleWrite>& write, const Scope& scope,
           const net::ResponseCallback& respond) {
  auto report = [&context, write, respond](const Status& status,
                                           std::span<const MutationResult> done) {
    respond(RespondTo(context, *write, status, done));
  };
  context.coordinator->WriteIn(scope, CompileSingleWrite(context, write.get(), scope),
                               write->options, std::move(report));
}

// A record without its id takes that of the write.
Result<ItemObject> ItemOfOwnRecord(std::string_view record, const RecordRules& fields,
                                   SingleWrite* write) {
  const std::string& id = write->record.item.id;
  std::string with_id;
  if (const Result<std::string_view> own = FindMember(record, fields.id);
      record.starts_with('{') && !id.empty() && !fields.id.empty() && fields.id_parts.empty() &&
      own.ok() && own->empty()) {
    record = with_id = WithMembersReplaced(
        record, {JsonWriter().BeginObject().Key(fields.id).String(id).EndObject().Take()});
  }
  const auto note = [&notes = write->notes](const Finding& finding) {
    if (std::ranges::count(notes, finding.sentence) == 0) notes.push_back(finding.sentence);
  };
  Result<ItemObject> entry = ReadWholeRecord({record}, fields, true, note);
  const Status valid = entry.ok() ? ValidateItem(entry->item) : entry.status();
  if (!valid.ok()) return Status(StatusCode::kInvalidItem, "the record: " + valid.message());
  if (id.empty() || entry->item.id == id) return entry;
  return InvalidArgument(StrCat("the record has the id ", Shown(entry->item.id),
                                ", but the URL has ", Shown(id), "; make them agree"));
}

Status TakeRecord(const ApiContext& context, const Scope& scope, std::string_view record,
                  const WriteCall& call, SingleWrite* write) {
  if (!scope.schema->has_fields()) {
    return InvalidArgument(R"(records=true requires the setting fields; set it with PATCH )"
                           R"({"fields":{"id":"sku","text":"name"}})");
  }
  if (scope.schema->rules->numbers_repeats) return InvalidArgument(std::string(kNumberedIdsCause));
  Result<ItemObject> entry = ItemOfOwnRecord(WithoutJsonSpace(record), *scope.schema->rules, write);
  const Result<CheckedWrite> checked =
      entry.ok() ? CheckWrite(*entry, call, CollectionType::kItems) : entry.status();
  if (!checked.ok()) return checked.status();
  write->record = std::move(*entry);
  write->checked = *checked;
  return context.members->lexicon()->Check(write->record.item.text);
}

}  // namespace

void RunRecordWrite(const ApiContext& context, const net::Request& request, std::string record,
                    SingleWrite&& pending, net::Response& response) {
  const Result<WriteCall> call = WriteCallOf(request, pending);
  if (Refuses(&response, call.status())) return;
  pending.clock = context.clock;
  const auto write = std::make_shared<SingleWrite>(std::move(pending));
  response.later = [&context, write, call = *call,
                    record = std::move(record)](const net::ResponseCallback& respond) {
    const auto store = [&context, write, call, record, respond](const Result<Scope>& scope) {
      const Status taken =
          scope.ok() ? TakeRecord(context, *scope, record, call, write.get()) : scope.status();
      taken.ok() ? Store(context, write, *scope, respond) : respond(net::ResponseFor(taken));
    };
    context.coordinator->collections().Resolve(write->collection, Access::kChangeWords,
                                               write->options, store);
  };
}

void RunSingleWrite(const ApiContext& context, const net::Request& request, SingleWrite&& pending,
                    net::Response& response) {
  const Result<CheckedWrite> checked = CheckSingleWrite(request, pending);
  const Result<size_t> omits_value = ChoiceParameter(request, "values", {"true", "false"});
  if (Refuses(&response, checked.status(), omits_value.status())) return;
  pending.options.returns_bodies |= IsIncrement(checked->kind) && *omits_value == 0;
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
      scope.ok() ? Store(context, write, *scope, respond)
                 : respond(RespondTo(context, *write, scope.status(), {}));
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
