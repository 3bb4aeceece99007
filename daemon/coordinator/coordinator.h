// Executes client requests against the replicas of their words. The API uses nothing else to read
// or write, and any node can coordinate any request. Its words are keys (storage/base/key.h);
// Collections turns a collection's name into their lead.
//
// Search and Write are asynchronous: they report through a callback, so a request that waits for
// other nodes or for the disk holds no HTTP worker. Callers that must block wait for the callback.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/collections/collections.h"
#include "daemon/collections/requests.h"
#include "daemon/coordinator/alarm.h"
#include "daemon/coordinator/coordinator_parts.h"
#include "daemon/coordinator/search_router.h"
#include "daemon/coordinator/system_runtime.h"
#include "daemon/coordinator/task_pool.h"
#include "daemon/coordinator/write_queue.h"
#include "daemon/update/expiry_stats.h"
#include "daemon/update/updater.h"

namespace trifecta::daemon {

// Thread-safe. Must not be destroyed while a request is in progress.
class Coordinator final : public KeySpace {
 public:
  explicit Coordinator(const CoordinatorParts& parts);
  ~Coordinator() override { Stop(); }
  // A view is in force. One caller at a time.
  void OnView(const replication::ViewPtr& view);
  // Ends the rounds, and their writes to the store. Stop the runner first.
  void Stop();

  // Finds live words. Reads the local store on the calling thread, but never waits for another
  // node. Calls `done` once, on any thread, possibly before returning.
  void Search(storage::SearchPlan plan, const CallOptions& options, OnFound done) override;

  // Stores up to kWriteEntriesMax mutations of valid keys. Never blocks. Calls `done`
  // once, on another thread; they must stay valid until then. A single mutation takes the client of
  // `options`; those of a batch name their own.
  //
  // Ok means durable on as many replicas as the consistency level requires; increments, inserts and
  // patches use at least a quorum. After kDiskFull and kDataDamaged nothing was stored. After
  // kUnavailable, kTimeout and kIoError a part may be stored and may appear later, so an increment
  // or insert must not be repeated unless Status::nothing_done() is set.
  void Write(Mutations mutations, const CallOptions& options, OnWritten done);
  // The same for a user's write to a collection. A put or delete that has met a block is repeated,
  // so that it changes what the block remembers. See also Collections::UnlessSealed.
  void WriteIn(const Scope& scope, Mutations mutations, const CallOptions& options, OnWritten done);

  // Whether a mutation of this key may follow `last` in a batch that stops at a rejection.
  bool MayFollow(const Mutation& last, std::string_view key) const;
  net::ProtocolVersion protocol() const { return parts_.gate->view()->ring->protocol; }
  Status CheckCarries(const net::Vocabulary& needed = {}) const {
    return parts_.gate->view()->CheckCarries(needed);
  }

  Collections& collections() { return collections_; }
  // A version above all that this node has written or seen, which may be ahead of the wall clock.
  Result<Version> Stamp() const { return parts_.stamper->Stamp(); }

  replication::Updater& updater() { return updater_; }
  replication::CatchUp& catch_up() { return catch_up_; }
  replication::MirrorStats mirror_stats() const { return catch_up_.mirror_stats(); }

  // The following methods block.

  // See replication::UnwrapSearches.
  void CatchUpFor(std::span<std::string_view> requests,
                  std::chrono::steady_clock::time_point deadline);
  Status WriteAndWait(Mutations mutations, const CallOptions& options,
                      std::vector<MutationResult>* written) override;
  // One state per word. Unlike Find, it repairs nothing, and a due entry is still live.
  Result<std::vector<Lookup>> FirstStates(std::span<const std::string_view> words, size_t bytes_max,
                                          const CallOptions& options) override {
    return ReadFirstStates(words, bytes_max, options, nullptr);
  }
  // The same, but a state counts as unknown if a later read might miss it.
  Result<std::vector<Lookup>> SettledStates(std::span<const std::string_view> words,
                                            size_t bytes_max, const CallOptions& options);
  Result<SearchResult> SearchAndWait(storage::SearchPlan plan, const CallOptions& options) override;
  // Deletes an entry that is due. With Consistency::kOne, full disks or suspended expiry, it only
  // hides it.
  Result<Lookup> Find(std::string_view word, const CallOptions& options);
  // Find for the first of the words that is live, mostly in one read. Each word must begin with the
  // next. Sets `*index` if one is live.
  Result<Lookup> FindFirstLive(std::span<const std::string_view> words, const CallOptions& options,
                               size_t* index);
  // The exact number of live words that begin with `prefix`.
  Result<uint64_t> Count(std::string_view prefix, const CallOptions& options) override;
  // The key prefixes under which `node` holds live words, in order.
  Result<std::vector<std::string>> ShardRootsOf(net::NodeNumber node, const CallOptions& options);
  storage::StoreStats LocalStats() const { return parts_.store->Stats(); }
  SearchCounts search_counts() const { return searches_.counts(); }
  replication::ExpiryStats& expiry_stats() { return expiry_stats_; }
  std::atomic<uint64_t>& rederived_items() { return rederived_items_; }

 private:
  Result<std::vector<Lookup>> ReadFirstStates(std::span<const std::string_view> words,
                                              size_t bytes_max, const CallOptions& options,
                                              std::vector<uint32_t>* unsettled);
  // Stores one batch. Runs on `write_threads_`.
  void Execute(Mutations mutations, const CallOptions& options, const OnWritten& done);
  // The same, but returns the outcome unless it has left the call of `done` to the runner.
  std::optional<Status> Start(Mutations mutations, const CallOptions& options,
                              const OnWritten& done, std::vector<MutationResult>* written);
  // The same for a plain write. It reports `written` instead of its own results, unless that is
  // empty.
  std::optional<Status> StartPlain(Mutations mutations, const CallOptions& options,
                                   const OnWritten& done, std::vector<MutationResult>* written);
  std::optional<Status> ReadAndStartPlain(Mutations mutations, const CallOptions& options,
                                          const OnWritten& done,
                                          std::vector<MutationResult>* written);
  Status Update(Mutations mutations, const CallOptions& options,
                std::vector<MutationResult>* written);
  // Before a plain write, which would renew them: deletes those of its entries that are due in this
  // node's store.
  Status DeleteDue(Mutations mutations, const CallOptions& options);
  // Find, apart from expiry.
  Result<Lookup> FindStored(std::string_view word, const CallOptions& options, bool* is_full);
  // Copies the states of the keys to all of their replicas.
  Status Spread(std::span<const std::string_view> keys, const CallOptions& options);
  // Stores entries of distinct keys with the versions that they have.
  Status Copy(std::span<const Entry> entries, const CallOptions& options);
  // Returns once the operation is answered. Fails if it had no time left or the node is stopping.
  Status Run(const std::shared_ptr<replication::Operation>& operation, const CallOptions& options);
  // Run, followed by the operation's own status.
  template <typename SomeOperation>
  Status Read(const std::shared_ptr<SomeOperation>& read, const CallOptions& options);

  const CoordinatorParts parts_;
  replication::CatchUp catch_up_;
  SearchRouter searches_;
  std::atomic<size_t> waiting_peers_ = 0;  // in CatchUpFor
  replication::Updater updater_;
  replication::ExpiryStats expiry_stats_;
  std::atomic<uint64_t> rederived_items_ = 0;  // by this node's DerivationSweeper
  WriteQueue queue_;
  // Last, so that their threads exit before the other members are destroyed.
  Alarm alarm_{[this] { catch_up_.Tick(); }};
  SearchGroups groups_;
  TaskPool search_threads_;
  TaskPool write_threads_;
  Collections collections_{&runtime_, this};
  SystemRuntime runtime_;
};

}  // namespace trifecta::daemon
