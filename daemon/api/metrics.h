// What the node counts about itself, as Prometheus text (prometheus-cpp, in metrics.cc alone).
// Names begin with trifecta_, units are base units, and no word or prefix is ever a label.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/admin/cluster_stats.h"
#include "daemon/api/costly_page.h"
#include "daemon/api/slow_log.h"
#include "daemon/api/visitors/query_stats.h"
#include "daemon/collections/collection_counters.h"
#include "daemon/coordinator/search_route.h"
#include "net/http/http_server.h"
#include "storage/store.h"

namespace trifecta::daemon {

// What a node knows of itself beside its words and its cluster.
struct NodeStats {
  std::string id, address, zone;
  std::vector<net::LaneStats> lanes;
  SlowLog::Counts slow;
  std::optional<uint64_t> free_bytes;  // on the disk of the data folder; nothing: not known
  SearchCounts searches{};
  QueryStats queries{};
  uint64_t cached_collections = 0;
  uint64_t repeated_clicks = 0, limited_clicks = 0, costly_requests = 0;
  uint64_t expiry_swept = 0, expiry_backlog = 0, expiry_lag_ms = 0;
  MemoryPool::Stats memory{};
  uint64_t revoked_keys = 0, incomplete_records = 0, rederived_items = 0;
  std::vector<CollectionStats> collections{};
};

// What a write met: `label` of trifecta_words_written_total.
enum class WordResult { kAdded, kExisting, kDeleted, kMissing };

// Any thread may call any method; none waits for more than a few instructions of another.
class Metrics {
 public:
  explicit Metrics(std::string_view version);
  ~Metrics();
  Metrics(const Metrics&) = delete;
  Metrics& operator=(const Metrics&) = delete;

  // One answered request: for HttpServerOptions::on_request. About 100 ns.
  void Observe(const net::AccessRecord& record);

  // Words that were written, by what was found in their place.
  void CountWords(WordResult result, uint64_t words);

  // When the node's certificate expires, in seconds since 1970; not shown before this is known.
  void SetCertificateExpiry(int64_t seconds);

  // Everything as text, format 0.0.4. `store` and `cluster` are null while the node recovers.
  std::string Text(bool ready, const storage::StoreStats* store,
                   const ClusterStats* cluster = nullptr, const NodeStats* node = nullptr) const;
  // The text that was served last.
  CostlyPage* page() { return &page_; }

 private:
  class Impl;
  const std::unique_ptr<Impl> impl_;
  CostlyPage page_;
};

}  // namespace trifecta::daemon
