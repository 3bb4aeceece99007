// Creations, settings and drops. Names are resolved in collection_scopes.cc.
#include "daemon/collections/collections.h"

#include <algorithm>
#include <utility>

#include "daemon/catalog/precautions.h"
#include "net/api/result_kind.h"
#include "storage/base/ascii.h"
#include "storage/base/item.h"
#include "storage/base/limits.h"
#include "storage/base/text.h"
#include "storage/base/word.h"
#include "storage/json/json_source.h"
#include "storage/record/fields_history.h"

namespace trifecta::daemon {
namespace {

using replication::kOptionSettings;
using replication::OptionOf;

// A log that was restored or copied has lost its mark. Its owner may have edited some items.
bool IsEmptyOrMostlyQueries(const storage::Page& sample) {
  size_t queries = 0;
  for (size_t i = 0; i < sample.size(); ++i) {
    const ItemView item(TextOf(sample.word(i)), sample.state(i).value.bytes());
    if (item.id() == item.text() &&
        std::ranges::find_first_of(item.tags(), net::kResultTags) != item.tags().end())
      ++queries;
  }
  return sample.empty() || 2 * queries > sample.size();
}

bool MeetsIfMatch(std::string_view header, const CatalogRecord& record) {
  return header.empty() || header == "*" ||
         std::ranges::count(SplitAtCommas(header), record.SettingsTag()) > 0;
}

// Whoever names `hidden` may mean a path that Algolia's settings have already, so it must stay.
Status NoteOwnPaths(const net::SettingValues& given, const CatalogRecord& record,
                    net::SettingValues* all) {
  const Result<JsonValue> fields = ParseJson(net::kFieldsSetting.In(given));
  const std::string_view stored = record.Get(net::kIndexSetting);
  if (!fields.ok() || stored.empty() || given.contains(net::kIndexSetting.name))
    return Status::Ok();
  net::IndexSetting index = net::IndexSetting::Of(stored);
  index.NoteOwnFields({JsonValue::Object{{"hidden", (*fields)["hidden"]}}});
  const Result<std::string> text = net::kIndexSetting.Parse(index.Json());
  if (text.ok()) all->emplace(net::kIndexSetting.name, *text);
  return text.status();
}

}  // namespace

void Collections::AfterLeases(std::function<void()> done) {
  if (catalog_.IsOnlyMember()) return done();
  runtime_->AfterLeaseWait(std::move(done));
}

Result<CatalogRecord> Collections::ReadRecord(const std::string& name, const CallOptions& options) {
  TRIFECTA_RETURN_IF_ERROR(options.CheckTime(runtime_->Monotonic()));
  return catalog_.Read(name, options);
}

Status Collections::PrepareLog(const std::string& name, const CatalogRecord& record,
                               const net::SettingValues& values, const CallOptions& options) {
  const std::string log(net::kQueryLogSetting.In(values));
  if (log.empty()) return Status::Ok();
  const auto conflict = [](std::string_view collection, std::string_view cause) {
    return Status(StatusCode::kConflict,
                  StrCat("query_log: collection '", collection, "' ", cause));
  };
  if (record.is_log()) return conflict(name, "is a query log, and a log cannot have one");
  if (log == name) return conflict(log, "cannot be its own log; use a new name");
  Result<CatalogRecord> target = ReadRecord(log, options);
  if (!target.ok()) return target.status();
  if (!target->Get(net::kQueryLogSetting).empty())
    return conflict(log, "has a query log itself; use a new name");
  if (target->is_log()) return Status::Ok();
  const CatalogRecord before = *target;
  if (target->exists) {
    if (!target->has_items()) return conflict(log, "is of type words; use a new name");
    constexpr size_t kSampleItems = 100;
    const Result<SearchResult> sample = coordinator_->SearchAndWait(
        {.prefix = LeadOfWords(log, target->generation), .limit = kSampleItems, .values = true},
        options);
    if (!sample.ok()) return sample.status().WithNothingDone();
    if (!IsEmptyOrMostlyQueries(sample->page))
      return conflict(log, "has items and is not a query log; use a new name");
  } else {
    target->exists = true;
    target->settings = {CollectionType::kItems};
  }
  Set(&*target, Option::kIsLog, uint8_t{1});
  Status written = catalog_.Write({log, *target}, options);
  Report(log, before, *target, written, options);
  return written;
}

Result<Collections::Creation> Collections::Create(const std::string& name,
                                                  const CollectionSettings& settings,
                                                  const net::SettingValues& given,
                                                  const CallOptions& options) {
  Result<CatalogRecord> record = ReadRecord(name, options);
  if (!record.ok()) return record.status();
  const Result<net::SettingValues> implied = net::WithImpliedSettings(given, record->Shown());
  if (!implied.ok()) return implied.status();
  const net::SettingValues& values = *implied;
  const auto differs = [&](const net::Setting& setting) {
    return values.contains(setting.name) && record->Get(setting) != setting.In(values);
  };
  bool created = false;
  const auto create = [&](CatalogRecord* latest) {
    if (latest->exists) return Status::Ok();
    created = true;
    latest->Create(settings, runtime_->WallMilliseconds(), 0);
    TRIFECTA_RETURN_IF_ERROR(runtime_->view()->CheckCarries(net::VocabularyOf(values)));
    latest->Change(values, NextRevision(*latest), protocol());
    return PrepareLog(name, *latest, values, options);
  };
  if (!record->exists) {
    TRIFECTA_RETURN_IF_ERROR(Commit(name, options, create).status());
    record = catalog_.Read(name, options);  // a creation by a write may have won
    if (!record.ok()) return AfterPartStored(record.status());
  } else {
    TRIFECTA_RETURN_IF_ERROR(CheckOnQuorum(*record));
  }
  if (!record->exists) return Creation{created, {.settings = settings}};  // dropped since
  if (record->settings != settings) {
    return Status(StatusCode::kConflict,
                  StrCat("collection '", name, "' exists with another ",
                         record->settings.type != settings.type ? "type" : "half_life",
                         "; drop it first, or use another name"));
  }
  for (const net::Setting& setting : kOptionSettings) {
    // Of `withheld`, a collection with fields shows only what those hide.
    if (!differs(setting) || (&setting == &net::kWithheldSetting && values.contains("fields")))
      continue;
    return Status(StatusCode::kConflict,
                  StrCat("collection '", name, "' exists with another value of ", setting.name,
                         "; change it with PATCH (trifecta: collection set)"));
  }
  if (!created) TRIFECTA_RETURN_IF_ERROR(PrepareLog(name, *record, values, options));
  return Creation{created, *record};
}

Result<CatalogRecord> Collections::Establish(const std::string& name,
                                             const net::SettingValues& values,
                                             const CallOptions& options) {
  const auto establish = [&](CatalogRecord* latest) {
    latest->Establish(values, runtime_->WallMilliseconds(), protocol());
    return Status::Ok();
  };
  Result<CatalogRecord> record = ReadRecord(name, options);
  if (!record.ok()) return record;
  if (record->mapping().fields.empty()) record = Commit(name, options, establish);
  // Only a write ends the lease on a former record, and a commit may change nothing.
  if (record.ok()) TRIFECTA_RETURN_IF_ERROR(catalog_.Write({name, *record}, options));
  return record;
}

Status Collections::CheckCanChange(const std::string& name, const CatalogRecord& record,
                                   bool needs_items) const {
  const CollectionType type = needs_items ? CollectionType::kItems : record.settings.type;
  TRIFECTA_RETURN_IF_ERROR(ScopeOf({name, {}, type}, Access::kReadWords, {record}).status());
  TRIFECTA_RETURN_IF_ERROR(CheckOnQuorum(record));
  return CheckUnsealed(name, record);
}

Result<net::SettingValues> Collections::ValuesOf(const std::string& name,
                                                 const SettingsChange& change,
                                                 const CatalogRecord& record) const {
  TRIFECTA_RETURN_IF_ERROR(runtime_->view()->CheckCarries(net::VocabularyOf(change.values)));
  const bool needs_items = std::ranges::any_of(kOptionSettings, [&](const net::Setting& setting) {
    return change.values.contains(setting.name) && setting.applies_to == net::Setting::kItems;
  });
  TRIFECTA_RETURN_IF_ERROR(CheckCanChange(name, record, needs_items));
  if (!MeetsIfMatch(change.if_match, record)) {
    return Status(StatusCode::kPreconditionFailed,
                  StrCat("If-Match: the settings of collection '", name,
                         "' have changed, so nothing was done; read them and their ETag again"))
        .WithNothingDone();
  }
  Result<net::SettingValues> all = net::WithImpliedSettings(change.values, record.Shown());
  if (all.ok()) TRIFECTA_RETURN_IF_ERROR(NoteOwnPaths(change.values, record, &*all));
  return all;
}

Result<CatalogRecord> Collections::Change(const std::string& name, const SettingsChange& change,
                                          const CallOptions& options) {
  const auto values_for = [&](const CatalogRecord& record) -> Result<net::SettingValues> {
    if (change.values.empty()) TRIFECTA_RETURN_IF_ERROR(CheckCanChange(name, record, true));
    return ValuesOf(name, change, record);
  };
  return ChangeBy(name, values_for, options);
}

Result<CatalogRecord> Collections::ChangeBy(const std::string& name, const ValuesFor& values_for,
                                            const CallOptions& options) {
  const bool has_leases = !catalog_.IsOnlyMember();
  std::optional<net::SettingValues> deferred;
  const auto first_step = [&](const CatalogRecord& record) -> Result<net::SettingValues> {
    deferred.reset();
    Result<net::SettingValues> values = values_for(record);
    if (!values.ok() || !has_leases) return values;
    const auto precautions = replication::PrecautionsFor(record, net::kFieldsSetting.In(*values));
    if (!precautions) return values;
    // A change that is refused must have no effect.
    TRIFECTA_RETURN_IF_ERROR(CheckIdsStay(name, record, net::kFieldsSetting.In(*values), options));
    TRIFECTA_RETURN_IF_ERROR(PrepareLog(name, record, *values, options));
    deferred = std::move(*values);
    return *precautions;
  };
  Result<CatalogRecord> changed = ChangeAtOnce(name, first_step, options);
  if (!changed.ok() || !deferred) return changed;

  // What has begun is completed even if the client leaves, and the wait does not count as its time.
  CallOptions later = options;
  later.client = nullptr;
  if (later.deadline != std::chrono::steady_clock::time_point::max())
    later.deadline += std::chrono::milliseconds(replication::kCatalogLeaseWait);
  AwaitLeases();
  const auto second_step = [&](const CatalogRecord& record) -> Result<net::SettingValues> {
    // The precautions must not pass for another's change.
    Result<net::SettingValues> values =
        record.SettingsTag() == changed->SettingsTag() ? *deferred : values_for(record);
    if (!values.ok()) return values;
    // The request cannot release what the precautions have begun to withhold.
    if (const auto named = values->find(net::kWithheldSetting.name);
        named != values->end() && JsonMember(named->second, kEditsName).empty())
      named->second = UnitedWithheld(named->second, changed->Get(net::kWithheldSetting));
    return values;
  };
  return ChangeAtOnce(name, second_step, later);
}

Result<CatalogRecord> Collections::ChangeAtOnce(const std::string& name,
                                                const ValuesFor& values_for,
                                                const CallOptions& options) {
  Result<CatalogRecord> changed = Commit(name, options, [&](CatalogRecord* record) {
    const Result<net::SettingValues> values = values_for(*record);
    if (!values.ok()) return values.status();
    TRIFECTA_RETURN_IF_ERROR(CheckCanChange(name, *record, false));
    TRIFECTA_RETURN_IF_ERROR(CheckIdsStay(name, *record, net::kFieldsSetting.In(*values), options));
    TRIFECTA_RETURN_IF_ERROR(PrepareLog(name, *record, *values, options));
    record->Change(*values, NextRevision(*record), protocol());
    return Status::Ok();
  });
  if (changed.ok()) TRIFECTA_RETURN_IF_ERROR(ConfirmUnsealed(name, *changed, options));
  return changed;
}

Status Collections::CheckIdsStay(const std::string& name, const CatalogRecord& record,
                                 std::string_view fields, const CallOptions& options) {
  const std::vector<std::string> stored = KeyFieldsOf(record.Get(net::kFieldsSetting));
  const bool derives = Rederives(fields) || (protocol() > net::kProtocolFloor && !fields.empty() &&
                                             record.mapping().Parse()->has_records());
  if (!derives || stored.empty() || std::ranges::equal(stored, KeyFieldsOf(fields), IsSameName))
    return Status::Ok();
  const Result<uint64_t> count = coordinator_->Count(LeadOfWords(name, record.generation), options);
  if (!count.ok() || *count == 0) return count.status().WithNothingDone();
  return {StatusCode::kConflict,
          StrCat("the ids come from '", StrJoin(stored, "' and '"),
                 "', and stored items keep theirs; keep that as \"id\", or save 'trifecta dump "
                 "--records' and load it with --replace and --id-field, after which pins and "
                 "blocks still have the old ids")};
}

Status Collections::ReplaceRules(const std::string& name, const net::RuleList& list,
                                 const storage::Rules& rules, const CallOptions& options) {
  while (true) {
    const Result<CatalogRecord> record = ReadRecord(name, options);
    Status stored = record.ok() ? StoreRules(name, *record, list, rules, options) : record.status();
    if (stored.code() != StatusCode::kPreconditionFailed) return stored;
  }
}

Status Collections::EditRules(const std::string& name, const net::RuleList& list,
                              const std::function<void(net::RuleGroups* groups)>& edit,
                              const CallOptions& options) {
  while (true) {
    const Result<CatalogRecord> record = ReadRecord(name, options);
    Result<RulesPtr> rules =
        record.ok() ? AwaitRules(name, *record, list, options) : record.status();
    if (!rules.ok()) return rules.status();
    net::RuleGroups groups = *rules ? (*rules)->groups() : net::RuleGroups();
    edit(&groups);
    rules = replication::CompileRules(list, std::move(groups));
    Status stored = rules.ok() ? StoreRules(name, *record, list, **rules, options) : rules.status();
    if (stored.code() != StatusCode::kPreconditionFailed) return stored;
  }
}

Status Collections::StoreRules(const std::string& name, const CatalogRecord& record,
                               const net::RuleList& list, const storage::Rules& rules,
                               const CallOptions& options) {
  TRIFECTA_RETURN_IF_ERROR(CheckCanChange(name, record, true));
  TRIFECTA_RETURN_IF_ERROR(runtime_->view()->CheckCarries({.rule_lists = list.index + 1}));
  const std::vector<Value> chunks = replication::EncodeChunks(rules);
  const Option option = OptionOf(list);
  CatalogRecord changed = record;
  Set(&changed, option, static_cast<uint8_t>(chunks.size()));
  const OptionState revision = changed.Get(option);
  TRIFECTA_RETURN_IF_ERROR(rules_[list.index].Write(name, revision, chunks, options));
  const Result<CatalogRecord> stored = Commit(name, options, [&](CatalogRecord* latest) {
    if (latest->stored(option) == revision) return Status::Ok();
    TRIFECTA_RETURN_IF_ERROR(CheckCanChange(name, *latest, true));
    if (latest->origin != record.origin || latest->stored(option) != record.stored(option))
      return Status(StatusCode::kPreconditionFailed, "the rules have changed");
    latest->options[static_cast<size_t>(option)] = revision;
    return Status::Ok();
  });
  if (!stored.ok()) return stored.status();
  rules_[list.index].DeleteBefore(name, revision, options);
  return ConfirmUnsealed(name, *stored, options);
}

Result<RulesPtr> Collections::ReadRules(const std::string& name, const net::RuleList& list,
                                        const CallOptions& options) {
  const Result<Scope> scope =
      ResolveAndWait({name, {}, CollectionType::kItems}, Access::kReadWords, options);
  return scope.ok() ? AwaitRules(name, scope->record, list, options) : scope.status();
}

Result<RulesPtr> Collections::AwaitRules(const std::string& name, const CatalogRecord& record,
                                         const net::RuleList& list, const CallOptions& options) {
  return runtime_->Await<Result<RulesPtr>>([&](RuleStore::OnRules done) {
    rules_[list.index].Get(name, record.Get(OptionOf(list)), options.DeadlineMillis(),
                           std::move(done));
  });
}

Status Collections::ReadOptions(std::span<replication::NamedRecord> records,
                                const CallOptions& options) {
  if (records.empty()) return Status::Ok();
  std::vector<std::string> keys;
  for (const auto& [name, record] : records) replication::AppendCatalogKeys(name, &keys);
  const auto states =
      coordinator_->States(std::vector<std::string_view>(keys.begin(), keys.end()), options);
  if (!states.ok()) return states.status();
  std::span<const Lookup> rest = *states;
  for (auto& [name, record] : records) {
    const auto whole = replication::DecodeRecord(rest.first(1 + replication::kOptionCount));
    if (!whole.ok()) return whole.status();
    record.options = whole->options;
    rest = rest.subspan(1 + replication::kOptionCount);
  }
  return Status::Ok();
}

Result<std::vector<replication::NamedRecord>> Collections::List(std::string_view prefix,
                                                                std::string_view after,
                                                                size_t limit,
                                                                const CallOptions& options) {
  std::vector<replication::NamedRecord> found;
  storage::SearchPlan request{
      .prefix = replication::CatalogKey(prefix), .limit = limit, .values = true};
  request.after.key = std::max(replication::CatalogKey(after), PrefixEnd(kOptionsPrefix));
  while (true) {
    const Result<SearchResult> result = coordinator_->SearchAndWait(request, options);
    if (!result.ok()) return result.status();
    const storage::Page& page = result->page;
    for (size_t i = 0; i < page.size() && found.size() < limit; ++i) {
      const Result<CatalogRecord> record = replication::DecodeRecord(Lookup(page.state(i)));
      if (!record.ok()) return record.status();
      if (record->exists) found.push_back({std::string(TextOf(page.word(i))), *record});
    }
    if (found.size() == limit || !request.HasMoreAfter(page)) break;
    // Dropped collections keep their records, and there may be many.
    request.after.key = page.word(page.size() - 1);
    request.limit = kPageEntriesMax;
  }
  TRIFECTA_RETURN_IF_ERROR(ReadOptions(found, options));
  return found;
}

// Settings are kept, because a concurrent publish can undo the drop, and must not then show what
// they hide.
Result<bool> Collections::Drop(const std::string& name, const CallOptions& options) {
  const Result<CatalogRecord> record = ReadRecord(name, options);
  if (!record.ok()) return record.status();
  const CatalogRecord dropped = Dropped(*record);
  const Status written = catalog_.Write({name, dropped}, options);
  Report(name, *record, dropped, written, options);
  if (!written.ok()) return written;
  DeleteRules(name, *record, options);
  return record->exists;
}

CatalogRecord Collections::Dropped(const CatalogRecord& record) const {
  CatalogRecord dropped{replication::NextGeneration(record.generation, runtime_->WallMilliseconds(),
                                                    runtime_->RandomBits())};
  dropped.origin = dropped.generation;
  return dropped;
}

void Collections::DeleteRules(const std::string& name, const CatalogRecord& record,
                              const CallOptions& options) {
  for (const net::RuleList& list : net::kRuleLists) {
    if (record.stored(OptionOf(list)).revision == 0) continue;
    // A publish can undo the drop, so chunks may go only once they have a successor.
    CatalogRecord emptied = record;
    Set(&emptied, OptionOf(list), 0);
    if (catalog_.Write({name, emptied}, options).ok()) {
      rules_[list.index].DeleteBefore(name, emptied.stored(OptionOf(list)), options);
    }
  }
}

}  // namespace trifecta::daemon
