// The HTTP API that clients see (trifecta-api(7)): routes for net/http/http_server.h. A handler
// validates, asks the coordinator, and writes the answer; it knows neither sockets nor files, so
// tests call it directly.
//
// Every route passes the same gate, in this order: the name under which the node is asked, the web
// page that asks (both daemon/api/site_rules.h) and the credential (daemon/api/authorization.h),
// for which the server does not wait for a body (Route::admit); the node's readiness; the cluster
// that the request means; the names of the query parameters. /live, /ready, /metrics, /version,
// /openapi.json and the page at / need neither token nor readiness, and take no lock that a writer
// holds for longer than a few instructions. Peers need the token, not readiness.
#pragma once

#include <atomic>
#include <chrono>
#include <memory>
#include <string>
#include <vector>

#include "daemon/api/bulk_pacer.h"
#include "daemon/api/bulk_window.h"
#include "daemon/api/site_rules.h"
#include "daemon/cluster/access_token.h"
#include "net/http/http_server.h"
#include "net/limits.h"
#include "storage/base/clock.h"
#include "storage/base/logger.h"

namespace trifecta::daemon {

class ClusterAdmin;
class ClusterSource;
class Coordinator;
class Metrics;
class PeerHandler;
class QueryLog;
class Readiness;
class RepairControl;
class SlowLog;
class VisitorLimits;

// What handlers work with. Owned by the daemon; outlives the routes. Nothing is owned by it.
//
// The server may answer before the store is open. What only then becomes known (the second part)
// is filled in by the daemon before it sets Readiness to ready, and not changed afterwards; no
// handler looks at it earlier.
struct ApiContext {
  const Readiness* readiness = nullptr;
  Metrics* metrics = nullptr;
  VisitorLimits* visitors = nullptr;
  QueryLog* query_log = nullptr;
  BulkWindow* bulk_window = nullptr;
  MemoryPool* memory = nullptr;        // may be null; handlers use it through Request::memory
  const SlowLog* slow_log = nullptr;   // may be null
  const AccessToken* token = nullptr;  // may be null: no token
  Logger* logger = NullLogger();
  // The records of Algolia's batches whose items lack a tag or another part.
  std::shared_ptr<std::atomic<uint64_t>> incomplete_records =
      std::make_shared<std::atomic<uint64_t>>();
  std::shared_ptr<BulkPacer> bulk_pacer = std::make_shared<BulkPacer>(4);
  // Previews and workbooks take turns.
  std::shared_ptr<BulkWindow> upload_window = std::make_shared<BulkWindow>(1);
  // So do the changes of an index's settings and synonyms, which read before they write.
  std::shared_ptr<BulkWindow> settings_window = std::make_shared<BulkWindow>(1);
  // The publishes that wait for the index.
  std::shared_ptr<BulkWindow> index_window = std::make_shared<BulkWindow>(4);
  trifecta::Clock* clock = SystemClock();   // the cluster time
  std::string cluster = "trifecta";         // its name
  const net::HttpServer* server = nullptr;  // set before it serves; may be null
  std::string address;                      // HOST:PORT at which others reach this node
  std::string data_dir;                     // whose disk is watched; "": none
  std::string zone;
  bool tls = false;              // clients and nodes reach this one at https://
  bool certified_peers = false;  // other nodes have to show a certificate
  std::string version = TRIFECTA_VERSION;
  SiteRules site;  // under which names, and from which web pages
  // Deadline of each batch of a bulk request; the request itself has none.
  std::chrono::milliseconds request_timeout{10'000};
  size_t batch_words = net::kBulkBatchWords;  // of a bulk request, at most
  std::chrono::steady_clock::time_point started = std::chrono::steady_clock::now();

  Coordinator* coordinator = nullptr;
  ClusterSource* members = nullptr;
  ClusterAdmin* admin = nullptr;
  RepairControl* repair = nullptr;
  std::string node_id;  // a UUID

  // Answers other nodes. Null until the node can talk to them, which is before it is ready.
  // Outlives the server's workers.
  std::atomic<PeerHandler*> peers = nullptr;
};

// All routes of the API, the status page at "/" included.
std::vector<net::Route> ApiRoutes(const ApiContext& context);

// What every answer says beside its own headers, as net::HttpServerOptions::more_headers: the
// cluster's id, once the node is of one, and which web pages may read the answer.
std::string AnswerHeaders(const ApiContext& context, const net::HttpHead& head);
// For requests that no route takes: a stranger is not told which paths and methods there are.
net::Admission AdmitUnrouted(const ApiContext& context);

}  // namespace trifecta::daemon
