#include "daemon/coordinator/catalog_keeper.h"

#include <algorithm>

#include "daemon/catalog/record_upgrade.h"
#include "storage/base/item.h"
#include "storage/record/veil.h"

namespace trifecta::daemon {
namespace {

constexpr size_t kKeeperPageEntries = 1'000;
constexpr Option kWithheldOption = replication::OptionOf(net::kWithheldSetting);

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
  for (auto& [name, watch] : withheld_) {
    const replication::Millis began = now_();
    if (began < watch.due) continue;
    if (!CheckWithheld(name, &watch)) {
      watch.after.clear();
      watch.due =
          now_() + (watch.patience = std::min<replication::Millis>(2 * watch.patience, 600'000));
    }
    return std::min(survey_at_, now_() + kRestFactor * (now_() - began));
  }
  return survey_at_;
}

std::vector<std::string> CatalogKeeper::sealed() const {
  const MutexLock lock(&mutex_);
  return sealed_;
}

Status CatalogKeeper::Survey() {
  Watches seals, withheld;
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
      if (key == OptionKey(name, replication::OptionOf(net::kFieldsSetting))) Upgrade(name);
      const bool is_seal = key == OptionKey(name, Option::kSeal);
      if (!is_seal && key != OptionKey(name, kWithheldOption)) continue;
      const Result<CatalogRecord> record = replication::StoredRecord(*store_, name);
      if (!record.ok()) continue;
      if (is_seal && record->is_sealed())
        Observe(name, record->Get(Option::kSeal), &seals_, &seals);
      if (!is_seal && record->provenance().withholds) {
        OptionState state = record->Get(kWithheldOption);
        state.revision = std::max(state.revision, record->mapping_revision());
        Observe(name, state, &withheld_, &withheld);
      }
    }
    if (!plan.HasMoreAfter(page)) break;
  }
  seals_ = std::move(seals);
  withheld_ = std::move(withheld);
  const MutexLock lock(&mutex_);
  sealed_.clear();
  for (const auto& [name, watch] : seals_) sealed_.push_back(name);
  return Status::Ok();
}

void CatalogKeeper::Observe(const std::string& name, const OptionState& state, Watches* former,
                            Watches* next) {
  const auto known = former->find(name);
  const bool stays = known != former->end() && known->second.state == state;
  next->emplace(name, stays ? known->second : Watch{state, now_() + kSealPatience, kSealPatience});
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

bool CatalogKeeper::CheckWithheld(const std::string& name, Watch* watch) {
  const Result<CatalogRecord> record = collections_->ReadRecord(name, {});
  const auto is_watched = [&](const CatalogRecord& one) {
    return one.generation == record->generation &&
           std::max(one.Get(kWithheldOption).revision, one.mapping_revision()) ==
               watch->state.revision;
  };
  if (!record.ok() || !is_watched(*record)) return false;
  const std::string lead = LeadOfWords(name, record->generation);
  if (!watch->after.starts_with(lead)) watch->after.clear();
  const Result<SearchResult> found = keys_->SearchAndWait({.prefix = lead,
                                                           .after = {watch->after},
                                                           .limit = kKeeperPageEntries,
                                                           .values = true,
                                                           .bytes_max = kPageBytesMax},
                                                          {});
  if (!found.ok()) return false;
  const storage::Page& page = found->page;
  const Veil veil(record->mapping(), true, record->provenance());
  for (size_t i = 0; i < page.size(); ++i) {
    const ItemView item(TextOf(page.word(i)), page.state(i).value.bytes());
    if (veil.MayHoldFormerRead(item, page.state(i).weight)) return false;
  }
  if (found->plan.HasMoreAfter(page)) {
    watch->after = page.word(page.size() - 1);
    return true;
  }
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
