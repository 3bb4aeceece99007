// A collection's settings as typed values. The catalog stores them as text, which is parsed once
// for each change, and not by each request.
#pragma once

#include <atomic>
#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "daemon/catalog/catalog.h"
#include "net/api/algolia_setting.h"
#include "storage/base/mutex.h"
#include "storage/query/clause.h"
#include "storage/query/item_mask.h"
#include "storage/query/ranking.h"
#include "storage/query/search_plan.h"
#include "storage/record/record_rules.h"
#include "storage/record/veil.h"

namespace trifecta::replication {

class Schema;
using SchemaPtr = std::shared_ptr<const Schema>;

// Immutable, except for `derived_generation`.
class Schema {
  const CatalogRecord record_;  // first, because the other members point into it

 public:
  explicit Schema(CatalogRecord record);
  // That of a collection without settings.
  static SchemaPtr None();

  // Whether this record would give the same schema.
  bool IsOf(const CatalogRecord& record) const;
  // An estimate of its memory, which errs on the high side.
  size_t bytes() const;

  // Only while `veil_of_keys` has former reads: see replication::ClausesOfCleanItems.
  std::vector<storage::Clause> ClausesOfCleanItems() const;

  // The marks of the revisions from this one on.
  std::vector<std::string> MarksSince(uint64_t revision) const;
  // Whether the generation may have stale items that count as being derived.
  bool MayBeDeriving(Generation generation) const {
    return awaits_stale_items_ && derived_generation != generation;
  }
  // Whether stale items may have a weight that their derivation will remove.
  bool MayHaveFormerWeights(Generation generation) const {
    return had_weights_ && mapping.derives && MayBeDeriving(generation);
  }
  // Whether it may have items that need the interim veil. Those without a record do for good.
  bool MayNeedInterim(Generation generation) const {
    return veil_of_keys.interim() != nullptr &&
           (!rules->has_records() || MayBeDeriving(generation));
  }

  bool has_fields() const { return !mapping.fields.empty(); }
  bool is_log() const { return record_.is_log(); }
  // Whether it has the setting `algolia`.
  bool is_index() const { return !record_.Get(net::kIndexSetting).empty(); }
  // Whether Algolia's routes have made the collection, and its records alone are its items. Its
  // hits then have no other members, and a record is refused if its item would lack a part.
  bool is_native_index() const { return is_index() && names_no_text_; }

  const Mapping mapping;
  const std::shared_ptr<const RecordRules> rules;  // never null
  const Veil veil_of_tokens, veil_of_keys;
  // See VeilMask, without and with rejections. Null unless items may hold a hidden or lost path.
  const std::shared_ptr<const storage::ItemMask> mask, rejecting_mask;
  const FieldsHistory history;
  const net::IndexSetting index;
  const std::vector<std::string> index_sort, index_criteria, filter_only;  // of `index`
  const storage::Ranking ranking;
  const bool is_wide;                     // the tolerance
  const std::string_view language;        // empty: none
  const std::optional<size_t> key_reach;  // if it is set
  const uint64_t min_weight;              // of a suggestion
  // The generation in which a search has found no stale item.
  mutable std::atomic<uint64_t> derived_generation = UINT64_MAX;

 private:
  std::shared_ptr<const storage::ItemMask> MakeMask(bool rejects) const;

  const bool names_no_text_, had_weights_, awaits_stale_items_;
};

// Selects the items that have none of these marks of revisions; by default, that of `rules`. Where
// no records are kept, an item without one retains its revision until it is written again.
std::vector<storage::Clause> ClausesOfStaleItems(const RecordRules& rules,
                                                 std::vector<std::string> marks = {});
// The search for those items under `lead`.
storage::SearchPlan PlanOfStaleItems(std::string lead, const RecordRules& rules,
                                     bool is_listing = false, size_t limit = 1);

// Keeps the schemas that were used last, within kBytesMax. Thread-safe.
class SchemaCache {
 public:
  static constexpr size_t kBytesMax = size_t{16} << 20;

  SchemaPtr Get(const std::string& name, const CatalogRecord& record);
  size_t bytes() const;

 private:
  struct Half {
    std::unordered_map<std::string, SchemaPtr> by_name;
    size_t bytes = 0;
  };

  mutable Mutex mutex_;
  // When the newer half is full, it replaces the older one.
  Half newer_ TRIFECTA_GUARDED_BY(mutex_), older_ TRIFECTA_GUARDED_BY(mutex_);
};

}  // namespace trifecta::replication
