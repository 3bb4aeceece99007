// Sends batches in parallel and hands them back in the order of the input. What has been handed
// back is durable, so the first line that was not handed back is where to continue after an
// interruption.
#pragma once

#include <atomic>
#include <chrono>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <thread>
#include <vector>

#include "cmd/load/batch.h"
#include "cmd/load/parallelism.h"
#include "cmd/load/request_size.h"
#include "net/client/client.h"
#include "storage/base/mutex.h"

namespace trifecta::cmd {

// Sets net::Scope::basis of a worker's client.
using RenewBasis = std::function<void(net::Client* client)>;

struct SendOptions {
  net::BulkOp op = net::BulkOp::kAdd;
  bool stop = false;         // end at the first line that the node rejects; one batch at a time
  bool all_rejects = false;  // find every rejected line, not only those that an answer lists
  size_t parallel = 4;       // at most; fewer while a node turns some away
  // If set, it is called for a client without a basis, and when a node has refused the basis.
  RenewBasis renew_basis{};
};

// One thread submits; `done` runs on any thread, one call at a time, in the order of submission.
class BatchSender {
 public:
  // `batch.rejected` includes the lines that the node rejected, in order.
  using Done = std::function<void(Batch& batch, const net::BulkSummary& summary)>;

  // Each worker has a client with these options, and begins at a node of its own.
  BatchSender(const net::ClientOptions& client, SendOptions options, Done done);
  ~BatchSender();

  // Queues a batch; waits while enough others are queued or under way, or one that shares a key
  // with it. False once a batch could not be stored, or `stop` took effect: nothing more is sent
  // then.
  bool Submit(std::unique_ptr<Batch> batch) TRIFECTA_EXCLUDES(mutex_);

  // Waits until everything submitted has been handed back; or, where one has failed, until no other
  // is under way. `done` is not called any more until the next Submit.
  void Drain() TRIFECTA_EXCLUDES(mutex_);

  // Why a batch could not be stored. Nothing while all went well.
  std::optional<net::Problem> problem() const TRIFECTA_EXCLUDES(mutex_);
  // With a problem: the lines of the batch that has failed.
  struct Lines {
    size_t input = 0;
    uint64_t first = 0, end = 0;  // `end` is behind the last one
  };
  Lines failed() const TRIFECTA_EXCLUDES(mutex_);
  // Whether `stop` took effect.
  bool stopped() const TRIFECTA_EXCLUDES(mutex_);

 private:
  enum class Sent { kStored, kTurnedAway, kFailed };
  struct Finished {
    std::unique_ptr<Batch> batch;
    net::BulkSummary summary;
  };

  // How many of the latest batches may still be unfinished when one with these keys is queued.
  uint64_t OverlapAllowed(std::vector<size_t> keys, uint64_t window);
  // What each worker does until there is nothing more to send.
  void Work(net::Client* client) TRIFECTA_EXCLUDES(mutex_);
  // Sends a batch. `alone`: no other one is under way.
  Sent Send(net::Client* client, bool alone, Batch* batch, net::BulkSummary* summary);
  // Sends it in as many requests as `size_` requires, and adds up their results.
  Sent SendInParts(net::Client* client, bool alone, Batch* batch, net::BulkSummary* summary);
  // Client::Bulk, on a basis that the node accepts.
  Result<net::BulkSummary> Bulk(net::Client* client, std::string_view body, bool ndjson, bool stop,
                                std::chrono::milliseconds patience) const;
  // Whether a request of `lines` has failed only for lack of time, and is worth sending again.
  bool SlowsDown(net::Client* client, uint64_t lines, std::chrono::steady_clock::duration stalled);
  bool FindAllRejects(net::Client* client, Batch* batch, const net::BulkSummary& summary);
  Result<net::BulkSummary> SendPart(net::Client* client, std::string_view part, bool ndjson);
  // Calls `done` for each finished batch that no earlier one is missing before.
  void HandBack() TRIFECTA_REQUIRES(mutex_);
  bool Ending() const TRIFECTA_REQUIRES(mutex_) { return problem_.has_value() || stopped_; }

  const SendOptions options_;
  // For how long a batch that cannot be stored is repeated while no other one is stored.
  const std::chrono::milliseconds patience_;
  const Done done_;
  std::vector<std::unique_ptr<net::Client>> clients_;  // one a worker
  std::vector<std::thread> workers_;
  std::deque<std::vector<size_t>> recent_keys_;  // the submitter's: sorted, the latest batch first
  std::atomic<uint64_t> stored_ = 0;  // requests that went well: whether there is any progress
  RequestSize size_;

  // Held while `done_` runs, which may take the lock of a Progress.
  mutable Mutex mutex_;
  Condition changed_;  // any of what follows
  // Waiting to be sent, by sequence.
  std::map<uint64_t, std::unique_ptr<Batch>> queue_ TRIFECTA_GUARDED_BY(mutex_);
  // Stored, but not handed back: an earlier one is missing.
  std::map<uint64_t, Finished> finished_ TRIFECTA_GUARDED_BY(mutex_);
  Parallelism parallelism_ TRIFECTA_GUARDED_BY(mutex_);
  size_t under_way_ TRIFECTA_GUARDED_BY(mutex_) = 0;
  uint64_t submitted_ TRIFECTA_GUARDED_BY(mutex_) = 0;
  uint64_t handed_back_ TRIFECTA_GUARDED_BY(mutex_) = 0;
  bool closing_ TRIFECTA_GUARDED_BY(mutex_) = false;
  bool stopped_ TRIFECTA_GUARDED_BY(mutex_) = false;
  std::optional<net::Problem> problem_ TRIFECTA_GUARDED_BY(mutex_);
  Lines failed_ TRIFECTA_GUARDED_BY(mutex_);
};

}  // namespace trifecta::cmd
