// Logs who has created, changed, published or dropped a collection, or deleted many of its entries:
//
//   collection 'shop' published: 3 entries replace 5000; client 192.0.2.1:40000, token 9f86d081
//
// A line has no secret and no entry. The token's fingerprint is the beginning of its SHA-256.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "daemon/api/api.h"
#include "daemon/collections/change_observer.h"
#include "daemon/collections/requests.h"
#include "net/http/http.h"

namespace trifecta::daemon {

// Serves one request, whose handler it may outlive. Thread-safe.
class AuditLog final : public ChangeObserver {
 public:
  // `context` must outlive this object.
  AuditLog(const ApiContext& context, const net::Request& request);

  // `event` follows the name of the collection, which is empty for the default one.
  void Write(std::string_view name, std::string_view event) const;

  void OnChange(const std::string& name, const replication::CatalogRecord& before,
                const replication::CatalogRecord& after, bool is_certain) const override;

 private:
  // As text, which says so if the count fails.
  std::string Count(const std::string& name, const replication::CatalogRecord& record) const;

  const ApiContext* context_;
  CallOptions options_;
  std::string address_, forwarded_for_, token_;
};

// The entries of a generation, for a request that succeeds without that number. The count gets only
// a small part of the request's time, and gives nothing if it fails.
std::optional<uint64_t> TryCount(const ApiContext& context, const std::string& name,
                                 Generation generation, const CallOptions& options);

}  // namespace trifecta::daemon
