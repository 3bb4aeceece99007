#include "daemon/update/update.h"

#include <algorithm>
#include <cassert>
#include <optional>
#include <string>
#include <utility>

#include "daemon/replication/ballot.h"
#include "storage/base/decay.h"
#include "storage/base/expiry.h"
#include "storage/base/item.h"
#include "storage/base/key.h"
#include "storage/base/remembered.h"
#include "storage/record/edit_sources.h"
#include "storage/record/entry_member.h"
#include "storage/record/internal_numbers.h"
#include "storage/record/item_patch.h"
#include "storage/record/rederive.h"

namespace trifecta::replication {
namespace {

uint64_t WeightOr(const Mutation& update, uint64_t otherwise) {
  return update.weight == kNoWeight ? otherwise : update.weight;
}

// Gives both registers one version, so that the stamp orders them together.
void MakeLive(uint64_t weight, Value value, Lookup* state) {
  *state = Lookup(WordState::Added(state->version, weight, std::move(value)));
}

// The same for a word that keeps these parts.
void MakeLiveKeeping(WordParts kept, uint64_t weight, Value value, Lookup* state) {
  const Lookup former = *state;
  MakeLive(weight, std::move(value), state);
  if (kept != 0) KeepParts(kept, former, state);
}

// What a block remembers, and an unblock restores.
Lookup ContentsFor(const Mutation& update, const Lookup& state) {
  const Lookup earlier = state.live() ? state : RememberedBy(state);
  const bool exists = earlier.live() || update.weight != kNoWeight || !update.value.empty();
  if (!exists && update.keeps_block()) return {};
  return Lookup(WordState::Added(state.version, WeightOr(update, earlier.weight),
                                 GivenValueOr(update, earlier.value)));
}

void SetRemembered(const Mutation& update, const Lookup& contents, Lookup* state) {
  *state = Lookup(WordState::Blocked(state->version));
  state->value =
      contents.live() || !update.keeps_block() ? Remember(contents) : RememberedAbsence();
}

bool UnblockEntry(const Mutation& update, bool needs_body, Lookup* state, MutationResult* result) {
  const Lookup contents = ContentsFor(update, *state);
  if (needs_body ? !contents.value.empty() : contents.live()) {
    MakeLive(contents.weight, contents.value, state);
    return true;
  }
  result->existed = true;
  if (!state->blocked) return false;
  *state = Lookup(WordState(state->version, true));
  return true;
}

bool IncrementEntry(const Mutation& update, bool creates, uint64_t now, Lookup* state) {
  const uint64_t expiry = ExpiryOf(update.value.bytes());
  if (!state->live()) {
    if (state->blocked || !creates) return false;
    MakeLiveKeeping(update.kept_parts(), 0, update.value, state);
  } else if (IsItemBody(state->value.bytes())) {
    if (expiry != 0) MakeLive(state->weight, WithExpiry(state->value.bytes(), expiry), state);
  } else if (expiry != 0 || update.kept_parts() == kValuePart) {
    Value value = WithPartsOf(kValuePart, state->value, update.value);
    MakeLiveKeeping(update.kept_parts(), state->weight, std::move(value), state);
  }
  const Decay decay(HalfLifeOf(state->value.bytes()));
  state->weight = decay.Add(state->weight, update.amount, now);
  return true;
}

bool PatchWord(const Mutation& update, uint64_t now, Lookup* state, MutationResult* result) {
  const ItemPatch& patch = *update.patch;
  Item word = patch.parts;
  if (!word.value.empty()) word.value = MergePatch(JsonValueOf(state->value), word.value);
  if (patch.ttl != 0) word.set_expiry(ExpiryAfter(patch.ttl, now));
  if (const Status fits = CheckJsonSize(kWordValueMember, word.value); !fits.ok()) {
    result->problem = Value(fits.message());
    return false;
  }
  MakeLiveKeeping(update.kept_parts(), WeightOr(update, state->weight), EncodeWordValue(word),
                  state);
  return true;
}

StoredItem StoredItemOf(const Mutation& update, const Lookup& state) {
  const std::string_view id = TextOf(update.key);
  if (!state.live()) return {{std::string(id), {}}};
  return {ItemView(id, state.value.bytes()).ToItem(), state.weight};
}

// A weight that fades is a time, and never follows the record. `fields` may be null.
void MakeLive(StoredItem stored, const RecordRules* fields, uint64_t weight, uint32_t half_life,
              Lookup* state) {
  assert(!stored.item.text.empty());
  if (fields != nullptr) SetInternalNumbers(*fields, &stored.item);
  if (weight == kNoWeight)
    weight = half_life == 0 ? stored.weight : state->live() ? state->weight : 0;
  MakeLive(weight, EncodeItem(stored.item, half_life), state);
}

// A patch that has nothing but a record.
Status MergePatchedRecord(const ItemPatch& patch, const RecordRules& fields, StoredItem* stored,
                          std::optional<uint64_t>* weight) {
  const auto given =
      ReadPartialRecord({patch.record, patch.is_row}, fields, nullptr, stored->item.id);
  if (!given.ok()) return given.status();
  *weight = given->weight;
  return MergeRecord({given->patch->text, patch.is_row}, fields, stored);
}

// Changes the record first, so that what follows from it is no edit.
Status PatchStoredItem(const ItemPatch& patch, const RecordRules& fields, StoredItem* stored) {
  const Item before = stored->item;
  if (!patch.record.empty() && !RecordOf(before).empty())
    Rederive(fields, stored, {patch.record, patch.is_row});
  const Value body = EncodeItem(stored->item);
  Result<Item> patched = ApplyItemPatch({before.id, body.bytes()}, patch);
  if (!patched.ok()) return patched.status();
  stored->item = std::move(*patched);
  return CheckExactTagsStay(before, stored->item, fields);
}

Result<StoredItem> PatchedItem(const Mutation& update, const Lookup& state, CarriedRules* rules,
                               std::optional<uint64_t>* merged_weight) {
  const ItemPatch& patch = *update.patch;
  if (update.value.empty()) {
    if (patch.has_only_record)
      return InvalidArgument("the collection has no fields to read a record by");
    Result<Item> item = ApplyItemPatch({TextOf(update.key), state.value.bytes()}, patch);
    if (!item.ok()) return item.status();
    return StoredItem{std::move(*item), state.weight};
  }
  const RecordRules& fields = rules->Of(update);
  StoredItem stored = StoredItemOf(update, state);
  TRIFECTA_RETURN_IF_ERROR(patch.has_only_record
                               ? MergePatchedRecord(patch, fields, &stored, merged_weight)
                               : PatchStoredItem(patch, fields, &stored));
  return stored;
}

bool PatchEntry(const Mutation& update, uint64_t now, CarriedRules* rules, Lookup* state,
                MutationResult* result) {
  if (!state->live()) return false;
  if (!IsItemBody(state->value.bytes()) && update.keeps != 0)
    return PatchWord(update, now, state, result);
  const uint32_t half_life = HalfLifeOf(state->value.bytes());
  std::optional<uint64_t> merged_weight;
  Result<StoredItem> stored = PatchedItem(update, *state, rules, &merged_weight);
  if (stored.ok() && update.patch->ttl != 0)
    stored->item.set_expiry(ExpiryAfter(update.patch->ttl, now));
  if (!stored.ok()) {
    result->problem = Value(stored.status().message());
    return false;
  }
  if (update.weight != kNoWeight && half_life == 0 && !RecordOf(stored->item).empty())
    NoteGivenWeight(update.weight, &stored->item);
  const RecordRules* const fields = update.value.empty() ? nullptr : &rules->Of(update);
  TraceEdits(*update.patch, update.weight != kNoWeight, fields,
             Origin::Of(ItemView({}, state->value.bytes())), &stored->item);
  MakeLive(std::move(*stored), fields,
           merged_weight ? Decay(half_life).WeightOf(*merged_weight, now) : update.weight,
           half_life, state);
  return true;
}

bool MergeIntoEntry(const Mutation& update, CarriedRules* rules, Lookup* state,
                    MutationResult* result) {
  if (!state->live() && (state->blocked || !MayCreate(update.kind))) return false;
  const MergeSettings settings = MergeSettings::Decode(update.value);
  StoredItem stored = StoredItemOf(update, *state);
  const Status merged =
      MergeRecord({update.patch->text, settings.is_row}, rules->Of(update), &stored);
  if (!merged.ok()) {
    result->problem = Value(merged.message());
    return false;
  }
  MakeLive(std::move(stored), &rules->Of(update), update.weight, settings.half_life, state);
  return true;
}

bool DeriveEntry(const Mutation& update, CarriedRules* rules, Lookup* state) {
  const bool is_stale = HasStaleItem(*state, rules->Of(update));
  if (!state->live() || !IsItemBody(state->value.bytes())) return false;
  const uint32_t half_life = HalfLifeOf(state->value.bytes());
  // The update's weight is for an item whose own weight cannot follow a record.
  const bool takes_weight =
      update.weight != kNoWeight &&
      (RecordOf(ItemView({}, state->value.bytes())).empty() || (is_stale && half_life != 0));
  if (!is_stale && !takes_weight) return false;
  StoredItem stored = StoredItemOf(update, *state);
  if (is_stale) Rederive(rules->Of(update), &stored);
  MakeLive(std::move(stored), &rules->Of(update), takes_weight ? update.weight : kNoWeight,
           half_life, state);
  assert(!HasStaleItem(*state, rules->Of(update)));  // or else a sweep would never end
  return true;
}

bool ChangeEntry(const Mutation& update, uint64_t now, CarriedRules* rules, Lookup* state,
                 MutationResult* result) {
  if (state->blocked && (update.spares_block || update.kind == MutationKind::kDerive)) {
    Lookup contents = RememberedBy(*state);
    // Protocol 7 remembers an absent item as an empty one.
    if (contents.value.empty() && update.keeps == 0) contents.tombstone = true;
    if (update.kept_parts() != 0) ExpireIfDue(update.key, now, &contents);
    if (!ChangeEntry(update, now, rules, &contents, result)) return false;
    if (contents.is_partial) contents.value = WithPartsOf(0, {}, contents.value);
    SetRemembered(update, contents, state);
    return true;
  }
  if (state->blocked && update.yields_to_block()) return false;
  switch (update.kind) {
    case MutationKind::kSettle:
      break;
    case MutationKind::kInsert:
      result->existed |= state->blocked;
      if (result->existed) break;
      [[fallthrough]];
    case MutationKind::kPut:
      MakeLiveKeeping(update.kept_parts(), WeightOr(update, state->weight), update.value, state);
      return true;
    case MutationKind::kBlock:
      SetRemembered(update, ContentsFor(update, *state), state);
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
      return PatchEntry(update, now, rules, state, result);
    case MutationKind::kMerge:
    case MutationKind::kMergeExisting:
      return MergeIntoEntry(update, rules, state, result);
    case MutationKind::kDerive:
      return DeriveEntry(update, rules, state);
    case MutationKind::kRemember:
      if (!state->blocked || !state->value.empty()) break;
      SetRemembered(update, ContentsFor(update, *state), state);
      return true;
    case MutationKind::kAdvance:
      if (WeightOr(update, 0) <= state->weight) break;
      MakeLive(update.weight, update.value, state);
      return true;
  }
  return false;
}

}  // namespace

const RecordRules& CarriedRules::Of(const Mutation& update) {
  if (rules_ == nullptr || update.value != settings_)
    rules_ = MergeSettings::Decode(settings_ = update.value).mapping.Parse();
  return *rules_;
}

bool ApplyUpdate(const Mutation& update, uint64_t now, Lookup* state, MutationResult* result,
                 CarriedRules* rules) {
  CarriedRules own;
  if (rules == nullptr) rules = &own;
  *result = {.existed = state->live()};
  [[maybe_unused]] const bool was_blocked = state->blocked;
  [[maybe_unused]] const Version version = state->version;
  const bool changed = ChangeEntry(update, now, rules, state, result);
  assert(state->version == version);  // only the stamp orders a result
  assert(!(changed && result->is_rejected()));
  assert(!state->blocked || state->tombstone);
  // Only the plain writes of protocol 7 may end a block in passing.
  assert(state->blocked == was_blocked || ChangesBlock(update.kind) ||
         (!update.spares_block && !update.keeps_block() &&
          (update.kind == MutationKind::kPut || update.kind == MutationKind::kDelete)));
  assert(result->existed || !state->live() || MayCreate(update.kind));
  result->half_life = HalfLifeOf(state->value.bytes());
  result->state = *state;
  return changed;
}

bool HasStaleItem(const WordState& state, const RecordRules& fields) {
  if (state.blocked) return HasStaleItem(RememberedBy(state), fields);
  if (state.tombstone || !IsItemBody(state.value.bytes())) return false;
  const ItemView item({}, state.value.bytes());
  return Origin::Of(item).revision < fields.revision &&
         (fields.has_records() || !RecordOf(item).empty());
}

Value GivenValueOr(const Mutation& update, const Value& earlier) {
  const Value& given = update.value;
  if (IsItemBody(given.bytes())) return given;
  if (IsItemBody(earlier.bytes()) && JsonValueOf(given).empty())
    return given.empty() ? earlier : WithExpiry(earlier.bytes(), ExpiryOf(given.bytes()));
  if (update.keeps != 0) return WithPartsOf(update.kept_parts(), earlier, given);
  const WordParts kept = given.empty() ? kBothParts : JsonValueOf(given).empty() ? kValuePart : 0;
  return WithPartsOf(kept, earlier, given);
}

void StampResult(UpdateStamp stamp, Version floor, WordState* state) {
  state->version = std::max(state->version, floor);
  state->weight_version = std::max(state->weight_version, floor);
  state->stamp = stamp;
}

}  // namespace trifecta::replication
