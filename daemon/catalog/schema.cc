#include "daemon/catalog/schema.h"

#include <cassert>
#include <utility>

#include "daemon/replication/veil_mask.h"
#include "storage/base/origin.h"
#include "storage/base/text.h"
#include "storage/json/json_source.h"

namespace trifecta::replication {

constexpr uint64_t kMinWeightOfLogs = 5;

Schema::Schema(CatalogRecord record)
    : record_(std::move(record)),
      mapping(record_.mapping()),
      rules(mapping.Parse()),
      veil_of_tokens(rules, mapping.fields, record_.provenance()),
      veil_of_keys(veil_of_tokens.ForKeys()),
      mask(MakeMask(false)),
      rejecting_mask(MakeMask(true)),
      history(record_.provenance().history),
      index(net::IndexSetting::Of(record_.Get(net::kIndexSetting))),
      index_sort(index.Sort()),
      index_criteria(index.Criteria()),
      filter_only(index.FilterOnly()),
      ranking(static_cast<storage::Ranking>(record_.Get(OptionOf(net::kRankingSetting)).value)),
      is_wide(record_.Get(net::SettingNamed("tolerance")) == "wide"),
      language(record_.Get(net::SettingNamed("language"))),
      key_reach(ParseDecimal<size_t>(record_.Get(net::kKeyReachSetting))),
      min_weight(ParseDecimal<uint64_t>(record_.Get(net::SettingNamed("min_weight")))
                     .value_or(is_log() ? kMinWeightOfLogs : 0)),
      names_no_text_(JsonMember(mapping.fields, "text").empty()),
      had_weights_(std::ranges::any_of(history.changes(),
                                       [](const auto& one) {
                                         return one.second.contains("weight") ||
                                                one.second.contains("order");
                                       })),
      awaits_stale_items_(mapping.revision != 0 &&
                          (mapping.derives || record_.fields_version() == kFieldsVersion)) {
  assert(has_fields() || !veil_of_keys.hides_any());
  assert(veil_of_keys.hides_any() || rules->hidden.empty());
}

std::shared_ptr<const storage::ItemMask> Schema::MakeMask(bool rejects) const {
  const Provenance provenance = record_.provenance();
  if (!provenance.withholds && veil_of_keys.interim() == nullptr) return nullptr;
  return std::make_shared<const VeilMask>(mapping, provenance.history, rejects);
}

std::vector<storage::Clause> Schema::ClausesOfCleanItems() const {
  return replication::ClausesOfCleanItems(veil_of_keys);
}

std::vector<std::string> Schema::MarksSince(uint64_t revision) const {
  std::vector<std::string> marks = {RevisionMark(mapping.revision)};
  for (const auto& [one, change] : history.changes()) {
    if (one >= revision && one < mapping.revision) marks.push_back(RevisionMark(one));
  }
  return marks;
}

SchemaPtr Schema::None() {
  static const Schema kNone{CatalogRecord()};
  return {SchemaPtr(), &kNone};  // its copies touch no shared counter
}

bool Schema::IsOf(const CatalogRecord& record) const {
  return record.exists == record_.exists && record.settings == record_.settings &&
         record.origin == record_.origin && record.options == record_.options;
}

size_t Schema::bytes() const {
  // The shortest path takes four bytes of text, and becomes several strings and nodes of trees.
  constexpr size_t kBytesPerTextByte = 32, kOverheadBytes = 512;
  size_t text = 0;
  for (const OptionState& option : record_.options) text += option.text.size();
  const size_t copies = (mask == nullptr ? 1 : 3) * (veil_of_keys.interim() == nullptr ? 1 : 2);
  return sizeof(Schema) +
         copies * (sizeof(RecordRules) + kOverheadBytes + kBytesPerTextByte * text);
}

std::vector<storage::Clause> ClausesOfStaleItems(const RecordRules& rules,
                                                 std::vector<std::string> marks) {
  if (marks.empty()) marks = {RevisionMark(rules.revision)};
  std::vector<storage::Clause> clauses = {{storage::Clause::kNoMark, std::move(marks)}};
  if (!rules.has_records()) clauses.push_back(storage::Clause::HasMark(kRecordMark));
  return clauses;
}

storage::SearchPlan PlanOfStaleItems(std::string lead, const RecordRules& rules, bool is_listing,
                                     size_t limit) {
  return storage::PlanOfMarkedItems(std::move(lead), ClausesOfStaleItems(rules), is_listing, limit);
}

SchemaPtr SchemaCache::Get(const std::string& name, const CatalogRecord& record) {
  const auto find = [&](const Half& half) {
    const auto found = half.by_name.find(name);
    return found != half.by_name.end() && found->second->IsOf(record) ? found->second : nullptr;
  };
  Half evicted;  // freed after the lock
  MutexLock lock(&mutex_);
  SchemaPtr schema = find(newer_);
  if (schema != nullptr) return schema;
  if ((schema = find(older_)) == nullptr) {
    lock.Unlock();
    schema = std::make_shared<const Schema>(record);
    lock.Lock();
  }
  if (newer_.bytes + schema->bytes() > kBytesMax / 2)
    evicted = std::exchange(older_, std::exchange(newer_, {}));
  SchemaPtr& kept = newer_.by_name[name];
  newer_.bytes += schema->bytes() - (kept == nullptr ? 0 : kept->bytes());
  kept = schema;
  assert(newer_.bytes + older_.bytes <= kBytesMax);
  return schema;
}

size_t SchemaCache::bytes() const {
  const MutexLock lock(&mutex_);
  return newer_.bytes + older_.bytes;
}

}  // namespace trifecta::replication
