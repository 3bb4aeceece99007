// How far the members were on their disks, as this node has heard. A member whose data folder is
// put back from an older copy lacks what it acknowledged since, and cannot know that; the others
// tell it as it starts (daemon/topology/topology.h).
//
// A node's mark is one number that grows with each frame of its log and each ring document that it
// has on disk, so a folder with a lower mark than the node has told others is an older copy of it.
// Only what is durable is told: power loss takes no mark back.
//
// A member that cannot tell a node as it starts does so later. By then writes may have lifted its
// mark above the one that was known, so a node also tells with which mark its life, one run of its
// process, began.
//
// What has been heard is on disk, too, since all members may start at once. It is written at most
// once a second, and as a node stops. That the cluster goes on without this node is written at
// once.
//
// The file `marks` is described in docs/internals/wire-protocol.md. Pure; one caller at
// a time.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "daemon/topology/successor.h"
#include "net/membership/membership.h"
#include "net/node.h"
#include "net/ring/ring.h"
#include "storage/base/status.h"

namespace trifecta::replication {

// Intervals that news of marks may wait for the disk. What has not reached it is forgotten in a
// power failure, which is just when folders are put back.
inline constexpr net::Millis kSaveMarksIntervals = 1;

class PeerMarks {
 public:
  static constexpr std::string_view kFileName = "marks";

  // Marks stay below this; a higher one is damage, and would leave its node none to go on with.
  static constexpr uint64_t kMarkMax = uint64_t{1} << 62;
  // Lives are 1 to this: four bytes in each record of the gossip.
  static constexpr uint64_t kLifeMax = (uint64_t{1} << 28) - 1;

  // What this node adds to its own mark. It grows where the folder was an older copy, so that the
  // next one is noticed again.
  uint64_t base = 0;
  // Not 0: others knew this mark of this node, which its folder does not reach, and the node does
  // not vote again yet.
  uint64_t missed = 0;
  // Nothing: this node was not given up, as far as it knows.
  std::optional<Successor> successor;

  enum class Heard {
    kNothingNew,
    kNews,       // to be saved
    kOlderCopy,  // the node had been further; what is known of it stays
  };
  // `node` has told this of itself.
  Heard Note(const net::NodeId& node, const net::Vitals& told);
  // The highest that it has told; 0 where nothing was heard.
  uint64_t Of(const net::NodeId& node) const;
  // In which life it told that; 0 where nothing was heard since the marks were decoded.
  uint64_t LifeOf(const net::NodeId& node) const;
  const std::map<net::NodeId, uint64_t>& all() const { return marks_; }
  // No other member is known.
  bool empty() const { return marks_.empty(); }
  // Forgets all that are not members any more. True where there were such.
  bool Keep(const net::Ring& ring);

  std::string Encode() const;
  // Takes the place of what is here. No bytes: there is no file yet. kDataDamaged for bytes that
  // Encode has not written; then nothing is changed.
  Status Decode(std::string_view bytes);

  bool operator==(const PeerMarks&) const = default;

 private:
  std::map<net::NodeId, uint64_t> marks_;
  std::map<net::NodeId, uint64_t> lives_;  // not on disk
};

}  // namespace trifecta::replication
