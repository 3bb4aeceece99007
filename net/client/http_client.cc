#include "net/client/http_client.h"

#include <curl/curl.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <ctime>

#include "net/limits.h"
#include "net/name_lookup.h"
#include "net/time_text.h"
#include "storage/base/ascii.h"
#include "storage/base/text.h"

namespace trifecta::net {
namespace {

using std::chrono::milliseconds;
using std::chrono::steady_clock;

// libcurl 7.88 sets no timer for the next address of a name after one has timed out, so a transfer
// is polled at this interval while it connects.
constexpr int kConnectPollMs = 5;

// The timeout for poll(2) that ends at `deadline`, or after an hour.
int PollTimeout(steady_clock::time_point deadline) {
  const auto left = std::chrono::ceil<milliseconds>(deadline - steady_clock::now());
  return static_cast<int>(std::clamp<int64_t>(left.count(), 0, 3'600'000));
}

Status Unavailable(std::string text) { return {StatusCode::kUnavailable, std::move(text)}; }

// After an ordinary close, the kernel keeps retransmitting a request, even if the process has
// exited. A write could then arrive long after its repetition on another node, and undo later
// writes.
void SetResetOnClose(int fd, bool resets) {
  const linger option{resets ? 1 : 0, 0};
  setsockopt(fd, SOL_SOCKET, SO_LINGER, &option, sizeof option);
}

}  // namespace

bool WaitForInterrupt(int cancel_fd, milliseconds time) {
  const auto deadline = steady_clock::now() + time;
  pollfd cancel{cancel_fd, POLLIN, 0};
  while (poll(&cancel, 1, PollTimeout(deadline)) <= 0) {
    if (steady_clock::now() >= deadline) return false;
  }
  return true;
}

std::string_view HttpReply::Header(std::string_view name) const {
  for (const auto& [key, value] : headers) {
    if (key == name) return value;
  }
  return {};
}

std::chrono::seconds HttpReply::RetryAfter() const {
  constexpr int64_t kYear = int64_t{365} * 24 * 3600;
  const std::string value(Header("retry-after"));
  if (value.empty()) return {};
  int64_t seconds = kYear;  // from_chars keeps this on overflow
  if (value.find_first_not_of("0123456789") == std::string::npos) {
    std::from_chars(value.data(), value.data() + value.size(), seconds);
  } else {
    // The server's clock is the reference, if the response has it. An invalid date is -1.
    const time_t sent = curl_getdate(std::string(Header("date")).c_str(), nullptr);
    seconds = curl_getdate(value.c_str(), nullptr) - (sent > 0 ? sent : std::time(nullptr));
  }
  return std::chrono::seconds(std::clamp<int64_t>(seconds, 0, kYear));
}

// The multi handle owns the connection, and lets a transfer wait for the cancel descriptor too.
struct HttpClient::Handles {
  Handles() {
    static const CURLcode initialized = curl_global_init(CURL_GLOBAL_DEFAULT);
    if (initialized != CURLE_OK) return;
    multi.reset(curl_multi_init());
    easy.reset(curl_easy_init());
    if (multi) curl_multi_setopt(multi.get(), CURLMOPT_MAXCONNECTS, 1L);
  }

  bool awaits_response = false;
  TlsVerification verification;  // outlives the connection, which refers to it
  std::unique_ptr<CURLM, decltype(&curl_multi_cleanup)> multi{nullptr, curl_multi_cleanup};
  std::unique_ptr<CURL, decltype(&curl_easy_cleanup)> easy{nullptr, curl_easy_cleanup};
};

// One request and its response: the state that libcurl's callbacks share.
class HttpClient::Transfer {
 public:
  Transfer(HttpClient* client, const HttpCall& call)
      : client_(*client),
        options_(client->options_),
        call_(call),
        multi_(client->handles_->multi.get()),
        easy_(client->handles_->easy.get()) {}
  ~Transfer() {
    curl_multi_remove_handle(multi_, easy_);  // closes the connection of an unfinished transfer
    curl_easy_reset(easy_);
    curl_slist_free_all(headers_);
  }
  Transfer(const Transfer&) = delete;
  Transfer& operator=(const Transfer&) = delete;

  Result<HttpReply> Run() {
    SetConnectionOptions();
    SetRequestOptions();
    TRIFECTA_RETURN_IF_ERROR(failure_);
    const Result<CURLcode> code = Perform();
    if (!code.ok()) return code.status();
    TRIFECTA_RETURN_IF_ERROR(failure_);
    // libcurl reports success if the connection closes within the header section.
    if (*code != CURLE_OK || reply_.status == 0) return Explain(*code);
    ReadHeaders(&reply_);
    return std::move(reply_);
  }

 private:
  void ReadHeaders(HttpReply* to) const {
    for (curl_header* header = nullptr;
         (header = curl_easy_nextheader(easy_, CURLH_HEADER, -1, header)) != nullptr;) {
      std::string value = header->value;
      // libcurl 7.88 leaves the line ending in an empty value.
      std::erase_if(value, [](char c) { return c == '\r' || c == '\n'; });
      to->headers.emplace_back(LowerCase(header->name), Trim(value));
    }
  }

  template <typename Value>
  void Set(CURLoption option, Value value) {
    const CURLcode code = curl_easy_setopt(easy_, option, value);
    if (code == CURLE_OK) return;
    failure_ = {StatusCode::kInternal,
                StrCat("cannot configure libcurl: ", curl_easy_strerror(code))};
  }

  long Info(CURLINFO what) const {
    long value = 0;
    curl_easy_getinfo(easy_, what, &value);
    return value;
  }

  void SetConnectionOptions() {
    const Endpoint& endpoint = client_.endpoint_;
    Set(CURLOPT_URL, StrCat(endpoint.tls ? "https://" : "http://", endpoint.HostAndPort()).c_str());
    Set(CURLOPT_PROXY, "");  // overrides the proxy variables of the environment
    Set(CURLOPT_HTTP_VERSION, long{CURL_HTTP_VERSION_1_1});
    Set(CURLOPT_CONNECTTIMEOUT_MS, static_cast<long>(options_.connect_timeout.count()));
    Set(CURLOPT_DNS_CACHE_TIMEOUT, 0L);
    Set(CURLOPT_QUICK_EXIT, 1L);  // abandon a name lookup that has timed out
    Set(CURLOPT_NOSIGNAL, 1L);
    // libcurl resends a request only if it was sent on a reused connection.
    Set(CURLOPT_FRESH_CONNECT, call_.once ? 1L : 0L);
    Set(CURLOPT_BUFFERSIZE, long{kReadBytes});
    Set(CURLOPT_ERRORBUFFER, error_text_);
    Set(CURLOPT_OPENSOCKETFUNCTION, &OnOpenSocket);
    Set(CURLOPT_OPENSOCKETDATA, this);
    Set(CURLOPT_CLOSESOCKETFUNCTION, &OnCloseSocket);
    Set(CURLOPT_CLOSESOCKETDATA, client_.handles_.get());
    if (!endpoint.tls) return;
    // TlsContext supplies the trusted CAs and checks the host name, as it does between nodes.
    client_.handles_->verification = {options_.tls.get(), endpoint.host, ""};
    Set(CURLOPT_CAINFO, static_cast<const char*>(nullptr));
    Set(CURLOPT_CAPATH, static_cast<const char*>(nullptr));
    Set(CURLOPT_SSL_VERIFYHOST, 0L);
    Set(CURLOPT_SSL_CTX_FUNCTION, &OnTlsContext);
    Set(CURLOPT_SSL_CTX_DATA, &client_.handles_->verification);
  }

  void SetRequestOptions() {
    Set(CURLOPT_CUSTOMREQUEST, call_.method.c_str());
    Set(CURLOPT_REQUEST_TARGET, StrCat(client_.endpoint_.path, call_.target).c_str());
    Set(CURLOPT_USERAGENT, "trifecta/" TRIFECTA_VERSION);
    if (!call_.body.empty() || call_.method == "POST" || call_.method == "PUT") {
      Set(CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(call_.body.size()));
      Set(CURLOPT_POSTFIELDS, call_.body.empty() ? "" : call_.body.data());
    }
    for (const auto& [name, value] : call_.headers) AddHeader(StrCat(name, ": ", value).c_str());
    // A name without a value suppresses libcurl's default for that header.
    for (const char* name : {"Accept:", "Content-Type:", "Expect:"}) AddHeader(name);
    Set(CURLOPT_HTTPHEADER, headers_);
    Set(CURLOPT_PREREQFUNCTION, &OnConnected);
    Set(CURLOPT_PREREQDATA, this);
    Set(CURLOPT_HEADERFUNCTION, &OnHeaderLine);
    Set(CURLOPT_HEADERDATA, this);
    Set(CURLOPT_WRITEFUNCTION, &OnBody);
    Set(CURLOPT_WRITEDATA, this);
  }

  void AddHeader(const char* line) {
    if (curl_slist* const longer = curl_slist_append(headers_, line)) {
      headers_ = longer;
    } else {
      failure_ = {StatusCode::kInternal, "out of memory"};
    }
  }

  // Drives the transfer until libcurl finishes it, the deadline passes or the user interrupts it.
  Result<CURLcode> Perform() {
    bool interrupted = false;
    CURLMcode code = curl_multi_add_handle(multi_, easy_);
    while (code == CURLM_OK) {
      if (!interrupted && options_.cancel_fd >= 0 && WaitForInterrupt(options_.cancel_fd)) {
        if (!call_.once || !client_.may_have_arrived_) {
          return Status(StatusCode::kCancelled, "interrupted");
        }
        interrupted = true;
        deadline_ = std::min(deadline_, steady_clock::now() + kInterruptedGrace);
      }
      int count = 0;
      code = curl_multi_perform(multi_, &count);
      if (code != CURLM_OK) break;
      if (const CURLMsg* done = curl_multi_info_read(multi_, &count)) return done->data.result;
      if (steady_clock::now() >= deadline_) {
        if (interrupted) {
          return Status(StatusCode::kCancelled, "interrupted before the response arrived");
        }
        return Status(StatusCode::kTimeout,
                      StrCat("connected, but no response within ", TimeText(call_.timeout)));
      }
      curl_waitfd cancel{options_.cancel_fd, CURL_WAIT_POLLIN, 0};
      const unsigned watched = interrupted || options_.cancel_fd < 0 ? 0 : 1;
      const int timeout = connecting_ ? kConnectPollMs : PollTimeout(deadline_);
      code = curl_multi_poll(multi_, &cancel, watched, timeout, nullptr);
    }
    return Status(StatusCode::kInternal, StrCat("libcurl failed: ", curl_multi_strerror(code)));
  }

  Status Explain(CURLcode code) const {
    const std::string_view text = error_text_[0] != '\0' ? error_text_ : curl_easy_strerror(code);
    if (client_.endpoint_.tls) {
      std::string problem = client_.handles_->verification.Explain(text);
      if (!problem.empty()) return {StatusCode::kPermissionDenied, std::move(problem)};
    }
    const int error = static_cast<int>(Info(CURLINFO_OS_ERRNO));
    switch (code) {
      case CURLE_URL_MALFORMAT:
      case CURLE_COULDNT_RESOLVE_HOST:
        return Unavailable("name not known");
      case CURLE_COULDNT_CONNECT:
        return Unavailable(ConnectionFailure(connect_error_ != 0 ? connect_error_ : error));
      case CURLE_OPERATION_TIMEDOUT:
        return {StatusCode::kTimeout,
                resolved_ ? StrCat("no response within ", TimeText(options_.connect_timeout))
                          : "name not known (the name server did not respond)"};
      case CURLE_OK:
      case CURLE_GOT_NOTHING:
      case CURLE_PARTIAL_FILE:
        return Unavailable(began_ ? "connection closed in the middle of the response"
                                  : "connection closed before a response arrived");
      case CURLE_RECV_ERROR:  // also reported for malformed chunks
        if (text.find("chunk") != std::string_view::npos) break;
        [[fallthrough]];
      case CURLE_SEND_ERROR:
      case CURLE_SSL_CONNECT_ERROR:
        return Unavailable(ConnectionFailure(ECONNRESET));
      case CURLE_PEER_FAILED_VERIFICATION:
        return {StatusCode::kPermissionDenied, StrCat("TLS failed: ", text)};
      default:
        break;
    }
    if (!client_.may_have_arrived_) return Unavailable(std::string(text));
    return {StatusCode::kInternal,
            StrCat("invalid HTTP response: ", began_ ? text : "no status line")};
  }

  static curl_socket_t OnOpenSocket(void* data, curlsocktype, curl_sockaddr* address) {
    auto& self = *static_cast<Transfer*>(data);
    // If one address refuses, report that: the others may be of a family that this host lacks.
    if (self.resolved_ && self.Info(CURLINFO_OS_ERRNO) == ECONNREFUSED) {
      self.connect_error_ = ECONNREFUSED;
    }
    self.resolved_ = self.connecting_ = true;
    const int fd = socket(address->family, address->socktype | SOCK_CLOEXEC, address->protocol);
    if (fd < 0 && errno != EAFNOSUPPORT) self.connect_error_ = errno;
    if (fd >= 0) SetResetOnClose(fd, true);  // also if the process is killed
    return fd;
  }

  static int OnCloseSocket(void* handles, curl_socket_t fd) {
    SetResetOnClose(fd, static_cast<Handles*>(handles)->awaits_response);
    return close(fd);
  }

  static CURLcode OnTlsContext(CURL*, void* context, void* verification) {
    const bool applied =
        static_cast<TlsVerification*>(verification)->Apply(static_cast<ssl_ctx_st*>(context));
    return applied ? CURLE_OK : CURLE_OUT_OF_MEMORY;
  }

  // Runs after the handshake, immediately before the first byte of the request is sent.
  static int OnConnected(void* data, char*, char*, int, int) {
    auto& self = *static_cast<Transfer*>(data);
    self.connecting_ = false;
    self.client_.may_have_arrived_ = self.client_.handles_->awaits_response = true;
    const auto from = self.call_.timeout_includes_connect ? self.start_ : steady_clock::now();
    self.deadline_ = from + self.call_.timeout;
    return CURL_PREREQFUNC_OK;
  }

  static size_t OnHeaderLine(char* line, size_t, size_t size, void* data) {
    auto& self = *static_cast<Transfer*>(data);
    self.began_ = true;
    const std::string_view text(line, size);
    if (text == "\r\n" || text == "\n") {
      const long status = self.Info(CURLINFO_RESPONSE_CODE);
      if (status >= 200) self.reply_.status = static_cast<int>(status);
      self.client_.handles_->awaits_response = status < 200;
    }
    self.OnProgress();
    return size;
  }

  static size_t OnBody(char* bytes, size_t, size_t size, void* data) {
    auto& self = *static_cast<Transfer*>(data);
    if (self.call_.download && self.reply_.status < 300) {
      HttpReply* const head = self.call_.download_head;
      if (head != nullptr && head->status == 0) {
        head->status = self.reply_.status;
        self.ReadHeaders(head);
      }
      self.failure_ = self.call_.download({bytes, size});
    } else if (self.reply_.body.size() + size > kReplyBytesMax) {
      self.failure_ = {StatusCode::kTooLarge,
                       StrCat("the response is larger than ", kReplyBytesMax, " bytes")};
    } else {
      self.reply_.body.append(bytes, size);
    }
    self.OnProgress();  // after the sink, whose time does not count
    return self.failure_.ok() ? size : CURL_WRITEFUNC_ERROR;
  }

  void OnProgress() {
    if (call_.download) deadline_ = steady_clock::now() + call_.timeout;
  }

  HttpClient& client_;
  const HttpClientOptions& options_;
  const HttpCall& call_;
  CURLM* const multi_;
  CURL* const easy_;
  curl_slist* headers_ = nullptr;
  const steady_clock::time_point start_ = steady_clock::now();
  // Until the request is sent, libcurl enforces the connect timeout.
  steady_clock::time_point deadline_ = steady_clock::time_point::max();
  bool resolved_ = false;    // the name lookup has finished
  bool connecting_ = false;  // a socket is open, but not yet ready for the request
  int connect_error_ = 0;    // an errno that takes precedence over that of the last address
  bool began_ = false;       // a status line has arrived
  HttpReply reply_;          // the status is 0 until the final header section is complete
  Status failure_;           // of an option or a callback
  char error_text_[CURL_ERROR_SIZE] = "";
};

HttpClient::HttpClient(Endpoint endpoint, HttpClientOptions options)
    : endpoint_(std::move(endpoint)),
      options_(std::move(options)),
      handles_(std::make_unique<Handles>()) {}

HttpClient::~HttpClient() = default;

Result<HttpReply> HttpClient::Send(const HttpCall& call) {
  may_have_arrived_ = false;
  if (endpoint_.tls && options_.tls == nullptr) {
    return Status(StatusCode::kPermissionDenied, "TLS is not configured");
  }
  if (!handles_->multi || !handles_->easy) {
    return Unavailable("cannot initialize libcurl: out of memory or file descriptors");
  }
  return Transfer(this, call).Run();
}

}  // namespace trifecta::net
