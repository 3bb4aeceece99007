// A coordinator's cache of catalog records, kept coherent by leases (Gray and Cheriton, 1989).
//
// A record is trusted for kCatalogLease from the moment its read began. A drop or publish is
// acknowledged, and a dead generation purged, only kCatalogLeaseWait after the new record has
// reached a quorum. Only the rates of clocks matter, not their offsets.
//
// Collections that do not exist are not cached, so a creation is visible at once.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "daemon/catalog/catalog.h"

namespace trifecta::replication {

inline constexpr Millis kCatalogLease = 2'000;
inline constexpr Millis kCatalogLeaseWait = 2'500;

// A lease that is used with less time left is renewed.
inline constexpr Millis kRenewalMargin = 200;

struct LeasedRecord {
  CatalogRecord record;
  Millis until = 0;       // it may be used before this time
  Millis learned_at = 0;  // by then this node knew of the generation, so its load had ended
};

// Pure; one caller at a time.
class CatalogLeases {
 public:
  // The last known record, whose lease may have expired.
  std::optional<LeasedRecord> Find(const std::string& name) const;

  // Whether the lease is about to expire. True once per lease, so that one caller renews it.
  // Counts as a use.
  bool BeginRenewal(const std::string& name, Millis now);

  // Takes the result of a quorum read that began at `began`, and ended by `now`.
  void Note(const std::string& name, const CatalogRecord& record, Millis began, Millis now = 0);

  // Up to `limit` names that were recently used, and whose leases are half over.
  std::vector<std::string> Expiring(Millis now, size_t limit) const;

  void Forget(const std::string& name) { leases_.erase(name); }

  size_t size() const { return leases_.size(); }

 private:
  static constexpr size_t kFirstEviction = 1024;

  struct Lease : LeasedRecord {
    bool renewing = false;
    Millis used_at = 0;
  };

  std::unordered_map<std::string, Lease> leases_;
  size_t evict_at_ = kFirstEviction;  // the size at which unused names are next evicted
};

}  // namespace trifecta::replication
