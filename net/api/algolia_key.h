// Algolia's secured API keys: the Base64 of a hexadecimal HMAC-SHA256 and the URL-encoded
// parameters that it signs. net/api/search_key.h verifies them.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "net/api/grant.h"
#include "net/url.h"
#include "storage/base/status.h"

namespace trifecta::net {

inline constexpr std::string_view kFilterParameters[] = {"filters", "facetFilters", "tagFilters",
                                                         "numericFilters"};

struct SecuredKey {
  std::string signature;  // 32 bytes
  std::string parameters;

  // Nothing unless `key` has that form.
  static std::optional<SecuredKey> Split(std::string_view key);

  // Its kFilterParameters.
  QueryParameters Filters() const;
  // Lowers `expires`, in seconds since 1970. A parameter that it cannot obey is kInvalidArgument.
  Result<Grant> ToGrant(double* expires) const;
};

}  // namespace trifecta::net
