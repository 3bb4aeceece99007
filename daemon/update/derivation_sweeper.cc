#include "daemon/update/derivation_sweeper.h"

#include <algorithm>
#include <map>
#include <utility>

#include "daemon/catalog/dead_generations.h"
#include "daemon/catalog/schema.h"
#include "daemon/replication/ballot.h"
#include "daemon/replication/states_operation.h"
#include "daemon/update/leader_links.h"
#include "daemon/update/update.h"
#include "storage/base/text.h"

namespace trifecta::replication {
namespace {

constexpr Millis kDerivationPatience = 10'000;
constexpr uint64_t kUnindexedItemsMax = 64;
constexpr size_t kUnvisitedFactor = 4;  // by which a batch is larger
constexpr Millis kIndexPause = 2, kIndexPatience = 1'000;
// Looking for work in vain takes about 1% of the time, within these intervals.
constexpr Millis kSurveyIntervalMin = 3'000, kSurveyIntervalMax = 60'000, kSurveyIdleFactor = 100;

storage::SearchPlan PlanOfPass(std::string_view name, const CatalogRecord& record, bool of_blocks,
                               bool is_listing, size_t limit) {
  std::string lead = LeadOfWords(name, record.generation);
  if (of_blocks) return {.prefix = LeadOfBlocks(lead), .limit = limit};
  return PlanOfStaleItems(std::move(lead), *record.mapping().Parse(), is_listing, limit);
}

bool IsSwept(const Mapping& mapping) { return mapping.derives && mapping.revision != 0; }

bool IsResponsible(const ClusterView& view, uint32_t partition) {
  return FirstLeaderOf(view, QuorumSetOf(view.partition(partition))) == view.self;
}

}  // namespace

Millis DerivationSweeper::Step() {
  const Millis began = parts_.now();
  if (busy_since_) {
    // A load may keep the index behind permanently.
    if (has_visitors_ && parts_.store->UnindexedItems() > kUnindexedItemsMax &&
        began < *busy_since_ + kIndexPatience)
      return began + kIndexPause;
    rest_until_ = began + (began - *std::exchange(busy_since_, std::nullopt));
  }
  if (began < rest_until_) return rest_until_;
  if (const uint64_t changes = parts_.changes();
      std::exchange(changes_, changes) != changes || began >= survey_at_) {
    // A failure means that the catalog or the store is unavailable, which is reported elsewhere.
    (void)Survey();
    survey_at_ = parts_.now() + std::clamp(kSurveyIdleFactor * (parts_.now() - began),
                                           kSurveyIntervalMin, kSurveyIntervalMax);
  }
  if (passes_.empty()) return survey_at_;
  Pass pass = std::move(passes_.front());
  passes_.pop_front();
  const uint64_t derived = *parts_.derived;
  if (Advance(&pass)) passes_.push_back(std::move(pass));
  const Millis now = parts_.now(), took = now - began;
  if (*parts_.derived == derived)
    survey_at_ = std::max(survey_at_, now + std::min(kSurveyIdleFactor * took, kSurveyIntervalMax));
  busy_since_ = began;
  return now;
}

Result<std::vector<CatalogRecord>> DerivationSweeper::Read(
    std::span<const std::string_view> names) const {
  return ReadRecords(names, parts_.now() + kDerivationPatience, parts_.run);
}

Status DerivationSweeper::Survey() {
  constexpr size_t kNamesPerRead = 500;
  for (std::string after;;) {
    const auto stored = StoredCollections(*parts_.store, after, kNamesPerRead);
    if (!stored.ok() || stored->empty()) return stored.status();
    std::vector<std::string_view> names;
    for (const StoredCollection& collection : *stored) names.push_back(collection.name);
    const Result<std::vector<CatalogRecord>> records = Read(names);
    if (!records.ok()) return records.status();
    for (size_t i = 0; i < names.size(); ++i) {
      const CatalogRecord& record = (*records)[i];
      if (!IsSwept(record.mapping())) continue;
      for (const bool of_blocks : {false, true}) {
        const auto is_same = [&](const Pass& pass) {
          return pass.name == names[i] && pass.of_blocks == of_blocks;
        };
        if (std::ranges::any_of(passes_, is_same)) continue;
        // Unlike a listing, this reads only the index.
        storage::Page first;
        if (parts_.store->Search(PlanOfPass(names[i], record, of_blocks, false, 1), &first).ok() &&
            !first.empty())
          passes_.push_back({std::string(names[i]), record, of_blocks});
      }
    }
    after = stored->back().name;
  }
}

bool DerivationSweeper::SkipOthers(const ClusterView& view, const std::string& lead, Pass* pass) {
  for (uint32_t partition = view.PartitionOfWord(std::max(lead, pass->after));
       !IsResponsible(view, partition);) {
    std::string next = view.ring->RangeOf(partition).end;
    if (!next.starts_with(lead)) return false;
    partition = view.PartitionOfWord(next);
    // No id lies between this and `next`, since UTF-8 has no byte 255.
    --next.back();
    pass->after = next + '\xff';
  }
  return true;
}

Status DerivationSweeper::FindStaleBlocks(const std::string& lead, const RecordRules& fields,
                                          std::vector<std::string>* keys) const {
  std::vector<std::string> all;
  for (std::string& key : std::exchange(*keys, {})) {
    all.push_back(StrCat(lead, TextOf(key)));
    all.push_back(std::move(key));
  }
  const std::vector<std::string_view> views(all.begin(), all.end());
  std::vector<Lookup> states;
  for (size_t done = 0; done < all.size(); done += states.size()) {
    TRIFECTA_RETURN_IF_ERROR(ReadStates(std::span(views).subspan(done), Consistency::kQuorum,
                                        parts_.now() + kDerivationPatience, parts_.run, &states,
                                        nullptr, kPageBytesMax));
    for (size_t i = 0; i < states.size(); ++i) {
      if (HasStaleItem(states[i], fields)) keys->push_back(all[done + i]);
    }
  }
  return Status::Ok();
}

bool DerivationSweeper::Advance(Pass* pass) {
  const std::string_view name = pass->name;
  const Result<std::vector<CatalogRecord>> records = Read({&name, 1});
  if (!records.ok() || !records->front().on_quorum) return false;
  const CatalogRecord& record = records->front();
  const ViewPtr view = parts_.view();
  const Mapping mapping = record.mapping();
  if (!IsSwept(mapping)) return false;
  if (record.generation != pass->record.generation ||
      mapping.revision != pass->record.mapping().revision)
    *pass = {pass->name, record, pass->of_blocks};

  // Without visitors, a sweep is indexed once, like a load. A listing by the index would end that.
  const std::string lead = LeadOfWords(pass->name, record.generation);
  has_visitors_ = pass->of_blocks || parts_.store->HasVisitors(lead);
  storage::SearchPlan plan =
      has_visitors_
          ? PlanOfPass(pass->name, record, pass->of_blocks, true, parts_.batch_items)
          : storage::SearchPlan{.prefix = lead, .limit = kUnvisitedFactor * parts_.batch_items};
  if (!SkipOthers(*view, plan.prefix, pass)) return false;
  plan.after.key = pass->after;
  plan.bytes_max = parts_.store->PageBytes();
  storage::Page page;
  if (!parts_.store->Search(plan, &page).ok() || page.empty()) return false;
  pass->after = page.word(page.size() - 1);

  const RecordRules fields = *mapping.Parse();
  std::vector<std::string> keys;
  bool is_responsible = false;
  for (size_t i = 0, partition = SIZE_MAX; i < page.size(); ++i) {
    if (const uint32_t next = view->PartitionOfWord(page.word(i));
        std::exchange(partition, next) != next)
      is_responsible = IsResponsible(*view, next);
    if (is_responsible && (has_visitors_ || HasStaleItem(page.state(i), fields)))
      keys.emplace_back(page.word(i));
  }
  if (pass->of_blocks && !FindStaleBlocks(lead, fields, &keys).ok()) return plan.HasMoreAfter(page);

  const Value settings = MergeSettings{record.settings.half_life_seconds, mapping}.Encode();
  std::map<QuorumSet, UpdateRequest> requests;  // apart, so that each set fails alone
  UpdateRequest* request = nullptr;
  for (size_t i = 0, partition = SIZE_MAX; i < keys.size(); ++i) {
    if (const uint32_t next = view->PartitionOfWord(keys[i]);
        std::exchange(partition, next) != next)
      request = &requests[QuorumSetOf(view->partition(next))];
    request->updates.push_back({.kind = MutationKind::kDerive, .key = keys[i], .value = settings});
  }
  for (const auto& [set, updates] : requests) {
    if (parts_.apply(updates, parts_.now() + kDerivationPatience).ok())
      *parts_.derived += updates.updates.size();
  }
  return plan.HasMoreAfter(page);
}

}  // namespace trifecta::replication
