// The one thread on which a node's protocols run: membership, agreement on the ring, and topology
// (daemon/topology/topology.h). It gives them real time, carries out what they put into their
// outbox (messages to the transport, files to the disk, lines to the log), and hands their events
// on.
//
// This thread writes the files itself: some bytes and two syncs, a few times an hour, or once for
// each step of a move. The failure detector takes the time of a write for a stall of its own. Only
// the marks of other members, which change with each of their writes, are written by another
// thread: two syncs can take seconds, and a node that answers no probe for that long is declared
// dead.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <future>
#include <map>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "daemon/cluster/knock.h"
#include "daemon/cluster/seed_resolver.h"
#include "daemon/coordinator/task_pool.h"
#include "daemon/topology/topology.h"
#include "net/peer/peer_transport.h"
#include "storage/base/logger.h"
#include "storage/base/mutex.h"
#include "storage/base/status.h"

namespace trifecta::daemon {

struct ProtocolParts {
  replication::TopologyOptions topology;
  std::string folder;      // where the protocols' files are
  bool has_words = false;  // the store is not empty
  // storage::StoreStats::log_frames
  std::function<uint64_t()> log_frames = [] { return uint64_t{0}; };
  uint64_t seed = 0;  // of random choices
  net::PeerTransport* transport = nullptr;
  net::MarkFence* fence = nullptr;  // is told the marks; may be null
  Logger* logger = NullLogger();
  // Told each event, by the protocol thread, on which it may use `topology`.
  std::function<void(const replication::TopologyEvent& event, replication::Topology* topology)>
      on_event;
};

// Any thread may call any method but the destructor and Stop, which are for one.
class ProtocolThread {
 public:
  using Work = std::function<void(replication::Topology* topology, replication::Millis now)>;

  // Reads the files in parts.folder. Fails as Topology::Start does.
  static Result<std::unique_ptr<ProtocolThread>> Make(ProtocolParts parts);
  // Begins. What was posted before is done first.
  void Start();
  // Stop().
  ~ProtocolThread();
  ProtocolThread(const ProtocolThread&) = delete;
  ProtocolThread& operator=(const ProtocolThread&) = delete;

  // Has the thread do `work`, in the order of the calls; nothing after Stop.
  void Post(Work work);
  // The same, and waits until it is done. False after Stop. Not from the thread itself.
  bool PostAndWait(const Work& work);

  // The store has more on its disk: the other members are to hear of that soon. Costs one load
  // where writes come often.
  void OnStored();

  // How far the clocks of other nodes are ahead of this one's, in milliseconds, as of a second ago;
  // those that are not measured are left out. Does not wait for the thread.
  std::map<net::NodeId, int64_t> ClockOffsets() const;

  // A file could not be written, since the disk is full, and waits for room: until then this node
  // agrees to nothing new, and takes no writes of partitions that have changed since.
  bool disk_full() const { return disk_full_.load(std::memory_order_relaxed); }

  // Nothing runs on the thread afterwards.
  void Stop();

 private:
  explicit ProtocolThread(ProtocolParts parts);

  void Loop();
  void NoteClockOffsets();
  void ResolveSeeds(replication::Millis now);
  void TakeSeedAddresses(replication::Millis now);
  void CarryOut(replication::Millis now);
  void TellFence();
  void Persist(replication::Millis now);
  void PersistInBackground(net::PersistRequest request);
  void Send(net::OutgoingMessage message);
  void Fail(const Status& status);

  const ProtocolParts parts_;

  // Only the thread uses these five.
  net::Outbox outbox_;
  replication::Topology topology_;
  std::vector<net::PersistRequest> waiting_;  // files that are still to be written
  bool failed_ = false;                       // a file could not be written
  replication::Millis retry_at_ = 0;          // after the disk was full; 0: it was not
  std::atomic<bool> disk_full_{false};        // the same for others

  Mutex mutex_;
  Condition changed_;
  std::vector<Work> queue_ TRIFECTA_GUARDED_BY(mutex_);
  bool stop_ TRIFECTA_GUARDED_BY(mutex_) = false;
  std::atomic<bool> stored_{false};  // since the thread has looked at the store
  std::thread thread_;

  mutable Mutex offsets_mutex_;
  std::map<net::NodeId, int64_t> offsets_ TRIFECTA_GUARDED_BY(offsets_mutex_);

  // These end first: they post.
  Knocker knocker_;
  SeedResolver seeds_;
  replication::Millis resolve_due_ = 0;
  std::future<void> marks_written_;  // invalid if no write has begun since the last wait
  TaskPool marks_writer_{"marks", 1};
};

}  // namespace trifecta::daemon
