#include "tests/bench/common/load_generator.h"

#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <charconv>
#include <cstring>
#include <deque>
#include <vector>

#include "net/socket.h"
#include "tests/bench/common/die.h"

namespace trifecta::bench {
namespace {

using Clock = std::chrono::steady_clock;

// Answers of searches are a few hundred bytes.
constexpr size_t kReadBytes = 16 * 1024;
// How often plan.done is asked.
constexpr std::chrono::milliseconds kLookInterval{3};
constexpr std::string_view kHeadEnd = "\r\n\r\n";
constexpr std::string_view kLength = "\r\ncontent-length: ";

net::Socket Connect(uint16_t port, const net::TlsContextPtr& tls) {
  const int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(port);
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  if (fd < 0 || connect(fd, reinterpret_cast<sockaddr*>(&address), sizeof address) != 0) {
    Die("cannot connect to port " + std::to_string(port) + ": " + std::strerror(errno));
  }
  const int on = 1;
  setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  net::Socket made(fd);
  if (tls == nullptr) return made;
  made.StartTls(tls->Connect(fd, "127.0.0.1", port));
  if (made.tls()->Handshake() != net::TlsSession::Progress::kDone) Die(made.tls()->problem());
  fcntl(fd, F_SETFL, O_NONBLOCK);  // what comes may be no answer, but a ticket
  return made;
}

// The length of the answer's body; every answer asked for here has one.
size_t BodyLength(std::string_view head) {
  for (size_t at = head.find('\n'); at != std::string_view::npos; at = head.find('\n', at + 1)) {
    const std::string_view line = head.substr(at - 1, kLength.size());
    if (line.size() < kLength.size()) break;
    if (strncasecmp(line.data(), kLength.data(), kLength.size()) != 0) continue;
    size_t length = 0;
    const char* digits = line.data() + kLength.size();
    std::from_chars(digits, head.data() + head.size(), length);
    return length;
  }
  Die("an answer without a length: " + std::string(head));
}

struct Connection {
  uint16_t port = 0;
  net::Socket socket;
  std::string sampled_target;  // empty unless the request in flight is sampled
  Clock::time_point sent;
  std::string answer;

  // True when it has come as a whole.
  bool Whole() const {
    const size_t end = answer.find(kHeadEnd);
    if (end == std::string::npos) return false;
    const std::string_view head = std::string_view(answer).substr(0, end + 2);
    return answer.size() >= end + kHeadEnd.size() + BodyLength(head);
  }
};

class Generator {
 public:
  explicit Generator(const LoadPlan& plan) : plan_(plan), connections_(plan.connections) {
    epoll_ = epoll_create1(EPOLL_CLOEXEC);
    std::vector<uint16_t> ports = plan.more_ports;
    ports.insert(ports.begin(), plan.port);
    for (size_t i = 0; i < connections_.size(); ++i) {
      connections_[i].port = ports[i % ports.size()];
      Start(&connections_[i]);
    }
  }
  ~Generator() { close(epoll_); }

  LoadResult Run() {
    const double used = plan_.server == 0 ? 0 : ProcessorSeconds(plan_.server);
    const Timer timer;
    for (Connection& connection : connections_) Continue(&connection);
    Clock::time_point look = Clock::now() + kLookInterval;
    while (timer.Seconds() < plan_.seconds) {
      while (!idle_.empty() && static_cast<double>(sent_) < timer.Seconds() * plan_.rate) {
        Send(idle_.front());
        idle_.pop_front();
      }
      Turn();
      if (!plan_.done || Clock::now() < look) continue;
      if (plan_.done()) break;
      look = Clock::now() + kLookInterval;
    }
    result_.seconds = timer.Seconds();
    if (plan_.server != 0) result_.server_seconds = ProcessorSeconds(plan_.server) - used;
    return std::move(result_);
  }

 private:
  void Start(Connection* connection) {
    connection->socket = Connect(connection->port, plan_.tls);
    epoll_event event{};
    event.events = EPOLLIN;
    event.data.ptr = connection;
    epoll_ctl(epoll_, EPOLL_CTL_ADD, connection->socket.fd(), &event);
  }

  void Continue(Connection* connection) {
    if (plan_.rate > 0) return idle_.push_back(connection);
    Send(connection);
  }

  void Send(Connection* connection) {
    request_.clear();
    plan_.request(&request_);
    ++sent_;
    connection->sampled_target.clear();
    if (plan_.sample_interval != 0 && sent_ % plan_.sample_interval == 0) {
      const size_t begin = request_.find(' ') + 1;
      connection->sampled_target = request_.substr(begin, request_.find(' ', begin) - begin);
    }
    connection->answer.clear();
    connection->sent = Clock::now();
    // Requests are far smaller than a socket's empty buffer: they go out whole.
    const ssize_t put = connection->socket.TrySend(request_);
    if (put != static_cast<ssize_t>(request_.size())) Restart(connection);
  }

  void Restart(Connection* connection) {
    Fail("the connection was closed");
    connection->socket.Close();
    Start(connection);
    std::erase(idle_, connection);
    Continue(connection);
  }

  void Turn() {
    std::array<epoll_event, 64> events;
    const int timeout_ms = plan_.rate > 0 ? 1 : static_cast<int>(kLookInterval.count());
    const int count = epoll_wait(epoll_, events.data(), events.size(), timeout_ms);
    for (int i = 0; i < count; ++i) Receive(static_cast<Connection*>(events[i].data.ptr));
  }

  void Receive(Connection* connection) {
    char bytes[kReadBytes];
    const ssize_t got = connection->socket.TryReceive(bytes);
    if (got < 0 && errno == EAGAIN) return;
    if (got <= 0) return Restart(connection);
    connection->answer.append(bytes, static_cast<size_t>(got));
    if (!connection->Whole()) return;
    ++result_.answers;
    result_.latencies.Add(Clock::now() - connection->sent);
    if (!connection->answer.starts_with(plan_.success)) {
      Fail(connection->answer.substr(0, connection->answer.find('\r')));
    } else if (!connection->sampled_target.empty()) {
      const size_t body = connection->answer.find(kHeadEnd) + kHeadEnd.size();
      result_.samples.push_back({connection->sampled_target, connection->answer.substr(body)});
    }
    Continue(connection);
  }

  void Fail(const std::string& what) {
    if (result_.failures++ == 0) result_.first_failure = what;
    if (result_.failures > plan_.connections + 1000) Die("the server fails: " + what);
  }

  const LoadPlan& plan_;
  int epoll_ = -1;
  std::vector<Connection> connections_;
  std::deque<Connection*> idle_;  // waiting for plan.rate
  uint64_t sent_ = 0;
  std::string request_;
  LoadResult result_;
};

}  // namespace

LoadResult GenerateLoad(const LoadPlan& plan) { return Generator(plan).Run(); }

void AppendGet(std::string_view target, std::string* text, std::string_view headers) {
  text->append("GET ").append(target).append(" HTTP/1.1\r\nHost: 127.0.0.1\r\n");
  text->append(headers).append("\r\n");
}

void AppendPost(std::string_view target, std::string_view body, std::string* text,
                std::string_view headers) {
  AppendJsonRequest("POST", target, body, text, headers);
}

void AppendJsonRequest(std::string_view method, std::string_view target, std::string_view body,
                       std::string* text, std::string_view headers) {
  text->append(method)
      .append(" ")
      .append(target)
      .append(" HTTP/1.1\r\n")
      .append(headers)
      .append("Host: 127.0.0.1\r\nContent-Type: application/json\r\nContent-Length: ");
  text->append(std::to_string(body.size())).append("\r\n\r\n").append(body);
}

}  // namespace trifecta::bench
