// The connection of a client, as far as whoever carries out its request has to know of it.
#pragma once

#include <chrono>

namespace trifecta::net {

class ClientLink {
 public:
  // Whether nobody waits for the response any more: the client has reset the connection, or has
  // closed its end and the request is not new. One that closes its end just behind its request may
  // still read. Ask after a write has taken its version or read its entry: what a client has
  // abandoned, and perhaps repeated at another node, must not undo what was written since. Any
  // thread, until the response is given.
  virtual bool HasGone() const = 0;
  // If the client has closed its end, finds out for HasGone whether it still reads. That takes a
  // round trip, once. Only the thread that reads the body, and the response must not be a stream.
  virtual void ResolveDoubt() {}
  // Whether the client has certainly left; one that has only ended its output has not. Ask again
  // and again during long work. Any thread, from when the body is read until the response is given,
  // which must not be a stream.
  virtual bool HasLeft(std::chrono::steady_clock::time_point now) = 0;

 protected:
  ~ClientLink() = default;
};

}  // namespace trifecta::net
