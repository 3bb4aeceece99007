// The rows of a segment part that have some words or tokens, from the cache or else from postings.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/query/clause.h"
#include "storage/scan/row_arena.h"
#include "storage/scan/row_cache.h"

namespace trifecta::storage {

// One search. Its sets are valid as long as it and the arena.
class PartRows {
 public:
  // What an entry of the cache holds, which is part of its key.
  enum class Kind : char {
    kWords,
    kTokens,
    kNear,
    kPhrase,
    kShares,
    kClose,
    kGrams,
    kRange,
    kKeyRanges
  };

  // All outlive it. What a term finds depends on whether the query `simplifies_han`.
  PartRows(const SegmentPart* part, bool simplifies_han, RowCache* cache, RowArena* arena)
      : part_(*part), simplifies_han_(simplifies_han), cache_(*cache), arena_(*arena), trie_(part) {
    arena->Allow(part->rows);
  }

  const SegmentPart& part() const { return part_; }
  RowArena& arena() { return arena_; }
  TokenTrie& trie() { return trie_; }
  // Charges the trie's work since the last call.
  void ChargeLookups();

  Rows All() const { return {nullptr, part_.rows}; }
  // Where any of these words has the flag.
  Rows OfWords(std::span<const WordSpan> words, WordFlag flag);
  // With any of these tokens, or of these prefixes if the mark has unions.
  Rows OfTokens(char mark, std::span<const std::string> tokens);
  Rows OfLists(std::span<const PostingCursor> lists);
  // It scans the whole column, which the next keystrokes with the same range then need not do.
  Rows OfRange(const NumberRange& range);

  static std::string_view BytesOf(std::span<const WordSpan> words) {
    return {reinterpret_cast<const char*>(words.data()), words.size_bytes()};
  }
  // Null if the cache lacks it.
  const CachedRows* Recall(Kind kind, std::string_view key);
  // Copies its sets, and caches it.
  const CachedRows& Keep(Kind kind, std::string_view key, CachedRows rows);
  // The set that `find()` returns, unless the cache has it.
  Rows Remember(Kind kind, std::string_view key, const auto& find) {
    const CachedRows* const known = Recall(kind, key);
    return (known != nullptr ? *known : Keep(kind, key, {{find()}})).sets[0];
  }

 private:
  Rows Unite(std::span<const WordSpan> words, WordFlag flag);
  void Add(PostingCursor list, const RowArena::Union& rows);
  // Valid until the next call.
  std::string_view KeyOf(Kind kind, std::string_view key);

  const SegmentPart& part_;
  const bool simplifies_han_;
  RowCache& cache_;
  RowArena& arena_;
  TokenTrie trie_;
  size_t charged_visits_ = 0;
  std::string key_;
  std::vector<CachedRowsPtr> used_;
};

// Sorts spans that nest or are disjoint, as those of a trie do, and removes the nested and the
// empty.
void NormalizeSpans(std::vector<WordSpan>* spans, size_t first = 0);
uint64_t PostingsOf(std::span<const WordSpan> words);

}  // namespace trifecta::storage
