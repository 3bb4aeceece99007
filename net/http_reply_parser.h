// An incremental parser for an HTTP response, on Boost.Beast. Pure: it neither receives nor waits.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "storage/base/status.h"

namespace trifecta::net {

// The head of a peer's response; ours has some 250 bytes.
inline constexpr size_t kReplyHeadBytesMax = size_t{8} * 1024;

class HttpReplyParser {
 public:
  enum class State {
    kMore,  // further bytes are needed
    kDone,
    kBad,  // problem() says why; nothing on the connection can be trusted any more
  };

  // With `peer_bytes_max`, it takes only what nodes send each other: HTTP/1.1 with a Content-Length
  // of at most that, and nothing after it. Without, it takes any framing, as a proxy may send, and
  // the caller bounds the body.
  explicit HttpReplyParser(std::optional<size_t> peer_bytes_max = {});
  ~HttpReplyParser();

  // Takes what came.
  State Take(std::string_view bytes);
  // The connection has ended: kBad, unless that ends the body.
  State TakeEnd();
  // For the next answer.
  void Clear();

  // Whether any byte came.
  bool began() const { return began_; }
  // kUnavailable for a connection that ended too early, else kInternal.
  const Status& problem() const { return problem_; }

  // Whether the header section of the final response is complete, which the rest requires.
  bool has_head() const;
  int status() const;
  std::vector<std::pair<std::string, std::string>> headers() const;  // names in lower case
  // As far as it has arrived. The caller may take it away.
  std::string& body();
  // Once done: whether the connection may carry another request.
  bool keep_alive() const;

 private:
  struct Parser;
  void BeginResponse();
  // 0 if it is incomplete.
  Result<size_t> SizeOfHead(std::string_view bytes) const;
  State Bad(StatusCode code, std::string text);

  const std::optional<size_t> peer_bytes_max_;
  std::unique_ptr<Parser> parser_;
  std::string unparsed_;
  bool began_ = false;
  Status problem_;
};

}  // namespace trifecta::net
