// Looks up the forms of a reading in the trie of a segment part. Their features have at least the
// rows that storage/relevance/word_match.h accepts.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/index/token_trie.h"
#include "storage/relevance/relevance_query.h"
#include "storage/scan/expansion_cache.h"

namespace trifecta::storage {

// One thread.
class FormFinder {
 public:
  using Form = Expansion::Form;

  // Both outlive it.
  FormFinder(const RelevanceQuery* query, const SegmentPart* part) : query_(*query), trie_(part) {}

  Form OfWords(const Reading& reading);
  Form InDetails(const Reading& reading);
  Form OfGram(std::string_view letters, bool begins_part);
  // `earlier` has the branches of a previous keystroke, or is null.
  Form OfTypos(const Reading& reading, const Expansion* earlier, std::string* branches);
  void AddSpellings(const Reading& reading, std::vector<Form>* forms);

  // The rows with a part that begins with these letters. With kWithNumber, their last run ends
  // there.
  FeaturePtr WithWord(std::string_view letters, Reading::Ending ending);
  // The rows with any of these tokens.
  FeaturePtr WithAny(char mark, std::span<const std::string> tokens);
  FeaturePtr WithCode(std::string_view letters);
  bool HasDetails() { return trie_.HasMark(kDetailsTokenMark); }
  size_t visits() const { return trie_.visits(); }

 private:
  // Letters of a spelling that begin a part, and that no space divides unless they are digits.
  struct Piece {
    std::string_view letters;
    Reading::Ending ending;
    bool may_lack_zeros = false;
    bool is_found_as_typed = false;  // by the term's own reading, so only other spellings matter
  };

  Form OfPieces(const Reading& reading, std::span<const Piece> pieces);
  FeaturePtr WithPiece(const Piece& piece, Reading::Ending ending);
  FeaturePtr WithSign(std::string_view token);
  // Appends what the first point or slash of a number requires.
  void RequireSeparator(const QueryWord& word, std::vector<FeaturePtr>* all);
  void AddFactors(std::string_view first, std::string_view last, Form* form);
  // Those ways to write the letters, with or without traditional characters, that begin a token.
  std::vector<std::string> VariantsOf(char mark, std::string_view letters);
  void Append(char mark, std::string_view letters, Reading::Ending ending);
  FeaturePtr TakeFeature() { return Feature::AnyOf(&lists_); }

  const RelevanceQuery& query_;
  TokenTrie trie_;
  PostingLists lists_;
};

}  // namespace trifecta::storage
