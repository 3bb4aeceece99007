// TLS on one connected socket: a handshake in steps, then bytes, by calls that behave as recv(2)
// and send(2) on a non-blocking socket do. So an event loop treats it as it treats the socket, but
// for one thing: what was received may wait here instead of in the kernel (HasInput).
//
// One thread at a time; it may be another one each time.
#pragma once

#include <sys/types.h>

#include <memory>
#include <span>
#include <string>
#include <string_view>

struct ssl_st;
struct ssl_session_st;
struct x509_store_ctx_st;

namespace trifecta::net {

class TlsContext;

struct TlsSessionFree {
  void operator()(ssl_session_st* session) const;
};
using TlsSessionTicket = std::unique_ptr<ssl_session_st, TlsSessionFree>;

// The first byte of each TLS connection: a record of the handshake. No HTTP method begins so.
inline constexpr char kTlsFirstByte = 0x16;

class TlsSession {
 public:
  ~TlsSession();
  TlsSession(const TlsSession&) = delete;
  TlsSession& operator=(const TlsSession&) = delete;

  enum class Progress {
    kDone,
    kWaits,   // call again once the socket is readable, or writable if WantsOutput()
    kFailed,  // problem() says why; the other side has been told
  };
  Progress Handshake();
  bool WantsOutput() const;

  // After the handshake. As recv: bytes, 0 when the other side has said that it sends no more, -1
  // with errno EAGAIN, or ECONNRESET for a connection that broke or was cut by somebody between.
  ssize_t Receive(std::span<char> buffer);
  // As send. After EAGAIN the same bytes have to be sent again before others.
  ssize_t Send(std::string_view bytes);
  // Whether Receive has something to say though the socket may never become readable again.
  bool HasInput() const;
  // Whether neither data nor an end has come. Takes in what belongs to TLS itself.
  bool StillSilent();
  // Gives back 34 KB, which the next transfer takes again: for a connection that has been idle for
  // a while. After each request it would cost 0.4 us.
  void ReleaseBuffers();
  // Tells the other side that nothing follows, as far as the socket takes it at once.
  void SayGoodbye();

  // Whether the other side has shown a certificate that the CA of our context has signed.
  bool certified() const;
  // Whether the handshake went on with an earlier session, without certificates.
  bool resumed() const;
  // Why TLS failed, as the end of a sentence about the other side: "its certificate expired on
  // 2026-11-30"; with what to do. "" where it did not, or only the connection broke.
  const std::string& problem() const { return problem_; }
  // Whether that problem is that the two sides share no key.
  bool lacks_key() const { return lacks_key_; }
  const TlsContext* context() const { return context_.get(); }

 private:
  friend class TlsContext;
  struct Free {
    void operator()(ssl_st* ssl) const;
  };

  TlsSession(std::shared_ptr<const TlsContext> context, std::unique_ptr<ssl_st, Free> ssl,
             std::string server);
  static int Verify(int right, x509_store_ctx_st* store);
  // Records why a call failed; all further ones fail, too.
  void Fail();

  const std::shared_ptr<const TlsContext> context_;  // the sessions that it keeps
  const std::unique_ptr<ssl_st, Free> ssl_;
  const std::string server_;  // HOST:PORT, of a client's session
  std::string problem_;
  int failure_ = 0;  // the errno of all further calls
  bool lacks_key_ = false;
  bool ended_ = false;    // the other side sends no more
  bool drained_ = false;  // what is buffered is the beginning of a record, whose rest has not come
};

}  // namespace trifecta::net
