#include "daemon/cluster/former_words.h"

#include <algorithm>
#include <chrono>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "daemon/cluster/former_folder.h"
#include "daemon/cluster/own_status.h"
#include "daemon/repair/entry_write.h"
#include "daemon/replication/range_reader.h"
#include "daemon/replication/states_operation.h"
#include "storage/base/file_names.h"
#include "storage/base/text.h"

namespace trifecta::daemon {
namespace {

constexpr std::chrono::milliseconds kGiveRetry{200};

}  // namespace

FormerWords::FormerWords(Parts parts) : parts_(std::move(parts)) {
  thread_ = std::thread(&FormerWords::Run, this);
}

FormerWords::~FormerWords() { Stop(); }

void FormerWords::Stop() {
  {
    MutexLock lock(&mutex_);
    stopping_ = true;
    changed_.NotifyAll();
  }
  if (thread_.joinable()) thread_.join();
}

void FormerWords::Run() {
  const Status given = GiveAll();
  if (!stopping_) parts_.on_end(given);
}

Status FormerWords::GiveAll() {
  const std::string folder = PathIn(parts_.data_dir, kFormerFolderName);
  const auto explain = [&folder](const Status& status) {
    return Status(status.code(),
                  StrCat("cannot read the words that this node had before it joined the cluster: ",
                         status.message(), "; to continue without them, move ", folder, " aside"));
  };
  storage::StoreOptions options;
  options.folder = folder;
  options.logger = parts_.logger;
  options.background = false;  // it is only read
  Result<std::unique_ptr<storage::Store>> store = storage::Store::Open(options);
  if (!store.ok()) return explain(store.status());
  const Result<StoredEntries> stored = CountStoredEntries(**store);
  if (!stored.ok()) return explain(stored.status());
  // The same at each start: what the cluster's clients have done since then counts.
  const uint64_t time = FormerTime(parts_.data_dir);
  if (time == 0) {
    return explain({StatusCode::kDataDamaged, "its 'contact' file has no timestamp"});
  }
  const Version version{time << 16, 0};
  size_t added = 0;
  storage::Page page;
  WordRange rest;
  for (bool end = false; !end; rest.low = Behind(page.word(page.size() - 1))) {
    const Status read =
        replication::ReadRange(**store, rest, replication::kEntryWriteMax, &page, &end);
    if (!read.ok()) return explain(read);
    if (page.empty()) break;
    added += Give(**store, page, version);
    if (stopping_) return Status::Ok();
  }
  store->reset();
  TRIFECTA_RETURN_IF_ERROR(RemoveFormer(parts_.data_dir));
  parts_.logger->Info(StrCat("merge complete: the cluster has the ", stored->words + stored->items,
                             " words that this node had before it joined; ", added,
                             " of them were new to the cluster"));
  return Status::Ok();
}

size_t FormerWords::Give(const storage::Store& store, const storage::Page& page, Version version) {
  std::string told;
  MutexLock lock(&mutex_);
  while (!stopping_) {
    lock.Unlock();
    size_t added = 0;
    storage::Page entries;
    Status given = parts_.coordinator->CheckCarries();
    if (given.ok()) given = Translate(store, page, &entries);
    if (given.ok()) given = AddMissing(entries, version, &added);
    lock.Lock();
    if (stopping_ || given.ok()) return added;
    if (std::exchange(told, given.message()) != given.message()) {
      parts_.logger->Warning(
          StrCat("cannot yet import the words that this node had before it joined the cluster: ",
                 given.message()));
    }
    changed_.WaitFor(&mutex_, kGiveRetry);
  }
  return 0;
}

Result<std::optional<std::string>> FormerWords::LeadInCluster(const storage::Store& store,
                                                              const CollectionKey& key) const {
  const auto record = replication::StoredRecord(store, key.name);
  if (!record.ok()) return record.status();
  if (!record->exists || record->generation != key.generation) return std::optional<std::string>();
  const Result<Scope> scope = parts_.coordinator->collections().ResolveAndWait(
      {std::string(key.name), {}, record->settings.type}, Access::kAddWords, {});
  if (!scope.ok()) return scope.status();
  return std::optional(key.is_block_list ? LeadOfBlocks(scope->lead) : scope->lead);
}

Status FormerWords::ImportSettings(const storage::Store& store, const std::string& name) const {
  const auto former = replication::StoredRecord(store, name);
  if (!former.ok() || !former->exists) return former.status();
  Collections& collections = parts_.coordinator->collections();
  const Status created = collections.Create(name, former->settings, {}, {}).status();
  if (created.code() != StatusCode::kConflict) TRIFECTA_RETURN_IF_ERROR(created);
  const auto current = collections.ReadRecord(name, {});
  if (!current.ok()) return current.status();
  net::SettingValues values = net::ChangeableSettings(former->Shown());
  for (const net::Setting& setting : replication::kOptionSettings) {
    if (!current->Takes(setting) || current->Get(replication::OptionOf(setting)).revision != 0)
      values.erase(std::string(setting.name));
  }
  // New fields would get whole strings.
  if (values.contains(net::kFieldsSetting.name))
    values.emplace(net::kTagStringsSetting.name, former->Get(net::kTagStringsSetting));
  const auto warn = [&](std::string_view what, const Status& status) {
    parts_.logger->Warning(
        StrCat("cannot import the ", what, " of collection '", name, "': ", status.message()));
  };
  for (const auto& value : values) {
    const Status changed = collections.Change(name, {net::SettingValues{value}}, {}).status();
    if (changed.code() != StatusCode::kConflict && changed.code() != StatusCode::kInvalidCollection)
      TRIFECTA_RETURN_IF_ERROR(changed);
    if (!changed.ok()) warn(value.first, changed);
  }
  for (const net::RuleList& list : net::kRuleLists) {
    const Option option = replication::OptionOf(list);
    if (!current->has_items() || former->Get(option).value == 0 ||
        current->Get(option).revision != 0)
      continue;
    const Result<RulesPtr> rules = StoredRules(store, name, list, former->Get(option));
    if (rules.ok()) {
      TRIFECTA_RETURN_IF_ERROR(collections.ReplaceRules(name, list, **rules, {}));
    } else {
      warn(list.name, rules.status());
    }
  }
  return Status::Ok();
}

Status FormerWords::Translate(const storage::Store& store, const storage::Page& page,
                              storage::Page* entries) const {
  std::string_view former_lead;
  std::optional<std::string> lead;  // that `former_lead` becomes
  for (size_t i = 0; i < page.size(); ++i) {
    const Entry entry = page.entry(i);
    if (entry.tombstone && !entry.blocked) continue;
    if (entry.word.starts_with(kOptionsPrefix) || entry.word.starts_with(kSynonymsLead)) continue;
    if (entry.word.starts_with(kCatalogLead)) {
      TRIFECTA_RETURN_IF_ERROR(ImportSettings(store, std::string(TextOf(entry.word))));
    } else if (const std::optional<CollectionKey> key = ParseCollectionKey(entry.word)) {
      if (std::exchange(former_lead, LeadOf(page.word(i))) != LeadOf(entry.word)) {
        Result<std::optional<std::string>> found = LeadInCluster(store, *key);
        if (!found.ok()) return found.status();
        lead = std::move(*found);
      }
      if (lead) entries->Add({StrCat(*lead, key->text), entry});
    } else {
      entries->Add(entry);
    }
  }
  return Status::Ok();
}

Status FormerWords::AddMissing(const storage::Page& page, Version version, size_t* added) const {
  std::vector<std::string_view> words;
  for (size_t i = 0; i < page.size(); ++i) words.push_back(page.word(i));
  const Status stops(StatusCode::kUnavailable, "node is shutting down");
  std::vector<Lookup> states;
  TRIFECTA_RETURN_IF_ERROR(replication::ReadStates(
      words, Consistency::kQuorum, NowMillis() + replication::kEntryWritePatience,
      [this](const auto& read) {
        parts_.runner->RunToEnd(read);
        return CheckAnswered(*read);
      },
      &states));
  storage::Page missing;
  for (size_t i = 0; i < page.size(); ++i) {
    if (states[i].live() || states[i].blocked) continue;
    const WordState& state = page.state(i);
    const uint64_t weight = state.weight_version != Version() ? state.weight : kNoWeight;
    missing.Add({words[i], state.blocked ? WordState::Blocked(version)
                                         : WordState::Added(version, weight, state.value)});
  }
  *added = missing.size();
  if (missing.empty()) return Status::Ok();
  const auto write = std::make_shared<replication::EntryWrite>(&missing);
  parts_.runner->RunToEnd(write);
  return write->done() ? write->status() : stops;
}

}  // namespace trifecta::daemon
