// Patterns for host names and web origins, in which `*` stands for the leading labels of a name.
#pragma once

#include <string_view>

namespace trifecta::net {

// Whether `pattern` is a name without `*`, `*` alone, or `*.` followed by such a name.
bool IsHostPattern(std::string_view pattern);

// `*` matches every host. `*.svc` matches `a.svc` and `a.b.svc`, but not `svc`. Both arguments are
// in lower case and have no port.
bool MatchesHost(std::string_view pattern, std::string_view host);

// `*` matches every origin. `https://*.example.com` matches the subdomains of example.com with that
// scheme and port. Both arguments are in lower case.
bool MatchesOrigin(std::string_view pattern, std::string_view origin);

}  // namespace trifecta::net
