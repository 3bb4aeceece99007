// An incremental parser for a peer's HTTP response, on Boost.Beast. Nodes respond to each other in
// HTTP/1.1 with a Content-Length; anything else is an error. Pure: it neither receives nor waits.
#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>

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
  explicit HttpReplyParser(size_t body_bytes_max);
  ~HttpReplyParser();

  // Takes what came. Bytes after the answer are bad: nothing was asked for yet.
  State Take(std::string_view bytes);
  // The connection has ended before the response: kBad.
  State TakeEnd();
  // For the next answer.
  void Clear();

  // Whether any byte came.
  bool began() const { return began_; }
  // kUnavailable for a connection that ended too early, else kInternal.
  const Status& problem() const { return problem_; }

  // Once done.
  int status() const;
  std::string& body();
  // Whether the connection may carry another request.
  bool keep_alive() const;

 private:
  struct Parser;
  State Bad(StatusCode code, std::string text);

  const size_t body_bytes_max_;
  std::unique_ptr<Parser> parser_;
  bool began_ = false;
  Status problem_;
};

}  // namespace trifecta::net
