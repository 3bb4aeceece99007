// Decides what the caller of a search may ask for and see, on every route. No other part of a
// search knows whether its caller is a visitor.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/api/search/visible_result.h"
#include "daemon/catalog/schema.h"
#include "daemon/collections/requests.h"
#include "net/api/grant.h"

namespace trifecta::daemon {

struct SearchRequest;

// The part of a credential that outlives the request's handler. The default is that of a token.
class Viewer {
 public:
  Viewer() = default;
  explicit Viewer(const net::Grant& grant) : has_key_(grant.is_search_key), tags_(grant.tags) {}

  // Whether it finds only the items with certain tags.
  bool has_tags() const { return !tags_.empty(); }

 private:
  friend class Visibility;

  bool has_key_ = false;
  std::vector<std::string> tags_;
};

// Refusals are kPermissionDenied.
class Visibility {
 public:
  // Both must outlive this object.
  Visibility(const replication::Schema& schema, const Viewer& viewer)
      : schema_(schema),
        viewer_(viewer),
        veil_(viewer.has_key_ ? schema.veil_of_keys : schema.veil_of_tokens) {}

  // How many results of a search the caller can get, if a token gets `of_tokens`.
  size_t Reach(size_t of_tokens) const;
  bool MayUseNumber(std::string_view name) const;
  // The facets whose counts Algolia's routes withhold. Trifecta's own routes count them.
  std::span<const std::string> FilterOnlyFacets() const;

  // For a search through a replica of the index. Searches obey only the primary, so a key would
  // see what only the replica hides.
  Status CheckReplica(const replication::Schema& replica) const;
  Status CheckSearchOfWords() const;
  struct Clauses {
    // For the items that may decide what the query means. They include those of the key, and those
    // that keep the search from depending on a hidden path in items of earlier fields.
    std::vector<storage::Clause> scope;
    // With a key, all filters of the request. Otherwise only ranges, since any other filter may
    // name a tenant.
    std::vector<storage::Clause> narrowing;
  };
  // Refuses a search of items that would reveal a hidden path.
  Result<Clauses> ClausesOf(const SearchRequest& request, Generation generation) const;

  // Makes the counts lower bounds if those clauses may have left items out.
  static void NoteOmissions(SearchResult* result);

  // Redacts the entries from `begin` up to `end`, which the response has, and drops the bodies of
  // the other items. kTimeout if the plan's deadline or budget ends first.
  Result<VisibleResult> Redact(SearchResult result, size_t begin, size_t end) const;

 private:
  bool HidesAny() const { return veil_.hides_any() || veil_.interim() != nullptr; }
  Status CheckNumbers(const SearchRequest& request) const;
  // The work of redacting the page, in the steps of storage::Deadline.
  size_t StepsFor(const storage::Page& page) const;
  // The entry must be graded. Its marks must not point into what is no longer there.
  void RedactGrading(const ItemView& item, const Item& shown, size_t i, storage::Page* page) const;

  const replication::Schema& schema_;
  const Viewer& viewer_;
  const Veil& veil_;
};

}  // namespace trifecta::daemon
