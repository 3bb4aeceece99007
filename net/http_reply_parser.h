// An incremental parser for a peer's HTTP response. Nodes respond to each other in HTTP/1.1 with a
// Content-Length; anything else is an error. Pure: it neither receives nor waits.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "storage/base/status.h"

namespace trifecta::net {

// The head of an answer; ours has some 250 bytes.
inline constexpr size_t kReplyHeadBytesMax = size_t{8} * 1024;

class HttpReplyParser {
 public:
  enum class State {
    kMore,  // further bytes are needed
    kDone,
    kBad,  // problem() says why; nothing on the connection can be trusted any more
  };

  // A response with a body of more than `body_bytes_max` is bad.
  explicit HttpReplyParser(size_t body_bytes_max) : body_bytes_max_(body_bytes_max) {}

  // Takes what came. Bytes after the answer are bad: nothing was asked for yet.
  State Take(std::string_view bytes);
  // The connection has ended before the response: kBad.
  State TakeEnd();
  // For the next answer. Keeps the head's memory.
  void Clear();

  // Whether any byte came.
  bool began() const { return began_; }
  // kUnavailable for a connection that ended too early, else kInternal.
  const Status& problem() const { return problem_; }

  // 0 before the head is complete.
  int status() const { return status_; }
  // As sent. Views that live until the next call of Clear.
  const std::vector<std::pair<std::string_view, std::string_view>>& headers() const {
    return headers_;
  }
  // What is there of the body.
  std::string& body() { return body_; }
  // Once done: whether the connection may carry another request.
  bool keep_alive() const { return keep_alive_; }

 private:
  bool TakeHead();
  bool ParseStatusLine(std::string_view line);
  bool ParseHeader(std::string_view line);
  bool StartBody();
  State TakeBody(std::string_view bytes);
  // Both note the problem; Refuse gives false.
  State Bad(StatusCode code, std::string text);
  bool Refuse(std::string text);

  const size_t body_bytes_max_;
  bool began_ = false;
  bool head_complete_ = false;
  std::string head_;       // and the body's bytes that came with its end
  size_t head_bytes_ = 0;  // of head_, once complete
  int status_ = 0;
  std::vector<std::pair<std::string_view, std::string_view>> headers_;
  std::optional<uint64_t> length_;
  size_t body_bytes_ = 0;  // expected, once the head is complete
  bool keep_alive_ = true;
  std::string body_;
  Status problem_;
};

}  // namespace trifecta::net
