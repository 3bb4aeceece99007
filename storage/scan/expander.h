// Finds the expansions of a query's readings, in the cache or else in the trie of a segment part.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "storage/scan/form_finder.h"

namespace trifecta::storage {

// One thread.
class Expander {
 public:
  // All outlive it. Its work is added to `steps`, in the steps of Deadline.
  Expander(const RelevanceQuery* query, const SegmentPart* part, ExpansionCache* cache,
           size_t* steps)
      : query_(*query), part_(*part), cache_(*cache), steps_(*steps), finder_(query, part) {}

  // Never null.
  ExpansionPtr Expand(const Reading& reading, bool in_details);
  // Of one gram of a partial reading.
  ExpansionPtr ExpandGram(const Reading& reading, size_t gram);
  // For lookups that are not cached.
  FormFinder& finder() { return finder_; }

 private:
  void BeginKey(Reading::Kind kind);
  // The expansion of `key_`. If the cache lacks it, `fill(expansion)` adds its forms or returns
  // one.
  ExpansionPtr Find(const auto& fill);

  // The expansion of an earlier keystroke that had the same rules for typos, if one is cached.
  ExpansionPtr FindEarlier(std::string_view letters);

  const RelevanceQuery& query_;
  const SegmentPart& part_;
  ExpansionCache& cache_;
  size_t& steps_;
  FormFinder finder_;
  std::string key_;
};

}  // namespace trifecta::storage
