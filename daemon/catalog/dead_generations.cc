#include "daemon/catalog/dead_generations.h"

#include <algorithm>
#include <utility>

#include "daemon/catalog/unpublished.h"
#include "daemon/replication/range_reader.h"
#include "storage/base/text.h"

namespace trifecta::replication {
namespace {

// The first key after all generations of `name`.
std::string EndOfCollection(std::string_view name) {
  return StrCat(kCollectionsLead, name, kCatalogLead);
}

}  // namespace

Result<std::vector<StoredCollection>> StoredCollections(const storage::Store& store,
                                                        std::string_view after, size_t limit) {
  std::vector<StoredCollection> stored;
  WordRange rest{EndOfCollection(after), std::string(kCatalogLead)};
  storage::Page page;
  while (true) {
    bool end = false;
    TRIFECTA_RETURN_IF_ERROR(ReadRange(store, rest, 1, &page, &end));
    if (page.empty()) break;
    const std::optional<CollectionKey> key = ParseCollectionKey(page.word(0));
    if (!key) return Status(StatusCode::kDataDamaged, "a stored key has an invalid lead");
    if (!stored.empty() && stored.back().name == key->name) {
      stored.back().later.push_back(key->generation);
    } else if (stored.size() < limit) {
      stored.push_back({std::string(key->name), key->generation});
    } else {
      break;
    }
    rest.low =
        RangeOfPrefix(LeadOfWords(key->name, key->generation)).end;  // its blocks sort before
  }
  return stored;
}

Result<std::vector<WordRange>> FindDeadRanges(std::span<const StoredCollection> stored,
                                              Millis deadline, Stamper* stamper,
                                              const RunOperation& run) {
  std::vector<std::string_view> names;
  for (const StoredCollection& one : stored) names.push_back(one.name);
  const Result<std::vector<CatalogRecord>> records = ReadRecords(names, deadline, run);
  if (!records.ok()) return records.status();
  std::vector<NamedRecord> superseding;
  std::vector<WordRange> dead;
  for (size_t i = 0; i < stored.size(); ++i) {
    const CatalogRecord& record = (*records)[i];
    const auto& [name, oldest, later] = stored[i];
    const size_t known = dead.size();
    if (record.generation > oldest) dead.push_back(GenerationsBelow(name, record.generation));
    for (const Generation one : Unpublished::Of(record).abandoned) {
      if (one == oldest || std::ranges::count(later, one) > 0)
        dead.push_back({GenerationsBelow(name, one).end, GenerationsBelow(name, one + 1).end});
    }
    if (dead.size() > known) superseding.push_back({name, record});
  }
  // A read quorum may be smaller than a majority, and then other readers could miss the record.
  TRIFECTA_RETURN_IF_ERROR(WriteRecords(superseding, deadline, stamper, run));
  return dead;
}

void DeadRanges::Add(std::span<const WordRange> ranges, Millis now) {
  constexpr Millis kRotationTime = 600'000;
  const MutexLock lock(&mutex_);
  if (now >= rotate_at_) {
    older_ = std::exchange(recent_, {});
    rotate_at_ = now + kRotationTime;
  }
  for (const WordRange& range : ranges) AddRange(&recent_, range);
}

void DeadRanges::RemoveFrom(storage::Page* page) const {
  const MutexLock lock(&mutex_);
  if (recent_.empty() && older_.empty()) return;
  storage::Page kept;
  for (size_t i = 0; i < page->size(); ++i) {
    const std::string_view key = page->word(i);
    if (!AnyContains(recent_, key) && !AnyContains(older_, key)) kept.Add(page->entry(i));
  }
  *page = std::move(kept);
}

}  // namespace trifecta::replication
