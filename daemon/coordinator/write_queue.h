// Batches concurrent single-word writes. While one batch is being stored the next one accumulates,
// so 64 clients cost a cluster a few large writes instead of 64 small ones.
//
// Writes share a batch only if they would fail together: they have the same kind, consistency level
// and replicas, and about the same time left. So no write waits for a node that does not store its
// word, or for longer than its client does.
//
// Each such queue uses at most two threads. An add or delete that waits for other nodes holds none,
// so unresponsive replicas do not delay later writes, which may be rejected at once.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <vector>

#include "daemon/collections/requests.h"
#include "daemon/coordinator/write_pace.h"
#include "daemon/update/write_route.h"
#include "net/request_trace.h"
#include "storage/base/mutex.h"

namespace trifecta::daemon {

class WriteQueue {
 public:
  // What goes together.
  struct Key {
    MutationKind kind = MutationKind::kPut;
    Consistency consistency = Consistency::kQuorum;
    std::vector<net::NodeNumber> owners;  // of the word, ascending
    replication::WriteRoute route{};
    bool returns_bodies = false;
    uint32_t time = 0;  // the queue's: that until the deadline, see TimeClass
    auto operator<=>(const Key&) const = default;
  };
  struct One {
    Mutation mutation;  // its key is valid until `done` is called
    CallOptions options;
    OnWritten done;
    std::chrono::steady_clock::time_point added{};  // the queue's
  };

  // Runs a task on another thread.
  using Post = std::function<void(std::function<void()> task)>;
  // Stores a batch, in which a word may occur twice. Calls `done` once, on any thread, possibly
  // before returning; the list and the options' trace stay valid until then. Must not throw.
  using Run =
      std::function<void(Mutations mutations, const CallOptions& options, const OnWritten& done)>;
  WriteQueue(Post post, Run run) : post_(std::move(post)), run_(std::move(run)) {}

  // Never blocks; thread-safe. A write whose deadline passes in the queue is rejected unexecuted.
  void Add(Key key, One one) noexcept;

  // The same number for times that differ by an eighth at most.
  static uint32_t TimeClass(std::chrono::milliseconds time);

 private:
  using Clock = WritePace::Clock;

  // Two: where one waits for an owner that is away, another one goes on with other words.
  static constexpr size_t kThreadsMax = 2;
  // Lines are kept for the next writes of their kind, since they know the pace of their clients.
  // So many serve a thousand nodes, whose words are in some hundred lists of owners; 200 bytes
  // each.
  static constexpr size_t kIdleLinesMax = 1'000;

  // What waits with one key.
  struct Line {
    std::vector<One> waiting;
    WritePace pace;
    size_t threads = 0;    // in RunAll
    size_t storing = 0;    // of those threads, busy with a batch
    size_t under_way = 0;  // groups
    Condition changed;
  };
  // Writes that are carried out as one.
  struct Group {
    Line* line;
    std::vector<One> writes;
    std::vector<Mutation> mutations;
    Clock::time_point began;
    net::RequestTrace trace;
  };

  // Until nothing waits in the line. Ends the process where memory is short: some would never be
  // answered.
  void RunAll(Line* line) noexcept;
  static void RefuseLate(std::vector<One>* writes);
  void RunGroup(Line* line, std::vector<One> writes);
  void EndGroup(const std::shared_ptr<Group>& group, const Status& status,
                std::span<const MutationResult> done);
  static void Answer(Group* group, const Status& status, std::span<const MutationResult> done);

  const Post post_;
  const Run run_;
  Mutex mutex_;
  std::map<Key, Line> lines_ TRIFECTA_GUARDED_BY(mutex_);
};

}  // namespace trifecta::daemon
