// Resolves the names of collections to scopes, and searches them.
#include <algorithm>
#include <chrono>
#include <exception>
#include <utility>

#include "daemon/catalog/unpublished.h"
#include "daemon/collections/collections.h"
#include "daemon/collections/local_read.h"
#include "storage/base/text.h"

namespace trifecta::daemon {

using storage::MatchCounts;

Status Collections::StaleGeneration(std::string_view name) {
  return {
      StatusCode::kStaleGeneration,
      StrCat("collection '", name, "' was dropped or replaced by a later generation; start again")};
}

Status Collections::AbandonedGeneration(std::string_view name) {
  return {StatusCode::kStaleGeneration,
          StrCat("this generation of collection '", name,
                 "' was abandoned, or was idle when another replacement began; start again")};
}

Result<Scope> Collections::ScopeOf(const CollectionRef& collection, Access access,
                                   const LeasedRecord& leased) const {
  const CatalogRecord& record = leased.record;
  const Generation generation = collection.generation.value_or(record.generation);
  if (generation < record.generation) return StaleGeneration(collection.name);
  if (!record.exists && !collection.generation) {
    return Status(StatusCode::kCollectionNotFound,
                  StrCat("collection '", collection.name, "' does not exist"));
  }
  if (access != Access::kInspect && record.exists && record.settings.type != collection.type) {
    return Status(StatusCode::kWrongCollectionType,
                  StrCat("collection '", collection.name, "' is of type ",
                         NameOf(record.settings.type), " and has no ", NameOf(collection.type)));
  }
  if (access >= Access::kChangeWords && !collection.generation) {
    TRIFECTA_RETURN_IF_ERROR(CheckOnQuorum(record));
  }
  Scope scope{.name = collection.name,
              .lead = LeadOfWords(collection.name, generation),
              .generation = generation,
              .settings = record.settings,
              .safe_until = leased.until,
              .exists = record.exists,
              .schema = schemas_.Get(collection.name, record),
              .record = record,
              .learned_at = collection.generation ? replication::kNever : leased.learned_at};
  if (access >= Access::kChangeWords) {
    TRIFECTA_RETURN_IF_ERROR(CheckIsNoReplica(scope));
    TRIFECTA_RETURN_IF_ERROR(CheckUnsealed(collection.name, record));
  }
  if (generation == record.generation) return scope;
  const replication::Unpublished unpublished = replication::Unpublished::Of(record);
  if (unpublished.abandoned.contains(generation)) return AbandonedGeneration(collection.name);
  scope.is_temporary = unpublished.temporary.contains(generation);
  if (CatalogRecord staged = record; unpublished.ApplyStaged(generation, &staged)) {
    scope.schema = schemas_.Get(scope.lead, staged);
    scope.record = std::move(staged);
  }
  return scope;
}

struct Collections::PendingSearch {
  CollectionRef collection;
  PlanFor plan_for;
  CallOptions options;
  OnFound done;
  // A result that arrived after its scope's safe time, and the generation that it is from.
  std::optional<std::pair<Generation, SearchResult>> unconfirmed{};
  bool is_counted = false;
};

void Collections::Resolve(const CollectionRef& collection, Access access,
                          const CallOptions& options, OnScope done) {
  if (collection.name.empty()) return done(Scope());
  const bool has_last_resort = HasLastResort(runtime_->catch_up(), options);
  const bool may_be_stale = (options.consistency == Consistency::kOne || has_last_resort) &&
                            (access == Access::kInspect || access == Access::kReadWords);
  if (may_be_stale && has_last_resort &&
      runtime_->catch_up().StandingOf(kOptionsPrefix).is_cut_off) {
    if (auto scope = LastKnownScope(collection, access)) return done(std::move(*scope));
  }
  const bool create = access == Access::kAddWords && !collection.generation;
  catalog_.Get(
      collection.name, create ? std::optional(collection.type) : std::nullopt, options,
      [this, collection, access, options, may_be_stale,
       done = std::move(done)](const Result<LeasedRecord>& leased) {
        // A hidden generation takes its type from the record, so items need one.
        if (leased.ok() && !leased->record.exists && access == Access::kAddWords &&
            collection.type == CollectionType::kItems &&
            collection.generation >= leased->record.generation) {
          return catalog_.Get(
              collection.name, collection.type, options,
              [this, collection, access, done](const Result<LeasedRecord>& created) {
                done(created.ok() ? ScopeOf(collection, access, *created) : created.status());
              });
        }
        if (leased.ok()) return done(ScopeOf(collection, access, *leased));
        auto known = may_be_stale ? LastKnownScope(collection, access) : std::nullopt;
        done(known ? std::move(*known) : leased.status());
      });
}

std::optional<Result<Scope>> Collections::LastKnownScope(const CollectionRef& collection,
                                                         Access access) const {
  const std::optional<LeasedRecord> known = catalog_.LastKnown(collection.name);
  if (!known) return std::nullopt;
  return ScopeOf(
      collection, access,
      {known->record, runtime_->LeaseNow() + replication::kCatalogLease, known->learned_at});
}

Result<Scope> Collections::ResolveAndWait(const CollectionRef& collection, Access access,
                                          const CallOptions& options) {
  if (collection.name.empty()) return Scope();
  return runtime_->Await<Result<Scope>>(
      [&](OnScope done) { Resolve(collection, access, options, std::move(done)); });
}

Status Collections::Confirm(Scope* scope, const CallOptions& options) {
  if (scope->name.empty()) return Status::Ok();
  // A single node acknowledges a drop at once, so it has to look each time.
  if (runtime_->LeaseNow() < scope->safe_until && !catalog_.IsOnlyMember()) return Status::Ok();
  const Result<Scope> current =
      ResolveAndWait({scope->name, scope->generation}, Access::kInspect, options);
  if (current.ok()) scope->safe_until = current->safe_until;
  return current.status();
}

void Collections::Search(CollectionRef collection, PlanFor plan_for, CallOptions options,
                         OnFound done) {
  options.is_search = true;
  if (collection.name.empty()) {
    Result<storage::SearchPlan> plan = plan_for(Scope());
    return plan.ok() ? coordinator_->Search(std::move(*plan), options, std::move(done))
                     : done(plan.status(), {});
  }
  ResolveSearch(std::make_shared<PendingSearch>(
      PendingSearch{std::move(collection), std::move(plan_for), options, std::move(done)}));
}

void Collections::ResolveSearch(const std::shared_ptr<PendingSearch>& search) {
  Resolve(search->collection, Access::kInspect, search->options,
          [this, search](Result<Scope> scope) {
            if (!scope.ok()) return search->done(scope.status(), {});
            if (!std::exchange(search->is_counted, true)) counters_.CountSearch(scope->name);
            if (search->unconfirmed && search->unconfirmed->first == scope->generation) {
              return search->done(Status::Ok(), std::move(search->unconfirmed->second));
            }
            LoadRules(search, std::move(*scope), 0);
          });
}

void Collections::LoadRules(const std::shared_ptr<PendingSearch>& search, Scope&& scope,
                            size_t first) {
  for (size_t i = first; i < rules_.size(); ++i) {
    const OptionState& revision = scope.record.Get(replication::OptionOf(net::kRuleLists[i]));
    if (revision.value == 0) continue;
    scope.rules[i] = rules_[i].Find(scope.name, revision);
    if (scope.rules[i] != nullptr) continue;
    return rules_[i].Get(scope.name, revision, search->options.DeadlineMillis(),
                         [this, search, scope, i](const Result<RulesPtr>& rules) mutable {
                           if (!rules.ok()) return search->done(rules.status(), {});
                           scope.rules[i] = *rules;
                           LoadRules(search, std::move(scope), i + 1);
                         });
  }
  SearchScope(search, std::move(scope));
}

void Collections::SearchScope(const std::shared_ptr<PendingSearch>& search, Scope&& scope) try {
  scope.protocol = protocol();
  Result<storage::SearchPlan> plan = search->plan_for(scope);
  if (!plan.ok()) return search->done(plan.status(), {});
  const Schema& schema = *scope.schema;
  if (!schema.MayBeDeriving(scope.generation))
    return RunPlan(search, scope, std::move(*plan), MatchCounts::kAll);
  const MatchCounts::Exact most = replication::ExactWithStaleItems(*plan);
  const auto role = NewRoleIn(scope, *plan);
  if (most == MatchCounts::kAll && !role && !schema.MayNeedInterim(scope.generation))
    return RunPlan(search, scope, std::move(*plan), most);
  const bool waits = plan->count == nullptr || !plan->count->sorts_ties;
  // This comes first, because the last stale item may vanish during the count.
  const auto run = [this, search, scope, most, plan = std::move(*plan)](const Status& status) {
    if (!status.ok()) return search->done(status, {});
    RunPlan(search, scope, plan,
            scope.schema->MayBeDeriving(scope.generation) ? most : MatchCounts::kAll);
  };
  LookForStaleItems(BeginWait(scope, role, waits, search->options, run), 0);
} catch (const std::exception& exception) {
  search->done({StatusCode::kInternal, exception.what()}, {});
}

struct Collections::StaleWait {
  Scope scope;
  std::optional<replication::NewRole> role;
  bool waits;
  CallOptions options;
  std::function<void(const Status&)> done;
};

// No sweep covers a generation that is not published.
std::optional<replication::NewRole> Collections::NewRoleIn(const Scope& scope,
                                                           const storage::SearchPlan& plan) {
  if (scope.generation != scope.record.generation) return std::nullopt;
  return replication::NewRoleOf(plan, scope.schema->history);
}

std::shared_ptr<Collections::StaleWait> Collections::BeginWait(
    const Scope& scope, std::optional<replication::NewRole> role, bool waits,
    const CallOptions& options, std::function<void(const Status&)> done) {
  // A partial search waits for a silent replica until its deadline, so half of the time stays.
  const auto patience = std::min<std::chrono::steady_clock::duration>(
      (options.deadline - runtime_->Monotonic()) / 2, std::chrono::seconds(5));
  CallOptions part = scope.ForRead(options);
  part.deadline = runtime_->Monotonic() + patience;
  part.trace = nullptr;
  return std::make_shared<StaleWait>(StaleWait{
      scope, std::move(role), waits && scope.schema->mapping.derives, part, std::move(done)});
}

void Collections::LookForStaleItems(const std::shared_ptr<StaleWait>& wait, uint64_t before) {
  const Schema& schema = *wait->scope.schema;
  const auto found = [this, wait, before](const Status& status, SearchResult&& stale) {
    const auto& [scope, role, waits, options, done] = *wait;
    if (status.ok() && stale.page.empty()) {
      if (before == 0 && stale.missing.empty()) scope.schema->derived_generation = scope.generation;
      return done(status);
    }
    if (!role) return done(Status::Ok());
    if (!status.ok() && status.code() != StatusCode::kTimeout) return done(status);
    if (status.ok() && before == 0 && role->revision < scope.schema->mapping.revision)
      return LookForStaleItems(wait, role->revision);
    if (waits && options.CheckTime(runtime_->Monotonic() + 2 * CatalogRuntime::kPause).ok())
      return runtime_->AfterPause([this, wait] { LookForStaleItems(wait, 0); });
    done({StatusCode::kUnavailable,
          StrCat(role->name, " is new, and some items of collection '", scope.name, "' lack it; ",
                 scope.schema->mapping.derives
                     ? "retry once they have been derived again"
                     : "to derive them again, run 'trifecta collection set NAME stale_items "
                       "derive'")});
  };
  auto clauses = replication::ClausesOfStaleItems(
      *schema.rules, before == 0 ? std::vector<std::string>() : schema.MarksSince(before));
  coordinator_->Search(storage::PlanOfMarkedItems(wait->scope.lead, std::move(clauses), false, 1),
                       wait->options, found);
}

Status Collections::AwaitNewRoles(const Scope& scope, const storage::SearchPlan& plan,
                                  const CallOptions& options) {
  const auto role =
      scope.schema->MayBeDeriving(scope.generation) ? NewRoleIn(scope, plan) : std::nullopt;
  if (!role) return Status::Ok();
  return runtime_->Await<Status>(
      [&](const auto& done) { LookForStaleItems(BeginWait(scope, role, true, options, done), 0); });
}

void Collections::RunPlan(const std::shared_ptr<PendingSearch>& search, const Scope& scope,
                          storage::SearchPlan plan, MatchCounts::Exact most) try {
  coordinator_->Search(std::move(plan), scope.ForRead(search->options),
                       [this, search, generation = scope.generation, safe_until = scope.safe_until,
                        most](const Status& status, SearchResult&& result) {
                         result.LimitCounts(most);
                         if (!status.ok() || runtime_->LeaseNow() < safe_until) {
                           return search->done(status, std::move(result));
                         }
                         search->unconfirmed.emplace(generation, std::move(result));
                         ResolveSearch(search);
                       });
} catch (const std::exception& exception) {
  search->done({StatusCode::kInternal, exception.what()}, {});
}

}  // namespace trifecta::daemon
