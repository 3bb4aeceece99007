// The traffic of search boxes, and the check of the responses to it.
#pragma once

#include <array>
#include <cstddef>
#include <random>
#include <string>
#include <string_view>
#include <vector>

#include "tests/bench/common/load_generator.h"
#include "tests/bench/common/phrase_list.h"

namespace trifecta::bench {

// An endless stream of queries: every keystroke of phrases drawn by weight, with one typo in one
// phrase of ten. Every object yields the same stream. Several users type in turn, so that the
// requests in flight belong to different phrases.
class Keystrokes {
 public:
  // Both must outlive the object.
  Keystrokes(const PhraseList& list, const PhraseSampler& sampler);

  // The result is valid until the next call.
  std::string_view Next();

 private:
  struct User {
    std::string phrase;
    size_t typed = 0;  // bytes
  };

  std::string NextPhrase();

  const PhraseList& list_;
  const PhraseSampler& sampler_;
  std::mt19937_64 random_{1};
  std::array<User, 64> users_;
  size_t keystrokes_ = 0, phrases_ = 0;
};

// A phrase as a JSON string, with its quotes.
std::string JsonString(std::string_view phrase);

// What the response to a search must hold, compared with the list's top 10 for the query.
enum class Expect {
  kTop,        // exactly these phrases, in order
  kSimilar,    // at least as many phrases, and one of these
  kCorrected,  // the same; and most queries that no phrase starts with have results
  kAsMany,     // at least as many phrases
};

// Exits if a response is not as expected. The query must be the first parameter of each target.
void CheckResponses(const PhraseList& list, const std::vector<LoadSample>& samples, Expect expect);

inline constexpr size_t kValueBytes = 100;
// The value of a phrase: a JSON string of random printable characters, kValueBytes long with its
// quotes.
std::string ValueOf(std::string_view phrase);
// Exits unless every result has its value.
void CheckValues(const std::vector<LoadSample>& samples);

}  // namespace trifecta::bench
