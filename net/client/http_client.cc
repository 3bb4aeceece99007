#include "net/client/http_client.h"

#include <utility>

#include "net/http_reply_parser.h"
#include "net/http_text.h"
#include "net/limits.h"
#include "storage/base/text.h"

namespace trifecta::net {
namespace {

using std::chrono::steady_clock;

// Up to this size a body goes in one piece with the head.
constexpr size_t kSentTogetherMax = 16 * 1024;

std::string RequestHead(const HttpCall& call, const Endpoint& endpoint) {
  std::string head =
      StrCat(call.method, ' ', call.target, " HTTP/1.1\r\nHost: ", endpoint.HostAndPort(),
             "\r\nUser-Agent: trifecta/" TRIFECTA_VERSION "\r\n");
  for (const auto& [name, value] : call.headers) head += StrCat(name, ": ", value, "\r\n");
  if (!call.body.empty() || call.method == "POST" || call.method == "PUT") {
    head += StrCat("Content-Length: ", call.body.size(), "\r\n");
  }
  return head + "\r\n";
}

}  // namespace

std::string_view HttpReply::Header(std::string_view name) const {
  for (const auto& [key, value] : headers) {
    if (key == name) return value;
  }
  return {};
}

HttpClient::HttpClient(Endpoint endpoint, HttpClientOptions options)
    : endpoint_(std::move(endpoint)), options_(std::move(options)) {}

HttpClient::~HttpClient() = default;

Status HttpClient::Connect() {
  if (connection_ != nullptr) return Status::Ok();
  auto connection = HttpConnection::Connect(endpoint_, options_.connect_timeout, options_.cancel_fd,
                                            options_.tls);
  if (!connection.ok()) return connection.status();
  connection_ = std::move(*connection);
  return Status::Ok();
}

Result<HttpReply> HttpClient::Exchange(const HttpCall& call, HttpReplyParser* parser) {
  const auto end = steady_clock::now() + call.timeout;
  const auto deadline = [&] { return call.download ? steady_clock::now() + call.timeout : end; };

  std::string head = RequestHead(call, endpoint_);
  std::string_view rest = call.body;
  if (rest.size() <= kSentTogetherMax) head += std::exchange(rest, {});
  Result<bool> sent = connection_->Send(head, deadline());
  if (sent.ok() && *sent) sent = connection_->Send(rest, deadline());
  if (!sent.ok()) return sent.status();

  // A node that answers before it has the whole request refuses it, and its answer says why.
  buffer_.resize(kReadBytes);
  auto state = HttpReplyParser::State::kMore;
  while (state == HttpReplyParser::State::kMore) {
    const Result<size_t> received = connection_->Receive(buffer_, deadline());
    if (!*sent && !parser->began() && (!received.ok() || *received == 0)) {
      return Status(StatusCode::kUnavailable, "connection reset by the node");
    }
    if (!received.ok()) return received.status();
    state = *received == 0 ? parser->TakeEnd() : parser->Take({buffer_.data(), *received});
    const bool hand_over = call.download && parser->status() >= 200 && parser->status() < 300;
    if (hand_over && !parser->body().empty()) {
      TRIFECTA_RETURN_IF_ERROR(call.download(parser->body()));
      parser->body().clear();
    }
  }
  const Status& problem = parser->problem();
  if (problem.code() == StatusCode::kInternal) {
    return Status(StatusCode::kInternal, StrCat("invalid HTTP response: ", problem.message()));
  }
  if (!problem.ok()) return problem;
  if (!*sent || !parser->keep_alive()) connection_.reset();

  HttpReply reply;
  reply.status = parser->status();
  for (const auto& [name, value] : parser->headers()) {
    reply.headers.emplace_back(LowerCase(name), value);
  }
  reply.body = std::move(parser->body());
  return reply;
}

Result<HttpReply> HttpClient::Send(const HttpCall& call) {
  // A kept connection may be closed by the node just now: then nobody knows what it has seen.
  if (call.once) connection_.reset();
  may_have_arrived_ = false;  // and stays true where a second try does not even connect
  for (;;) {
    const bool reused = connection_ != nullptr;
    TRIFECTA_RETURN_IF_ERROR(Connect());
    if (call.once) {
      // After an interruption nothing new is begun, which leaves no doubt about this request.
      auto waited = WaitFor(-1, 0, options_.cancel_fd, steady_clock::now());
      if (waited.status().code() == StatusCode::kCancelled) return waited.status();
      connection_->FinishWithin(kInterruptedGrace);
    }
    may_have_arrived_ = true;
    HttpReplyParser parser(HttpReplyParser::Server::kAny, kReplyBytesMax);
    auto reply = Exchange(call, &parser);
    if (reply.ok()) return reply;
    connection_.reset();
    if (reply.status().code() == StatusCode::kTimeout) {
      return Status(StatusCode::kTimeout,
                    StrCat("connected, but no response within ", TimeText(call.timeout)));
    }
    // The node had closed the kept connection before it saw the request.
    const bool stale = reused && !call.once && !parser.began() &&
                       reply.status().code() == StatusCode::kUnavailable;
    if (!stale) return reply;
  }
}

}  // namespace trifecta::net
