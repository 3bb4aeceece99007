#include "storage/check/collection_tally.h"

#include "storage/base/expiry.h"
#include "storage/base/item.h"

namespace trifecta::storage {
namespace {

// A record begins with its generation (EncodeRecord in daemon/catalog/catalog.cc).
std::optional<Generation> GenerationOfRecord(const WordState& record) {
  return DecodeGeneration(record.value.bytes().substr(0, kGenerationBytes));
}

// The generation is followed by '1' if the collection exists, and by the letter of its type.
bool IsRecordOfItems(const WordState& record) {
  const std::string_view bytes = record.value.bytes();
  return bytes.size() > kGenerationBytes && bytes.substr(kGenerationBytes).starts_with("1i");
}

}  // namespace

void CollectionTally::Count(const Entry& entry, Counts* counts) {
  ++counts->entries;
  if (!entry.tombstone) ++counts->words;
  if (!entry.tombstone && !JsonValueOf(entry.value).empty()) ++counts->values;
  counts->has_items |= IsItemBody(entry.value.bytes());
  counts->has_expiries |= ExpiryOf(entry.value.bytes()) != 0;
  if (entry.blocked) ++counts->blocks;
}

void CollectionTally::Add(const Entry& entry) {
  if (!HasLead(entry.word)) {
    Count(entry, &default_);
  } else if (entry.word.starts_with(kCatalogLead)) {
    Collection& collection = named_[std::string(TextOf(entry.word))];
    collection.current = GenerationOfRecord(entry);
    collection.has_items = IsRecordOfItems(entry);
  } else if (const std::optional<CollectionKey> key = ParseCollectionKey(entry.word)) {
    Counts& counts = named_[std::string(key->name)].generations[key->generation];
    if (key->is_block_list) {
      ++counts.entries;  // the block itself is the word's entry
      counts.has_items |= IsItemBody(entry.value.bytes());
    } else {
      Count(entry, &counts);
    }
  }
}

CollectionSummary CollectionTally::Summarize(const std::string& name,
                                             const Collection& collection) {
  CollectionSummary summary;
  summary.name = name;
  summary.has_items = collection.has_items;
  summary.generation = collection.current.value_or(collection.generations.rbegin()->first);
  for (const auto& [generation, counts] : collection.generations) {
    if (generation < summary.generation) {
      summary.reclaimable += counts.entries;
    } else if (generation > summary.generation) {
      summary.unpublished += counts.entries;
    } else {
      summary.words = counts.words;
      summary.values = counts.values;
      summary.has_expiries = counts.has_expiries;
      summary.blocks = counts.blocks;
      if (!collection.current) summary.has_items = counts.has_items;
    }
  }
  return summary;
}

std::vector<CollectionSummary> CollectionTally::Summaries() const {
  std::vector<CollectionSummary> summaries;
  if (default_.entries > 0) summaries.push_back(Summarize("", {0, {{0, default_}}}));
  for (const auto& [name, collection] : named_) {
    if (!collection.generations.empty()) summaries.push_back(Summarize(name, collection));
  }
  return summaries;
}

}  // namespace trifecta::storage
