// Entries of many replicas, one word after the other, as a quorum has them: in the order of bytes
// (merged_scan.h), best first (ranked_scan.h), or one for each child (child_scan.h).
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "daemon/replication/operation.h"
#include "daemon/replication/read_context.h"
#include "daemon/replication/read_cover.h"
#include "storage/base/entry.h"
#include "storage/base/limits.h"
#include "storage/store.h"

namespace trifecta::replication {

// Takes the merged entries.
class QuorumScanSink {
 public:
  virtual ~QuorumScanSink() = default;
  // The next word's entry; `word` lives during the call. False: enough, the scan is done.
  virtual bool Take(const Entry& entry) = 0;
  // How many entries more it will take, as far as it knows; that many are asked for at a time.
  virtual size_t wanted() const = 0;
};

// An owner that has answered without something that another one has of a word of its own.
struct StaleOwner {
  NodeNumber node = net::kNoNodeNumber;
  std::string word;
  WordState state;  // what the replicas that were asked hold together
};

// How many entries to ask a node for where `wanted` are missing: some more, since a few may be
// deleted or differ, and twice as many with each of the `rounds` that were not enough.
inline uint32_t EntriesToAsk(size_t wanted, unsigned rounds) {
  constexpr size_t kSpareEntries = 8;
  constexpr unsigned kDoublingsMax = 10;
  const size_t entries = std::min(wanted + kSpareEntries, kPageEntriesMax)
                         << std::min(rounds, kDoublingsMax);
  return static_cast<uint32_t>(std::min(entries, kPageEntriesMax));
}

// What a scan is to find: for all kinds.
struct ScanSpec {
  storage::SearchPlan plan;          // the sink decides on the limit
  std::vector<uint32_t> partitions;  // only words of these; by ascending number
  bool partial = false;              // goes on without partitions that R owners cannot answer for
  size_t repairs_max = 0;            // words whose stale owners are noted
};

// The empty prefix matches every key, so an ascending search
// of the whole default collection starts after the keys that have a lead.
inline storage::SearchPlan InOwnKeySpace(storage::SearchPlan plan) {
  if (plan.prefix.empty() && plan.after.empty() && plan.order() == storage::Order::kAscending)
    plan.after.key = "\x1f";
  return plan;
}
// A descending one runs into those keys instead: this removes them from the end of its page.
void DropOtherKeySpaces(std::string_view prefix, storage::Page* page);

// The keys that a plan in byte order has still to read.
WordRange RangeLeftOf(const storage::SearchPlan& plan);

// The partitions that may have results, in key order. Scattered matches of "iph" are in some 15 of
// 1,000 partitions, as "IPH", "iph" and "íph"; finding those takes some 10 us.
std::vector<uint32_t> PartitionsToSearch(const net::Ring& ring, const storage::SearchPlan& plan);

class QuorumScan {
 public:
  virtual ~QuorumScan() = default;

  // Asks by the context's view. Once: when that has a later one, another scan is needed.
  virtual void Begin(Millis now, Actions* actions) = 0;
  // False: not a call of this scan.
  virtual bool OnReply(uint32_t call, const Result<std::string_view>& reply, Millis now,
                       Actions* actions) = 0;
  virtual void OnTick(Millis now, Actions* actions) {
    if (running_ && cover_.OnTick(now)) Go(now, actions);
  }
  virtual Millis next_due() const { return running_ ? cover_.next_due() : kNever; }

  bool running() const { return running_; }
  // Once it is not running: kUnavailable when it could not be finished.
  const Status& status() const { return status_; }
  // The partitions that it went on without, ascending.
  std::vector<uint32_t> missing() const { return cover_.GivenUp(); }
  const std::vector<StaleOwner>& stale() const { return stale_; }

 protected:
  // Both outlive it.
  QuorumScan(ScanSpec spec, ReadContext* context, QuorumScanSink* sink)
      : spec_(std::move(spec)), context_(context), sink_(sink) {}

  // Gives out what is certain, and asks for what that lacks.
  virtual void Go(Millis now, Actions* actions) = 0;
  void BeginCover() {
    cover_.Begin(context_->view(), spec_.partitions, context_->options().consistency);
  }
  // A partition of which fewer than R owners can still answer ends the scan, or is left out of it:
  // gives whether some were.
  bool GiveUpLost();
  // ReadContext::Accept for a request with a budget. Ends the scan if that is used up.
  bool AcceptCharged(size_t source, const Result<std::string_view>& reply, Millis now,
                     Actions* actions, ScanReply* words);

  const ScanSpec spec_;
  ReadContext* const context_;
  QuorumScanSink* const sink_;
  ReadCover cover_;
  bool running_ = true;
  Status status_;
  std::vector<StaleOwner> stale_;
};

}  // namespace trifecta::replication
