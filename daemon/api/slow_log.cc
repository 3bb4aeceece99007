#include "daemon/api/slow_log.h"

#include <algorithm>
#include <string>
#include <utility>

#include "daemon/api/credential.h"
#include "daemon/collections/catalog_client.h"
#include "storage/base/text.h"

namespace trifecta::daemon {
namespace {

// A path with its query is cut after so many bytes. The longest words need more.
constexpr size_t kTargetShownMax = 300;

int64_t Milliseconds(SlowLog::Duration duration) {
  return std::chrono::round<std::chrono::milliseconds>(duration).count();
}

bool IsJudged(const net::AccessRecord& record) {
  const bool for_client = record.trace != nullptr && !record.trace->id.empty();
  return record.lane == net::Lane::kClient || (record.lane == net::Lane::kPeer && for_client);
}

// A change of a collection waits for leases to expire, which is no sign of trouble.
SlowLog::Duration PlannedWait(const net::AccessRecord& record) {
  const auto is_for = [&record](std::string_view end) { return record.pattern.ends_with(end); };
  const bool waits =
      record.method != "GET" && (is_for("/publish") || is_for("/synonyms") || is_for("/settings") ||
                                 is_for("/synonyms/batch") || is_for("/clear") ||
                                 ((is_for("/collections/*") || is_for("/indexes/*")) &&
                                  (record.method == "DELETE" || record.method == "PATCH")));
  return std::chrono::milliseconds(waits ? replication::kCatalogLeaseWait : 0);
}

std::string LineFor(const net::AccessRecord& record) {
  std::string target = PathWithoutCredentials(record.path);
  if (!record.query.empty()) target += StrCat("?", WithoutCredentials(record.query));
  if (target.size() > kTargetShownMax) target = target.substr(0, kTargetShownMax) + "...";
  const net::RequestTrace& trace = *record.trace;
  std::string line =
      StrCat("slow request ", trace.id, ": ", record.method, " ", target, ", ", record.status,
             " after ", Milliseconds(record.served), " ms for ", record.remote, "; queue ",
             Milliseconds(trace.queue), " ms, local store ", Milliseconds(trace.store), " ms");
  for (const net::TracedCall& call : trace.calls) {
    line += StrCat(", ", call.peer, " ", Milliseconds(call.duration), " ms (", call.result, ")");
  }
  return line;
}

}  // namespace

void SlowLog::Observe(const net::AccessRecord& record) {
  if (!IsSlow(record.served) || !IsJudged(record)) return;
  if (!IsSlow(record.served - PlannedWait(record))) return;
  (record.lane == net::Lane::kPeer ? peer_ : client_).fetch_add(1, std::memory_order_relaxed);
  MutexLock lock(&mutex_);
  EndPeriod(record.ended);
  if (written_ == kLinesMax) {
    ++left_out_;
    longest_ = std::max(longest_, record.served);
    return;
  }
  ++written_;
  logger_->Warning(LineFor(record));
}

void SlowLog::Tick(TimePoint now) {
  MutexLock lock(&mutex_);
  if (left_out_ > 0) EndPeriod(now);
}

void SlowLog::EndPeriod(TimePoint now) {
  if (now < period_end_) return;
  period_end_ = now + kPeriod;
  written_ = 0;
  const size_t left_out = std::exchange(left_out_, 0);
  const Duration longest = std::exchange(longest_, Duration(0));
  if (left_out == 0) return;
  logger_->Warning(StrCat(left_out, " more slow requests were not logged; the slowest took ",
                          Milliseconds(longest), " ms (trifecta_slow_requests_total counts all)"));
}

}  // namespace trifecta::daemon
