// Per-collection entry counts for the offline check.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "storage/base/entry.h"
#include "storage/base/key.h"
#include "storage/check/check.h"

namespace trifecta::storage {

class CollectionTally {
 public:
  // Once per key. A key with a malformed lead belongs to no collection.
  void Add(const Entry& entry);

  // The collections that have entries, by name. The current generation is the one in the catalog
  // record. If another node holds the record, it is the highest one that has entries here, and
  // these show the type.
  std::vector<CollectionSummary> Summaries() const;

 private:
  struct Counts {
    uint64_t entries = 0, words = 0, values = 0, blocks = 0;
    bool has_items = false, has_expiries = false;
  };
  struct Collection {
    std::optional<Generation> current;
    std::map<Generation, Counts> generations;
    bool has_items = false;  // according to its catalog record
  };

  static void Count(const Entry& entry, Counts* counts);
  static CollectionSummary Summarize(const std::string& name, const Collection& collection);

  Counts default_;
  std::map<std::string, Collection, std::less<>> named_;
};

}  // namespace trifecta::storage
