// How the caller of a request learns which collections the request has changed.
#pragma once

#include <string>

#include "daemon/catalog/catalog.h"

namespace trifecta::daemon {

class ChangeObserver {
 public:
  virtual ~ChangeObserver() = default;

  // This node has written the catalog record `after`. Unless `is_certain`, the write has failed,
  // but may still take effect. It must not block for a creation.
  virtual void OnChange(const std::string& name, const replication::CatalogRecord& before,
                        const replication::CatalogRecord& after, bool is_certain) const = 0;
};

}  // namespace trifecta::daemon
