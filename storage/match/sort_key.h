// The order of ranked results, for words and items alike. It is total, and depends only on the
// query and the entry, so the results of layers, partitions and replicas merge by ComesFirst alone.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "storage/base/grading.h"

namespace trifecta::storage {

struct SortKey {
  static constexpr unsigned kNoMatch = 0xff;

  unsigned tier = 0;    // lower first: the Closeness of a word, or the errors or cost of an item
  uint64_t score = 0;   // then higher first: the weight, with any factors
  uint32_t length = 0;  // then shorter first: the characters of an item's text; 0 for a word
  std::string_view key{};

  static SortKey Of(const Grading& grading, std::string_view key) {
    return {grading.tier, grading.score, grading.length, key};
  }
  Grading ToGrading() const { return {score, length, static_cast<uint8_t>(tier)}; }
  bool matches() const { return tier != kNoMatch; }
};

// Whether `a` is the better result; false for equal keys.
inline bool ComesFirst(const SortKey& a, const SortKey& b) {
  if (a.tier != b.tier) return a.tier < b.tier;
  if (a.score != b.score) return a.score > b.score;
  if (a.length != b.length) return a.length < b.length;
  return a.key < b.key;
}

// For comparing words of one tier.
inline SortKey ByWeight(uint64_t weight, std::string_view word) { return {0, weight, 0, word}; }

// Where a page ended: a sort key that owns its bytes. In byte order, only `key` is used.
struct Cursor {
  std::string key{};  // empty: before the first result
  uint64_t score = 0;
  unsigned tier = 0;
  uint32_t length = 0;

  static Cursor At(const SortKey& last) {
    return {std::string(last.key), last.score, last.tier, last.length};
  }
  bool empty() const { return key.empty(); }
  SortKey view() const { return {tier, score, length, key}; }
  bool Precedes(const SortKey& next) const { return empty() || ComesFirst(view(), next); }
};

}  // namespace trifecta::storage
