// Hidden generations: how they begin, and how they are published or abandoned.
#include <algorithm>
#include <cassert>
#include <map>
#include <utility>

#include "daemon/catalog/unpublished.h"
#include "daemon/collections/block_list.h"
#include "daemon/collections/collections.h"
#include "daemon/collections/publish_intent.h"
#include "storage/base/item.h"
#include "storage/base/text.h"
#include "storage/json/json_source.h"
#include "storage/record/fields_setting.h"

namespace trifecta::daemon {
namespace {

using replication::Unpublished;

// A publish that fails so can never succeed, unless it is announced again.
bool IsRefusalOfPublish(const Status& status) {
  using enum StatusCode;
  constexpr StatusCode kRefusals[] = {kStaleGeneration, kConflict, kPreconditionFailed,
                                      kInvalidCollection, kWrongCollectionType};
  return std::ranges::count(kRefusals, status.code()) > 0;
}

// It exceeds the revisions of all earlier changes of the fields.
Generation GenerationAfter(const CatalogRecord& record, CatalogRuntime* runtime) {
  return replication::NextGeneration(std::max(record.generation, record.last_revision()),
                                     runtime->WallMilliseconds(), runtime->RandomBits());
}

bool DerivesAlike(const CatalogRecord& a, const CatalogRecord& b) {
  return a.mapping().fields == b.mapping().fields &&
         a.mapping().splits_tags == b.mapping().splits_tags;
}

// Whether the present items may hold paths that nothing tells of after a publish with `settings`.
bool ForgetsReads(const CatalogRecord& record, const net::SettingValues& settings = {}) {
  FieldsHistory history(record.provenance().history);
  if (settings.contains(net::kFieldsSetting.name)) {
    history.NoteChange(record.mapping().fields, record.mapping_revision(),
                       net::kFieldsSetting.In(settings), record.mapping_revision() + 1);
  }
  history.ForgetBefore(0);  // released reads count too
  return !history.AllReads().empty();
}

}  // namespace

Result<Generation> Collections::NewGeneration(const std::string& name, const CallOptions& options) {
  const Result<CatalogRecord> record = ReadRecord(name, options);
  if (!record.ok()) return record.status();
  return GenerationAfter(*record, runtime_);
}

// A publish forgets the changes of the fields whose revisions precede its generation. So a change
// in progress must get a greater one, and no node may still write by the fields of an earlier one.
Result<Collections::Replacement> Collections::BeginGeneration(const std::string& name,
                                                              const CallOptions& options) {
  Result<CatalogRecord> record = ReadRecord(name, options);
  if (!record.ok()) return record.status();
  Replacement begun{GenerationAfter(*record, runtime_)};
  if (record->mapping().fields.empty()) return begun;
  record = Commit(name, options, [&begun](CatalogRecord* latest) {
    constexpr Option kOption = Option::kUnpublished;
    latest->SetAt(kOption, 0, std::string(latest->stored(kOption).text.bytes()), begun.generation);
    return Status::Ok();
  });
  if (!record.ok()) return record.status();
  begun.awaits_leases = ForgetsReads(*record);
  return begun;
}

Result<Collections::Replacement> Collections::BeginReplacement(const std::string& name,
                                                               const net::SettingValues& values,
                                                               const CallOptions& options) {
  TRIFECTA_RETURN_IF_ERROR(AbandonIdle(name, options));
  Replacement begun;
  const auto begin = [&](CatalogRecord* record) {
    TRIFECTA_RETURN_IF_ERROR(CheckUnsealed(name, *record));
    const Generation generation = GenerationAfter(*record, runtime_);
    Unpublished all = Unpublished::Of(*record), staged;
    staged.staged = generation;
    if (!values.empty() && record->exists) {
      Result<net::SettingValues> implied = ValuesOf(name, {values}, *record);
      if (!implied.ok()) return implied.status();
      for (const net::Setting* setting : {&net::kFieldsSetting, &net::kTagStringsSetting,
                                          &net::kRecordsSetting, &net::kWithheldSetting})
        staged.staged_settings.insert(implied->extract(std::string(setting->name)));
    }
    CatalogRecord trial = *record;
    begun = {generation, staged.ApplyStaged(generation, &trial)};
    if (begun.awaits_leases) {
      all.staged = generation;
      all.staged_settings = std::move(staged.staged_settings);
    }
    begun.awaits_leases |= DiscardsPaths(trial.mapping().fields) || ForgetsReads(*record);
    all.temporary.insert(generation);
    all.StoreIn(record, generation);
    return Status::Ok();
  };
  TRIFECTA_RETURN_IF_ERROR(Commit(name, options, begin).status());
  return begun;
}

Status Collections::Abandon(const std::string& name, Generation generation,
                            const CallOptions& options) {
  const auto abandon = [&](CatalogRecord* record) {
    if (generation == record->generation && record->exists) {
      return Status(StatusCode::kConflict,
                    StrCat("the generation is published, and holds the contents of collection '",
                           name, "'; to remove those, drop the collection"));
    }
    if (generation <= record->generation) return Status::Ok();
    Unpublished all = Unpublished::Of(*record);
    all.temporary.erase(generation);
    all.abandoned.insert(generation);
    all.StoreIn(record, NextRevision(*record));
    return Status::Ok();
  };
  return Commit(name, options, abandon).status();
}

Status Collections::AbandonIdle(const std::string& name, const CallOptions& options) {
  const Result<CatalogRecord> record = ReadRecord(name, options);
  const Result<CopyProgress> copy = record.ok() ? ReadCopy(name, options) : record.status();
  if (!copy.ok()) return copy.status().WithNothingDone();
  Unpublished all = Unpublished::Of(*record);
  if (copy->generation > record->generation && !all.abandoned.contains(copy->generation))
    all.temporary.insert(copy->generation);
  // This only frees space, so a failure just leaves the generation to the next replacement.
  std::map<Generation, uint64_t> counts;
  for (const Generation one : all.temporary) {
    if (const auto count = coordinator_->Count(LeadOfWords(name, one), options); count.ok())
      counts.emplace(one, *count);
  }
  constexpr std::chrono::milliseconds kTimeNeeded{replication::kCatalogLeaseWait + 500};
  if (counts.empty() || !options.CheckTime(runtime_->Monotonic() + kTimeNeeded).ok())
    return Status::Ok();
  runtime_->Wait([this](CatalogRuntime::Task wake) { runtime_->AfterLeaseWait(std::move(wake)); });
  for (const auto& [one, before] : counts) {
    if (const auto count = coordinator_->Count(LeadOfWords(name, one), options);
        count.ok() && *count == before)
      (void)Abandon(name, one, options);
  }
  return Status::Ok();
}

Result<PublishIntent> Collections::ReadIntent(const std::string& name, const CallOptions& options) {
  const std::string key = PublishIntent::Key(name);
  const std::string_view view = key;
  const auto states = coordinator_->States({&view, 1}, options);
  if (!states.ok()) return states.status();
  return PublishIntent::Decode(states->front());
}

Result<CopyProgress> Collections::ReadCopy(const std::string& name, const CallOptions& options) {
  const std::string key = CopyProgress::Key(name);
  const std::string_view view = key;
  const auto states = coordinator_->States({&view, 1}, options);
  if (!states.ok()) return states.status();
  return CopyProgress::Decode(states->front());
}

Status Collections::WriteCopy(const std::string& name, const CopyProgress& copy,
                              const CallOptions& options) {
  const std::string key = CopyProgress::Key(name);
  const Entry entry(key, copy.Encode());
  return runtime_->WriteEntries({&entry, 1}, options.DeadlineMillis());
}

Status Collections::CheckCount(const std::string& lead, const std::string& current_lead,
                               uint64_t expected, const CallOptions& options) {
  const Result<uint64_t> count = coordinator_->Count(lead, options);
  if (!count.ok()) return count.status().WithNothingDone();
  // An earlier attempt may have hidden some of the words by copying blocks.
  const auto hidden = *count < expected
                          ? BlockList(coordinator_, lead, options).CountStatesOf(current_lead)
                          : BlockList::StateCounts();
  if (!hidden.ok()) return hidden.status().WithNothingDone();
  if (*count <= expected && *count + hidden->blocked >= expected) return Status::Ok();
  return {StatusCode::kConflict, StrCat("the generation's word count is ", *count, " instead of ",
                                        expected, "; nothing was published")};
}

Status Collections::Announce(const std::string& name, const PublishIntent& intent,
                             const CallOptions& options) {
  const std::string key = PublishIntent::Key(name);
  const Entry entry(key, intent.Encode());
  return runtime_->WriteEntries({&entry, 1}, options.DeadlineMillis());
}

Result<CatalogRecord> Collections::CarryBlocks(const std::string& name, PublishIntent intent,
                                               const CallOptions& options) {
  TRIFECTA_RETURN_IF_ERROR(Announce(name, intent, options));
  // A concurrent attempt may have announced another version.
  const Result<PublishIntent> merged = ReadIntent(name, options);
  if (!merged.ok()) return merged.status();
  if (merged->generation == intent.generation) intent = *merged;
  BlockList blocks(coordinator_, LeadOfWords(name, intent.generation), options);
  Result<CatalogRecord> record = catalog_.Read(name, options);
  while (record.ok() && record->generation < intent.generation) {
    // After a switch the source may be purged, and the target may have newer unblocks.
    const auto confirm = [&, source = record->generation] {
      record = catalog_.Read(name, options);
      return !record.ok() || record->generation == source ? record.status() : StaleGeneration(name);
    };
    const auto write = [&](std::span<const Entry> flags) {
      TRIFECTA_RETURN_IF_ERROR(confirm());
      return runtime_->WriteEntries(flags, options.DeadlineMillis());
    };
    Status copied = blocks.CopyFrom(LeadOfWords(name, record->generation), intent.version(), write,
                                    !ForgetsReads(*record, intent.settings));
    if (copied.ok()) copied = confirm();
    if (copied.ok()) break;
    if (copied.code() != StatusCode::kStaleGeneration) return AfterPartStored(copied);
  }
  return record;
}

Status Collections::CopyBlocks(const Scope& source, const std::string& name, Generation generation,
                               const CallOptions& options) {
  return BlockList(coordinator_, LeadOfWords(name, generation), options)
      .CopyFrom(source.lead, {runtime_->WallMilliseconds() << 16, 0},
                [&](std::span<const Entry> flags) {
                  return runtime_->WriteEntries(flags, options.DeadlineMillis());
                });
}

namespace {

// Listing a replica, or becoming one, need not change the fields.
bool KeepsReplicas(const CopyProgress& copy, const CatalogRecord& record) {
  const auto present = net::IndexSetting::Of(record.Get(net::kIndexSetting));
  const std::string_view next = net::kIndexSetting.In(copy.settings);
  return present.primary.empty() &&
         (next.empty() || net::IndexSetting::Of(next).Replicas() == present.Replicas());
}

}  // namespace

Status Collections::SwitchTo(const std::string& name, const PublishIntent& intent,
                             const CopyProgress& copy, const CollectionSettings& created,
                             CatalogRecord* record) const {
  const Generation generation = intent.generation;
  if (record->generation > generation || (record->generation == generation && record->exists))
    return Status::Ok();
  const Unpublished unpublished = Unpublished::Of(*record);
  if (unpublished.abandoned.contains(generation)) return AbandonedGeneration(name);
  TRIFECTA_RETURN_IF_ERROR(CheckUnsealed(name, *record));
  const bool is_copy = copy.generation == generation && record->exists;
  if (is_copy && (copy.basis != record->mapping().revision || !KeepsReplicas(copy, *record))) {
    return {StatusCode::kConflict,
            StrCat("the settings of '", name, "' have changed during the copy; repeat it")};
  }
  if (!record->exists) record->Create(created, runtime_->WallMilliseconds(), 0);
  // The items that have waited for the owner are gone, but the new ones may be as old.
  net::SettingValues given = intent.settings;
  if (record->Get(net::kStaleItemsSetting) != "derive")
    given.emplace(net::kStaleItemsSetting.name, "check");
  const Result<net::SettingValues> values =
      is_copy ? copy.settings : ValuesOf(name, {given, intent.if_match}, *record);
  if (!values.ok()) return values.status();

  CatalogRecord staged = *record;
  const bool is_staged = unpublished.ApplyStaged(generation, &staged);
  const Generation fresh = std::max(NextRevision(*record), generation + 1);
  // The new items come from the fields that were announced or are named with them, or else from
  // those in force since the generation began.
  std::optional<std::string_view> fields_of_items;
  if (values->contains("fields") && net::kFieldsSetting.In(*values) != record->mapping().fields)
    fields_of_items = net::kFieldsSetting.In(*values);
  // If the fields have changed meanwhile, "search":"*" may have read the paths that the request
  // does not hide itself.
  std::string unhidden;
  if (const std::string_view fields = net::kFieldsSetting.In(*values);
      !is_copy && record->mapping_revision() > generation && SearchesAllButHidden(fields)) {
    const std::string_view named = net::kFieldsSetting.In(intent.settings);
    unhidden = WithMember(fields, "hidden", JsonMember(named, "hidden"));
    if (!named.empty() && unhidden != fields) fields_of_items = unhidden;
  }
  // Announced fields may have given items the generation as their revision, even if a later
  // generation has taken their place.
  if (unpublished.temporary.contains(generation) && unpublished.staged >= generation) {
    const bool is_known =
        unpublished.staged == generation && unpublished.staged_settings.contains("fields");
    fields_of_items = is_known ? net::kFieldsSetting.In(unpublished.staged_settings)
                               : fields_of_items.value_or(record->mapping().fields);
  }
  const auto changed_at = [&](Generation revision) {
    CatalogRecord changed = *record;
    FieldsHistory history(record->provenance().history);
    history.ForgetBefore(generation);
    changed.SetHistory(history, revision);
    changed.Change(*values, revision, protocol(), fields_of_items);
    return changed;
  };
  CatalogRecord next = changed_at(is_copy ? copy.revision : fresh);
  // The items that were written meanwhile have the generation as their revision.
  if (is_staged && DerivesAlike(next, staged)) next = changed_at(generation);
  assert(!is_staged || next.mapping_revision() >= generation);
  *record = std::move(next);
  record->generation = generation;
  Unpublished::Of(*record).StoreIn(record, fresh);
  return Status::Ok();
}

Result<CatalogRecord> Collections::CompletePublish(const std::string& name,
                                                   const PublishIntent& intent,
                                                   const CallOptions& options,
                                                   const CopyProgress* copy) {
  Result<CatalogRecord> record = CarryBlocks(name, intent, options);
  if (!record.ok() || record->generation > intent.generation) return record;
  CollectionSettings created = record->settings;
  if (!record->exists) {
    // Items may have been loaded under the lease of a record that a drop has since replaced.
    const Result<SearchResult> first = coordinator_->SearchAndWait(
        {.prefix = LeadOfWords(name, intent.generation), .limit = 1, .values = true}, options);
    if (!first.ok()) return first.status();
    const std::string_view body = first->page.empty() ? "" : first->page.state(0).value.bytes();
    if (first->page.empty() ? intent.settings.contains("fields") : IsItemBody(body))
      created = {CollectionType::kItems, HalfLifeOf(body)};
  }
  const Result<CopyProgress> last = copy != nullptr ? *copy : ReadCopy(name, options);
  if (!last.ok()) return last.status();
  record = Commit(name, options, [&](CatalogRecord* latest) {
    return SwitchTo(name, intent, *last, created, latest);
  });
  if (!record.ok()) return record;
  return catalog_.Read(name, options);  // a concurrent drop may have won
}

Status Collections::Publish(const std::string& name, Generation generation,
                            std::optional<uint64_t> expected, const CallOptions& options,
                            const SettingsChange& change, const CopyProgress* copy) {
  assert(copy == nullptr || (copy->generation == generation && change.values.empty()));
  const Result<CatalogRecord> record = ReadRecord(name, options);
  if (!record.ok()) return record.status();
  if (record->generation > generation) return StaleGeneration(name);
  TRIFECTA_RETURN_IF_ERROR(CheckUnsealed(name, *record));
  const Result<PublishIntent> last = ReadIntent(name, options);
  if (!last.ok()) return last.status().WithNothingDone();
  PublishIntent intent{generation, last->milliseconds, change.values, change.if_match};
  // What is refused must not be announced, since a block could complete it later.
  if (CatalogRecord trial = *record; record->exists) {
    TRIFECTA_RETURN_IF_ERROR(SwitchTo(name, intent, copy ? *copy : CopyProgress(), {}, &trial));
    TRIFECTA_RETURN_IF_ERROR(PrepareLog(name, *record, change.values, options));
  }
  const Unpublished unpublished = Unpublished::Of(*record);
  if (unpublished.abandoned.contains(generation)) return AbandonedGeneration(name);
  if (last->generation != generation && expected && record->generation < generation) {
    TRIFECTA_RETURN_IF_ERROR(CheckCount(LeadOfWords(name, generation),
                                        LeadOfWords(name, record->generation), *expected, options));
  }
  if (unpublished.abandoned.contains(last->floor)) intent.floor = last->floor;
  if (intent.Encode() != last->Encode()) {
    intent.milliseconds = std::max(runtime_->WallMilliseconds(),
                                   Version{runtime_->view()->ring->horizon}.milliseconds() + 1);
    if (last->floor == std::max(generation, intent.floor))
      intent.milliseconds = std::max(intent.milliseconds, last->milliseconds + 1);
  }
  const Result<CatalogRecord> latest = CompletePublish(name, intent, options, copy);
  if (!latest.ok()) {
    const Status& status = latest.status();
    if (status.code() == StatusCode::kConflict) {
      // A seal has come first. Once it is lifted, a block must not complete what was refused.
      const Status withdrawn = Announce(name, intent.Withdrawn(), options);
      if (!withdrawn.ok()) return AfterPartStored(withdrawn);
    }
    return status.nothing_done() && !IsRefusalOfPublish(status) ? AfterPartStored(status) : status;
  }
  if (latest->generation != generation) return StaleGeneration(name);
  TRIFECTA_RETURN_IF_ERROR(OutcomeOfWrite(name, record->origin, *latest));
  // Another request may have published it with other fields.
  if (!change.values.contains("fields")) return Status::Ok();
  const auto wanted = net::WithImpliedSettings(change.values, latest->Shown());
  if (wanted.ok() && net::kFieldsSetting.In(*wanted) == latest->mapping().fields)
    return Status::Ok();
  return {StatusCode::kConflict,
          StrCat("the generation is published, but '", name, "' has other fields; use PATCH")};
}

Status Collections::WriteWithBlocks(const CollectionRef& collection, Scope scope,
                                    Mutations mutations, const CallOptions& options,
                                    std::vector<MutationResult>* written) {
  TRIFECTA_RETURN_IF_ERROR(BlockList(coordinator_, scope.lead, options).Write(mutations, written));
  CallOptions quorum = options;
  quorum.consistency = Consistency::kQuorum;
  const auto write = [&](std::span<const Entry> flags) {
    return runtime_->WriteEntries(flags, options.DeadlineMillis());
  };
  while (true) {
    TRIFECTA_RETURN_IF_ERROR(ConfirmUnsealed(scope.name, scope.record, options));
    if (scope.name.empty() || options.consistency == Consistency::kOne) return Status::Ok();
    const Result<PublishIntent> intent = ReadIntent(scope.name, quorum);
    if (!intent.ok()) return AfterPartStored(intent.status());
    if (intent->generation <= scope.generation ||
        Unpublished::Of(scope.record).abandoned.contains(intent->generation))
      return Status::Ok();
    const Result<CatalogRecord> record = CompletePublish(scope.name, *intent, quorum);
    if (IsRefusalOfPublish(record.status()))
      return ConfirmUnsealed(scope.name, scope.record, options);
    if (!record.ok()) return AfterPartStored(record.status());
    if (!record->exists || record->settings != scope.settings) return Status::Ok();  // dropped
    Result<Scope> next = ScopeOf(collection, Access::kChangeWords, {*record});
    if (!next.ok()) return AfterPartStored(next.status());
    scope = std::move(*next);
    MutationBatch copies, changes;
    for (Mutation change : mutations) {
      if (!ChangesBlock(change.kind)) continue;
      change.key = TextOf(change.key);
      copies.Add(scope.lead, {MutationKind::kBlock, change.key});
      changes.Add(scope.lead, std::move(change));
    }
    // The nodes that copy may disagree about these words. Making the copy here keeps a late one
    // from superseding the change.
    Status status =
        BlockList(coordinator_, scope.lead, quorum).BlockAt(intent->version(), copies.all(), write);
    if (std::vector<MutationResult> again; status.ok())
      status = BlockList(coordinator_, scope.lead, options).Write(changes.all(), &again);
    if (!status.ok()) return AfterPartStored(status);
  }
}

}  // namespace trifecta::daemon
