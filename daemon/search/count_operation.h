// Counts the live words that begin with a prefix, exactly, reading as few entries as may be.
//
// R owners of each partition say what they hold as digests. Where R digests are equal, so are the
// entries behind them, and their count of live words is the count. The entries themselves are
// merged only for partitions where digests differ, because writes are under way or a replica is
// stale, and where too many owners have no digests yet.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/replication/read_operation.h"
#include "daemon/search/merged_scan.h"

namespace trifecta::replication {

// Scans of one count at a time.
inline constexpr size_t kCountScansAtOnce = 8;

class CountOperation : public ReadOperation {
 public:
  // `prefix` is copied; `deadline` is absolute.
  CountOperation(std::string_view prefix, Consistency consistency, Millis deadline);

  // Once answered with an ok status.
  uint64_t count() const { return count_; }

 private:
  // A scan that counts.
  class Scan : private QuorumScanSink, public MergedScan {
   public:
    Scan(ScanSpec spec, ReadContext* context) : MergedScan(std::move(spec), context, this) {}
    uint64_t live() const { return live_; }

   private:
    bool Take(const Entry& entry) override;
    size_t wanted() const override;

    uint64_t live_ = 0;
  };

  void Begin(Millis now, Actions* actions) override;
  void TakeReply(uint32_t id, const Result<std::string_view>& reply, Millis now,
                 Actions* actions) override;
  void Tick(Millis now, Actions* actions) override;
  Millis due() const override;

  void Go(Millis now, Actions* actions);
  // Once all owners that were asked have told their digests: counts what is equal, and notes what
  // is to be read. False: more owners have to be asked about what differs.
  bool Compare();
  // The digest that R of the owners of the partition at `index` have in common; null: there is
  // none.
  const Digest* Common(size_t index) const;
  void Proceed(Millis now, Actions* actions);

  const std::string prefix_;
  uint64_t count_ = 0;
  bool compared_ = false;  // else digests are awaited
  ReadCover cover_;
  std::vector<DigestReply> digests_;  // by source; as Source::at
  // A source has refused to give its digests, or they differ: nobody who is late is waited for.
  bool refused_ = false;
  std::vector<size_t> quorums_;    // by index: how many equal digests make a count
  std::vector<uint32_t> to_scan_;  // partitions of which entries are to be read
  std::vector<std::unique_ptr<Scan>> scans_;
};

}  // namespace trifecta::replication
