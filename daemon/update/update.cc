#include "daemon/update/update.h"

#include <algorithm>
#include <string>
#include <utility>

#include "daemon/replication/ballot.h"
#include "net/item_patch.h"
#include "net/record/record_writes.h"
#include "storage/base/decay.h"
#include "storage/base/expiry.h"
#include "storage/base/item.h"
#include "storage/base/key.h"
#include "storage/base/remembered.h"

namespace trifecta::replication {
namespace {

uint64_t WeightOr(const Mutation& update, uint64_t otherwise) {
  return update.weight == kNoWeight ? otherwise : update.weight;
}

// Gives both registers one version, so that the stamp orders them together.
void MakeLive(uint64_t weight, Value value, Lookup* state) {
  *state = Lookup(WordState::Added(state->version, weight, std::move(value)));
}

// What a block remembers, and an unblock restores.
Lookup ContentsFor(const Mutation& update, const Lookup& state) {
  Lookup contents = state.live() ? state : RememberedBy(state);
  contents.weight = WeightOr(update, contents.weight);
  contents.value = GivenValueOr(update.value, contents.value);
  return contents;
}

void BlockEntry(const Mutation& update, Lookup* state) {
  const Lookup contents = ContentsFor(update, *state);
  *state = Lookup(WordState::Blocked(state->version));
  state->value = Remember(contents);
}

bool UnblockEntry(const Mutation& update, bool needs_body, Lookup* state, MutationResult* result) {
  const Lookup contents = ContentsFor(update, *state);
  if (!needs_body || !contents.value.empty()) {
    MakeLive(contents.weight, contents.value, state);
    return true;
  }
  result->existed = true;
  if (!state->blocked) return false;
  *state = Lookup(WordState(state->version, true));
  return true;
}

bool IncrementEntry(const Mutation& update, bool creates, uint64_t now, Lookup* state) {
  if (!state->live()) {
    if (state->blocked || !creates) return false;
    MakeLive(0, update.value, state);
  } else if (const uint64_t expiry = ExpiryOf(update.value.bytes()); expiry != 0) {
    MakeLive(state->weight, WithExpiry(state->value.bytes(), expiry), state);
  }
  const Decay decay(HalfLifeOf(state->value.bytes()));
  state->weight = decay.Add(state->weight, update.amount, now);
  return true;
}

bool PatchEntry(const Mutation& update, uint64_t now, net::ProtocolVersion protocol, Lookup* state,
                MutationResult* result) {
  if (!state->live()) return false;
  const std::string_view body = state->value.bytes();
  Result<Item> item = net::ApplyItemPatch({TextOf(update.key), body}, *update.patch);
  if (item.ok() && !update.value.empty()) {
    const Status stay =
        net::CheckExactTagsStay(ItemView(TextOf(update.key), body).ToItem(), *item,
                                net::FieldsOfSetting(MergeSettings::Decode(update.value).fields));
    if (!stay.ok()) item = stay;
  }
  if (item.ok() && update.patch->ttl != 0) item->set_expiry(ExpiryAfter(update.patch->ttl, now));
  if (!item.ok() || ProtocolNeedOf(*item).protocol > protocol) {
    result->problem = item.ok() ? Value(kAwaitsUpgrade) : Value(item.status().message());
    return false;
  }
  MakeLive(WeightOr(update, state->weight), EncodeItem(*item, HalfLifeOf(body)), state);
  return true;
}

bool MergeIntoEntry(const Mutation& update, Lookup* state, MutationResult* result) {
  const bool exists = state->live();
  if (!exists && (state->blocked || !MayCreate(update.kind))) return false;
  const MergeSettings settings = MergeSettings::Decode(update.value);
  const std::string_view id = TextOf(update.key);
  const Result<Item> item = net::MergeRecord(
      exists ? ItemView(id, state->value.bytes()).ToItem() : Item{std::string(id), {}},
      update.patch->text, net::FieldsOfSetting(settings.fields, settings.splits_tags));
  if (!item.ok()) {
    result->problem = Value(item.status().message());
    return false;
  }
  MakeLive(WeightOr(update, exists ? state->weight : 0), EncodeItem(*item, settings.half_life),
           state);
  return true;
}

bool ChangeEntry(const Mutation& update, uint64_t now, net::ProtocolVersion protocol, Lookup* state,
                 MutationResult* result) {
  switch (update.kind) {
    case MutationKind::kSettle:
      break;
    case MutationKind::kInsert:
      result->existed |= state->blocked;
      if (result->existed) break;
      [[fallthrough]];
    case MutationKind::kPut:
      MakeLive(WeightOr(update, state->weight), update.value, state);
      return true;
    case MutationKind::kBlock:
      BlockEntry(update, state);
      return true;
    case MutationKind::kUnblockWord:
    case MutationKind::kUnblockItem:
      return UnblockEntry(update, update.kind == MutationKind::kUnblockItem, state, result);
    case MutationKind::kIncrement:
    case MutationKind::kIncrementExisting:
      return IncrementEntry(update, update.kind == MutationKind::kIncrement, now, state);
    case MutationKind::kDelete:
      *state = Lookup(WordState(state->version, true));
      return true;
    case MutationKind::kPatch:
      return PatchEntry(update, now, protocol, state, result);
    case MutationKind::kMerge:
    case MutationKind::kMergeExisting:
      return MergeIntoEntry(update, state, result);
  }
  return false;
}

}  // namespace

bool ApplyUpdate(const Mutation& update, uint64_t now, Lookup* state, MutationResult* result,
                 net::ProtocolVersion protocol) {
  *result = {.existed = state->live()};
  const bool changed = ChangeEntry(update, now, protocol, state, result);
  result->half_life = HalfLifeOf(state->value.bytes());
  result->state = *state;
  return changed;
}

Value GivenValueOr(const Value& given, const Value& earlier) {
  if (given.empty()) return earlier;
  const bool is_only_expiry = !IsItemBody(given.bytes()) && JsonValueOf(given).empty();
  return is_only_expiry ? WithExpiry(earlier.bytes(), ExpiryOf(given.bytes())) : given;
}

void StampResult(UpdateStamp stamp, WordState* state) {
  state->version = std::max(state->version, FloorOf(stamp.ballot()));
  state->weight_version = std::max(state->weight_version, FloorOf(stamp.ballot()));
  state->stamp = stamp;
}

}  // namespace trifecta::replication
