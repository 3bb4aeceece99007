// Serves the requests of other nodes with cpp-httplib. The event loop has admitted and buffered a
// request; the library then parses its bytes, routes it, reads its body and writes the response.
// It never sees a socket. docs/internals/http.md explains the division of work.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "net/http/http.h"
#include "storage/base/mutex.h"

namespace trifecta::net {

// Thread-safe.
class PeerServer {
 public:
  // Called with the route that the library has chosen and the body that it has read. Fills in the
  // response's status, content type and body, and returns its other headers in the format of
  // ResponseWriter::AppendHeaders.
  using Responder = std::function<std::string(const Route&, std::string body, Response*)>;

  // Serves those of `routes` that are for peers.
  explicit PeerServer(std::vector<Route> routes);
  ~PeerServer();

  // Processes one request and appends the response to `*bytes`. Returns false, and appends nothing,
  // if the library rejects the request or runs out of memory. `body` is not read after `responder`
  // has been called.
  bool Serve(std::string_view head, std::string_view body, const Responder& responder,
             std::string* bytes);

 private:
  class Library;

  std::vector<Route> routes_;
  // The library's handlers take no per-request argument, so each request in progress has its own
  // instance. There are at most as many as workers.
  Mutex mutex_;
  std::vector<std::unique_ptr<Library>> idle_ TRIFECTA_GUARDED_BY(mutex_);
};

}  // namespace trifecta::net
