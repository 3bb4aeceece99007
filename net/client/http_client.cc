#include "net/client/http_client.h"

#include <poll.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <charconv>
#include <ctime>
#include <future>
#include <thread>

#include "net/limits.h"
#include "net/name_lookup.h"
#include "net/time_text.h"
#include "storage/base/text.h"

namespace trifecta::net {
namespace {

using std::chrono::milliseconds;
using std::chrono::steady_clock;

// Returns the events of `fd`, or 0 at the deadline or as soon as `cancel_fd` is readable.
int AwaitEvents(int fd, int events, int cancel_fd, steady_clock::time_point deadline) {
  std::array<pollfd, 2> waited{{{fd, static_cast<int16_t>(events), 0}, {cancel_fd, POLLIN, 0}}};
  while (true) {
    const auto left = std::chrono::ceil<milliseconds>(deadline - steady_clock::now());
    const auto timeout = static_cast<int>(std::clamp<int64_t>(left.count(), 0, 3'600'000));
    if (poll(waited.data(), waited.size(), timeout) > 0)
      return waited[1].revents != 0 ? 0 : waited[0].revents;
    if (steady_clock::now() >= deadline) return 0;
  }
}

Status Interrupted() { return {StatusCode::kCancelled, "interrupted"}; }

// RFC 9110, 5.6.7. -1 if the text is no date.
time_t ParseHttpDate(std::string_view text) {
  const std::string date(text);
  for (const char* format : {"%a, %d %b %Y %T GMT", "%A, %d-%b-%y %T GMT", "%a %b %e %T %Y"}) {
    tm parts{};
    if (strptime(date.c_str(), format, &parts) != nullptr) return timegm(&parts);
  }
  return -1;
}

std::string HeadOf(const Endpoint& endpoint, const HttpCall& call) {
  std::string host = endpoint.HostAndPort();
  if (endpoint.port == (endpoint.tls ? 443 : 80)) host.erase(host.rfind(':'));
  std::string head =
      StrCat(call.method, ' ', endpoint.path, call.target, " HTTP/1.1\r\nHost: ", host,
             "\r\nUser-Agent: trifecta/" TRIFECTA_VERSION "\r\n");
  for (const auto& [name, value] : call.headers) {
    if (!value.empty()) StrAppend(&head, name, ": ", value, "\r\n");
  }
  if (!call.body.empty() || call.method == "POST" || call.method == "PUT")
    StrAppend(&head, "Content-Length: ", call.body.size(), "\r\n");
  return head + "\r\n";
}

}  // namespace

bool WaitForInterrupt(int cancel_fd, milliseconds time) {
  return AwaitEvents(cancel_fd, POLLIN, -1, steady_clock::now() + time) != 0;
}

std::string_view HttpReply::Header(std::string_view name) const {
  for (const auto& [key, value] : headers) {
    if (key == name) return value;
  }
  return {};
}

std::chrono::seconds HttpReply::RetryAfter() const {
  constexpr int64_t kYear = int64_t{365} * 24 * 3600;
  const std::string_view value = Header("retry-after");
  if (value.empty()) return {};
  int64_t seconds = kYear;  // from_chars keeps this on overflow
  if (value.find_first_not_of("0123456789") == std::string::npos) {
    std::from_chars(value.data(), value.data() + value.size(), seconds);
  } else {
    // The server's clock is the reference, if the response has it.
    const time_t sent = ParseHttpDate(Header("date"));
    seconds = ParseHttpDate(value) - (sent > 0 ? sent : std::time(nullptr));
  }
  return std::chrono::seconds(std::clamp<int64_t>(seconds, 0, kYear));
}

HttpClient::HttpClient(Endpoint endpoint, HttpClientOptions options)
    : endpoint_(std::move(endpoint)), options_(std::move(options)) {}

HttpClient::~HttpClient() { Disconnect(); }

Result<HttpReply> HttpClient::Send(const HttpCall& call) {
  may_have_arrived_ = false;
  if (endpoint_.tls && options_.tls == nullptr) {
    return Status(StatusCode::kPermissionDenied, "TLS is not configured");
  }
  if (WaitForInterrupt(options_.cancel_fd)) return Interrupted();
  const TimePoint start = steady_clock::now();
  // The node may be closing a kept connection at this moment.
  for (bool is_kept = !call.once && socket_.open() && socket_.IsSilent();; is_kept = false) {
    if (!is_kept) TRIFECTA_RETURN_IF_ERROR(Connect());
    may_have_arrived_ = true;
    HttpReplyParser response;
    const TimePoint from = call.timeout_includes_connect ? start : steady_clock::now();
    const Status status = Exchange(call, from + call.timeout, &response);
    if (status.ok())
      return HttpReply{response.status(), response.headers(), std::move(response.body())};
    socket_.Reset();
    if (!is_kept || response.began() || status.code() != StatusCode::kUnavailable) return status;
  }
}

void HttpClient::Disconnect() {
  if (socket_.open()) socket_.SetResetOnClose(false);
  socket_.Close();
}

// The resolver knows no deadline, so its thread is abandoned at the timeout.
Result<std::vector<SocketAddress>> HttpClient::Resolve(TimePoint deadline) const {
  constexpr milliseconds kInterruptPeriod{10};
  if (auto address = ReadAddress(endpoint_); address.ok()) return address;
  std::packaged_task lookup([endpoint = endpoint_] { return LookUpName(endpoint, true); });
  auto found = lookup.get_future();
  std::thread(std::move(lookup)).detach();
  while (found.wait_for(kInterruptPeriod) != std::future_status::ready) {
    if (WaitForInterrupt(options_.cancel_fd)) return Interrupted();
    if (steady_clock::now() >= deadline)
      return Status(StatusCode::kTimeout, "name not known (the name server did not respond)");
  }
  return found.get();
}

Status HttpClient::Connect() {
  Disconnect();
  const TimePoint deadline = steady_clock::now() + options_.connect_timeout;
  const Result<std::vector<SocketAddress>> addresses = Resolve(deadline);
  if (!addresses.ok()) return addresses.status();
  Status failure(StatusCode::kUnavailable, "name not known");
  bool has_tried = false;
  for (size_t left = addresses->size(); const SocketAddress& address : *addresses) {
    Status status = socket_.StartConnect(address);
    // The address may be of a family that this host lacks, so others tell more.
    const bool is_tried = status.ok();
    const TimePoint now = steady_clock::now();
    if (is_tried) status = AwaitConnection(now + (deadline - now) / static_cast<int64_t>(left));
    if (status.ok()) return status;
    socket_.Close();
    if (status.code() == StatusCode::kCancelled || status.code() == StatusCode::kPermissionDenied)
      return status;
    if (is_tried || !has_tried) failure = status;
    has_tried |= is_tried;
    --left;
  }
  return failure;
}

Status HttpClient::AwaitConnection(TimePoint deadline) {
  while (true) {
    const Result<bool> is_done =
        socket_.FinishConnect(endpoint_.tls ? options_.tls.get() : nullptr, endpoint_);
    if (!is_done.ok()) return FailureOr(is_done.status());
    if (*is_done) break;
    const bool sends = socket_.tls() == nullptr || socket_.tls()->WantsOutput();
    if (AwaitEvents(socket_.fd(), sends ? POLLOUT : POLLIN, options_.cancel_fd, deadline) != 0)
      continue;
    if (WaitForInterrupt(options_.cancel_fd)) return Interrupted();
    return {StatusCode::kTimeout,
            StrCat("no response within ", TimeText(options_.connect_timeout))};
  }
  // After an ordinary close, the kernel keeps retransmitting a request, even if the process was
  // killed. A write could then arrive long after its repetition on another node, and undo later
  // writes.
  socket_.SetResetOnClose(true);
  return Status::Ok();
}

Status HttpClient::FailureOr(Status otherwise) const {
  if (socket_.tls() == nullptr || socket_.tls()->problem().empty()) return otherwise;
  return {StatusCode::kPermissionDenied, socket_.tls()->problem()};
}

// It reads while it sends, because a node refuses a request without reading its body.
Status HttpClient::Exchange(const HttpCall& call, TimePoint deadline, HttpReplyParser* response) {
  std::string head = HeadOf(endpoint_, call);
  const size_t joined = call.body.size() <= kReadBytes ? call.body.size() : 0;
  head += call.body.substr(0, joined);
  std::string_view unsent = head, rest = call.body.substr(joined);
  int cancel_fd = options_.cancel_fd;
  while (true) {
    Socket::Transfer sent{Socket::Outcome::kMoved};
    while (!unsent.empty() && (sent = socket_.Send(unsent)).count > 0) {
      unsent.remove_prefix(sent.count);
      if (unsent.empty()) std::swap(unsent, rest);
    }
    const int events = POLLIN | (sent.outcome == Socket::Outcome::kWouldBlock ? POLLOUT : 0);
    const bool is_ready =
        socket_.HasInput() || AwaitEvents(socket_.fd(), events, cancel_fd, deadline) != 0;
    if (!is_ready && WaitForInterrupt(cancel_fd)) {
      if (!call.once) return Interrupted();
      cancel_fd = -1;
      deadline = std::min(deadline, steady_clock::now() + call.grace);
      continue;
    }
    const Result<bool> is_done = Receive(call, &deadline, response);
    if (!is_done.ok()) return is_done.status();
    if (*is_done) break;
    if (steady_clock::now() < deadline) continue;
    if (cancel_fd != options_.cancel_fd)
      return {StatusCode::kCancelled, "interrupted before the response arrived"};
    return {StatusCode::kTimeout,
            StrCat("connected, but no response within ", TimeText(call.timeout))};
  }
  if (!unsent.empty()) socket_.Reset();
  if (!response->keep_alive()) Disconnect();
  return Status::Ok();
}

Result<bool> HttpClient::Receive(const HttpCall& call, TimePoint* deadline,
                                 HttpReplyParser* response) {
  std::array<char, kReadBytes> buffer;
  const ssize_t count = socket_.TryReceive(buffer);
  if (count < 0 && errno == EAGAIN) return false;
  if (count < 0) return FailureOr({StatusCode::kUnavailable, ConnectionFailure(ECONNRESET)});
  const HttpReplyParser::State state =
      count == 0 ? response->TakeEnd()
                 : response->Take({buffer.data(), static_cast<size_t>(count)});
  std::string& body = response->body();
  if (call.download && !body.empty() && response->status() < 300) {
    if (call.download_head != nullptr && call.download_head->status == 0)
      *call.download_head = {response->status(), response->headers(), ""};
    TRIFECTA_RETURN_IF_ERROR(call.download(body));
    body.clear();
  }
  if (call.download) *deadline = steady_clock::now() + call.timeout;  // the sink's time is free
  if (body.size() > kReplyBytesMax) {
    return Status(StatusCode::kTooLarge,
                  StrCat("the response is larger than ", kReplyBytesMax, " bytes"));
  }
  if (state != HttpReplyParser::State::kBad) return state == HttpReplyParser::State::kDone;
  return count == 0 ? response->problem()
                    : response->problem().WithContext("invalid HTTP response");
}

}  // namespace trifecta::net
