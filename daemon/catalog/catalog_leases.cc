#include "daemon/catalog/catalog_leases.h"

#include <algorithm>
#include <utility>

namespace trifecta::replication {

std::optional<LeasedRecord> CatalogLeases::Find(const std::string& name) const {
  const auto found = leases_.find(name);
  if (found == leases_.end()) return std::nullopt;
  return static_cast<const LeasedRecord&>(found->second);
}

bool CatalogLeases::BeginRenewal(const std::string& name, Millis now) {
  const auto found = leases_.find(name);
  if (found == leases_.end()) return false;
  found->second.used_at = now;
  return now + kRenewalMargin >= found->second.until &&
         !std::exchange(found->second.renewing, true);
}

void CatalogLeases::Note(const std::string& name, const CatalogRecord& record, Millis began,
                         Millis now) {
  const auto found = leases_.find(name);
  if (found != leases_.end()) {
    Lease& lease = found->second;
    if (record < lease.record) return;  // overtaken by a later read
    if (!record.exists) return void(leases_.erase(found));
    CatalogRecord merged = record;
    for (size_t i = 0; i < kOptionCount; ++i) {
      merged.options[i] = std::max(record.options[i], lease.record.options[i]);
    }
    const bool is_known = record.generation == lease.record.generation;
    lease = {
        {merged, std::max(lease.until, began + kCatalogLease), is_known ? lease.learned_at : now},
        false,
        lease.used_at};
    return;
  }
  if (!record.exists) return;
  if (leases_.size() >= evict_at_) {
    std::erase_if(leases_, [began](const auto& one) {
      constexpr Millis kUnusedTime = 3'600'000;
      return one.second.until + kUnusedTime < began;
    });
    evict_at_ = std::max(kFirstEviction, 2 * leases_.size());
  }
  leases_.emplace(name, Lease{{record, began + kCatalogLease, now}, false, now});
}

std::vector<std::string> CatalogLeases::Expiring(Millis now, size_t limit) const {
  constexpr Millis kInUseTime = 600'000;
  std::vector<std::string> names;
  for (const auto& [name, lease] : leases_) {
    if (names.size() == limit) break;
    if (now < lease.used_at + kInUseTime && now + kCatalogLease / 2 >= lease.until)
      names.push_back(name);
  }
  return names;
}

}  // namespace trifecta::replication
