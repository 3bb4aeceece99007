// Decides which searches a query log counts: a visitor's last before a pause, and the misses that
// were seen and given up, within limits per minute. Pure.
#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <list>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/api/visitors/query_stats.h"
#include "daemon/api/visitors/window_counter.h"

namespace trifecta::daemon {

struct VisitorQuery {
  uint64_t visitor = 0;     // a net::ClientId, or the hash of a name
  bool is_limited = false;  // it came without a token, so the visitor is an address
  std::chrono::steady_clock::time_point arrived{};  // searches may finish in another order
  uint64_t collection = 0;                          // the hash of its name
  std::string log{}, text{};
  net::ResultKind result = net::ResultKind::kFull;
  bool is_filtered = false;
};

struct SettledQuery {
  std::string log, text;  // the text is a valid id
  net::ResultKind result;
  bool is_repeat;  // its visitor has been counted for it within the minute
  bool is_filtered;
};

// Trimmed, in lower case and NFC, and with one space between words. `typed` is valid UTF-8.
std::string LoggedFormOf(std::string_view typed);
// Whether that is empty.
bool IsBlankQuery(std::string_view text);

// Not thread-safe. Time must not go back.
class QueryDebouncer {
 public:
  using TimePoint = std::chrono::steady_clock::time_point;

  static constexpr std::chrono::seconds kPause{3}, kGlance{1}, kMinute{60};
  static constexpr size_t kQueriesPerMinute = 10'000, kQueriesPerAddress = 60;

  // No table has more than `queries_max` entries, which is also the limit per minute.
  explicit QueryDebouncer(size_t queries_max = kQueriesPerMinute)
      : queries_max_(queries_max),
        addresses_(kMinute, queries_max),
        counted_(kMinute, queries_max) {}

  void Note(VisitorQuery query, TimePoint now);
  // The queries whose pause has passed, oldest first.
  std::vector<SettledQuery> Take(TimePoint now);

  // Of the queries that it holds.
  size_t size() const { return waiting_.size() + settled_.size(); }
  const QueryDrops& drops() const { return drops_; }

 private:
  struct Waiting {
    VisitorQuery query;
    TimePoint due;
    bool is_being_erased = false;  // it is the beginning of the one before
  };
  using Queue = std::list<Waiting>;

  void SettleDue(TimePoint now);
  void Count(const VisitorQuery& query, TimePoint now);
  std::optional<QueryDrop> Settle(const VisitorQuery& query, TimePoint now);

  const size_t queries_max_;
  Queue waiting_;                                                    // by due time
  std::map<std::pair<uint64_t, uint64_t>, Queue::iterator> places_;  // by visitor and collection
  std::vector<SettledQuery> settled_;
  std::deque<TimePoint> last_minute_;  // when queries were settled
  WindowCounter addresses_, counted_;
  QueryDrops drops_{};
};

}  // namespace trifecta::daemon
