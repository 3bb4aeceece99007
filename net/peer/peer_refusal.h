// What it means when a peer's HTTP server answers a request with something else than 200.
#pragma once

#include <string>
#include <string_view>

namespace trifecta::net {

// The peer does not know our token.
inline constexpr int kTokenRefused = 401;
// It is not the node that was meant, or is of another cluster.
inline constexpr int kMisdirected = 421;
// In place of a status: what came was no answer of a node.
inline constexpr int kNoNode = 1;
// The same: it and we cannot agree on TLS.
inline constexpr int kNoTls = 2;

// `status` in a sentence without its subject, which is the peer: "refuses our token: ...". `body`
// is the answer's, a problem (net/http/http.h) if a node gave it.
std::string PeerRefusal(int status, std::string_view body);

// Whether no node of this version answers so: another program listens there.
bool IsOfOtherProgram(int status);

// Whether such an answer will stay the same until somebody mends something: worth a warning.
bool IsLastingRefusal(int status);

// Whether such a response, which is not 200, suggests that the peer's address now belongs to
// another node or another program.
bool SuggestsWrongAddress(int status, std::string_view body);

}  // namespace trifecta::net
