// Reads a collection in the order of its words or ids, a page at a time: for exports, and for
// counts by tag.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/api/parameters.h"
#include "daemon/coordinator/coordinator.h"

namespace trifecta::daemon {

// The number of entries to read at a time. A shorter page is the last one.
size_t FirstPageSize(const Scope& scope);
// After a page that is not empty. It keeps pages of large items to about 16 MiB.
size_t PageSizeAfter(const storage::Page& page);

struct EntryFilter {
  // From the parameters `q` and `tag`.
  static Result<EntryFilter> Of(const net::Request& request);

  std::string prefix;
  std::vector<std::string> tags;
  std::vector<storage::Clause> clauses{};  // beyond those

  bool is_only_prefix() const { return tags.empty() && clauses.empty(); }
};

// With tags or clauses, the page always has values.
Result<storage::Page> ReadEntryPage(Coordinator* coordinator, const Scope& scope,
                                    const EntryFilter& filter, std::string_view after, size_t size,
                                    bool values, const CallOptions& options);

Result<uint64_t> CountEntries(Coordinator* coordinator, const Scope& scope,
                              const EntryFilter& filter, const CallOptions& options);

}  // namespace trifecta::daemon
