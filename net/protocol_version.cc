#include "net/protocol_version.h"

#include "storage/base/text.h"

namespace trifecta::net {

std::string VersionConflict(std::string_view node_name, ProtocolVersion node,
                            std::string_view cluster_name, ProtocolVersion cluster) {
  const bool too_new = node > cluster;
  return StrCat(node_name, " is too ", too_new ? "new" : "old", " for ", cluster_name,
                ": it supports protocol version ", too_new ? node - 1 : node, " at ",
                too_new ? "least" : "most", ", but the cluster uses version ", cluster, "; ",
                too_new ? "upgrade all nodes to the intermediate release first, then restart it"
                        : "install the release that the other nodes run, then restart it");
}

}  // namespace trifecta::net
