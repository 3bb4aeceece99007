#include "daemon/api/bulk/carry_over.h"

#include <algorithm>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "daemon/api/write_call.h"
#include "daemon/collections/block_list.h"
#include "storage/base/expiry.h"
#include "storage/record/internal_numbers.h"
#include "storage/record/rederive.h"
#include "storage/record/stale_parts.h"

namespace trifecta::daemon {
namespace {

bool HasRecord(const Value& body) {
  return IsItemBody(body.bytes()) && !RecordOf(ItemView({}, body.bytes())).empty();
}

bool LacksRecord(const Mutation& put) {
  return IsItemBody(put.value.bytes()) && !HasRecord(put.value);
}

// Its differences from the stored item become edits, as those of a patch do.
void KeepStoredRecord(const Lookup& state, const RecordRules& fields, Mutation* put) {
  const Item stored = ItemView(TextOf(put->key), state.value.bytes()).ToItem();
  Item item = ItemView(stored.id, put->value.bytes()).ToItem();
  // That record would hand the item back to its former tenant.
  if (!CheckExactTagsStay(stored, item, fields).ok()) return;
  DropStaleParts(fields, stored, &item);
  for (const size_t field : {kRecordField, kOriginField})
    item.set_field(field, stored.field(field));
  NoteEdits(stored, &item);
  const uint32_t half_life = HalfLifeOf(put->value.bytes());
  if (put->weight != kNoWeight && put->weight != state.weight && half_life == 0)
    NoteGivenWeight(put->weight, &item);
  if (Origin origin = Origin::Of(item); origin.edited != Origin::Of(stored).edited) {
    origin.sources.reset();
    SetOrigin(std::move(origin), RecordOf(item), &item);
  }
  DropDiscarded(fields, &item);
  item.set_field(kInternalNumbersField, "");
  SetInternalNumbers(fields, &item);
  if (ValidateItem(item).ok()) put->value = EncodeItem(item, half_life);
}

// Whether the record has given the same weight as before, and nothing else has set it.
bool HasSameBaseWeight(const Lookup& state, const Mutation& put) {
  const Origin stored = Origin::Of(ItemView({}, state.value.bytes())),
               given = Origin::Of(ItemView({}, put.value.bytes()));
  return stored.weight == given.weight && !stored.IsEdited("weight") && !given.IsEdited("weight");
}

// Of a weight whose path is private or has lost that role, only the clicks stay. A packed order has
// none.
uint64_t WeightToKeep(const Lookup& state, const RecordRules& fields, const Scope& former,
                      bool had_order) {
  const RecordRules& published = *former.schema->rules;
  const Origin origin = Origin::Of(ItemView({}, state.value.bytes()));
  const bool follows_fields = origin.revision == published.revision && HasRecord(state.value);
  if (!published.order.empty() || origin.revision > published.revision ||
      (had_order && (!follows_fields || WithholdsWeights(former))))
    return 0;
  const bool loses_role = !published.weight.empty() && published.weight != kNoWeightField &&
                          !IsSameName(published.weight, fields.weight);
  const bool is_private =
      loses_role || WithholdsWeights(former) ||
      (!follows_fields && former.schema->MayHaveFormerWeights(former.generation)) ||
      AnyOverlaps(published.hidden, published.weight) ||
      AnyOverlaps(fields.hidden, published.weight) ||
      AnyOverlaps(fields.discarded_paths(), published.weight);
  if (!is_private) return state.weight;
  const bool is_known =
      HasRecord(state.value) && !origin.IsEdited("weight") && HalfLifeOf(state.value.bytes()) == 0;
  return is_known ? state.weight - std::min(state.weight, origin.weight) : 0;
}

}  // namespace

Status CarryOver(KeySpace* keys, const Scope& scope, const RecordRules& fields,
                 const Scope& published, bool is_sync, uint64_t reached, const CallOptions& options,
                 MutationBatch* batch) {
  const bool replaces = scope.generation != published.generation;
  const bool has_records = scope.schema->has_fields() && fields.has_records();
  if (!scope.record.exists || (!replaces && !has_records)) return Status::Ok();
  const bool keeps_clicks = is_sync && fields.order.empty() && !WithholdsWeights(scope);
  const auto lacks_parts = [replaces](const Mutation& put) {
    return replaces && (put.weight == kNoWeight || put.kept_parts() != 0);
  };

  std::vector<Mutation*> puts;
  MutationBatch reads;
  const std::string& lead = published.lead;
  for (size_t i = 0; i < batch->size(); ++i) {
    Mutation& one = batch->at(i);
    if (one.kind != MutationKind::kPut || !one.keeps_block()) continue;
    if (!lacks_parts(one) && !(has_records && LacksRecord(one)) && !keeps_clicks) continue;
    puts.push_back(&one);
    reads.Add(lead, {.key = TextOf(one.key)});
  }
  const bool had_order =
      replaces &&
      FieldsHistory(published.record.provenance().history).All().reads.contains("order");
  std::vector<std::string_view> surviving;
  std::vector<std::pair<Mutation*, WordState>> formers;
  const auto take = [&](size_t i, Lookup state) {
    Mutation& put = *puts[i];
    ExpireIfDue(put.key, reached, &state);
    if (!state.live() || (state.weight == 0 && state.value.empty())) return Status::Ok();
    if (has_records && HasRecord(state.value) && LacksRecord(put)) {
      KeepStoredRecord(state, fields, &put);
    } else if (keeps_clicks && !replaces && put.weight != state.weight && HasRecord(state.value) &&
               HasRecord(put.value) && HasSameBaseWeight(state, put)) {
      put.weight = kNoWeight;  // so that concurrent clicks stay too
    }
    const bool is_item = IsItemBody(state.value.bytes());
    if (lacks_parts(put) && (put.weight == kNoWeight || (!is_item && !state.value.empty()))) {
      const uint64_t weight =
          is_item ? WeightToKeep(state, fields, published, had_order) : state.weight;
      surviving.push_back(put.key);
      formers.emplace_back(&put, WordState::Added({}, weight, is_item ? Value() : state.value));
    }
    return Status::Ok();
  };
  TRIFECTA_RETURN_IF_ERROR(BlockList(keys, lead, options).VisitContents(KeysOf(reads.all()), take));
  if (surviving.empty()) return Status::Ok();

  // Later writes of a key follow the first one.
  std::unordered_map<std::string_view, const Mutation*> firsts;
  for (const Mutation& one : batch->all()) firsts.try_emplace(one.key, &one);
  return keys->VisitStates(surviving, options, [&](size_t i, const Lookup& written) {
    const auto& [put, former] = formers[i];
    if (written.known || firsts.at(put->key) != put) return Status::Ok();
    if (put->weight == kNoWeight) put->weight = former.weight;
    if (put->kept_parts() != 0 && !former.value.empty()) {
      put->value = WithPartsOf(put->kept_parts(), former.value, put->value);
      put->keeps = replication::kKeepsBlockAndAbsence;
    }
    return Status::Ok();
  });
}

}  // namespace trifecta::daemon
