#include "net/tls/tls_context.h"

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>
#include <sys/socket.h>

#include <algorithm>
#include <cassert>
#include <cerrno>
#include <cstdlib>
#include <utility>

#include "net/tls/certificate.h"
#include "net/tls/hmac.h"
#include "storage/base/descriptor.h"
#include "storage/base/small_file.h"
#include "storage/base/text.h"

namespace trifecta::net {
namespace {

bool IsAddress(const std::string& host) {
  ASN1_OCTET_STRING* const address = a2i_IPADDRESS(host.c_str());
  const bool is_address = address != nullptr;
  ASN1_OCTET_STRING_free(address);
  return is_address;
}

// A CA bundle of a whole distribution has 230 KB.
constexpr size_t kPemBytesMax = 4 << 20;
// For how long a session may be resumed: nobody looks at the certificates again then.
constexpr long kResumeSeconds = 3600;
// Servers whose sessions are kept: six connections to each node of a large cluster share one.
constexpr size_t kSessionsMax = 1024;
// A certificate that expires sooner is worth a warning.
constexpr int64_t kWarningSeconds = 14 * 24 * 3600;
// As RFC 7301 has it: each name behind its length.
constexpr unsigned char kProtocols[] = "\x08http/1.1";
constexpr size_t kProtocolsBytes = sizeof kProtocols - 1;

// --- the socket, as OpenSSL sees it. Its own way of writing raises SIGPIPE where a client is gone.

int FdOf(BIO* bio) { return static_cast<int>(reinterpret_cast<intptr_t>(BIO_get_data(bio))); }

template <typename Call>
int Transfer(BIO* bio, int retry_flag, Call call) {
  BIO_clear_retry_flags(bio);
  const ssize_t count = Uninterrupted([&] { return call(FdOf(bio)); });
  if (count < 0 && (errno == EAGAIN || errno == EWOULDBLOCK)) {
    BIO_set_flags(bio, retry_flag | BIO_FLAGS_SHOULD_RETRY);
  }
  return static_cast<int>(count);
}

int SendTo(BIO* bio, const char* data, int size) {
  return Transfer(bio, BIO_FLAGS_WRITE,
                  [&](int fd) { return send(fd, data, static_cast<size_t>(size), MSG_NOSIGNAL); });
}

int ReceiveFrom(BIO* bio, char* data, int size) {
  return Transfer(bio, BIO_FLAGS_READ,
                  [&](int fd) { return recv(fd, data, static_cast<size_t>(size), 0); });
}

const BIO_METHOD* SocketMethod() {
  static const BIO_METHOD* const method = [] {
    BIO_METHOD* made = BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "trifecta socket");
    BIO_meth_set_write(made, SendTo);
    BIO_meth_set_read(made, ReceiveFrom);
    BIO_meth_set_ctrl(made, [](BIO*, int what, long, void*) -> long {
      return what == BIO_CTRL_FLUSH ? 1 : 0;  // nothing is buffered here
    });
    return made;
  }();
  return method;
}

// --- rules of all connections

int ChooseProtocol(SSL*, const unsigned char** chosen, unsigned char* chosen_bytes,
                   const unsigned char* offered, unsigned offered_bytes, void*) {
  unsigned char* match = nullptr;
  // Somebody who wants another protocol was led here by a trick, or by mistake.
  if (SSL_select_next_proto(&match, chosen_bytes, kProtocols, kProtocolsBytes, offered,
                            offered_bytes) != OPENSSL_NPN_NEGOTIATED) {
    return SSL_TLSEXT_ERR_ALERT_FATAL;
  }
  *chosen = match;
  return SSL_TLSEXT_ERR_OK;
}

SSL_CTX* NewContext() {
  SSL_CTX* const context = SSL_CTX_new(TLS_method());
  if (context == nullptr) return nullptr;
  // The system's OpenSSL configuration may require a later version.
  if (SSL_CTX_get_min_proto_version(context) < TLS1_2_VERSION) {
    SSL_CTX_set_min_proto_version(context, TLS1_2_VERSION);
  }
  // An intermediate CA is a valid trust anchor: trusting its root would admit much more.
  X509_STORE_set_flags(SSL_CTX_get_cert_store(context), X509_V_FLAG_PARTIAL_CHAIN);
  SSL_CTX_set_options(context, SSL_OP_NO_RENEGOTIATION | SSL_OP_NO_COMPRESSION);
  SSL_CTX_set_mode(context, SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
  SSL_CTX_set_read_ahead(context, 1);  // one system call a record instead of two
  SSL_CTX_set_timeout(context, kResumeSeconds);
  // A key with a passphrase: nobody is there to be asked.
  SSL_CTX_set_default_passwd_cb(context, [](char*, int, int, void*) { return 0; });
  return context;
}

// DO NOT CHANGE: see docs/internals/wire-protocol.md.
constexpr std::string_view kPeerIdentityPrefix = "trifecta-peer-1:",
                           kPeerKeyLabel = "trifecta peer key 1",
                           kPeerIdentityLabel = "trifecta peer identity 1";

// OpenSSL takes a pre-shared key as a session. Null if memory is short.
SSL_SESSION* SessionWithKey(SSL* ssl, const std::string& secret) {
  constexpr unsigned char kAes128GcmSha256[] = {0x13, 0x01};
  TlsSessionTicket session(SSL_SESSION_new());
  const bool is_made =
      session &&
      SSL_SESSION_set1_master_key(session.get(), reinterpret_cast<const uint8_t*>(secret.data()),
                                  secret.size()) == 1 &&
      SSL_SESSION_set_cipher(session.get(), SSL_CIPHER_find(ssl, kAes128GcmSha256)) == 1 &&
      SSL_SESSION_set_protocol_version(session.get(), TLS1_3_VERSION) == 1;
  return is_made ? session.release() : nullptr;
}

Status OpenSslFault(const std::string& file, std::string_view what) {
  const std::string reason = ErrorText(ERR_peek_last_error());
  ERR_clear_error();
  return InvalidArgument(StrCat(file, " ", what, reason.empty() ? "" : StrCat(" (", reason, ")")));
}

// OpenSSL's own words for a file that is not there name no file.
Status CheckReadable(const std::string& file) { return ReadSmallFile(file, kPemBytesMax).status(); }

// Certificates and SNI name a host without the trailing dot of an absolute name (RFC 6066, 3).
std::string WithoutTrailingDot(const std::string& host) {
  return host.size() > 1 && host.ends_with('.') ? host.substr(0, host.size() - 1) : host;
}

bool RequireHost(X509_VERIFY_PARAM* parameters, const std::string& host) {
  if (IsAddress(host)) return X509_VERIFY_PARAM_set1_ip_asc(parameters, host.c_str()) == 1;
  X509_VERIFY_PARAM_set_hostflags(parameters, X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS);
  return X509_VERIFY_PARAM_set1_host(parameters, WithoutTrailingDot(host).c_str(), 0) == 1;
}

}  // namespace

void TlsContext::Free::operator()(ssl_ctx_st* context) const { SSL_CTX_free(context); }

TlsContext::~TlsContext() = default;

Result<TlsContextPtr> TlsContext::ForNode(const TlsFiles& files) {
  std::shared_ptr<TlsContext> made(new TlsContext("tls_ca_file"));
  for (const std::string* file : {&files.certificate, &files.key}) {
    TRIFECTA_RETURN_IF_ERROR(CheckReadable(*file));
  }
  made->certificate_file_ = files.certificate;
  made->server_.reset(NewContext());
  made->client_.reset(NewContext());
  for (SSL_CTX* const context : {made->server_.get(), made->client_.get()}) {
    if (context == nullptr) return OpenSslFault("OpenSSL", "could not be initialized");
    if (SSL_CTX_use_certificate_chain_file(context, files.certificate.c_str()) != 1) {
      return OpenSslFault(files.certificate, "does not contain a certificate in PEM format");
    }
    if (SSL_CTX_use_PrivateKey_file(context, files.key.c_str(), SSL_FILETYPE_PEM) != 1 &&
        ERR_GET_REASON(ERR_peek_last_error()) != X509_R_KEY_VALUES_MISMATCH) {
      return OpenSslFault(files.key, "does not contain an unencrypted private key in PEM format");
    }
    // A context has one slot per key type, so loading compares only keys of the certificate's type.
    if (SSL_CTX_check_private_key(context) != 1) {
      ERR_clear_error();
      return InvalidArgument(
          StrCat(files.key, " is not the key of the certificate in ", files.certificate));
    }
  }
  TRIFECTA_RETURN_IF_ERROR(made->Trust(files.ca));

  SSL_CTX* const server = made->server_.get();
  SSL_CTX_set_alpn_select_cb(server, ChooseProtocol, nullptr);
  // Tickets alone: a table of sessions would take memory for each client that ever came.
  SSL_CTX_set_session_cache_mode(server, SSL_SESS_CACHE_OFF);
  SSL_CTX_set_num_tickets(server, 1);  // connections are kept, so few are made
  constexpr unsigned char kApplication[] = "trifecta";
  SSL_CTX_set_session_id_context(server, kApplication, sizeof kApplication - 1);
  if (!files.ca.empty()) {
    SSL_CTX_set_verify(server, SSL_VERIFY_PEER, TlsSession::Verify);
    // Browsers ask their users for a certificate only if they have one of these.
    SSL_CTX_set_client_CA_list(server, SSL_load_client_CA_file(files.ca.c_str()));
    ERR_clear_error();
  }
  return TlsContextPtr(std::move(made));
}

Result<TlsContextPtr> TlsContext::ForClient(const std::string& ca_file) {
  std::shared_ptr<TlsContext> made(new TlsContext("--ca"));
  made->client_.reset(NewContext());
  if (made->client_ == nullptr) return OpenSslFault("OpenSSL", "could not be initialized");
  TRIFECTA_RETURN_IF_ERROR(made->Trust(ca_file));
  return TlsContextPtr(std::move(made));
}

Result<TlsContextPtr> TlsContext::ForPeers(std::span<const std::string> tokens) {
  assert(!tokens.empty());
  std::shared_ptr<TlsContext> made(new TlsContext("tls_ca_file"));
  for (const std::string& token : tokens) {
    const HmacSha256 hmac(token);
    made->shared_keys_.push_back(
        {StrCat(kPeerIdentityPrefix, EncodeBase64Url(hmac.Sign(kPeerIdentityLabel))),
         hmac.Sign(kPeerKeyLabel)});
  }
  for (Handle* const context : {&made->server_, &made->client_}) {
    context->reset(NewContext());
    if (*context == nullptr || SSL_CTX_set_min_proto_version(context->get(), TLS1_3_VERSION) != 1 ||
        SSL_CTX_set_ciphersuites(context->get(), "TLS_AES_128_GCM_SHA256") != 1)
      return OpenSslFault("OpenSSL", "could not be initialized");
    SSL_CTX_set_session_cache_mode(context->get(), SSL_SESS_CACHE_OFF);
  }
  SSL_CTX_set_num_tickets(made->server_.get(), 0);  // one would outlive its token
  SSL_CTX_set_psk_find_session_callback(
      made->server_.get(),
      [](SSL* ssl, const unsigned char* identity, size_t bytes, SSL_SESSION** session) {
        auto* const self = static_cast<TlsSession*>(SSL_get_app_data(ssl));
        const std::vector<SharedKey>& keys = self->context_->shared_keys_;
        const auto key = std::ranges::find(
            keys, std::string_view(reinterpret_cast<const char*>(identity), bytes),
            &SharedKey::identity);
        *session = key == keys.end() ? nullptr : SessionWithKey(ssl, key->secret);
        return 1;
      });
  // It trusts no CA, so a server that shows a certificate in place of the key is refused.
  SSL_CTX_set_verify(made->client_.get(), SSL_VERIFY_PEER, TlsSession::Verify);
  SSL_CTX_set_psk_use_session_callback(
      made->client_.get(), [](SSL* ssl, const EVP_MD*, const unsigned char** identity,
                              size_t* bytes, SSL_SESSION** session) {
        const SharedKey& key =
            static_cast<TlsSession*>(SSL_get_app_data(ssl))->context_->shared_keys_.front();
        *identity = reinterpret_cast<const uint8_t*>(key.identity.data());
        *bytes = key.identity.size();
        *session = SessionWithKey(ssl, key.secret);
        return *session == nullptr ? 0 : 1;
      });
  return TlsContextPtr(std::move(made));
}

bool TlsContext::MayBeFromPeer(std::string_view bytes) {
  constexpr size_t kRecordHeadBytes = 5;
  if (!bytes.starts_with(kTlsFirstByte)) return false;
  const auto byte = [bytes](size_t at) -> size_t { return static_cast<uint8_t>(bytes[at]); };
  return bytes.size() < kRecordHeadBytes ||
         bytes.size() < kRecordHeadBytes + (byte(3) << 8 | byte(4)) ||
         bytes.find(kPeerIdentityPrefix) != std::string_view::npos;
}

Status TlsContext::Trust(const std::string& ca_file) {
  SSL_CTX* const client = client_.get();
  if (!ca_file.empty()) {
    TRIFECTA_RETURN_IF_ERROR(CheckReadable(ca_file));
    for (SSL_CTX* const context : {client, server_.get()}) {
      if (context == nullptr) continue;
      if (SSL_CTX_load_verify_file(context, ca_file.c_str()) != 1) {
        return OpenSslFault(ca_file, "does not contain a CA certificate in PEM format");
      }
    }
  } else if (std::getenv("SSL_CERT_FILE") != nullptr) {
    SSL_CTX_set_default_verify_paths(client);
  } else {
    // The folder is looked into when a CA is needed; the file with all of them takes 50 ms to read.
    SSL_CTX_set_default_verify_dir(client);
  }
  SSL_CTX_set_verify(client, SSL_VERIFY_PEER, TlsSession::Verify);
  SSL_CTX_set_alpn_protos(client, kProtocols, kProtocolsBytes);
  SSL_CTX_set_session_cache_mode(client, SSL_SESS_CACHE_CLIENT | SSL_SESS_CACHE_NO_INTERNAL);
  SSL_CTX_sess_set_new_cb(client, [](SSL* ssl, SSL_SESSION* session) {
    const auto* const self = static_cast<TlsSession*>(SSL_get_app_data(ssl));
    self->context_->KeepSession(self->server_, session);
    return 1;  // it is ours now
  });
  ERR_clear_error();
  return Status::Ok();
}

void TlsContext::KeepSession(const std::string& server, ssl_session_st* session) const {
  MutexLock lock(&sessions_mutex_);
  if (sessions_.size() >= kSessionsMax) sessions_.clear();
  sessions_[server].reset(session);
}

std::unique_ptr<TlsSession> TlsContext::Begin(ssl_ctx_st* context, int fd,
                                              std::string server) const {
  std::unique_ptr<ssl_st, TlsSession::Free> ssl(SSL_new(context));
  BIO* const bio = ssl ? BIO_new(SocketMethod()) : nullptr;
  if (bio == nullptr) return nullptr;
  // NOLINTNEXTLINE(performance-no-int-to-ptr): a place for a number, never followed
  BIO_set_data(bio, reinterpret_cast<void*>(static_cast<intptr_t>(fd)));
  BIO_set_init(bio, 1);
  SSL_set_bio(ssl.get(), bio, bio);
  return std::unique_ptr<TlsSession>(
      new TlsSession(shared_from_this(), std::move(ssl), std::move(server)));
}

std::unique_ptr<TlsSession> TlsContext::Accept(int fd) const {
  std::unique_ptr<TlsSession> session = Begin(server_.get(), fd, "");
  if (session) SSL_set_accept_state(session->ssl_.get());
  return session;
}

std::unique_ptr<TlsSession> TlsContext::Connect(int fd, const std::string& host,
                                                uint16_t port) const {
  const std::string server = StrCat(host, ":", port);
  std::unique_ptr<TlsSession> session = Begin(client_.get(), fd, server);
  if (!session) return nullptr;
  SSL* const ssl = session->ssl_.get();
  SSL_set_connect_state(ssl);
  if (!RequireHost(SSL_get0_param(ssl), host)) return nullptr;
  if (!IsAddress(host)) SSL_set_tlsext_host_name(ssl, WithoutTrailingDot(host).c_str());
  MutexLock lock(&sessions_mutex_);
  if (const auto last = sessions_.find(server); last != sessions_.end()) {
    SSL_set_session(ssl, last->second.get());
  }
  return session;
}

// --- the node's own certificate

Status TlsContext::CheckOwnCertificate(int64_t now) const {
  X509* const own = SSL_CTX_get0_certificate(client_.get());
  STACK_OF(X509)* chain = nullptr;
  SSL_CTX_get0_chain_certs(client_.get(), &chain);
  const auto fault = [&](int error, const X509* certificate) {
    return InvalidArgument(StrCat(certificate_file_, ": the certificate ",
                                  WhyRefused(error, certificate, "", ca_setting_)));
  };
  time_t at = now;
  if (X509_cmp_time(X509_get0_notAfter(own), &at) < 0) {
    return fault(X509_V_ERR_CERT_HAS_EXPIRED, own);
  }
  if (X509_cmp_time(X509_get0_notBefore(own), &at) > 0) {
    return fault(X509_V_ERR_CERT_NOT_YET_VALID, own);
  }
  if (SSL_CTX_get_verify_mode(server_.get()) == SSL_VERIFY_NONE) return Status::Ok();
  // Other nodes see it from both sides.
  for (const int purpose : {X509_PURPOSE_SSL_SERVER, X509_PURPOSE_SSL_CLIENT}) {
    const std::unique_ptr<X509_STORE_CTX, decltype(&X509_STORE_CTX_free)> check(
        X509_STORE_CTX_new(), &X509_STORE_CTX_free);
    if (check == nullptr ||
        X509_STORE_CTX_init(check.get(), SSL_CTX_get_cert_store(client_.get()), own, chain) != 1) {
      return {StatusCode::kInternal, "out of memory"};
    }
    X509_STORE_CTX_set_purpose(check.get(), purpose);
    X509_STORE_CTX_set_time(check.get(), 0, at);
    const bool right = X509_verify_cert(check.get()) == 1;
    ERR_clear_error();
    if (!right) {
      return fault(X509_STORE_CTX_get_error(check.get()),
                   X509_STORE_CTX_get_current_cert(check.get()));
    }
  }
  return Status::Ok();
}

std::string TlsContext::Summary() const {
  const X509* const own = SSL_CTX_get0_certificate(client_.get());
  return StrCat("for ", MachinesOf(own), ", valid until ", ExpiryOf(own));
}

int64_t TlsContext::Expiry() const {
  tm parts{};
  const ASN1_TIME* const end = X509_get0_notAfter(SSL_CTX_get0_certificate(client_.get()));
  return ASN1_TIME_to_tm(end, &parts) == 1 ? timegm(&parts) : 0;
}

std::string TlsContext::Warning(const std::string& host, int64_t now) const {
  X509* const own = SSL_CTX_get0_certificate(client_.get());
  time_t soon = now + kWarningSeconds;
  if (X509_cmp_time(X509_get0_notAfter(own), &soon) < 0) {
    return StrCat(certificate_file_, ": the certificate expires on ", ExpiryOf(own),
                  "; replace it and reload");
  }
  if (host.empty()) return "";
  const std::string name = WithoutTrailingDot(host);
  const bool fits = IsAddress(host)
                        ? X509_check_ip_asc(own, host.c_str(), 0) == 1
                        : X509_check_host(own, name.data(), name.size(), 0, nullptr) == 1;
  if (fits) return "";
  return StrCat(certificate_file_, ": the certificate is for ", MachinesOf(own), ", but not for ",
                host, ", this node's advertised address; peers will reject it");
}

}  // namespace trifecta::net
