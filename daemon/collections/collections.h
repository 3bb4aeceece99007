// Named collections as clients see them: resolves a name to the lead of its keys, and creates,
// lists, drops and publishes collections. The default collection has the empty name and the empty
// lead, and never needs the catalog.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/catalog/schema.h"
#include "daemon/catalog/stale_items.h"
#include "daemon/collections/catalog_client.h"
#include "daemon/collections/collection_counters.h"
#include "daemon/collections/copy_progress.h"
#include "daemon/collections/key_space.h"
#include "daemon/collections/rule_store.h"
#include "net/protocol_version.h"
#include "storage/query/blocked_terms.h"
#include "storage/query/pins.h"
#include "storage/query/synonyms.h"

namespace trifecta::daemon {

using replication::CollectionSettings;
using replication::CollectionType;
using replication::Option;
using replication::Schema;

struct PublishIntent;

// What a request names.
struct CollectionRef {
  std::string name{};                            // valid, or empty for the default collection
  std::optional<Generation> generation{};        // none: the published one
  CollectionType type = CollectionType::kWords;  // what the route applies to
};

enum class Access {
  kInspect,      // a collection of any type that exists
  kReadWords,    // a collection of the named type that exists
  kChangeWords,  // the same, but never by a record whose lease has expired
  kAddWords,     // the same, and creates it
};

constexpr Access AccessFor(MutationKind kind) {
  return MayCreate(kind) ? Access::kAddWords : Access::kChangeWords;
}

// One generation of a collection.
struct Scope {
  std::string name{};
  std::string lead{};
  Generation generation = 0;
  CollectionSettings settings{};
  // Nothing of the generation is purged before this time of CatalogRuntime::LeaseNow.
  replication::Millis safe_until = replication::kNever;
  bool exists = true;  // false for a hidden generation of a new name, whose type is still open
  replication::SchemaPtr schema = Schema::None();  // of `record`
  CatalogRecord record{};              // has every setting: record.Get(net::SettingNamed("clicks"))
  net::PerRuleList<RulesPtr> rules{};  // only in the scope that Collections::Search passes
  // See LeasedRecord. Never, for a generation that the request names: its load may not have ended.
  replication::Millis learned_at = 0;
  // The generation is hidden, and `record` has the fields that it is to be published with.
  bool is_temporary = false;
  net::ProtocolVersion protocol = net::kProtocolVersion;  // known like `rules`

  // Null if there are none.
  const storage::Synonyms* synonyms() const {
    return static_cast<const storage::Synonyms*>(rules[net::kSynonymList.index].get());
  }
  const storage::Pins* pins() const {
    return static_cast<const storage::Pins*>(rules[net::kPinList.index].get());
  }
  const storage::BlockedTerms* blocked_terms() const {
    return static_cast<const storage::BlockedTerms*>(rules[net::kBlockedTermList.index].get());
  }

  // Also replaces the schema, which it parses.
  void SetRecord(const CatalogRecord& other) {
    schema = std::make_shared<const Schema>(record = other);
  }

  CallOptions ForRead(CallOptions options) const {
    options.learned_at = learned_at;
    return options;
  }
  std::string KeyOf(std::string_view word) const { return lead + std::string(word); }
};

// What a client asks of a collection's settings.
struct SettingsChange {
  net::SettingValues values{};  // as net::ParseSettings returns them
  // The header If-Match: "*", or a list with a result of CatalogRecord::SettingsTag. Empty: none.
  std::string if_match{};
};

// A move renews its seal this often, and a seal that stays the same for kSealPatience is lifted.
inline constexpr replication::Millis kSealRenewal = 5'000, kSealPatience = 25'000;

// A seal that a move has set or taken over.
struct HeldSeal {
  std::string name;
  Generation origin = 0;  // of the collection
  std::string text{};     // of the option; a seal that is lifted and set again has another
  replication::Millis renewed_at = 0;
};

// Thread-safe. Must not be destroyed while a request is in progress.
class Collections {
 public:
  using OnScope = std::function<void(Result<Scope> scope)>;

  Collections(CatalogRuntime* runtime, KeySpace* coordinator)
      : runtime_(runtime),
        coordinator_(coordinator),
        catalog_(runtime),
        rules_{RuleStore(net::kSynonymList, runtime, coordinator, &catalog_),
               RuleStore(net::kPinList, runtime, coordinator, &catalog_),
               RuleStore(net::kBlockedTermList, runtime, coordinator, &catalog_)} {}

  // Never waits for another node. Calls `done` once, on any thread, possibly before returning.
  void Resolve(const CollectionRef& collection, Access access, const CallOptions& options,
               OnScope done);

  using PlanFor = std::function<Result<storage::SearchPlan>(const Scope& scope)>;

  // Resolves the collection, and runs Coordinator::Search with the plan for it. Like Read, it
  // starts over if the collection is replaced meanwhile. It also does what AwaitNewRoles does.
  void Search(CollectionRef collection, PlanFor plan_for, CallOptions options, OnFound done);

  // Calls `done` once no node trusts a record from before a change that has just returned.
  // Only then may the change be acknowledged.
  void AfterLeases(std::function<void()> done);

  // kConflict if the collection is sealed.
  static Status CheckUnsealed(std::string_view name, const CatalogRecord& record);
  // kInvalidArgument for a replica of an index of Algolia's, which has no entries.
  static Status CheckIsNoReplica(const Scope& scope);
  // Returns the callback for a write in `scope`. It passes the outcome to `done`, but as a failure
  // if the collection has been sealed meanwhile.
  OnWritten UnlessSealed(const Scope& scope, const CallOptions& options, OnWritten done);

  // See CatalogClient::RenewLeases.
  replication::Millis RenewLeases() { return catalog_.RenewLeases(); }

  // The following methods block.

  Result<Scope> ResolveAndWait(const CollectionRef& collection, Access access,
                               const CallOptions& options);
  // Extends the scope's safe time if it is over. kStaleGeneration: the generation is dead, and what
  // was read since the last success may be incomplete.
  Status Confirm(Scope* scope, const CallOptions& options);

  // Waits until all items have the roles that the plan uses. kUnavailable if that takes too long.
  Status AwaitNewRoles(const Scope& scope, const storage::SearchPlan& plan,
                       const CallOptions& options);

  // Returns `read(scope)`, which gives a Result, from one generation: it is repeated if the
  // collection is replaced meanwhile.
  template <typename ReadScope>
  auto Read(const CollectionRef& collection, Access access, const CallOptions& options,
            const ReadScope& read) -> decltype(read(Scope())) {
    while (true) {
      Result<Scope> scope = ResolveAndWait(collection, access, options);
      if (!scope.ok()) return scope.status();
      auto result = read(*scope);
      const Status confirmed = result.ok() ? Confirm(&*scope, options) : Status::Ok();
      if (confirmed.ok()) return result;
      if (confirmed.code() != StatusCode::kStaleGeneration) return confirmed;
    }
  }

  struct Creation {
    bool created = false;
    CatalogRecord record;
  };
  // kConflict: it exists with other settings, or with other `values`. An option that is not among
  // them never conflicts.
  Result<Creation> Create(const std::string& name, const CollectionSettings& settings,
                          const net::SettingValues& values, const CallOptions& options);
  // Stores the result of CatalogRecord::Establish.
  Result<CatalogRecord> Establish(const std::string& name, const net::SettingValues& values,
                                  const CallOptions& options);
  // These five need a collection whose type has the option. See AfterLeases for those that write.
  // Concurrent changes take effect one after the other. kPreconditionFailed: see `if_match`.
  // In a cluster, these two first store replication::PrecautionsFor, and wait for the leases.
  Result<CatalogRecord> Change(const std::string& name, const SettingsChange& change,
                               const CallOptions& options);
  // The same with what `values_for` gives for the latest record, which must be a result of
  // net::WithImpliedSettings. It may run repeatedly.
  using ValuesFor = std::function<Result<net::SettingValues>(const CatalogRecord& record)>;
  Result<CatalogRecord> ChangeBy(const std::string& name, const ValuesFor& values_for,
                                 const CallOptions& options);
  Status ReplaceRules(const std::string& name, const net::RuleList& list,
                      const storage::Rules& rules, const CallOptions& options);
  // Replaces them by what `edit` makes of the latest ones. It may run repeatedly.
  Status EditRules(const std::string& name, const net::RuleList& list,
                   const std::function<void(net::RuleGroups* groups)>& edit,
                   const CallOptions& options);
  Result<RulesPtr> ReadRules(const std::string& name, const net::RuleList& list,
                             const CallOptions& options);
  // Bypasses the lease.
  Result<CatalogRecord> ReadRecord(const std::string& name, const CallOptions& options);
  // Up to `limit` collections whose names begin with `prefix` and sort after `after`.
  Result<std::vector<replication::NamedRecord>> List(std::string_view prefix,
                                                     std::string_view after, size_t limit,
                                                     const CallOptions& options);
  // Returns whether it existed. See AfterLeases.
  Result<bool> Drop(const std::string& name, const CallOptions& options);
  // Makes the collection refuse writes until the seal is lifted, or the collection dropped.
  // kStaleGeneration: it no longer has `origin`.
  Result<HeldSeal> Seal(const std::string& name, Generation origin, std::string_view destination,
                        const CallOptions& options);
  // Keeps a CatalogKeeper from lifting it; call it often. kConflict: it has been lifted.
  Status KeepSeal(HeldSeal* seal, const CallOptions& options);
  // Does nothing if the collection has another seal, or none.
  Status Unseal(const HeldSeal& seal, const CallOptions& options);
  // Like AfterLeases. After a seal, a quorum then has every write that is ever acknowledged.
  void AwaitLeases();
  // Drops a collection whose name may never be used again, and frees the room of its settings.
  // kConflict: the seal has been lifted.
  Status Retire(const HeldSeal& seal, const CallOptions& options);
  // A hidden generation that this node fills by itself. Nothing is stored.
  Result<Generation> NewGeneration(const std::string& name, const CallOptions& options);
  struct Replacement {
    Generation generation = 0;
    bool awaits_leases = false;  // only after AfterLeases do its writes follow its fields
  };
  // A hidden generation that clients fill, through any node.
  Result<Replacement> BeginGeneration(const std::string& name, const CallOptions& options);
  // The same for a temporary one, whose items are to be published with `values`. It first calls
  // AbandonIdle.
  Result<Replacement> BeginReplacement(const std::string& name, const net::SettingValues& values,
                                       const CallOptions& options);
  // Ends a hidden generation, whose space then returns. kConflict: it is published.
  Status Abandon(const std::string& name, Generation generation, const CallOptions& options);
  // The same for those that are temporary or a copy's, and gain no entry for some seconds.
  Status AbandonIdle(const std::string& name, const CallOptions& options);
  // Carries the blocks over and switches to `generation`. kConflict: it does not have `expected`
  // words. `change` takes effect with it, or else the settings of a `copy` that has filled it. See
  // AfterLeases.
  Status Publish(const std::string& name, Generation generation, std::optional<uint64_t> expected,
                 const CallOptions& options, const SettingsChange& change = {},
                 const CopyProgress* copy = nullptr);
  // Blocks in a hidden generation what is blocked in `source`.
  Status CopyBlocks(const Scope& source, const std::string& name, Generation generation,
                    const CallOptions& options);
  Result<CopyProgress> ReadCopy(const std::string& name, const CallOptions& options);
  Status WriteCopy(const std::string& name, const CopyProgress& copy, const CallOptions& options);
  // BlockList::Write in `scope`, which `collection` resolved to. If a publish has begun to replace
  // it, completes that publish and repeats the blocks and unblocks in the new generation.
  Status WriteWithBlocks(const CollectionRef& collection, Scope scope, Mutations mutations,
                         const CallOptions& options, std::vector<MutationResult>* written);

  // Changes the latest record, and returns the result. If another change comes first, it runs
  // `edit` again. A change that fails may still take effect, but not
  // after a later one. See docs/internals/collections.md.
  using Edit = std::function<Status(CatalogRecord* record)>;
  Result<CatalogRecord> Commit(const std::string& name, const CallOptions& options,
                               const Edit& edit);
  // The entry in which a change is decided. It has a value until the record has that change.
  static std::string DecisionKey(std::string_view name);
  // Exceeds all revisions in the record.
  Generation NextRevision(const CatalogRecord& record) const;
  // That of the cluster.
  net::ProtocolVersion protocol() const { return runtime_->view()->protocol(); }

  // How often this node has changed how a collection's records become items.
  uint64_t mapping_changes() const { return mapping_changes_; }
  // The number of catalog records in memory.
  size_t cached() const { return catalog_.cached(); }
  // See CollectionCounters::Read.
  std::vector<CollectionStats> LocalStats() {
    return counters_.Read(runtime_->catch_up().store(), catalog_);
  }

 private:
  struct PendingSearch;
  struct StaleWait;
  static Status StaleGeneration(std::string_view name);
  static Status AbandonedGeneration(std::string_view name);
  Result<Scope> ScopeOf(const CollectionRef& collection, Access access,
                        const LeasedRecord& leased) const;
  void SearchScope(const std::shared_ptr<PendingSearch>& search, Scope&& scope);
  static std::optional<replication::NewRole> NewRoleIn(const Scope& scope,
                                                       const storage::SearchPlan& plan);
  // Unless it `waits`, it fails at once if an item lacks the role.
  std::shared_ptr<StaleWait> BeginWait(const Scope& scope, std::optional<replication::NewRole> role,
                                       bool waits, const CallOptions& options,
                                       std::function<void(const Status&)> done);
  // Looks for an item of a revision below `before`; with 0, for any stale one.
  void LookForStaleItems(const std::shared_ptr<StaleWait>& wait, uint64_t before);
  // Lowers the exactness of the counts to `most`.
  void RunPlan(const std::shared_ptr<PendingSearch>& search, const Scope& scope,
               storage::SearchPlan plan, storage::MatchCounts::Exact most);
  // Gives the scope its lists from this index on, and searches it.
  void LoadRules(const std::shared_ptr<PendingSearch>& search, Scope&& scope, size_t first);
  // By the record that this node saw last, however long ago.
  std::optional<Result<Scope>> LastKnownScope(const CollectionRef& collection, Access access) const;
  void ResolveSearch(const std::shared_ptr<PendingSearch>& search);
  Result<PublishIntent> ReadIntent(const std::string& name, const CallOptions& options);
  Status Announce(const std::string& name, const PublishIntent& intent, const CallOptions& options);
  Status CheckCount(const std::string& lead, const std::string& current_lead, uint64_t expected,
                    const CallOptions& options);
  // Any number of nodes may run these at once. Both return the latest record, which may be of a
  // later generation.
  Result<CatalogRecord> CarryBlocks(const std::string& name, PublishIntent intent,
                                    const CallOptions& options);
  Result<CatalogRecord> CompletePublish(const std::string& name, const PublishIntent& intent,
                                        const CallOptions& options,
                                        const CopyProgress* copy = nullptr);
  // The edit of a publish. `created` is what a collection that does not exist becomes.
  Status SwitchTo(const std::string& name, const PublishIntent& intent, const CopyProgress& copy,
                  const CollectionSettings& created, CatalogRecord* record) const;
  // The state of the decision after an attempt to store `value` as step `step`.
  Result<Lookup> Advance(const std::string& name, uint64_t step, Value value, CallOptions options);
  // Tells the observer of `options` about an attempt to write `after`.
  static void Report(const std::string& name, const CatalogRecord& before,
                     const CatalogRecord& after, const Status& written, const CallOptions& options);
  // The record after a drop, without options.
  CatalogRecord Dropped(const CatalogRecord& record) const;
  // After a drop.
  void DeleteRules(const std::string& name, const CatalogRecord& record,
                   const CallOptions& options);
  // kPreconditionFailed: the rules are no longer those of `record`.
  Status StoreRules(const std::string& name, const CatalogRecord& record, const net::RuleList& list,
                    const storage::Rules& rules, const CallOptions& options);
  Result<RulesPtr> AwaitRules(const std::string& name, const CatalogRecord& record,
                              const net::RuleList& list, const CallOptions& options);
  // The values that a request for `change` stores in `record`.
  Result<net::SettingValues> ValuesOf(const std::string& name, const SettingsChange& change,
                                      const CatalogRecord& record) const;
  // Creates or marks the query log that `values` name for this collection, if any. kConflict: it
  // cannot be one.
  Status PrepareLog(const std::string& name, const CatalogRecord& record,
                    const net::SettingValues& values, const CallOptions& options);
  // ChangeBy without precautions.
  Result<CatalogRecord> ChangeAtOnce(const std::string& name, const ValuesFor& values_for,
                                     const CallOptions& options);
  // kConflict if the new `fields` would derive stored items again, and take their ids elsewhere.
  Status CheckIdsStay(const std::string& name, const CatalogRecord& record, std::string_view fields,
                      const CallOptions& options);
  // `latest` was read, or is still leased, after a write to the collection of that origin.
  static Status OutcomeOfWrite(std::string_view name, Generation origin,
                               const CatalogRecord& latest);
  // The same as UnlessSealed, for a change that has been stored since `record` was read.
  Status ConfirmUnsealed(const std::string& name, const CatalogRecord& record,
                         const CallOptions& options);
  Status CheckCanChange(const std::string& name, const CatalogRecord& record,
                        bool needs_items) const;
  Status ReadOptions(std::span<replication::NamedRecord> records, const CallOptions& options);
  void Set(CatalogRecord* record, const auto& option, auto value) const {
    record->Set(option, value, runtime_->WallMilliseconds(), runtime_->RandomBits());
  }

  CatalogRuntime* const runtime_;
  KeySpace* const coordinator_;
  CatalogClient catalog_;
  net::PerRuleList<RuleStore> rules_;
  std::atomic<uint64_t> mapping_changes_ = 0;
  CollectionCounters counters_;
  mutable replication::SchemaCache schemas_;
};

}  // namespace trifecta::daemon
