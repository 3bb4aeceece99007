#include "daemon/self_check.h"

#include <string>
#include <string_view>

#include "net/socket.h"
#include "storage/base/text.h"

namespace trifecta::daemon {
namespace {

using std::chrono::steady_clock;

constexpr std::string_view kAsk =
    "GET /live HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";
constexpr std::string_view kAlive = "HTTP/1.1 200 ";

}  // namespace

Status CheckLive(net::HttpServer* server, std::chrono::milliseconds patience) {
  const auto deadline = steady_clock::now() + patience;
  Result<net::Socket> socket = server->Connect();
  if (!socket.ok()) return socket.status();
  socket->Send(kAsk);  // a new socket has room for a line
  std::string answer;
  char buffer[512];
  while (answer.size() < kAlive.size()) {
    const net::Socket::Transfer transfer = socket->Receive(buffer);
    if (transfer.outcome == net::Socket::Outcome::kEnd) break;
    answer.append(buffer, transfer.count);
    if (transfer.outcome == net::Socket::Outcome::kWouldBlock &&
        !socket->Wait(net::Socket::Direction::kIn, deadline - steady_clock::now())) {
      return {StatusCode::kTimeout, StrCat("self-check failed: no response to GET /live within ",
                                           patience.count(), " ms")};
    }
  }
  if (answer.starts_with(kAlive)) return Status::Ok();
  const std::string_view line = std::string_view(answer).substr(0, answer.find('\r'));
  return {StatusCode::kUnavailable, StrCat("self-check failed: GET /live returned '", line, "'")};
}

}  // namespace trifecta::daemon
