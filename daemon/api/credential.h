// Where requests carry their token or search key.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "net/http/http.h"
#include "net/http/http_head.h"

namespace trifecta::daemon {

inline constexpr std::string_view kKeyParameter = "key";
// Algolia's clients send a key or a token in a query parameter or header of this name, which counts
// only under their path.
inline constexpr std::string_view kAlgoliaKeyName = "x-algolia-api-key";
inline constexpr std::string_view kAlgoliaPath = "/1/";

// As the client sent it, not yet verified.
struct Credential {
  std::optional<std::string> key;  // the parameter `key`, which is never a token
  std::string bearer;              // a token or a key

  std::string_view key_or_bearer() const { return key ? *key : bearer; }
};

Credential CredentialOf(const net::HttpHead& head);
// The same as its `bearer`, for a handler. It lives as long as the request.
std::string_view TokenOf(const net::Request& request);

// `query` with every value that may hold a credential replaced, for the log.
std::string WithoutCredentials(std::string_view query);

// The same for a path, since one of Algolia's has a key.
std::string PathWithoutCredentials(std::string_view path);

// Percent-decodes `text` if it is well formed.
std::string DecodedOrAsSent(std::string_view text);

}  // namespace trifecta::daemon
