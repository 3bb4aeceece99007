#include "daemon/algolia/batch_writer.h"

#include <algorithm>
#include <map>
#include <utility>

#include "daemon/admin/cluster_snapshot.h"
#include "daemon/algolia/plan.h"
#include "daemon/algolia/replicas.h"
#include "daemon/api/bulk/bulk_writer.h"
#include "daemon/api/parameters.h"
#include "net/api/algolia_name.h"
#include "storage/base/remembered.h"
#include "storage/base/text.h"
#include "storage/record/item_patch.h"
#include "storage/record/rederive.h"

namespace trifecta::daemon::algolia {

Result<WriteTarget> BatchWriter::Open(std::string_view name) {
  constexpr size_t kIndexesMax = 100;
  const auto known = std::ranges::find(
      targets_, name, [](const Target& one) -> std::string_view { return one.index.name; });
  if (known != targets_.end()) {
    // Names of one collection share the first one's target, which keeps their writes in order.
    const auto first = std::ranges::find(
        targets_, known->index.collection,
        [](const Target& one) -> const std::string& { return one.index.collection; });
    return WriteTarget{static_cast<size_t>(first - targets_.begin()), &first->fields};
  }
  if (targets_.size() == kIndexesMax)
    return InvalidArgument(StrCat("a batch has at most ", kIndexesMax, " indexes"));
  Result<Index> index = call_.Authorize(name, net::Permission::kWrite);
  if (!index.ok()) return index.status();
  Result<std::optional<Scope>> scope = call_.FindWritable(*index);
  if (!scope.ok()) return scope.status();
  if (*scope) TRIFECTA_RETURN_IF_ERROR(Collections::CheckIsNoReplica(**scope));
  for (const Target& earlier : targets_) {
    if (!*scope) TRIFECTA_RETURN_IF_ERROR(net::CheckIndexSpelling(name, earlier.index.name));
  }
  RecordRules fields =
      *(*scope ? (*scope)->schema->rules : Mapping{net::kIndexFields, false, true}.Parse());
  targets_.push_back({std::move(*index), std::move(*scope), std::move(fields)});
  return Open(name);
}

Status BatchWriter::Write(std::vector<RecordWrite>* writes) {
  writes_ = *writes;
  for (size_t i = 0; i < writes_.size(); ++i) targets_[writes_[i].target].places.push_back(i);
  for (Target& target : targets_) TRIFECTA_RETURN_IF_ERROR(Check(target));
  for (const Target& target : targets_) TRIFECTA_RETURN_IF_ERROR(Store(target));
  return Status::Ok();
}

std::vector<std::string_view> BatchWriter::indexes() const {
  std::vector<std::string_view> names;
  for (const Target& target : targets_) names.push_back(target.index.name);
  return names;
}

void BatchWriter::AppendNotes(JsonWriter* json) const {
  if (!notes_.empty()) json->Key("notes").Strings(notes_);
}

Status BatchWriter::Check(Target& target) {
  TRIFECTA_RETURN_IF_ERROR(CheckMerges(target));
  const auto lexicon = call_.context.members->lexicon();
  const bool allows_loss = target.scope && !target.scope->schema->is_native_index();
  for (const size_t i : target.places) {
    const RecordWrite& write = writes_[i];
    if (write.checked.kind == MutationKind::kDelete) continue;
    const Status allowed =
        allows_loss || write.loss.empty()
            ? lexicon->Check(write.record.item.text)
            : InvalidArgument("a part of the record would be lost: " + write.loss);
    if (!allowed.ok()) return InvalidWrite(i, IdAt(i), allowed);
  }
  return Status::Ok();
}

// Whether a merged record is valid depends on the stored one, so this takes a dry run.
Status BatchWriter::CheckMerges(Target& target) {
  const auto is_merge = [this](size_t i) { return IsMerge(writes_[i].checked.kind); };
  if (std::ranges::none_of(target.places, is_merge)) return Status::Ok();
  std::map<std::string, std::vector<size_t>, std::less<>> by_key;
  for (const size_t i : target.places)
    by_key[target.scope ? target.scope->KeyOf(IdAt(i)) : IdAt(i)].push_back(i);
  std::vector<std::string_view> keys;
  for (const auto& [key, places] : by_key) {
    if (!target.scope) {
      TRIFECTA_RETURN_IF_ERROR(DryRun(target, places, {}));
    } else if (std::ranges::any_of(places, is_merge)) {
      keys.push_back(key);
    }
  }
  target.may_meet_blocks = keys.size() < by_key.size();
  return call_.VisitStates(keys, [&](size_t i, const Lookup& state) {
    const std::vector<size_t>& places = by_key.find(keys[i])->second;
    if (!state.blocked) return DryRun(target, places, state);
    target.may_meet_blocks = true;
    // Without an item here, only the merge itself can tell.
    const Lookup remembered = RememberedBy(state);
    return remembered.value.empty() ? Status::Ok() : DryRun(target, places, remembered);
  });
}

// Applies the writes of one id. An item without a text stands for an absent one.
Status BatchWriter::DryRun(const Target& target, std::span<const size_t> places,
                           const Lookup& state) {
  const Item absent{IdAt(places.front()), {}};
  Item item = state.live() ? ItemView(absent.id, state.value.bytes()).ToItem() : absent;
  for (const size_t i : places) {
    RecordWrite& write = writes_[i];
    const MutationKind kind = write.checked.kind;
    if (!IsMerge(kind)) {
      item = kind == MutationKind::kDelete ? absent : write.record.item;
    } else if (!item.text.empty() || MayCreate(kind)) {
      StoredItem stored{std::move(item)};
      const Status merged =
          MergeRecord({write.record.patch->text}, target.fields, &stored, write.LossSink());
      if (!merged.ok()) return InvalidWrite(i, absent.id, merged);
      item = std::move(stored.item);
    }
  }
  return Status::Ok();
}

Status BatchWriter::Store(const Target& target) {
  const auto creates = [this](size_t i) { return MayCreate(writes_[i].checked.kind); };
  if (!target.scope) {
    if (std::ranges::none_of(target.places, creates)) return Status::Ok();
    TRIFECTA_RETURN_IF_ERROR(call_.Establish(target.index).status());
  }
  const ApiContext& context = call_.context;
  // Like one of patches, it creates no collection.
  BulkWriter writer(context, {target.index.collection}, {WriteCall::kPatch}, call_.options);
  if (!target.may_meet_blocks) writer.ExpectNoBlocks();
  const Status stored = [&] {
    TRIFECTA_RETURN_IF_ERROR(writer.Begin());
    for (const size_t i : target.places) {
      if (writer.IsFull(context.batch_words)) TRIFECTA_RETURN_IF_ERROR(writer.Submit(i));
      writer.Add(i, IdAt(i), writes_[i].record, writes_[i].checked);
    }
    TRIFECTA_RETURN_IF_ERROR(writer.Submit(writes_.size()));
    return writer.Wait();
  }();
  writer.AddTotalsTo(context.metrics);
  TRIFECTA_RETURN_IF_ERROR(stored);
  ReportLosses(target);
  // Only a write that came between the check and the merge leads to one.
  const std::vector<RejectedLine> rejected = writer.TakeRejected();
  if (rejected.empty()) return Status::Ok();
  const size_t i = rejected.front().line;
  return InvalidWrite(i, IdAt(i), rejected.front().reason)
      .WithContext(StrCat("all operations of this index but ", rejected.size(), " are stored"));
}

// Few clients show the notes of a response.
void BatchWriter::ReportLosses(const Target& target) {
  const auto is_lossy = [this](size_t i) { return !writes_[i].loss.empty(); };
  const auto first = std::ranges::find_if(target.places, is_lossy);
  if (first == target.places.end()) return;
  const auto count = static_cast<uint64_t>(std::ranges::count_if(target.places, is_lossy));
  *call_.context.incomplete_records += count;
  notes_.push_back(StrCat("a batch for collection '", target.index.collection, "' lost parts of ",
                          count, count == 1 ? " record" : " records", "; objectID ",
                          Shown(IdAt(*first)), ": ", writes_[*first].loss));
  call_.context.logger->Log(LogLevel::kWarning, notes_.back());
}

}  // namespace trifecta::daemon::algolia
