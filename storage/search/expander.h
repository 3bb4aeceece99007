// Finds the expansions of a query's readings, in the cache or else in the trie of a segment part.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/index/token_trie.h"
#include "storage/relevance/relevance_query.h"
#include "storage/search/expansion_cache.h"

namespace trifecta::storage {

// One thread.
class Expander {
 public:
  // All outlive it. Its work is added to `steps`, in the steps of Deadline.
  Expander(const RelevanceQuery* query, const SegmentPart* part, ExpansionCache* cache,
           size_t* steps)
      : query_(*query), part_(*part), cache_(*cache), steps_(*steps), trie_(part) {}

  // Never null.
  ExpansionPtr Expand(const Reading& reading, bool in_details);
  // About how many rows have a word that begins with the reading's. The cache does not change it.
  uint64_t CountOf(const Reading& reading);
  // The rows with any of these tokens.
  FeaturePtr WithAny(char mark, std::span<const std::string> tokens);
  bool HasDetails() { return trie_.HasMark(kDetailsTokenMark); }

 private:
  void SetKey(const Reading& reading, bool in_details);
  // Merges the features that are worth it, for later searches too.
  ExpansionPtr Improve(ExpansionPtr expansion);

  Expansion::Form FormOfWords(const Reading& reading);
  Expansion::Form FormInDetails(const Reading& reading);
  Expansion::Form FormOfTypos(const Reading& reading, std::string* branches);
  void AddJoinedForms(std::string_view letters, std::vector<Expansion::Form>* forms);
  // The expansion of an earlier keystroke that had the same rules for typos, if one is cached.
  ExpansionPtr FindEarlier(std::string_view letters);

  // The rows with a word, or with any that begins with it.
  FeaturePtr WithWord(std::string_view word, bool whole);
  void AddFactors(std::string_view first, std::string_view last, Expansion::Form* form);
  void Append(char mark, std::string_view word, bool whole);
  FeaturePtr TakeFeature() { return Feature::AnyOf(&lists_); }

  const RelevanceQuery& query_;
  const SegmentPart& part_;
  ExpansionCache& cache_;
  size_t& steps_;
  TokenTrie trie_;
  std::string key_;
  PostingLists lists_;
};

}  // namespace trifecta::storage
