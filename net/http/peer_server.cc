// The only file that includes cpp-httplib, and so the only one that depends on its version. The
// differences between 0.11, 0.18 and 0.43 are marked "Versions"; `./dev httplib` tests them.
#include "net/http/peer_server.h"

#include <httplib.h>

#include <exception>
#include <type_traits>
#include <utility>

namespace trifecta::net {
namespace {

// The library's view of a connection: a buffered request to read, and a buffer for the response.
//
// Versions: the set of virtual functions differs, so this is their union, without `override`.
class BufferedStream final : public httplib::Stream {
 public:
  BufferedStream(std::string_view head, std::string_view body, std::string* output)
      : head_(head), body_(body), output_(output) {}

  ssize_t read(char* to, size_t size) {
    std::string_view& rest = head_.empty() ? body_ : head_;
    const size_t count = rest.copy(to, size);
    rest.remove_prefix(count);
    return static_cast<ssize_t>(count);
  }
  ssize_t write(const char* from, size_t size) {
    output_->append(from, size);
    return static_cast<ssize_t>(size);
  }

  bool is_readable() const { return !head_.empty() || !body_.empty(); }
  bool is_writable() const { return true; }
  bool wait_readable() const { return is_readable(); }
  bool wait_writable() const { return true; }
  time_t duration() const { return 0; }
  void get_remote_ip_and_port(std::string&, int&) const {}
  void get_local_ip_and_port(std::string&, int&) const {}
  socket_t socket() const { return INVALID_SOCKET; }

 private:
  std::string_view head_;
  std::string_view body_;
  std::string* const output_;
};

// Bodies are opaque in both directions: the library must neither parse a form nor compress.
void IgnoreContentHeaders(httplib::Request& request) {
  request.headers.erase("Content-Type");
  request.headers.erase("Accept-Encoding");
}

// `lines`: "\r\nNAME: VALUE" for each header.
void AddHeaderLines(std::string_view lines, httplib::Headers* headers) {
  while (!lines.empty()) {
    lines.remove_prefix(2);
    const std::string_view line = lines.substr(0, lines.find('\r'));
    const size_t colon = line.find(": ");
    headers->emplace(line.substr(0, colon), line.substr(colon + 2));
    lines.remove_prefix(line.size());
  }
}

}  // namespace

// Serves one request at a time.
class PeerServer::Library : private httplib::Server {
 public:
  explicit Library(const std::vector<Route>& routes) {
    for (const Route& route : routes) {
      Post(route.pattern, [this, &route](const httplib::Request&, httplib::Response& response,
                                         const httplib::ContentReader& read) {
        std::string body;
        body.reserve(body_bytes_);
        const bool complete = read([&body](const char* data, size_t size) {
          body.append(data, size);
          return true;
        });
        if (complete) Respond(route, std::move(body), &response);
      });
      // Versions: 0.43 passes a request with an empty body to a plain handler only.
      Post(route.pattern, [this, &route](const httplib::Request&, httplib::Response& response) {
        Respond(route, {}, &response);
      });
    }
    // The event loop, not the library, decides how long a connection lives.
    set_post_routing_handler([this](const httplib::Request&, httplib::Response& response) {
      response.headers.erase("Connection");
      response.headers.erase("Keep-Alive");
      AddHeaderLines(header_lines_, &response.headers);
    });
  }

  bool Serve(std::string_view head, std::string_view body, const Responder& responder,
             std::string* bytes) {
    responder_ = &responder;
    body_bytes_ = body.size();
    responded_ = false;
    header_lines_.clear();
    BufferedStream stream(head, body, bytes);
    return Process(stream) && responded_;
  }

 private:
  // Versions: since 0.18, process_request also takes the addresses of both ends. It is told that
  // the connection closes, because that header is cheaper to make and remove than Keep-Alive.
  template <typename AnyStream>
  bool Process(AnyStream& stream) {
    using Setup = const std::function<void(httplib::Request&)>&;
    bool closed = false;
    if constexpr (std::is_invocable_v<decltype(&Library::process_request), httplib::Server*,
                                      AnyStream&, bool, bool&, Setup>) {
      return process_request(stream, true, closed, IgnoreContentHeaders);
    } else {
      return process_request(stream, "", 0, "", 0, true, closed, IgnoreContentHeaders);
    }
  }

  void Respond(const Route& route, std::string body, httplib::Response* out) {
    Response response;
    header_lines_ = (*responder_)(route, std::move(body), &response);
    out->status = response.status;
    out->body = std::move(response.body);
    if (!out->body.empty()) out->headers.emplace("Content-Type", response.content_type);
    responded_ = true;
  }

  // Of the request in progress.
  const Responder* responder_ = nullptr;
  size_t body_bytes_ = 0;
  bool responded_ = false;
  std::string header_lines_;
};

PeerServer::PeerServer(std::vector<Route> routes) : routes_(std::move(routes)) {
  std::erase_if(routes_, [](const Route& route) { return !route.for_peers(); });
}

PeerServer::~PeerServer() = default;

bool PeerServer::Serve(std::string_view head, std::string_view body, const Responder& responder,
                       std::string* bytes) {
  std::unique_ptr<Library> library;
  {
    MutexLock lock(&mutex_);
    if (!idle_.empty()) {
      library = std::move(idle_.back());
      idle_.pop_back();
    }
  }
  const size_t size = bytes->size();
  bool served = false;
  try {
    if (library == nullptr) library = std::make_unique<Library>(routes_);
    served = library->Serve(head, body, responder, bytes);
    MutexLock lock(&mutex_);
    idle_.push_back(std::move(library));
  } catch (const std::exception&) {
    // Out of memory; this instance is discarded.
  }
  if (!served) bytes->resize(size);
  return served;
}

}  // namespace trifecta::net
