// Which request it is, and where its time goes: told by the parts that spend it, shown in the
// header Server-Timing and in the slow log (daemon/api/slow_log.h).
#pragma once

#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace trifecta::net {

// A request id of a client or of another node may be this long: UUIDs have 36 bytes, and those that
// proxies put together from several parts up to 100.
inline constexpr size_t kRequestIdBytesMax = 128;
// Calls to other nodes that a trace keeps, the longest ones. A search asks each node once or twice;
// of a cluster of hundreds, nobody reads more in a line.
inline constexpr size_t kTracedCallsMax = 16;

// Whether it may be shown and passed on: 1 to kRequestIdBytesMax letters, digits and -_.:+/=@ of
// ASCII. So an id cannot end a header or a line of the log, or look like several words in it.
bool IsRequestId(std::string_view text);

// Makes one that no other request of this process has: 12 hexadecimal digits, which count up from a
// random beginning. Any thread.
void MakeRequestId(std::string* id);

// A request to another node on behalf of this one.
struct TracedCall {
  std::string peer;                      // HOST:PORT
  std::chrono::nanoseconds duration{0};  // until the answer came, or nobody waited for it any more
  std::string_view result;               // "ok" or another word, which is never freed
};

// Belongs to whoever works on the request; given on until the request is answered.
struct RequestTrace {
  using Duration = std::chrono::nanoseconds;

  std::string id;
  Duration queue{0};              // waited for a worker, and for its turn
  Duration store{0};              // in this node's own store
  std::vector<TracedCall> calls;  // side by side, so that their times do not add up
  bool wanted = false;            // the client asks for Server-Timing
  // The age of the result, if a search node that is cut off has given it.
  std::optional<std::chrono::milliseconds> staleness;

  // Keeps the longest ones.
  void Add(TracedCall call);
  // For the next request; keeps the memory.
  void Clear();
};

// The value of Server-Timing (W3C), durations in milliseconds:
//   queue;dur=0.012, store;dur=0.210, peer;dur=1.302;desc="10.0.0.2:8000 ok", total;dur=1.611
std::string ServerTiming(const RequestTrace& trace, RequestTrace::Duration total);

}  // namespace trifecta::net
