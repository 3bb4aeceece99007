// Entries of many replicas merged into one ordered scan, as a quorum has them: of each word the
// newest entry that the nodes asked have.
//
// Each node asked answers with its entries in order, tombstones too, and how far it has scanned.
// Up to the farthest place that R owners of every partition have scanned to, the newest entry of a
// word is known; from there on, the nodes that have scanned no farther are asked for more. So a
// tombstone is never missed, and there is one cursor a node, not one a partition. Entries of nodes
// that were not needed (or do not even own the word) are merged as well: an entry is true wherever
// it comes from.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/replication/messages.h"
#include "daemon/replication/read_context.h"
#include "daemon/replication/read_cover.h"
#include "daemon/search/quorum_scan.h"

namespace trifecta::replication {

class MergedScan : public QuorumScan {
 public:
  // Both outlive it.
  MergedScan(ScanSpec spec, ReadContext* context, QuorumScanSink* sink);

  void Begin(Millis now, Actions* actions) override;
  bool OnReply(uint32_t call, const Result<std::string_view>& reply, Millis now,
               Actions* actions) override;

 private:
  // What a source that has answered holds, not merged yet from `next` on.
  struct Cursor {
    ScanReply reply;
    size_t next = 0;
    std::string after;  // what was asked for begins beyond it; empty: at the start
  };
  static bool IsUsedUp(const Cursor& cursor) {
    return !cursor.reply.end && cursor.next == cursor.reply.page.size();
  }

  void Go(Millis now, Actions* actions) override;
  bool Merge();
  // Gives the sink the next word of `sources`; false when there is none up to `bound` (null: all),
  // or the sink has enough.
  bool TakeNext(std::span<const size_t> sources, const std::string* bound);
  // Notes the sources that lack something of `merged`.
  void NoteStale(std::span<const size_t> sources, const Entry& merged);
  // The index in the cover of the word's partition; kNone when the scan is not about that.
  size_t PartitionIndex(std::string_view word);
  bool IsAsAsked(const Cursor& cursor) const;
  // Whether `a` comes after `b` in the order of the scan.
  bool Beyond(std::string_view a, std::string_view b) const;

  const bool ascending_;
  std::vector<Cursor> cursors_;  // by source
  std::string position_;         // everything up to it is merged; empty: nothing
  unsigned rounds_ = 0;          // that have used up a page without satisfying the sink
  bool filters_ = false;         // words of other partitions may come
  size_t stale_words_ = 0;
  std::vector<size_t> heads_;  // scratch: sources whose next word is the least
  // The partition that was looked up last, and its index in the cover.
  WordRange last_range_;
  size_t last_index_ = ReadCover::kNone;
};

}  // namespace trifecta::replication
