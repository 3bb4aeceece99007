#include "daemon/collections/catalog_keeper.h"

#include <algorithm>

#include "daemon/catalog/record_upgrade.h"
#include "storage/base/item.h"
#include "storage/record/veil.h"

namespace trifecta::daemon {
namespace {

constexpr size_t kKeeperPageEntries = 1'000;
constexpr Option kWithheldOption = replication::OptionOf(net::kWithheldSetting),
                 kStaleItemsOption = replication::OptionOf(net::kStaleItemsSetting);

// It changes with the option, and with the items or their fields.
OptionState WatchedState(const CatalogRecord& record, Option option) {
  OptionState state = record.Get(option);
  state.origin = record.generation;
  state.revision = std::max(state.revision, record.mapping_revision());
  return state;
}

}  // namespace

replication::Millis CatalogKeeper::Step() {
  // Surveys take about 1% of the time, within these intervals.
  constexpr replication::Millis kIntervalMin = 1'000, kIntervalMax = 15'000, kIdleFactor = 100;
  constexpr replication::Millis kRestFactor = 4;
  if (const replication::Millis began = now_(); began >= survey_at_) {
    // A failure means that the store is unavailable, which is reported elsewhere.
    (void)Survey();
    survey_at_ = now_() + std::clamp(kIdleFactor * (now_() - began), kIntervalMin, kIntervalMax);
  }
  for (const auto& [name, watch] : seals_) {
    if (now_() >= watch.due) LiftSeal(name, watch);
  }
  for (const auto& [watches, check] : {std::pair(&checked_, &CatalogKeeper::CheckStaleItems),
                                       {&withheld_, &CatalogKeeper::CheckWithheld}}) {
    for (auto& [name, watch] : *watches) {
      const replication::Millis began = now_();
      if (began < watch.due) continue;
      if (!(this->*check)(name, &watch)) {
        watch.patience = std::clamp<replication::Millis>(2 * watch.patience, 1'000, 600'000);
        watch = {watch.state, now_() + watch.patience, watch.patience};
      }
      return std::min(survey_at_, now_() + kRestFactor * (now_() - began));
    }
  }
  return survey_at_;
}

std::vector<std::string> CatalogKeeper::sealed() const {
  const MutexLock lock(&mutex_);
  return sealed_;
}

Status CatalogKeeper::Survey() {
  Watches seals, withheld, checked;
  storage::SearchPlan plan{
      .prefix = std::string(kOptionsPrefix), .limit = kKeeperPageEntries, .values = true};
  for (storage::Page page;; plan.after.key = page.word(page.size() - 1)) {
    TRIFECTA_RETURN_IF_ERROR(store_->Search(plan, &page));
    for (size_t i = 0; i < page.size(); ++i) {
      const std::string_view key = page.word(i);
      const size_t begin = kOptionsPrefix.size();
      const std::string name(key.substr(begin, key.rfind('/') - begin));
      if (key == Collections::DecisionKey(name) && !page.state(i).value.empty())
        (void)collections_->Commit(name, {}, [](CatalogRecord*) { return Status::Ok(); });
      const bool is_seal = key == OptionKey(name, Option::kSeal);
      if (!is_seal && key != OptionKey(name, replication::OptionOf(net::kFieldsSetting))) continue;
      if (!is_seal) Upgrade(name);
      const Result<CatalogRecord> record = replication::StoredRecord(*store_, name);
      if (!record.ok()) continue;
      if (is_seal && record->is_sealed())
        Observe(name, record->Get(Option::kSeal), kSealPatience, &seals_, &seals);
      if (!is_seal && record->provenance().withholds)
        Observe(name, WatchedState(*record, kWithheldOption), kSealPatience, &withheld_, &withheld);
      if (!is_seal && record->Get(net::kStaleItemsSetting) == "check")
        Observe(name, WatchedState(*record, kStaleItemsOption), 0, &checked_, &checked);
    }
    if (!plan.HasMoreAfter(page)) break;
  }
  seals_ = std::move(seals);
  withheld_ = std::move(withheld);
  checked_ = std::move(checked);
  const MutexLock lock(&mutex_);
  sealed_.clear();
  for (const auto& [name, watch] : seals_) sealed_.push_back(name);
  return Status::Ok();
}

void CatalogKeeper::Observe(const std::string& name, const OptionState& state,
                            replication::Millis delay, Watches* former, Watches* next) {
  const auto known = former->find(name);
  const bool stays = known != former->end() && known->second.state == state;
  next->emplace(name, stays ? known->second : Watch{state, now_() + delay, delay});
}

void CatalogKeeper::Upgrade(const std::string& name) {
  const net::ProtocolVersion protocol = collections_->protocol();
  const Result<CatalogRecord> stored = replication::StoredRecord(*store_, name);
  if (!stored.ok() || !AwaitsUpgrade(*stored, protocol)) return;
  const auto read_index = [this](const std::string& replica) -> Result<net::IndexSetting> {
    const Result<CatalogRecord> record = collections_->ReadRecord(replica, {});
    if (!record.ok()) return record.status();
    return net::IndexSetting::Of(record->Get(net::kIndexSetting));
  };
  (void)collections_->Commit(name, {}, [&](CatalogRecord* record) {
    return UpgradeRecord(protocol, collections_->NextRevision(*record), read_index, record);
  });
}

void CatalogKeeper::LiftSeal(const std::string& name, const Watch& watch) {
  (void)collections_->Commit(name, {}, [&](CatalogRecord* record) {
    if (record->Get(Option::kSeal) == watch.state)
      record->SetAt(Option::kSeal, 0, "", collections_->NextRevision(*record));
    return Status::Ok();
  });
}

Result<SearchResult> CatalogKeeper::NextPage(storage::SearchPlan plan, Watch* watch) {
  plan.after.key = watch->after;
  plan.limit = kKeeperPageEntries;
  plan.values = true;
  plan.bytes_max = kPageBytesMax;
  Result<SearchResult> found = keys_->SearchAndWait(std::move(plan), {});
  if (found.ok() && !found->page.empty()) watch->after = found->page.word(found->page.size() - 1);
  return found;
}

bool CatalogKeeper::CheckStaleItems(const std::string& name, Watch* watch) {
  const Result<CatalogRecord> record = collections_->ReadRecord(name, {});
  if (!record.ok() || WatchedState(*record, kStaleItemsOption) != watch->state) return false;
  const Mapping mapping = record->mapping();
  if (!watch->survey) watch->survey = std::make_shared<StaleSurvey>(mapping, record->provenance());
  StaleSurvey& survey = *watch->survey;
  const std::string lead = LeadOfWords(name, record->generation);
  const Result<SearchResult> found =
      NextPage(survey.reads_all() ? storage::SearchPlan{.prefix = lead}
                                  : replication::PlanOfStaleItems(lead, *mapping.Parse(), true),
               watch);
  if (!found.ok()) return false;
  const storage::Page& page = found->page;
  for (size_t i = 0; i < page.size(); ++i)
    survey.Add(ItemView(TextOf(page.word(i)), page.state(i).value.bytes()));
  if (found->plan.HasMoreAfter(page)) return true;
  (void)collections_->Commit(name, {}, [&](CatalogRecord* latest) {
    if (WatchedState(*latest, kStaleItemsOption) != watch->state) return Status::Ok();
    const Generation revision = collections_->NextRevision(*latest);
    FieldsHistory history(latest->provenance().history);
    history.Add(survey.change(), latest->mapping_revision());
    latest->SetHistory(history, revision);
    const char* const next = mapping.derives || survey.is_harmless() ? "derive" : "keep";
    latest->SetValues({{std::string(net::kStaleItemsSetting.name), next}}, revision, false);
    return Status::Ok();
  });
  return false;
}

bool CatalogKeeper::CheckWithheld(const std::string& name, Watch* watch) {
  const Result<CatalogRecord> record = collections_->ReadRecord(name, {});
  const auto is_watched = [watch](const CatalogRecord& one) {
    return WatchedState(one, kWithheldOption) == watch->state;
  };
  if (!record.ok() || !is_watched(*record)) return false;
  const Result<SearchResult> found =
      NextPage({.prefix = LeadOfWords(name, record->generation)}, watch);
  if (!found.ok()) return false;
  const storage::Page& page = found->page;
  const Veil veil(record->mapping(), true, record->provenance());
  for (size_t i = 0; i < page.size(); ++i) {
    const ItemView item(TextOf(page.word(i)), page.state(i).value.bytes());
    if (veil.MayHoldFormerRead(item, page.state(i).weight)) return false;
  }
  if (found->plan.HasMoreAfter(page)) return true;
  (void)collections_->Commit(name, {}, [&](CatalogRecord* latest) {
    if (!is_watched(*latest)) return Status::Ok();
    FieldsHistory history(latest->provenance().history);
    history.Release(latest->mapping().fields);
    latest->SetHistory(history, collections_->NextRevision(*latest));
    return Status::Ok();
  });
  return false;
}

}  // namespace trifecta::daemon
