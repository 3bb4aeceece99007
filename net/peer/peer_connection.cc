#include "net/peer/peer_connection.h"

#include <sys/socket.h>
#include <sys/uio.h>

#include <algorithm>
#include <cerrno>
#include <utility>

#include "net/release_memory.h"
#include "storage/base/text.h"

namespace trifecta::net {

void PeerConnection::Begin(std::string head, std::string body) {
  head_ = std::move(head);
  body_ = std::move(body);
  sent_ = 0;
  reply_.Clear();
}

void PeerConnection::End() {
  ReleaseMemory(&head_);
  ReleaseMemory(&body_);
  sent_ = 0;
}

void PeerConnection::Send() {
  if (socket_.tls() != nullptr) return SendEncrypted();
  while (!sent()) {
    const size_t head_sent = std::min(sent_, head_.size());
    const size_t body_sent = sent_ - head_sent;
    iovec parts[2] = {{head_.data() + head_sent, head_.size() - head_sent},
                      {body_.data() + body_sent, body_.size() - body_sent}};
    msghdr message{};
    message.msg_iov = parts;
    message.msg_iovlen = 2;
    const ssize_t count = sendmsg(socket_.fd(), &message, MSG_NOSIGNAL);
    if (count < 0 && errno == EINTR) continue;
    if (count < 0) return;
    sent_ += static_cast<size_t>(count);
  }
}

// A record for both parts where they fit into one: that is one system call, and less to encipher.
void PeerConnection::SendEncrypted() {
  constexpr size_t kOneRecord = 16 * 1024;
  if (sent_ == 0 && !head_.empty() && head_.size() + body_.size() <= kOneRecord) {
    head_ += body_;
    body_.clear();
  }
  while (!sent()) {
    const std::string_view part = sent_ < head_.size()
                                      ? std::string_view(head_).substr(sent_)
                                      : std::string_view(body_).substr(sent_ - head_.size());
    const ssize_t count = socket_.TrySend(part);
    if (count < 0) return;
    sent_ += static_cast<size_t>(count);
  }
}

HttpReplyParser::State PeerConnection::Receive(std::span<char> scratch) {
  while (true) {
    const ssize_t count = socket_.TryReceive(scratch);
    if (count < 0 && (errno == EAGAIN || errno == EWOULDBLOCK))
      return HttpReplyParser::State::kMore;
    if (count < 0) {
      const int error = errno;
      problem_ = tls_problem().empty() ? ConnectionFailure(error) : tls_problem();
      return HttpReplyParser::State::kBad;
    }
    if (count == 0) {
      const auto ended = reply_.TakeEnd();
      problem_ = reply_.problem().message();
      return ended;
    }
    const auto taken = reply_.Take({scratch.data(), static_cast<size_t>(count)});
    if (taken == HttpReplyParser::State::kBad) {
      problem_ = StrCat("the response is not from a Trifecta node: ", reply_.problem().message());
    }
    if (taken != HttpReplyParser::State::kMore) return taken;
  }
}

}  // namespace trifecta::net
