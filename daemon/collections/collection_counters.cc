#include "daemon/collections/collection_counters.h"

#include <optional>

#include "daemon/catalog/dead_generations.h"
#include "daemon/collections/catalog_client.h"
#include "daemon/replication/range_reader.h"
#include "storage/base/key.h"

namespace trifecta::daemon {
namespace {

// Nothing if the collection does not exist, as far as this node knows.
std::optional<Generation> PublishedGeneration(const storage::Store& store,
                                              const CatalogClient& catalog,
                                              const std::string& name) {
  const Result<Lookup> state = store.Get(replication::CatalogKey(name));
  if (state.ok() && state->known) {
    const Result<CatalogRecord> record = replication::DecodeRecord(*state);
    return record.ok() && record->exists ? std::optional(record->generation) : std::nullopt;
  }
  // This node is no replica of the catalog. Hidden generations follow the published one, and dead
  // ones are purged within a minute.
  storage::Page first;
  bool has_ended = false;
  const WordRange all = GenerationsBelow(name, kGenerationMax);
  if (replication::ReadRange(store, all, 1, &first, &has_ended).ok() && !first.empty()) {
    if (const auto key = ParseCollectionKey(first.word(0))) return key->generation;
  }
  const std::optional<LeasedRecord> leased = catalog.LastKnown(name);
  return leased ? std::optional(leased->record.generation) : std::nullopt;
}

}  // namespace

void CollectionCounters::Add(std::string_view name, uint64_t searches) {
  const MutexLock lock(&mutex_);
  if (const auto found = searches_.find(name); found != searches_.end()) {
    found->second += searches;
  } else if (searches_.size() < kCollectionsMax) {
    searches_.emplace(name, searches);
  }
}

CollectionCounters::Searches CollectionCounters::Copy() const {
  const MutexLock lock(&mutex_);
  return searches_;
}

std::vector<CollectionStats> CollectionCounters::Read(const storage::Store& store,
                                                      const CatalogClient& catalog) {
  if (const auto stored = replication::StoredCollections(store, "", kCollectionsMax); stored.ok()) {
    for (const replication::StoredCollection& one : *stored) Add(one.name, 0);
  }
  std::vector<CollectionStats> all;
  for (const auto& [name, searches] : Copy()) {
    const std::optional<Generation> generation = PublishedGeneration(store, catalog, name);
    if (!generation) {
      const MutexLock lock(&mutex_);
      searches_.erase(name);
    } else if (const auto entries = store.Count(LeadOfWords(name, *generation)); entries.ok()) {
      all.push_back({name, *entries, searches});
    }
  }
  return all;
}

}  // namespace trifecta::daemon
