// Answers that one thread gives to many clients, one after the other.
//
// Most clients that wait for such answers have another request at once. It is there by the time
// that the last of them has its answer, so this thread reads it itself, and the server's event loop
// is spared: it would be woken, told to watch the connection, and told of the request. Of 64
// clients that increment one word, three nodes take 1.3 times as many requests that way.
//
// Each step is taken for a batch of clients before the next step is: the kernel's code for sockets
// and ours for requests push each other out of the processor's caches.
//
//   AnswerRound round;
//   for (...) answer(...);  // net/http/http.h, LateAnswer
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <vector>

namespace trifecta::net {

// Lives in a worker of the server that the answers go through, which outlives it then.
class AnswerRound {
 public:
  enum class Step {
    kSend,     // the answer. False: it has not gone out whole, and the round is rid of the client
    kReceive,  // the next request. False: nothing has come; the client is still the round's
    kAwait,    // as kReceive, but a client that keeps asking has kPatience to send it
    kServe,    // what was received; the round is rid of the client
    kLeave,    // the event loop waits for the next request; the round is rid of the client
  };
  // Takes a step for a client whose answer is made.
  using Client = std::function<bool(Step step)>;

  // Batches of 16 let three nodes take 6% more increments from 64 clients than single steps do.
  static constexpr size_t kBatch = 16;
  // Where so many have sent nothing, the clients are far away or have nothing to ask: the others
  // are not looked at.
  static constexpr int kMissesMax = 3;
  // A round often catches up with clients that are about to send, and the event loop takes three
  // times as long for a request: waiting gives 5% more increments. The next requests of the other
  // clients wait as long: 1 ms in all at most, and no more once a client has not come.
  static constexpr std::chrono::microseconds kPatience{250};
  static constexpr int kWaitsMax = 4;

  AnswerRound();
  // Sends what is left, and serves what the clients ask next.
  ~AnswerRound();
  AnswerRound(const AnswerRound&) = delete;
  AnswerRound& operator=(const AnswerRound&) = delete;

  // The one that this thread is in; null: in none.
  static AnswerRound* Current();
  void Add(Client client);
  // Sends the answers that wait for their batch to fill.
  void Flush();

 private:
  std::vector<Client> unsent_, answered_;
};

}  // namespace trifecta::net
