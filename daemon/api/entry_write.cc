#include "daemon/api/entry_write.h"

#include <memory>
#include <utility>

#include "daemon/api/metrics.h"
#include "daemon/api/parameters.h"
#include "storage/base/clock.h"
#include "storage/base/decay.h"
#include "storage/base/text.h"

namespace trifecta::daemon {
namespace {

// A write with the memory that the coordinator reads until it reports.
struct RunningWrite : SingleWrite {
  explicit RunningWrite(SingleWrite&& write) : SingleWrite(std::move(write)) {}

  WordList Encode(const Scope& scope) {
    view = record.item.id;
    if (!scope.lead.empty()) view = key = StrCat(scope.lead, view);
    weight = EncodedWeight(record, kind, scope.settings.half_life_seconds);
    value = EncodedValue(record, scope.settings.half_life_seconds);
    return {{&view, 1}, {&weight, 1}, {&value, 1}};
  }

  std::string key;
  std::string_view view;
  uint64_t weight = kNoWeight;
  Value value;
};

net::Response RespondTo(const ApiContext& context, const SingleWrite& write, const Status& status,
                        std::span<const Written> written) {
  const WriteKind kind = write.kind;
  if (!status.ok()) return WriteProblem(status, IsIncrement(kind) || kind == WriteKind::kInsert);
  const Written& done = written[0];
  if (kind == WriteKind::kPatch && !done.existed) {
    return EntryNotFound(CollectionType::kItems, write.record.item.id, done.blocked);
  }
  if (!done.problem.empty()) return net::ResponseFor(done.Rejection());
  if (!done.blocked) {
    const CollectionType type = write.collection.type;
    const std::string& name = write.record.item.id;
    if (!done.existed && kind == WriteKind::kIncrementExisting) return EntryNotFound(type, name);
    if (done.existed && kind == WriteKind::kInsert) {
      return net::ResponseFor({StatusCode::kAlreadyExists,
                               StrCat(type == CollectionType::kItems ? "the item " : "the word ",
                                      Shown(name), " exists or is blocked; nothing was changed")});
    }
    const bool deletes = kind == WriteKind::kDelete;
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
net::Response SetBlocked(const ApiContext& context, RunningWrite* write, bool blocked) {
  const Result<Scope> scope = context.coordinator->collections().ResolveAndWait(
      write->collection, Access::kAddWords, write->options);
  if (!scope.ok()) return RespondTo(context, *write, scope.status(), {});
  std::vector<Written> written;
  const Status status = context.coordinator->collections().SetBlocked(
      write->collection, *scope, blocked, write->Encode(*scope), write->options, &written);
  return RespondTo(context, *write, status, written);
}

}  // namespace

uint64_t EncodedWeight(const net::ItemObject& record, WriteKind kind, uint32_t half_life) {
  if (!record.weight) return record.increment.value_or(kNoWeight);
  if (half_life == 0 || IsIncrement(kind) || kind == WriteKind::kDelete) return *record.weight;
  return Decay(half_life).WeightOf(*record.weight, SystemClock()->WallMilliseconds());
}

Result<WriteKind> KindOfAdd(const net::Request& request, const net::ItemObject& given) {
  const Result<size_t> existing = ChoiceParameter(request, "existing", {"false", "true"});
  if (!existing.ok()) return existing.status();
  if (given.increment && given.weight)
    return InvalidArgument("weight and increment cannot be combined");
  const bool is_word_with_value = given.item.text.empty() && !given.item.value.empty();
  if (given.increment && (is_word_with_value || given.blocked)) {
    return InvalidArgument("increment cannot be combined with value or blocked");
  }
  if (*existing == 1 && !given.increment)
    return InvalidArgument("existing=true requires an increment");
  if (!request.Header("if-none-match").empty()) {
    if (!given.increment && !given.blocked) return WriteKind::kInsert;
    return InvalidArgument("If-None-Match cannot be combined with increment or blocked");
  }
  if (!given.increment) return WriteKind::kAdd;
  return *existing == 1 ? WriteKind::kIncrementExisting : WriteKind::kIncrement;
}

void RunSingleWrite(const ApiContext& context, SingleWrite&& pending, net::Response& response) {
  const auto write = std::make_shared<RunningWrite>(std::move(pending));
  if (const std::optional<bool> blocked = write->record.blocked) {
    response = SetBlocked(context, write.get(), *blocked);
    return;
  }
  response.later = [&context, write](const net::ResponseCallback& respond) {
    auto store = [&context, write, respond](const Result<Scope>& scope) {
      if (!scope.ok()) return respond(RespondTo(context, *write, scope.status(), {}));
      context.coordinator->Write(
          write->kind, write->Encode(*scope), write->options,
          [&context, write, respond](const Status& status, std::span<const Written> done) {
            respond(RespondTo(context, *write, status, done));
          });
    };
    if (write->collection.name.empty()) return store(Scope());
    context.coordinator->collections().Resolve(write->collection, AccessFor(write->kind),
                                               write->options, std::move(store));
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
