#include "net/tls/tls_session.h"

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include <cerrno>

#include "net/tls/certificate.h"
#include "net/tls/tls_context.h"
#include "storage/base/text.h"

namespace trifecta::net {
namespace {

// The most data that a record has (RFC 8446, section 5.1). After a full one there is likely
// another.
constexpr size_t kRecordBytesMax = 16 * 1024;

// What the other side holds against us, by its alert (RFC 8446, section 6). "" for alerts that are
// about the connection alone.
std::string AlertText(int alert, bool server, std::string_view ca_setting) {
  const std::string_view whom = server ? "the client rejected this node's certificate: "
                                       : "the server rejected our certificate: ";
  switch (alert) {
    case SSL_AD_CERTIFICATE_EXPIRED:
      return StrCat(whom, "it has expired, or the clocks differ");
    case SSL_AD_UNKNOWN_CA:
      return StrCat(whom,
                    "the issuing CA is not trusted there; add it to the CA file on that side");
    case SSL_AD_BAD_CERTIFICATE:
    case SSL_AD_CERTIFICATE_UNKNOWN:
    case SSL_AD_CERTIFICATE_REVOKED:
    case SSL_AD_UNSUPPORTED_CERTIFICATE:
      return StrCat(whom, SSL_alert_desc_string_long(alert));
    case TLS13_AD_CERTIFICATE_REQUIRED:
      return StrCat("the server requires a client certificate, and none matches ", ca_setting);
    case SSL_AD_PROTOCOL_VERSION:
      return "no common TLS version; 1.2 or later is required";
    case SSL_AD_HANDSHAKE_FAILURE:
    case SSL_AD_INSUFFICIENT_SECURITY:
      return "no common cipher suite";
    case SSL_AD_NO_APPLICATION_PROTOCOL:
      return "the other side does not support HTTP/1.1";
    default:
      return StrCat("the other side sent a TLS alert: ", SSL_alert_desc_string_long(alert));
  }
}

// Whether the last call has to be repeated, once the socket is ready, and nothing else is wrong.
// SSL_get_error says the same, but only if the thread's queue of errors was emptied before that
// call: a tenth of what TLS costs.
bool Waits(const SSL* ssl) {
  return (SSL_want_read(ssl) && BIO_should_read(SSL_get_rbio(ssl))) ||
         (SSL_want_write(ssl) && BIO_should_write(SSL_get_wbio(ssl)));
}

// Whether the other side has said that it sends no more. Errors are never left in the queue here.
bool HasEnded(const SSL* ssl) { return SSL_get_error(ssl, 0) == SSL_ERROR_ZERO_RETURN; }

// Describes an error from OpenSSL's queue; "" if the connection broke.
std::string TlsFailureText(unsigned long error, bool server, std::string_view ca_setting) {
  if (ERR_GET_LIB(error) != ERR_LIB_SSL) return StrCat("TLS failed: ", ErrorText(error));
  const int reason = ERR_GET_REASON(error);
  if (reason > SSL_AD_REASON_OFFSET) {
    return AlertText(reason - SSL_AD_REASON_OFFSET, server, ca_setting);
  }
  switch (reason) {
    case SSL_R_UNEXPECTED_EOF_WHILE_READING:
      return "";
    case SSL_R_WRONG_VERSION_NUMBER:
    case SSL_R_HTTP_REQUEST:
    case SSL_R_PACKET_LENGTH_TOO_LONG:
      return server ? "the client sent data that is not TLS"
                    : "the server does not use TLS; try http://, or check the port";
    case SSL_R_UNSUPPORTED_PROTOCOL:
    case SSL_R_VERSION_TOO_LOW:
      return "no common TLS version; 1.2 or later is required";
    case SSL_R_NO_SHARED_CIPHER:
      return "no common cipher suite";
    default:
      return StrCat("TLS failed: ", ErrorText(error));
  }
}

}  // namespace

void TlsSessionFree::operator()(ssl_session_st* session) const { SSL_SESSION_free(session); }
void TlsSession::Free::operator()(ssl_st* ssl) const { SSL_free(ssl); }

TlsSession::TlsSession(TlsContextPtr context, std::unique_ptr<ssl_st, Free> ssl, std::string server)
    : context_(std::move(context)), ssl_(std::move(ssl)), server_(std::move(server)) {
  SSL_set_app_data(ssl_.get(), this);
}

TlsSession::~TlsSession() = default;

// Called for each fault of the other side's certificate; the first one ends the handshake.
int TlsSession::Verify(int right, x509_store_ctx_st* store) {
  if (right == 1) return 1;
  auto* const ssl =
      static_cast<SSL*>(X509_STORE_CTX_get_ex_data(store, SSL_get_ex_data_X509_STORE_CTX_idx()));
  auto* const self = static_cast<TlsSession*>(SSL_get_app_data(ssl));
  const std::string host = self->server_.substr(0, self->server_.rfind(':'));
  self->problem_ = StrCat("its certificate ", WhyRefused(X509_STORE_CTX_get_error(store),
                                                         X509_STORE_CTX_get_current_cert(store),
                                                         host, self->context_->ca_setting_));
  return 0;
}

void TlsSession::Fail() {
  // Without an error there the connection broke.
  const unsigned long reason = ERR_peek_last_error();
  if (context_->has_shared_keys() && reason != 0 && SSL_in_init(ssl_.get()) == 1) {
    const int cause = ERR_GET_REASON(reason);
    const bool is_server = SSL_is_server(ssl_.get()) == 1;
    lacks_key_ = cause == SSL_R_SSLV3_ALERT_HANDSHAKE_FAILURE || cause == SSL_R_NO_SHARED_CIPHER ||
                 cause == SSL_R_NO_SUITABLE_SIGNATURE_ALGORITHM;
    if (lacks_key_) {
      problem_ = is_server ? "its token is not in peer_token_file (or token_file, if that is unset)"
                           : "it rejects this node's token; give both nodes the same "
                             "peer_token_file (or token_file, if that is unset)";
    } else if (!problem_.empty()) {
      problem_ = "it has a certificate, but this node has none; set tls_cert_file on both";
    } else if (!is_server &&
               (cause == SSL_R_WRONG_VERSION_NUMBER || cause == SSL_R_PACKET_LENGTH_TOO_LONG)) {
      problem_ =
          "it has no token, runs release 0.7.0 or older, or is another program; this node never "
          "sends its token in clear, so give that node the token, or upgrade it first";
    }
  }
  if (problem_.empty() && reason != 0) {
    problem_ = TlsFailureText(reason, SSL_is_server(ssl_.get()) == 1, context_->ca_setting_);
  }
  ERR_clear_error();
  failure_ = ECONNRESET;
}

TlsSession::Progress TlsSession::Handshake() {
  ERR_clear_error();
  const bool done = SSL_do_handshake(ssl_.get()) == 1;
  if (!done && !Waits(ssl_.get())) {
    Fail();
    return Progress::kFailed;
  }
  ERR_clear_error();  // what was tried in vain on the way, such as a session to be resumed
  return done ? Progress::kDone : Progress::kWaits;
}

bool TlsSession::WantsOutput() const { return SSL_want_write(ssl_.get()) == 1; }

// As many records as fit. Whether there is another one would cost a system call to find out, so
// that is asked only where it is likely: an ordinary request or answer is one record.
ssize_t TlsSession::Receive(std::span<char> buffer) {
  size_t total = 0;
  while (total < buffer.size() && failure_ == 0 && !ended_) {
    size_t count = 0;
    if (SSL_read_ex(ssl_.get(), buffer.data() + total, buffer.size() - total, &count) == 1) {
      drained_ = false;
      total += count;
      if (count < kRecordBytesMax && SSL_has_pending(ssl_.get()) == 0) break;
    } else if (Waits(ssl_.get())) {
      drained_ = true;
      if (total > 0) break;
      errno = EAGAIN;
      return -1;
    } else if (HasEnded(ssl_.get())) {
      ended_ = true;
    } else {
      Fail();
    }
  }
  if (total > 0 || failure_ == 0) return static_cast<ssize_t>(total);
  errno = failure_;
  return -1;
}

ssize_t TlsSession::Send(std::string_view bytes) {
  if (bytes.empty()) return 0;
  if (failure_ == 0) {
    size_t count = 0;
    if (SSL_write_ex(ssl_.get(), bytes.data(), bytes.size(), &count) == 1) {
      return static_cast<ssize_t>(count);
    }
    if (Waits(ssl_.get())) {
      errno = EAGAIN;
      return -1;
    }
    Fail();
  }
  errno = failure_;
  return -1;
}

bool TlsSession::HasInput() const {
  return failure_ != 0 || ended_ || (!drained_ && SSL_has_pending(ssl_.get()) == 1);
}

bool TlsSession::StillSilent() {
  if (failure_ != 0 || ended_) return false;
  char byte;
  size_t count = 0;
  if (SSL_peek_ex(ssl_.get(), &byte, 1, &count) == 1) return false;
  if (Waits(ssl_.get())) return true;
  if (HasEnded(ssl_.get())) {
    ended_ = true;
  } else {
    Fail();
  }
  return false;
}

void TlsSession::ReleaseBuffers() { SSL_free_buffers(ssl_.get()); }

void TlsSession::SayGoodbye() {
  if (failure_ != 0 || SSL_in_init(ssl_.get()) == 1) return;
  ERR_clear_error();
  SSL_shutdown(ssl_.get());
  ERR_clear_error();
}

bool TlsSession::certified() const {
  return SSL_get0_peer_certificate(ssl_.get()) != nullptr &&
         SSL_get_verify_result(ssl_.get()) == X509_V_OK;
}

bool TlsSession::resumed() const { return SSL_session_reused(ssl_.get()) == 1; }

}  // namespace trifecta::net
