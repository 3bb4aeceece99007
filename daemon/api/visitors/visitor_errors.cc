#include "daemon/api/visitors/visitor_errors.h"

#include <string_view>
#include <utility>

#include "daemon/api/authorization.h"
#include "storage/json/json_source.h"

namespace trifecta::daemon {

bool IsFromVisitor(const ApiContext& context, const net::Request& request) {
  if (RequiresToken(context)) return request.grant != nullptr && request.grant->is_search_key;
  return !request.Header("x-forwarded-for").empty() || !request.Header("origin").empty();
}

void HideServerErrorCause(net::Response* response) {
  if (response->later) {
    response->later = [start = std::move(response->later)](const net::ResponseCallback& respond) {
      start([respond](net::Response&& deferred) {
        HideServerErrorCause(&deferred);
        respond(std::move(deferred));
      });
    };
  }
  if (response->status < 500) return;
  const std::string_view detail = JsonMember(response->body, "detail");
  if (detail.empty()) return;
  response->body.replace(detail.data() - response->body.data(), detail.size(),
                         "\"the service cannot complete the request now; its operator can see why "
                         "with trifecta search or trifecta cluster-status\"");
}

}  // namespace trifecta::daemon
