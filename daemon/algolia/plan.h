// From a query to its plan: the part that depends on the collection, and on the cluster's protocol.
#pragma once

#include "daemon/algolia/request.h"

namespace trifecta::daemon::algolia {

// May be repeated with another scope. kWrongCollectionType: it needs items.
Result<storage::SearchPlan> CompileQuery(Query* query, const Scope& scope);

}  // namespace trifecta::daemon::algolia
