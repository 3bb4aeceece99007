// Answers as nodes read them: whatever a server sends, parsing ends, and the pieces in
// which it arrives make no difference. Nor does what the tool then reads as the cluster's document
// or as a node's URL end it.
#include <cstdint>
#include <cstdlib>
#include <optional>
#include <string>
#include <string_view>

#include "cmd/cluster_document.h"
#include "net/endpoint.h"
#include "net/http_reply_parser.h"

namespace {

using trifecta::net::HttpReplyParser;

struct Outcome {
  HttpReplyParser::State state;
  int status;
  std::string body;
  bool operator==(const Outcome&) const = default;
};

Outcome Parse(std::string_view bytes, size_t piece, std::optional<size_t> peer_bytes_max = 10'000) {
  HttpReplyParser parser(peer_bytes_max);
  HttpReplyParser::State state = HttpReplyParser::State::kMore;
  while (state == HttpReplyParser::State::kMore && !bytes.empty()) {
    state = parser.Take(bytes.substr(0, piece));
    bytes.remove_prefix(std::min(piece, bytes.size()));
  }
  if (state == HttpReplyParser::State::kMore) state = parser.TakeEnd();
  // In pieces an answer is done before what follows it, which is bad, has come.
  if (state != HttpReplyParser::State::kDone || !bytes.empty()) {
    return {HttpReplyParser::State::kBad, 0, {}};
  }
  return {state, parser.status(), parser.body()};
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  const Outcome whole = Parse(bytes, size + 1);
  if (Parse(bytes, 1) != whole || Parse(bytes, 7) != whole) std::abort();
  // What a peer may send, a proxy may send too.
  for (const size_t piece : {size_t{7}, size + 1}) {
    if (Parse(bytes, piece, {}) != whole && whole.state == HttpReplyParser::State::kDone)
      std::abort();
  }
  if (const auto node = trifecta::net::ParseNodeUrl(bytes); node.ok()) {
    const auto again = trifecta::net::ParseNodeUrl(node->ToString());
    if (!again.ok() || *again != *node) std::abort();
  }
  if (const auto cluster = trifecta::cmd::ParseCluster(bytes); cluster.ok()) {
    static_cast<void>(cluster->self());
  }
  return 0;
}
