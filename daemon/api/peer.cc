#include <algorithm>
#include <utility>

#include "daemon/api/routes.h"
#include "daemon/api/slow_log.h"
#include "daemon/cluster/peer_handler.h"
#include "storage/base/text.h"

namespace trifecta::daemon {
namespace {

using net::Request;
using net::Response;
using std::chrono::steady_clock;

// The answered items whose time is not over yet, and where their answers belong.
struct LiveCalls {
  std::vector<PeerCall> calls;
  std::vector<size_t> places;
};

// Whose requests the calls are for, as the slow log shows it. Most requests of a node are for few.
std::string ClientRequests(const net::PeerRequest& message) {
  constexpr size_t kShown = 4;
  std::vector<std::string_view> ids;
  for (const net::PeerItem& item : message.items) {
    const std::string_view id = item.request_id;
    if (!id.empty() && std::find(ids.begin(), ids.end(), id) == ids.end()) ids.push_back(id);
  }
  std::string text;
  for (size_t i = 0; i < ids.size() && i < kShown; ++i) text += StrCat(i > 0 ? "," : "", ids[i]);
  if (ids.size() > kShown) text += StrCat("+", ids.size() - kShown);
  return text;
}

void Serve(const ApiContext& context, PeerHandler* handler, const Request& request,
           const net::PeerRequest& message, std::vector<net::PeerAnswer>* answers) {
  const auto now = steady_clock::now();
  const bool fenced = !handler->fence().Admits(message.mark);
  LiveCalls live;
  for (const net::PeerItem& item : message.items) {
    if (!net::IsAnswered(item.kind)) {
      handler->Deliver(item.kind, message.from, item.bytes);
      continue;
    }
    if (fenced) {
      answers->push_back({true, std::string(net::MarkFence::kRefusal)});
      continue;
    }
    const auto deadline = request.arrived + item.patience;
    if (deadline > now) {
      live.calls.push_back({item.kind, item.bytes, deadline});
      live.places.push_back(answers->size());
    }
    answers->push_back({true, "the deadline passed before the request was processed"});
  }
  if (live.calls.empty()) return;
  std::vector<net::PeerAnswer> given(live.calls.size());
  handler->Answer(message.from, live.calls, &given);
  if (request.trace != nullptr) {
    const auto done = steady_clock::now();
    request.trace->store = done - now;
    const bool slow =
        context.slow_log != nullptr && context.slow_log->IsSlow(done - request.arrived);
    if (slow) request.trace->id = ClientRequests(message);
  }
  for (size_t i = 0; i < live.places.size(); ++i) {
    (*answers)[live.places[i]] = std::move(given[i]);
  }
}

void Messages(const ApiContext& context, const Request& request, Response& response) {
  PeerHandler* const handler = context.peers.load(std::memory_order_acquire);
  if (handler == nullptr) {
    response = net::ProblemResponse(503, "unavailable", "the node is starting");
    return;
  }
  // A peer route's body is always buffered.
  const Result<net::PeerRequest> message = net::DecodePeerRequest(request.body->Whole().value());
  if (Refuses(&response, message.status())) return;
  // One-way messages name their cluster themselves. A node that has not heard yet that its cluster
  // goes on with another id, after a majority was lost, has to reach those that have.
  const bool for_words = std::any_of(message->items.begin(), message->items.end(),
                                     [](const auto& item) { return net::IsAnswered(item.kind); });
  const net::NodeId cluster = for_words ? handler->cluster() : net::NodeId();
  if (const auto reason = net::Misdirected(*message, handler->self(), cluster)) {
    response = net::ProblemResponse(421, "misdirected", *reason);
    return;
  }
  std::vector<net::PeerAnswer> answers;
  Serve(context, handler, request, *message, &answers);
  response.content_type = "application/octet-stream";
  net::EncodePeerAnswers(handler->self(), handler->fence().Of(message->from), answers,
                         &response.body);
}

}  // namespace

std::vector<ApiRoute> PeerRoutes() {
  ApiRoute messages{"POST", net::kPeerPath, Messages, {}, net::Lane::kPeer};
  messages.needs_ready = false;
  // Nodes call each other by names that only the caller's configuration may have. No web page gets
  // in by a name of its own, since no browser does.
  messages.any_host = true;
  messages.for_nodes = true;
  messages.body_bytes_max = net::kPeerBytesMax;
  ApiRoute protocol = messages;
  protocol.pattern = net::kPeerProtocolPath;
  protocol.lane = net::Lane::kProtocol;
  return {messages, protocol};
}

}  // namespace trifecta::daemon
