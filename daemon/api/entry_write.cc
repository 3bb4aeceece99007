#include "daemon/api/entry_write.h"

#include <memory>
#include <utility>

#include "daemon/api/metrics.h"
#include "daemon/api/parameters.h"
#include "daemon/coordinator/block_list.h"
#include "storage/base/clock.h"
#include "storage/base/decay.h"

namespace trifecta::daemon {
namespace {

// Turns the write into one of a key, with the weight and value that are stored.
WordList BindToScope(const Scope& scope, SingleWrite* write) {
  write->view = write->key.insert(0, scope.lead);
  const uint32_t half_life = scope.settings.half_life_seconds;
  if (write->item) write->value = EncodeItem(*write->item, half_life);
  if (half_life != 0 && !IsIncrement(write->kind) && write->weight != kNoWeight) {
    write->weight = Decay(half_life).WeightOf(write->weight, SystemClock()->WallMilliseconds());
  }
  return {{&write->view, 1}, {&write->weight, 1}, {&write->value, 1}};
}

net::Response RespondTo(const ApiContext& context, const SingleWrite& write, const Status& status,
                        std::span<const Written> done) {
  return write.respond(context, write, TextOf(write.key), status,
                       status.ok() ? done[0] : Written());
}

// It takes several steps, for which the worker waits.
net::Response SetBlocked(const ApiContext& context, SingleWrite* write, bool blocked) {
  const Result<Scope> scope = context.coordinator->collections().ResolveAndWait(
      write->collection, Access::kAddWords, write->options);
  if (!scope.ok()) return RespondTo(context, *write, scope.status(), {});
  const WordList list = BindToScope(*scope, write);
  BlockList blocks(context.coordinator, scope->lead, write->options);
  std::vector<Written> written;
  const Status status = blocked ? blocks.Block(list, &written)
                                : blocks.Unblock(list, write->collection.type, &written);
  return RespondTo(context, *write, status, written);
}

}  // namespace

Result<WriteKind> KindOfAdd(const net::Request& request, const net::WordObject& given) {
  const Result<size_t> existing = ChoiceParameter(request, "existing", {"false", "true"});
  if (!existing.ok()) return existing.status();
  if (given.increment && given.weight)
    return InvalidArgument("weight and increment cannot be combined");
  if (given.increment && (!given.value.empty() || given.blocked)) {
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
  if (pending.blocked) {
    response = SetBlocked(context, &pending, *pending.blocked);
    return;
  }
  const auto write = std::make_shared<SingleWrite>(std::move(pending));
  response.later = [&context, write](const net::ResponseCallback& respond) {
    auto store = [&context, write, respond](const Result<Scope>& scope) {
      if (!scope.ok()) return respond(RespondTo(context, *write, scope.status(), {}));
      context.coordinator->Write(
          write->kind, BindToScope(*scope, write.get()), write->options,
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

void CountSingleWrite(const ApiContext& context, WriteKind kind, const Written& done) {
  const bool deletes = kind == WriteKind::kDelete;
  const WordResult if_existed = deletes ? WordResult::kDeleted : WordResult::kExisting;
  const WordResult otherwise = deletes ? WordResult::kMissing : WordResult::kAdded;
  context.metrics->CountWords(done.existed ? if_existed : otherwise, 1);
}

}  // namespace trifecta::daemon
