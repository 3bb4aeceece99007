// Tokenization: the terms under which an item is indexed, and the terms of a query.
//
// Text is folded (FoldTable::Full) and divided into parts: runs of letters and digits, with any +
// or # that follows. In scripts that are written without spaces, every letter begins a part. An
// item has one term per part, which continues across punctuation up to the next space. "T-Shirt"
// has the terms "tshirt" and "shirt", so that "t", "tshirt" and "shirt" each begin one of them.
//
// DO NOT CHANGE: indexes on disk hold these terms, and replicas must agree on them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace trifecta::storage {

// Terms are cut after so many letters.
inline constexpr size_t kTermLettersMax = 32;
inline constexpr size_t kUnspacedTermLettersMax = 8;
std::string_view CutAsTerm(std::string_view letters);

// The terms of one text of an item. Reuses its memory from text to text.
class ItemTerms {
 public:
  enum class Sources : bool { kOmit, kKeep };
  explicit ItemTerms(Sources sources = Sources::kOmit)
      : keeps_sources_(sources == Sources::kKeep) {}

  void Assign(std::string_view text);

  size_t size() const { return terms_.size(); }
  std::string_view operator[](size_t i) const {
    return {letters_.data() + terms_[i].begin, terms_[i].end - terms_[i].begin};
  }
  // Where in the text the first `bytes` (whole letters) of term i begin and end. Requires kKeep.
  std::pair<size_t, size_t> SourceOf(size_t i, size_t bytes) const {
    return {sources_[terms_[i].begin].begin, sources_[terms_[i].begin + bytes - 1].end};
  }

 private:
  struct Extent {
    uint32_t begin, end;
  };

  void Grow(size_t bytes);
  // Sets the ends of the terms from `first` on, for a chunk that ends at `length` in letters_.
  void EndChunk(size_t first, size_t length);

  const bool keeps_sources_;
  std::string letters_;          // folded, without spaces and punctuation; then room for more
  std::vector<Extent> terms_;    // in letters_
  std::vector<Extent> sources_;  // per byte of letters_: its character in the text
};

struct QueryTerm {
  std::string text;    // folded
  unsigned typos_max;  // 0 with digits, + or #, and in scripts without spaces
};

// The parts of a query. An apostrophe does not end one, and letters of scripts without spaces stay
// together, kUnspacedTermLettersMax at a time.
std::vector<QueryTerm> TermsOfQuery(std::string_view query);

}  // namespace trifecta::storage
