// Turns the age of a collection's fields into ordinary settings, so that no other code needs to
// know which release has stored them. The catalog is replicated, so CatalogKeeper applies this as
// one more change of each record, and no node converts its own copy at startup. Pure.
#pragma once

#include <functional>
#include <string>

#include "daemon/catalog/catalog.h"
#include "net/api/algolia_setting.h"

namespace trifecta::replication {

// Returns the setting `algolia` of the collection with a name.
using ReadIndexSetting = std::function<Result<net::IndexSetting>(const std::string& collection)>;

// Whether the record's fields have an earlier version than a cluster of this protocol gives them.
bool AwaitsUpgrade(const CatalogRecord& record, net::ProtocolVersion protocol);

// Gives them that version. Details that searches have omitted become private, items become stale if
// they would now be derived differently, and await a StaleSurvey if they may need one. `revision`
// is as for Change.
Status UpgradeRecord(net::ProtocolVersion protocol, Generation revision,
                     const ReadIndexSetting& read_index, CatalogRecord* record);

}  // namespace trifecta::replication
