// A bounded queue of requests and the threads that answer them. A lane that is full or stuck delays
// no other.
//
// A lane starts with one thread, adds one whenever a request finds none idle, and ends those that
// stay idle. So a request waits for a thread only at the lane's limit.
//
// At most one thread is being woken at a time; it wakes the next one itself when it finds more
// work. A burst of short requests is then done by few warm threads, while requests that wait for
// the disk still get a thread each. Waking a thread for each request instead costs four context
// switches a request rather than one in two, and 21 us of processor time rather than 9 (64
// connections, 2 cores).
//
// Where no other request is under way, the thread that has answered the last one looks for the next
// for some microseconds before it sleeps: a lone client, which sends its next request when it has
// the answer, then waits for no thread to wake (31,000 searches/s instead of 16,000). It does so
// only while requests have lately come that soon, since looking in vain doubles the CPU time of a
// search.
//
// Who sends many requests at once on each connection waits behind all others, and leaves them half
// of the places: 1,500 connections with dozens of costly searches each kept everybody else waiting
// for 10 s, and their sender need not even stay awake. In lanes that anybody may use, so does an
// address that has several requests waiting already.
#pragma once

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <deque>
#include <functional>
#include <string>
#include <thread>
#include <vector>

#include "storage/base/mutex.h"

namespace trifecta::net {

struct ServerConnection;

// Whether a lane that has fallen idle is likely to get a request while a thread looks for one.
class LookRecord {
 public:
  explicit LookRecord(std::chrono::microseconds look) : look_(look) {}

  // A request has come after the lane was idle for so long. A late one outweighs two others.
  void Note(std::chrono::nanoseconds idle) {
    credit_ = idle < look_ ? std::min(credit_ + 1, kCreditMax) : std::max(credit_ - 2, 0);
  }
  bool pays() const { return 2 * credit_ >= kCreditMax; }

 private:
  static constexpr int kCreditMax = 8;

  const std::chrono::microseconds look_;
  int credit_ = 0;
};

class WorkerLane {
 public:
  using Work = std::function<void(WorkerLane*, ServerConnection*)>;

  // Another client waits for so many requests of one that floods: 12 ms for the dearest handshakes.
  static constexpr size_t kTurnsOfClient = 4;

  // `name`: of the threads, at most 10 characters; `queue`: how many may wait while all `workers`
  // are busy. `work` is called by many threads at once. `look`: how long the thread that has
  // answered the last request looks for the next before it sleeps; 0: not at all. `linger`: how
  // long a spare thread stays idle before it exits.
  WorkerLane(std::string name, size_t workers, size_t queue, std::chrono::microseconds look,
             Work work, std::chrono::milliseconds linger = std::chrono::seconds(10));
  // Stop().
  ~WorkerLane();

  void Start();

  // False, and nothing done, when the lane is full. `gives_way`: the request had come before the
  // one ahead of it on its connection was answered. Any thread.
  bool Push(ServerConnection* connection, bool gives_way = false);
  // The same where anybody may ask: it gives way where kTurnsOfClient of its address wait.
  bool PushInTurn(ServerConnection* connection, bool gives_way = false);
  // Counts a request that the calling thread answers itself. False, and nothing done, when the lane
  // is full.
  bool Enter();
  // Whether Push would fail now; then the request is turned away.
  bool Full();
  // Whether a request was turned away just now, since the lane is full: one worker that waits for a
  // client to no end should give its place up. True once for each time.
  bool TakeTurnedAway();
  struct Load {
    size_t waiting = 0;  // for a worker
    size_t working = 0;  // under way
    size_t workers = 0;  // at most
    size_t threads = 0;  // that run now
  };
  Load load();
  // To be called once for each request, by its `work`, just before the end of the answer is sent:
  // a client that sends its next request at once then finds the place free.
  void Done();

  // Answers the requests that are queued, then ends the threads. Call it once nobody pushes any
  // more.
  void Stop();

 private:
  struct Worker {
    std::thread thread;
    Condition wanted;
    bool woken = false;  // under mutex_
  };

  bool IsFull(bool gives_way = false) TRIFECTA_REQUIRES(mutex_);
  void Run(Worker* self);
  ServerConnection* Take(Worker* self);
  // The same; `next` is to be woken for what is left.
  ServerConnection* TakeFirst(Worker* self, Worker** next);
  // Gives the lock back while it looks.
  void LookForWork() TRIFECTA_REQUIRES(mutex_);
  size_t queued() const TRIFECTA_REQUIRES(mutex_) { return queue_.size() + giving_way_.size(); }
  // Waits until `self` is woken or the lane stops. False: the thread is spare, and is to exit.
  bool Sleep(Worker* self) TRIFECTA_REQUIRES(mutex_);
  // The thread that is to be woken; null: none is needed, or a new one has been started.
  Worker* ChooseIdle() TRIFECTA_REQUIRES(mutex_);
  // Throws when the system refuses it.
  void StartThread() TRIFECTA_REQUIRES(mutex_);
  // Called without the lock: the woken thread wants it at once, and would wait for it again.
  static void Wake(Worker* worker);

  const std::string name_;
  const size_t capacity_;    // requests under way and waiting together
  const size_t for_others_;  // of these, where requests that give way find none
  const std::chrono::microseconds look_;
  const std::chrono::milliseconds linger_;
  const Work work_;

  std::atomic<bool> has_work_{false};  // the queue is not empty, for the thread that looks
  std::vector<Worker> workers_;        // one per thread that may run
  Mutex mutex_;
  std::deque<ServerConnection*> queue_ TRIFECTA_GUARDED_BY(mutex_);
  std::deque<ServerConnection*> giving_way_ TRIFECTA_GUARDED_BY(mutex_);  // their turn is last
  unsigned passed_by_ TRIFECTA_GUARDED_BY(mutex_) = 0;  // how often another one was taken first
  // The last to sleep is the first to be woken: it is warm.
  std::vector<Worker*> idle_ TRIFECTA_GUARDED_BY(mutex_);
  std::vector<Worker*> vacant_ TRIFECTA_GUARDED_BY(mutex_);  // without a running thread
  size_t threads_ TRIFECTA_GUARDED_BY(mutex_) = 0;
  // Requests under way and waiting.
  size_t load_ TRIFECTA_GUARDED_BY(mutex_) = 0;
  // When Push or Full last said that there is no place; zero: somebody has made one since.
  std::chrono::steady_clock::time_point turned_away_ TRIFECTA_GUARDED_BY(mutex_){};
  // When a thread found nothing in progress; zero: a request has come since.
  std::chrono::steady_clock::time_point idle_since_ TRIFECTA_GUARDED_BY(mutex_){};
  LookRecord looks_ TRIFECTA_GUARDED_BY(mutex_){look_};
  // A woken thread has not looked yet.
  bool waking_ TRIFECTA_GUARDED_BY(mutex_) = false;
  // A thread looks for work and will find what is queued.
  bool looking_ TRIFECTA_GUARDED_BY(mutex_) = false;
  bool stopping_ TRIFECTA_GUARDED_BY(mutex_) = false;
};

}  // namespace trifecta::net
