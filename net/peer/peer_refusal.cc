#include "net/peer/peer_refusal.h"

#include "net/peer/peer_envelope.h"
#include "storage/base/text.h"
#include "storage/json/json.h"

namespace trifecta::net {

std::string PeerRefusal(int status, std::string_view body) {
  if (status == kTokenRefused) {
    return "rejects this node's token: it is missing or wrong; give both nodes the same "
           "peer_token_file (or token_file, if that is unset)";
  }
  if (IsOfOtherProgram(status)) {
    return StrCat("does not respond like trifectad",
                  status == kNoNode ? "" : StrCat(" (HTTP status ", status, ")"),
                  ": another program or an older version is listening there; check the address");
  }
  const Result<JsonValue> problem = ParseJson(body);
  const std::string_view detail = problem.ok() ? (*problem)["detail"].string() : "";
  if (detail.empty()) return StrCat("responds with HTTP status ", status);
  return StrCat("rejects the request (", status, "): ", detail);
}

bool IsOfOtherProgram(int status) {
  return status == kNoNode || (status >= 300 && status < 400) || status == 404 || status == 405 ||
         status == 501;
}

bool IsLastingRefusal(int status) {
  return (status >= 400 && status < 500) || IsOfOtherProgram(status);
}

bool SuggestsWrongAddress(int status, std::string_view body) {
  constexpr int kForbidden = 403;
  if (status == kTokenRefused || status == kForbidden || IsOfOtherProgram(status)) return true;
  const Result<JsonValue> problem = ParseJson(body);
  const std::string_view detail = problem.ok() ? (*problem)["detail"].string() : "";
  // The survivors of a recovery do not all adopt the new cluster ID at the same moment.
  if (status == kMisdirected) return !detail.starts_with(kClusterMismatch);
  // A node explains each of its errors in a problem document.
  return detail.empty();
}

}  // namespace trifecta::net
