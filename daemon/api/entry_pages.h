// Reads a collection in the order of its words or ids, a page at a time: for exports, and for
// counts by tag.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "daemon/api/parameters.h"
#include "daemon/coordinator/coordinator.h"

namespace trifecta::daemon {

inline constexpr size_t kEntriesPerPage = 4096;  // some 40 KB of words

struct EntryFilter {
  // From the parameters `q` and `tag`.
  static Result<EntryFilter> Of(const net::Request& request);

  std::string prefix;
  std::vector<std::string> tags;
  std::vector<storage::Clause> clauses{};  // beyond those

  bool is_only_prefix() const { return tags.empty() && clauses.empty(); }
};

// Reads one page after the other. Large entries make pages shorter, so only has_ended() tells the
// end.
class EntryPager {
 public:
  EntryPager(Coordinator* coordinator, const Scope& scope, EntryFilter filter = {},
             std::string_view after = "")
      : coordinator_(coordinator), scope_(scope), filter_(std::move(filter)), after_(after) {}

  bool has_ended() const { return has_ended_; }
  // At most `limit` entries, which is not 0. With tags or clauses, the page always has values.
  Result<storage::Page> Next(bool values, const CallOptions& options, uint64_t limit = UINT64_MAX);

 private:
  Coordinator* coordinator_;
  const Scope& scope_;
  EntryFilter filter_;
  std::string after_;
  bool has_ended_ = false;
};

Result<uint64_t> CountEntries(Coordinator* coordinator, const Scope& scope,
                              const EntryFilter& filter, const CallOptions& options);

}  // namespace trifecta::daemon
