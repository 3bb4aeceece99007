// Runs operations (daemon/replication/operation.h): sends their calls, feeds them replies, time and
// new ring documents, and stores the hints that they leave.
//
// The thread that waits for an operation's answer is its first runner: it also answers the calls to
// this node itself, so that its own replica's sync costs no hand-over. Background calls to itself,
// and what is left after the answer (an owner that is slow, repairs, hints), keep no client
// waiting: they go on in the transport's thread and in the runner's pools.
//
// Where other nodes are all that is waited for, no thread has to: RunAsync leaves an operation when
// it has done this node's part, and the thread that brings the last reply goes on with the answer.
// A search by quorum then costs no thread a sleep.
//
// The transport's thread, the protocol thread and the runner's timer serve every request, so they
// never wait for an operation: its input is queued while another thread is in it. They also leave
// disks and large messages to the pools.
//
// Any thread may call any method.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <thread>
#include <unordered_set>
#include <vector>

#include "daemon/coordinator/task_pool.h"
#include "daemon/replication/operation.h"
#include "net/peer/peer_transport.h"
#include "net/request_trace.h"
#include "storage/base/mutex.h"

namespace trifecta::daemon {

// Monotonic milliseconds, as operations count them.
replication::Millis NowMillis();
std::chrono::steady_clock::time_point TimePointOf(replication::Millis millis);

// Fails if the runner was stopped before the operation was answered.
inline Status CheckAnswered(const replication::Operation& operation) {
  if (operation.answered()) return Status::Ok();
  return {StatusCode::kUnavailable, "node is shutting down; retry on another node"};
}
// The same, or else the operation's own status.
template <typename SomeOperation>
Status OutcomeOf(const SomeOperation& operation) {
  return operation.answered() ? operation.status() : CheckAnswered(operation);
}

// What a runner works with. All of it outlives the runner.
struct RunnerParts {
  net::PeerTransport* transport = nullptr;
  // The view in force.
  std::function<replication::ViewPtr()> view;
  // This node's own replica: the reply to one request. A read stops at `deadline`.
  std::function<std::string(std::string_view request,
                            std::chrono::steady_clock::time_point deadline)>
      answer_locally;
  // Fetches the ring document of `node`, if it has at least `epoch`; returns at once.
  std::function<void(net::NodeNumber node, net::Epoch epoch)> pull;
  std::function<void(std::span<const replication::Hint> hints)> store_hints;
};

class OperationRunner {
 public:
  explicit OperationRunner(RunnerParts parts);
  // Operations that are not done are dropped; no thread is in Run any more.
  ~OperationRunner();
  OperationRunner(const OperationRunner&) = delete;
  OperationRunner& operator=(const OperationRunner&) = delete;

  // Returns once the operation is answered. It goes on until it is done, so what its owner reads
  // of it afterwards must not change after the answer, and it is shared.
  // `trace`, which may be null, gets what the answer waited for, and is not touched afterwards.
  void Run(const std::shared_ptr<replication::Operation>& operation,
           net::RequestTrace* trace = nullptr);
  // Returns when this node's part in the answer is done. `answered` is called once, by this thread
  // or another one: when the operation is answered, or the runner stops. It must not block or
  // throw. `trace` as for Run, until `answered` is called.
  void RunAsync(const std::shared_ptr<replication::Operation>& operation,
                std::function<void()> answered, net::RequestTrace* trace = nullptr);
  // Returns once it is done, or the runner stops. Replies wait for this thread: for operations that
  // read and write the local store as they come in, which must not hold the transport up.
  void RunToEnd(const std::shared_ptr<replication::Operation>& operation);

  // A later view is in force: operations that wait for its ring go on, and those that wait for a
  // node which it takes for dead will not for long (vital_calls.h).
  void OnView(const replication::ViewPtr& view);

  // Operations that have not ended.
  size_t running() const;
  // Writes that have waited for the end of a read lease.
  uint64_t lease_waits() const { return lease_waits_; }

  // From now on nothing goes on but what threads in Run wait for.
  void Stop();

 private:
  class Running;
  using RunningPtr = std::shared_ptr<Running>;

  RunningPtr Add(const std::shared_ptr<replication::Operation>& operation, bool by_one_thread,
                 net::RequestTrace* trace, std::function<void()> answered = nullptr);
  void Remove(const RunningPtr& running);
  void WaitFor(const RunningPtr& running, bool until_done);
  void Loop();
  // Has a thread of `pool` call `work`, unless the runner has stopped.
  void Schedule(TaskPool* pool, RunningPtr running, void (Running::*work)());

  const RunnerParts parts_;
  std::atomic<uint64_t> lease_waits_ = 0;
  mutable Mutex mutex_;  // never held while an operation is called
  Condition changed_;
  std::unordered_set<RunningPtr> all_ TRIFECTA_GUARDED_BY(mutex_);
  bool woken_ TRIFECTA_GUARDED_BY(mutex_) = false;
  bool added_ TRIFECTA_GUARDED_BY(mutex_) = false;  // an operation, since the thread last ran
  bool idle_ TRIFECTA_GUARDED_BY(mutex_) = false;   // the thread waits for the next operation
  bool stop_ TRIFECTA_GUARDED_BY(mutex_) = false;
  size_t scheduled_ TRIFECTA_GUARDED_BY(mutex_) = 0;  // tasks of the pools that have not returned
  TaskPool steps_;   // deferred input, and reads of this node's replica
  TaskPool stores_;  // its writes and hints, which may wait for a checkpoint or the disk
  std::thread thread_;
};

inline replication::RunOperation RunOn(OperationRunner* runner) {
  return [runner](const std::shared_ptr<replication::Operation>& operation) {
    runner->Run(operation);
    return CheckAnswered(*operation);
  };
}

}  // namespace trifecta::daemon
