#include "daemon/api/write_call.h"

#include <cassert>
#include <utility>

#include "storage/base/decay.h"
#include "storage/base/expiry.h"
#include "storage/json/json_source.h"
#include "storage/record/internal_numbers.h"
#include "storage/record/item_patch.h"
#include "storage/record/rederive.h"
#include "storage/record/stale_parts.h"

namespace trifecta::daemon {
namespace {

// Null if the members of the record agree with each other and with the call.
const char* ContradictionIn(const ItemObject& record, const WriteCall& call) {
  const bool is_word_with_value = record.item.text.empty() && !record.item.value.empty();
  if (record.blocked && call.operation != WriteCall::kAdd) return "\"blocked\" requires op=add";
  if (record.increment && record.weight) return "weight and increment cannot be combined";
  if (call.operation == WriteCall::kIncrement) {
    return is_word_with_value ? "\"value\" cannot be combined with op=increment" : nullptr;
  }
  if (record.increment && (is_word_with_value || record.blocked)) {
    return "increment cannot be combined with value or blocked";
  }
  if (call.existing && !record.increment && !record.patch)
    return "existing=true requires an increment";
  if (call.if_absent && (record.increment || record.blocked)) {
    return "If-None-Match cannot be combined with increment or blocked";
  }
  return nullptr;
}

MutationKind KindOfWrite(const ItemObject& record, const WriteCall& call, bool is_item) {
  using enum MutationKind;
  if (call.operation == WriteCall::kDelete) return kDelete;
  if (call.operation == WriteCall::kPatch) {
    if (!call.records) return kPatch;
    return call.existing ? kMergeExisting : kMerge;
  }
  if (call.operation == WriteCall::kIncrement || record.increment) {
    return call.existing || (is_item && record.item.text.empty()) ? kIncrementExisting : kIncrement;
  }
  if (!record.blocked) return call.if_absent ? kInsert : kPut;
  if (*record.blocked) return kBlock;
  return is_item ? kUnblockItem : kUnblockWord;
}

// A generation that is not published yet may be published with other fields.
bool IsPublished(const Scope& scope) { return scope.generation == scope.record.generation; }

// The body of an item that a client, or this node with earlier fields, has derived. Updates the
// `weight` that is written with it, which may be kNoWeight.
Value BodyOf(const Item& item, const Scope& scope, uint64_t* weight) {
  if (item.text.empty()) return EncodeWordValue(item);
  const uint32_t half_life = scope.settings.half_life_seconds;
  const RecordRules& fields = *scope.schema->rules;
  const bool drops = (IsPublished(scope) || scope.is_temporary) && !fields.discard.empty();
  const bool stamps = fields.revision != 0 && (!RecordOf(item).empty() || fields.derives);
  const uint64_t revision = drops || stamps ? Origin::Of(item).revision : 0;
  const bool is_final = (!drops && !stamps) ||
                        (revision != 0 && (revision >= fields.revision || !IsPublished(scope)));
  // Searches find a stale item of a replacement before the sweep has derived it.
  const auto may_leak = [&](const Item& one) {
    return scope.is_temporary && !IsPublished(scope) && !RecordOf(one).empty() &&
           !(fields.exact.empty() && fields.hidden.empty()) &&
           Origin::Of(one).revision < fields.revision;
  };
  if (is_final && !may_leak(item) && !fields.has_internal_numbers() &&
      item.field(kInternalNumbersField).empty())
    return EncodeItem(item, half_life);
  Item stamped = item;
  stamped.set_field(kInternalNumbersField, "");
  if (!is_final) {
    if (drops) DropDiscarded(fields, &stamped);
    if (fields.derives && IsPublished(scope) && !RecordOf(stamped).empty()) {
      uint64_t fading = kNoWeight;  // such a weight never follows the record
      RederiveWritten(fields, &stamped, half_life == 0 ? weight : &fading);
    } else if (stamps) {
      StampIfDerived(fields, &stamped);
    }
  }
  if (may_leak(stamped)) {
    StoredItem derived{stamped};
    Rederive(fields, &derived);
    DropStaleParts(fields, derived.item, &stamped);
  }
  SetInternalNumbers(fields, &stamped);
  return EncodeItem(stamped, half_life);
}

void SetBody(const Item& item, const Scope& scope, Mutation* mutation) {
  uint64_t weight = mutation->weight;
  mutation->value = BodyOf(item, scope, &weight);
  if (!IsIncrement(mutation->kind)) mutation->weight = weight;
}

// A put without a weight keeps the stored one, which earlier fields may have read from another
// path. With its new record, the item would show that weight for good.
bool MayKeepFormerWeight(const Mutation& mutation, const Item& item, const Scope& scope) {
  return mutation.kind == MutationKind::kPut && mutation.weight == kNoWeight &&
         (WithholdsWeights(scope) ||
          (IsPublished(scope) && scope.schema->MayHaveFormerWeights(scope.generation))) &&
         !RecordOf(item).empty();
}

// See Mutation::keeps.
uint8_t KeptBy(MutationKind kind, const ItemObject& record, bool is_word) {
  using enum MutationKind;
  const bool is_about_block = kind == kPut || kind == kDelete || ChangesBlock(kind);
  if (!is_word || kind == kDelete || kind == kInsert)
    return is_about_block ? replication::kKeepsBlockAndAbsence : 0;
  uint8_t keeps = replication::kKeepsBlockAndAbsence;
  if (IsIncrement(kind) || (record.item.value.empty() && (record.removed & kValuePart) == 0))
    keeps |= kValuePart;
  if (record.lifetime().empty() && (record.removed & kExpiryPart) == 0) keeps |= kExpiryPart;
  return keeps;
}

}  // namespace

bool WithholdsWeights(const Scope& scope) {
  const std::string_view withheld = scope.record.Get(net::kWithheldSetting);
  return !withheld.empty() &&
         !(JsonMember(withheld, "weight").empty() && JsonMember(withheld, "order").empty());
}

Result<CheckedWrite> CheckWrite(const ItemObject& record, const WriteCall& call,
                                CollectionType type) {
  if (const char* const reason = ContradictionIn(record, call)) return InvalidArgument(reason);
  const bool is_item = type == CollectionType::kItems;
  const MutationKind kind = KindOfWrite(record, call, is_item);
  const bool needs_text = is_item && (kind == MutationKind::kPut || kind == MutationKind::kInsert ||
                                      (ChangesBlock(kind) && !record.lifetime().empty()));
  if (needs_text && record.item.text.empty()) return MissingItemText();
  return CheckedWrite{kind, call.raw_weights};
}

void CompileWrite(std::string_view id, const ItemObject& record, const CheckedWrite& write,
                  const Scope& scope, net::ProtocolVersion protocol, trifecta::Clock* clock,
                  MutationBatch* batch) {
  assert(scope.schema->IsOf(scope.record));
  const uint32_t half_life = scope.settings.half_life_seconds;
  Mutation mutation{.kind = write.kind, .key = id, .patch = record.patch};
  const bool is_word = record.item.text.empty() && scope.settings.type == CollectionType::kWords;
  // Protocol 7 has no patches of words, so those are refused for what they keep.
  if (protocol > net::kProtocolFloor || (is_word && record.patch))
    mutation.keeps = KeptBy(write.kind, record, is_word);
  if (IsIncrement(write.kind)) {
    mutation.amount = record.increment.value_or(record.weight.value_or(1));
  } else if (record.weight && write.kind != MutationKind::kDelete) {
    mutation.weight = half_life == 0 || write.raw_weight
                          ? *record.weight
                          : Decay(half_life).WeightOf(*record.weight, clock->WallMilliseconds());
  }
  const Mapping& mapping = scope.schema->mapping;
  const bool patches_record =
      record.patch && !record.patch->record.empty() && !mapping.fields.empty();
  const RecordRules& fields = *scope.schema->rules;
  if (IsMerge(write.kind) || patches_record ||
      (record.patch && (!fields.exact.empty() || fields.has_internal_numbers()))) {
    mutation.value =
        replication::MergeSettings{half_life, mapping, IsMerge(write.kind) && record.patch->is_row}
            .Encode();
  } else if (MayCreate(write.kind)) {
    SetBody(record.item, scope, &mutation);
  } else if (IsIncrement(write.kind) && record.item.expiry() != 0) {
    mutation.value = WithExpiry({}, record.item.expiry());
  }
  if (record.ttl != 0 && !record.patch && write.kind != MutationKind::kDelete) {
    mutation.value =
        WithExpiry(mutation.value.bytes(), ExpiryAfter(record.ttl, clock->WallMilliseconds()));
  }
  const auto derive = [&](uint64_t weight) {
    batch->Add(scope.lead, {MutationKind::kDerive, id, weight,
                            replication::MergeSettings{half_life, mapping}.Encode()});
  };
  if (MayKeepFormerWeight(mutation, record.item, scope))
    derive(WithholdsWeights(scope) ? 0 : kNoWeight);
  batch->Add(scope.lead, std::move(mutation));
  // The sweep may not have reached what a block remembered. A patch of a whole record leaves the
  // other parts stale.
  const bool leaves_stale =
      write.kind == MutationKind::kUnblockItem ||
      (record.patch && record.patch->names[kValueMember] && fields.whole_record);
  if (leaves_stale && fields.derives && fields.revision != 0) derive(kNoWeight);
}

MutationBatch WithCurrentFields(Mutations mutations, const Scope& scope) {
  const Mapping& mapping = scope.schema->mapping;
  MutationBatch batch;
  for (Mutation one : mutations) {
    const bool has_settings = one.patch || one.kind == MutationKind::kDerive;
    if (has_settings && !one.value.empty() && !mapping.fields.empty()) {
      replication::MergeSettings settings = replication::MergeSettings::Decode(one.value);
      settings.mapping = mapping;
      one.value = settings.Encode();
    } else if (!has_settings && IsItemBody(one.value.bytes())) {
      SetBody(ItemView(TextOf(one.key), one.value.bytes()).ToItem(), scope, &one);
    }
    batch.Add({}, std::move(one));
  }
  return batch;
}

}  // namespace trifecta::daemon
