// Finds the rows of one segment part that have given words, tokens or numbers. It takes a set from
// the RowCache if it can, and otherwise unites posting lists.
//
// DESIGN.md, "Terms of a search", defines row, part, token, mark and posting. A WordSpan is a range
// of the part's dictionary, such as all words that begin with "yor".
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

// An object serves one search, on one thread. The sets that it returns are valid as long as both
// the object and its arena exist.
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
    kAllTriples,
    kRange,
    kKeyRanges
  };

  // `part`, `cache` and `arena` must outlive this object. `simplifies_han` is the query's option.
  // It changes what a term finds, so it is part of each key in the cache.
  PartRows(const SegmentPart* part, bool simplifies_han, RowCache* cache, RowArena* arena)
      : part_(*part), simplifies_han_(simplifies_han), cache_(*cache), arena_(*arena), trie_(part) {
    arena->Allow(part->rows);
  }

  const SegmentPart& part() const { return part_; }
  RowArena& arena() { return arena_; }
  TokenTrie& trie() { return trie_; }
  // Charges the deadline for the trie's work since the last call.
  void ChargeLookups();

  // Returns all rows of the part, including dead ones.
  Rows All() const { return {nullptr, part_.rows}; }
  // Returns exactly the rows in which any of `words` has `flag`.
  Rows OfWords(std::span<const WordSpan> words, WordFlag flag);
  // Returns exactly the rows that have any of `tokens` under `mark`. If HasUnions(mark), each of
  // `tokens` is a prefix, and stands for all tokens that begin with it.
  Rows OfTokens(char mark, std::span<const std::string> tokens);
  // Returns exactly the rows that are in any of `lists`.
  Rows OfLists(std::span<const PostingCursor> lists);
  // Returns exactly the rows with a number in one of the `ranges`, which have one name and are as
  // AnyAdmits needs them. It scans the whole column once and caches the result, which serves the
  // next keystrokes with the same ranges.
  Rows OfRanges(std::span<const NumberRange> ranges, NamedNumber::Unknown unknown);

  // Returns `words` as bytes for a key of the cache.
  static std::string_view BytesOf(std::span<const WordSpan> words) {
    return {reinterpret_cast<const char*>(words.data()), words.size_bytes()};
  }
  // Returns the cache's entry for `kind` and `key`, or null if there is none.
  const CachedRows* Recall(Kind kind, std::string_view key);
  // Copies the sets of `rows` out of the arena, caches them under `kind` and `key`, and returns the
  // copy. Nothing is cached after the deadline, because the sets may then lack rows.
  const CachedRows& Keep(Kind kind, std::string_view key, CachedRows rows);
  // Returns the set cached under `kind` and `key`. If there is none, caches and returns `find()`.
  Rows Remember(Kind kind, std::string_view key, const auto& find) {
    const CachedRows* const known = Recall(kind, key);
    return (known != nullptr ? *known : Keep(kind, key, {{find()}})).sets[0];
  }

 private:
  // Does the work of OfWords, without the cache.
  Rows Unite(std::span<const WordSpan> words, WordFlag flag);
  // Adds the rows of `list` to `rows`.
  void Add(PostingCursor list, const RowArena::Union& rows);
  // Returns the cache's full key, which also names the part. It is valid until the next call.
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

// Sorts `spans` from the index `first` on, and removes those that are empty or lie inside another.
// Any two spans must nest or be disjoint, as those of a trie do.
void NormalizeSpans(std::vector<WordSpan>* spans, size_t first = 0);
// Returns the number of postings of `words`, which is an upper bound on their rows.
uint64_t PostingsOf(std::span<const WordSpan> words);

}  // namespace trifecta::storage
