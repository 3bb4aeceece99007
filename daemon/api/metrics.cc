#include "daemon/api/metrics.h"

#include <dirent.h>
#include <prometheus/counter.h>
#include <prometheus/histogram.h>
#include <prometheus/registry.h>
#include <prometheus/text_serializer.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <chrono>
#include <cstdio>
#include <limits>
#include <map>
#include <set>
#include <unordered_map>
#include <utility>

#include "storage/base/mutex.h"

namespace trifecta::daemon {
namespace {

using prometheus::MetricFamily;
using prometheus::MetricType;

double Number(uint64_t value) { return static_cast<double>(value); }

// From a search that finds everything in memory to the longest an ordinary request may take, in
// seconds; streams go beyond.
const prometheus::Histogram::BucketBoundaries kDurationBuckets = {
    0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025,
    0.05,   0.1,     0.25,   0.5,   1,      2.5,   5,    10};

constexpr std::array<std::string_view, 7> kMethods = {"GET",   "HEAD",   "POST",   "PUT",
                                                      "PATCH", "DELETE", "OPTIONS"};
// By the number of a net::ItemClass.
constexpr std::string_view kPeerLanes[] = {"protocol", "read",   "write", "background",
                                           "update",   "search", "round"};
static_assert(std::size(kPeerLanes) >= net::kItemClasses);
constexpr std::array<std::string_view, 4> kWordResults = {"added", "existing", "deleted",
                                                          "missing"};

// Clients must not be able to make up labels.
std::string_view MethodLabel(std::string_view method) {
  const auto known = std::find(kMethods.begin(), kMethods.end(), method);
  return known == kMethods.end() ? "other" : *known;
}

// A family of several values, which are read at this moment rather than kept.
MetricFamily* AppendFamily(std::vector<MetricFamily>* to, std::string name, std::string help,
                           MetricType type) {
  MetricFamily& family = to->emplace_back();
  family.name = std::move(name);
  family.help = std::move(help);
  family.type = type;
  return &family;
}

// A family of one value that is read at this moment rather than kept.
void Append(std::vector<MetricFamily>* to, std::string name, std::string help, MetricType type,
            double value) {
  MetricFamily* const family = AppendFamily(to, std::move(name), std::move(help), type);
  prometheus::ClientMetric& metric = family->metric.emplace_back();
  (type == MetricType::Counter ? metric.counter.value : metric.gauge.value) = value;
}

void AppendGauge(std::vector<MetricFamily>* to, std::string name, std::string help, double value) {
  Append(to, std::move(name), std::move(help), MetricType::Gauge, value);
}

void AppendCounter(std::vector<MetricFamily>* to, std::string name, std::string help,
                   double value) {
  Append(to, std::move(name), std::move(help), MetricType::Counter, value);
}

void Add(MetricFamily* to, std::string label, std::string_view label_value, double value) {
  prometheus::ClientMetric& metric = to->metric.emplace_back();
  metric.label.push_back({std::move(label), std::string(label_value)});
  (to->type == MetricType::Counter ? metric.counter.value : metric.gauge.value) = value;
}

void AppendLanes(const std::vector<net::LaneStats>& lanes, std::string name, std::string help,
                 size_t net::LaneStats::*gauge, std::vector<MetricFamily>* to) {
  MetricFamily* const family =
      AppendFamily(to, std::move(name), std::move(help), MetricType::Gauge);
  for (const net::LaneStats& lane : lanes) Add(family, "lane", lane.lane, Number(lane.*gauge));
}

void AppendCollections(const std::vector<CollectionStats>& all, std::vector<MetricFamily>* to) {
  MetricFamily* const entries =
      AppendFamily(to, "trifecta_collection_entries",
                   "Words or items of the collection that this node stores.", MetricType::Gauge);
  for (const CollectionStats& one : all) Add(entries, "collection", one.name, Number(one.entries));
  MetricFamily* const searches =
      AppendFamily(to, "trifecta_collection_searches_total",
                   "Searches of the collection that this node coordinated.", MetricType::Counter);
  for (const CollectionStats& one : all)
    Add(searches, "collection", one.name, Number(one.searches));
}

void AppendNode(const NodeStats& stats, const ClusterStats* cluster,
                std::vector<MetricFamily>* to) {
  AppendGauge(to, "trifecta_node_info", "Always 1; the labels identify this node and its cluster.",
              1);
  std::vector<prometheus::ClientMetric::Label>& labels = to->back().metric[0].label;
  labels = {{"node_id", stats.id}, {"address", stats.address}, {"zone", stats.zone}};
  if (cluster != nullptr) {
    labels.push_back({"cluster", cluster->name});
    labels.push_back({"cluster_id", cluster->id.ToString()});
  }
  AppendGauge(to, "trifecta_collections_cached",
              "Recently used collections whose catalog records this node caches.",
              Number(stats.cached_collections));
  AppendLanes(stats.lanes, "trifecta_http_requests_waiting", "Requests waiting for a worker.",
              &net::LaneStats::waiting, to);
  AppendLanes(stats.lanes, "trifecta_http_requests_in_progress", "Requests in progress.",
              &net::LaneStats::working, to);
  AppendLanes(stats.lanes, "trifecta_http_workers", "Maximum number of worker threads.",
              &net::LaneStats::workers, to);
  MetricFamily* const slow = AppendFamily(
      to, "trifecta_slow_requests_total",
      "Client requests, and peer requests on their behalf, that exceeded slow_request.",
      MetricType::Counter);
  Add(slow, "lane", "client", Number(stats.slow.client));
  Add(slow, "lane", "peer", Number(stats.slow.peer));
  MetricFamily* const searches = AppendFamily(
      to, "trifecta_searches_total",
      "Searches that this node coordinated, by the route that settled them.", MetricType::Counter);
  for (size_t route = 0; route < stats.searches.size(); ++route) {
    Add(searches, "route", kSearchRouteNames[route], Number(stats.searches[route]));
  }
  MetricFamily* const results =
      AppendFamily(to, "trifecta_search_results_total",
                   "First pages of searches with a query, by how well the best result matches.",
                   MetricType::Counter);
  for (size_t kind = 0; kind < net::kResultTags.size(); ++kind) {
    Add(results, "result", std::string(net::kResultTags[kind].substr(net::kResultTagPrefix.size())),
        Number(stats.queries.results[kind]));
  }
  AppendCounter(to, "trifecta_query_log_written_total",
                "Queries that this node wrote to query logs.", Number(stats.queries.written));
  MetricFamily* const drops =
      AppendFamily(to, "trifecta_query_log_dropped_total", "Queries that this node could not log.",
                   MetricType::Counter);
  for (size_t drop = 0; drop < kQueryDropNames.size(); ++drop) {
    Add(drops, "reason", std::string(kQueryDropNames[drop]), Number(stats.queries.drops[drop]));
  }
  MetricFamily* const clicks = AppendFamily(
      to, "trifecta_clicks_dropped_total",
      "Clicks that the limits per client address kept from counting.", MetricType::Counter);
  Add(clicks, "reason", "repeat", Number(stats.repeated_clicks));
  Add(clicks, "reason", "rate", Number(stats.limited_clicks));
  AppendCounter(to, "trifecta_search_budget_exceeded_total",
                "Requests with search keys that were refused for needing too much work.",
                Number(stats.costly_requests));
  AppendCounter(to, "trifecta_rederived_items_total",
                "Stale items that this node has had derived again from their records.",
                Number(stats.rederived_items));
  AppendCounter(to, "trifecta_incomplete_records_total",
                "Records of Algolia batches whose items lack a tag or another part.",
                Number(stats.incomplete_records));
  AppendGauge(to, "trifecta_revoked_keys", "Search keys that this node refuses as revoked.",
              Number(stats.revoked_keys));
  AppendGauge(to, "trifecta_request_memory_bytes",
              "Memory that is charged to large requests and their responses.",
              Number(stats.memory.bytes));
  AppendCounter(to, "trifecta_request_memory_refused_total",
                "Large requests that were refused because others held the memory for them.",
                Number(stats.memory.refusals));
  AppendCounter(to, "trifecta_expiry_swept_total",
                "Expired entries that this node found and had deleted.",
                Number(stats.expiry_swept));
  AppendGauge(to, "trifecta_expiry_backlog",
              "Estimated number of expired entries that this node still stores.",
              Number(stats.expiry_backlog));
  AppendGauge(to, "trifecta_expiry_lag_seconds",
              "For how long this node has had a backlog of expired entries.",
              Number(stats.expiry_lag_ms) / 1000);
  if (stats.free_bytes) {
    AppendGauge(to, "trifecta_disk_free_bytes",
                "Free space on the file system of the data directory.", Number(*stats.free_bytes));
  }
}

void AppendStore(const storage::StoreStats& stats, std::vector<MetricFamily>* to) {
  AppendGauge(to, "trifecta_words", "Live words stored on this node.", Number(stats.words));
  AppendGauge(to, "trifecta_memtable_entries", "Entries in memtables.",
              Number(stats.memtable_entries));
  AppendGauge(to, "trifecta_memtable_bytes", "Memory used by memtables.",
              Number(stats.memtable_bytes));
  AppendGauge(to, "trifecta_tablets", "Base files in use.", Number(stats.tablets));
  AppendGauge(to, "trifecta_base_bytes", "Size of the base files in use.",
              Number(stats.base_bytes));
  AppendGauge(to, "trifecta_base_entries", "Entries in the base files, tombstones included.",
              Number(stats.base_entries));
  AppendGauge(to, "trifecta_delta_files", "Delta files in use.", Number(stats.delta_files));
  AppendGauge(to, "trifecta_delta_bytes", "Size of the delta files; part of trifecta_base_bytes.",
              Number(stats.delta_bytes));
  AppendGauge(to, "trifecta_tablet_layers_max", "Most files that one tablet has.",
              Number(stats.layers_max));
  AppendGauge(to, "trifecta_merge_backlog_bytes",
              "Size of the base and delta files that are due to be merged.",
              Number(stats.merge_backlog_bytes));
  AppendCounter(to, "trifecta_merge_written_bytes_total",
                "Bytes written to base files, delta files and manifests.",
                Number(stats.merge_written_bytes));
  AppendGauge(to, "trifecta_index_segments", "Segments of the item index.",
              Number(stats.index.segments));
  AppendGauge(to, "trifecta_index_bytes", "Size of the index segments.", Number(stats.index.bytes));
  AppendGauge(to, "trifecta_index_rows", "Rows in the index segments, dead ones included.",
              Number(stats.index.rows));
  AppendGauge(to, "trifecta_index_dead_rows",
              "Rows of replaced or deleted items that await a merge.",
              Number(stats.index.dead_rows));
  AppendCounter(to, "trifecta_index_merges_total", "Completed merges of index segments.",
                Number(stats.index.merges));
  AppendGauge(to, "trifecta_index_merge_pending",
              "1 if index segments are being merged, or wait for it.",
              stats.index.merge_pending ? 1 : 0);
  AppendGauge(to, "trifecta_index_lag_seconds",
              "Age of the oldest written item that searches still scan for.",
              Number(stats.index.lag_ms) / 1000);
  AppendCounter(to, "trifecta_index_base_files_indexed_total",
                "Base files whose items were indexed after an upgrade, a crash or corruption.",
                Number(stats.index.indexed_tablets));
  AppendGauge(to, "trifecta_index_incomplete",
              "1 if this replica refuses some searches of items until its index is rebuilt.",
              stats.index.incomplete ? 1 : 0);
  AppendCounter(to, "trifecta_search_cache_hits_total",
                "Searches of items or with values that this replica served from its cache.",
                Number(stats.cache_hits));
  AppendCounter(to, "trifecta_search_cache_misses_total",
                "Searches of items or with values that this replica executed.",
                Number(stats.cache_misses));
  AppendGauge(to, "trifecta_wal_bytes", "Size of the write-ahead log.", Number(stats.log_bytes));
  AppendGauge(to, "trifecta_wal_limit_bytes",
              "Size of the write-ahead log that triggers a checkpoint.", Number(stats.log_limit));
  AppendGauge(to, "trifecta_wal_segments", "Segments of the write-ahead log.",
              Number(stats.log_segments));
  AppendCounter(to, "trifecta_wal_syncs_total", "Syncs of the write-ahead log.",
                Number(stats.syncs));
  AppendCounter(to, "trifecta_wal_sync_seconds_total", "Time spent syncing the write-ahead log.",
                Number(stats.sync_seconds_e6) / 1e6);
  AppendCounter(to, "trifecta_written_bytes_total",
                "Bytes written to log, base files and manifests.", Number(stats.written_bytes));
  AppendCounter(to, "trifecta_checkpoints_total", "Completed checkpoints.",
                Number(stats.checkpoints));
  AppendCounter(to, "trifecta_checkpoint_failures_total", "Failed checkpoints.",
                Number(stats.checkpoint_failures));
  AppendGauge(to, "trifecta_last_checkpoint_time_seconds",
              "Unix time of the last successful checkpoint; 0 if there was none since startup.",
              Number(stats.last_checkpoint) / 1e3);
  AppendGauge(to, "trifecta_storage_damaged", "1 if corruption was detected in the data directory.",
              stats.damaged ? 1 : 0);
  AppendGauge(to, "trifecta_storage_disk_full",
              "1 if the disk is full and only deletions are accepted.", stats.disk_full ? 1 : 0);
}

// A number of each peer; one that nothing was sent to for long is not there any more.
void AppendPeers(const std::vector<net::PeerStats>& peers, std::string name, std::string help,
                 uint64_t net::PeerStats::*number, std::vector<MetricFamily>* to,
                 MetricType type = MetricType::Counter) {
  MetricFamily* const family = AppendFamily(to, std::move(name), std::move(help), type);
  // A peer may be known by its address first, and by its id later: one series of both.
  std::map<std::string, uint64_t> by_address;
  for (const net::PeerStats& peer : peers) by_address[peer.peer.address] += peer.*number;
  for (const auto& [address, value] : by_address) Add(family, "peer", address, Number(value));
}

void AppendPeerDurations(const std::vector<net::PeerStats>& peers, std::vector<MetricFamily>* to) {
  MetricFamily* const family = AppendFamily(
      to, "trifecta_peer_request_duration_seconds",
      "Latency of requests to a peer, until the response arrived or the request was abandoned.",
      MetricType::Histogram);
  std::map<std::pair<std::string, size_t>, net::DurationCounts> series;
  for (const net::PeerStats& peer : peers) {
    for (size_t lane = 0; lane < net::kItemClasses; ++lane) {
      if (peer.durations[lane].total() == 0) continue;
      series[{peer.peer.address, lane}] += peer.durations[lane];
    }
  }
  for (const auto& [key, durations] : series) {
    prometheus::ClientMetric& metric = family->metric.emplace_back();
    metric.label = {{"peer", key.first}, {"lane", std::string(kPeerLanes[key.second])}};
    uint64_t count = 0;
    for (size_t i = 0; i < durations.counts.size(); ++i) {
      count += durations.counts[i];
      const bool last = i == net::kPeerDurationBounds.size();
      metric.histogram.bucket.push_back(
          {count, last ? std::numeric_limits<double>::infinity() : net::kPeerDurationBounds[i]});
    }
    metric.histogram.sample_count = count;
    metric.histogram.sample_sum = durations.seconds;
  }
}

void AppendMembers(const std::vector<MemberStats>& members, std::vector<MetricFamily>* to) {
  MetricFamily* const up = AppendFamily(
      to, "trifecta_peer_up", "1 if this node considers the member alive.", MetricType::Gauge);
  for (const MemberStats& member : members) Add(up, "peer", member.address, member.live ? 1 : 0);
  MetricFamily* const offsets =
      AppendFamily(to, "trifecta_peer_clock_offset_seconds",
                   "How far the member's clock is ahead of this node's.", MetricType::Gauge);
  for (const MemberStats& member : members) {
    if (!member.clock_offset_ms) continue;
    Add(offsets, "peer", member.address, static_cast<double>(*member.clock_offset_ms) / 1e3);
  }
}

void AppendCluster(const ClusterStats& stats, std::vector<MetricFamily>* to) {
  AppendGauge(to, "trifecta_clock_offset_seconds",
              "How far this machine's clock is ahead of the cluster time.",
              static_cast<double>(stats.clocks.machine_ahead) / 1e3);
  AppendGauge(to, "trifecta_versions_ahead_seconds",
              "How far versions are ahead of the cluster time.",
              Number(stats.clocks.versions_ahead) / 1e3);
  AppendGauge(to, "trifecta_expiry_suspended_seconds",
              "Time until expiry resumes after a step of the clock.",
              Number(stats.clocks.expiry_hold) / 1e3);
  AppendGauge(to, "trifecta_cluster_members", "Members of the cluster, without search nodes.",
              Number(stats.members));
  AppendGauge(to, "trifecta_cluster_members_live", "Members that this node considers alive.",
              Number(stats.members_live));
  AppendMembers(stats.others, to);
  AppendGauge(to, "trifecta_partitions", "Partitions in the cluster.", Number(stats.partitions));
  AppendGauge(to, "trifecta_partitions_under_replicated",
              "Partitions with fewer live replicas than required.", Number(stats.under_replicated));
  AppendGauge(to, "trifecta_partitions_without_quorum",
              "Partitions with too few live replicas for reads or writes.",
              Number(stats.without_quorum));
  AppendGauge(to, "trifecta_mirror_partitions", "Partitions that this search node mirrors.",
              Number(stats.mirrors.partitions));
  AppendGauge(to, "trifecta_mirror_partitions_behind",
              "Mirrors that are being copied or repaired, or cannot be refreshed.",
              Number(stats.mirrors.behind));
  AppendGauge(to, "trifecta_mirror_age_seconds",
              "Time since the stalest mirror was known to be current.",
              Number(stats.mirrors.age_ms) / 1e3);
  AppendGauge(to, "trifecta_ring_epoch", "Epoch of the current ring.", Number(stats.ring_epoch));
  AppendGauge(to, "trifecta_operations", "Cluster operations in progress on this node.",
              Number(stats.operations));
  AppendCounter(
      to, "trifecta_read_lease_waits_total",
      "Writes that have waited for the end of a read lease, because its holder missed them.",
      Number(stats.lease_waits));
  AppendGauge(to, "trifecta_hints", "Hints: writes held for unavailable nodes.",
              Number(stats.hints));
  AppendGauge(to, "trifecta_streams_left", "Partitions that this node has yet to fetch.",
              Number(stats.streams_left));
  AppendGauge(to, "trifecta_lost_ranges",
              "Key ranges lost to corruption that are being fetched from other replicas.",
              Number(stats.lost_ranges));
  AppendCounter(to, "trifecta_anti_entropy_exchanges_total", "Anti-entropy sessions with peers.",
                Number(stats.exchanges));
  AppendCounter(to, "trifecta_anti_entropy_failures_total",
                "Anti-entropy sessions that failed to complete.", Number(stats.exchange_failures));
  AppendCounter(to, "trifecta_anti_entropy_pulled_total",
                "Entries pulled from peers by anti-entropy.", Number(stats.pulled));
  AppendCounter(to, "trifecta_anti_entropy_pushed_total",
                "Entries pushed to peers by anti-entropy.", Number(stats.pushed));
  AppendPeers(stats.peers, "trifecta_peer_requests_total", "Requests sent to a peer.",
              &net::PeerStats::requests, to);
  AppendPeers(stats.peers, "trifecta_peer_items_total",
              "Messages sent to a peer; one request carries several.", &net::PeerStats::items, to);
  AppendPeers(stats.peers, "trifecta_peer_failures_total",
              "Messages to a peer that got no response, were rejected or were dropped.",
              &net::PeerStats::failures, to);
  AppendPeers(stats.peers, "trifecta_peer_sent_bytes_total", "Bytes sent to a peer.",
              &net::PeerStats::bytes_sent, to);
  AppendPeers(stats.peers, "trifecta_peer_received_bytes_total", "Bytes received from a peer.",
              &net::PeerStats::bytes_received, to);
  AppendPeers(stats.peers, "trifecta_peer_waiting_items", "Messages queued for a peer.",
              &net::PeerStats::waiting, to, MetricType::Gauge);
  AppendPeerDurations(stats.peers, to);
}

double ResidentBytes() {
  double pages = 0;
  if (FILE* file = std::fopen("/proc/self/statm", "re")) {
    if (std::fscanf(file, "%*s %lf", &pages) != 1) pages = 0;
    std::fclose(file);
  }
  return pages * static_cast<double>(sysconf(_SC_PAGESIZE));
}

double OpenDescriptors() {
  DIR* folder = opendir("/proc/self/fd");
  if (folder == nullptr) return 0;
  double count = -3;  // ".", ".." and the folder itself
  while (readdir(folder) != nullptr) ++count;
  closedir(folder);
  return count;
}

// The names that every Prometheus client library uses.
void AppendProcess(double started, std::vector<MetricFamily>* to) {
  const auto seconds = [](const timeval& time) {
    return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_usec) / 1e6;
  };
  rusage usage{};
  getrusage(RUSAGE_SELF, &usage);
  rlimit descriptors{};
  getrlimit(RLIMIT_NOFILE, &descriptors);
  AppendCounter(to, "process_cpu_seconds_total", "CPU time, user and system.",
                seconds(usage.ru_utime) + seconds(usage.ru_stime));
  AppendGauge(to, "process_resident_memory_bytes", "Resident memory, mapped files included.",
              ResidentBytes());
  AppendGauge(to, "process_open_fds", "Open file descriptors.", OpenDescriptors());
  AppendGauge(to, "process_max_fds", "Maximum number of open file descriptors.",
              static_cast<double>(descriptors.rlim_cur));
  AppendGauge(to, "process_start_time_seconds", "Unix time at which the process started.", started);
}

double SecondsSince1970() {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  return std::chrono::duration<double>(now).count();
}

}  // namespace

class Metrics::Impl {
 public:
  // One series of the request histogram.
  struct SeriesKey {
    std::string_view route, method;
    int code;
    bool operator==(const SeriesKey&) const = default;
  };

  // Lengths tell most of some 30 routes apart, and clients cannot make up any.
  struct SeriesHash {
    size_t operator()(const SeriesKey& key) const {
      return (key.route.size() * 8 + key.method.size()) * 601 + static_cast<size_t>(key.code);
    }
  };

  explicit Impl(std::string_view version)
      : version_(version),
        requests_(prometheus::BuildHistogram()
                      .Name("trifecta_http_request_duration_seconds")
                      .Help("Request latency by route, method and status, from first byte to last.")
                      .Register(registry_)),
        words_(prometheus::BuildCounter()
                   .Name("trifecta_words_written_total")
                   .Help("Words written by clients, by result.")
                   .Register(registry_)) {
    for (size_t i = 0; i < kWordResults.size(); ++i) {
      word_results_[i] = &words_.Add({{"result", std::string(kWordResults[i])}});
    }
  }

  // `key.method` is one of the labels above.
  prometheus::Histogram& Series(SeriesKey key) {
    MutexLock lock(&mutex_);
    if (const auto found = series_.find(key); found != series_.end()) return *found->second;
    key.route = *routes_.emplace(key.route).first;
    prometheus::Histogram& histogram = requests_.Add({{"route", std::string(key.route)},
                                                      {"method", std::string(key.method)},
                                                      {"code", std::to_string(key.code)}},
                                                     kDurationBuckets);
    series_.emplace(key, &histogram);
    return histogram;
  }

  void CountWords(WordResult result, uint64_t words) {
    word_results_[static_cast<size_t>(result)]->Increment(static_cast<double>(words));
  }

  std::string Text(bool ready, const storage::StoreStats* store, const ClusterStats* cluster,
                   const NodeStats* node) const {
    std::vector<MetricFamily> families = registry_.Collect();
    AppendGauge(&families, "trifecta_build_info", "Always 1; the label is the version.", 1);
    families.back().metric[0].label.push_back({"version", version_});
    AppendGauge(&families, "trifecta_ready", "1 if the node is ready for requests.", ready ? 1 : 0);
    if (const int64_t expiry = certificate_expiry.load(); expiry != 0) {
      AppendGauge(&families, "trifecta_certificate_expiry_time_seconds",
                  "Unix time at which the node's TLS certificate expires.",
                  static_cast<double>(expiry));
    }
    if (node != nullptr) AppendNode(*node, cluster, &families);
    if (node != nullptr) AppendCollections(node->collections, &families);
    if (store != nullptr) AppendStore(*store, &families);
    if (cluster != nullptr) AppendCluster(*cluster, &families);
    AppendProcess(started_, &families);
    return prometheus::TextSerializer().Serialize(families);
  }

  std::atomic<int64_t> certificate_expiry = 0;

 private:
  const std::string version_;
  const double started_ = SecondsSince1970();
  prometheus::Registry registry_;
  prometheus::Family<prometheus::Histogram>& requests_;
  prometheus::Family<prometheus::Counter>& words_;
  std::array<prometheus::Counter*, kWordResults.size()> word_results_;

  Mutex mutex_;  // held for a lookup; the counters themselves are atomic
  std::unordered_map<SeriesKey, prometheus::Histogram*, SeriesHash> series_
      TRIFECTA_GUARDED_BY(mutex_);
  std::set<std::string> routes_ TRIFECTA_GUARDED_BY(mutex_);  // what the keys look at
};

Metrics::Metrics(std::string_view version) : impl_(std::make_unique<Impl>(version)) {}

Metrics::~Metrics() = default;

void Metrics::Observe(const net::AccessRecord& record) {
  const std::string_view route = record.pattern.empty() ? "none" : record.pattern;
  impl_->Series({route, MethodLabel(record.method), record.status})
      .Observe(std::chrono::duration<double>(record.duration).count());
}

void Metrics::CountWords(WordResult result, uint64_t words) { impl_->CountWords(result, words); }

void Metrics::SetCertificateExpiry(int64_t seconds) { impl_->certificate_expiry = seconds; }

std::string Metrics::Text(bool ready, const storage::StoreStats* store, const ClusterStats* cluster,
                          const NodeStats* node) const {
  return impl_->Text(ready, store, cluster, node);
}

}  // namespace trifecta::daemon
