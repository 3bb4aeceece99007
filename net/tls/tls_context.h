// What a program needs for TLS beside a socket: its certificate, whom it trusts, and the rules for
// every connection. Made from files, never changed; a SIGHUP makes a new one (TlsContextHolder).
//
// The rules: TLS 1.2 and up with the ciphers of the system's OpenSSL, no renegotiation, no
// compression, sessions resumed by tickets, ALPN "http/1.1". OpenSSL itself is known to the sources
// of this folder alone.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "net/tls/tls_session.h"
#include "storage/base/mutex.h"
#include "storage/base/status.h"

struct ssl_ctx_st;

namespace trifecta::net {

// PEM files of a node.
struct TlsFiles {
  std::string certificate;  // the node's own first, then those that lead to the CA's
  std::string key;
  std::string ca;  // who signs the nodes' certificates; "": none is asked for, the system's count
};

class TlsContext;
using TlsContextPtr = std::shared_ptr<const TlsContext>;

// Any thread may call any method.
class TlsContext : public std::enable_shared_from_this<TlsContext> {
 public:
  // For a node, which serves and connects with the same certificate. With a CA, nodes have to show
  // a certificate that it has signed, and clients may. kInvalidArgument or what ReadSmallFile gives
  // when a file cannot be read, holds something else, or certificate and key are no pair; the text
  // names the file.
  static Result<TlsContextPtr> ForNode(const TlsFiles& files);
  // For a client without a certificate. `ca_file` "": whom the system trusts.
  static Result<TlsContextPtr> ForClient(const std::string& ca_file);
  // For nodes without certificates: TLS 1.3 with a key that is derived from a token. It connects
  // with the first of `tokens`, and accepts each. There is at least one.
  static Result<TlsContextPtr> ForPeers(std::span<const std::string> tokens);
  // Whether a connection's first bytes may be the greeting of such a context.
  static bool MayBeFromPeer(std::string_view bytes);
  bool has_shared_keys() const { return !shared_keys_.empty(); }
  ~TlsContext();
  TlsContext(const TlsContext&) = delete;
  TlsContext& operator=(const TlsContext&) = delete;

  // A connection that was accepted, or made to `host` (a name or an address), whose certificate has
  // to be for that. Nothing is sent before TlsSession::Handshake. `fd` stays the caller's and must
  // outlive the session. Null when memory is short.
  std::unique_ptr<TlsSession> Accept(int fd) const;
  std::unique_ptr<TlsSession> Connect(int fd, const std::string& host, uint16_t port) const;

  // Whether other nodes would refuse the node's certificate at the time `now` (seconds since 1970):
  // it has expired, is not valid yet, or its own CA has not signed it for servers and clients.
  // kInvalidArgument, a sentence.
  Status CheckOwnCertificate(int64_t now) const;
  // "for db1, 10.0.0.1, until 2027-11-30": the node's own certificate.
  std::string Summary() const;
  // When it expires, in seconds since 1970.
  int64_t Expiry() const;
  // "" or a sentence about what will go wrong: it expires within two weeks, or is not for `host`
  // ("": not looked at).
  std::string Warning(const std::string& host, int64_t now) const;

 private:
  friend class TlsSession;
  struct Free {
    void operator()(ssl_ctx_st* context) const;
  };
  using Handle = std::unique_ptr<ssl_ctx_st, Free>;

  struct SharedKey {
    std::string identity, secret;
  };

  explicit TlsContext(std::string_view ca_setting) : ca_setting_(ca_setting) {}
  Status Trust(const std::string& ca_file);
  std::unique_ptr<TlsSession> Begin(ssl_ctx_st* context, int fd, std::string server) const;

  // The last session with a server, to be resumed: saves the signature and half of the bytes.
  void KeepSession(const std::string& server, ssl_session_st* session) const;

  const std::string_view ca_setting_;  // what the user sets to trust somebody: "--ca"
  Handle server_, client_;             // server_ is null for a client
  std::string certificate_file_;       // "" for a client
  std::vector<SharedKey> shared_keys_;

  mutable Mutex sessions_mutex_;
  mutable std::map<std::string, TlsSessionTicket> sessions_ TRIFECTA_GUARDED_BY(sessions_mutex_);
};

// The context in effect: connections that begin use the new one, others go on with theirs. Any
// thread may call any method.
class TlsContextHolder {
 public:
  void Set(TlsContextPtr context) {
    MutexLock lock(&mutex_);
    context_ = std::move(context);
  }
  // Null when TLS is off.
  TlsContextPtr Get() const {
    MutexLock lock(&mutex_);
    return context_;
  }

 private:
  mutable Mutex mutex_;
  TlsContextPtr context_ TRIFECTA_GUARDED_BY(mutex_);
};

}  // namespace trifecta::net
