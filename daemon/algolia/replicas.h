// A replica is another name for an index, its primary, with another sort. It is an empty collection
// whose setting `algolia` names the primary, and it counts only while the primary lists it.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "daemon/algolia/index_call.h"

namespace trifecta::daemon::algolia {

inline net::IndexSetting IndexSettingOf(const CatalogRecord& record) {
  return net::IndexSetting::Of(record.Get(net::kIndexSetting));
}

// Nothing unless it is a replica.
std::optional<Index> PrimaryOf(const net::IndexSetting& index);

// Makes replicas of all that `after`, the coming setting of the call's index, lists. If one cannot
// be a replica, none becomes one.
Status AdoptReplicas(IndexCall& call, const net::IndexSetting& after);
// Drops the replicas that the call's index listed `before`, and does not list `after`.
Status DropReplicas(const IndexCall& call, const net::IndexSetting& before,
                    const net::IndexSetting& after);
// IndexSetting::sorted of `index`, from the latest settings of its replicas.
Result<std::vector<std::string>> SortedPathsOf(const IndexCall& call,
                                               const net::IndexSetting& index);

}  // namespace trifecta::daemon::algolia
