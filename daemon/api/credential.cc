#include "daemon/api/credential.h"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "daemon/cluster/access_token.h"
#include "net/url.h"
#include "storage/base/ascii.h"
#include "storage/base/text.h"

namespace trifecta::daemon {
namespace {

// Calls `visit(name, value)` for each parameter, with the name decoded and the value as sent.
// Unlike ParseQuery it also reads the rest of a malformed query.
template <typename Visit>
void VisitParameters(std::string_view query, const Visit& visit) {
  while (!query.empty()) {
    const std::string_view parameter = query.substr(0, query.find('&'));
    const std::string_view name = parameter.substr(0, parameter.find('='));
    const std::string_view value = parameter.substr(std::min(name.size() + 1, parameter.size()));
    name.find('%') == name.npos ? visit(name, value) : visit(DecodedOrAsSent(name), value);
    query.remove_prefix(std::min(parameter.size() + 1, query.size()));
  }
}

}  // namespace

std::string DecodedOrAsSent(std::string_view text) {
  Result<std::string> decoded = net::PercentDecode(text);
  return decoded.ok() ? std::move(*decoded) : std::string(text);
}

Credential CredentialOf(const net::HttpHead& head) {
  Credential sent;
  const bool is_algolia = head.path.starts_with(kAlgoliaPath);
  VisitParameters(head.query, [&](std::string_view name, std::string_view value) {
    if (name == kKeyParameter) sent.key = DecodedOrAsSent(value);
    if (is_algolia && EqualsIgnoringCase(name, kAlgoliaKeyName))
      sent.bearer = DecodedOrAsSent(value);
  });
  if (sent.bearer.empty() && is_algolia) sent.bearer = head.Header(kAlgoliaKeyName);
  if (sent.bearer.empty()) sent.bearer = BearerOf(head.Header("authorization"));
  return sent;
}

std::string_view TokenOf(const net::Request& request) {
  std::string_view token;
  if (request.path.starts_with(kAlgoliaPath)) {
    for (const auto& [name, value] : request.query) {
      if (EqualsIgnoringCase(name, kAlgoliaKeyName)) token = value;
    }
    if (token.empty()) token = request.Header(kAlgoliaKeyName);
  }
  return token.empty() ? BearerOf(request.Header("authorization")) : token;
}

std::string WithoutCredentials(std::string_view query) {
  std::string shown;
  const char* copied = query.data();
  VisitParameters(query, [&](std::string_view name, std::string_view value) {
    // Keys begin with "eyJ", which also finds one under a mistyped name or in another value. The
    // application ID and the API key are easily swapped.
    const bool is_secret = name == kKeyParameter || value.find("eyJ") != value.npos ||
                           EqualsIgnoringCase(name, kAlgoliaKeyName) ||
                           EqualsIgnoringCase(name, "x-algolia-application-id");
    if (!is_secret || value.empty()) return;
    shown.append(copied, value.data()).append("REDACTED");
    copied = value.data() + value.size();
  });
  return shown.append(copied, query.data() + query.size());
}

std::string PathWithoutCredentials(std::string_view path) {
  constexpr std::string_view kKeysPath = "/1/keys/";
  const size_t at = path.find(kKeysPath);
  return at == path.npos ? std::string(path) : StrCat(path.substr(0, at), kKeysPath, "REDACTED");
}

}  // namespace trifecta::daemon
