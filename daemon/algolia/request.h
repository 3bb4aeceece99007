// From the body of a request of Algolia's clients to searches. Errors are kInvalidArgument.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/algolia/attributes.h"
#include "daemon/api/search_request.h"
#include "storage/base/status.h"

namespace trifecta::daemon::algolia {

inline constexpr size_t kBatchQueriesMax = 16;

struct Query {
  std::string index, text;  // as they were sent
  std::string collection;   // not empty, but not validated
  SearchRequest search;     // for all results up to the last hit
  size_t page = 0;
  size_t hits_per_page = 20;
  std::optional<size_t> offset, length;
  Attributes retrieved{Attributes::kWhole}, highlighted{Attributes::kWhole};
  Attributes snippeted{Attributes::kNone};
  std::string pre_tag = "<em>", post_tag = "</em>", ellipsis = "…";
  bool advanced_syntax = false, exact_phrases = true, excluded_words = true;
  bool has_whole_records = false;  // of the collection, once that is resolved

  bool is_range() const { return offset || length; }
  size_t first_hit() const { return is_range() ? offset.value_or(0) : page * hits_per_page; }
  size_t hit_count() const { return length.value_or(hits_per_page); }
};

// {"requests":[{"indexName":"products","query":"dril"}]}
Result<std::vector<Query>> ParseBatch(std::string_view body);
// {"query":"dril"}, as a batch of one.
Result<std::vector<Query>> ParseSingle(std::string_view index, std::string_view body);

}  // namespace trifecta::daemon::algolia
