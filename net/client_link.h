// The connection of a client, as far as whoever carries out its request has to know of it.
#pragma once

#include <chrono>

namespace trifecta::net {

class ClientLink {
 public:
  // Whether nobody waits for the answer to a request that was read at `since`: the client has
  // closed its end, and may have done so long ago, since the request was held up or this process
  // stood still. One that closes its end just behind its request may still read. Ask before a write
  // gets its version: what a client has given up, and perhaps done again at another node, must not
  // undo what was written since. Any thread, until the answer is given.
  virtual bool HasGone(std::chrono::steady_clock::time_point since,
                       std::chrono::steady_clock::time_point now) const = 0;
  // Whether the client has certainly left; one that has only ended its output has not. Ask again
  // and again during long work. Any thread, from when the body is read until the response is given,
  // which must not be a stream.
  virtual bool HasLeft(std::chrono::steady_clock::time_point now) = 0;

 protected:
  ~ClientLink() = default;
};

}  // namespace trifecta::net
