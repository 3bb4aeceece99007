// Changes to the catalog. Names are resolved in collection_scopes.cc.
#include "daemon/coordinator/collections.h"

#include <algorithm>
#include <utility>

#include "daemon/coordinator/block_list.h"
#include "daemon/coordinator/publish_intent.h"
#include "net/result_kind.h"
#include "storage/base/group_id.h"
#include "storage/base/item.h"
#include "storage/base/limits.h"
#include "storage/base/text.h"
#include "storage/base/word.h"
#include "storage/query/item_query.h"

namespace trifecta::daemon {
namespace {

using replication::kOptionSettings;
using replication::OptionOf;

// Release 0.3.0 finds no word in such a member, and then cannot load any of the synonyms.
bool HasOnlySigns(std::string member) {
  for (const std::string_view sign : {"&", "＆", "×"}) {
    for (size_t at = member.find(sign); at != std::string::npos; at = member.find(sign, at))
      member.replace(at, sign.size(), " ");
  }
  return (*storage::ItemQuery::Parse(member, {}, storage::RelevanceOptions()))->relevance_terms() ==
         0;
}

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

Generation GenerationAfter(const CatalogRecord& record, CatalogRuntime* runtime) {
  return replication::NextGeneration(record.generation, runtime->WallMilliseconds(),
                                     runtime->RandomBits());
}

}  // namespace

void Collections::AfterLeases(std::function<void()> done) {
  if (catalog_.IsOnlyMember()) return done();
  runtime_->AfterLeaseWait(std::move(done));
}

Result<CatalogRecord> Collections::ReadRecord(const std::string& name, const CallOptions& options) {
  TRIFECTA_RETURN_IF_ERROR(coordinator_->CheckHasCollections());
  TRIFECTA_RETURN_IF_ERROR(options.CheckTime(runtime_->Monotonic()));
  return catalog_.Read(name, options);
}

Status Collections::CheckCanStore(const net::Setting& setting, std::string_view text) const {
  const net::ProtocolVersion needed = setting.ProtocolOf(text);
  return CheckProtocol(needed, needed > setting.protocol
                                   ? StrCat("these ", setting.name)
                                   : StrCat("settings such as ", setting.name));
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
  return catalog_.Write({log, *target}, options);
}

Result<Collections::Creation> Collections::Create(const std::string& name,
                                                  const CollectionSettings& settings,
                                                  const net::SettingValues& given,
                                                  const CallOptions& options) {
  Result<CatalogRecord> record = ReadRecord(name, options);
  if (!record.ok()) return record.status();
  const Result<net::SettingValues> implied =
      net::WithImpliedSettings(given, record->Shown(), runtime_->view()->ring->protocol);
  if (!implied.ok()) return implied.status();
  const net::SettingValues& values = *implied;
  const auto differs = [&](const net::Setting& setting) {
    return values.contains(setting.name) && record->Get(setting) != setting.In(values);
  };
  const bool created = !record->exists;
  if (created) {
    record->Create(settings, runtime_->view()->ring->protocol, runtime_->WallMilliseconds(), 0);
    for (const net::Setting& setting : kOptionSettings) {
      if (!differs(setting)) continue;
      TRIFECTA_RETURN_IF_ERROR(CheckCanStore(setting, setting.In(values)));
      Set(&*record, setting, setting.In(values));
    }
    TRIFECTA_RETURN_IF_ERROR(PrepareLog(name, *record, values, options));
    TRIFECTA_RETURN_IF_ERROR(catalog_.Write({name, *record}, options));
    record = catalog_.Read(name, options);  // a concurrent creation may have won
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
    if (!differs(setting)) continue;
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
  TRIFECTA_RETURN_IF_ERROR(CheckProtocol(net::kMappingProtocol, "new indexes"));
  Result<CatalogRecord> record = ReadRecord(name, options);
  if (!record.ok()) return record;
  record->Establish(values, runtime_->WallMilliseconds());
  TRIFECTA_RETURN_IF_ERROR(catalog_.Write({name, *record}, options));
  return record;
}

Result<CatalogRecord> Collections::ReadForChange(const std::string& name, bool needs_items,
                                                 const CallOptions& options) {
  TRIFECTA_RETURN_IF_ERROR(CheckProtocol(net::kRelevanceProtocol, "changes of settings"));
  Result<CatalogRecord> record = ReadRecord(name, options);
  if (!record.ok()) return record;
  const CollectionType type = needs_items ? CollectionType::kItems : record->settings.type;
  const Result<Scope> scope = ScopeOf({name, {}, type}, Access::kChangeWords, {*record});
  if (scope.ok()) return record;
  return scope.status();
}

Result<CatalogRecord> Collections::Change(const std::string& name, const net::SettingValues& values,
                                          const CallOptions& options) {
  bool needs_items = values.empty();
  for (const net::Setting& setting : kOptionSettings) {
    if (!values.contains(setting.name)) continue;
    TRIFECTA_RETURN_IF_ERROR(CheckCanStore(setting, setting.In(values)));
    needs_items |= setting.applies_to == net::Setting::kItems;
  }
  Result<CatalogRecord> record = ReadForChange(name, needs_items, options);
  if (!record.ok()) return record;
  const Result<net::SettingValues> all =
      net::WithImpliedSettings(values, record->Shown(), runtime_->view()->ring->protocol);
  if (!all.ok()) return all.status();
  TRIFECTA_RETURN_IF_ERROR(CheckIdsStay(name, *record, net::kFieldsSetting.In(*all), options));
  TRIFECTA_RETURN_IF_ERROR(PrepareLog(name, *record, values, options));
  const uint64_t revision = record->mapping().revision;
  for (const net::Setting& setting : kOptionSettings) {
    if (!all->contains(setting.name)) continue;
    // A new revision of these two makes every item stale, so it exceeds both of their former ones.
    const bool is_mapping =
        &setting == &net::kFieldsSetting || &setting == &net::kTagStringsSetting;
    if (is_mapping && record->Get(setting) == setting.In(*all)) continue;
    Generation& own = record->options[static_cast<size_t>(OptionOf(setting))].revision;
    if (is_mapping) own = std::max(own, revision);
    Set(&*record, setting, setting.In(*all));
  }
  TRIFECTA_RETURN_IF_ERROR(catalog_.Write({name, *record}, options));
  if (record->mapping().revision != revision) ++mapping_changes_;
  TRIFECTA_RETURN_IF_ERROR(ConfirmUnsealed(name, *record, options));
  return record;
}

Status Collections::CheckIdsStay(const std::string& name, const CatalogRecord& record,
                                 std::string_view fields, const CallOptions& options) {
  const std::vector<std::string> stored = net::KeyFieldsOf(record.Get(net::kFieldsSetting));
  if (!net::Rederives(fields) || stored.empty() ||
      std::ranges::equal(stored, net::KeyFieldsOf(fields), net::IsSameName))
    return Status::Ok();
  const Result<uint64_t> count = coordinator_->Count(LeadOfWords(name, record.generation), options);
  if (!count.ok() || *count == 0) return count.status().WithNothingDone();
  return {StatusCode::kConflict,
          StrCat("the ids come from '", StrJoin(stored, "' and '"),
                 "', and rederive cannot change them; keep that as \"id\", or save 'trifecta dump "
                 "--records' and load it with --replace and --id-field, after which pins and "
                 "blocks still have the old ids")};
}

Status Collections::ReplaceRules(const std::string& name, const net::RuleList& list,
                                 const storage::Rules& rules, const CallOptions& options) {
  TRIFECTA_RETURN_IF_ERROR(CheckProtocol(list.protocol, list.name));
  Result<CatalogRecord> record = ReadForChange(name, true, options);
  if (!record.ok()) return record.status();
  for (const std::vector<std::string>& group : rules.groups()) {
    if (HasId(group))
      TRIFECTA_RETURN_IF_ERROR(CheckProtocol(net::kMappingProtocol, "ids of synonyms"));
    if (list == net::kSynonymList && std::ranges::any_of(group, HasOnlySigns))
      TRIFECTA_RETURN_IF_ERROR(CheckProtocol(net::kLanguageProtocol, "signs as synonyms"));
  }
  const std::vector<Value> chunks = replication::EncodeChunks(rules);
  Set(&*record, OptionOf(list), static_cast<uint8_t>(chunks.size()));
  const OptionState revision = record->Get(OptionOf(list));
  TRIFECTA_RETURN_IF_ERROR(rules_[list.index].Write(name, revision, chunks, options));
  TRIFECTA_RETURN_IF_ERROR(catalog_.Write({name, *record}, options));
  rules_[list.index].DeleteBefore(name, revision, options);
  return ConfirmUnsealed(name, *record, options);
}

Result<RulesPtr> Collections::ReadRules(const std::string& name, const net::RuleList& list,
                                        const CallOptions& options) {
  const Result<Scope> scope =
      ResolveAndWait({name, {}, CollectionType::kItems}, Access::kReadWords, options);
  if (!scope.ok()) return scope.status();
  Result<RulesPtr> rules = RulesPtr();
  runtime_->Wait([&](CatalogRuntime::Task wake) {
    rules_[list.index].Get(name, scope->record.Get(OptionOf(list)), options.DeadlineMillis(),
                           [&rules, wake = std::move(wake)](const Result<RulesPtr>& read) {
                             rules = read;
                             wake();
                           });
  });
  return rules;
}

Status Collections::ReadOptions(std::span<replication::NamedRecord> records,
                                const CallOptions& options) {
  const auto has_options = [](const CatalogRecord& record) {
    return std::ranges::any_of(kOptionSettings, [&](const auto& one) { return record.Takes(one); });
  };
  std::vector<std::string> keys;
  for (const auto& [name, record] : records) {
    if (has_options(record)) replication::AppendCatalogKeys(name, true, &keys);
  }
  if (keys.empty() || !runtime_->view()->HasRelevance()) return Status::Ok();
  const auto states =
      coordinator_->States(std::vector<std::string_view>(keys.begin(), keys.end()), options);
  if (!states.ok()) return states.status();
  std::span<const Lookup> rest = *states;
  for (auto& [name, record] : records) {
    if (!has_options(record)) continue;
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
  TRIFECTA_RETURN_IF_ERROR(coordinator_->CheckHasCollections());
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
    if (found.size() == limit || page.size() < request.limit) break;
    // Dropped collections keep their records, and there may be many.
    request.after.key = page.word(page.size() - 1);
    request.limit = kPageEntriesMax;
  }
  TRIFECTA_RETURN_IF_ERROR(ReadOptions(found, options));
  return found;
}

Result<bool> Collections::Drop(const std::string& name, const CallOptions& options) {
  const Result<CatalogRecord> record = ReadRecord(name, options);
  if (!record.ok()) return record.status();
  TRIFECTA_RETURN_IF_ERROR(DropRecord(name, *record, false, options));
  return record->exists;
}

Status Collections::Retire(const std::string& name, Generation origin, const CallOptions& options) {
  const Result<CatalogRecord> record = ReadRecord(name, options);
  if (!record.ok() || record->origin != origin) return record.status();
  return DropRecord(name, *record, true, options);
}

// Settings are otherwise kept, because a concurrent publish can undo the drop, and must not then
// show what they hide.
Status Collections::DropRecord(const std::string& name, const CatalogRecord& record,
                               bool erases_settings, const CallOptions& options) {
  CatalogRecord dropped{GenerationAfter(record, runtime_)};
  if (record.origin != 0 || runtime_->view()->HasRelevance()) dropped.origin = dropped.generation;
  for (size_t i = 0; erases_settings && i < kOptionSettings.size(); ++i) {
    const OptionState& state = record.options[i];
    if (!state.text.empty()) dropped.options[i] = {state.origin, state.revision + 1};
  }
  TRIFECTA_RETURN_IF_ERROR(catalog_.Write({name, dropped}, options));
  for (const net::RuleList& list : net::kRuleLists) {
    if (record.stored(OptionOf(list)).revision == 0) continue;
    // For the same reason, chunks may go only once they have a successor.
    CatalogRecord emptied = record;
    Set(&emptied, OptionOf(list), 0);
    if (catalog_.Write({name, emptied}, options).ok()) {
      rules_[list.index].DeleteBefore(name, emptied.stored(OptionOf(list)), options);
    }
  }
  return Status::Ok();
}

Result<Generation> Collections::NewGeneration(const std::string& name, const CallOptions& options) {
  const Result<CatalogRecord> record = ReadRecord(name, options);
  if (!record.ok()) return record.status();
  return GenerationAfter(*record, runtime_);
}

Result<PublishIntent> Collections::ReadIntent(const std::string& name, const CallOptions& options) {
  const std::string key = PublishIntent::Key(name);
  const std::string_view view = key;
  const auto states = coordinator_->States({&view, 1}, options);
  if (!states.ok()) return states.status();
  return PublishIntent::Decode(states->front());
}

Result<CopyProgress> Collections::ReadCopy(const std::string& name, const CallOptions& options) {
  if (runtime_->view()->ring->protocol < net::kMappingProtocol) return CopyProgress();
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
  const Result<uint64_t> hidden =
      *count < expected ? BlockList(coordinator_, lead, options).CountCopiesOf(current_lead) : 0;
  if (!hidden.ok()) return hidden.status().WithNothingDone();
  if (*count <= expected && *count + *hidden >= expected) return Status::Ok();
  return {StatusCode::kConflict, StrCat("the generation's word count is ", *count, " instead of ",
                                        expected, "; nothing was published")};
}

Result<CatalogRecord> Collections::CarryBlocks(const std::string& name, PublishIntent intent,
                                               const CallOptions& options) {
  const std::string key = PublishIntent::Key(name);
  const Entry entry(key, intent.Encode());
  TRIFECTA_RETURN_IF_ERROR(runtime_->WriteEntries({&entry, 1}, options.DeadlineMillis()));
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
    Status copied = blocks.CopyFrom(
        LeadOfWords(name, record->generation), intent.version(), [&](std::span<const Entry> flags) {
          TRIFECTA_RETURN_IF_ERROR(confirm());
          return runtime_->WriteEntries(flags, options.DeadlineMillis());
        });
    if (copied.ok()) copied = confirm();
    if (copied.ok()) break;
    if (copied.code() != StatusCode::kStaleGeneration) return AfterPartStored(copied);
  }
  return record;
}

Result<CatalogRecord> Collections::CompletePublish(const std::string& name,
                                                   const PublishIntent& intent,
                                                   const CallOptions& options,
                                                   const CopyProgress* copy) {
  Result<CatalogRecord> record = CarryBlocks(name, intent, options);
  if (!record.ok() || record->generation > intent.generation) return record;
  CatalogRecord published{intent.generation, true, record->settings, record->origin};
  if (!record->exists) {
    // Items may have been loaded under the lease of a record that a drop has since replaced.
    const Result<SearchResult> first = coordinator_->SearchAndWait(
        {.prefix = LeadOfWords(name, intent.generation), .limit = 1, .values = true}, options);
    if (!first.ok()) return first.status();
    if (!first->page.empty() && IsItemBody(first->page.state(0).value.bytes())) {
      published.options = record->options;
      published.Create({CollectionType::kItems, HalfLifeOf(first->page.state(0).value.bytes())},
                       runtime_->view()->ring->protocol, runtime_->WallMilliseconds(), 0);
    }
  }
  const Result<CopyProgress> last = copy != nullptr ? *copy : ReadCopy(name, options);
  if (!last.ok()) return last.status();
  if (last->generation == intent.generation && record->exists) {
    published.options = record->options;
    last->ApplyTo(&published);
  }
  TRIFECTA_RETURN_IF_ERROR(AfterPartStored(catalog_.Write({name, published}, options)));
  return catalog_.Read(name, options);  // a concurrent drop or publish may have won
}

Status Collections::Publish(const std::string& name, Generation generation,
                            std::optional<uint64_t> expected, const CallOptions& options,
                            const CopyProgress* copy) {
  TRIFECTA_RETURN_IF_ERROR(CheckProtocol(net::kUpdateProtocol, "publishes"));
  const Result<CatalogRecord> record = ReadRecord(name, options);
  if (!record.ok()) return record.status();
  if (record->generation > generation) return StaleGeneration(name);
  TRIFECTA_RETURN_IF_ERROR(CheckUnsealed(name, *record));
  Result<PublishIntent> intent = ReadIntent(name, options);
  if (!intent.ok()) return intent.status().WithNothingDone();
  if (intent->generation != generation) {
    if (expected && record->generation < generation) {
      TRIFECTA_RETURN_IF_ERROR(CheckCount(LeadOfWords(name, generation),
                                          LeadOfWords(name, record->generation), *expected,
                                          options));
    }
    const replication::ViewPtr view = runtime_->view();
    intent = PublishIntent{generation, std::max(runtime_->WallMilliseconds(),
                                                Version{view->ring->horizon}.milliseconds() + 1)};
  }
  const Result<CatalogRecord> latest = CompletePublish(name, *intent, options, copy);
  if (!latest.ok())
    return latest.status().nothing_done() ? AfterPartStored(latest.status()) : latest.status();
  if (latest->generation != generation) return StaleGeneration(name);
  return OutcomeOfWrite(name, record->origin, *latest);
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
    if (intent->generation <= scope.generation) return Status::Ok();
    const Result<CatalogRecord> record = CompletePublish(scope.name, *intent, quorum);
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
