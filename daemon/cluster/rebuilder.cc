#include "daemon/cluster/rebuilder.h"

#include <memory>
#include <utility>

#include "daemon/repair/entry_write.h"
#include "daemon/replication/range_reader.h"
#include "net/ring/preference.h"
#include "storage/base/text.h"

namespace trifecta::daemon {

Rebuilder::Rebuilder(const MaintenanceParts& parts, DigestBuilder* digests,
                     replication::LostWords* lost, std::atomic<bool>* lacks_words,
                     net::Millis interval)
    : parts_(parts),
      digests_(digests),
      lost_(lost),
      lacks_words_(lacks_words),
      interval_(interval),
      rebuild_({parts.store, parts.digests, nullptr, parts.promises}) {}

void Rebuilder::OnLoss() {
  restart_ = true;
  lost_->Set(parts_.store->Stats().lost_ranges);
}

net::Millis Rebuilder::Step() {
  // Snapshots are often restored together, and a peer passes for intact until it has detected its
  // own rollback. A rolled-back node therefore waits this many intervals before it fetches.
  constexpr net::Millis kPeerDetectionIntervals = 2;
  const storage::StoreStats stats = parts_.store->Stats();
  if (!stats.damaged_ranges.empty()) {
    const replication::ViewPtr view = parts_.gate->view();
    if (!replication::HasOtherOwners(*view->ring, view->self) || !DiscardCorrupt(stats)) {
      return replication::kNever;
    }
  }
  const std::vector<WordRange> lost = parts_.store->Stats().lost_ranges;
  if (fetch_at_ == 0 && HoldsAllWords(lost)) {
    fetch_at_ = NowMillis() + kPeerDetectionIntervals * interval_;
  }
  if (NowMillis() < fetch_at_) return fetch_at_;
  if (!lost.empty()) Fetch(lost);
  return replication::kNever;
}

// Marks the ranges as lost before dropping their entries, so that no reader takes a lost word for
// an absent one.
bool Rebuilder::DiscardCorrupt(const storage::StoreStats& stats) {
  std::vector<WordRange> lost = stats.lost_ranges;
  for (const WordRange& range : stats.damaged_ranges) AddRange(&lost, range);
  lost_->Set(lost);
  WarnOnce(
      "words in corrupt files are unreadable; discarding them and fetching them from other "
      "replicas");
  Status discarded;
  for (const WordRange& range : stats.damaged_ranges) {
    discarded = parts_.store->Discard(range);
    if (!discarded.ok()) break;
  }
  rebuild_.Begin();
  digests_->Invalidate({});
  if (!discarded.ok()) {
    WarnOnce(StrCat("cannot discard the corrupt data yet: ", discarded.message()));
    return false;
  }
  const storage::StoreStats after = parts_.store->Stats();
  if (!after.damaged_ranges.empty()) return false;  // more was found meanwhile
  lost_->Set(after.lost_ranges);
  return true;
}

void Rebuilder::Fetch(const std::vector<WordRange>& lost) {
  while (true) {
    // Read before the flag, which OnLoss sets before the list.
    const replication::LostRanges unserved = lost_->ranges();
    if (restart_.exchange(false)) rebuild_.Begin();
    const replication::ViewPtr view = parts_.gate->view();
    if (rebuild_.IsEnough(*view)) return Finish(lost);
    if (!parts_.digests->ready()) return;
    const auto exchange = rebuild_.Next(*view, lost, NowMillis());
    if (exchange == nullptr) return;
    parts_.runner->RunToEnd(exchange);
    if (!exchange->done()) return;  // the runner has stopped
    rebuild_.OnEnded(*exchange, parts_.gate->epoch(), NowMillis());
    if (unserved != nullptr) {
      lost_->Replace(unserved, rebuild_.StillLost(*parts_.gate->view(), *unserved));
    }
    if (!exchange->status().ok()) {
      WarnOnce(StrCat("cannot fetch lost words from node ", view->Find(exchange->peer())->address,
                      " yet: ", exchange->status().message()));
    }
  }
}

// Under a stale ring this node may have acknowledged writes to partitions that have since moved,
// and may be the only node that has them. Entries older than the horizon are skipped: every replica
// has had them, so one that lacks them has deleted them.
bool Rebuilder::HandOverForeign() {
  if (parts_.gate->view()->IsSearchNode()) return true;  // a mirror has acknowledged nothing
  storage::Page page, foreign;
  WordRange rest;
  for (bool end = false; !end; rest.low = Behind(page.word(page.size() - 1))) {
    const Status read =
        replication::ReadRange(*parts_.store, rest, replication::kEntryWriteMax, &page, &end);
    if (!read.ok()) {
      WarnOnce(StrCat("cannot scan for words that belong to other nodes: ", read.message()));
      return false;
    }
    if (page.empty()) return true;
    foreign.Clear();
    const replication::ViewPtr view = parts_.gate->view();
    for (size_t i = 0; i < page.size(); ++i) {
      const net::Partition& partition = view->partition(view->PartitionOfWord(page.word(i)));
      const Entry entry = page.entry(i);
      const bool is_old = replication::IsUpToHorizon(entry, view->ring->horizon);
      if (!net::Holds(partition, view->self) && !is_old) foreign.Add(entry);
    }
    if (foreign.empty()) continue;
    const auto write = std::make_shared<replication::EntryWrite>(&foreign);
    parts_.runner->RunToEnd(write);
    if (!write->done()) return false;  // the runner has stopped
    if (!write->status().ok()) {
      WarnOnce(StrCat("cannot yet hand over the words that belong to other nodes: ",
                      write->status().message()));
      return false;
    }
  }
  return true;
}

void Rebuilder::Finish(const std::vector<WordRange>& lost) {
  // Corruption found during the fetch restarts the rebuild.
  if (!parts_.store->Stats().damaged_ranges.empty() || restart_ || !HandOverForeign()) return;
  for (const WordRange& range : lost) {
    const Status refilled = parts_.store->Refilled(range);
    if (refilled.ok()) continue;
    return WarnOnce(
        StrCat("cannot record that the lost words were recovered: ", refilled.message()));
  }
  lost_->Set({});
  last_warning_.clear();
  fetch_at_ = 0;
  if (parts_.gate->view()->IsSearchNode()) return;  // MirrorKeeper fetches them
  if (rebuild_.MayLackWords(*parts_.gate->view())) {
    *lacks_words_ = true;
    return parts_.logger->Warning(StrCat(
        "words may be permanently lost: all of their replicas had lost data. ", rebuild_.pulled(),
        " were fetched from other nodes; restore a backup, or reload the words"));
  }
  parts_.logger->Info(
      StrCat("recovered the missing words: ", rebuild_.pulled(), " were fetched from other nodes"));
}

void Rebuilder::WarnOnce(std::string why) {
  if (why != last_warning_) parts_.logger->Warning(why);
  last_warning_ = std::move(why);
}

}  // namespace trifecta::daemon
