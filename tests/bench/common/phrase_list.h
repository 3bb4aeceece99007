// Phrases with counts as their weights, and which of them come first: what every answer of a ranked
// search is held against. It knows nothing of how the store searches.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <random>
#include <string>
#include <string_view>
#include <vector>

#include "tests/bench/common/word_list.h"

namespace trifecta::bench {

class PhraseList {
 public:
  // A file of "phrase TAB count" lines, sorted by phrase. At most `phrases_max` of them, spread
  // over the whole list; 0 for all.
  explicit PhraseList(const std::string& path, size_t phrases_max = 0);

  size_t size() const { return phrases_.size(); }
  const std::vector<std::string_view>& phrases() const { return phrases_; }
  const std::vector<uint64_t>& weights() const { return weights_; }
  uint64_t weight(size_t i) const { return weights_[i]; }

  // Where the best phrases with a prefix stand in the list: the greatest weight first, then by
  // bytes. `typed_first`: the phrase that is the prefix itself comes before all others.
  std::vector<size_t> Top(std::string_view prefix, size_t limit, bool typed_first) const;

  // `count` phrases as people choose them, heavy ones more often; always the same ones.
  std::vector<size_t> Draw(size_t count, uint64_t seed) const;

 private:
  std::shared_ptr<const WordList> lines_;
  std::vector<std::string_view> phrases_;
  std::vector<uint64_t> weights_;
};

// Draws phrases with a probability proportional to their weight.
class PhraseSampler {
 public:
  explicit PhraseSampler(const PhraseList& list);
  // Returns a position in the list.
  size_t Draw(std::mt19937_64* random) const;

 private:
  std::vector<uint64_t> sums_;  // cumulative weights
};

// True if the byte at `at` continues a UTF-8 character.
bool IsWithinCharacter(std::string_view text, size_t at);

// What people type who hit a wrong key, a neighbour too early, one too many or one too few: that
// often. The first character stays right.
std::string Mistyped(std::string_view text, unsigned errors, uint64_t seed);

}  // namespace trifecta::bench
