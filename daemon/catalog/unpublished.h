// What the catalog knows of the hidden generations of a collection: the option
// Option::kUnpublished. It applies to every type, and also to a name without a collection.
#pragma once

#include <set>

#include "daemon/catalog/catalog.h"

namespace trifecta::replication {

struct Unpublished {
  // Each has generations above the record's. No write to an abandoned one counts, and it is never
  // published. A temporary one may be abandoned by a later replacement.
  std::set<Generation> abandoned, temporary;
  // The settings by which the items of one generation are derived, and get it as their revision.
  Generation staged = 0;
  net::SettingValues staged_settings;

  static Unpublished Of(const CatalogRecord& record);
  // It forgets the oldest generations beyond a limit.
  void StoreIn(CatalogRecord* record, Generation revision) const;

  // Makes `record` what the writes to `generation` go by. False if their items do not get
  // that revision.
  bool ApplyStaged(Generation generation, CatalogRecord* record) const;
};

}  // namespace trifecta::replication
