// The event loop of the HTTP server: accepts, parks, reads and writes, on one thread.
//
// Why our own: cpp-httplib 0.11.4 gives each connection a thread for as long as it lives, so eight
// idle clients make the ninth wait five seconds; its backlog is 5; it polls idle sockets every 10
// ms. Here an idle connection costs some 500 bytes and no thread. Epoll is used one-shot: after an
// event a connection belongs to whoever got it, until it is parked again; so a worker and the loop
// never meet on one, and no event is lost between them (parking with input there fires at once).
//
// The loop does not know HTTP beyond that a connection carries requests and answers: what input
// means is the delegate's business.
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <unordered_set>
#include <vector>

#include "net/http/eviction.h"
#include "net/http/http_server.h"
#include "net/http/server_connection.h"
#include "net/http/stall_watch.h"
#include "net/limits.h"
#include "net/socket.h"
#include "storage/base/mutex.h"
#include "storage/base/status.h"

namespace trifecta::net {

class HttpAcceptor {
 public:
  using Clock = std::chrono::steady_clock;

  // All calls come with the connection owned by the caller, and do not block. They come from the
  // loop's thread.
  class Delegate {
   public:
    virtual ~Delegate() = default;
    enum class Next {
      kReadMore,  // park it for more input, until input_deadline
      kTaken,     // it was given to another thread, or answered
    };
    // `input` has grown.
    virtual Next OnInput(ServerConnection* connection) = 0;
    // TLS is expected, but the client speaks something else; the delegate answers in the clear.
    virtual void OnPlainText(ServerConnection* connection) = 0;
    // The next step of a TLS handshake is due, which may take a millisecond: the delegate has a
    // worker call Handshake.
    virtual void OnHandshake(ServerConnection* connection) = 0;
    // The input deadline of a request that has begun is over; the delegate answers.
    virtual void OnInputTimeout(ServerConnection* connection) = 0;
    // All connections together hold more than `buffer_bytes_max`, and none of them can be closed
    // for this one; the delegate answers.
    virtual void OnOverload(ServerConnection* connection) = 0;
  };

  // kIoError when the system has no epoll or event descriptor left.
  static Result<std::unique_ptr<HttpAcceptor>> Create(Socket listener, HttpServerOptions options,
                                                      Delegate* delegate);

  // The loop. Returns after Stop, when no connection is left.
  void Run();

  // Closes the listener and what is idle at once; answers from now on are the last on their
  // connections; at `cut_at` everything is closed that is left. Any thread.
  void Stop(Clock::time_point cut_at);
  bool stopping() const { return stopping_.load(std::memory_order_relaxed); }
  // True from `cut_at` on.
  bool cut() const { return cut_.load(std::memory_order_relaxed); }

  // Serves `socket`, in plain HTTP, whatever connections_max says. Any thread.
  void Adopt(Socket socket);

  // Sends `bytes` without blocking and does with the connection what `after` says; what the socket
  // does not take, the loop sends. The caller owned the connection and must not touch it
  // afterwards.
  void Answer(ServerConnection* connection, std::string bytes, ServerConnection::After after);
  // Does a step of a TLS handshake with a connection that the caller owns, and then parks it.
  void Handshake(ServerConnection* connection);
  // Closes it now. With `reset`, the client sees an error instead of an end.
  void Close(ServerConnection* connection, bool reset = false);

 private:
  using State = ServerConnection::State;
  using After = ServerConnection::After;

  HttpAcceptor(Socket listener, HttpServerOptions options, Delegate* delegate);
  Status Open();

  void Handle(void* tag);
  void HandleEvent(ServerConnection* connection);
  void Read(ServerConnection* connection);
  void Consider(ServerConnection* connection);
  // `must_move`: closes the connection if its client has made no room for more.
  void Write(ServerConnection* connection, Clock::time_point wake_at, bool must_move = false);
  void Drop(ServerConnection* connection, Clock::time_point wake_at);

  void Accept();
  void AcceptFailed(int error);
  void Admit(Socket socket, std::string remote);
  ServerConnection* Add(Socket socket, std::string remote);
  void TakeAdopted();
  bool BeginsPeerTls(ServerConnection* connection);
  void BeginHandshake(ServerConnection* connection);
  bool MayHandshake(const ServerConnection& newcomer);
  void EndHandshake(ServerConnection* connection);
  void WarnOfRefusal(const ServerConnection& connection);
  bool MakeRoom();
  void MakeMemory();
  void Evict(const std::vector<WaitingConnection>& chosen, std::string_view why);
  void WatchListener(bool on);

  void FinishAnswer(ServerConnection* connection);
  void Linger(ServerConnection* connection);
  void ParkForInput(ServerConnection* connection);
  void Park(ServerConnection* connection, State state, Clock::time_point wake_at);
  bool Account(ServerConnection* connection, size_t bytes);

  void Sweep(Clock::time_point now);
  // `is_pool_short`: a request was refused memory since the last sweep.
  void SweepOne(ServerConnection* connection, Clock::time_point now, bool is_pool_short);
  void Expire(ServerConnection* connection, State state);
  void StopStep(Clock::time_point now);
  void Complain(std::string_view text);
  void CutAll();
  size_t OpenConnections();  // without those that are closed and not freed yet
  void FreeClosed();
  void Wake();

  const HttpServerOptions options_;
  const int64_t bytes_max_ = static_cast<int64_t>(options_.buffer_bytes_max);
  const int64_t bytes_spare_ = bytes_max_ / kLoopSpareShare;
  Delegate* const delegate_;
  Socket listener_;
  Socket reserve_;  // given up to accept and refuse a connection when descriptors run out
  Socket epoll_;
  Socket wake_;

  // The loop's own.
  std::vector<std::unique_ptr<ServerConnection>> connections_;
  std::vector<char> scratch_;
  bool listening_ = true;          // the listener is watched
  Clock::time_point search_at_{};  // no connection to close is looked for before
  Clock::time_point sweep_at_{};
  uint64_t pool_refusals_ = 0;  // at the last sweep
  StallWatch stalls_;
  // Clients for whose handshakes no room was found since the last sweep.
  std::unordered_set<size_t> waiting_clients_;
  Clock::time_point complain_at_{};  // the next message about accepting is not written before

  std::atomic<int64_t> loop_bytes_{0};
  std::atomic<size_t> handshakes_{0};  // connections that are not through theirs
  std::atomic<bool> stopping_{false};
  std::atomic<bool> cut_{false};
  std::atomic<Clock::rep> cut_at_{0};  // of the steady clock

  // The last failed handshake in the log, and when it was written.
  Mutex refusal_mutex_;
  std::string refusal_ TRIFECTA_GUARDED_BY(refusal_mutex_);
  Clock::time_point refusal_at_ TRIFECTA_GUARDED_BY(refusal_mutex_){};

  Mutex adopted_mutex_;
  std::vector<Socket> adopted_ TRIFECTA_GUARDED_BY(adopted_mutex_);

  Mutex closed_mutex_;
  std::vector<ServerConnection*> closed_ TRIFECTA_GUARDED_BY(closed_mutex_);
};

}  // namespace trifecta::net
