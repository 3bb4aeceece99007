// Stores entries, with the versions that they have, on W of the owners of each: for words that were
// acknowledged elsewhere and are to be acknowledged here. Ends once they have them, or once too few
// of them can; then part of it may be stored, and the whole can be repeated, since entries merge.
//
// Pure; one caller at a time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <vector>

#include "daemon/replication/messages.h"
#include "daemon/replication/operation.h"
#include "daemon/replication/pending_calls.h"
#include "daemon/replication/write_quorum.h"
#include "storage/base/status.h"

namespace trifecta::replication {

// Entries of one operation, which must also fit one request (a page of ReadRange does).
inline constexpr size_t kEntryWriteMax = 4'096;
// An owner that needs longer than this for them counts as failed.
inline constexpr Millis kEntryWritePatience = 10'000;

class EntryWrite : public Operation {
 public:
  // At most kEntryWriteMax entries. The page outlives the operation.
  explicit EntryWrite(const storage::Page* page) : page_(*page) {}

  // Once done: ok, or kUnavailable with a sentence.
  const Status& status() const { return status_; }

  // Requests go by the ring that it began with; owners that know a later one refuse them.
  void Start(ViewPtr view, Millis now, Actions* actions) override;
  void OnReply(uint32_t id, const Result<std::string_view>& reply, Millis now,
               Actions* actions) override;
  void OnTick(Millis now, Actions* actions) override;
  Millis next_due() const override { return done_ ? kNever : calls_.next_due(); }
  bool done() const override { return done_; }

 private:
  using Partitions = std::vector<uint32_t>;

  void Note(NodeNumber node, const Partitions& partitions, WriteQuorum::State state);
  void Judge();

  const storage::Page& page_;
  std::map<uint32_t, WriteQuorum> quorums_;  // by partition
  PendingCalls<Partitions> calls_;
  std::string last_failure_;  // a sentence
  Status status_;
  bool done_ = false;
};

}  // namespace trifecta::replication
