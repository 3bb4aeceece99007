// What a node knows about the partitions that it holds, as a replica or as a mirror: which contents
// of each replica it has merged, and so how fresh its own are. CatchUp decides whom to ask and
// when.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "daemon/replication/digest_table.h"
#include "daemon/replication/operation.h"
#include "daemon/replication/round_messages.h"

namespace trifecta::replication {

// Milliseconds of the boot clock, above a counter that orders the events within one. 0: never.
using Moment = uint64_t;
inline constexpr int kMomentCounterBits = 20;
constexpr Moment MomentAt(Millis boot_time) { return boot_time << kMomentCounterBits; }
constexpr Millis BootTimeOf(Moment moment) { return moment >> kMomentCounterBits; }

// A mirror that has equaled no replica for this long is searched for entries that all have lost.
inline constexpr Millis kAuditDelay = 10'000;

// The keys of the collections that the patterns of `--mirror` name, and those of the catalog.
std::vector<WordRange> MirroredRanges(std::span<const std::string> patterns);

// Another replica of a partition.
struct Link {
  NodeNumber node = net::kNoNodeNumber;
  // A digest sum of the replica. This node has merged the contents that it names.
  std::optional<uint64_t> cursor{};
  uint64_t position = 0;  // at which the replica reported the cursor; 0: unknown
  // When the latest requests were sent: of those in progress, of those that have moved the cursor,
  // and of those after which this node had all that the replica held.
  Moment asked = 0, moved = 0, seen = 0;
  Moment granted = 0;   // like `seen`, of those that have brought a read lease
  Millis retry_at = 0;  // no round can succeed before this time
  bool is_paging = false;
  std::optional<Digest> target{};  // the replica's digest, if its journal does not lead there

  bool lags(Millis now) const { return is_paging || now < retry_at; }
};

struct Holding {
  bool is_held = false;
  uint64_t life = 0;   // changes when the cursors become void; 0: the entries must not be used
  uint32_t place = 0;  // in net::Ring::order
  size_t needed = 1;   // of the links, for a read quorum
  // This node has every write that was acknowledged before this moment.
  Moment fresh = 0;
  Moment leased = 0;        // when its read lease began
  bool may_lease = false;   // it has a vote, and does not move
  std::vector<Link> links;  // in an order that spreads the nodes over them
  bool is_behind = false;   // it lacks more than a round brings
  size_t stores = 0;        // of fetched entries, in progress
  Millis stored_at = 0;     // when they last made progress
  bool is_in_repair = false;
  Millis audit_at = kNever;

  bool IsFresh(Moment since) const { return life != 0 && (needed == 0 || fresh >= since); }
  // The latest moment that enough links have reached.
  Moment ByQuorum(Moment Link::*moment) const;
  // Null if there is none.
  Link* LinkTo(NodeNumber node);
};

// One request of a round, and its reply.
struct Pull {
  struct Question {
    uint64_t sum = 0;         // the first that the request names
    bool is_counted = false;  // and that is this node's own
    bool is_in_run = false;
  };

  NodeNumber from = net::kNoNodeNumber;
  Moment sent = 0;
  std::vector<uint32_t> partitions;
  std::vector<Question> questions;  // one per partition
  RoundReply reply;
};

// Pure; one caller at a time.
class Holdings {
 public:
  // `mirrored` is empty on a replica.
  Holdings(const DigestTable* digests, std::vector<WordRange> mirrored)
      : digests_(digests), mirrored_(std::move(mirrored)) {}

  // Goes by this view's ring, and forgets all about the partitions that overlap `unusable`. Pulls
  // in progress are void. Returns whether any key that was usable no longer is.
  bool Reset(const ClusterView& view, std::span<const WordRange> unusable);

  // Sorts the pull's partitions, and fills in its questions.
  RoundRequest Ask(Pull* pull);
  // Takes a reply that fits the pull, and leaves in it the changes that have to be stored.
  void OnReply(Pull* pull, Millis now);
  void OnStored(const Pull& pull, bool succeeded, Millis now);
  void OnFailure(const Pull& pull);

  bool is_mirror() const { return !mirrored_.empty(); }
  uint32_t size() const { return static_cast<uint32_t>(holdings_.size()); }
  Holding& operator[](uint32_t partition) { return holdings_[partition]; }
  const Holding& operator[](uint32_t partition) const { return holdings_[partition]; }

 private:
  void Inherit(const net::Ring& ring, const WordRange& range, Holding* holding);
  std::vector<uint64_t> MergedSums(const Holding& holding, NodeNumber peer,
                                   const PartitionHistory* own) const;
  // Returns whether the entries have to be stored.
  bool Take(const Pull& pull, const PartitionChanges& changes, const PartitionHistory* own,
            Millis now);
  // This node has merged the contents that `changes` names. `is_equal`: it holds nothing else.
  void Advance(const Pull& pull, const PartitionChanges& changes, bool is_equal, Millis now);
  // Marks the question as answered.
  Link& Close(const Pull& pull, size_t index);

  const DigestTable* const digests_;
  const std::vector<WordRange> mirrored_;
  net::RingPtr ring_;
  std::vector<Holding> holdings_;  // by partition
  uint64_t lives_ = 0;
};

}  // namespace trifecta::replication
